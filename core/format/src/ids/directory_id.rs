//! The id of a log directory (KIP-858).

use alloc::collections::BTreeSet;
use core::str::FromStr;

use derive_more::Display;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::argument::{self, NotAnId};
use super::entropy::{Entropy, EntropyError};
use super::uuid::Uuid;

/// The id of a log directory. Its text is in Kafka's canonical form, 22 characters.
///
/// A file may contain a reserved id. The id is refused when the directories of a node are
/// compared ([`DirectoryId::is_reserved`]).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Display,
)]
#[serde(transparent)]
pub struct DirectoryId(pub Uuid);

/// A command-line value that is not a valid directory id.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum InvalidDirectoryId {
    /// The text has neither Kafka's form nor the hyphenated form.
    #[error("invalid directory id: {0}")]
    NotAnId(NotAnId),
    /// The id is reserved by Kafka.
    #[error(
        "directory id {0} is reserved: no broker starts with it. Pass another id, or omit the \
         flag to generate one"
    )]
    Reserved(DirectoryId),
}

impl From<NotAnId> for InvalidDirectoryId {
    fn from(cause: NotAnId) -> Self {
        Self::NotAnId(cause)
    }
}

impl DirectoryId {
    /// Reads a directory id from the command line: Kafka's form, or the hyphenated form.
    ///
    /// # Errors
    ///
    /// [`InvalidDirectoryId`] when the text has neither form, or when the id is
    /// reserved.
    pub fn parse_given(text: &str) -> Result<Self, InvalidDirectoryId> {
        let id = Self(argument::parse(text)?);
        if id.is_reserved() {
            return Err(InvalidDirectoryId::Reserved(id));
        }
        Ok(id)
    }

    /// Generates an id as [`Uuid::generate`] does. The result is never one of the ids in
    /// `taken`.
    ///
    /// # Errors
    ///
    /// [`EntropyError`], when the source fails or gives only unusable ids.
    pub fn generate(
        entropy: &mut dyn Entropy,
        taken: &BTreeSet<Self>,
    ) -> Result<Self, EntropyError> {
        Uuid::generate(entropy, &|id| taken.contains(&Self(*id))).map(Self)
    }

    /// Returns whether Kafka reserves this id: see [`Uuid::is_reserved`].
    pub fn is_reserved(&self) -> bool {
        self.0.is_reserved()
    }
}

impl FromStr for DirectoryId {
    type Err = InvalidDirectoryId;

    /// Reads an id as [`parse_given`](Self::parse_given) does.
    fn from_str(text: &str) -> Result<Self, InvalidDirectoryId> {
        Self::parse_given(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    #[test]
    fn accepts_kafkas_form_and_the_hyphenated_form() {
        for text in [
            "AQIDBAUGBwgJCgsMDQ4PEA",
            "01020304-0506-0708-090a-0b0c0d0e0f10",
        ] {
            let id = DirectoryId::parse_given(text).unwrap();
            assert_eq!(id.to_string(), "AQIDBAUGBwgJCgsMDQ4PEA");
        }
    }

    #[test]
    fn a_reserved_id_is_refused_in_both_forms() {
        for text in [
            "AAAAAAAAAAAAAAAAAAAAYw",
            "00000000-0000-0000-0000-000000000063",
        ] {
            assert_eq!(
                DirectoryId::parse_given(text).unwrap_err().to_string(),
                "directory id AAAAAAAAAAAAAAAAAAAAYw is reserved: no broker starts with it. Pass \
                 another id, or omit the flag to generate one"
            );
        }
    }

    #[test]
    fn a_refusal_names_the_text_and_the_cause_and_both_forms() {
        assert_eq!(
            DirectoryId::parse_given("a:b").unwrap_err().to_string(),
            "invalid directory id: `a:b` is neither a 22-character base64url id (Illegal base64 \
             character 3a) nor a hyphenated UUID"
        );
    }
}
