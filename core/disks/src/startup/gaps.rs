//! The records that a partition lacks before, between and after its segments. Retention and
//! compaction remove records too, so each rule says how their traces differ from a loss.

use krabka_format_formatter::diagnostics::Consequence::Degraded;
use krabka_format_formatter::diagnostics::{Finding, Problem, problems};
use krabka_format_formatter::layout::LOG_START_OFFSETS;

use super::files::Place;
use super::segments::PartitionLog;
use super::{Start, loss};
use crate::node::{Checkpointed, Segment};
use crate::remedy::partitions as remedy;
use crate::remedy::peers::Peers;
use crate::startup::misplaced_records::problems::segment_after_the_end;
use crate::startup::misplaced_records::remedies::move_out_of_partition;

problems! {
    gap_in_the_index(first: i64, last: i64) => RecordsMissing,
        "lacks the records at offsets {first} to {last}, although an index has them. Consumers skip \
         them";
    unexplained_gap(first: i64, last: i64) => RecordsMissing,
        "lacks the records at offsets {first} to {last}, and nothing shows that it was compacted. \
         Consumers skip them";
    beginning_lost(first: i64, last: i64) => RecordsMissing,
        "lacks its first records, at offsets {first} to {last}";
    expired_segments(first: i64, log_start: i64) => ExpiredSegments,
        "has segments from offset {first} on, but its leader epochs begin at {log_start}, where \
         retention has left the log. Kafka would serve the expired records again";
    overlap(begin: i64, end: i64) => SegmentsOverlap,
        "begins at offset {begin}, but the previous segment extends to {end}. Kafka may hide the \
         records between them";
    start_beyond_end(end: i64, checkpoint: &str, start: i64) => StartBeyondEnd,
        "ends at offset {end}, but {checkpoint} sets its log start offset to {start}. Kafka \
         deletes all its segments",
        logs "Deleting all segments";
    shorter_than_checkpoint(end: i64, reached: i64) => PartitionShort,
        "ends at offset {end}, but its checkpoint has {reached}. The node continues without the \
         missing records";
    shorter_than_its_files(end: i64, reached: i64) => PartitionShort,
        "ends at offset {end}, but its other files have {reached}. The node continues without \
         the missing records";
}

/// Returns the offset below which gaps need no sign of compaction in the batches. The cleaner's
/// checkpoint is behind while it replaces segments, and a replica copies the gaps of its leader.
pub(super) fn cleaned_to(start: &Start<'_>, place: &Place<'_>, checkpointed: Checkpointed) -> i64 {
    let compacted = place
        .replica
        .filter(|replica| start.compacts(&replica.topic.name));
    match (compacted, checkpointed.cleaned_to) {
        (None, offset) => offset.unwrap_or(0),
        (Some(replica), Some(offset))
            if replica.peers == Peers::None && !place.files.has_leftovers =>
        {
            offset
        }
        (Some(_), _) => i64::MAX,
    }
}

impl PartitionLog<'_> {
    fn topic(&self) -> &str {
        self.place.replica.map_or("", |replica| &replica.topic.name)
    }

    /// Returns the offset below which compaction can have left gaps. The cleaner works from the
    /// first segment on, so batches with holes show how far it has come.
    pub(super) fn compacted_to(&self) -> i64 {
        let thinned = self
            .segments
            .iter()
            .rfind(|segment| segment.batches.has_holes);
        let passed = thinned.map_or(0, |segment| segment.end().saturating_add(1));
        passed.max(cleaned_to(self.start, self.place, self.checkpointed))
    }

    /// Returns whether an index names an offset between two segments. The cleaner writes new
    /// indexes, and removes the old ones before it gives a swap its name (`LocalLog.replaceSegments`).
    fn has_indexed_gap(&self, segment: &Segment, next: &Segment) -> bool {
        let gap = segment.end()..next.base;
        let mut named = [segment.last_indexed, segment.last_timed]
            .into_iter()
            .flatten();
        let has_orphan = self.place.files.orphans.range(gap.clone()).next().is_some();
        named.any(|offset| gap.contains(&offset)) || has_orphan && !segment.name.ends_with("swap")
    }

    pub(super) fn gap(
        &self,
        segment: &Segment,
        next: Option<&Segment>,
        compacted_to: i64,
    ) -> Option<Finding> {
        let (end, next) = (segment.end(), next?);
        if self.start.is_running || segment.batches.damage.is_some() || end == next.base {
            return None;
        }
        if end > next.base {
            return Some(self.overlap(end, next));
        }
        let is_deleted = self.checkpointed.log_start >= Some(next.base);
        let is_after_all = self.is_clean && (1..=end).contains(&self.reached());
        let is_cleaned_out = segment.size == 0 && self.start.compacts(self.topic());
        let is_indexed = self.has_indexed_gap(segment, next);
        let is_compacted = !is_indexed && (end < compacted_to || is_cleaned_out);
        if is_after_all && end == self.reached() && next.batches.end.is_some() && !is_compacted {
            let finding = Degraded.at(
                &self.place.file(&next.name).path(),
                segment_after_the_end(end),
            );
            return Some(finding.with(move_out_of_partition()));
        }
        if is_deleted || is_after_all || is_compacted {
            return None;
        }
        let last = next.base.saturating_sub(1);
        Some(self.missing(if is_indexed {
            gap_in_the_index(end, last)
        } else {
            unexplained_gap(end, last)
        }))
    }

    fn missing(&self, problem: Problem) -> Finding {
        Degraded
            .at(&self.place.path(), problem)
            .with(self.refetch_or(remedy::segments_from_backup()))
    }

    fn overlap(&self, end: i64, next: &Segment) -> Finding {
        let path = self.place.file(&next.name).path();
        let finding = Degraded.at(&path, overlap(next.base, end));
        finding.with(if next.size == 0 {
            remedy::drop_empty_segment()
        } else {
            self.refetch_or(remedy::find_the_copy())
        })
    }

    /// Compares the first and the last offset with the checkpoints.
    pub(super) fn ends(&self) -> Option<Finding> {
        let (path, reached) = (&self.place.path(), self.reached());
        let log_start = self.checkpointed.log_start.unwrap_or(0);
        let end = self.segments.last().map_or(log_start, Segment::end);
        let first = self.segments.first().map_or(end, |segment| segment.base);
        if self.start.is_running {
            return None;
        }
        if end < log_start && end >= reached && end > first {
            let problem = start_beyond_end(end, LOG_START_OFFSETS, log_start);
            let remedy = remedy::drop_start_offsets(self.start.path(self.place.disk));
            return Some(Degraded.at(path, problem).with(remedy));
        }
        let problem = match self.reached_by_files() {
            _ if end.max(log_start) < reached => shorter_than_checkpoint(end, reached),
            Some(reached) if end.max(log_start) < reached => shorter_than_its_files(end, reached),
            _ => return self.beginning(first).or_else(|| self.expired(first)),
        };
        Some(loss(
            self.place.replica,
            path,
            problem,
            remedy::segments_from_backup(),
        ))
    }

    /// Returns the offset that the partition's own files show, since a kill leaves the checkpoints
    /// behind. Kafka writes a batch before its entries, and a snapshot of the producers at a roll.
    /// One index alone may be damaged, so both have to agree.
    fn reached_by_files(&self) -> Option<i64> {
        let indexed = self.segments.last().and_then(|last| {
            let (indexed, timed) = (last.last_indexed?, last.last_timed?);
            (last.end()..=indexed)
                .contains(&timed)
                .then(|| indexed.saturating_add(1))
        });
        indexed
            .max(self.place.files.reached)
            .filter(|_| !self.is_clean)
    }

    /// Looks for segments before the first leader epoch. Retention leaves that epoch at the base offset
    /// of a segment. A lost epoch file begins again at the log's end, which rarely is one.
    fn expired(&self, first: i64) -> Option<Finding> {
        let Some(Ok(Some(log_start))) = self.place.files.first_epoch else {
            return None;
        };
        let is_base = self
            .segments
            .iter()
            .any(|segment| segment.base == log_start);
        let mut earlier = self
            .segments
            .iter()
            .filter(|segment| segment.base < log_start);
        let is_served = self.checkpointed.log_start < Some(log_start);
        (is_base && is_served && earlier.any(|segment| segment.size > 0)).then(|| {
            let problem = expired_segments(first, log_start);
            let finding = self
                .start
                .for_a_start(Degraded)
                .at(&self.place.path(), problem);
            finding.with(remedy::move_expired_segments_out())
        })
    }

    /// Looks for records before the first segment. Retention also shortens the list of epochs, but
    /// in the background (`truncateFromStartAsyncFlush`). If a kill comes before that, the renamed
    /// segments are still there.
    fn beginning(&self, first: i64) -> Option<Finding> {
        let log_start = self.checkpointed.log_start;
        let Some(Ok(Some(first_epoch))) = self.place.files.first_epoch else {
            return None;
        };
        let begin = first_epoch.max(log_start.unwrap_or(0));
        let is_retired =
            !self.is_clean && self.place.files.retired.is_some_and(|base| base <= begin);
        // Only a log with remote segments has the start offset 0 in the checkpoint (`LogManager`).
        let remote = self.start.setting(self.topic(), "remote.storage.enable");
        let is_tiered = remote.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
            || log_start == Some(0);
        if begin >= first || is_retired || is_tiered || self.segments.is_empty() {
            return None;
        }
        Some(self.missing(beginning_lost(begin, first.saturating_sub(1))))
    }
}
