//! Ids as they are given on the command line.

use alloc::string::String;

use thiserror::Error;

use super::slip::Slip;
use super::uuid::{Uuid, UuidError};
use crate::shown::Shown;

/// A text that is neither an id in Kafka's form nor a hyphenated UUID.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error(
    "`{}` is neither an id of 22 characters in base64url ({cause}), \
     nor a hyphenated UUID of 36 characters{}",
    Shown(text),
    Slip::of(text).map_or(String::new(), |slip| alloc::format!(": {slip}"))
)]
pub struct NotAnId {
    /// The text.
    pub text: String,
    /// The reason why the text is not an id in Kafka's form.
    #[source]
    pub cause: UuidError,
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
