//! Registered brokers against the given disks. A quorum that can elect a leader still loses records
//! if one of its brokers comes back empty.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{Quorum, listed};
use crate::image::List;
use crate::node::{LoadedLog, Replica};
use crate::problems::quorum::brokers_without_disk;
use crate::remedy::peers::{self, Peers};
use crate::rules::Consequence::Note;
use crate::rules::Finding;

/// Lists the registered brokers of which no given directory has records.
pub(super) fn without_disk(quorum: &Quorum<'_>) -> Vec<i32> {
    let has_disk = |id: i32| {
        let mut members = quorum.members.iter();
        members.any(|member| member.node_id() == id && has_records(member))
    };
    let registered = quorum.best().and_then(|best| best.summary.brokers.as_ref());
    let registered = registered.into_iter().flatten();
    registered.copied().filter(|id| !has_disk(*id)).collect()
}

/// A log that cannot be read has a finding of its own.
fn has_records(replica: &Replica) -> bool {
    replica.end().offset > 0 || !replica.is_read()
}

/// Warns of the brokers whose disks are missing or empty.
pub(super) fn judge(quorum: &Quorum<'_>) -> Option<Finding> {
    let brokers = without_disk(quorum);
    let best = quorum.best().filter(|_| !brokers.is_empty())?;
    let is_krabka = quorum.members.iter().any(|member| member.is_krabka());
    // The steps need a quorum without these nodes, and only clusters of Kafka have tried them.
    let remedy = if quorum.can_elect() == Some(true) && !is_krabka {
        peers::replace_brokers(least_in_sync(quorum, best, &brokers))
    } else {
        peers::keep_the_empty_brokers_down()
    };
    Some(
        Note.of(brokers_without_disk(&listed(brokers.into_iter())))
            .with(remedy),
    )
}

/// Returns the worst state of the other replicas, among all partitions of these brokers.
fn least_in_sync(quorum: &Quorum<'_>, best: &Replica, brokers: &[i32]) -> Peers {
    let reported = quorum
        .own
        .get(best.number)
        .and_then(|own| own.peers.clone());
    let peers = reported.unwrap_or_else(|| peers_in_log(best));
    let states = brokers.iter().filter_map(|broker| peers.get(broker));
    states.max().copied().unwrap_or(Peers::None)
}

/// Returns that state for each broker with partitions, from a log that is at hand.
pub(super) fn peers_in_log(replica: &Replica) -> BTreeMap<i32, Peers> {
    let image = replica.node.log.as_ref().and_then(LoadedLog::image);
    let topics = image.iter().flat_map(|image| image.metadata.topics.iter());
    let mut worst = BTreeMap::new();
    for partition in topics.flat_map(|topic| topic.partitions.values()) {
        for &broker in partition.list(List::Replicas) {
            let so_far = worst.entry(broker).or_insert(Peers::None);
            *so_far = Peers::of(partition, broker).max(*so_far);
        }
    }
    worst
}
