//! Registered brokers against the given disks. A quorum that can elect a leader still loses records
//! if one of its brokers comes back empty.

use alloc::format;
use alloc::vec::Vec;

use super::{Quorum, listed};
use crate::Code;
use crate::image::{List, Metadata};
use crate::layout::Layout;
use crate::node::Replica;
use crate::rules::Consequence::Note;
use crate::rules::Finding;
use crate::rules::peers::{self, Peers};

/// Lists the registered brokers of which no given directory has records.
pub(super) fn without_disk(quorum: &Quorum<'_>, metadata: &Metadata) -> Vec<i32> {
    let has_disk = |id: i32| {
        let mut members = quorum.members.iter().map(|(_, member)| *member);
        members.any(|member| member.node_id() == id && has_records(member))
    };
    let registered = metadata.brokers.keys().copied();
    registered.filter(|id| !has_disk(*id)).collect()
}

/// A log that cannot be read has a finding of its own.
fn has_records(replica: &Replica) -> bool {
    let (_, end_offset) = replica.end;
    end_offset > 0 || replica.fault.is_some()
}

/// Warns of the brokers whose disks are missing or empty.
pub(crate) fn judge(quorum: &Quorum<'_>, metadata: &Metadata) -> Option<Finding> {
    let brokers = without_disk(quorum, metadata);
    if brokers.is_empty() {
        return None;
    }
    let text = format!(
        "these brokers are registered, but their disks were not given, or have no metadata: {}. A \
         broker that starts on an empty disk can become a leader, and the other replicas then drop \
         their records",
        listed(brokers.iter().copied())
    );
    let mut layouts = quorum.members.iter().map(|(_, member)| member.facts.layout);
    let is_krabka = layouts.any(|layout| layout == Some(Layout::Krabka));
    // The steps need a quorum without these nodes, and only clusters of Kafka have tried them.
    let remedy = if quorum.can_elect() == Some(true) && !is_krabka {
        let steps = peers::replace_broker(least_in_sync(metadata, &brokers));
        format!("For each such node that has lost its disks, go on as follows. {steps}")
    } else {
        "Do not start such a node on an empty disk.".into()
    };
    Some(Note.of(Code::BrokerWithoutDisk, text).remedy(remedy))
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
