//! The id of a cluster.

use alloc::string::{String, ToString as _};
use core::str::FromStr;

use derive_more::Display;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use thiserror::Error;

use super::argument::{self, NotAnId};
use super::mistake::Mistake;
use super::uuid::Uuid;
use crate::shown::looks_like_a_credential;

/// The id of a cluster. Its text is in Kafka's canonical form, 22 characters.
///
/// Kafka accepts any string as a cluster id, and compares the strings. krabka stores 16
/// bytes, and compares the bytes. Reserved ids are accepted, as in Kafka.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Display,
)]
#[serde(transparent)]
pub struct ClusterId(pub Uuid);

/// A command-line value that is not a valid cluster id.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error("invalid cluster id: {0}")]
pub struct InvalidClusterId(pub NotAnId);

impl From<NotAnId> for InvalidClusterId {
    fn from(cause: NotAnId) -> Self {
        Self(cause)
    }
}

impl ClusterId {
    /// Reads a cluster id from the command line: Kafka's form, or the hyphenated form.
    ///
    /// # Errors
    ///
    /// [`InvalidClusterId`] when the text has neither form.
    pub fn parse_given(text: &str) -> Result<Self, InvalidClusterId> {
        Ok(Self(argument::parse(text)?))
    }

    /// Converts any text to an id, for comparisons. A text that is not a valid id maps to the first
    /// 16 bytes of its SHA-256, so different texts stay different clusters. That digest never
    /// appears in a file or a message.
    pub(crate) fn from_any_text(text: &str) -> Self {
        Self::parse_given(text).unwrap_or_else(|_| {
            let digest = Sha256::digest(text);
            Self(Uuid::from_bytes(
                digest.first_chunk().copied().unwrap_or_default(),
            ))
        })
    }
}

impl FromStr for ClusterId {
    type Err = InvalidClusterId;

    /// Reads an id as [`parse_given`](Self::parse_given) does.
    fn from_str(text: &str) -> Result<Self, InvalidClusterId> {
        Self::parse_given(text)
    }
}

/// A cluster id, with the text that the user gave. Apache Kafka compares the text, so it treats two
/// spellings of one id as different clusters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GivenClusterId {
    /// The id, or a digest of the text if the text is not a valid id.
    pub id: ClusterId,
    /// The text as it was given.
    pub text: String,
}

impl GivenClusterId {
    /// Accepts any text, as `kafka-storage` does.
    pub fn as_typed(text: &str) -> Self {
        Self {
            id: ClusterId::from_any_text(text),
            text: text.into(),
        }
    }

    /// Reads a cluster id as [`ClusterId::parse_given`] does, and keeps its text.
    ///
    /// # Errors
    ///
    /// [`InvalidClusterId`] when the text has neither form.
    pub fn parse(text: &str) -> Result<Self, InvalidClusterId> {
        Ok(Self {
            id: ClusterId::parse_given(text)?,
            text: text.into(),
        })
    }

    /// Reads a cluster id for Kafka's layout, which may be any text, such as `my-cluster`.
    ///
    /// # Errors
    ///
    /// [`InvalidClusterId`] if the text is probably a mistake: it is blank, an unexpanded variable,
    /// a flag or a credential. Characters other than printable ASCII are also refused, because
    /// Kafka writes them in one encoding and reads them in another.
    pub fn parse_for_kafka(text: &str) -> Result<Self, InvalidClusterId> {
        let is_likely_mistake = text.trim().is_empty()
            || text.starts_with('-')
            || text.contains(|character| !matches!(character, ' '..='~'))
            || Mistake::detect(text) == Some(Mistake::NotExpanded)
            || looks_like_a_credential(text);
        if is_likely_mistake {
            return Self::parse(text);
        }
        Ok(Self {
            id: ClusterId::from_any_text(text),
            text: text.into(),
        })
    }

    /// Returns the parse error of a free-form id such as `my-cluster`, which
    /// [`parse_for_kafka`](Self::parse_for_kafka) accepts. Returns `None` for a valid id.
    pub(crate) fn free_form_error(&self) -> Option<InvalidClusterId> {
        let error = ClusterId::parse_given(&self.text).err()?;
        (self.id == ClusterId::from_any_text(&self.text)).then_some(error)
    }

    /// Returns the text that a new node gets in Kafka's layout. This is the given text, but a
    /// hyphenated UUID is converted to Kafka's form.
    pub fn kafka_text(&self) -> String {
        if Uuid::parse(&self.text).is_ok() || self.free_form_error().is_some() {
            self.text.clone()
        } else {
            self.id.to_string()
        }
    }

    /// Returns whether the text is the canonical form of the id.
    pub fn is_canonical(&self) -> bool {
        self.id.to_string() == self.text
    }
}

impl FromStr for GivenClusterId {
    type Err = InvalidClusterId;

    /// Parses a text as [`parse`](Self::parse) does.
    fn from_str(text: &str) -> Result<Self, InvalidClusterId> {
        Self::parse(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CANONICAL: &str = "AQIDBAUGBwgJCgsMDQ4PEA";

    #[test]
    fn every_spelling_of_an_id_gives_the_same_id() {
        for (text, is_canonical) in [
            (CANONICAL, true),
            ("AQIDBAUGBwgJCgsMDQ4PEA==", false),
            ("AQIDBAUGBwgJCgsMDQ4PEB", false),
            ("01020304-0506-0708-090a-0b0c0d0e0f10", false),
            ("01020304-0506-0708-090A-0B0C0D0E0F10", false),
        ] {
            let given = GivenClusterId::parse(text).unwrap();
            assert_eq!(given.id.to_string(), CANONICAL, "{text}");
            assert_eq!(given.is_canonical(), is_canonical, "{text}");
            assert_eq!(given.text, text);
            let is_hyphenated = text.len() == 36;
            let expected = if is_hyphenated { CANONICAL } else { text };
            assert_eq!(given.kafka_text(), expected);
        }
    }

    #[test]
    fn a_reserved_id_may_name_a_cluster() {
        let text = "AAAAAAAAAAAAAAAAAAAAAA";
        assert_eq!(ClusterId::parse_given(text), Ok(ClusterId(Uuid::ZERO)));
    }

    #[test]
    fn a_refusal_names_the_text_and_the_cause_and_both_forms() {
        assert_eq!(
            ClusterId::parse_given("foo").unwrap_err().to_string(),
            "invalid cluster id: `foo` is neither a 22-character base64url id (Input string `foo` \
             decoded as 2 bytes, which is not equal to the expected 16 bytes of a base64-encoded \
             UUID) nor a hyphenated UUID"
        );
    }

    #[test]
    fn a_refusal_shows_no_control_characters() {
        let message = ClusterId::parse_given("a\u{1b}[2J\n")
            .unwrap_err()
            .to_string();
        assert!(!message.contains(char::is_control), "{message:?}");
        assert!(message.contains("`a\\u{1b}[2J\\n`"), "{message:?}");
    }
}
