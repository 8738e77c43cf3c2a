//! Formats the log directories of a KRaft node, for Apache Kafka or krabka, and checks them when a
//! broker starts.
//!
//! The crate is `no_std` + `alloc`. It has no I/O, clock or entropy of its own: the caller passes
//! them in, and the same inputs give the same bytes as the program `krabka-format`.
//!
//! This example formats the only controller of a Kafka cluster in memory, with a SCRAM user:
//!
//! ```
#![doc = include_str!("../doc/example.rs")]
//! ```
//!
//! To format a real disk, pass `ThisProcess::new(NativeFilesystem)` of `krabka-format-native` as the
//! platform.
//!
//! # The modules that you need
//!
//! | To | Use |
//! |---|---|
//! | Describe a node, and format it | [`mod@format`], with values from [`ids`], [`seed`] and [`voters`] |
//! | Work without a disk, or build a volume image | [`memory`] |
//! | Check the directories when a broker starts | [`boot`] |
//! | Implement another file system | [`filesystem`] |
//! | Handle a failure | [`Error`], and its stable [`Code`] |
//!
//! Where a message names a flag such as `--node-id`, a method of [`Settings`](format::Settings) or
//! [`RunOptions`](format::RunOptions) has the same name. An error type without a page is opaque:
//! print it, or convert it into [`Error`].
//!
//! # Features
//!
//! Both are off by default.
//!
//! - `conformance` adds the module of that name, which checks an implementation of [`filesystem`].
//! - `hardware-crc` computes checksums with the processor's own instructions. It needs `std`, and
//!   matters only for reading large logs. `krabka-format-native` turns it on.
#![no_std]
#![forbid(unsafe_code)]
#![warn(
    clippy::alloc_instead_of_core,
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::std_instead_of_alloc,
    clippy::std_instead_of_core,
    clippy::string_slice,
    clippy::unreachable,
    clippy::unwrap_used
)]
#![cfg_attr(
    test,
    allow(
        clippy::arithmetic_side_effects,
        reason = "a test that overflows fails"
    )
)]

extern crate alloc;
#[cfg(test)]
extern crate std;

mod append;
mod binder;
pub mod boot;
#[expect(missing_docs, reason = "only `Code` is public")]
mod code;
#[cfg(feature = "conformance")]
pub mod conformance;
mod date_time;
#[expect(missing_docs, reason = "the module is internal")]
mod diagnostics;
mod error;
mod exit_code;
pub mod features;
pub mod filesystem;
#[expect(missing_docs, reason = "the module is internal")]
mod flags;
pub mod format;
pub mod ids;
#[doc(hidden)]
pub mod internal;
mod java;
pub mod java_properties {
    //! Reads Java's properties files as `java.util.Properties` does.

    pub use crate::java::properties::load;
}
mod json;
#[expect(missing_docs, reason = "the module is internal")]
mod key_table;
#[expect(missing_docs, reason = "the module is internal")]
mod layout;
mod log_directories;
mod mask;
pub mod memory;
pub mod meta_properties;
mod note;
mod partition_name;
#[expect(missing_docs, reason = "the module is internal")]
mod pasted;
pub mod records;
mod registry;
mod retry;
pub mod seed;
mod shown;
mod text_file;
pub mod voters;

pub use code::Code;
pub use error::Error;
pub use exit_code::ExitCode;
pub use note::Note;
pub use retry::Retry;

// No rule of this crate quotes a configuration, so `declare_rules!` has nothing to mask.
use core::convert::identity as message_argument;
