//! Parses a properties file as `java.util.Properties.load(InputStream)` does.
//!
//! In Java's terms, a *natural line* is one line of the file. A *logical line* holds one key and
//! its value, and continues over several natural lines if they end in a backslash.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use thiserror::Error;

/// The reason why Java refuses to load a file; the message is Java's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum PropertiesError {
    /// A `\u` without four hexadecimal digits after it.
    #[error("Malformed \\uxxxx encoding.")]
    MalformedEscape,
}

/// Reads a properties file as Java does: each byte is a character of ISO-8859-1. If a key
/// is repeated, its last value counts.
///
/// `\u` escapes are UTF-16 units, and pairs of surrogates are joined. A lone surrogate,
/// which Java keeps, becomes U+FFFD here. So keys that differ only in lone surrogates are
/// the same key.
///
/// # Errors
///
/// [`PropertiesError`], with Java's text.
pub fn load(bytes: &[u8]) -> Result<BTreeMap<String, String>, PropertiesError> {
    let pairs = load_with_lines(bytes).map_err(|(_, error)| error)?;
    let pairs = pairs.into_iter().map(|(_, key, value)| (key, value));
    Ok(pairs.collect())
}

/// A line number, a key and a value.
type NumberedPair = (usize, String, String);

/// Like [`load`], but returns every pair in file order, with the number of its first line.
///
/// # Errors
///
/// The line number, and Java's error.
pub fn load_with_lines(bytes: &[u8]) -> Result<Vec<NumberedPair>, (usize, PropertiesError)> {
    let mut lines = LogicalLines::new(bytes);
    let mut pairs = Vec::new();
    while let Some(line) = lines.next() {
        let (key, value) = split_pair(&line);
        let unescape = |text| unescape(text).map_err(|error| (lines.start_line, error));
        pairs.push((lines.start_line, unescape(key)?, unescape(value)?));
    }
    Ok(pairs)
}

/// An iterator over logical lines, which skips blank lines and comments.
struct LogicalLines<'a> {
    rest: &'a [u8],
    /// The number of natural lines that were read.
    lines_read: usize,
    /// The natural line on which the most recent logical line begins.
    start_line: usize,
}

impl<'a> LogicalLines<'a> {
    const fn new(rest: &'a [u8]) -> Self {
        Self {
            rest,
            lines_read: 0,
            start_line: 0,
        }
    }
}

impl Iterator for LogicalLines<'_> {
    type Item = Vec<u8>;

    fn next(&mut self) -> Option<Vec<u8>> {
        let mut line = Vec::new();
        while !self.rest.is_empty() {
            let (natural, end) = self.next_natural_line();
            self.lines_read = self.lines_read.saturating_add(1);
            if line.is_empty() {
                self.start_line = self.lines_read;
            }
            // While `line` is empty, comments and blank lines are skipped, even after a
            // line with only a backslash.
            if line.is_empty() && matches!(natural.first(), None | Some(b'#' | b'!')) {
                continue;
            }
            line.extend_from_slice(natural);
            let backslashes = natural
                .iter()
                .rev()
                .take_while(|&&byte| byte == b'\\')
                .count();
            if backslashes % 2 == 0 {
                return Some(line);
            }
            line.pop();
            // If the last line is only a backslash, it is read as an empty key with an
            // empty value. But if CR LF follows the backslash, the line is ignored. The
            // reason is that Java looks for the end of the file after the CR, not after the
            // LF.
            if self.rest.is_empty() && end != LineEnd::CrLf {
                return Some(line);
            }
        }
        (!line.is_empty()).then_some(line)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LineEnd {
    CrLf,
    OneByteOrNone,
}

impl<'a> LogicalLines<'a> {
    /// Removes the next line from the rest of the file, and returns it without its leading
    /// blanks.
    fn next_natural_line(&mut self) -> (&'a [u8], LineEnd) {
        let length = self
            .rest
            .iter()
            .take_while(|byte| !matches!(byte, b'\r' | b'\n'))
            .count();
        let (line, after) = self
            .rest
            .split_at_checked(length)
            .unwrap_or((self.rest, &[]));
        let end;
        (self.rest, end) = match after {
            [b'\r', b'\n', rest @ ..] => (rest, LineEnd::CrLf),
            [_, rest @ ..] => (rest, LineEnd::OneByteOrNone),
            [] => (after, LineEnd::OneByteOrNone),
        };
        (trim_blanks_start(line), end)
    }
}

/// Splits a line into key and value, both still escaped. They are separated by blanks, or by one
/// `=` or `:` with or without blanks around it.
fn split_pair(line: &[u8]) -> (&[u8], &[u8]) {
    let mut escaped = false;
    let key_length = line
        .iter()
        .take_while(|&&byte| {
            let ends_key = !escaped && (is_blank(byte) || is_separator(byte));
            escaped = byte == b'\\' && !escaped;
            !ends_key
        })
        .count();
    let (key, rest) = line.split_at_checked(key_length).unwrap_or((line, &[]));
    let value = match trim_blanks_start(rest) {
        [first, rest @ ..] if is_separator(*first) => trim_blanks_start(rest),
        value => value,
    };
    (key, value)
}

fn is_separator(byte: u8) -> bool {
    matches!(byte, b'=' | b':')
}

fn is_blank(byte: u8) -> bool {
    matches!(byte, b' ' | b'\t' | b'\x0c')
}

fn trim_blanks_start(mut text: &[u8]) -> &[u8] {
    while let [first, rest @ ..] = text
        && is_blank(*first)
    {
        text = rest;
    }
    text
}

/// Resolves the escapes of a key or a value: `\t`, `\n`, `\r`, `\f` and `\uXXXX`. Any other
/// backslash is dropped, and the character after it is kept.
fn unescape(mut text: &[u8]) -> Result<String, PropertiesError> {
    if text.is_ascii()
        && !text.contains(&b'\\')
        && let Ok(plain) = str::from_utf8(text)
    {
        return Ok(plain.into());
    }
    let mut units = Vec::with_capacity(text.len());
    loop {
        let unit = match text {
            [b'\\', b'u', rest @ ..] => {
                let (digits, rest) = rest
                    .split_first_chunk::<4>()
                    .ok_or(PropertiesError::MalformedEscape)?;
                text = rest;
                parse_hex_unit(*digits).ok_or(PropertiesError::MalformedEscape)?
            }
            [b'\\', escaped, rest @ ..] => {
                text = rest;
                u16::from(match escaped {
                    b't' => b'\t',
                    b'n' => b'\n',
                    b'r' => b'\r',
                    b'f' => b'\x0c',
                    other => *other,
                })
            }
            [plain, rest @ ..] => {
                text = rest;
                u16::from(*plain)
            }
            [] => return Ok(String::from_utf16_lossy(&units)),
        };
        units.push(unit);
    }
}

/// Parses four hexadecimal digits in upper or lower case.
fn parse_hex_unit(digits: [u8; 4]) -> Option<u16> {
    digits.into_iter().try_fold(0_u16, |number, digit| {
        let digit = u16::try_from(char::from(digit).to_digit(16)?).ok()?;
        Some(number << 4 | digit)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Files, each with the pairs that Java 17 loads from it.
    const JAVA: &str = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/data/java-properties/java17.tsv"
    ));

    #[test]
    fn files_are_read_as_java_reads_them() {
        let mut rows = 0;
        for row in JAVA.lines().filter(|row| !row.starts_with('#')) {
            let (input, expected) = row.split_once('\t').unwrap();
            let text: String = serde_json::from_str(input).unwrap();
            let bytes: Vec<u8> = text.chars().map(|c| u8::try_from(c).unwrap()).collect();
            match (load(&bytes), expected.strip_prefix("ERR ")) {
                (Err(error), Some(message)) => {
                    assert_eq!(alloc::format!("{error}"), message, "{input}");
                }
                (Ok(pairs), None) => {
                    let expected: BTreeMap<String, String> =
                        serde_json::from_str(expected).unwrap();
                    assert_eq!(pairs, expected, "{input}");
                }
                (actual, _) => panic!("{input} gave {actual:?}, expected {expected}"),
            }
            rows += 1;
        }
        assert_eq!(rows, 103);
    }
}
