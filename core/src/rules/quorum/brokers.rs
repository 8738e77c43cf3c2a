//! Registered brokers against the given disks. A quorum that can elect a leader still loses records
//! if one of its brokers comes back empty.

use alloc::vec::Vec;

use super::{Quorum, listed};
use crate::image::{List, Metadata};
use crate::node::Replica;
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
    let registered = quorum
        .metadata()
        .into_iter()
        .flat_map(|metadata| metadata.brokers.keys());
    registered.copied().filter(|id| !has_disk(*id)).collect()
}

/// A log that cannot be read has a finding of its own.
fn has_records(replica: &Replica) -> bool {
    replica.end().offset > 0 || !replica.is_read()
}

/// Warns of the brokers whose disks are missing or empty.
pub(super) fn judge(quorum: &Quorum<'_>) -> Option<Finding> {
    let brokers = without_disk(quorum);
    let metadata = quorum.metadata().filter(|_| !brokers.is_empty())?;
    let is_krabka = quorum.members.iter().any(|member| member.is_krabka());
    // The steps need a quorum without these nodes, and only clusters of Kafka have tried them.
    let remedy = if quorum.can_elect() == Some(true) && !is_krabka {
        peers::replace_brokers(least_in_sync(metadata, &brokers))
    } else {
        peers::keep_the_empty_brokers_down()
    };
    Some(
        Note.of(brokers_without_disk(&listed(brokers.into_iter())))
            .with(remedy),
    )
}

/// Returns the worst state of the other replicas, among all partitions of these brokers.
fn least_in_sync(metadata: &Metadata, brokers: &[i32]) -> Peers {
    let topics = metadata.topics.iter();
    let partitions = topics.flat_map(|topic| topic.partitions.values());
    let states = partitions.flat_map(|partition| {
        let replicas = partition.list(List::Replicas).iter();
        let lost = replicas.filter(|replica| brokers.contains(replica));
        lost.map(move |replica| Peers::of(partition, *replica))
    });
    states.max().unwrap_or(Peers::None)
}
