//! Detects a log directory from an earlier run of the broker, such as a restored backup.
//!
//! A clean shutdown writes the same broker epoch into every online log directory, and the next
//! start removes those files (`LogManager`, `CleanShutdownFileHandler`). A missing epoch proves
//! nothing: the file is empty before Kafka 3.7, and has -1 if the broker never registered.
//!
//! A *returned* disk has an older epoch too, but is no old copy. It was not mounted, so the node ran
//! with a new directory in its place. A repair has then given it the id of that replacement. If
//! it left in a kill, it has no broker epoch, and the leader epochs of its partitions show its age.
//! Old epochs alone do not: a new disk gets them too, with the records that it fetches.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Remedy, declare_rules};
use krabka_format_formatter::internal::layout::ASIDE;
use krabka_format_formatter::internal::shown::Shown;

use super::dropped_disks::{epochs_since_displacement, predates_displacement};
use super::files::LogFolder;
use super::{
    AssignedReplica, CheckScope, LogDir, PartitionDirectory, Startup, loss_finding, restored,
};
use crate::node::partition_key;
use crate::remedy::partitions::DELETE_AGAIN;
use crate::remedy::peers::Peers;
use crate::wording::first_names;

const MAX_NAMED_PARTITIONS: usize = 5;

declare_rules! {
    fn stale_partitions(evidence: &str) {
        code: PartitionShort,
        doctor: ByState,
        message: "is from an earlier run of the broker: {evidence}. Any records written to it \
                  since are missing, and deleted ones are back",
        meaning: "A partition is stale, ends before its recorded end offset, has missing or \
                  overlapping segments, or has a log start offset beyond its end.",
        advice: "Follow the finding. With other replicas, [keep the node \
                 down](../guide/restore.md#a-lost-or-damaged-disk) until they lead.",
        also_explains: [RecordsMissing, SegmentsOverlap, StartBeyondEnd],
    }

    fn stale_metadata(evidence: &str) {
        code: MetadataLogCut,
        doctor: Degraded,
        message: "is from an earlier run of the broker: {evidence}. It has the only voter's \
                  metadata log, so any later topics, settings and records on it are missing",
    }

    fn returned(partitions: Shown<'_>) {
        code: PartitionShort,
        doctor: Unknown,
        message: "was replaced by another directory while the node led {partitions}. Either no \
                  client wrote to them then, and nothing is lost. Or that directory has records \
                  which this one lacks",
    }

    fn missed_shutdown(other: Shown<'_>) {
        code: PartitionShort,
        doctor: Unknown,
        message: "was not shut down cleanly, but {other} was, and both were online. Either the \
                  node was killed during its shutdown or its start, and nothing is lost. Or this \
                  is a copy of the running node, and the later records are missing",
    }
}

/// Collects what the partitions show about the age of their log directories.
#[derive(Default)]
pub(super) struct StaleDisks {
    /// For each disk with displaced replicas: true if none has been in service since.
    predates_displacement: BTreeMap<usize, bool>,
    /// The disks with a finding about lost or returning records, which says more than a missed shutdown.
    pub(super) explained: BTreeSet<usize>,
}

impl StaleDisks {
    /// Adds a live partition that has had records.
    pub(super) fn add(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'_>,
        folder: &LogFolder<'_>,
    ) {
        let index = directory.parsed.partition;
        let Some(predates) = predates_displacement(startup, index, folder) else {
            return;
        };
        // Only a sole replica cannot fetch its records. If it has led since, it has a new epoch.
        let has_missed_an_epoch = folder.replica.is_some_and(|replica| {
            replica.peers == Peers::None && !is_idle_since_displacement(startup, replica, index)
        });
        if !predates || has_missed_an_epoch || had_dropped_id(startup, directory.log_dir) {
            *self
                .predates_displacement
                .entry(folder.disk)
                .or_insert(true) &= predates;
        }
    }

    pub(super) fn findings(&self, startup: &Startup<'_>) -> Vec<Diagnostic> {
        if startup.is_running
            || !matches!(startup.scope, CheckScope::OneNode)
            || restored::is_freshly_restored(startup)
        {
            return Vec::new();
        }
        // Skip another node's directory: its epochs are unrelated, and another rule reports it.
        let is_own = |log_dir: &LogDir<'_>| {
            startup.node.formatted().any(|(path, marker)| {
                path == log_dir.path
                    && Some(marker.node_id()) == startup.node_id
                    && Some(marker.cluster_id_text()) == startup.cluster_id()
            })
        };
        let own = || startup.data_dirs().filter(is_own);
        let Some(newest) = own().max_by_key(|log_dir| {
            (
                log_dir.disk.broker_epoch,
                log_dir.disk.was_shut_down_cleanly,
            )
        }) else {
            return Vec::new();
        };
        let mut findings = Vec::new();
        for log_dir in
            own().filter(|log_dir| !was_offline(startup, *log_dir, newest.disk.broker_epoch))
        {
            if self.has_returned(startup, log_dir) {
                findings.extend(check_returned(startup, log_dir));
            } else if log_dir.disk.was_shut_down_cleanly {
                findings.extend(check_broker_epoch(startup, log_dir, newest));
            } else if newest.disk.was_shut_down_cleanly && !self.explained.contains(&log_dir.number)
            {
                findings.extend(check_missed_shutdown(startup, log_dir, newest));
            }
        }
        findings
    }

    fn has_returned(&self, startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
        let known = startup.log.zip(startup.node_id);
        let dropped = known.and_then(|(log, broker)| log.records.directories.dropped_by(broker));
        let Some((dropped, id)) = dropped.zip(startup.directory_id(log_dir.number)) else {
            return false;
        };
        dropped
            .runs_without(id)
            .any(|run| match log_dir.disk.broker_epoch {
                Some(epoch) => epoch == run,
                None => self.predates_displacement.get(&log_dir.number) == Some(&true),
            })
    }

    /// Returns whether a log directory took no part in the broker's last run, because it was offline,
    /// has returned or is an old copy.
    pub(super) fn has_missed_last_run(&self, startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
        let newest = startup
            .data_dirs()
            .filter_map(|other| other.disk.broker_epoch)
            .max();
        let is_older = log_dir.disk.broker_epoch.is_some() && log_dir.disk.broker_epoch < newest;
        is_older || was_offline(startup, log_dir, newest) || self.has_returned(startup, log_dir)
    }
}

/// Returns whether a repair has replaced an id of the directory that the broker had dropped.
fn had_dropped_id(startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
    let known = startup.log.zip(startup.node_id);
    let dropped = known.and_then(|(log, broker)| log.records.directories.dropped_by(broker));
    let mut former_ids = log_dir.disk.former_ids.iter();
    dropped.is_some_and(|dropped| former_ids.any(|id| dropped.ids.contains(id)))
}

fn check_broker_epoch(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    newest: LogDir<'_>,
) -> Option<Diagnostic> {
    let epoch = log_dir.disk.broker_epoch?;
    let newest_epoch = newest.disk.broker_epoch.filter(|newest| *newest != epoch)?;
    let assigned = DiskReplicas::collect(startup, log_dir, false);
    let evidence = &format!(
        "its .kafka_cleanshutdown has broker epoch {epoch}, and that of {} has {newest_epoch}{}",
        Shown(newest.path),
        assigned.describe_missing(),
    );
    let remedy = Remedy::new(format!(
        "Before starting the node, mount the current disk if it still exists. If only this copy \
         is left, the node starts with the older state. {DELETE_AGAIN}"
    ));
    if log_dir.number == 0 && startup.is_only_voter() {
        return Some(stale_metadata(evidence).at_path(log_dir.path).with(remedy));
    }
    // Without a replica, the directory has nothing to lose.
    let replica = assigned.least_protected?;
    Some(loss_finding(
        Some(replica),
        log_dir.path,
        stale_partitions(evidence),
        remedy,
    ))
}

/// Reports a directory without the file that a clean shutdown has left on another one.
fn check_missed_shutdown(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    clean: LogDir<'_>,
) -> Option<Diagnostic> {
    // One of the repairs moves that file aside.
    if log_dir.disk.listing.has(ASIDE) || !log_dir.disk.has_partitions() {
        return None;
    }
    let replica = DiskReplicas::collect(startup, log_dir, false).least_protected?;
    let remedy = Remedy::new(
        "If this disk is a copy, stop here: copy it again from the original, now that the node is \
         stopped. Otherwise, start the node.",
    );
    let finding = missed_shutdown(Shown(clean.path)).at_path(log_dir.path);
    (!replica.peers.any_in_sync()).then(|| finding.with(remedy))
}

/// Reports the replicas of a returned disk that have led from its replacement. Only that directory
/// shows whether clients have written to a sole replica. It began empty, so it is no later version
/// of this disk.
fn check_returned(startup: &Startup<'_>, log_dir: LogDir<'_>) -> impl Iterator<Item = Diagnostic> {
    let assigned = DiskReplicas::collect(startup, log_dir, true);
    let sole = (!assigned.sole.is_empty()).then(|| {
        let partitions = first_names(&assigned.sole, MAX_NAMED_PARTITIONS);
        let finding = returned(Shown(&partitions)).at_path(log_dir.path);
        finding.with(look_in_replacement())
    });
    // A replica with peers needs the advice for a cluster.
    let replicated = assigned.least_protected_with_peers.map(|replica| {
        let problem =
            stale_partitions("the node has since run with another directory in its place");
        loss_finding(Some(replica), log_dir.path, problem, look_in_replacement())
    });
    sole.into_iter().chain(replicated)
}

pub(super) fn look_in_replacement() -> Remedy {
    Remedy::new(
        "Look at the .log files in the directory that the node used instead, which may be hidden below \
         this mount. If they are all empty, start the node. Otherwise, save that directory first: no \
         command merges two logs, and the node serves only the records on this disk.",
    )
}

/// A directory that was offline or not configured in the last run keeps its older file, and has
/// missed no write. The broker's registration lists the online directories.
fn was_offline(startup: &Startup<'_>, log_dir: LogDir<'_>, last_epoch: Option<i64>) -> bool {
    let registration = startup
        .image()
        .and_then(|image| image.metadata.brokers.get(&startup.node_id?));
    registration
        .zip(startup.directory_id(log_dir.number))
        .is_some_and(|(broker, id)| {
            Some(broker.epoch) >= last_epoch
                && !broker.directories.is_empty()
                && !broker.directories.contains(&id)
        })
}

/// The replicas that are in a log directory, or belong there.
#[derive(Default)]
struct DiskReplicas<'a> {
    /// A replica that has no in-sync peer, or else any replica.
    least_protected: Option<AssignedReplica<'a>>,
    missing: Vec<String>,
    /// The partitions that have no other replica.
    sole: Vec<String>,
    /// Like `least_protected`, among the partitions that have other replicas.
    least_protected_with_peers: Option<AssignedReplica<'a>>,
}

impl<'a> DiskReplicas<'a> {
    /// On a returned disk, it leaves out the replicas that cannot have missed a write.
    fn collect(startup: &Startup<'a>, log_dir: LogDir<'_>, has_returned: bool) -> Self {
        let mut assigned = Self::default();
        let Some(topics) = startup.known_topics() else {
            return assigned;
        };
        for topic in topics.iter() {
            for (index, partition) in topic.partitions.iter() {
                let Some(replica) = startup.replica_of(topic, partition) else {
                    continue;
                };
                let name = partition_key(&topic.name, index);
                if !log_dir.disk.listing.has(&name) {
                    if replica.directory.and_then(|id| startup.disk_with_id(id))
                        != Some(log_dir.number)
                    {
                        continue;
                    }
                    assigned.missing.push(name.clone());
                } else if has_returned && is_idle_since_displacement(startup, replica, index) {
                    continue;
                }
                if replica.peers == Peers::None {
                    assigned.sole.push(name);
                } else {
                    keep_least_protected(&mut assigned.least_protected_with_peers, replica);
                }
                keep_least_protected(&mut assigned.least_protected, replica);
            }
        }
        assigned
    }

    fn describe_missing(&self) -> String {
        if self.missing.is_empty() {
            return String::new();
        }
        let partitions = first_names(&self.missing, MAX_NAMED_PARTITIONS);
        format!(". It lacks {}", Shown(&partitions))
    }
}

fn keep_least_protected<'a>(
    chosen: &mut Option<AssignedReplica<'a>>,
    replica: AssignedReplica<'a>,
) {
    if chosen.is_none_or(|chosen| chosen.peers.any_in_sync()) {
        *chosen = Some(replica);
    }
}

/// Returns whether a partition has had no leader, and so no write, since its disk was replaced.
fn is_idle_since_displacement(
    startup: &Startup<'_>,
    replica: AssignedReplica<'_>,
    index: i32,
) -> bool {
    let partition = replica.topic.partitions.get(index);
    let is_leaderless = partition.is_some_and(|partition| partition.leader < 0);
    replica.peers == Peers::None
        && is_leaderless
        && epochs_since_displacement(startup, replica, index) == Some(0)
}
