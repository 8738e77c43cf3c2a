//! Fuzzes the parser of `sasl.jaas.config` values.

use krabka_format_formatter::Code;

use super::assert_printable;
use crate::starts::review_login;

/// Checks that the parser never panics, that a leading comment changes nothing, and that a finding
/// never quotes a malformed value, which may hold a password.
pub(super) fn check(bytes: &[u8]) {
    let findings_for = |line: &str| -> Vec<(Code, String)> {
        let found = review_login("4.4.0", line).findings.into_iter();
        found
            .map(|found| (found.code(), found.text().to_owned()))
            .collect()
    };
    // Stay below the length limit, which the added comment could otherwise exceed.
    let line = String::from_utf8_lossy(&bytes[..bytes.len().min(64 << 10)]);
    let found = findings_for(&line);
    assert_eq!(findings_for(&format!("/* ; \" */ {line}")), found);
    for (code, text) in found {
        assert_printable(&text);
        // The parser has five fixed messages, in which only the number of an option varies.
        let is_fixed_message = text.contains("JAAS config") && text.is_ascii() && text.len() < 250;
        assert!(code != Code::LoginMalformed || is_fixed_message, "{text}");
        assert!(
            !text.contains("hunter2") || code == Code::ClassNotKnown,
            "{text}"
        );
    }
}
