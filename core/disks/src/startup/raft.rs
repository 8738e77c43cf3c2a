//! Checks that Kafka can load the metadata log: `quorum-state`, the latest snapshot and the
//! segments (`KafkaRaftLog`, `FileQuorumStateStore`, `MetadataLoader`).
//!
//! The same damage has different consequences by role. A sole voter has the only authoritative log,
//! an observer fetches it again, and one of several voters could affect an election.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    Degraded, Fails, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DoctorEffect, Remedy, Target, declare_rules,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, QUORUM_STATE};
use krabka_format_formatter::internal::partition_name::PartitionState;

use super::files::{self, LogFolder};
use super::{Startup, directories, emptied_metadata, newer_format, replace_log_remedy, voters};
use crate::diagnostics::Effects as _;
use crate::metadata_log::verdict::State;
use crate::node::{BadBatchHeader, LoadedLog, LogTruncation, segment_file};
use crate::remedy::{metadata_log as remedy, peers};

declare_rules! {
    fn not_read(why: Detail<'_>) {
        code: FilesNotRead,
        doctor: Unknown,
        message: "was not read: {why}",
    }

    fn election_damaged() {
        code: QuorumState,
        doctor: ByState,
        message: "is damaged, so the node stops",
    }

    fn transaction_index_damaged() {
        code: WrongIndex,
        doctor: Fails,
        message: "is damaged, so the node stops",
        logs: "Unexpected aborted transaction version",
    }

    fn snapshot_missing(begin: i64) {
        code: SnapshotMissing,
        doctor: Fails,
        message: "begins at offset {begin}, and no snapshot has the records before it. The node \
                  stops",
        logs: "Inconsistent snapshot state",
    }

    fn snapshot_corrupt(fault: &str) {
        code: SnapshotDamaged,
        doctor: Fails,
        message: "is the latest snapshot, and is damaged: {fault}. The node stops, or never serves",
        logs: "Record is corrupt",
        meaning: "Metadata records are missing: a snapshot is corrupt or missing, or the metadata \
                  log is truncated or has a gap.",
        advice: "Follow the finding's [steps](../guide/restore.md#a-lost-or-damaged-disk). If all \
                 nodes are stopped, [restore the cluster](../guide/restore.md).",
        also_explains: [SnapshotMissing, MetadataLogCut, MetadataLogGap],
    }

    fn snapshot_unusable(fault: &str) {
        code: SnapshotDamaged,
        doctor: Fails,
        message: "is the latest snapshot, and is damaged: {fault}. The node stops, or never serves",
    }

    fn snapshot_is_a_directory() {
        code: SnapshotDamaged,
        doctor: Fails,
        message: "is the latest snapshot, and is damaged: it is not a file. The node stops, or \
                  never serves",
        logs: "Is a directory",
    }

    fn snapshot_tolerated(fault: &str) {
        code: SnapshotDamaged,
        doctor: Note,
        message: "is the latest snapshot, and is damaged: {fault}. Kafka loads it anyway",
    }

    fn batch_before_its_segment(due: i64, found: i64, magic: i8) {
        code: RecordConflict,
        doctor: Fails,
        message: "cannot be loaded: the batch at offset {due} has base offset {found} and magic \
                  {magic}. The node stops",
        logs: "Split operation is only permitted",
        meaning: "With `--state`: a record [contradicts earlier \
                  records](dump.md#conflicting-records), and Kafka cannot replay it.",
        advice: "Run `dump --state` on the other controllers. Check that the snapshot and the \
                 segments are from the same node.",
    }

    fn batch_header_invalid(due: i64, found: i64, magic: i8) {
        code: RecordConflict,
        doctor: Fails,
        message: "cannot be loaded: the batch at offset {due} has base offset {found} and magic \
                  {magic}. The node stops",
    }

    fn controller_cannot_replay(offset: i64, conflict: &str, gap: &str) {
        code: RecordConflict,
        doctor: Fails,
        message: "cannot be replayed: the record at offset {offset} is inconsistent: \
                  {conflict}{gap}. A controller stops",
        logs: "Encountered fatal fault",
    }

    fn broker_cannot_replay(offset: i64, conflict: &str, gap: &str) {
        code: RecordConflict,
        doctor: Degraded,
        message: "cannot be replayed: the record at offset {offset} is inconsistent: \
                  {conflict}{gap}. The broker's metadata stays wrong",
        logs: "Encountered metadata loading fault",
    }

    fn offsets_missing(first: i64, last: i64) {
        code: MetadataLogGap,
        doctor: ByState,
        message: "lacks the records at offsets {first} to {last}",
    }

    fn gap_at_the_end(end: i64) {
        code: MetadataLogGap,
        doctor: Fails,
        message: "has no records, and the log before it ends at offset {end}. The node hangs, \
                  without an error",
        logs: "Reading KRaft snapshot and log as part of the initialization",
    }

    fn end_hidden_and_fetched(end: i64) {
        code: SegmentsOverlap,
        doctor: Note,
        message: "has no records, but the log before it extends to offset {end}. The node uses the \
                  file name as the log end offset, and fetches the rest again",
    }

    fn end_hidden_and_dropped(end: i64) {
        code: SegmentsOverlap,
        doctor: Degraded,
        message: "has no records, but the log before it extends to offset {end}. The node uses the \
                  file name as the log end offset, and drops the records after the snapshot",
    }

    fn end_hidden_for_good(end: i64) {
        code: SegmentsOverlap,
        doctor: Fails,
        message: "has no records, but the log before it extends to offset {end}. The node uses the \
                  file name as the log end offset, and never serves",
    }

    fn end_lost(first: i64, last: i64) {
        code: MetadataLogCut,
        doctor: ByState,
        message: "has lost its records from offset {first} to {last}",
    }

    fn segments_lost(first: i64) {
        code: MetadataLogCut,
        doctor: ByState,
        message: "has lost its last segment, and with it any records from offset {first} on",
    }

    fn truncated_at_damage(offset: i64) {
        code: MetadataLogCut,
        doctor: ByState,
        message: "is damaged at offset {offset}. Kafka drops all later records of the log",
        logs: "Corruption found in segment",
    }

    fn cut_without_loss(offset: i64) {
        code: MetadataLogCut,
        doctor: ByState,
        message: "is damaged at offset {offset}. Kafka drops all later records of the log. None of \
                  the readable ones makes a lasting change",
        logs: "Corruption found in segment",
    }

    fn cut_with_loss(offset: i64, changes: u64) {
        code: MetadataLogCut,
        doctor: Degraded,
        message: "is damaged at offset {offset}. Kafka drops all later records of the log. The \
                  only voter loses {changes} changes to topics, settings or users",
        logs: "Corruption found in segment",
    }
}

pub(super) fn check(startup: &Startup<'_>, log: &LoadedLog) -> Vec<Diagnostic> {
    let mut findings = files::check(startup, &LogFolder::for_metadata_log(startup, &log.files));
    findings.extend(check_quorum_state(startup, log));
    findings.extend(voters::check(startup, log));
    findings.extend(log.invalid_txn_indexes.iter().map(|base| {
        let index = startup.metadata_file(&segment_file(*base, "txnindex"));
        transaction_index_damaged()
            .at_path(&index.path())
            .with(remedy::drop_transaction_index(index))
    }));
    findings.extend(directories::check_access(startup, 0, &log.access_problems));
    if !log.access_problems.has_unread_files() {
        // Newer records are reported separately, so that ignoring their code hides no damage.
        if let Some(file) = &log.records.newer_file {
            findings.push(newer_format::records(&file.path, &file.why));
        }
        findings.extend(LogLoadChecker { startup, log }.first_error());
    }
    findings
}

fn check_quorum_state(startup: &Startup<'_>, log: &LoadedLog) -> Option<Diagnostic> {
    let Some(Err(refusal)) = log.quorum_state else {
        return None;
    };
    let file = startup.metadata_file(QUORUM_STATE);
    let path = &file.path();
    let problem = election_damaged().with_parser_exception(refusal);
    if refusal.is_newer {
        let stops =
            |problem: Diagnostic| problem.stopping_the_node().at_path(path).with_effect(Fails);
        return Some(newer_format::file(startup, path, problem, stops));
    }
    let finding = problem.at_path(path).with_effect(Fails);
    Some(finding.with(if startup.is_sole_voter_or_observer() {
        remedy::drop_quorum_state(file)
    } else {
        peers::forget_vote()
    }))
}

/// The checks for the snapshot and the segments.
struct LogLoadChecker<'a> {
    startup: &'a Startup<'a>,
    log: &'a LoadedLog,
}

impl LogLoadChecker<'_> {
    /// Returns the first error that the node would hit. Later errors often have the same cause.
    fn first_error(&self) -> Option<Diagnostic> {
        let records = &self.log.records;
        if let Err(cause) = records.replay.image() {
            return Some(Diagnostic::new(Code::StateTooLarge, cause).with_effect(Unknown));
        }
        if let Some(file) = &records.unread_file {
            return Some(not_read(&file.why).at_path(&file.path));
        }
        let rules = [
            Self::check_batch_headers,
            Self::check_beginning,
            Self::check_snapshot,
            Self::check_trailing_gap,
            Self::check_hidden_end,
            Self::check_replay,
            Self::check_truncation,
            Self::check_lost_end,
        ];
        rules.into_iter().find_map(|rule| rule(self))
    }

    fn path(&self, name: &str) -> alloc::string::String {
        join(&self.log.path, name)
    }

    /// Reports a batch with a wrong base offset or magic. A snapshot does not help, because Kafka
    /// reads every segment.
    fn check_batch_headers(&self) -> Option<Diagnostic> {
        let batch = self.log.records.bad_header.as_ref()?;
        let BadBatchHeader {
            expected_offset: due,
            actual_offset: found,
            magic,
            ..
        } = *batch;
        let problem = if batch.is_before_segment {
            batch_before_its_segment(due, found, magic)
        } else {
            batch_header_invalid(due, found, magic)
        };
        Some(
            problem
                .at_path(&batch.path)
                .with_effect(Fails)
                .with(replace_log_remedy(self.startup)),
        )
    }

    /// Reports a log whose first records are in neither a segment nor a snapshot
    /// (`recoverSnapshots`).
    fn check_beginning(&self) -> Option<Diagnostic> {
        let problem = || snapshot_missing(self.log.start());
        (self.log.lacks_beginning()).then(|| {
            problem()
                .at_path(&self.log.path)
                .with_effect(Fails)
                .with(replace_log_remedy(self.startup))
        })
    }

    /// Kafka checks neither header nor footer of a snapshot. It stops on a batch that it cannot
    /// read, and never serves without a `metadata.version`.
    fn check_snapshot(&self) -> Option<Diagnostic> {
        let file = self.log.snapshot.as_ref()?;
        let latest = self.log.snapshots.last()?;
        let path = &self.path(&latest.name);
        let State::Damaged(found) = &file.state else {
            let finding = snapshot_is_a_directory().at_path(path);
            return file
                .is_refused
                .then(|| finding.with(self.snapshot_remedy()));
        };
        let is_torn = matches!(
            found.code,
            Code::TornBatch | Code::TrailingBytes | Code::NoBatchFollows
        );
        let is_empty = latest.end.offset > 0 && !self.log.records.has_metadata_version();
        let finding = match found.code {
            _ if !file.is_refused && !is_torn && !is_empty => {
                snapshot_tolerated(&found.text).at_path(path)
            }
            Code::Checksum => snapshot_corrupt(&found.text).at_path(path),
            _ => snapshot_unusable(&found.text).at_path(path),
        };
        Some(finding.with(self.snapshot_remedy()))
    }

    /// Returns the remedy for an unusable latest snapshot. It can be moved aside if the segments
    /// have every record since the previous snapshot, or since offset 0.
    fn snapshot_remedy(&self) -> Remedy {
        let log = self.log;
        let mut snapshots = self.log.snapshots.iter().rev();
        let Some(latest) = snapshots.next() else {
            return replace_log_remedy(self.startup);
        };
        let from = snapshots.next().map_or(0, |earlier| earlier.end.offset);
        let is_covered = log.start() <= from
            && log.gap_after(from).is_none()
            && log.records.end >= latest.end.offset.max(1);
        if is_covered {
            remedy::drop_latest_snapshot(self.startup.metadata_file(&latest.name))
        } else {
            replace_log_remedy(self.startup)
        }
    }

    /// Reports a gap with no batch after it, on which `KRaftControlRecordStateMachine` loops
    /// forever.
    fn check_trailing_gap(&self) -> Option<Diagnostic> {
        let startup = self.startup;
        let log = self.log;
        let end = self.log.records.end;
        let mut gaps = log.records.gaps.iter().rev();
        let last = gaps
            .next()
            .filter(|gap| gap.end == end && end > log.snapshot_end())?;
        // Several empty segments make one gap.
        let first = gaps.fold(
            last.start,
            |first, gap| if gap.end == first { gap.start } else { first },
        );
        let finding = gap_at_the_end(first).at_path(&self.path(log.files.segments.get(&end)?));
        if !startup.is_sole_voter_or_observer() {
            return Some(finding.with(replace_log_remedy(startup)));
        }
        let empty = log.files.segments.range(first.saturating_add(1)..);
        Some(finding.with(remedy::close_the_gap(
            empty.map(|(_, name)| startup.metadata_file(name)),
        )))
    }

    /// Reports an empty last segment whose base offset lies inside the previous segment. Kafka
    /// takes that base offset as the log end offset.
    fn check_hidden_end(&self) -> Option<Diagnostic> {
        let end = self.log.records.hidden_end?;
        let (base, name) = self.log.files.segments.last_key_value()?;
        let path = &self.path(name);
        let finding = if !self.startup.is_only_voter() {
            end_hidden_and_fetched(end).at_path(path)
        } else if self.log.snapshot_end() > *base {
            end_hidden_and_dropped(end).at_path(path)
        } else {
            end_hidden_for_good(end).at_path(path)
        };
        Some(finding.with(remedy::drop_empty_segment(self.startup.metadata_file(name))))
    }

    /// Checks the records after the snapshot. Kafka skips a gap, and fails only if a later record
    /// depends on a missing one. A broker then continues with the metadata that it has
    /// (`MetadataLoader`).
    fn check_replay(&self) -> Option<Diagnostic> {
        let from = self.log.snapshot_end();
        let gap = self.log.gap_after(from);
        let gap = gap.map(|gap| offsets_missing(gap.start.max(from), gap.end.saturating_sub(1)));
        // A record may depend on an earlier one of an unknown type.
        let rejected = self.log.records.rejected.as_ref();
        let Some(record) = rejected.filter(|_| self.log.records.newer_file.is_none()) else {
            let finding = gap?
                .continuing_without_records()
                .at_path(&self.log.path)
                .with_effect(Degraded);
            return Some(finding.with(replace_log_remedy(self.startup)));
        };
        let gap = gap.map_or_default(|gap| format!(". The log {}", gap.text()));
        let path = &record.path;
        let offset = record.offset;
        let conflict = &record.conflict;
        let finding = if self.startup.is_observer() {
            broker_cannot_replay(offset, conflict, &gap).at_path(path)
        } else {
            controller_cannot_replay(offset, conflict, &gap).at_path(path)
        };
        Some(finding.with(self.snapshot_remedy()))
    }

    /// Reports the first damaged batch. Kafka recovers the metadata log at every start, and
    /// truncates it at that batch.
    fn check_truncation(&self) -> Option<Diagnostic> {
        let startup = self.startup;
        let segments = &self.log.files.segments;
        let cut = self.log.records.truncation.as_ref()?;
        // A running node may be writing that batch.
        if startup.is_running && segments.keys().last() == Some(&cut.segment_base) {
            return None;
        }
        let path = &self.path(segments.get(&cut.segment_base)?);
        let (finding, remedy) = if cut.lost_records == 0 {
            let problem = cut_without_loss(cut.offset);
            if self.drops_records(cut) {
                let for_voter = (!startup.is_observer()).then(remedy::keep_the_damaged_log);
                (
                    problem.at_path(path).with_effect(self.loss_consequence()),
                    self.start_last_remedy().or(for_voter),
                )
            } else {
                (problem.at_path(path).with_effect(Note), None)
            }
        } else if startup.is_only_voter() {
            let log = Target::new(startup.path(0), METADATA_PARTITION);
            let finding = cut_with_loss(cut.offset, cut.lost_records).at_path(path);
            (finding, Some(remedy::save_the_log(log)))
        } else {
            let problem = truncated_at_damage(cut.offset).fetched_from_the_leader();
            (
                problem.at_path(path).with_effect(self.loss_consequence()),
                self.start_last_remedy(),
            )
        };
        Some(finding.with(self.covered_segments_remedy(cut).or(remedy)))
    }

    /// Returns whether the truncation drops records that no snapshot has. The torn batch after a
    /// kill does not count: it was never committed, and no producer snapshot lies beyond it.
    fn drops_records(&self, cut: &LogTruncation) -> bool {
        let end = cut
            .valid_end
            .max(self.log.files.producer_snapshot_offset.unwrap_or(0));
        end > cut.offset.max(self.log.snapshot_end())
    }

    /// Returns the consequence of losing records if their content, or their other copies, cannot be
    /// inspected. An observer only had a copy, and fetches it again.
    fn loss_consequence(&self) -> DoctorEffect {
        let startup = self.startup;
        if startup.is_observer() {
            return Note;
        }
        // The last few records may all be routine ones that the node writes again. The loss is
        // certain only if no batch is left, or if a partition on disk is unknown to the remaining
        // log.
        let names = startup
            .data_dirs()
            .flat_map(|log_dir| log_dir.disk.directories());
        let mut live =
            names.filter_map(|(_, name)| name.filter(|name| name.state == PartitionState::Live));
        let is_loss = startup.is_only_voter()
            && (!self.log.records.has_batches
                || live.any(|name| startup.replica(name.topic, name.partition).is_none()));
        startup.unless_comparing_nodes(if is_loss { Degraded } else { Unknown })
    }

    /// Returns the remedy for damage in a segment whose records the snapshot has.
    fn covered_segments_remedy(&self, cut: &LogTruncation) -> Option<Remedy> {
        let mut bases = self.log.files.segments.keys().copied();
        let kept = bases.clone().find(|base| *base > cut.segment_base);
        let kept = kept.filter(|kept| *kept <= self.log.snapshot_end())?;
        let covered = bases.by_ref().take_while(|base| *base < kept);
        let covered = covered.map(|base| self.startup.metadata_file(&segment_file(base, "log")));
        Some(remedy::drop_covered_segments(covered))
    }

    /// Reports a log that used to be longer: it ends before its producer snapshot, only the indexes
    /// of its last segment are left, or that segment was emptied.
    fn check_lost_end(&self) -> Option<Diagnostic> {
        let startup = self.startup;
        let log = self.log;
        let files = &self.log.files;
        let end = log.records.end.max(log.snapshot_end());
        let is_emptied = files.orphaned_indexes.last() > files.segments.keys().last()
            && (files.segments.is_empty()
                || files.orphaned_indexes.last() >= Some(&log.records.end));
        let problem = match files.producer_snapshot_offset {
            _ if startup.is_running => return None,
            Some(reached) if reached > end => end_lost(end, reached.saturating_sub(1)),
            _ if is_emptied => segments_lost(end),
            _ => emptied_metadata::problem(startup, log)?,
        };
        if !startup.is_only_voter() {
            let finding = problem
                .fetched_from_the_leader()
                .at_path(&log.path)
                .with_effect(self.loss_consequence());
            return Some(finding.with(self.start_last_remedy()));
        }
        let finding = problem
            .continuing_without_records()
            .at_path(&log.path)
            .with_effect(self.loss_consequence());
        Some(finding.with(remedy::from_backup()))
    }

    /// A voter with a shortened log must start last, or it could help elect a leader that lacks
    /// committed records.
    fn start_last_remedy(&self) -> Option<Remedy> {
        (!self.startup.is_sole_voter_or_observer()).then(peers::start_last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::NodeOnDisk;
    use crate::startup::testing::{ONE_OF_THREE, SOLE_VOTER, node_with, startup};
    use krabka_format_formatter::internal::diagnostics::Action;

    fn only_finding(node: &NodeOnDisk, voters: &[i32]) -> (Code, DoctorEffect, Vec<Action>) {
        let startup = startup(node, voters);
        let findings = check(&startup, startup.log.unwrap());
        let [finding] = &findings[..] else {
            panic!("{findings:?}");
        };
        let actions = finding.remedy().map_or(&[][..], Remedy::actions);
        (finding.code(), finding.doctor_effect(), actions.into())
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
        assert_eq!(
            only_finding(&node, SOLE_VOTER),
            (Code::MetadataLogGap, Fails, moved)
        );
        // Another voter may have counted on the records of the gap.
        assert_eq!(
            only_finding(&node, ONE_OF_THREE),
            (Code::MetadataLogGap, Fails, Vec::new())
        );
    }

    #[test]
    fn a_log_needs_a_snapshot_of_its_beginning() {
        let node = node_with(&[30], |log| log.records.end = 40);
        assert_eq!(
            only_finding(&node, SOLE_VOTER),
            (Code::SnapshotMissing, Fails, Vec::new())
        );
    }

    #[test]
    fn only_a_sole_voter_loses_truncated_records() {
        let node = node_with(&[0], |log| {
            log.records.truncation = Some(LogTruncation {
                segment_base: 0,
                offset: 5,
                lost_records: 2,
                valid_end: 7,
                is_torn: false,
            });
        });
        assert_eq!(only_finding(&node, SOLE_VOTER).1, Degraded);
        assert_eq!(
            only_finding(&node, ONE_OF_THREE),
            (Code::MetadataLogCut, Note, Vec::new())
        );
    }
}
