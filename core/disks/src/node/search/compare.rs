//! Finds the batches of a file that are missing from a reference log. The file and the log are
//! streamed side by side, so memory use is constant.

use alloc::collections::BTreeMap;
use core::ops::RangeInclusive;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::records::kafka::batch::BatchHeader;

use super::batches::BatchScanner;
use super::{Fingerprint, NotRead, Search};
use crate::node::names::parse_offset_name;

/// The segment files of a log, by base offset.
pub(crate) type Segments = BTreeMap<i64, Target>;

/// The log that a file is compared with.
#[derive(Clone, Copy)]
pub(crate) struct ReferenceLog<'a> {
    pub(crate) segments: &'a Segments,
    /// Records below this offset do not count as missing.
    pub(crate) start_offset: i64,
    /// True if batches after damage count as present, although no consumer can fetch them.
    pub(crate) includes_batches_after_damage: bool,
}

/// The batches of a file that the reference log lacks.
#[derive(Debug, Default)]
pub(crate) struct Difference {
    /// The lowest and the highest offset of the batches that the log lacks.
    pub(crate) missing_offsets: Option<RangeInclusive<i64>>,
    /// True if the log has different records at some of those offsets.
    pub(crate) has_conflicts: bool,
    /// True if some of those offsets lie outside every segment. Offsets that are missing within a
    /// segment may have been compacted away.
    pub(crate) has_uncovered_offsets: bool,
}

/// The read position in one segment of the reference log.
struct Cursor<'a> {
    base: i64,
    batches: BatchScanner<'a>,
    batch: Option<BatchHeader>,
    /// The offset of the previous seek.
    last_seek: i64,
}

impl Search<'_> {
    pub(crate) fn compare(
        &self,
        file: &Target,
        reference: ReferenceLog<'_>,
    ) -> Result<Difference, NotRead> {
        let mut difference = Difference::default();
        let mut cursor = None;
        let mut batches = self.batches(file)?;
        let mut expected = parse_offset_name(file.name()).map(|name| name.offset);
        while let Some(batch) = batches.next(u64::MAX)? {
            let first = plausible_offset(&batch, expected);
            let last = first.saturating_add(batch.last_offset_delta.into());
            expected = Some(last.saturating_add(1));
            match self.seek(&mut cursor, reference, batch.base_offset)? {
                Some(same)
                    if Fingerprint::from_header(&same) == Fingerprint::from_header(&batch) =>
                {
                    continue;
                }
                Some(other) if other.base_offset <= last && !is_compacted_into(&batch, &other) => {
                    difference.has_conflicts = true;
                }
                _ if (0..reference.start_offset).contains(&last) || batch.count == 0 => continue,
                Some(_) => {}
                None => difference.has_uncovered_offsets = true,
            }
            let known = difference.missing_offsets.unwrap_or(first..=last);
            difference.missing_offsets = Some(first.min(*known.start())..=last.max(*known.end()));
        }
        Ok(difference)
    }

    /// Returns the batch that a consumer gets for an offset, unless its segment ends before that.
    fn seek<'a>(
        &'a self,
        cursor: &mut Option<Cursor<'a>>,
        reference: ReferenceLog<'_>,
        offset: i64,
    ) -> Result<Option<BatchHeader>, NotRead> {
        let Some((base, segment)) = reference.segments.range(..=offset).next_back() else {
            return Ok(None);
        };
        let max_skipped = if reference.includes_batches_after_damage {
            u64::MAX
        } else {
            0
        };
        let cursor = match cursor {
            Some(cursor) if cursor.base == *base && cursor.last_seek <= offset => cursor,
            _ => {
                // A file that is yet to be moved into the log may be gzipped. Kafka reads a `.log`
                // file as it is.
                let mut batches = if segment.name().ends_with("log") {
                    self.plain_batches(segment)?
                } else {
                    self.batches(segment)?
                };
                cursor.insert(Cursor {
                    base: *base,
                    batch: batches.next(max_skipped)?,
                    batches,
                    last_seek: offset,
                })
            }
        };
        cursor.last_seek = offset;
        while (cursor.batch.as_ref()).is_some_and(|batch| batch.last_offset() < offset) {
            cursor.batch = cursor.batches.next(max_skipped)?;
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

/// Returns whether `later` looks like `batch` after compaction, which keeps the offsets, the epoch
/// and the producer of a batch (`MemoryRecords.filterTo`).
fn is_compacted_into(batch: &BatchHeader, later: &BatchHeader) -> bool {
    later.base_offset == batch.base_offset
        && later.last_offset_delta == batch.last_offset_delta
        && later.partition_leader_epoch == batch.partition_leader_epoch
        && later.producer_id == batch.producer_id
        && (later.count < batch.count || later.attributes.has_delete_horizon())
}
