//! A node's configuration, for `kafka-storage format`, `check` and `doctor`: how it is read from a file
//! or from an image's variables, the rules about one node, and the masking of secrets. This crate
//! does no I/O.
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

pub mod cluster;
pub mod definitions;
mod explanations;
pub mod finding;
pub mod image_table;
pub mod images;
pub mod java;
pub mod mask;
pub mod node;
pub mod properties;
pub mod registry;
pub mod rule;
pub mod text;

// `declare_rules!` masks each parameter with this.
use rule::message_argument;
