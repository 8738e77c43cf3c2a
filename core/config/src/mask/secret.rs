//! The type that keeps a configuration value out of messages.

use alloc::string::String;

use krabka_format_formatter::internal::mask::HIDDEN;
use zeroize::Zeroizing;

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
