//! Decodes the text files that users pass. A byte order mark selects UTF-8 or UTF-16, and a file
//! without one is UTF-8.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use encoding_rs::{Decoder, Encoding, UTF_8};
use krabka_format_formatter::internal::text_file::{EncodingError, EncodingFault, lines};
use memchr::memmem;
use zeroize::Zeroize as _;

/// The size up to which malformed UTF-8 is replaced. That needs a copy of up to three times the size,
/// while valid UTF-8 needs none.
const MAX_REPLACED_BYTES: usize = 1 << 20;

/// The content of a text file. It may hold secrets: it is never shown, and a copy is overwritten when
/// it is dropped.
#[derive(derive_more::Debug)]
#[debug("TextFile {{ .. }}")]
pub struct TextFile<'a>(Cow<'a, [u8]>);

impl<'a> TextFile<'a> {
    /// Decodes a file. Malformed bytes become U+FFFD, since they may be only in a comment. In a large
    /// UTF-8 file, they stay as they are.
    pub fn lossy(bytes: &'a [u8]) -> Self {
        match large_utf8(bytes) {
            Some(content) => Self(content.into()),
            None => Self::from_text(UTF_8.decode(bytes).0),
        }
    }

    /// Like [`Self::lossy`], but fails if the file is plainly in another encoding, or is large and
    /// malformed. The result is valid UTF-8.
    pub fn decode(bytes: &'a [u8]) -> Result<Self, EncodingError> {
        if let Some(content) = large_utf8(bytes) {
            let file = Self(content.into()).without_zero_bytes()?;
            let Err(error) = str::from_utf8(content) else {
                return Ok(file);
            };
            let before = content.get(..error.valid_up_to());
            return Err(error_after(before, EncodingFault::MalformedUtf8));
        }
        let (text, encoding, is_malformed) = UTF_8.decode(bytes);
        let file = Self::from_text(text).without_zero_bytes()?;
        if is_malformed && encoding != UTF_8 {
            let replaced = memmem::find(&file, "\u{fffd}".as_bytes());
            let before = replaced.and_then(|position| file.get(..position));
            return Err(error_after(before, EncodingFault::MalformedUtf16));
        }
        Ok(file)
    }

    fn from_text(text: Cow<'a, str>) -> Self {
        Self(match text {
            Cow::Borrowed(text) => text.as_bytes().into(),
            Cow::Owned(text) => text.into_bytes().into(),
        })
    }

    fn without_zero_bytes(self) -> Result<Self, EncodingError> {
        if self.iter().take(2).any(|byte| *byte == 0) {
            return Err(error_after(None, EncodingFault::ZeroBytes));
        }
        Ok(self)
    }

    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns the [`lines`] with their numbers.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &[u8])> {
        lines(self.as_bytes())
    }
}

impl core::ops::Deref for TextFile<'_> {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        self.as_bytes()
    }
}

impl Drop for TextFile<'_> {
    fn drop(&mut self) {
        if let Cow::Owned(text) = &mut self.0 {
            Vec::zeroize(text);
        }
    }
}

/// Returns a file without its byte order mark, if it is not UTF-16 and too large for replacements.
fn large_utf8(bytes: &[u8]) -> Option<&[u8]> {
    let content = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    (bytes.len() > MAX_REPLACED_BYTES && !is_utf16(bytes)).then_some(content)
}

/// Returns the error for a fault that follows the text `before`.
fn error_after(before: Option<&[u8]>, fault: EncodingFault) -> EncodingError {
    let line = lines(before.unwrap_or_default()).count();
    EncodingError { line, fault }
}

/// Decodes a file that is read in blocks, as [`TextFile::lossy`] does.
#[derive(derive_more::Debug)]
#[debug("BlockDecoder {{ .. }}")]
pub struct BlockDecoder(Decoder);

impl Default for BlockDecoder {
    fn default() -> Self {
        Self(UTF_8.new_decoder())
    }
}

impl BlockDecoder {
    /// Decodes the next block into `buffer`, from `start` on. Returns the buffer up to the new end.
    pub fn decode<'b>(&mut self, block: &[u8], buffer: &'b mut Vec<u8>, start: usize) -> &'b [u8] {
        let room = self
            .0
            .max_utf8_buffer_length(block.len())
            .unwrap_or_default();
        buffer.resize(buffer.len().max(start.saturating_add(room)), 0);
        let free = buffer.get_mut(start..).unwrap_or_default();
        let (_, _, written, _) = self.0.decode_to_utf8(block, free, false);
        buffer
            .get(..start.saturating_add(written))
            .unwrap_or_default()
    }
}

/// Returns whether a file has the byte order mark of UTF-16.
pub fn is_utf16(bytes: &[u8]) -> bool {
    Encoding::for_bom(bytes).is_some_and(|(encoding, _)| encoding != UTF_8)
}

/// Returns the number of the first line that Kafka or Compose cannot read, because it is in UTF-16 or
/// UTF-32. There, a NUL byte follows each letter.
pub fn first_wide_line(bytes: &[u8]) -> Option<usize> {
    if is_utf16(bytes) {
        return Some(1);
    }
    memchr::memchr(0, bytes)?;
    let is_wide = |pair: &&[u8]| matches!(pair, [letter, 0] if letter.is_ascii_alphabetic());
    let mut lines = (1..).zip(bytes.split(|byte| *byte == b'\n'));
    lines.find_map(|(number, line)| line.windows(2).filter(is_wide).nth(1).map(|_| number))
}

#[cfg(test)]
mod tests {
    use core::assert_matches;

    use super::*;

    #[test]
    fn a_large_malformed_file_is_never_copied() {
        let mut bytes = b"\xef\xbb\xbfa\n\xff".to_vec();
        assert_eq!(
            *TextFile::decode(&bytes).unwrap(),
            *"a\n\u{fffd}".as_bytes()
        );
        bytes.resize(MAX_REPLACED_BYTES + 1, 0xff);
        assert_matches!(&TextFile::lossy(&bytes).0, Cow::Borrowed([b'a', ..]));
        let error = TextFile::decode(&bytes).unwrap_err();
        assert_eq!((error.line, error.fault), (2, EncodingFault::MalformedUtf8));
        bytes.fill(b'a');
        assert_matches!(&TextFile::decode(&bytes).unwrap().0, Cow::Borrowed(_));
    }

    /// The bytes are those of `iconv`.
    #[test]
    fn the_byte_order_mark_selects_the_encoding() {
        for bytes in [
            &b"\xc3\xa9\r\nb"[..],
            b"\xef\xbb\xbf\xc3\xa9\r\nb",
            b"\xff\xfe\xe9\0\r\0\n\0b\0",
            b"\xfe\xff\0\xe9\0\r\0\n\0b",
        ] {
            let file = TextFile::decode(bytes).unwrap();
            assert!(file.lines().eq([(1, "é".as_bytes()), (2, b"b")]));
            let (mut decoder, mut buffer, mut end) = (BlockDecoder::default(), Vec::new(), 0);
            for block in bytes.chunks(1) {
                end = decoder.decode(block, &mut buffer, end).len();
            }
            assert_eq!(buffer.get(..end), Some("é\r\nb".as_bytes()));
        }
        for bytes in [&b"a\0b\0"[..], b"\0a\0b", b"\xff\xfe\0\0a\0\0\0"] {
            let error = TextFile::decode(bytes).unwrap_err();
            assert_eq!(error.fault, EncodingFault::ZeroBytes);
        }
    }
}
