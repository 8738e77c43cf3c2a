//! The segments of a partition (`LogLoader.recoverLog`, `LogSegment`).

use alloc::vec::Vec;
use core::cmp::Reverse;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Fails, Note};
use krabka_format_formatter::diagnostics::{Detail, Finding, Remedy, Target, problems};
use krabka_format_formatter::records::kafka::log::{LogDamage, Walk};

use super::files::Place;
use super::{Start, loss};
use crate::node::{Check, Checkpointed, Segment, segment_file};
use crate::remedy::partitions::{self as remedy, Rebuilt};
use crate::remedy::peers;

problems! {
    batch_not_split(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. Kafka fails to split the segment there, and stops",
        logs "Split operation is only permitted";
    batch_repeats(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. Consumers skip the repeated offsets";
    batch_hides_producers(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. A broker stops when it rebuilds producer state \
         there",
        logs "smaller than minimum record overhead";
    batch_blocks_consumers(offset: i64, fault: Detail<'_>) => DamagedBatch,
        "is damaged at offset {offset}: {fault}. The node starts, but consumers cannot read past \
         that offset";
    cut_beyond_checkpoints(offset: i64, fault: Detail<'_>) => CutAtStart,
        "is damaged at offset {offset}: {fault}. Kafka truncates the log there. No checkpoint is \
         beyond that offset";
    cut_at_torn_end(offset: i64, fault: Detail<'_>) => CutAtStart,
        "is damaged at offset {offset}: {fault}. Kafka truncates the log there";
    cut_at_damage(offset: i64, fault: Detail<'_>) => CutAtStart,
        "is damaged at offset {offset}: {fault}. Kafka truncates the log there",
        logs "Found invalid messages in log segment";
    torn_after_shutdown() => TornAfterCleanShutdown,
        "ends inside a batch. After a clean shutdown, Kafka does not truncate that batch: it \
         acknowledges writes after the batch, and loses them";
    unreadable_after_shutdown(offset: i64, fault: Detail<'_>) => TornAfterCleanShutdown,
        "is damaged at offset {offset}: {fault}. After a clean shutdown, this stops a broker",
        logs "smaller than minimum record overhead";
    index_stops_the_broker() => WrongIndex, "does not match its segment. A broker stops";
    index_hides_records() => WrongIndex,
        "does not match its segment. Kafka treats the segment as empty, and reuses its offsets \
         for new records";
    index_misleads_consumers() => WrongIndex,
        "does not match its segment. Consumers that begin at some offsets get wrong records or \
         errors";
    index_misleads_searches() => WrongIndex,
        "does not match its segment. Timestamp lookups and retention may go wrong";
}

/// The log of a partition, and what its log directory says about it.
pub(super) struct PartitionLog<'a> {
    pub(super) start: &'a Start<'a>,
    pub(super) place: &'a Place<'a>,
    pub(super) segments: &'a [Segment],
    pub(super) checkpointed: Checkpointed,
    pub(super) is_clean: bool,
}

/// The first damage in a segment.
#[derive(Clone, Copy)]
struct Damaged<'a> {
    segment: &'a Segment,
    next: Option<&'a Segment>,
    path: &'a str,
    /// The offset that was due there.
    offset: i64,
    fault: &'a LogDamage,
}

impl PartitionLog<'_> {
    /// Returns the findings, the worst first. They often have the same cause.
    pub(super) fn judge(&self) -> Vec<Finding> {
        let compacted_to = self.compacted_to();
        let each = self.pairs().flat_map(|(segment, next)| {
            [
                self.batches(segment, next),
                self.index(segment, next),
                self.gap(segment, next, compacted_to),
            ]
        });
        let mut all: Vec<Finding> = each
            .chain([self.ends(), self.transactions()])
            .flatten()
            .collect();
        all.sort_by_key(|finding| Reverse(finding.consequence()));
        all
    }

    /// Lists the segments, each with the one after it.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (&Segment, Option<&Segment>)> {
        let next = self.segments.iter().skip(1).map(Some).chain([None]);
        self.segments.iter().zip(next)
    }

    pub(super) fn file(&self, segment: &Segment, suffix: &str) -> Target {
        self.place.file(&segment_file(segment.base, suffix))
    }

    /// Returns the offset that the log is known to have reached.
    pub(super) fn reached(&self) -> i64 {
        self.checkpointed.reached().unwrap_or(0)
    }

    /// Returns whether Kafka reads a segment at the start, and cuts it at the first damage. It does
    /// so to build an index, and after a kill from the recovery point on.
    pub(super) fn is_recovered(&self, segment: &Segment, next: Option<&Segment>) -> bool {
        let from = self.checkpointed.recovery_point.unwrap_or(0);
        let is_rebuilt = !segment.has_index || segment.aborts == Check::Recovers;
        is_rebuilt || !self.is_clean && next.is_none_or(|next| next.base > from)
    }

    fn batches(&self, segment: &Segment, next: Option<&Segment>) -> Option<Finding> {
        let (offset, fault) = match &segment.batches {
            Walk {
                damage: Some((offset, fault)),
                ..
            } => (*offset, fault),
            Walk { rest, .. } => (segment.end(), rest.as_ref()?),
        };
        let damaged = Damaged {
            segment,
            next,
            path: &self.place.file(&segment.name).path(),
            offset,
            fault,
        };
        if self.start.is_running {
            // The node may be writing the end of any other segment.
            let is_closed = next.is_some() && segment.batches.damage.is_some();
            return is_closed.then(|| self.unreadable(damaged));
        }
        if self.is_recovered(segment, next) {
            Some(self.recovered(damaged))
        } else {
            self.trusted(damaged)
        }
    }

    /// Judges damage in a segment that Kafka checks at the start (`LogSegment.recover`).
    fn recovered(&self, damaged: Damaged<'_>) -> Finding {
        let Damaged {
            segment,
            next,
            path,
            offset,
            fault,
        } = damaged;
        if let LogDamage::Offset { found, .. } = fault
            && !segment.can_hold(*found)
            && segment.can_hold(segment.end())
        {
            return Fails
                .at(path, batch_not_split(offset, fault))
                .with(self.refetch_or(remedy::segments_from_backup()));
        }
        let drops_segments = next.is_some_and(|next| !self.is_clean || next.base > offset);
        let drops_batches = segment.end() > offset.saturating_add(1) && self.reached() == 0;
        if !drops_segments && !drops_batches && offset >= self.reached() {
            return Note.at(path, cut_beyond_checkpoints(offset, fault));
        }
        let problem = match fault {
            // To Kafka, the file merely ends there.
            LogDamage::Torn { .. } | LogDamage::Trailing(_) => cut_at_torn_end(offset, fault),
            _ => cut_at_damage(offset, fault),
        };
        let saved = remedy::save_the_partition(self.place.target());
        loss(self.place.replica, path, problem, saved)
    }

    /// Judges damage in a segment that Kafka does not check at the start.
    fn trusted(&self, damaged: Damaged<'_>) -> Option<Finding> {
        let Damaged {
            segment,
            next,
            path,
            offset,
            fault,
        } = damaged;
        let is_repeat =
            matches!(fault, LogDamage::Offset { found, .. } if segment.can_hold(*found));
        if is_repeat && segment.end() == offset {
            return Some(Note.at(path, batch_repeats(offset, fault)));
        }
        let file = self.place.file(&segment.name);
        // After a kill, Kafka reads the log from its latest snapshot of the producers on.
        let from = self.place.files.reached.unwrap_or(0);
        if !self.is_clean && segment.batches.throws() && next.is_some_and(|next| next.base > from) {
            let finding = Fails.at(path, batch_hides_producers(offset, fault));
            return Some(finding.with(remedy::cut_the_segment(file, self.file(segment, "index"))));
        }
        // Kafka finds the end of the log from the last entry of the index on (`readNextOffset`).
        let tail = segment.by_index.as_ref().filter(|_| next.is_none());
        if let Some(tail) =
            tail.filter(|tail| tail.rest.is_some() && segment.batches.rest.is_some())
        {
            return Some(if tail.throws() {
                Fails
                    .at(path, unreadable_after_shutdown(offset, fault))
                    .with(remedy::recover_the_logs(file))
            } else {
                torn_tail(file)
            });
        }
        // The cut may also lie before that entry.
        if next.is_none() && self.is_clean && matches!(fault, LogDamage::Torn { .. }) {
            return Some(torn_tail(file));
        }
        // Consumers step over bytes that are too few for the length of a batch.
        let is_harmless = matches!(fault, LogDamage::Trailing(..12));
        let is_deleted = self.checkpointed.log_start >= Some(segment.end());
        (!is_harmless && !is_deleted).then(|| self.unreadable(damaged))
    }

    fn unreadable(
        &self,
        Damaged {
            path,
            offset,
            fault,
            ..
        }: Damaged<'_>,
    ) -> Finding {
        Degraded
            .at(path, batch_blocks_consumers(offset, fault))
            .with(self.refetch_or(remedy::skip_the_batch()))
    }

    /// Returns the remedy for damage that Kafka does not notice, and so does not mend.
    pub(super) fn refetch_or(&self, otherwise: Remedy) -> Remedy {
        match self.place.replica.map(|replica| replica.peers) {
            Some(others) if others.any_in_sync() => peers::refetch(),
            _ => otherwise,
        }
    }

    /// Judges the indexes of a segment. Kafka checks only their sizes, unless it recovers the segment.
    fn index(&self, segment: &Segment, next: Option<&Segment>) -> Option<Finding> {
        if self.start.is_running {
            return None;
        }
        let is_trusted = !self.is_recovered(segment, next);
        let gives_the_end = is_trusted && next.is_none();
        let tail = segment.by_index.as_ref();
        let throws = tail.is_none_or(Walk::throws) && !segment.batches.throws();
        let end = tail.and_then(|tail| tail.end).unwrap_or(segment.base);
        let (suffix, consequence, problem) = match segment.wrong_index {
            _ if segment.aborts == Check::Throws => ("txnindex", Fails, index_stops_the_broker()),
            _ if gives_the_end && throws => ("index", Fails, index_stops_the_broker()),
            _ if gives_the_end && end < segment.end() => ("index", Degraded, index_hides_records()),
            Some("index") if is_trusted => ("index", Degraded, index_misleads_consumers()),
            Some(suffix) if is_trusted => (suffix, Note, index_misleads_searches()),
            _ => return None,
        };
        let finding = consequence.at(&self.file(segment, suffix).path(), problem);
        Some(finding.with(self.rebuild(&[segment], suffix)))
    }

    /// Returns the remedy that moves an index of some segments away. Kafka builds all indexes of a
    /// segment that lacks the one of the offsets (`LogLoader.loadSegmentFiles`).
    pub(super) fn rebuild(&self, segments: &[&Segment], suffix: &str) -> Remedy {
        remedy::rebuild_indexes(segments.iter().map(|segment| {
            let offsets = (suffix != "index" && segment.has_index).then_some("index");
            let indexes = [suffix].into_iter().chain(offsets);
            Rebuilt {
                segment: self.place.file(&segment.name),
                indexes: indexes.map(|suffix| self.file(segment, suffix)).collect(),
            }
        }))
    }
}

/// Judges a torn last segment of a topic, in a log directory with the mark of a clean shutdown. Kafka
/// then trusts the segment (`LogLoader.recoverLog`).
pub(crate) fn torn_tail(segment: Target) -> Finding {
    Degraded
        .at(&segment.path(), torn_after_shutdown())
        .with(remedy::recover_the_logs(segment))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::testing::{ALONE, node_with, start};
    use krabka_format_formatter::Code;

    /// Judges one segment of 30 records, the last of which is torn.
    fn torn(
        is_clean: bool,
        checkpoint: i64,
    ) -> (Code, krabka_format_formatter::diagnostics::Consequence) {
        let node = node_with(&[], |_| ());
        let start = &start(&node, ALONE);
        let batches = Walk {
            end: Some(29),
            rest: Some(LogDamage::Torn { size: 70, left: 61 }),
            ..Walk::default()
        };
        let segment = Segment {
            has_index: true,
            by_index: Some(batches.clone()),
            batches,
            ..Segment::default()
        };
        let log = PartitionLog {
            start,
            place: &Place::of_metadata_log(start, &start.log.unwrap().files),
            segments: &[segment],
            checkpointed: Checkpointed {
                high_watermark: Some(checkpoint),
                ..Checkpointed::default()
            },
            is_clean,
        };
        let worst = log.judge().into_iter().next().unwrap();
        (worst.code(), worst.consequence())
    }

    /// The states `topic-torn-tail-clean` and `topic-torn-tail-unclean`.
    #[test]
    fn a_torn_batch_is_cut_only_after_a_kill() {
        assert_eq!(torn(true, 30), (Code::TornAfterCleanShutdown, Degraded));
        assert_eq!(torn(false, 30), (Code::CutAtStart, Degraded));
        assert_eq!(torn(false, 29), (Code::CutAtStart, Note));
    }
}
