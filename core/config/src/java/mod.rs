//! The rules of Java that only configurations depend on. The others are in
//! [`krabka_format_formatter::internal::java`].

pub mod order;
pub(crate) mod pattern;
pub(crate) mod properties;
