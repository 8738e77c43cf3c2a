//! The metadata log (`KafkaRaftLog`, `FileQuorumStateStore`, `MetadataLoader`).

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::{self, Degraded, Fails, Note, Unknown};
use krabka_format_formatter::diagnostics::{Detail, Finding, Problem, Remedy, Target, problems};
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::layout::{METADATA_PARTITION, QUORUM_STATE};
use krabka_format_formatter::partition_name::PartitionState;

use super::files::{self, Place};
use super::{Start, directories, emptied_metadata, fresh_log, newer, voters};
use crate::metadata_log::verdict::State;
use crate::node::{Cut, LoadedLog, Misfit, segment_file};
use crate::remedy::{metadata_log as remedy, peers};

problems! {
    not_read(why: Detail<'_>) => FilesNotRead, "was not read: {why}";
    election_damaged() => QuorumState, "is damaged, so the node stops";
    transaction_index_damaged() => WrongIndex, "is damaged, so the node stops",
        logs "Unexpected aborted transaction version";
    snapshot_missing(begin: i64) => SnapshotMissing,
        "begins at offset {begin}, and no snapshot has the records before it. The node stops",
        logs "Inconsistent snapshot state";
    snapshot_corrupt(fault: &str) => SnapshotDamaged,
        "is the latest snapshot, and is damaged: {fault}. The node stops, or never serves",
        logs "Record is corrupt";
    snapshot_unusable(fault: &str) => SnapshotDamaged,
        "is the latest snapshot, and is damaged: {fault}. The node stops, or never serves";
    snapshot_is_a_directory() => SnapshotDamaged,
        "is the latest snapshot, and is damaged: it is not a file. The node stops, or never serves",
        logs "Is a directory";
    snapshot_tolerated(fault: &str) => SnapshotDamaged,
        "is the latest snapshot, and is damaged: {fault}. Kafka loads it anyway";
    batch_before_its_segment(due: i64, found: i64, magic: i8) => RecordConflict,
        "cannot be loaded: the batch at offset {due} has base offset {found} and magic {magic}. \
         The node stops",
        logs "Split operation is only permitted";
    batch_misfits(due: i64, found: i64, magic: i8) => RecordConflict,
        "cannot be loaded: the batch at offset {due} has base offset {found} and magic {magic}. \
         The node stops";
    controller_cannot_replay(offset: i64, conflict: &str, gap: &str) => RecordConflict,
        "cannot be replayed: the record at offset {offset} is inconsistent: {conflict}{gap}. A \
         controller stops",
        logs "Encountered fatal fault";
    broker_cannot_replay(offset: i64, conflict: &str, gap: &str) => RecordConflict,
        "cannot be replayed: the record at offset {offset} is inconsistent: {conflict}{gap}. The \
         broker's metadata stays wrong",
        logs "Encountered metadata loading fault";
    offsets_missing(first: i64, last: i64) => MetadataLogGap,
        "lacks the records at offsets {first} to {last}";
    gap_at_the_end(end: i64) => MetadataLogGap,
        "has no records, and the log before it ends at offset {end}. The node hangs, without an error",
        logs "Reading KRaft snapshot and log as part of the initialization";
    end_hidden_and_fetched(end: i64) => SegmentsOverlap,
        "has no records, but the log before it extends to offset {end}. The node uses the file \
         name as the log end offset, and fetches the rest again";
    end_hidden_and_dropped(end: i64) => SegmentsOverlap,
        "has no records, but the log before it extends to offset {end}. The node uses the file \
         name as the log end offset, and drops the records after the snapshot";
    end_hidden_for_good(end: i64) => SegmentsOverlap,
        "has no records, but the log before it extends to offset {end}. The node uses the file \
         name as the log end offset, and never serves";
    end_lost(first: i64, last: i64) => MetadataLogCut,
        "has lost its records from offset {first} to {last}";
    segments_lost(first: i64) => MetadataLogCut,
        "has lost its last segment, and with it any records from offset {first} on";
    truncated_at_damage(offset: i64) => MetadataLogCut,
        "is damaged at offset {offset}. Kafka drops all later records of the log",
        logs "Corruption found in segment";
    cut_without_loss(offset: i64) => MetadataLogCut,
        "is damaged at offset {offset}. Kafka drops all later records of the log. None of the \
         readable ones makes a lasting change",
        logs "Corruption found in segment";
    cut_with_loss(offset: i64, changes: u64) => MetadataLogCut,
        "is damaged at offset {offset}. Kafka drops all later records of the log. The only voter \
         loses {changes} changes to topics, settings or users",
        logs "Corruption found in segment";
}

pub(super) fn judge(start: &Start<'_>, log: &LoadedLog) -> Vec<Finding> {
    let mut findings = files::judge(start, &Place::of_metadata_log(start, &log.files));
    findings.extend(election(start, log));
    findings.extend(voters::judge(start, log));
    findings.extend(log.wrong_transactions.iter().map(|base| {
        let index = start.in_log(&segment_file(*base, "txnindex"));
        Fails
            .at(&index.path(), transaction_index_damaged())
            .with(remedy::drop_transaction_index(index))
    }));
    findings.extend(directories::obstacles(start, 0, &log.obstacles));
    if !log.obstacles.hide_something() {
        // This is a finding of its own, so that accepting it hides no damage.
        if let Some(file) = &log.records.newer {
            findings.push(newer::records(&file.path, &file.why));
        }
        findings.extend(Loading { start, log }.first_fault());
    }
    findings
}

fn election(start: &Start<'_>, log: &LoadedLog) -> Option<Finding> {
    let Some(Err(refusal)) = log.quorum_state else {
        return None;
    };
    let file = start.in_log(QUORUM_STATE);
    let path = &file.path();
    let problem = election_damaged().refused_with(refusal);
    if refusal.is_newer {
        let stops = |problem: Problem| Fails.at(path, problem.stopping_the_node());
        return Some(newer::file(start, path, problem, stops));
    }
    let finding = Fails.at(path, problem);
    Some(finding.with(if start.is_alone_with_its_log() {
        remedy::drop_election(file)
    } else {
        peers::forget_vote()
    }))
}

/// A node that loads its snapshot and its segments.
struct Loading<'a> {
    start: &'a Start<'a>,
    log: &'a LoadedLog,
}

impl Loading<'_> {
    /// Returns the fault that the node meets first. Later ones often have the same cause.
    fn first_fault(&self) -> Option<Finding> {
        let records = &self.log.records;
        if let Err(cause) = records.replay.image() {
            return Some(Unknown.of(Problem::of_error(Code::StateTooLarge, &cause)));
        }
        if let Some(file) = &records.not_known {
            return Some(Unknown.at(&file.path, not_read(&file.why)));
        }
        let rules = [
            Self::misfit,
            Self::beginning,
            Self::snapshot,
            Self::gap_at_the_end,
            Self::hidden_end,
            Self::replay,
            Self::cut,
            Self::lost_end,
        ];
        rules.into_iter().find_map(|rule| rule(self))
    }

    fn path(&self, name: &str) -> alloc::string::String {
        join(&self.log.path, name)
    }

    /// Judges a batch with a wrong offset or magic. No snapshot helps: Kafka reads every segment.
    fn misfit(&self) -> Option<Finding> {
        let misfit = self.log.records.misfit.as_ref()?;
        let Misfit {
            due, found, magic, ..
        } = *misfit;
        let problem = if misfit.is_early {
            batch_before_its_segment(due, found, magic)
        } else {
            batch_misfits(due, found, magic)
        };
        Some(Fails.at(&misfit.path, problem).with(fresh_log(self.start)))
    }

    /// Judges a log whose first records neither a segment nor a snapshot has (`recoverSnapshots`).
    fn beginning(&self) -> Option<Finding> {
        let problem = || snapshot_missing(self.log.start());
        (self.log.lacks_beginning()).then(|| {
            Fails
                .at(&self.log.path, problem())
                .with(fresh_log(self.start))
        })
    }

    /// Kafka checks neither header nor footer of a snapshot. It stops on a batch that it cannot read,
    /// and never serves without a `metadata.version`.
    fn snapshot(&self) -> Option<Finding> {
        let (file, latest) = (self.log.snapshot.as_ref()?, self.log.snapshots.last()?);
        let path = &self.path(&latest.name);
        let State::Damaged(found) = &file.state else {
            let finding = Fails.at(path, snapshot_is_a_directory());
            return file.is_refused.then(|| finding.with(self.earlier_state()));
        };
        let is_torn = matches!(
            found.code,
            Code::TornBatch | Code::TrailingBytes | Code::NoBatchFollows
        );
        let is_empty = latest.end.offset > 0 && !self.log.records.has_metadata_version();
        let finding = match found.code {
            _ if !file.is_refused && !is_torn && !is_empty => {
                Note.at(path, snapshot_tolerated(&found.text))
            }
            Code::Checksum => Fails.at(path, snapshot_corrupt(&found.text)),
            _ => Fails.at(path, snapshot_unusable(&found.text)),
        };
        Some(finding.with(self.earlier_state()))
    }

    /// Returns the remedy for a latest snapshot that is useless. The snapshot before it, or none, leads
    /// to the same state if the segments have all records in between.
    fn earlier_state(&self) -> Remedy {
        let (log, mut snapshots) = (self.log, self.log.snapshots.iter().rev());
        let Some(latest) = snapshots.next() else {
            return fresh_log(self.start);
        };
        let from = snapshots.next().map_or(0, |earlier| earlier.end.offset);
        let is_covered = log.start() <= from
            && log.gap_after(from).is_none()
            && log.records.end >= latest.end.offset.max(1);
        if is_covered {
            remedy::drop_latest_snapshot(self.start.in_log(&latest.name))
        } else {
            fresh_log(self.start)
        }
    }

    /// Looks for a gap that no batch follows. `KRaftControlRecordStateMachine` reads it for ever.
    fn gap_at_the_end(&self) -> Option<Finding> {
        let (start, log, end) = (self.start, self.log, self.log.records.end);
        let mut gaps = log.records.gaps.iter().rev();
        let last = gaps
            .next()
            .filter(|gap| gap.end == end && end > log.snapshot_end())?;
        // Several empty segments make one gap.
        let first = gaps.fold(
            last.start,
            |first, gap| if gap.end == first { gap.start } else { first },
        );
        let finding = Fails.at(
            &self.path(log.files.segments.get(&end)?),
            gap_at_the_end(first),
        );
        if !start.is_alone_with_its_log() {
            return Some(finding.with(fresh_log(start)));
        }
        let empty = log.files.segments.range(first.saturating_add(1)..);
        Some(finding.with(remedy::close_the_gap(
            empty.map(|(_, name)| start.in_log(name)),
        )))
    }

    /// Looks for an empty last segment within the records before it. Kafka takes its name for the end.
    fn hidden_end(&self) -> Option<Finding> {
        let end = self.log.records.hidden_to?;
        let (base, name) = self.log.files.segments.last_key_value()?;
        let path = &self.path(name);
        let finding = if !self.start.is_only_voter() {
            Note.at(path, end_hidden_and_fetched(end))
        } else if self.log.snapshot_end() > *base {
            Degraded.at(path, end_hidden_and_dropped(end))
        } else {
            Fails.at(path, end_hidden_for_good(end))
        };
        Some(finding.with(remedy::drop_empty_segment(self.start.in_log(name))))
    }

    /// Judges the records after the snapshot. Kafka steps over a gap, and fails only if a later record
    /// needs one in it. A broker then goes on with the metadata that it has (`MetadataLoader`).
    fn replay(&self) -> Option<Finding> {
        let from = self.log.snapshot_end();
        let gap = self.log.gap_after(from);
        let gap = gap.map(|gap| offsets_missing(gap.start.max(from), gap.end.saturating_sub(1)));
        // A record may depend on an earlier one of an unknown type.
        let rejected = self.log.records.rejected.as_ref();
        let Some(record) = rejected.filter(|_| self.log.records.newer.is_none()) else {
            let finding = Degraded.at(&self.log.path, gap?.going_on_without_them());
            return Some(finding.with(fresh_log(self.start)));
        };
        let gap = gap
            .map(|gap| format!(". The log {}", gap.text()))
            .unwrap_or_default();
        let (path, offset, conflict) = (&record.path, record.offset, &record.conflict);
        let finding = if self.start.is_observer() {
            Degraded.at(path, broker_cannot_replay(offset, conflict, &gap))
        } else {
            Fails.at(path, controller_cannot_replay(offset, conflict, &gap))
        };
        Some(finding.with(self.earlier_state()))
    }

    /// Judges the first damaged batch. Kafka recovers this log at every start, and cuts it there.
    fn cut(&self) -> Option<Finding> {
        let (start, segments) = (self.start, &self.log.files.segments);
        let cut = self.log.records.cut.as_ref()?;
        // A running node may be writing that batch.
        if start.is_running && segments.keys().last() == Some(&cut.segment) {
            return None;
        }
        let path = &self.path(segments.get(&cut.segment)?);
        let (finding, remedy) = if cut.lost == 0 {
            let problem = cut_without_loss(cut.offset);
            if self.drops_records(cut) {
                (
                    self.of_unseen_records().at(path, problem),
                    self.after_the_others(),
                )
            } else {
                (Note.at(path, problem), None)
            }
        } else if start.is_only_voter() {
            let log = Target::new(start.path(0), METADATA_PARTITION);
            let finding = Degraded.at(path, cut_with_loss(cut.offset, cut.lost));
            (finding, Some(remedy::save_the_log(log)))
        } else {
            let problem = truncated_at_damage(cut.offset).fetched_from_the_leader();
            (
                self.of_unseen_records().at(path, problem),
                self.after_the_others(),
            )
        };
        Some(finding.with(self.without_covered_segments(cut).or(remedy)))
    }

    /// Returns whether the log has had records behind the cut that no snapshot has. The torn batch that
    /// a kill leaves was never committed, and no snapshot of the producers lies behind it.
    fn drops_records(&self, cut: &Cut) -> bool {
        let end = cut.read_to.max(self.log.files.reached.unwrap_or(0));
        end > cut.offset.max(self.log.snapshot_end())
    }

    /// Returns what lost records mean if their content, or who else has them, is not seen. A node
    /// without a vote only had a copy, and fetches it again.
    fn of_unseen_records(&self) -> Consequence {
        let start = self.start;
        if start.is_observer() {
            return Note;
        }
        // The last few records may all be such as the node writes again. A whole log hardly is, and a
        // partition that the rest does not know shows what was lost.
        let names = start.loaded().flat_map(|on| on.disk.directories());
        let mut live =
            names.filter_map(|(_, name)| name.filter(|it| it.state == PartitionState::Live));
        let is_loss = start.is_only_voter()
            && (!self.log.records.has_batches
                || live.any(|it| start.replica(it.topic, it.partition).is_none()));
        start.for_a_start(if is_loss { Degraded } else { Unknown })
    }

    /// Returns the remedy for damage in a segment whose records the snapshot has.
    fn without_covered_segments(&self, cut: &Cut) -> Option<Remedy> {
        let mut bases = self.log.files.segments.keys().copied();
        let kept = bases.clone().find(|base| *base > cut.segment);
        let kept = kept.filter(|kept| *kept <= self.log.snapshot_end())?;
        let covered = bases.by_ref().take_while(|base| *base < kept);
        let covered = covered.map(|base| self.start.in_log(&segment_file(base, "log")));
        Some(remedy::drop_covered_segments(covered))
    }

    /// Judges a log that has been longer: it ends before its snapshot of the producers, or only the
    /// indexes are left of its last segment.
    fn lost_end(&self) -> Option<Finding> {
        let (start, log, files) = (self.start, self.log, &self.log.files);
        let end = log.records.end.max(log.snapshot_end());
        let is_emptied = files.orphans.last() > files.segments.keys().last()
            && (files.segments.is_empty() || files.orphans.last() >= Some(&log.records.end));
        let problem = match files.reached {
            _ if start.is_running => return None,
            Some(reached) if reached > end => end_lost(end, reached.saturating_sub(1)),
            _ if is_emptied => segments_lost(end),
            _ => emptied_metadata::problem(start, log)?,
        };
        if !start.is_only_voter() {
            let finding = self
                .of_unseen_records()
                .at(&log.path, problem.fetched_from_the_leader());
            return Some(finding.with(self.after_the_others()));
        }
        let finding = self
            .of_unseen_records()
            .at(&log.path, problem.going_on_without_them());
        Some(finding.with(remedy::from_backup()))
    }

    /// With its shorter log, a voter could help to elect one that lacks committed records.
    fn after_the_others(&self) -> Option<Remedy> {
        (!self.start.is_alone_with_its_log()).then(peers::start_last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::NodeOnDisk;
    use crate::startup::testing::{ALONE, ONE_OF_THREE, node_with, start};
    use krabka_format_formatter::diagnostics::Action;

    fn judged(node: &NodeOnDisk, voters: &[i32]) -> (Code, Consequence, Vec<Action>) {
        let start = start(node, voters);
        let findings = judge(&start, start.log.unwrap());
        let [finding] = &findings[..] else {
            panic!("{findings:?}");
        };
        let actions = finding.remedy().map_or(&[][..], Remedy::actions);
        (finding.code(), finding.consequence(), actions.into())
    }

    /// The state `metadata-empty-segment-beyond`: a real node hangs, and starts without the file.
    #[test]
    fn an_empty_segment_after_a_gap_stops_every_node() {
        let node = node_with(&[0, 99], |log| {
            log.records.gaps.push(30..99);
            log.records.end = 99;
        });
        let segment = Target::new("d1", "__cluster_metadata-0/00000000000000000099.log");
        let moved = [Action::MoveAside(segment)].into();
        assert_eq!(judged(&node, ALONE), (Code::MetadataLogGap, Fails, moved));
        // Another voter may have counted on the records of the gap.
        assert_eq!(
            judged(&node, ONE_OF_THREE),
            (Code::MetadataLogGap, Fails, Vec::new())
        );
    }

    #[test]
    fn a_log_needs_a_snapshot_of_its_beginning() {
        let node = node_with(&[30], |log| log.records.end = 40);
        assert_eq!(
            judged(&node, ALONE),
            (Code::SnapshotMissing, Fails, Vec::new())
        );
    }

    #[test]
    fn only_a_sole_voter_loses_the_records_behind_a_cut() {
        let node = node_with(&[0], |log| {
            log.records.cut = Some(Cut {
                segment: 0,
                offset: 5,
                lost: 2,
                read_to: 7,
                is_torn: false,
            });
        });
        assert_eq!(judged(&node, ALONE).1, Degraded);
        assert_eq!(
            judged(&node, ONE_OF_THREE),
            (Code::MetadataLogCut, Note, Vec::new())
        );
    }
}
