//! Parses an id from a command-line argument.

use alloc::string::String;
use core::fmt;

use thiserror::Error;

use super::mistake::Mistake;
use super::uuid::{Uuid, UuidError};
use crate::shown::Shown;

/// A text that is neither an id in Kafka's form nor a hyphenated UUID.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub struct NotAnId {
    /// The text.
    pub text: String,
    /// The reason why the text is not an id in Kafka's form.
    pub cause: UuidError,
}

impl fmt::Display for NotAnId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mistake = Mistake::detect(&self.text);
        // The syntax of an id is no help if the value is missing.
        if let Some(empty @ Mistake::Empty) = &mistake {
            return empty.fmt(f);
        }
        write!(
            f,
            "`{}` is neither a 22-character base64url id ({}) nor a hyphenated UUID",
            Shown(&self.text),
            self.cause
        )?;
        mistake.map_or(Ok(()), |mistake| write!(f, ": {mistake}"))
    }
}

/// Parses an id in Kafka's form or in the hyphenated form, which earlier releases of krabka
/// printed. No text is valid in both forms.
pub(super) fn parse(text: &str) -> Result<Uuid, NotAnId> {
    if let Some(uuid) = Uuid::parse_hyphenated(text) {
        return Ok(uuid);
    }
    Uuid::parse(text).map_err(|cause| NotAnId {
        text: text.into(),
        cause,
    })
}
