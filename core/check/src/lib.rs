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
pub mod cluster;
#[doc(hidden)]
pub mod command;
#[doc(hidden)]
pub mod compose;
mod container;
#[doc(hidden)]
pub mod deployment;
#[doc(hidden)]
pub mod discovery;
#[doc(hidden)]
pub mod image_table;
#[doc(hidden)]
pub mod images;
#[doc(hidden)]
pub mod java;
mod kubernetes;
mod mask;
#[doc(hidden)]
pub mod properties;
#[doc(hidden)]
pub mod registry;
pub mod report;
mod rule;
mod shell;
#[doc(hidden)]
pub mod source_mask;
