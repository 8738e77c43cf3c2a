//! Detects partition directories that lack the epoch in which this node last led them.
//!
//! A leader writes its epoch to `leader-epoch-checkpoint` before it has a record. So a directory
//! without that epoch is from an earlier run, such as a snapshot of the running node. Two healthy
//! cases look the same, and must be ruled out:
//!
//! - The broker has stopped before it applied the election.
//! - Kafka has moved the replica to another log directory, which keeps only the epochs with records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Remedy, declare_rules};

use super::dropped_disks::predates_displacement;
use super::files::LogFolder;
use super::stale_disks::{StaleDisks, look_in_replacement};
use super::{AssignedReplica, CheckScope, Startup, loss_finding, restored};
use crate::metadata_log::image::SinceElection;
use crate::remedy::PATH;
use crate::remedy::partitions::DELETE_AGAIN;
use crate::remedy::peers::Peers;

declare_rules! {
    fn lacks_latest_epoch(found: i32, latest: i32) {
        code: PartitionShort,
        doctor: ByState,
        message: "is from an earlier run of the broker: its last leader epoch is {found}, but this \
                  node has led the partition in epoch {latest}. Any records written since are \
                  missing, and deleted ones are back",
    }
}

impl Startup<'_> {
    /// Returns the epoch in which this node last led a partition. Returns `None` for a follower,
    /// which records an epoch only with its first batch.
    pub(super) fn last_led_epoch(&self, topic: &str, index: i32) -> Option<i32> {
        let replica = self.replica(topic, index)?;
        let partition = replica.topic.partitions.get(index)?;
        if Some(partition.leader) == self.node_id {
            return Some(partition.leader_epoch);
        }
        // Fencing the only replica has raised the epoch once more.
        (replica.peers == Peers::None).then(|| partition.leader_epoch.saturating_sub(1))
    }
}

struct OutdatedDirectory<'a> {
    path: String,
    replica: AssignedReplica<'a>,
    found: i32,
    latest: i32,
    since_election: SinceElection,
    /// True if Kafka has since recreated the partition, so that the later log lacks these records.
    is_recreated: bool,
}

/// Collects the directories that lack their epoch, by log directory.
#[derive(Default)]
pub(super) struct LeaderEpochs<'a> {
    outdated: BTreeMap<usize, Vec<OutdatedDirectory<'a>>>,
    /// The log directories with a partition that has its epoch.
    with_current_partition: BTreeSet<usize>,
}

impl<'a> LeaderEpochs<'a> {
    pub(super) fn add(
        &mut self,
        startup: &Startup<'a>,
        topic: &str,
        index: i32,
        folder: &LogFolder<'_>,
    ) {
        let Some(replica) = startup.replica(topic, index) else {
            return;
        };
        let is_own = folder.files.stored_topic_id() == Some(replica.topic.id);
        let found = folder
            .files
            .epochs
            .last()
            .map(|entry| entry.epoch)
            .filter(|_| is_own);
        let Some((found, latest)) = found.zip(startup.last_led_epoch(topic, index)) else {
            return;
        };
        if found >= latest {
            self.with_current_partition.insert(folder.disk);
            return;
        }
        let Some(partition) = replica.topic.partitions.get(index) else {
            return;
        };
        let path = folder.path();
        let directory = OutdatedDirectory {
            path,
            replica,
            found,
            latest,
            since_election: partition.since_election,
            is_recreated: predates_displacement(startup, index, folder) == Some(true),
        };
        self.outdated
            .entry(folder.disk)
            .or_default()
            .push(directory);
    }

    /// Returns the findings of each log directory that has some.
    pub(super) fn findings(
        &self,
        startup: &Startup<'_>,
        disks: &StaleDisks,
    ) -> BTreeMap<usize, Vec<Diagnostic>> {
        // A restore raises the epochs on purpose.
        let is_checked = !startup.is_running
            && matches!(startup.scope, CheckScope::OneNode)
            && !restored::is_freshly_restored(startup);
        if !is_checked || !self.has_applied_elections(startup) {
            return BTreeMap::new();
        }
        let mut findings = BTreeMap::new();
        for log_dir in startup
            .data_dirs()
            .filter(|log_dir| !disks.has_missed_last_run(startup, *log_dir))
        {
            let outdated = self.outdated.get(&log_dir.number).into_iter().flatten();
            let has_missed_shutdown = !log_dir.disk.was_shut_down_cleanly
                && startup
                    .data_dirs()
                    .any(|other| other.disk.was_shut_down_cleanly)
                && !self.with_current_partition.contains(&log_dir.number);
            let proven =
                outdated.filter(|directory| directory.is_proven(startup, has_missed_shutdown));
            let found: Vec<Diagnostic> = proven.map(OutdatedDirectory::finding).collect();
            if !found.is_empty() {
                findings.insert(log_dir.number, found);
            }
        }
        findings
    }

    /// A broker has applied its metadata if it has shut down cleanly, or has updated a whole disk.
    fn has_applied_elections(&self, startup: &Startup<'_>) -> bool {
        let mut current = self.with_current_partition.iter();
        startup
            .data_dirs()
            .any(|log_dir| log_dir.disk.was_shut_down_cleanly)
            || current.any(|disk| !self.outdated.contains_key(disk))
    }
}

impl OutdatedDirectory<'_> {
    /// Returns whether no healthy history explains the missing epoch.
    fn is_proven(&self, startup: &Startup<'_>, has_missed_shutdown: bool) -> bool {
        let may_have_moved = match self.since_election {
            SinceElection::Changed => return false,
            SinceElection::Unchanged => false,
            SinceElection::Unknown => startup.data_dirs().count() > 1,
        };
        // Peers that stop at the same time cause elections which this broker no longer applies.
        has_missed_shutdown || !may_have_moved && self.replica.peers == Peers::None
    }

    fn finding(&self) -> Diagnostic {
        let problem = lacks_latest_epoch(self.found, self.latest);
        let remedy = if self.is_recreated {
            look_in_replacement()
        } else {
            Remedy::new(format!(
                "Before starting the node, put the current version of {PATH} back if it still exists, \
                 and keep this one elsewhere. If only this copy is left, the node starts with the older \
                 state. {DELETE_AGAIN}"
            ))
        };
        loss_finding(Some(self.replica), &self.path, problem, remedy)
    }
}
