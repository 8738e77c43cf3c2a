//! Formats the log directories of a KRaft node, and checks them when a broker starts.
//!
//! This crate is `no_std` + `alloc`. It has no I/O, clock, environment or entropy of its own: the
//! caller passes them in, and the same inputs give the same bytes. It reads and changes directories
//! through the [`filesystem`] traits, which `krabka-format-native` implements.
//!
//! ```text
//! Settings --check--> Request --observe(fs)--> Survey --plan--> Plan --apply(fs)--> Report
//! ```
//!
//! Start with [`format::run`] and [`boot`]. The documented items have the same paths in
//! `krabka-format-core`, and are as stable. Hidden items are only for the project's other crates.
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
mod code;
#[doc(hidden)]
pub mod definitions;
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
pub mod layout;
pub mod log_directories;
#[doc(hidden)]
pub mod mask;
pub mod memory;
pub mod meta_properties;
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
pub use retry::Retry;
