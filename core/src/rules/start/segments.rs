//! The segments of a partition (`LogLoader.recoverLog`, `LogSegment`).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::files::Place;
use super::{SPLIT_FAILS, Start, about, loss};
use crate::Code;
use crate::filesystem::join;
use crate::layout::CLEAN_SHUTDOWN;
use crate::node::{Check, Checkpointed, Segment, segment_file};
use crate::records::kafka::log::{LogDamage, Walk};
use crate::rules::Consequence::{Fails, Harm, Note};
use crate::rules::{Finding, partitions, peers, shell};

pub(super) const FROM_BACKUP: &str = "Before the start, bring the segments back from a backup.";

/// The log of a partition, and what its log directory says about it.
pub(crate) struct PartitionLog<'a> {
    pub(crate) start: &'a Start<'a>,
    pub(crate) place: &'a Place<'a>,
    pub(crate) segments: &'a [Segment],
    pub(crate) checkpointed: Checkpointed,
    pub(crate) is_clean: bool,
}

impl PartitionLog<'_> {
    /// Returns the findings, the worst first. They often have the same cause.
    pub(crate) fn judge(&self) -> Vec<Finding> {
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
        // Within one log, a harm that is certain says more than one that depends on other nodes.
        all.sort_by_key(|finding| {
            let is_certain = matches!(finding.consequence, Fails | Harm);
            core::cmp::Reverse((is_certain, finding.consequence))
        });
        all
    }

    /// Lists the segments, each with the one after it.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (&Segment, Option<&Segment>)> {
        let next = self.segments.iter().skip(1).map(Some).chain([None]);
        self.segments.iter().zip(next)
    }

    pub(super) fn path(&self, name: &str) -> String {
        join(&self.place.path(self.start), name)
    }

    fn entry(&self, name: &str) -> String {
        join(self.place.name, name)
    }

    pub(super) fn directory(&self) -> &str {
        self.start.path(self.place.disk)
    }

    /// Returns the offset that the log is known to have reached.
    pub(super) fn reached(&self) -> i64 {
        let entry = self.checkpointed;
        entry.recovery_point.max(entry.high_watermark).unwrap_or(0)
    }

    /// Returns whether Kafka reads a segment at the start, and cuts it at the first damage.
    pub(super) fn is_recovered(&self, segment: &Segment, next: Option<&Segment>) -> bool {
        let from = self.checkpointed.recovery_point.unwrap_or(0);
        let is_rebuilt = !segment.has_index || segment.aborts == Check::Recovers;
        is_rebuilt || !self.is_clean && next.is_none_or(|next| next.base > from)
    }

    fn batches(&self, segment: &Segment, next: Option<&Segment>) -> Option<Finding> {
        let (path, Walk { damage, rest, .. }) = (self.path(&segment.name), &segment.batches);
        let (offset, fault) = match (damage, rest) {
            (Some((offset, fault)), _) => (*offset, fault),
            (None, rest) => (segment.end(), rest.as_ref()?),
        };
        let text = format!("is damaged at offset {offset}: {fault}");
        if self.start.is_running {
            let is_closed = next.is_some() && damage.is_some();
            return is_closed.then(|| self.unreadable(&path, &text));
        }
        let is_within = |offset: i64| {
            u32::try_from(offset.saturating_sub(segment.base))
                .is_ok_and(|distance| distance.cast_signed() >= 0)
        };
        if let LogDamage::Offset { found, .. } = fault
            && self.is_recovered(segment, next)
            && !is_within(*found)
            && is_within(segment.end())
        {
            let text = format!("{text}. Kafka fails to split the segment there, and stops");
            let finding = about(Fails, Code::DamagedBatch, &path, &text).logs(SPLIT_FAILS);
            return Some(self.with_refetch(finding, FROM_BACKUP));
        }
        let is_repeat = matches!(fault, LogDamage::Offset { found, .. } if is_within(*found));
        if is_repeat && segment.end() == offset && !self.is_recovered(segment, next) {
            let text = format!("{text}. Consumers skip the offsets that come again");
            return Some(about(Note, Code::DamagedBatch, &path, &text));
        }
        if self.is_recovered(segment, next) {
            let text = format!("{text}. Kafka cuts the log there");
            let drops_more = next.is_some_and(|next| !self.is_clean || next.base > offset);
            let has_later = segment.end() > offset.saturating_add(1) && self.reached() == 0;
            if !drops_more && !has_later && offset >= self.reached() {
                let text = format!("{text}. No checkpoint lies behind that offset");
                return Some(about(Note, Code::CutAtStart, &path, &text));
            }
            let finding = loss(self.place.replica, Code::CutAtStart, &path, &text);
            let finding = match fault {
                // To Kafka, the file merely ends there.
                LogDamage::Torn { .. } | LogDamage::Trailing(_) => finding,
                _ => finding.logs("Found invalid messages in log segment"),
            };
            let remedy = "Copy the partition before the start, since Kafka removes the rest.";
            return Some(match finding.remedy {
                Some(_) => finding,
                None => finding
                    .remedy(remedy)
                    .command(shell::copy_aside(self.directory(), self.place.name)),
            });
        }
        self.trusted(segment, next, fault, &text)
    }

    /// Judges damage in a segment that Kafka does not check at the start.
    fn trusted(
        &self,
        segment: &Segment,
        next: Option<&Segment>,
        fault: &LogDamage,
        text: &str,
    ) -> Option<Finding> {
        let (path, rest) = (self.path(&segment.name), &segment.batches.rest);
        let copy = shell::copy_aside(self.directory(), &self.entry(&segment.name));
        // After a kill, Kafka reads the log from its latest snapshot of the producers on.
        let from = self.place.files.reached.unwrap_or(0);
        if !self.is_clean && segment.batches.throws() && next.is_some_and(|next| next.base > from) {
            let text = format!("{text}. A broker stops when it looks for the producers there");
            let index = self.entry(&segment_file(segment.base, "index"));
            let finding = about(Fails, Code::DamagedBatch, &path, &text)
                .logs("smaller than minimum record overhead")
                .remedy(
                    "Copy the segment, and move its index away. Kafka then cuts it at the damage.",
                );
            return Some(finding.command(format!(
                "{copy} && {}",
                shell::move_aside(self.directory(), &index)
            )));
        }
        let tail = segment.by_index.as_ref().filter(|_| next.is_none());
        if let Some(tail) = tail.filter(|tail| tail.rest.is_some() && rest.is_some()) {
            let mut finding = partitions::torn_tail(self.directory(), &path);
            if tail.throws() {
                let text = format!("{text}. After a clean shutdown, a broker stops on that");
                finding.text = about(Fails, finding.code, &path, &text).text;
                finding = finding.fails().logs("smaller than minimum record overhead");
            }
            let aside = shell::move_aside_if_there(self.directory(), CLEAN_SHUTDOWN);
            return Some(finding.command(format!("{copy} && {aside}")));
        }
        // Consumers step over bytes that are too few for the length of a batch.
        let is_harmless = matches!(fault, LogDamage::Trailing(..12));
        let is_deleted = self
            .checkpointed
            .log_start
            .is_some_and(|start| segment.end() <= start);
        (!is_harmless && !is_deleted).then(|| self.unreadable(&path, text))
    }

    fn unreadable(&self, path: &str, text: &str) -> Finding {
        let text = format!("{text}. The node starts, but consumers cannot read on from there");
        let finding = about(Harm, Code::DamagedBatch, path, &text);
        self.with_refetch(
            finding,
            "Bring the segment back from a backup, or let consumers seek past the batch.",
        )
    }

    /// Adds the remedy for damage that Kafka does not notice, and so does not mend.
    pub(super) fn with_refetch(&self, finding: Finding, otherwise: &str) -> Finding {
        match self.place.replica.map(|replica| replica.peers) {
            Some(others) if others.any_in_sync() => finding.remedy(peers::refetch(others)),
            _ => finding.remedy(otherwise),
        }
    }

    fn index(&self, segment: &Segment, next: Option<&Segment>) -> Option<Finding> {
        if self.start.is_running {
            return None;
        }
        let is_trusted = !self.is_recovered(segment, next);
        let found = segment.by_index.as_ref();
        let misleads = is_trusted && next.is_none();
        let throws = found.is_none_or(Walk::throws) && !segment.batches.throws();
        let end = found.and_then(|walk| walk.end).unwrap_or(segment.base);
        let (suffix, consequence, effect) = match segment.wrong_index {
            _ if segment.aborts == Check::Throws => ("txnindex", Fails, "A broker stops"),
            _ if misleads && throws => ("index", Fails, "A broker stops"),
            _ if misleads && end < segment.end() => (
                "index",
                Harm,
                "Kafka takes the segment for empty, and gives its offsets to new records",
            ),
            Some("index") if is_trusted => (
                "index",
                Harm,
                "Consumers that begin at some offsets get wrong records or errors",
            ),
            Some(suffix) if is_trusted => {
                (suffix, Note, "Searches by time and retention may go wrong")
            }
            _ => return None,
        };
        let name = segment_file(segment.base, suffix);
        let text = format!("does not fit its segment. {effect}");
        let finding = about(consequence, Code::WrongIndex, &self.path(&name), &text);
        Some(self.with_rebuild(finding, &[segment], suffix))
    }

    /// Adds the remedy that moves an index of some segments away. Kafka builds all indexes of a
    /// segment that lacks the one of the offsets (`LogLoader.loadSegmentFiles`).
    pub(super) fn with_rebuild(
        &self,
        finding: Finding,
        segments: &[&Segment],
        suffix: &str,
    ) -> Finding {
        let mut commands = Vec::new();
        for segment in segments {
            let aside = |suffix| {
                let name = segment_file(segment.base, suffix);
                shell::move_aside(self.directory(), &self.entry(&name))
            };
            commands.push(shell::copy_aside(
                self.directory(),
                &self.entry(&segment.name),
            ));
            commands.push(aside(suffix));
            commands.extend((suffix != "index" && segment.has_index).then(|| aside("index")));
        }
        let remedy = "Move the index away, and Kafka builds it again. It would cut the segment at a \
                      damaged batch, so keep a copy.";
        finding.remedy(remedy).command(commands.join(" && "))
    }
}
