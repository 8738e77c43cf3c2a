//! The program `kafka-storage`. It maps Kafka's command line to the commands of `krabka-format`, and
//! prints the answers in Kafka's words. It has no plan of its own.

mod arguments;
mod delegated;
mod features;
mod format;
pub(crate) mod format_line;
mod format_options;
mod format_output;
mod help;
mod info;
mod java;
mod marker;
mod missing;
mod options;
mod program;
mod properties;
mod repair;

pub use crate::commands::configuration::Variables;
pub use delegated::Delegated;
pub(crate) use program::NAME;
pub use program::{run, run_in};
