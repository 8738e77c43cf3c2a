//! Ports of the Java parsing and formatting rules that Kafka's files and messages depend on.

pub mod base64;
#[doc(hidden)]
pub mod double;
#[doc(hidden)]
pub mod number;
pub mod properties;
#[doc(hidden)]
pub mod text;
