//! Finds records that are missing before, between or after the segments of a partition.
//!
//! Retention and compaction remove records too, so each rule must tell their traces from a loss.

use krabka_format_formatter::internal::diagnostics::DoctorEffect::Degraded;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::layout::LOG_START_OFFSETS;

use super::files::LogFolder;
use super::segments::PartitionLog;
use super::{Startup, loss_finding};
use crate::node::{CheckpointedOffsets, Segment};
use crate::remedy::partitions as remedy;
use crate::remedy::peers::Peers;
use crate::startup::misplaced_records::problems::segment_after_the_end;
use crate::startup::misplaced_records::remedies::move_out_of_partition;

declare_rules! {
    fn gap_in_the_index(first: i64, last: i64) {
        code: RecordsMissing,
        doctor: ByState,
        message: "lacks the records at offsets {first} to {last}, although an index has them. \
                  Consumers skip them",
    }

    pub(crate) fn unexplained_gap(first: i64, last: i64) {
        code: RecordsMissing,
        doctor: ByState,
        message: "lacks the records at offsets {first} to {last}, and nothing shows that it was \
                  compacted. Consumers skip them",
    }

    fn beginning_lost(first: i64, last: i64) {
        code: RecordsMissing,
        doctor: ByState,
        message: "lacks its first records, at offsets {first} to {last}",
    }

    fn indexed_beginning_lost(first: i64, last: i64) {
        code: RecordsMissing,
        doctor: ByState,
        message: "lacks the records at offsets {first} to {last}, whose index is left, and perhaps \
                  earlier ones",
    }

    fn beginning_unchecked(first: i64) {
        code: NotChecked,
        doctor: Note,
        message: "begins at offset {first}, and has no leader-epoch-checkpoint. Whether retention \
                  removed the earlier records cannot be checked",
    }

    fn expired_segments(first: i64, log_start: i64) {
        code: ExpiredSegments,
        doctor: ByState,
        message: "has segments from offset {first} on, but its leader epochs begin at {log_start}, \
                  where retention has left the log. Kafka would serve the expired records again",
        meaning: "A partition has segments from before its first leader epoch, which retention had \
                  already deleted. Kafka would serve their records again.",
        advice: "If they came from a backup, move them out of the log directory, and keep them.",
    }

    fn overlap(begin: i64, end: i64) {
        code: SegmentsOverlap,
        doctor: Degraded,
        message: "begins at offset {begin}, but the previous segment extends to {end}. Kafka may \
                  hide the records between them",
    }

    fn start_beyond_end(end: i64, checkpoint: &str, start: i64) {
        code: StartBeyondEnd,
        doctor: Degraded,
        message: "ends at offset {end}, but {checkpoint} sets its log start offset to {start}. \
                  Kafka deletes all its segments",
        logs: "Deleting all segments",
    }

    pub(crate) fn shorter_than_checkpoint(end: i64, reached: i64) {
        code: PartitionShort,
        doctor: ByState,
        message: "ends at offset {end}, but its checkpoint has {reached}. The node continues \
                  without the missing records",
    }

    fn shorter_than_its_files(end: i64, reached: i64) {
        code: PartitionShort,
        doctor: ByState,
        message: "ends at offset {end}, but its other files have {reached}. The node continues \
                  without the missing records",
    }
}

/// Returns the offset below which a gap is attributed to compaction without further evidence.
///
/// For a compacted topic, the cleaner's checkpoint is not always a valid limit. It lags while the
/// cleaner replaces segments, and a follower copies the gaps of its leader. Any gap is accepted in
/// those cases.
pub(super) fn assumed_compaction_end(
    startup: &Startup<'_>,
    folder: &LogFolder<'_>,
    checkpointed: CheckpointedOffsets,
) -> i64 {
    let compacted = folder
        .replica
        .filter(|replica| startup.compacts(&replica.topic.name));
    match (compacted, checkpointed.cleaned_to) {
        (None, offset) => offset.unwrap_or(0),
        (Some(replica), Some(offset))
            if replica.peers == Peers::None && !folder.files.has_leftovers =>
        {
            offset
        }
        (Some(_), _) => i64::MAX,
    }
}

impl PartitionLog<'_> {
    fn topic(&self) -> &str {
        self.folder
            .replica
            .map_or("", |replica| &replica.topic.name)
    }

    /// Returns the offset below which compaction may have left gaps. The cleaner works forward from
    /// the first segment, so the last segment whose batches skip offsets shows how far it has come.
    pub(super) fn compacted_to(&self) -> i64 {
        let last_compacted = self
            .segments
            .iter()
            .rfind(|segment| segment.batches.has_offset_gaps);
        let by_batches = last_compacted.map_or(0, |segment| segment.end().saturating_add(1));
        by_batches.max(assumed_compaction_end(
            self.startup,
            self.folder,
            self.checkpointed,
        ))
    }

    /// Returns whether an index refers to an offset in the gap between two segments. That rules out
    /// compaction: the cleaner writes new indexes, and removes the old ones before it renames a
    /// `.swap` file (`LocalLog.replaceSegments`).
    fn has_indexed_gap(&self, segment: &Segment, next: &Segment) -> bool {
        let gap = segment.end()..next.base;
        let mut indexed_offsets = [segment.last_indexed, segment.last_time_indexed]
            .into_iter()
            .flatten();
        let has_orphan = self
            .folder
            .files
            .orphaned_indexes
            .range(gap.clone())
            .next()
            .is_some();
        indexed_offsets.any(|offset| gap.contains(&offset))
            || has_orphan && !segment.name.ends_with("swap")
    }

    /// Reports a gap or an overlap between a segment and the next one.
    pub(super) fn check_gap(
        &self,
        segment: &Segment,
        next: Option<&Segment>,
        compacted_to: i64,
    ) -> Option<Diagnostic> {
        let end = segment.end();
        let next = next?;
        if self.startup.is_running || segment.batches.damage.is_some() || end == next.base {
            return None;
        }
        if end > next.base {
            return Some(self.overlap_finding(end, next));
        }
        let is_deleted = self.checkpointed.log_start >= Some(next.base);
        let is_past_shutdown_offset = self.is_clean && (1..=end).contains(&self.checkpointed_end());
        let is_emptied_by_compaction = segment.size == 0 && self.startup.compacts(self.topic());
        let is_indexed = self.has_indexed_gap(segment, next);
        let is_compacted = !is_indexed && (end < compacted_to || is_emptied_by_compaction);
        if is_past_shutdown_offset
            && end == self.checkpointed_end()
            && next.batches.end_offset.is_some()
            && !is_compacted
        {
            let finding = segment_after_the_end(end).at_path(&self.folder.file(&next.name).path());
            return Some(finding.with(move_out_of_partition()));
        }
        if is_deleted || is_past_shutdown_offset || is_compacted {
            return None;
        }
        let last = next.base.saturating_sub(1);
        Some(self.missing_records(if is_indexed {
            gap_in_the_index(end, last)
        } else {
            unexplained_gap(end, last)
        }))
    }

    fn missing_records(&self, problem: Diagnostic) -> Diagnostic {
        problem
            .at_path(&self.folder.path())
            .with_effect(Degraded)
            .with(self.refetch_or(remedy::segments_from_backup()))
    }

    fn overlap_finding(&self, end: i64, next: &Segment) -> Diagnostic {
        let path = self.folder.file(&next.name).path();
        let finding = overlap(next.base, end).at_path(&path);
        finding.with(if next.size == 0 {
            remedy::drop_empty_segment()
        } else {
            self.refetch_or(remedy::find_the_copy())
        })
    }

    /// Compares the first and the last offset with the checkpoints.
    pub(super) fn check_bounds(&self) -> Option<Diagnostic> {
        let path = &self.folder.path();
        let reached = self.checkpointed_end();
        let log_start = self.checkpointed.log_start.unwrap_or(0);
        let end = self.segments.last().map_or(log_start, Segment::end);
        let first = self.segments.first().map_or(end, |segment| segment.base);
        if self.startup.is_running {
            return None;
        }
        if end < log_start && end >= reached && end > first {
            let problem = start_beyond_end(end, LOG_START_OFFSETS, log_start);
            let remedy = remedy::drop_start_offsets(self.startup.path(self.folder.disk));
            return Some(problem.at_path(path).with(remedy));
        }
        let problem = match self.end_by_auxiliary_files() {
            _ if end.max(log_start) < reached => shorter_than_checkpoint(end, reached),
            Some(reached) if end.max(log_start) < reached => shorter_than_its_files(end, reached),
            _ => {
                return self
                    .check_lost_beginning(first)
                    .or_else(|| self.check_expired_segments(first));
            }
        };
        Some(loss_finding(
            self.folder.replica,
            path,
            problem,
            remedy::segments_from_backup(),
        ))
    }

    /// Returns the end offset that the indexes and producer snapshots prove after a kill, when the
    /// checkpoints lag. Kafka writes a batch before its index entries, and a producer snapshot at
    /// each roll. A single index may be damaged, so the offset index and time index must agree.
    fn end_by_auxiliary_files(&self) -> Option<i64> {
        let indexed = self.segments.last().and_then(|last| {
            let indexed = last.last_indexed?;
            let timed = last.last_time_indexed?;
            (last.end()..=indexed)
                .contains(&timed)
                .then(|| indexed.saturating_add(1))
        });
        indexed
            .max(self.folder.files.producer_snapshot_offset)
            .filter(|_| !self.is_clean)
    }

    /// Reports expired segments that have reappeared before the first leader epoch.
    ///
    /// Retention moves the start of that epoch to a segment's base offset. A recreated epoch
    /// checkpoint also starts late, but at the log end offset, which is rarely a base offset.
    fn check_expired_segments(&self, first: i64) -> Option<Diagnostic> {
        let Some(Ok(Some(log_start))) = self.folder.files.first_epoch_offset else {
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
            let finding = problem
                .at_path(&self.folder.path())
                .with_effect(self.startup.unless_comparing_nodes(Degraded));
            finding.with(remedy::move_expired_segments_out())
        })
    }

    /// Reports lost first segments, if the first leader epoch starts before the first segment.
    /// Without the file of the epochs, only a leftover index shows a loss.
    ///
    /// Retention trims the epochs too, but in the background (`truncateFromStartAsyncFlush`). If
    /// the broker was killed before that, the `.deleted` segments are still there.
    fn check_lost_beginning(&self, first: i64) -> Option<Diagnostic> {
        let log_start = self.checkpointed.log_start;
        let first_epoch = match self.folder.files.first_epoch_offset {
            None => None,
            Some(parsed) => Some(parsed.ok()??),
        };
        let first_orphan = self
            .folder
            .files
            .orphaned_indexes
            .range(..first)
            .next()
            .copied();
        let begin = first_epoch.or(first_orphan).max(log_start).unwrap_or(0);
        let is_being_deleted = !self.is_clean
            && self
                .folder
                .files
                .first_deleted_base
                .is_some_and(|base| base <= begin);
        // Only a log with remote segments has the start offset 0 in the checkpoint (`LogManager`).
        let remote = self.startup.setting(self.topic(), "remote.storage.enable");
        let is_tiered = remote.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
            || log_start == Some(0);
        if begin >= first || is_being_deleted || is_tiered || self.segments.is_empty() {
            return None;
        }
        let last = first.saturating_sub(1);
        Some(if first_epoch.is_some() {
            self.missing_records(beginning_lost(begin, last))
        } else if first_orphan.is_some() {
            self.missing_records(indexed_beginning_lost(begin, last))
        } else {
            beginning_unchecked(first).at_path(&self.folder.path())
        })
    }
}
