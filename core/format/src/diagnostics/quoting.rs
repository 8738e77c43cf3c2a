//! Marks the parts of a message that quote an input file, so that they can be hidden later.

use alloc::string::String;
use core::fmt;

use crate::mask::HIDDEN;

/// The delimiter around a quoted part. Escaping removes control characters, so input cannot contain
/// it.
const MARK: char = '\u{1}';

/// A part of a message that is taken or derived from an input file. The caller must escape it.
#[derive(derive_more::Debug)]
#[debug("Quoted {{ .. }}")]
pub struct Quoted<T>(pub T);

impl<T: fmt::Display> fmt::Display for Quoted<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{MARK}{}{MARK}", self.0)
    }
}

/// A message in which each [`Quoted`] part is marked. `Display` keeps the marks, so that the
/// message can be embedded in another one.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct MarkedMessage(String);

impl MarkedMessage {
    pub(super) const fn new(marked: String) -> Self {
        Self(marked)
    }

    /// Returns the whole message, without the marks.
    pub fn text(&self) -> String {
        self.0.replace(MARK, "")
    }

    /// Returns the message with each quoted part replaced.
    #[must_use]
    pub fn map_values(&self, replace: impl Fn(&str) -> String) -> Self {
        let mut marked = String::new();
        let mut parts = self.0.split(MARK);
        while let Some(unquoted) = parts.next() {
            marked.push_str(unquoted);
            if let Some(quoted) = parts.next() {
                marked.push(MARK);
                marked.push_str(&replace(quoted));
                marked.push(MARK);
            }
        }
        Self(marked)
    }

    /// Returns the message with its quoted parts hidden, except for those that `is_public` accepts.
    pub fn without_values(&self, is_public: impl Fn(&str) -> bool) -> String {
        let mut text = String::new();
        let mut is_quoted = false;
        for part in self.0.split(MARK) {
            let is_shown = !is_quoted || is_public(part);
            text.push_str(if is_shown { part } else { HIDDEN });
            is_quoted = !is_quoted;
        }
        text
    }
}
