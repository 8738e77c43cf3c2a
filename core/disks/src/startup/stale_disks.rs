//! Detects a log directory from an earlier run of the broker, such as a restored backup.
//!
//! A clean shutdown writes the same broker epoch into every online log directory, and the next
//! start removes those files (`LogManager`, `CleanShutdownFileHandler`). A missing epoch proves
//! nothing: the file is empty before Kafka 3.7, and has -1 if the broker never registered.
//!
//! A *returned* disk has an older epoch too, but is no old copy. It was not mounted, so the node ran
//! with a new directory in its place. A repair has then given it the id of that replacement.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Consequence::{Degraded, Unknown};
use krabka_format_formatter::internal::diagnostics::{Finding, Remedy, problems};
use krabka_format_formatter::internal::shown::Shown;

use super::dropped_disks::epochs_since_displacement;
use super::{AssignedReplica, CheckScope, LogDir, Startup, loss_finding, restored};
use crate::node::partition_key;
use crate::remedy::peers::Peers;
use crate::wording::first_names;

const MAX_NAMED_PARTITIONS: usize = 5;

problems! {
    stale_partitions(evidence: &str) => PartitionShort,
        "is from an earlier run of the broker: {evidence}. Any records written to it since are \
         missing, and deleted ones are back";
    stale_metadata(evidence: &str) => MetadataLogCut,
        "is from an earlier run of the broker: {evidence}. It has the only voter's metadata log, so \
         any later topics, settings and records on it are missing";
    returned(partitions: Shown<'_>) => PartitionShort,
        "was replaced by another directory while the node led {partitions}. Either no client wrote \
         to them then, and nothing is lost. Or that directory has records which this one lacks";
}

pub(super) fn check(startup: &Startup<'_>) -> Vec<Finding> {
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
    let newest = own().max_by_key(|log_dir| log_dir.disk.broker_epoch);
    own()
        .filter_map(|log_dir| compare(startup, log_dir, newest?))
        .collect()
}

fn compare(startup: &Startup<'_>, log_dir: LogDir<'_>, newest: LogDir<'_>) -> Option<Finding> {
    let epoch = log_dir.disk.broker_epoch?;
    let newest_epoch = newest.disk.broker_epoch?;
    if epoch == newest_epoch || was_offline(startup, log_dir, newest_epoch) {
        return None;
    }
    let has_returned = has_returned(startup, log_dir, epoch);
    let assigned = DiskReplicas::collect(startup, log_dir, has_returned);
    if has_returned && let Some(finding) = check_replacement(log_dir, &assigned) {
        return Some(finding);
    }
    let evidence = &format!(
        "its .kafka_cleanshutdown has broker epoch {epoch}, and that of {} has {newest_epoch}{}",
        Shown(newest.path),
        assigned.describe_missing(),
    );
    let remedy = Remedy::new(
        "Before starting the node, mount the current disk if it still exists. If only this copy \
         is left, the node starts with the older state.",
    );
    if log_dir.number == 0 && startup.is_only_voter() {
        return Some(
            Degraded
                .at(log_dir.path, stale_metadata(evidence))
                .with(remedy),
        );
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

fn has_returned(startup: &Startup<'_>, log_dir: LogDir<'_>, epoch: i64) -> bool {
    let known = startup.log.zip(startup.node_id);
    let dropped = known.and_then(|(log, broker)| log.records.directories.dropped_by(broker));
    let current_id = startup.directory_id(log_dir.number);
    dropped
        .zip(current_id)
        .is_some_and(|(dropped, id)| dropped.has_returned(epoch, id))
}

/// Reports the sole replicas of a returned disk that have led from its replacement. Only that
/// directory shows whether clients have written to them.
fn check_replacement(log_dir: LogDir<'_>, assigned: &DiskReplicas<'_>) -> Option<Finding> {
    // A replica with peers needs the advice for a cluster.
    if assigned.sole.is_empty() || assigned.has_peers {
        return None;
    }
    let partitions = first_names(&assigned.sole, MAX_NAMED_PARTITIONS);
    let remedy = Remedy::new(
        "Look at the .log files in that directory, which may be hidden below this mount. If they are \
         all empty, start the node. Otherwise, save the directory first: no command merges two logs, \
         and the node serves only the records on this disk.",
    );
    let finding = Unknown.at(log_dir.path, returned(Shown(&partitions)));
    Some(finding.with(remedy))
}

/// Returns whether a log directory took no part in the broker's last run, because it was offline or
/// is an old copy.
pub(super) fn has_missed_last_run(startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
    let newest = startup
        .data_dirs()
        .filter_map(|other| other.disk.broker_epoch)
        .max();
    let is_older = log_dir.disk.broker_epoch.is_some() && log_dir.disk.broker_epoch < newest;
    is_older || was_offline(startup, log_dir, newest.unwrap_or(i64::MIN))
}

/// A directory that was offline or not configured in the last run keeps its older file, and has
/// missed no write. The broker's registration lists the online directories.
fn was_offline(startup: &Startup<'_>, log_dir: LogDir<'_>, last_epoch: i64) -> bool {
    let registration = startup
        .image()
        .and_then(|image| image.metadata.brokers.get(&startup.node_id?));
    registration
        .zip(startup.directory_id(log_dir.number))
        .is_some_and(|(broker, id)| {
            broker.epoch >= last_epoch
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
    has_peers: bool,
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
                    assigned.has_peers = true;
                }
                if assigned
                    .least_protected
                    .is_none_or(|chosen| chosen.peers.any_in_sync())
                {
                    assigned.least_protected = Some(replica);
                }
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
