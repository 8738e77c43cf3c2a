//! JSON that is safe to print to a terminal.

use alloc::string::String;
use core::fmt::Write as _;

use serde::Serialize;

use crate::exit_code::ExitCode;
use crate::shown::needs_terminal_escape;

/// Encodes a value as JSON, and escapes the same characters as [`Shown`](crate::shown::Shown).
/// `serde_json` escapes only the control characters below U+0020.
pub fn encoded<T: Serialize + ?Sized>(value: &T) -> String {
    // Serializing strings and numbers to memory cannot fail.
    let json = serde_json::to_string(value).unwrap_or_default();
    if !json.contains(needs_terminal_escape) {
        return json;
    }
    let mut escaped = String::new();
    for character in json.chars() {
        if needs_terminal_escape(character) {
            write!(escaped, "\\u{:04x}", u32::from(character)).ok();
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// Encodes the members of `value`, followed by `exitCode`.
pub fn with_exit_code<T: Serialize>(value: &T, exit_code: ExitCode) -> String {
    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct WithExitCode<'a, T> {
        #[serde(flatten)]
        value: &'a T,
        exit_code: ExitCode,
    }
    encoded(&WithExitCode { value, exit_code })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_terminal_control_characters() {
        let text = "a\u{1b}\u{7f}\u{9b}\u{202e}b\u{2066}\u{2028}\u{61c}é";
        let json = encoded(text);
        assert_eq!(json, r#""a\u001b\u007f\u009b\u202eb\u2066\u2028\u061cé""#);
        assert_eq!(serde_json::from_str::<String>(&json).unwrap(), text);
    }
}
