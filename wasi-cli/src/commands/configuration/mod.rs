//! Code for reading a node's configuration, shared by `krabka-format` and `kafka-storage`.

mod arguments;
mod context;
pub(crate) mod environment;
pub(crate) mod kafka_version;
pub(crate) mod load;

pub(crate) use arguments::{ConfigurationArguments, NodeOptions};
pub use context::Variables;
pub(crate) use context::{CommandContext, HOST_KAFKA_VERSION, Syntax, variable};
