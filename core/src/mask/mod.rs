//! The one place that decides what may be a secret, and hides it.
//!
//! A secret is hidden before a rule sees it, so that no message, JSON or annotation can have it, in
//! whatever way the rule cuts or changes a value.
//!
//! | text | passes through |
//! |---|---|
//! | the value of a key | [`Secret`], which cannot be displayed, and [`Secret::masked`] |
//! | any other text of a file, in a message | [`Masked`] |
//! | the arguments in a file of flags | [`masked_arguments`] |
//! | the lines of a file | [`masked_lines`] |

mod arguments;
mod lines;
mod names;
mod search;
#[cfg(test)]
mod tests;

use alloc::borrow::Cow;
use alloc::string::String;
use core::fmt;

use zeroize::Zeroizing;

use crate::shown::Shown;

pub use arguments::masked_arguments;
pub use lines::masked_lines;
use names::Secrecy;

/// The text in the place of a secret. It does not tell the length.
const HIDDEN: &str = "***";

/// A value as it was written. Any value may be a secret: after a stray backslash or a forgotten dash,
/// it has the next line in it.
#[derive(Clone, derive_more::Debug)]
#[debug("{HIDDEN}")]
pub(crate) struct Secret(Zeroizing<String>);

impl Secret {
    pub(crate) const fn new(text: Zeroizing<String>) -> Self {
        Self(text)
    }

    /// Returns the text for a file or a parser. It must not get into a message.
    pub(crate) fn reveal(&self) -> &str {
        &self.0
    }

    /// Returns what the rules may know of the value of this key.
    pub(crate) fn masked(&self, key: &str) -> Cow<'_, str> {
        if is_name_of_secret(key) {
            return HIDDEN.into();
        }
        masked(&self.0)
    }
}

/// Returns whether the whole value of a key or a variable is a secret.
pub(crate) fn is_name_of_secret(name: &str) -> bool {
    Secrecy::of(name) >= Secrecy::Likely
}

/// Returns whether a value has another key in it, whose value is a secret.
pub(crate) fn has_secret(value: &str) -> bool {
    search::in_value(value).is_some()
}

/// Returns a value up to the first secret in it. Nothing shows where a secret ends.
pub(crate) fn masked(value: &str) -> Cow<'_, str> {
    match search::in_value(value).and_then(|start| value.get(..start)) {
        Some(visible) => [visible, HIDDEN].concat().into(),
        None => value.into(),
    }
}

/// Text of a file in a message: without secrets, and escaped like [`Shown`].
#[derive(Clone, Copy, derive_more::Debug)]
#[debug("{self}")]
pub struct Masked<'a>(pub &'a str);

impl fmt::Display for Masked<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Shown(&masked(self.0)).fmt(f)
    }
}
