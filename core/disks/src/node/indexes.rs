//! Reads a segment's offset index and time index (Kafka's `OffsetIndex` and `TimeIndex`).
//!
//! Kafka preallocates the indexes of an active segment, so a file may end in zeroed entries.

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::filesystem::fill;

/// An entry of an offset index.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct IndexEntry {
    /// The offset, relative to the segment's base offset.
    pub(super) relative_offset: i32,
    /// The file position from which Kafka scans for that offset.
    pub(super) position: i32,
}

impl IndexEntry {
    /// An unused entry. It also points to the start of the segment.
    pub(super) const ZERO: Self = Self {
        relative_offset: 0,
        position: 0,
    };

    pub(super) fn from_bytes(bytes: [u8; 8]) -> Self {
        let number = |half: Option<&[u8; 4]>| half.copied().map_or(0, i32::from_be_bytes);
        Self {
            relative_offset: number(bytes.first_chunk()),
            position: number(bytes.last_chunk()),
        }
    }
}

/// Returns the last entry of an offset index, even if it is unused.
pub(super) fn last_entry(file: &mut dyn ReadFile) -> Result<Option<IndexEntry>, Fault> {
    let Some(last_index) = (file.size() / 8).checked_sub(1) else {
        return Ok(None);
    };
    file.skip(last_index.saturating_mul(8))?;
    let mut entry = [0; 8];
    fill(file, &mut entry)?;
    Ok(Some(IndexEntry::from_bytes(entry)))
}

/// Returns the entry of an offset index that precedes the first unused or negative one.
pub(super) fn last_used_entry(file: &mut dyn ReadFile) -> Result<IndexEntry, Fault> {
    let mut last = IndexEntry::ZERO;
    let mut buffer = [0; 4096];
    loop {
        let length = fill(file, &mut buffer)?;
        for entry in buffer.get(..length).unwrap_or_default().as_chunks().0 {
            let entry = IndexEntry::from_bytes(*entry);
            if entry.relative_offset <= 0 || entry.position <= 0 {
                return Ok(last);
            }
            last = entry;
        }
        if length < buffer.len() {
            return Ok(last);
        }
    }
}

/// An entry of a time index.
pub(super) struct TimeEntry {
    time_ms: i64,
    /// The offset, relative to the segment's base offset.
    pub(super) relative_offset: i64,
}

/// Lists the entries of a time index, up to the first unused one.
pub(super) fn time_entries(bytes: &[u8]) -> impl Iterator<Item = TimeEntry> {
    let entries = bytes.as_chunks::<12>().0.iter();
    let used = entries.take_while(|entry| **entry != [0; 12]);
    used.map(|[time @ .., a, b, c, d]| TimeEntry {
        time_ms: i64::from_be_bytes(*time),
        relative_offset: i32::from_be_bytes([*a, *b, *c, *d]).into(),
    })
}

/// Returns whether the timestamps never decrease, and all relative offsets are in
/// `0..offset_count`.
pub(super) fn is_time_index_valid(bytes: &[u8], offset_count: i64) -> bool {
    let mut previous_ms = i64::MIN;
    time_entries(bytes).all(|entry| {
        core::mem::replace(&mut previous_ms, entry.time_ms) <= entry.time_ms
            && (0..offset_count).contains(&entry.relative_offset)
    })
}
