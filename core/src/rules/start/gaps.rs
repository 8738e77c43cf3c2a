//! The records that a partition lacks before, between and after its segments. Retention and
//! compaction remove records too, so each rule says how their traces differ from a loss.

use alloc::format;

use super::files::Place;
use super::replicas::with_advice;
use super::segments::{FROM_BACKUP, PartitionLog};
use super::{Start, about, loss};
use crate::Code;
use crate::layout::LOG_START_OFFSETS;
use crate::node::{Checkpointed, Segment};
use crate::rules::Consequence::Harm;
use crate::rules::peers::Peers;
use crate::rules::{Finding, shell};

/// Returns the offset below which gaps need no sign of compaction in the batches. The cleaner's
/// checkpoint is behind while it replaces segments, and a replica copies the gaps of its leader.
pub(crate) fn cleaned_to(start: &Start<'_>, place: &Place<'_>, checkpointed: Checkpointed) -> i64 {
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
        if is_deleted || is_after_all || is_compacted {
            return None;
        }
        let reason = if is_indexed {
            "although an index has them"
        } else {
            "and nothing shows that it was compacted"
        };
        let last = next.base.saturating_sub(1);
        let text =
            format!("lacks the records at offsets {end} to {last}, {reason}. Consumers skip them");
        Some(self.missing(&text))
    }

    fn missing(&self, text: &str) -> Finding {
        let finding = about(
            Harm,
            Code::RecordsMissing,
            &self.place.path(self.start),
            text,
        );
        self.with_refetch(finding, FROM_BACKUP)
    }

    fn overlap(&self, end: i64, next: &Segment) -> Finding {
        let text = format!(
            "begins at offset {}, but the segment before it goes on to {end}. Kafka may hide the \
             records between them",
            next.base
        );
        let finding = about(Harm, Code::SegmentsOverlap, &self.path(&next.name), &text);
        if next.size == 0 {
            return finding.remedy("It has no records: move the file with this offset away.");
        }
        self.with_refetch(
            finding,
            "Find out which of the two files is a copy, and move it away.",
        )
    }

    /// Compares the first and the last offset with the checkpoints.
    pub(super) fn ends(&self) -> Option<Finding> {
        let (path, reached) = (self.place.path(self.start), self.reached());
        let log_start = self.checkpointed.log_start.unwrap_or(0);
        let end = self.segments.last().map_or(log_start, Segment::end);
        let first = self.segments.first().map_or(end, |segment| segment.base);
        if self.start.is_running {
            return None;
        }
        if end < log_start && end >= reached && end > first {
            let text = format!(
                "ends at offset {end}, but {LOG_START_OFFSETS} lets it begin at {log_start}. Kafka \
                 deletes all its segments"
            );
            let finding =
                about(Harm, Code::StartBeyondEnd, &path, &text).logs("Deleting all segments");
            let remedy =
                "Move the checkpoint away. Records that clients have deleted may be served again.";
            let command = shell::move_aside_if_there(self.directory(), LOG_START_OFFSETS);
            return Some(finding.remedy(remedy).command(command));
        }
        let (witness, reached) = match self.reached_by_files() {
            _ if end.max(log_start) < reached => ("its checkpoint has", reached),
            Some(reached) if end.max(log_start) < reached => ("its other files have", reached),
            _ => return self.beginning(first),
        };
        let text = format!(
            "ends at offset {end}, but {witness} {reached}. The node goes on without the rest"
        );
        let finding = loss(self.place.replica, Code::PartitionShort, &path, &text);
        Some(with_advice(finding, FROM_BACKUP))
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

    /// Looks for records before the first segment. Retention also shortens the list of epochs, but
    /// in the background (`truncateFromStartAsyncFlush`). If a kill comes before that, the renamed
    /// segments are still there.
    fn beginning(&self, first: i64) -> Option<Finding> {
        let log_start = self.checkpointed.log_start;
        let begin = self
            .place
            .files
            .first_epoch
            .clone()?
            .ok()??
            .max(log_start.unwrap_or(0));
        let is_retired =
            !self.is_clean && self.place.files.retired.is_some_and(|base| base <= begin);
        // Only a log with remote segments has the start offset 0 in the checkpoint (`LogManager`).
        let remote = self.start.setting(self.topic(), "remote.storage.enable");
        let is_tiered = remote.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
            || log_start == Some(0);
        if begin >= first || is_retired || is_tiered || self.segments.is_empty() {
            return None;
        }
        let last = first.saturating_sub(1);
        Some(self.missing(&format!(
            "lacks its first records, at offsets {begin} to {last}"
        )))
    }
}
