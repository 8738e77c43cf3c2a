//! Finds record batches (magic 2) in a file by their headers and checksums, without decoding
//! records. It shares no code with the reader under test.

// Byte positions of the fields in a batch header.
const LENGTH_AT: usize = 8;
const EPOCH_AT: usize = 12;
const MAGIC_AT: usize = 16;
const CRC_AT: usize = 17;
const ATTRIBUTES_AT: usize = 21;
const LAST_OFFSET_DELTA_AT: usize = 23;
const HEADER_BYTES: usize = 61;

/// The identity of a batch. The checksum covers the timestamps, so it distinguishes batches with
/// the same offsets in different partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Batch {
    /// The first offset.
    pub first: u64,
    /// The last offset.
    pub last: u64,
    crc: u64,
}

impl Batch {
    /// Returns whether the offset is in the range of the batch.
    pub fn contains_offset(&self, offset: u64) -> bool {
        (self.first..=self.last).contains(&offset)
    }
}

/// The bytes that follow the intact batches at the start of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Tail {
    Empty,
    /// The file ends within a batch.
    Torn,
    /// The next batch has its full length, but is invalid.
    Damaged,
}

fn read_big_endian(bytes: &[u8], at: usize, size: usize) -> Option<u64> {
    let digits = bytes.get(at..at + size)?.iter();
    Some(digits.fold(0, |sum, byte| sum << 8 | u64::from(*byte)))
}

fn batch_size(bytes: &[u8]) -> Option<usize> {
    Some(EPOCH_AT + usize::try_from(read_big_endian(bytes, LENGTH_AT, 4)?).ok()?)
}

/// Returns the batch at the start of `bytes` and the bytes that it spans, if it is intact.
fn parse_batch(bytes: &[u8]) -> Option<(Batch, &[u8])> {
    if bytes.len() < HEADER_BYTES || bytes[MAGIC_AT] != 2 {
        return None;
    }
    let bytes = bytes.get(..batch_size(bytes)?.max(HEADER_BYTES))?;
    let first = read_big_endian(bytes, 0, 8)?;
    let crc = read_big_endian(bytes, CRC_AT, 4)?;
    let last = first.checked_add(read_big_endian(bytes, LAST_OFFSET_DELTA_AT, 4)?)?;
    let is_intact = u64::from(crc32c::crc32c(&bytes[ATTRIBUTES_AT..])) == crc;
    is_intact.then_some((Batch { first, last, crc }, bytes))
}

/// Reads batches as a node does: from the start of the file to the first damage.
pub(super) fn read_until_damage(mut bytes: &[u8]) -> (Vec<(Batch, &[u8])>, Tail) {
    let mut batches = Vec::new();
    while let Some((batch, batch_bytes)) = parse_batch(bytes) {
        batches.push((batch, batch_bytes));
        bytes = &bytes[batch_bytes.len()..];
    }
    let tail = match batch_size(bytes) {
        _ if bytes.is_empty() => Tail::Empty,
        Some(size) if size <= bytes.len() => Tail::Damaged,
        _ => Tail::Torn,
    };
    (batches, tail)
}

/// Returns the intact batches at any position, including those after damage.
pub(super) fn find_intact(bytes: &[u8]) -> Vec<Batch> {
    let mut batches = Vec::new();
    let mut at = 0;
    // Most files lack the magic byte, and this search for it is fast even in a debug build.
    let end = if bytes.contains(&2) { bytes.len() } else { 0 };
    while at < end {
        if let Some((batch, batch_bytes)) = parse_batch(&bytes[at..]) {
            batches.push(batch);
            at += batch_bytes.len();
        } else {
            at += 1;
        }
    }
    batches
}
