//! A message that knows which of its parts come from a file.

use alloc::string::String;
use core::fmt;

use super::HIDDEN;
use super::known::is_known;

/// The mark before and after a quoted part. Text of a file is escaped, so it has none.
const MARK: char = '\u{1}';

/// A part of a message that comes from a file, or is derived from one. It must be escaped.
#[derive(derive_more::Debug)]
#[debug("Quoted {{ .. }}")]
pub struct Quoted<T>(pub T);

impl<T: fmt::Display> fmt::Display for Quoted<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{MARK}{}{MARK}", self.0)
    }
}

/// A message in which each [`Quoted`] part is marked. It is displayed with the marks, so that another
/// message can take it in.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub struct Quoting(String);

impl Quoting {
    pub(crate) const fn new(marked: String) -> Self {
        Self(marked)
    }

    pub fn text(&self) -> String {
        self.0.replace(MARK, "")
    }

    /// Returns the message with each quoted part replaced.
    #[must_use]
    pub fn map_values(&self, replace: impl Fn(&str) -> String) -> Self {
        let mut marked = String::new();
        let mut parts = self.0.split(MARK);
        while let Some(words) = parts.next() {
            marked.push_str(words);
            if let Some(quoted) = parts.next() {
                marked.push(MARK);
                marked.push_str(&replace(quoted));
                marked.push(MARK);
            }
        }
        Self(marked)
    }

    /// Returns the message without its quoted parts. The names of keys stay, and what `is_public`.
    pub fn without_values(&self, is_public: impl Fn(&str) -> bool) -> String {
        let (mut text, mut is_quoted) = (String::new(), false);
        for part in self.0.split(MARK) {
            let is_shown = !is_quoted || is_known(part) || is_public(part);
            text.push_str(if is_shown { part } else { HIDDEN });
            is_quoted = !is_quoted;
        }
        text
    }
}
