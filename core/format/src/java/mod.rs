//! Java's text rules, as far as Kafka's files and messages follow them.

pub mod base64;
pub(crate) mod double;
#[doc(hidden)]
pub mod number;
#[doc(hidden)]
pub mod order;
pub mod properties;
#[doc(hidden)]
pub mod text;
