//! The lines of a text file, the faults of its encoding, and the decoder of the credentials file.
//!
//! Every other file is decoded by the module `text` of `krabka-format-config`. Its library would add
//! 157,000 bytes to the `.wasm` that only formats.

use alloc::vec::Vec;
use core::iter;

use memchr::memchr2;
use zeroize::Zeroizing;

/// A decoding error and its line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {fault}")]
pub struct EncodingError {
    /// The number of the line, from 1.
    pub line: usize,
    /// The fault in the line.
    pub fault: EncodingFault,
}

/// A fault in the encoding of a text file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum EncodingFault {
    /// The file begins as UTF-16, but has half a character.
    #[error("the file begins as UTF-16, but this line is not valid UTF-16. Save it as UTF-8.")]
    MalformedUtf16,
    /// A line has zero bytes, as after PowerShell's `>>` has appended to a UTF-8 file.
    #[error(
        "the line has NUL bytes, like UTF-32, or UTF-16 without a byte order mark. Save the whole \
         file as UTF-8."
    )]
    ZeroBytes,
    /// A large file has a malformed byte. Replacing such bytes could triple its size.
    #[error("the line is not UTF-8. Save the file as UTF-8.")]
    MalformedUtf8,
}

impl EncodingFault {
    /// Returns the fault if a line seems to have another encoding than the one it was read in.
    pub fn of_line(line: &[u8]) -> Option<Self> {
        line.contains(&0).then_some(Self::ZeroBytes)
    }
}

/// Converts a file with a UTF-16 byte order mark to UTF-8. Any other content is kept unchanged.
pub(crate) fn decode_secrets(bytes: &[u8]) -> Result<Zeroizing<Vec<u8>>, EncodingError> {
    let decode_unit = match bytes {
        [0xff, 0xfe, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] => u16::from_be_bytes,
        _ => return Ok(Zeroizing::new(bytes.to_vec())),
    };
    let (pairs, odd_byte) = bytes.as_chunks();
    // A pair becomes at most three bytes. Reallocation would leave copies of secrets in memory.
    let mut text = Zeroizing::new(Vec::with_capacity(pairs.len().saturating_mul(3)));
    let characters = char::decode_utf16(pairs.iter().copied().map(decode_unit)).map(Result::ok);
    for character in characters.chain(odd_byte.iter().map(|_| None)) {
        let character = character.ok_or_else(|| EncodingError {
            line: lines(&text).count(),
            fault: EncodingFault::MalformedUtf16,
        })?;
        text.extend(character.encode_utf8(&mut [0; 4]).bytes());
    }
    Ok(text)
}

/// Returns the lines with their numbers, from 1. As in YAML and Java's properties, a line ends with
/// LF, CR LF or CR. Each may begin with a byte order mark, since files may have been concatenated.
///
/// ```
/// use krabka_format_formatter::internal::text_file::lines;
///
/// assert!(lines(b"a\r\xef\xbb\xbfb").eq([(1, &b"a"[..]), (2, b"b")]));
/// ```
pub fn lines(text: &[u8]) -> impl Iterator<Item = (usize, &[u8])> {
    let mut unread = Some(text);
    (1..).zip(iter::from_fn(move || {
        let text = unread?;
        let line = text.get(..memchr2(b'\r', b'\n', text).unwrap_or(text.len()))?;
        unread = match text.get(line.len()..)? {
            [] => None,
            [b'\r', b'\n', rest @ ..] | [_, rest @ ..] => Some(rest),
        };
        Some(line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line))
    }))
}
