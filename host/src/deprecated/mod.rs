//! The API of 0.1.0, as aliases and adapters. Nothing else in the crate uses it. The module
//! `core` lists the parts that could not be kept.
#![expect(deprecated, reason = "the deprecated items use each other")]

mod batch;
#[deprecated(since = "0.1.0", note = "use the modules at the root of the crate")]
pub mod core;
mod dump;
mod format;
mod payload;
mod platform;
mod run;
#[cfg(test)]
mod tests;

pub use platform::{InputFiles, LegacyPlatform, ThisProcess};
pub use run::{run_request, run_request_on};
