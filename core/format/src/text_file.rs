//! Decodes text files as editors and shells save them: UTF-8 or UTF-16, with any line ending.

use alloc::vec::Vec;
use core::iter;

use memchr::memchr2;
use zeroize::Zeroizing;

/// The mark that some editors write at the beginning of a file, in UTF-8.
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The content of a file that a person wrote. It may hold secrets: it is never shown, and it is
/// overwritten when it is dropped.
///
/// ```
/// use krabka_format_formatter::internal::text_file::TextFile;
///
/// let file = TextFile::decode(b"\xff\xfea\0\r\0b\0")?;
/// assert!(file.lines().eq([(1, &b"a"[..]), (2, b"b")]));
/// # Ok::<(), krabka_format_formatter::internal::text_file::EncodingError>(())
/// ```
#[derive(derive_more::Debug)]
#[debug("TextFile {{ .. }}")]
pub struct TextFile(Zeroizing<Vec<u8>>);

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
    /// The file is UTF-32.
    #[error("the file is UTF-32. Save it as UTF-8.")]
    Utf32,
    /// The file begins as UTF-16, but has half a character.
    #[error("the file begins as UTF-16, but this line is not valid UTF-16. Save it as UTF-8.")]
    MalformedUtf16,
    /// A line has zero bytes, as after PowerShell's `>>` has appended to a UTF-8 file.
    #[error("the line has NUL bytes, like UTF-16. Save the whole file as UTF-8.")]
    ZeroBytes,
}

impl EncodingFault {
    /// Returns the fault if a line seems to have another encoding than the beginning of its file.
    pub fn of_line(line: &[u8]) -> Option<Self> {
        line.contains(&0).then_some(Self::ZeroBytes)
    }
}

impl TextFile {
    /// Decodes a file. UTF-16 is detected by its byte order mark, or by the zero bytes in its first
    /// two characters. Any other content is kept unchanged.
    ///
    /// # Errors
    ///
    /// [`EncodingError`] for UTF-32, and for malformed UTF-16.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        match bytes {
            [0xff, 0xfe, 0, 0, ..]
            | [0, 0, 0xfe, 0xff, ..]
            | [1..=0xff, 0, 0, 0, ..]
            | [0, 0, 0, 1..=0xff, ..] => Err(EncodingError {
                line: 1,
                fault: EncodingFault::Utf32,
            }),
            [0xff, 0xfe, ..] | [1..=0xff, 0, 1..=0xff, 0, ..] => {
                Self::from_utf16(bytes, u16::from_le_bytes)
            }
            [0xfe, 0xff, ..] | [0, 1..=0xff, 0, 1..=0xff, ..] => {
                Self::from_utf16(bytes, u16::from_be_bytes)
            }
            _ => Ok(Self(Zeroizing::new(bytes.to_vec()))),
        }
    }

    fn from_utf16(bytes: &[u8], decode_unit: fn([u8; 2]) -> u16) -> Result<Self, EncodingError> {
        let (pairs, odd_byte) = bytes.as_chunks();
        // A pair becomes at most three bytes. Reallocation would leave copies of secrets in memory.
        let capacity = pairs.len().saturating_mul(3);
        let mut file = Self(Zeroizing::new(Vec::with_capacity(capacity)));
        let characters = char::decode_utf16(pairs.iter().copied().map(decode_unit)).map(Result::ok);
        for character in characters.chain(odd_byte.iter().map(|_| None)) {
            let character = character.ok_or_else(|| EncodingError {
                line: file.lines().count(),
                fault: EncodingFault::MalformedUtf16,
            })?;
            file.0.extend(character.encode_utf8(&mut [0; 4]).bytes());
        }
        Ok(file)
    }

    /// Returns the lines with their numbers, from 1. A line ends with LF, CR LF or CR. A byte order
    /// mark is dropped at the beginning of each line, since files may have been concatenated.
    ///
    /// A line need not be valid UTF-8: the caller decides whether this matters in a comment.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &[u8])> {
        let mut unread = Some(self.0.as_slice());
        (1..).zip(iter::from_fn(move || {
            let text = unread?;
            let line = text.get(..memchr2(b'\r', b'\n', text).unwrap_or(text.len()))?;
            unread = match text.get(line.len()..)? {
                [] => None,
                [b'\r', b'\n', rest @ ..] | [_, rest @ ..] => Some(rest),
            };
            Some(line.strip_prefix(BYTE_ORDER_MARK).unwrap_or(line))
        }))
    }
}

/// Returns the number of the first line with letters in UTF-16, for the message about a file that
/// Kafka or Compose cannot read.
pub fn first_utf16_line(bytes: &[u8]) -> Option<usize> {
    memchr::memchr(0, bytes)?;
    let is_utf16 = |window: &[u8]| matches!(window, [one, 0, other, 0] if one.is_ascii_alphabetic() && other.is_ascii_alphabetic());
    let mut lines = (1..).zip(bytes.split(|byte| *byte == b'\n'));
    lines.find_map(|(number, line)| line.windows(4).any(is_utf16).then_some(number))
}
