//! The batches of a file that a log lacks. Both are read side by side, so memory stays flat.

use alloc::collections::BTreeMap;
use core::ops::RangeInclusive;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::records::kafka::batch::BatchHeader;

use super::batches::Batches;
use super::{Fingerprint, NotRead, Search};
use crate::node::names::numbered;

/// The files of a log, by their first offsets.
pub(crate) type Segments = BTreeMap<i64, Target>;

/// The log that a file is compared with.
#[derive(Clone, Copy)]
pub(crate) struct Kept<'a> {
    pub(crate) segments: &'a Segments,
    /// The offset below which it need not have a record.
    pub(crate) from: i64,
    /// True if the batches behind damage count, although no consumer gets them.
    pub(crate) counts_unserved: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Difference {
    /// The lowest and the highest offset of the batches that the log lacks.
    pub(crate) lacking: Option<RangeInclusive<i64>>,
    /// True if it has other records at some of them.
    pub(crate) has_others: bool,
    /// True if some lie beyond the segment that would have them. Compaction leaves out the others.
    pub(crate) has_absent: bool,
}

/// A place in one segment.
struct Cursor<'a> {
    base: i64,
    batches: Batches<'a>,
    batch: Option<BatchHeader>,
    /// The offset that was last asked for.
    asked: i64,
}

impl Search<'_> {
    pub(crate) fn compare(&self, file: &Target, kept: Kept<'_>) -> Result<Difference, NotRead> {
        let (mut difference, mut cursor) = (Difference::default(), None);
        let mut batches = self.batches(file)?;
        let mut expected = numbered(file.name()).map(|name| name.offset);
        while let Some(batch) = batches.next(u64::MAX)? {
            let first = plausible_offset(&batch, expected);
            let last = first.saturating_add(batch.last_offset_delta.into());
            expected = Some(last.saturating_add(1));
            match self.seek(&mut cursor, kept, batch.base_offset)? {
                Some(same) if Fingerprint::of(&same) == Fingerprint::of(&batch) => continue,
                Some(other) if other.base_offset <= last && !is_thinned(&batch, &other) => {
                    difference.has_others = true;
                }
                _ if (0..kept.from).contains(&last) || batch.count == 0 => continue,
                Some(_) => {}
                None => difference.has_absent = true,
            }
            let known = difference.lacking.unwrap_or(first..=last);
            difference.lacking = Some(first.min(*known.start())..=last.max(*known.end()));
        }
        Ok(difference)
    }

    /// Returns the batch that a consumer gets for an offset, unless its segment ends before that.
    fn seek<'a>(
        &'a self,
        cursor: &mut Option<Cursor<'a>>,
        kept: Kept<'_>,
        offset: i64,
    ) -> Result<Option<BatchHeader>, NotRead> {
        let Some((base, segment)) = kept.segments.range(..=offset).next_back() else {
            return Ok(None);
        };
        let most_skipped = if kept.counts_unserved { u64::MAX } else { 0 };
        let cursor = match cursor {
            Some(cursor) if cursor.base == *base && cursor.asked <= offset => cursor,
            _ => {
                // A file that is yet to be put back may be gzipped. A segment in service may not.
                let mut batches = if segment.name().ends_with("log") {
                    self.plain_batches(segment)?
                } else {
                    self.batches(segment)?
                };
                cursor.insert(Cursor {
                    base: *base,
                    batch: batches.next(most_skipped)?,
                    batches,
                    asked: offset,
                })
            }
        };
        cursor.asked = offset;
        while (cursor.batch.as_ref()).is_some_and(|batch| batch.last_offset() < offset) {
            cursor.batch = cursor.batches.next(most_skipped)?;
        }
        Ok(cursor.batch.clone())
    }
}

/// Returns the base offset of a batch, or `expected` if that field is damaged. No checksum covers
/// the field, but the offsets of one segment differ by at most 31 bits.
fn plausible_offset(batch: &BatchHeader, expected: Option<i64>) -> i64 {
    let is_damaged = |expected: &i64| {
        batch.base_offset < 0 || batch.base_offset.saturating_sub(*expected) > i32::MAX.into()
    };
    expected.filter(is_damaged).unwrap_or(batch.base_offset)
}

/// Compaction keeps the offsets, the epoch and the producer of a batch (`MemoryRecords.filterTo`).
fn is_thinned(batch: &BatchHeader, later: &BatchHeader) -> bool {
    later.base_offset == batch.base_offset
        && later.last_offset_delta == batch.last_offset_delta
        && later.partition_leader_epoch == batch.partition_leader_epoch
        && later.producer_id == batch.producer_id
        && (later.count < batch.count || later.attributes.has_delete_horizon())
}
