//! Decides how the log directories of a KRaft node are formatted.
//!
//! This crate is `no_std` + `alloc`. It has no I/O, clock, environment or entropy of its own: the
//! caller passes them in. The same inputs give the same bytes. It reads and changes directories
//! through the [`filesystem`] traits, which the caller implements.
//!
//! One run, as data:
//!
//! ```text
//! Settings --check--> Request --observe(fs)--> Survey --plan--> Plan --apply(fs)--> Report
//! ```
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
pub mod boot;
pub mod check;
mod code;
#[doc(hidden)]
pub mod config;
#[doc(hidden)]
pub mod definitions;
pub mod doctor;
pub mod dump;
mod error;
mod exit_code;
pub mod features;
pub mod filesystem;
pub mod format;
pub mod ids;
mod image;
pub mod info;
pub mod java;
mod json;
pub mod layout;
mod log;
pub mod log_directories;
mod mask;
pub mod meta_properties;
mod node;
mod ordered;
pub mod partition_name;
mod problems;
pub mod quorum;
pub mod records;
mod remedy;
#[doc(hidden)]
pub mod repair;
#[doc(hidden)]
pub mod restore;
mod retry;
mod rules;
pub mod seed;
pub mod shown;
pub mod text_file;
pub mod voters;

pub use code::Code;
pub use error::Error;
pub use exit_code::{ExitCode, NoExitCode};
#[doc(hidden)]
pub use problems::troubleshooting;
pub use retry::Retry;
pub use rules::Finding;
