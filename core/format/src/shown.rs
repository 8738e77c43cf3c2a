//! Helpers for messages: escapes untrusted text, redacts likely secrets, and forms plurals.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::fmt;

use crate::java::text::is_blank;

/// Untrusted text in a message. Control characters and bidirectional marks are escaped,
/// so that a name can neither break the line nor control the terminal.
#[derive(Debug, Clone, Copy)]
pub struct Shown<'a>(pub &'a str);

impl Shown<'_> {
    /// Appends the escaped text. This is a faster equivalent of `Display`.
    pub fn append_to(self, out: &mut String) {
        for character in self.0.chars() {
            if needs_terminal_escape(character) {
                out.extend(character.escape_default());
            } else {
                out.push(character);
            }
        }
    }
}

impl fmt::Display for Shown<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // One write is much faster than one for each character.
        if !self.0.contains(needs_terminal_escape) {
            return f.write_str(self.0);
        }
        for character in self.0.chars() {
            if needs_terminal_escape(character) {
                write!(f, "{}", character.escape_default())?;
            } else {
                fmt::Write::write_char(f, character)?;
            }
        }
        Ok(())
    }
}

/// The placeholder for text that may be a secret.
pub const NOT_SHOWN: &str = "(not shown, since it may be a secret)";

/// A refused value of the command line, escaped like [`Shown`]. A value that looks like a
/// credential is hidden: a user may have passed a credential to the wrong flag.
#[derive(Debug, Clone, Copy, derive_more::Display)]
#[display("{}", Shown(if looks_like_a_credential(_0) { NOT_SHOWN } else { _0 }))]
pub struct Refused<'a>(pub &'a str);

/// Returns whether text looks like a SCRAM credential, like its password part, or like an address
/// with a password. White space is ignored, since a credential may have some around its keys.
pub fn looks_like_a_credential(text: &str) -> bool {
    if text
        .split([',', ';', ' ', '\n'])
        .any(has_password_before_host)
    {
        return true;
    }
    let text = text.replace(is_blank, "").to_ascii_lowercase();
    text.contains("scram") || text.contains("password=")
}

/// Returns whether an address is like `USER:PASSWORD@HOST:PORT`.
fn has_password_before_host(address: &str) -> bool {
    let Some((user_info, host)) = address.rsplit_once('@') else {
        return false;
    };
    let mut after_colons = host.split(':').skip(1);
    user_info.contains(':')
        && after_colons.any(|port| port.starts_with(|first: char| first.is_ascii_digit()))
}

/// Returns `singular` if `count` is 1, and `plural` otherwise.
pub fn noun<'a>(count: impl TryInto<u8>, singular: &'a str, plural: &'a str) -> &'a str {
    if matches!(count.try_into(), Ok(1)) {
        singular
    } else {
        plural
    }
}

/// Formats a count with its noun: `1 topic`, or `2 topics`.
pub fn counted(
    count: impl TryInto<u8> + Copy + fmt::Display,
    singular: &str,
    plural: &str,
) -> String {
    format!("{count} {}", noun(count, singular, plural))
}

/// Escapes texts, and separates them by commas.
pub fn joined(texts: impl IntoIterator<Item: AsRef<str>>) -> String {
    let shown = texts
        .into_iter()
        .map(|text| Shown(text.as_ref()).to_string());
    shown.collect::<Vec<_>>().join(", ")
}

/// Returns whether a character can do harm on a terminal: it is a control character, ends a line,
/// or changes the direction of the text after it.
pub fn needs_terminal_escape(character: char) -> bool {
    character.is_control()
        || matches!(
            character,
            '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_control_characters() {
        let shown = Shown("a\nb\u{1b}[2J\u{9b}é日");
        let expected = "a\\nb\\u{1b}[2J\\u{9b}é日";
        assert_eq!(shown.to_string(), expected);
        let mut appended = String::new();
        shown.append_to(&mut appended);
        assert_eq!(appended, expected);
    }

    #[test]
    fn hides_a_value_that_looks_like_a_credential() {
        for text in [
            "SCRAM-SHA-256=[name=a]",
            "[name=a,password=hunter2]",
            "[name=a,Password = hunter2]",
            "[name=a,saltedpassword\t=hunter2]",
        ] {
            assert_eq!(Refused(text).to_string(), NOT_SHOWN, "{text}");
        }
        assert_eq!(Refused("passwords").to_string(), "passwords");
    }

    #[test]
    fn escapes_characters_that_change_the_text_direction() {
        assert_eq!(
            Shown("a\u{202e}b\u{2066}c\u{2028}d\u{61c}").to_string(),
            "a\\u{202e}b\\u{2066}c\\u{2028}d\\u{61c}"
        );
    }
}
