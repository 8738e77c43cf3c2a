//! JSON that is safe to print to a terminal.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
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

/// Builds an object from names and already encoded values, in the given order.
pub fn object(members: &[(&str, String)]) -> String {
    let member = |(name, value): &(&str, String)| format!("{}:{value}", encoded(name));
    let members: Vec<String> = members.iter().map(member).collect();
    format!("{{{}}}", members.join(","))
}

/// Appends the member `exitCode` to an encoded object, which must not be empty.
pub fn with_exit_code(mut object: String, exit_code: ExitCode) -> String {
    object.pop();
    write!(object, ",\"exitCode\":{}}}", exit_code.number()).ok();
    object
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
