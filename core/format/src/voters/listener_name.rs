//! The name of the controller listener.

use alloc::borrow::ToOwned as _;
use alloc::string::String;
use core::str::FromStr;

use derive_more::Display;

use crate::shown::Shown;

/// A listener name, upper-cased as Kafka's `ListenerName.normalised` does. It
/// contains no blanks, control characters or commas.
#[derive(Debug, Clone, PartialEq, Eq, Display)]
pub struct ListenerName(String);

/// The reason why a text is not a listener name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ListenerNameError {
    /// The text is empty or has only blanks. The message is Kafka's.
    #[error("The provided listener name is null or empty string")]
    Empty,
    /// There is a blank, a control character or a comma, as in a list of names.
    #[error(
        "Listener name '{}' contains a space, control character or comma. Pass only the first \
         entry of controller.listener.names.",
        Shown(.name)
    )]
    NotOneName {
        /// The text that was given.
        name: String,
    },
}

impl ListenerName {
    /// Checks a name, and upper-cases it.
    ///
    /// # Errors
    ///
    /// [`ListenerNameError`].
    pub fn parse(text: &str) -> Result<Self, ListenerNameError> {
        if text.trim().is_empty() {
            return Err(ListenerNameError::Empty);
        }
        if text.contains(|c: char| c.is_whitespace() || c.is_control() || c == ',') {
            return Err(ListenerNameError::NotOneName {
                name: text.to_owned(),
            });
        }
        Ok(Self(text.to_uppercase()))
    }

    /// Returns the name.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for ListenerName {
    type Err = ListenerNameError;

    /// Parses a text as [`parse`](Self::parse) does.
    fn from_str(text: &str) -> Result<Self, ListenerNameError> {
        Self::parse(text)
    }
}

impl Default for ListenerName {
    /// Returns `CONTROLLER`, the name that Kafka's own configurations use.
    fn default() -> Self {
        Self("CONTROLLER".to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    #[test]
    fn a_name_is_upper_cased() {
        for (text, name) in [("CONTROLLER", "CONTROLLER"), ("ctl-1_é", "CTL-1_É")] {
            assert_eq!(ListenerName::parse(text).unwrap().as_str(), name);
        }
    }

    #[test]
    fn refuses_invalid_names() {
        for text in ["", " ", "\t"] {
            assert_eq!(
                ListenerName::parse(text).unwrap_err().to_string(),
                "The provided listener name is null or empty string"
            );
        }
        for text in ["A,B", "A B", " A", "A\n", "A\0"] {
            let name = text.to_owned();
            assert_eq!(
                ListenerName::parse(text),
                Err(ListenerNameError::NotOneName { name })
            );
        }
    }
}
