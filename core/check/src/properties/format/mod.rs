//! The decisions of `kafka-storage format`: a configuration and flags become the settings of a run.

mod command;
pub(crate) mod levels;
pub(crate) mod named;
pub(crate) mod restart;
pub(crate) mod settings;
#[cfg(test)]
mod tests;

pub use command::{Disks, FormatCommand, FormatFlags, QuorumFlag, StoredIds};
pub use named::NamedKafka;
pub use settings::Chosen;
