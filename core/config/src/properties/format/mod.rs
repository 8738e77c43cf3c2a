//! Turns the configuration and flags of `kafka-storage format` into format settings.

mod command;
pub(crate) mod kafka_version;
pub(crate) mod levels;
pub(crate) mod notes;
pub(crate) mod restart;
pub(crate) mod settings;
#[cfg(test)]
mod tests;

pub use command::{Disks, FormatCommand, StoredIds};
pub use settings::Chosen;
