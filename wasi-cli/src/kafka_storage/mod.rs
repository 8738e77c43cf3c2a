//! `kafka-storage`, the drop-in replacement for Kafka's tool.
//!
//! It maps Kafka's command line to the commands of `krabka-format`, and prints the results with
//! Kafka's wording. It uses the same planner as `krabka-format`.

mod delegated;
mod features;
mod format;
mod format_output;
mod help;
mod info;
mod java;
mod meta_properties;
mod missing_flags;
mod options;
mod program;
mod properties;
mod repair;
mod sandbox;

pub use crate::commands::configuration::Variables;
pub use delegated::Delegated;
pub use program::run;
pub use sandbox::{SandboxStart, SandboxedFormat};
