//! The indexes of offsets and of times (`OffsetIndex`, `TimeIndex`).

use krabka_format_formatter::filesystem::{Fault, ReadFile, fill};

/// An entry of an offset index: an offset relative to the segment, and a position before it.
pub(super) type IndexEntry = (i32, i32);

pub(super) fn index_entry(entry: [u8; 8]) -> IndexEntry {
    let number = |half: Option<&[u8; 4]>| half.copied().map_or(0, i32::from_be_bytes);
    (number(entry.first_chunk()), number(entry.last_chunk()))
}

pub(super) fn last_entry(file: &mut dyn ReadFile) -> Result<Option<IndexEntry>, Fault> {
    let Some(before) = (file.size() / 8).checked_sub(1) else {
        return Ok(None);
    };
    file.skip(before.saturating_mul(8))?;
    let mut entry = [0; 8];
    fill(file, &mut entry)?;
    Ok(Some(index_entry(entry)))
}

/// Returns the entry before the first one of zeros.
pub(super) fn last_used_entry(file: &mut dyn ReadFile) -> Result<IndexEntry, Fault> {
    let (mut last, mut part) = ((0, 0), [0; 4096]);
    loop {
        let length = fill(file, &mut part)?;
        for entry in part.get(..length).unwrap_or_default().as_chunks().0 {
            match index_entry(*entry) {
                entry @ (1.., 1..) => last = entry,
                _ => return Ok(last),
            }
        }
        if length < part.len() {
            return Ok(last);
        }
    }
}

/// An entry of a time index.
pub(super) struct TimeEntry {
    time_ms: i64,
    /// The offset, relative to the segment.
    pub(super) relative: i64,
}

/// Lists the entries of a time index before the first one of zeros.
pub(super) fn time_entries(bytes: &[u8]) -> impl Iterator<Item = TimeEntry> {
    let entries = bytes.as_chunks::<12>().0.iter();
    let used = entries.take_while(|entry| **entry != [0; 12]);
    used.map(|[time @ .., a, b, c, d]| TimeEntry {
        time_ms: i64::from_be_bytes(*time),
        relative: i32::from_be_bytes([*a, *b, *c, *d]).into(),
    })
}

/// Returns whether the times of a time index rise, and its offsets are below `offsets`.
pub(super) fn times_fit(bytes: &[u8], offsets: i64) -> bool {
    let mut before = i64::MIN;
    time_entries(bytes).all(|TimeEntry { time_ms, relative }| {
        core::mem::replace(&mut before, time_ms) <= time_ms && (0..offsets).contains(&relative)
    })
}
