//! The parts of [`krabka_format_config::mask`] that only `check` needs.

mod fields;
mod secret;

pub(crate) use fields::{is_harmless_field, is_masked_setting};
pub(crate) use secret::Secret;
