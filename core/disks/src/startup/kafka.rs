//! Runs the rules for an Apache Kafka node, in start-up order.
//!
//! The caller creates the checker, passes it each log directory and partition, and then runs the
//! final checks. Partitions are read one at a time, so their files need not all be in memory.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, Note};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, placement};
use krabka_format_formatter::internal::log_directories::State;
use krabka_format_formatter::internal::partition_name::PartitionState;

use super::cloned_disks::{self, ClonedDisk};
use super::disk_rules::{DiskRules, RuleOutcome};
use super::dropped_disks::DroppedDisks;
use super::files::{self, LogFolder};
use super::leader_epochs::LeaderEpochs;
use super::removed_controllers;
use super::replica_inventory::{self, ReplicaInventory};
use super::segments::PartitionLog;
use super::stale_disks::StaleDisks;
use super::start_offsets::{self, StartOffsets};
use super::{
    EmitFinding, LoadedReplica, LogDir, PartitionDirectory, Startup, cleaner, controller,
    directories, directory_identity, failed_recovery, gaps, release, restored, settings, strays,
    unclean_stop,
};
use crate::node::search::Search;
use crate::node::{CheckpointedOffsets, PartitionFacts, PartitionFiles};

/// The state of the checks for one node.
pub(crate) struct KafkaChecker<'a> {
    startup: &'a Startup<'a>,
    /// The codes that the user ignores. Such a finding must not hide another one.
    accepted: &'a [Code],
    search: Option<&'a Search<'a>>,
    inventory: ReplicaInventory<'a>,
    start_offsets: StartOffsets<'a>,
    leader_epochs: LeaderEpochs<'a>,
    dropped_disks: DroppedDisks,
    stale_disks: StaleDisks,
    /// For each disk, the number of segments that a failed recovery would empty.
    segments_at_risk: BTreeMap<usize, u64>,
    /// True if the node may wait for a controller forever. It loads no partition until it has
    /// registered.
    may_never_register: bool,
    has_unread_partition: bool,
    /// The findings about partitions that exist on several disks. They are held back, because a
    /// remedy may move one of the copies aside.
    deferred: Vec<Diagnostic>,
}

impl<'a> KafkaChecker<'a> {
    /// Runs the checks that precede the partitions. With a `search`, duplicate partitions are later
    /// compared by content.
    pub(crate) fn begin(
        startup: &'a Startup<'a>,
        accepted: &'a [Code],
        search: Option<&'a Search<'a>>,
        emit: EmitFinding<'_>,
    ) -> Self {
        let mut findings: Vec<Diagnostic> =
            directories::check_running(startup).into_iter().collect();
        if placement::misplaced_log(startup.node).is_some() {
            findings.extend(placement::check(startup.node));
        } else {
            findings.extend(controller::check(startup));
        }
        if let Some(kafka) = startup.kafka {
            findings.extend(release::check(startup, kafka));
            findings.extend(settings::check(startup, kafka));
            findings.extend(removed_controllers::check(startup, kafka));
        } else {
            findings.extend(settings::check_for_readers(startup));
        }
        let lacks_log = |finding: &Diagnostic| finding.code() == Code::MetadataLogMissing;
        let may_never_register = findings.iter().any(lacks_log) && !startup.is_observer();
        findings.into_iter().for_each(emit);
        Self {
            startup,
            accepted,
            search,
            stale_disks: StaleDisks::default(),
            segments_at_risk: BTreeMap::new(),
            inventory: ReplicaInventory::new(startup, search),
            start_offsets: StartOffsets::new(startup),
            leader_epochs: LeaderEpochs::default(),
            dropped_disks: DroppedDisks::default(),
            may_never_register,
            has_unread_partition: false,
            deferred: Vec::new(),
        }
    }

    /// Lists the log directories whose entries must be checked. An unused directory with foreign
    /// files is skipped, because one finding covers all its entries.
    pub(crate) fn log_dirs_to_scan(&self) -> Vec<LogDir<'a>> {
        let is_foreign = |log_dir: &LogDir<'_>| {
            let facts = self.startup.node.directories.get(log_dir.number);
            facts.is_some_and(|facts| matches!(facts.state, State::Foreign { .. }))
        };
        let loaded = self.startup.data_dirs();
        loaded
            .filter(|log_dir| log_dir.disk.is_used() || !is_foreign(log_dir))
            .collect()
    }

    /// Checks the checkpoints of a directory.
    pub(crate) fn check_log_dir(&self, log_dir: LogDir<'_>, emit: EmitFinding<'_>) {
        let findings = directories::check_checkpoints(self.startup, log_dir)
            .chain(directories::check_start_offsets(log_dir));
        findings.for_each(|finding| emit(self.adjust_for_log_dir(log_dir, finding)));
    }

    /// Checks a directory whose name is not that of a partition.
    pub(crate) fn check_foreign_directory(
        &self,
        log_dir: LogDir<'_>,
        name: &str,
        emit: EmitFinding<'_>,
    ) {
        if let Some(finding) = directories::check_foreign_name(self.startup, log_dir, name) {
            emit(self.adjust_for_log_dir(log_dir, finding));
        }
    }

    /// Returns the offset from which a gap needs evidence of compaction in the batches, or `None`
    /// if gaps are not checked in this directory.
    pub(crate) fn gaps_from(
        &self,
        directory: PartitionDirectory<'a>,
        files: &PartitionFiles,
    ) -> Option<i64> {
        let is_checked = directory.parsed.state == PartitionState::Live && !self.startup.is_running;
        is_checked.then(|| {
            let checkpointed = self.inventory.checkpointed(self.startup, directory);
            let folder = LogFolder::new(self.startup, directory, files);
            gaps::assumed_compaction_end(self.startup, &folder, checkpointed.unwrap_or_default())
        })
    }

    /// Returns a lower bound for the offset from which Kafka recovers a log after a kill.
    pub(crate) fn recovery_point(&self, directory: PartitionDirectory<'a>) -> i64 {
        let checkpointed = self.inventory.checkpointed(self.startup, directory);
        checkpointed.and_then(|all| all.recovery_point).unwrap_or(0)
    }

    /// Checks a partition, and returns its state after loading. Returns `None` if part of it could
    /// not be read.
    pub(crate) fn check_partition(
        &mut self,
        directory: PartitionDirectory<'a>,
        facts: &PartitionFacts,
        emit: EmitFinding<'_>,
    ) -> Option<LoadedReplica> {
        let mut findings = Vec::new();
        let loaded = self.collect_partition_findings(directory, facts, &mut findings);
        let has_partition = |other: &LogDir<'_>| other.disk.listing.has(directory.name);
        let holders = || self.startup.log_dirs().filter(has_partition);
        let is_duplicated = holders().count() > 1;
        let is_offline =
            |other: &LogDir<'_>| directory_identity::is_offline(self.startup, other.number);
        for finding in findings {
            // Kafka sees no duplicate while either copy is offline, whichever was read first.
            let is_duplicate = finding.code() == Code::DuplicatePartition;
            let offline_copy = holders().find(is_offline).filter(|_| is_duplicate);
            let log_dir = offline_copy.unwrap_or(directory.log_dir);
            let finding = self.adjust_for_log_dir(log_dir, finding);
            if is_duplicated {
                self.deferred.push(finding);
            } else {
                emit(finding);
            }
        }
        loaded
    }

    fn collect_partition_findings(
        &mut self,
        directory: PartitionDirectory<'a>,
        facts: &PartitionFacts,
        findings: &mut Vec<Diagnostic>,
    ) -> Option<LoadedReplica> {
        let startup = self.startup;
        let state = directory.parsed.state;
        let folder = LogFolder::new(startup, directory, &facts.files);
        findings.extend(files::check(startup, &folder));
        let obstacles = &facts.access_problems;
        findings.extend(directories::check_access(startup, folder.disk, obstacles));
        if obstacles.has_unread_files() {
            self.has_unread_partition = true;
            self.inventory.add_unread(directory);
            return None;
        }
        if state == PartitionState::Stray {
            findings.push(strays::describe_renamed(
                startup,
                &folder,
                directory.parsed.topic,
                facts.end(),
            ));
        }
        let is_compared = folder.is_served && !startup.is_running;
        let inventory_finding =
            is_compared.then(|| self.inventory.add(startup, directory, &folder, facts.end()));
        let inventory_finding = inventory_finding.flatten();
        let becomes_stray = inventory_finding
            .as_ref()
            .is_some_and(|found| found.code() == Code::StrayPartition);
        let is_fault = |finding: &Diagnostic| finding.doctor_effect() != Note;
        let is_needed_stray = becomes_stray && inventory_finding.as_ref().is_some_and(is_fault);
        // Checkpoint entries belong to the live log, not to other directories of the partition.
        let is_live = state == PartitionState::Live && !becomes_stray;
        let checkpointed = self.inventory.checkpointed(startup, directory);
        let evidence = is_live.then(|| self.checkpoints_of_live_log(directory, &folder));
        let log = PartitionLog {
            startup,
            folder: &folder,
            segments: &facts.segments,
            checkpointed: evidence.unwrap_or_default(),
            is_clean: directory.log_dir.disk.was_shut_down_cleanly,
        };
        let at_risk = self.segments_at_risk.entry(folder.disk).or_default();
        *at_risk = at_risk.saturating_add(failed_recovery::segments_at_risk(&log));
        if is_needed_stray && state == PartitionState::Live {
            findings.extend(check_interrupted_copy(&log, checkpointed));
        }
        findings.extend(inventory_finding);
        if state == PartitionState::Future {
            self.inventory.truncate_future(directory, log.end().offset);
        }
        // A broker also loads the logs that it does not serve, so their fatal errors count too.
        let mut log_findings = log.check();
        let faults = log_findings.iter().filter(|finding| is_fault(finding));
        let faults: Vec<Code> = faults.map(Diagnostic::code).collect();
        // An emptied directory without a topic id would also count as a missing partition.
        if is_live && faults.contains(&Code::PartitionShort) {
            self.inventory.add_unread(directory);
        }
        log_findings.retain(|finding| is_live || finding.doctor_effect() == Fails);
        if is_live {
            findings.extend(self.check_live_log(directory, &folder, facts, faults.is_empty()));
        }
        findings.extend(most_severe(log_findings, self.accepted));
        Some(LoadedReplica {
            end: log.end(),
            faults,
            checkpointed: log.checkpointed,
        })
    }

    /// Runs the rules for a log that Kafka serves. `is_intact` is true if its segments have no error.
    fn check_live_log(
        &mut self,
        directory: PartitionDirectory<'a>,
        folder: &LogFolder<'_>,
        facts: &PartitionFacts,
        is_intact: bool,
    ) -> Vec<Diagnostic> {
        let startup = self.startup;
        let end = facts.end();
        self.start_offsets.add(startup, directory, folder, end);
        self.dropped_disks.add(startup, directory, folder, end);
        if end > 0 {
            self.stale_disks.add(startup, directory, folder);
        }
        let mut findings = Vec::from_iter(self.inventory.check_hard_link(folder, facts));
        // Look for an outdated directory only if the log has no more specific error.
        if !is_intact {
            self.stale_disks.explained.insert(folder.disk);
            return findings;
        }
        let name = directory.parsed;
        self.leader_epochs
            .add(startup, name.topic, name.partition, folder);
        // The checkpoints of a running node lag behind.
        if let Some(search) = self.search.filter(|_| !startup.is_running) {
            findings.extend(start_offsets::check_trimmed_epochs(
                search, directory, folder, facts,
            ));
        }
        findings
    }

    /// Returns a log's entries on its own disk, with the end that it had reached on a former one.
    fn checkpoints_of_live_log(
        &self,
        directory: PartitionDirectory<'a>,
        folder: &LogFolder<'_>,
    ) -> CheckpointedOffsets {
        let own = self.inventory.checkpointed(self.startup, directory);
        let own = own.unwrap_or_default();
        let checkpoints = &self.inventory.checkpoints;
        let former_end = checkpoints.end_on_former_disk(self.startup, directory, folder);
        // Kafka applies only the entries on the log's own disk, so the other offsets stay.
        CheckpointedOffsets {
            high_watermark: own.high_watermark.max(former_end),
            ..own
        }
    }

    /// Runs the checks that need all partitions.
    pub(crate) fn finish(&mut self, emit: EmitFinding<'_>) {
        let startup = self.startup;
        let mut deferred = core::mem::take(&mut self.deferred);
        let clones = self.cloned_disks();
        deferred.retain(|finding| !clones.iter().any(|clone| clone.explains(startup, finding)));
        replica_inventory::without_moved_duplicates(deferred).for_each(&mut *emit);
        let outdated = self.leader_epochs.findings(startup, &self.stale_disks);
        self.stale_disks
            .explained
            .extend(outdated.keys().chain(self.start_offsets.disks()));
        let mut missing_replicas = Vec::new();
        if startup.can_find_missing_replicas() {
            let add = &mut |finding| missing_replicas.push(finding);
            self.inventory.check_missing(startup, add);
        }
        let unwritable = |log_dir: LogDir<'_>| {
            let obstacles = &log_dir.disk.access_problems;
            let at_risk = self.segments_at_risk.get(&log_dir.number).copied();
            [
                directories::check_access(startup, log_dir.number, obstacles),
                directories::check_free_space(startup, log_dir, at_risk.unwrap_or(0)),
            ]
        };
        let rules = DiskRules {
            unwritable: RuleOutcome::applied(
                startup.loaded_log_dirs().flat_map(unwritable).flatten(),
            ),
            missing_replicas: RuleOutcome::applied(missing_replicas),
            duplicate_partitions: RuleOutcome::not_applied(
                "the inventory reports each with its partition",
            ),
            unknown_partitions: RuleOutcome::not_applied(
                "`strays` reports each with its partition",
            ),
            cleaner: RuleOutcome::applied(cleaner::check(startup)),
            dropped_disks: RuleOutcome::applied(self.dropped_disks.findings(startup)),
            stale_disks: RuleOutcome::applied(self.stale_disks.findings(startup)),
            leader_epochs: RuleOutcome::applied(outdated.into_values().flatten()),
            start_offsets: RuleOutcome::applied(self.start_offsets.findings(startup)),
            unclean_stop: RuleOutcome::applied(unclean_stop::check(startup)),
            suspended_cleanup: RuleOutcome::applied(restored::suspended_cleanup(startup)),
        };
        for finding in rules.into_findings() {
            emit(self.adjust_for_registration(finding));
        }
    }

    /// Checks `meta.properties`. Kafka reads these files first, but their remedies need the
    /// partitions.
    pub(crate) fn check_identity(&self) -> Vec<Diagnostic> {
        let clones = self.cloned_disks();
        let mut findings =
            directory_identity::check(self.startup, &self.inventory.assigned, &clones);
        // Recreated partitions may still be assigned to the dropped disk. The advice for a changed
        // id, to start twice or to take that id, would put them into service.
        if !self.dropped_disks.findings(self.startup).is_empty() {
            findings.retain(|finding| finding.code() != Code::DirectoryIdChanged);
        }
        findings
    }

    fn cloned_disks(&self) -> Vec<ClonedDisk> {
        cloned_disks::find(self.startup, &self.inventory, !self.has_unread_partition)
    }

    /// Adjusts a finding in an offline log directory, which cannot stop the node until the
    /// directory is online again.
    fn adjust_for_log_dir(&self, log_dir: LogDir<'_>, finding: Diagnostic) -> Diagnostic {
        self.adjust_for_registration(
            if directory_identity::is_offline(self.startup, log_dir.number) {
                finding.once_online()
            } else {
                finding
            },
        )
    }

    /// Removes the predicted Kafka log line if the node may never get far enough to log it.
    fn adjust_for_registration(&self, finding: Diagnostic) -> Diagnostic {
        if self.may_never_register {
            finding.not_logged()
        } else {
            finding
        }
    }
}

/// Reduces a log's findings, sorted worst first, to the first one, because they often share a
/// cause. As long as the user ignores the last chosen code, the next error with a new code is added
/// too.
fn most_severe(sorted: Vec<Diagnostic>, accepted: &[Code]) -> Vec<Diagnostic> {
    let is_accepted =
        |last: &Diagnostic| last.doctor_effect() != Fails && accepted.contains(&last.code());
    let mut chosen: Vec<Diagnostic> = Vec::new();
    for finding in sorted {
        let covers_finding =
            |last: &Diagnostic| !is_accepted(last) || finding.doctor_effect() == Note;
        if chosen.last().is_some_and(covers_finding) {
            break;
        }
        if chosen.iter().all(|other| other.code() != finding.code()) {
            chosen.push(finding);
        }
    }
    chosen
}

/// Checks an assigned partition without a topic id. An interrupted copy lacks segments as well, and
/// completing the copy fixes both. So that advice precedes the offer to serve the part that is here.
fn check_interrupted_copy(
    log: &PartitionLog<'_>,
    checkpointed: Option<CheckpointedOffsets>,
) -> Option<Diagnostic> {
    if log.folder.replica.is_none() || log.folder.files.has_partition_metadata {
        return None;
    }
    let with_checkpoints = PartitionLog {
        checkpointed: checkpointed?,
        ..*log
    };
    let finding = with_checkpoints.check_bounds()?;
    (finding.code() == Code::PartitionShort).then_some(finding)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::gaps::{shorter_than_checkpoint, unexplained_gap};
    use crate::startup::transactions::aborts_torn;
    use krabka_format_formatter::internal::diagnostics::DoctorEffect::Degraded;

    #[test]
    fn an_accepted_loss_hides_no_other_one() {
        let sorted = || {
            [
                unexplained_gap(1, 2).at_path("t-0").with_effect(Degraded),
                unexplained_gap(5, 6).at_path("t-0").with_effect(Degraded),
                shorter_than_checkpoint(7, 9)
                    .at_path("t-0")
                    .with_effect(Degraded),
                aborts_torn().at_path("t-0"),
            ]
        };
        let codes = |accepted| -> Vec<Code> {
            most_severe(sorted().into(), accepted)
                .iter()
                .map(Diagnostic::code)
                .collect()
        };
        assert_eq!(codes(&[]), [Code::RecordsMissing]);
        assert_eq!(
            codes(&[Code::RecordsMissing]),
            [Code::RecordsMissing, Code::PartitionShort]
        );
    }
}
