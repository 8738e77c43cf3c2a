//! Numbers in text, read as Java reads them (`Integer.parseInt`, `Short.parseShort`).
//!
//! An integer is an optional `+` or `-`, then one or more decimal digits. Leading zeros are
//! allowed; blanks and underscores are not. Rust's own parsers accept the same numbers,
//! with one difference: Java also accepts the decimal digits of other scripts, such as `٣`.
//! This module refuses such digits, because no tool writes them.

/// Parses `text` as Java's `Integer.parseInt` does, but accepts only ASCII digits. Returns
/// `None` if Java throws `NumberFormatException`.
pub fn parse_i32(text: &str) -> Option<i32> {
    text.parse().ok()
}

/// Parses `text` as Java's `Short.parseShort` does, but accepts only ASCII digits. Returns
/// `None` if Java throws `NumberFormatException`.
pub fn parse_i16(text: &str) -> Option<i16> {
    text.parse().ok()
}

/// Parses a number that has only decimal digits, without a sign.
pub fn parse_digits<T: core::str::FromStr>(text: &str) -> Option<T> {
    text.parse()
        .ok()
        .filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The results are those of Java 17.
    #[test]
    fn numbers_are_read_as_java_reads_them() {
        for (text, integer, short) in [
            ("0", Some(0), Some(0)),
            ("-0", Some(0), Some(0)),
            ("+3", Some(3), Some(3)),
            ("-3", Some(-3), Some(-3)),
            ("0003", Some(3), Some(3)),
            ("32767", Some(32_767), Some(32_767)),
            ("32768", Some(32_768), None),
            ("-32769", Some(-32_769), None),
            ("2147483647", Some(i32::MAX), None),
            ("2147483648", None, None),
            ("-2147483648", Some(i32::MIN), None),
            ("-2147483649", None, None),
            ("", None, None),
            ("+", None, None),
            ("-", None, None),
            ("+-3", None, None),
            ("--3", None, None),
            (" 3", None, None),
            ("3 ", None, None),
            ("3\0", None, None),
            ("1_000", None, None),
            ("0x1", None, None),
            ("1.0", None, None),
        ] {
            assert_eq!(parse_i32(text), integer, "parseInt {text:?}");
            assert_eq!(parse_i16(text), short, "parseShort {text:?}");
        }
    }

    #[test]
    fn refuses_digits_of_other_scripts_although_java_accepts_them() {
        assert_eq!(parse_i32("\u{0663}"), None);
        assert_eq!(parse_i16("\u{ff13}"), None);
    }
}
