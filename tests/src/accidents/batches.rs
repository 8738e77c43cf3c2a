//! Record batches of Kafka's format 2, known by their headers and checksums.

const LENGTH: usize = 8;
const EPOCH: usize = 12;
const MAGIC: usize = 16;
const CRC: usize = 17;
const ATTRIBUTES: usize = 21;
const LAST_DELTA: usize = 23;
const HEADER: usize = 61;

/// The identity of a batch. The checksum covers time stamps, so it tells partitions apart.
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
    pub fn has(&self, offset: u64) -> bool {
        (self.first..=self.last).contains(&offset)
    }
}

/// What follows the whole batches at the start of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rest {
    Nothing,
    /// The file ends within a batch.
    Torn,
    Damaged,
}

fn number(bytes: &[u8], at: usize, size: usize) -> Option<u64> {
    let digits = bytes.get(at..at + size)?.iter();
    Some(digits.fold(0, |sum, byte| sum << 8 | u64::from(*byte)))
}

fn size(bytes: &[u8]) -> Option<usize> {
    Some(EPOCH + usize::try_from(number(bytes, LENGTH, 4)?).ok()?)
}

/// Returns the batch at the start of `bytes` and its own bytes, if it is whole.
fn first(bytes: &[u8]) -> Option<(Batch, &[u8])> {
    if bytes.len() < HEADER || bytes[MAGIC] != 2 {
        return None;
    }
    let bytes = bytes.get(..size(bytes)?.max(HEADER))?;
    let (first, crc) = (number(bytes, 0, 8)?, number(bytes, CRC, 4)?);
    let last = first.checked_add(number(bytes, LAST_DELTA, 4)?)?;
    let is_whole = u64::from(crc32c::crc32c(&bytes[ATTRIBUTES..])) == crc;
    is_whole.then_some((Batch { first, last, crc }, bytes))
}

/// Reads as a node does: from the start, up to the first damage.
pub(super) fn in_order(mut bytes: &[u8]) -> (Vec<(Batch, &[u8])>, Rest) {
    let mut batches = Vec::new();
    while let Some((batch, own)) = first(bytes) {
        batches.push((batch, own));
        bytes = &bytes[own.len()..];
    }
    let rest = match size(bytes) {
        _ if bytes.is_empty() => Rest::Nothing,
        Some(size) if size <= bytes.len() => Rest::Damaged,
        _ => Rest::Torn,
    };
    (batches, rest)
}

/// Returns the whole batches at any position, also behind damage.
pub(super) fn anywhere(bytes: &[u8]) -> Vec<Batch> {
    let (mut batches, mut at) = (Vec::new(), 0);
    // The search for one byte is quick also in a debug build, and most files fail it.
    let end = if bytes.contains(&2) { bytes.len() } else { 0 };
    while at < end {
        if let Some((batch, own)) = first(&bytes[at..]) {
            batches.push(batch);
            at += own.len();
        } else {
            at += 1;
        }
    }
    batches
}
