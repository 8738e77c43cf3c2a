//! The reader of JAAS lines, with any text.

use krabka_format_core::Code;

use super::assert_shown;
use crate::starts::review_login;

/// Checks that no line panics, that a comment before it changes nothing, and that no finding about a
/// malformed line has a part of it.
pub(super) fn check(bytes: &[u8]) {
    let said = |line: &str| -> Vec<(Code, String)> {
        let found = review_login("4.4.0", line).findings.into_iter();
        found
            .map(|found| (found.code(), found.text().to_owned()))
            .collect()
    };
    // Near the limit of a line's length, the comment would make a difference.
    let line = String::from_utf8_lossy(&bytes[..bytes.len().min(64 << 10)]);
    let found = said(&line);
    assert_eq!(said(&format!("/* ; \" */ {line}")), found);
    for (code, text) in found {
        assert_shown(&text);
        // Only the five messages of the reader are possible, with the number of an option.
        let has_only_own_words =
            text.contains("JAAS config") && text.is_ascii() && text.len() < 250;
        assert!(code != Code::LoginMalformed || has_only_own_words, "{text}");
        assert!(
            !text.contains("hunter2") || code == Code::ClassNotKnown,
            "{text}"
        );
    }
}
