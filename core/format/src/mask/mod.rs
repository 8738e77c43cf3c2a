//! Decides which text of a file is shown: only what is known to be no secret.
//!
//! | text | passes through | is shown |
//! |---|---|---|
//! | the value of a key | [`Secret`], which cannot be displayed, and `Redaction` | if `known` has the key, and up to a comment or the value of any other key in it |
//! | any other text in a message | [`Masked`] | up to the value of a key that `known` lacks |
//! | the arguments in a file of flags | `masked_arguments` | if they are flags, or values of known ones |
//! | the lines of a file | `masked_lines` | likewise |
//! | a line of Kafka's log | `masked_log_line` | without what it quotes, and only its known names if it speaks of a secret |
//! | a message that depends on a Secret of Kubernetes | [`Quoting`] | without what it quotes |
//!
//! Rules read the real value. Only their messages are masked.

pub mod known;
mod quoting;
pub mod value;

use alloc::borrow::Cow;
use alloc::string::String;
use core::fmt;

use zeroize::Zeroizing;

use crate::shown::Shown;

use known::Form;
pub(crate) use known::is_harmless_key;
pub use known::{is_name_of_secret, is_unknown_setting};
pub use quoting::{Quoted, Quoting};

/// The text in the place of what is not shown. It does not tell the length.
pub const HIDDEN: &str = "***";

/// A value as it was written. Any value may be a secret: after a stray backslash or a forgotten dash,
/// it has the next line in it.
#[derive(Clone, derive_more::Debug)]
#[debug("{HIDDEN}")]
pub struct Secret(Zeroizing<String>);

impl Secret {
    pub const fn new(text: Zeroizing<String>) -> Self {
        Self(text)
    }

    /// Returns the text for a file or a parser. It must not get into a message.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

/// Returns whether a text has the value of a key in it that is not known to be harmless.
pub fn has_secret(text: &str) -> bool {
    value::foreign_part(text, Form::Free).is_some()
}

/// Returns a text up to such a value, or up to a comment. Nothing shows where that ends.
pub fn masked(text: &str) -> Cow<'_, str> {
    value::shown(text, Form::Free)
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
