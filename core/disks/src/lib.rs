//! Inspects and recovers the disks of KRaft nodes that have run: `dump`, `info`, `doctor`,
//! `repair`, `quorum` and `restore`. Like the formatter, this crate does no I/O of its own.
//!
//! ```text
//! directories --node, metadata_log--> facts --startup--> findings --a command--> report
//! ```
//!
//! This crate is internal: programs use `krabka-format`.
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
#![allow(
    missing_docs,
    clippy::missing_errors_doc,
    reason = "an item of an internal crate has a comment only if its name is not enough"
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

mod cluster;
mod diagnostics;
pub mod doctor;
pub mod doctor_options;
pub mod drop_in;
pub mod dump;
mod explanations;
pub mod info;
mod metadata_log;
mod node;
pub mod quorum;
pub mod registry;
mod remedy;
pub mod repair;
pub mod restore;
pub mod startup;
mod wording;

// No rule of this crate quotes a configuration, so `declare_rules!` has nothing to mask.
use core::convert::identity as message_argument;
