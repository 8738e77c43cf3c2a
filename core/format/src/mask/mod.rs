//! Keeps secrets in input files out of the output. A value is printed only if it is on the
//! allowlist in [`known`].
//!
//! | text | masked by | what is printed |
//! |---|---|---|
//! | a key's value | [`Secret`], `Redaction` | an allowlisted value, cut as [`value`] describes |
//! | other text in a message | [`Masked`] | the part before the value of an unlisted key |
//! | a file of flags | `masked_arguments` | flag names, and the values of allowlisted flags |
//! | source lines | `masked_lines` | names, and allowlisted values |
//! | a line of Kafka's log | `masked_log_line` | the unquoted parts |
//! | a log line about a secret | `masked_log_line` | only known names |
//! | a message based on a Kubernetes Secret | [`MarkedMessage`] | the parts that come from no file |
//!
//! Rules see the real value. Only their messages are masked.

pub mod known;
mod quoting;
pub mod value;

use alloc::borrow::Cow;
use alloc::string::String;
use core::fmt;

use zeroize::Zeroizing;

use crate::shown::Shown;

use known::ValueSyntax;
pub(crate) use known::is_harmless_key;
pub use known::{is_masked_setting, is_name_of_secret};
pub use quoting::{MarkedMessage, Quoted};

/// The replacement for hidden text. It does not reveal the text's length.
pub const HIDDEN: &str = "***";

/// A raw configuration value, which cannot be displayed.
///
/// Any value may contain a secret: after a stray backslash or a missing YAML list dash, it includes
/// the next line.
#[derive(Clone, derive_more::Debug)]
#[debug("{HIDDEN}")]
pub struct Secret(Zeroizing<String>);

impl Secret {
    /// Wraps a value.
    pub const fn new(text: Zeroizing<String>) -> Self {
        Self(text)
    }

    /// Returns the text, to parse it or write it to a file. Never put it in a message.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

/// Returns whether a text contains a possible secret: see [`value::secret_suffix`].
pub fn has_secret(text: &str) -> bool {
    value::secret_suffix(text, ValueSyntax::Free).is_some()
}

/// Hides everything from the first possible secret or comment onwards, because the end of a secret
/// cannot be recognised.
pub fn masked(text: &str) -> Cow<'_, str> {
    value::mask_value(text, ValueSyntax::Free)
}

/// Displays text from an input file with secrets hidden, and escaped like [`Shown`].
#[derive(Clone, Copy, derive_more::Debug)]
#[debug("{self}")]
pub struct Masked<'a>(pub &'a str);

impl fmt::Display for Masked<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Shown(&masked(self.0)).fmt(f)
    }
}
