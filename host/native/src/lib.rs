//! The operating system's file system, which `krabka-format` uses through handles on
//! directories.
//!
//! A broker needs only [`NativeFilesystem`], [`ThisProcess`] and [`SystemEntropy`], together with
//! `krabka-format-formatter`: see `examples/broker.rs`. The other modules are for the program
//! `krabka-format` and its sandbox. The sandbox opens and locks log directories with the same
//! functions. These modules are not covered by semantic versioning.
#![warn(
    clippy::arithmetic_side_effects,
    clippy::as_conversions,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::string_slice,
    clippy::unreachable,
    clippy::unwrap_used
)]

#[doc(hidden)]
pub mod ambient;
#[doc(hidden)]
pub mod directory;
mod filesystem;
#[doc(hidden)]
pub mod lock;
mod permissions;
#[doc(hidden)]
pub mod room;
#[cfg(test)]
mod testing;

pub use filesystem::NativeFilesystem;
pub use krabka_format_os::{SystemEntropy, ThisProcess};
