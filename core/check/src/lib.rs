//! Checks the configurations and deployments of KRaft nodes: `server.properties`, compose files and
//! Kubernetes manifests. Like the formatter, this crate does no I/O of its own.
//!
//! ```text
//! paths --discovery--> files --compose, kubernetes--> containers --images, shell--> properties
//!       --cluster, deployment--> report
//! ```
//!
//! Terms used throughout the crate:
//!
//! - A *finding* is an error or a note, with its *place*: a line of a file, or a variable.
//! - A *gap* is a note that something was not checked. `--strict` fails on it.
//! - A value is *unknown* if it cannot be resolved before the node runs.
//! - A *dialect* is the Kafka version whose validation rules apply.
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

mod changes;
pub mod cluster;
mod command;
pub mod compose;
mod container;
mod deployed;
pub mod deployment;
pub mod discovery;
mod explanations;
pub mod format_command;
mod harmless_fields;
mod kubernetes;
pub mod registry;
pub mod report;
pub mod restart;
mod run;
mod script;
pub mod shell;
pub mod source_mask;

pub use run::{Answer, run};

// `declare_rules!` masks each parameter with this.
use krabka_format_config::rule::message_argument;
