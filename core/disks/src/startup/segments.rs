//! Checks the batches and indexes of a partition's segments (`LogLoader.recoverLog`, `LogSegment`).
//!
//! At start-up, Kafka either *recovers* a segment, which means that it reads every batch and
//! truncates at the first damage, or *trusts* it. Damage in a recovered segment loses the later
//! records. Damage in a trusted segment stays, and may block consumers.

use alloc::vec::Vec;
use core::cmp::Reverse;

use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Fails, Note};
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, Remedy, Target, declare_rules,
};
use krabka_format_formatter::internal::records::kafka::log::LogDamage;

use super::files::LogFolder;
use super::{Startup, loss_finding};
use crate::node::{CheckpointedOffsets, Segment, TxnIndexCheck, WalkSummary, segment_file};
use crate::remedy::partitions::{self as remedy, IndexRebuild};
use crate::remedy::peers;

declare_rules! {
    fn batch_not_split(offset: i64, fault: Detail<'_>) {
        code: DamagedBatch,
        doctor: Fails,
        message: "is damaged at offset {offset}: {fault}. Kafka fails to split the segment there, \
                  and stops",
        logs: "Split operation is only permitted",
    }

    fn batch_repeats(offset: i64, fault: Detail<'_>) {
        code: DamagedBatch,
        doctor: Note,
        message: "is damaged at offset {offset}: {fault}. Consumers skip the repeated offsets",
    }

    fn batch_hides_producers(offset: i64, fault: Detail<'_>) {
        code: DamagedBatch,
        doctor: Fails,
        message: "is damaged at offset {offset}: {fault}. A broker stops when it rebuilds producer \
                  state there",
        logs: "smaller than minimum record overhead",
    }

    fn batch_blocks_consumers(offset: i64, fault: Detail<'_>) {
        code: DamagedBatch,
        doctor: Degraded,
        message: "is damaged at offset {offset}: {fault}. The node starts, but consumers cannot \
                  read past that offset",
    }

    fn cut_beyond_checkpoints(offset: i64, fault: Detail<'_>) {
        code: CutAtStart,
        doctor: Note,
        message: "is damaged at offset {offset}: {fault}. Kafka truncates the log there. No \
                  checkpoint is beyond that offset",
        meaning: "A batch is corrupt. Kafka either truncates the log there at startup, or does not \
                  notice the corruption.",
        advice: "Copy the disk, and follow the finding. With other replicas, [keep the node \
                 down](../guide/restore.md#a-lost-or-damaged-disk) until they lead.",
        also_explains: [DamagedBatch],
    }

    fn cut_at_torn_end(offset: i64, fault: Detail<'_>) {
        code: CutAtStart,
        doctor: ByState,
        message: "is damaged at offset {offset}: {fault}. Kafka truncates the log there",
    }

    fn cut_at_damage(offset: i64, fault: Detail<'_>) {
        code: CutAtStart,
        doctor: ByState,
        message: "is damaged at offset {offset}: {fault}. Kafka truncates the log there",
        logs: "Found invalid messages in log segment",
    }

    fn torn_after_shutdown() {
        code: TornAfterCleanShutdown,
        doctor: Degraded,
        message: "ends inside a batch. After a clean shutdown, Kafka does not truncate that batch: \
                  it acknowledges writes after the batch, and loses them",
        meaning: "The last batch of a partition is truncated, but the log directory has \
                  `.kafka_cleanshutdown`. Kafka acknowledges writes after the truncated batch, and \
                  loses them.",
        advice: "Move `.kafka_cleanshutdown` out of the log directory before the node starts.",
    }

    fn unreadable_after_shutdown(offset: i64, fault: Detail<'_>) {
        code: TornAfterCleanShutdown,
        doctor: Fails,
        message: "is damaged at offset {offset}: {fault}. After a clean shutdown, this stops a \
                  broker",
        logs: "smaller than minimum record overhead",
    }

    fn index_stops_the_broker() {
        code: WrongIndex,
        doctor: ByState,
        message: "does not match its segment. A broker stops",
        meaning: "An index does not match its segment.",
        advice: "Run the command that `doctor` prints. Kafka then rebuilds the index.",
    }

    fn index_hides_records() {
        code: WrongIndex,
        doctor: ByState,
        message: "does not match its segment. Kafka treats the segment as empty, and reuses its \
                  offsets for new records",
    }

    fn index_misleads_consumers() {
        code: WrongIndex,
        doctor: ByState,
        message: "does not match its segment. Consumers that begin at some offsets get wrong \
                  records or errors",
    }

    fn index_misleads_searches() {
        code: WrongIndex,
        doctor: ByState,
        message: "does not match its segment. Timestamp lookups and retention may go wrong",
    }
}

/// The segments of a partition, with its checkpointed offsets.
pub(super) struct PartitionLog<'a> {
    pub(super) startup: &'a Startup<'a>,
    pub(super) folder: &'a LogFolder<'a>,
    pub(super) segments: &'a [Segment],
    pub(super) checkpointed: CheckpointedOffsets,
    /// True if the log directory was shut down cleanly.
    pub(super) is_clean: bool,
}

/// The first damage in a segment.
#[derive(Clone, Copy)]
struct SegmentDamage<'a> {
    segment: &'a Segment,
    next: Option<&'a Segment>,
    path: &'a str,
    /// The offset that the damaged batch should have.
    offset: i64,
    fault: &'a LogDamage,
}

impl PartitionLog<'_> {
    /// Returns the findings, the worst first. They often have the same cause.
    pub(super) fn check(&self) -> Vec<Diagnostic> {
        let compacted_to = self.compacted_to();
        let per_segment = self.segments_with_next().flat_map(|(segment, next)| {
            [
                self.check_batches(segment, next),
                self.check_indexes(segment, next),
                self.check_gap(segment, next, compacted_to),
            ]
        });
        let mut findings: Vec<Diagnostic> = per_segment
            .chain([self.check_bounds(), self.check_transaction_indexes()])
            .flatten()
            .collect();
        findings.sort_by_key(|finding| Reverse(finding.doctor_effect()));
        findings
    }

    /// Lists the segments, each with the one after it.
    pub(super) fn segments_with_next(&self) -> impl Iterator<Item = (&Segment, Option<&Segment>)> {
        let next = self.segments.iter().skip(1).map(Some).chain([None]);
        self.segments.iter().zip(next)
    }

    pub(super) fn file(&self, segment: &Segment, suffix: &str) -> Target {
        self.folder.file(&segment_file(segment.base, suffix))
    }

    /// Returns the end offset that the checkpoints prove, or 0 without an entry.
    pub(super) fn checkpointed_end(&self) -> i64 {
        self.checkpointed.known_end().unwrap_or(0)
    }

    /// Returns whether Kafka recovers a segment. It does so to rebuild an index, and after a kill
    /// for every segment from the recovery point on.
    pub(super) fn is_recovered(&self, segment: &Segment, next: Option<&Segment>) -> bool {
        let from = self.checkpointed.recovery_point.unwrap_or(0);
        let is_rebuilt = !segment.has_index || segment.txn_index_check == TxnIndexCheck::Recovers;
        is_rebuilt || !self.is_clean && next.is_none_or(|next| next.base > from)
    }

    fn check_batches(&self, segment: &Segment, next: Option<&Segment>) -> Option<Diagnostic> {
        let (offset, fault) = match &segment.batches {
            WalkSummary {
                damage: Some((offset, fault)),
                ..
            } => (*offset, fault),
            WalkSummary {
                tail_damage: rest, ..
            } => (segment.end(), rest.as_ref()?),
        };
        let damage = SegmentDamage {
            segment,
            next,
            path: &self.folder.file(&segment.name).path(),
            offset,
            fault,
        };
        if self.startup.is_running {
            // A running node may be in the middle of a write, so only damage inside a rolled
            // segment counts.
            let is_closed = next.is_some() && segment.batches.damage.is_some();
            return is_closed.then(|| self.unreadable_batch(damage));
        }
        if self.is_recovered(segment, next) {
            Some(self.check_recovered(damage))
        } else {
            self.check_trusted(damage)
        }
    }

    /// Reports damage in a segment that Kafka recovers (`LogSegment.recover`).
    fn check_recovered(&self, damage: SegmentDamage<'_>) -> Diagnostic {
        let SegmentDamage {
            segment,
            next,
            path,
            offset,
            fault,
        } = damage;
        if let LogDamage::Offset { found, .. } = fault
            && !segment.can_hold(*found)
            && segment.can_hold(segment.end())
        {
            return batch_not_split(offset, fault)
                .at_path(path)
                .with(self.refetch_or(remedy::segments_from_backup()));
        }
        let drops_segments = next.is_some_and(|next| !self.is_clean || next.base > offset);
        let drops_batches =
            segment.end() > offset.saturating_add(1) && self.checkpointed_end() == 0;
        if !drops_segments && !drops_batches && offset >= self.checkpointed_end() {
            return cut_beyond_checkpoints(offset, fault).at_path(path);
        }
        let problem = match fault {
            // To Kafka, the file merely ends there.
            LogDamage::Torn { .. } | LogDamage::Trailing(_) => cut_at_torn_end(offset, fault),
            _ => cut_at_damage(offset, fault),
        };
        let saved = remedy::save_the_partition(self.folder.target());
        loss_finding(self.folder.replica, path, problem, saved)
    }

    /// Reports damage in a segment that Kafka trusts.
    fn check_trusted(&self, damage: SegmentDamage<'_>) -> Option<Diagnostic> {
        let SegmentDamage {
            segment,
            next,
            path,
            offset,
            fault,
        } = damage;
        let is_repeat =
            matches!(fault, LogDamage::Offset { found, .. } if segment.can_hold(*found));
        if is_repeat && segment.end() == offset {
            return Some(batch_repeats(offset, fault).at_path(path));
        }
        let file = self.folder.file(&segment.name);
        // After a kill, Kafka rebuilds producer state by reading the log from its latest producer
        // snapshot.
        let from = self.folder.files.producer_snapshot_offset.unwrap_or(0);
        if !self.is_clean
            && segment.batches.makes_kafka_throw()
            && next.is_some_and(|next| next.base > from)
        {
            let finding = batch_hides_producers(offset, fault).at_path(path);
            return Some(finding.with(remedy::truncate_segment(file, self.file(segment, "index"))));
        }
        // Kafka finds the log end offset by reading from the last index entry (`readNextOffset`).
        let tail = segment.tail.as_ref().filter(|_| next.is_none());
        if let Some(tail) =
            tail.filter(|tail| tail.tail_damage.is_some() && segment.batches.tail_damage.is_some())
        {
            return Some(if tail.makes_kafka_throw() {
                unreadable_after_shutdown(offset, fault)
                    .at_path(path)
                    .with(remedy::recover_the_logs(file))
            } else {
                torn_tail(file)
            });
        }
        // The file may also be truncated before the last index entry.
        if next.is_none() && self.is_clean && matches!(fault, LogDamage::Torn { .. }) {
            return Some(torn_tail(file));
        }
        // Consumers skip trailing bytes that are too few to hold a batch's offset and length.
        let is_harmless = matches!(fault, LogDamage::Trailing(..12));
        let is_deleted = self.checkpointed.log_start >= Some(segment.end());
        (!is_harmless && !is_deleted).then(|| self.unreadable_batch(damage))
    }

    fn unreadable_batch(
        &self,
        SegmentDamage {
            path,
            offset,
            fault,
            ..
        }: SegmentDamage<'_>,
    ) -> Diagnostic {
        batch_blocks_consumers(offset, fault)
            .at_path(path)
            .with(self.refetch_or(remedy::skip_the_batch()))
    }

    /// Returns the remedy for damage that Kafka does not notice: fetch the replica again if another
    /// one is in sync, or else `otherwise`.
    pub(super) fn refetch_or(&self, otherwise: Remedy) -> Remedy {
        match self.folder.replica.map(|replica| replica.peers) {
            Some(others) if others.any_in_sync() => peers::refetch(),
            _ => otherwise,
        }
    }

    /// Checks the indexes of a segment. Kafka checks only their sizes, unless it recovers the
    /// segment.
    fn check_indexes(&self, segment: &Segment, next: Option<&Segment>) -> Option<Diagnostic> {
        if self.startup.is_running {
            return None;
        }
        let is_trusted = !self.is_recovered(segment, next);
        let determines_log_end = is_trusted && next.is_none();
        let tail = segment.tail.as_ref();
        let throws =
            tail.is_none_or(WalkSummary::makes_kafka_throw) && !segment.batches.makes_kafka_throw();
        let end = tail
            .and_then(|tail| tail.end_offset)
            .unwrap_or(segment.base);
        let (suffix, consequence, problem) = match segment.wrong_index {
            _ if segment.txn_index_check == TxnIndexCheck::Throws => {
                ("txnindex", Fails, index_stops_the_broker())
            }
            _ if determines_log_end && throws => ("index", Fails, index_stops_the_broker()),
            _ if determines_log_end && end < segment.end() => {
                ("index", Degraded, index_hides_records())
            }
            Some("index") if is_trusted => ("index", Degraded, index_misleads_consumers()),
            Some(suffix) if is_trusted => (suffix, Note, index_misleads_searches()),
            _ => return None,
        };
        let finding = problem
            .at_path(&self.file(segment, suffix).path())
            .with_effect(consequence);
        Some(finding.with(self.rebuild_remedy(&[segment], suffix)))
    }

    /// Returns the remedy that makes Kafka rebuild an index of these segments. The offset index is
    /// moved aside too, because its absence triggers the rebuild of all indexes
    /// (`LogLoader.loadSegmentFiles`).
    pub(super) fn rebuild_remedy(&self, segments: &[&Segment], suffix: &str) -> Remedy {
        remedy::rebuild_indexes(segments.iter().map(|segment| {
            let offsets = (suffix != "index" && segment.has_index).then_some("index");
            let indexes = [suffix].into_iter().chain(offsets);
            IndexRebuild {
                segment: self.folder.file(&segment.name),
                indexes: indexes.map(|suffix| self.file(segment, suffix)).collect(),
            }
        }))
    }
}

/// Reports a partition's torn last segment in a log directory with `.kafka_cleanshutdown`. Kafka
/// then trusts the segment (`LogLoader.recoverLog`).
pub(crate) fn torn_tail(segment: Target) -> Diagnostic {
    torn_after_shutdown()
        .at_path(&segment.path())
        .with(remedy::recover_the_logs(segment))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::testing::{SOLE_VOTER, node_with, startup};
    use krabka_format_formatter::Code;

    /// Checks one segment of 30 records, the last of which is torn.
    fn torn(
        is_clean: bool,
        checkpoint: i64,
    ) -> (
        Code,
        krabka_format_formatter::internal::diagnostics::DoctorEffect,
    ) {
        let node = node_with(&[], |_| ());
        let startup = &startup(&node, SOLE_VOTER);
        let batches = WalkSummary {
            end_offset: Some(29),
            tail_damage: Some(LogDamage::Torn { size: 70, left: 61 }),
            ..WalkSummary::default()
        };
        let segment = Segment {
            has_index: true,
            tail: Some(batches.clone()),
            batches,
            ..Segment::default()
        };
        let log = PartitionLog {
            startup,
            folder: &LogFolder::for_metadata_log(startup, &startup.log.unwrap().files),
            segments: &[segment],
            checkpointed: CheckpointedOffsets {
                high_watermark: Some(checkpoint),
                ..CheckpointedOffsets::default()
            },
            is_clean,
        };
        let worst = log.check().into_iter().next().unwrap();
        (worst.code(), worst.doctor_effect())
    }

    /// The states `topic-torn-tail-clean` and `topic-torn-tail-unclean`.
    #[test]
    fn a_torn_batch_is_truncated_only_after_a_kill() {
        assert_eq!(torn(true, 30), (Code::TornAfterCleanShutdown, Degraded));
        assert_eq!(torn(false, 30), (Code::CutAtStart, Degraded));
        assert_eq!(torn(false, 29), (Code::CutAtStart, Note));
    }
}
