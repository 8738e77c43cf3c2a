//! Snappy in two forms: the blocks of snappy-java, which Kafka's clients write, and a
//! single bare block, which librdkafka writes.

use alloc::vec::Vec;

use super::error::DecompressError;
use super::{Decode, MAX_HELD_BYTES};
use crate::records::kafka::message::Reader;

/// The magic of a snappy-java stream. Two version numbers follow the magic in the header.
const MAGIC: &[u8; 8] = b"\x82SNAPPY\0";
const HEADER_LENGTH: usize = 16;

/// The maximum number of bytes that one byte of a block can decompress to, rounded up. A
/// copy of 64 bytes is encoded in 3 bytes.
const MAX_EXPANSION_RATIO: usize = 22;

/// The blocks of a batch.
pub(super) struct Blocks<'a> {
    rest: Reader<'a>,
    /// True if each block has its length in front.
    is_framed: bool,
}

impl<'a> Blocks<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Self {
        let header = bytes.split_at_checked(HEADER_LENGTH);
        let blocks = header.filter(|(header, _)| header.starts_with(MAGIC));
        Self {
            is_framed: blocks.is_some(),
            rest: Reader::new(blocks.map_or(bytes, |(_, blocks)| blocks)),
        }
    }

    /// Returns the next block, or `None` at the end. As in snappy-java, a rest
    /// of fewer than four bytes is ignored.
    fn next_block(&mut self) -> Result<Option<&'a [u8]>, DecompressError> {
        if !self.is_framed {
            let block = self.rest.rest();
            self.rest = Reader::new(&[]);
            return Ok(Some(block).filter(|block| !block.is_empty()));
        }
        // Another stream may follow, with its own header.
        while self.rest.rest().starts_with(MAGIC) {
            self.raw(HEADER_LENGTH)?;
        }
        let Ok(length) = self.rest.chunk().map(u32::from_be_bytes) else {
            return Ok(None);
        };
        let length = usize::try_from(length).unwrap_or(usize::MAX);
        self.raw(length).map(Some)
    }

    fn raw(&mut self, length: usize) -> Result<&'a [u8], DecompressError> {
        let bytes = self.rest.raw(length);
        bytes.map_err(|_| DecompressError::SnappyTruncated)
    }
}

impl Decode for Blocks<'_> {
    fn next_part(&mut self, out: &mut Vec<u8>) -> Result<bool, DecompressError> {
        let Some(block) = self.next_block()? else {
            return Ok(false);
        };
        let mut block = Reader::new(block);
        let length = block.unsigned_varint().or(Err(DecompressError::Snappy))?;
        let length = usize::try_from(length).unwrap_or(usize::MAX);
        if length > block.rest().len().saturating_mul(MAX_EXPANSION_RATIO) {
            return Err(DecompressError::Snappy);
        }
        if length > MAX_HELD_BYTES {
            return Err(DecompressError::TooMuchMemory);
        }
        decompress(&mut block, length, out).ok_or(DecompressError::Snappy)?;
        Ok(true)
    }
}

/// Decompresses a block to `length` bytes. Each element begins with a tag, whose two lowest bits
/// tell a literal from three kinds of copy.
fn decompress(block: &mut Reader<'_>, length: usize, out: &mut Vec<u8>) -> Option<()> {
    let begin = out.len();
    let end = begin.checked_add(length)?;
    out.reserve(length);
    while let Some(tag) = read_le(block, 1) {
        let upper = tag >> 2;
        // A literal has no distance. Each arm gives the length minus 1. In a literal's tag, 60 to
        // 63 mean that the length follows in 1 to 4 bytes.
        let (distance, length) = match (tag & 3, upper.checked_sub(59)) {
            (0, Some(bytes @ 1..)) => (None, read_le(block, bytes)?),
            (0, _) => (None, upper),
            (1, _) => (
                Some((upper >> 3 << 8) | read_le(block, 1)?),
                (upper & 7).saturating_add(3),
            ),
            (2, _) => (Some(read_le(block, 2)?), upper),
            _ => (Some(read_le(block, 4)?), upper),
        };
        let length = length
            .checked_add(1)
            .filter(|length| *length <= end.saturating_sub(out.len()))?;
        match distance {
            None => out.extend_from_slice(block.raw(length).ok()?),
            Some(distance) => copy_back_reference(out, begin, distance, length)?,
        }
    }
    (out.len() == end).then_some(())
}

/// Copies `length` bytes to the end of `out`. The copied bytes begin `distance` bytes
/// before the end. If `distance` is less than `length`, these bytes are repeated. Returns
/// `None` if `distance` is 0 or reaches back beyond the position `block_start`.
fn copy_back_reference(
    out: &mut Vec<u8>,
    block_start: usize,
    distance: usize,
    length: usize,
) -> Option<()> {
    let from = out.len().checked_sub(distance)?;
    if distance == 0 || from < block_start {
        return None;
    }
    let mut left = length;
    while left > 0 {
        let part = left.min(out.len().saturating_sub(from));
        out.extend_from_within(from..from.saturating_add(part));
        left = left.saturating_sub(part);
    }
    Some(())
}

/// Reads a little-endian number of four bytes at most.
fn read_le(block: &mut Reader<'_>, bytes: usize) -> Option<usize> {
    let bytes = block.raw(bytes).ok()?.iter().rev();
    Some(bytes.fold(0, |number, byte| (number << 8) | usize::from(*byte)))
}
