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
//!
//! Items that this documentation hides are internal. They are public only for the project's other
//! crates, and a program should not use them.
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

// The layers of docs/ARCHITECTURE.md. A module imports only from its own layer and those after it.

// callers
mod error;

// configurations
pub mod check;
#[doc(hidden)]
pub mod config;
mod containers;
mod rule;

// repairs
#[doc(hidden)]
pub mod kit;
#[doc(hidden)]
pub mod repair;

// answers
pub mod doctor;
pub mod info;
pub mod quorum;

// runs
pub mod boot;
pub mod dump;
pub mod format;
#[doc(hidden)]
pub mod restore;

// judging
mod rules;

// reading
mod node;

// words
mod problems;
mod remedy;

// logs
mod image;
mod log;

// the disk
pub mod log_directories;

// formats
pub mod layout;
pub mod meta_properties;
pub mod records;
pub mod seed;

// values
#[doc(hidden)]
pub mod definitions;
pub mod features;
pub mod filesystem;
pub mod ids;
pub mod partition_name;
mod unexpanded;
pub mod voters;

// shared
mod append;
mod code;
mod exit_code;
pub mod java;
mod json;
mod mask;
mod ordered;
mod retry;
pub mod shown;
pub mod text_file;

#[doc(hidden)]
pub use check::registry::{code_named, rule_list};
pub use code::Code;
pub use error::Error;
pub use exit_code::{ExitCode, NoExitCode};
#[doc(hidden)]
pub use problems::{Explanation, explanation, troubleshooting};
pub use retry::Retry;
pub use rules::Finding;
