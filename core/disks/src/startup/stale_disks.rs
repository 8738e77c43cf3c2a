//! A log directory from an earlier run of the broker, such as a restored backup.
//!
//! A clean shutdown writes the same broker epoch into every online log directory, and the next
//! start removes those files (`LogManager`, `CleanShutdownFileHandler`). A missing epoch proves
//! nothing: the file is empty before Kafka 3.7, and has -1 if the broker never registered.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::Degraded;
use krabka_format_formatter::diagnostics::{Finding, Remedy, problems};
use krabka_format_formatter::shown::Shown;

use super::{Listed, Replica, Sight, Start, loss, restored};
use crate::node::partition_key;

const MAX_NAMED_PARTITIONS: usize = 5;

problems! {
    stale_partitions(evidence: &str) => PartitionShort,
        "is from an earlier run of the broker: {evidence}. Any records written to it since are \
         missing, and deleted ones are back";
    stale_metadata(evidence: &str) => MetadataLogCut,
        "is from an earlier run of the broker: {evidence}. It has the only voter's metadata log, so \
         any later topics, settings and records on it are missing";
}

pub(super) fn judge(start: &Start<'_>) -> Vec<Finding> {
    if start.is_running || !matches!(start.sight, Sight::OneNode) || restored::is_fresh(start) {
        return Vec::new();
    }
    // The epochs of another node are unrelated, and its directory has a finding of its own.
    let is_own = |on: &Listed<'_>| {
        start.node.formatted().any(|(path, marker)| {
            path == on.path
                && Some(marker.node_id()) == start.node_id
                && Some(marker.cluster_id_text()) == start.cluster_id()
        })
    };
    let own = || start.loaded().filter(is_own);
    let newest = own().max_by_key(|on| on.disk.broker_epoch);
    own().filter_map(|on| compare(start, on, newest?)).collect()
}

fn compare(start: &Start<'_>, on: Listed<'_>, newest: Listed<'_>) -> Option<Finding> {
    let epoch = on.disk.broker_epoch?;
    let newest_epoch = newest.disk.broker_epoch?;
    if epoch == newest_epoch || was_offline(start, on, newest_epoch) {
        return None;
    }
    let assigned = Assigned::to(start, on);
    let evidence = &format!(
        "its .kafka_cleanshutdown has broker epoch {epoch}, and that of {} has {newest_epoch}{}",
        Shown(newest.path),
        assigned.describe_missing(),
    );
    let remedy = Remedy::say(
        "Before starting the node, mount the current disk if it still exists. If only this copy \
         is left, the node starts with the older state.",
    );
    if on.number == 0 && start.is_only_voter() {
        return Some(Degraded.at(on.path, stale_metadata(evidence)).with(remedy));
    }
    // Without a replica, the directory has nothing to lose.
    let replica = assigned.least_protected?;
    Some(loss(
        Some(replica),
        on.path,
        stale_partitions(evidence),
        remedy,
    ))
}

/// Returns whether a log directory took no part in the broker's last run. It then was offline, or has
/// a finding of this module.
pub(super) fn has_missed_last_run(start: &Start<'_>, on: Listed<'_>) -> bool {
    let newest = start
        .loaded()
        .filter_map(|other| other.disk.broker_epoch)
        .max();
    let is_older = on.disk.broker_epoch.is_some() && on.disk.broker_epoch < newest;
    is_older || was_offline(start, on, newest.unwrap_or(i64::MIN))
}

/// A directory that was offline or not configured in the last run keeps its older file, and has
/// missed no write. The broker's registration lists the online directories.
fn was_offline(start: &Start<'_>, on: Listed<'_>, last_epoch: i64) -> bool {
    let registration = start
        .image()
        .and_then(|image| image.metadata.brokers.get(&start.node_id?));
    registration
        .zip(start.directory_id(on.number))
        .is_some_and(|(broker, id)| {
            broker.epoch >= last_epoch
                && !broker.directories.is_empty()
                && !broker.directories.contains(&id)
        })
}

/// The replicas that are in a log directory, or belong there.
#[derive(Default)]
struct Assigned<'a> {
    /// A replica without another one in sync, or else any replica.
    least_protected: Option<Replica<'a>>,
    missing: Vec<String>,
}

impl<'a> Assigned<'a> {
    fn to(start: &Start<'a>, on: Listed<'_>) -> Self {
        let mut assigned = Self::default();
        let Some(topics) = start.known_topics() else {
            return assigned;
        };
        for topic in topics.iter() {
            for (index, partition) in topic.partitions.iter() {
                let Some(replica) = start.replica_of(topic, partition) else {
                    continue;
                };
                let name = partition_key(&topic.name, index);
                if !on.disk.listing.has(&name) {
                    if replica.directory.and_then(|id| start.disk_with(id)) != Some(on.number) {
                        continue;
                    }
                    assigned.missing.push(name);
                }
                if assigned
                    .least_protected
                    .is_none_or(|it| it.peers.any_in_sync())
                {
                    assigned.least_protected = Some(replica);
                }
            }
        }
        assigned
    }

    fn describe_missing(&self) -> String {
        match self.missing.split_at_checked(MAX_NAMED_PARTITIONS) {
            _ if self.missing.is_empty() => String::new(),
            Some((named, rest @ [_, ..])) => format!(
                ". It lacks {} and {} more",
                Shown(&named.join(", ")),
                rest.len()
            ),
            _ => format!(". It lacks {}", Shown(&self.missing.join(", "))),
        }
    }
}
