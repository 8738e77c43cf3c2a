//! Ports of the Java parsing and formatting rules that Kafka's files and messages depend on.

pub mod base64;
pub mod double;
pub mod number;
pub mod properties;
pub mod text;
