//! What the commands that read a configuration share, whichever program they are typed to.

mod arguments;
mod call;
pub(crate) mod environment;
pub(crate) mod keys;
pub(crate) mod release;

pub(crate) use arguments::{ConfigurationArguments, NodeOptions, config_as_paths};
pub use call::Variables;
pub(crate) use call::{Call, HOST_VERSION, Syntax, variable};
