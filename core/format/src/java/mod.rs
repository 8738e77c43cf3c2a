//! Java's text rules, as far as Kafka's files and messages follow them.

pub mod base64;
pub(crate) mod double;
pub(crate) mod number;
#[doc(hidden)]
pub mod order;
pub mod properties;
pub(crate) mod text;
