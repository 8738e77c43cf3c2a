//! The interface of commit dbacac2, as aliases and adapters. Nothing else in the crate uses it.
//! `CHANGELOG.md` lists what it cannot offer.
#![expect(deprecated, reason = "the deprecated items use each other")]

mod batch;
#[deprecated(note = "use the modules at the root of the crate")]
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
