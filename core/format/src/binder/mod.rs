//! Turns the flags of a format into a request, for both syntaxes and for `check`.
//!
//! ```text
//! flags, variables --parse--> FormatArguments --+
//!                                               +--bind--> Prepared: a request and its options
//! the node's flags, or its configuration --> RawSettings
//! ```
//!
//! A command line only finds the flags, and words the errors: see [`Syntax`].

pub(crate) mod directories;
mod kafka_version;
pub(crate) mod node;
pub(crate) mod parser;
pub(crate) mod request;
