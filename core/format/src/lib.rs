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
//! The other modules have the parts that these are made of, such as the encodings of [`records`].
//! Where a page or a message names a flag such as `--node-id`, the field of
//! [`Settings`](format::Settings) or [`RunOptions`](format::RunOptions) has the same name. Hidden
//! items are internal.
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

#[doc(hidden)]
pub mod append;
pub mod boot;
mod btree;
mod code;
#[cfg(feature = "conformance")]
pub mod conformance;
#[doc(hidden)]
pub mod date_time;
#[doc(hidden)]
pub mod diagnostics;
mod error;
mod exit_code;
pub mod features;
pub mod filesystem;
pub mod format;
pub mod ids;
pub mod java;
#[doc(hidden)]
pub mod json;
#[doc(hidden)]
pub mod key_table;
pub mod layout;
pub mod log_directories;
#[doc(hidden)]
pub mod mask;
pub mod memory;
pub mod meta_properties;
mod note;
pub mod partition_name;
#[doc(hidden)]
pub mod pasted;
pub mod records;
mod retry;
pub mod seed;
pub mod shown;
pub mod text_file;
pub mod voters;

pub use code::Code;
pub use diagnostics::Finding;
pub use error::Error;
pub use exit_code::{ExitCode, NoExitCode};
pub use note::{Note, Severity};
pub use retry::Retry;
