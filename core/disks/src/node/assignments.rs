//! The replica assignments of all partitions, in a compact form for a node's report.
//!
//! They let a plan list what a restore would lose without access to the metadata log. Many
//! partitions share an assignment, so each distinct one is stored once and referred to by index.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use serde::{Deserialize, Serialize};

use crate::metadata_log::image::{Partition, PartitionList, Topics};

/// A borrowed view of one partition's leader and replica lists.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ReplicaLists<'a> {
    pub(crate) leader: i32,
    pub(crate) replicas: &'a [i32],
    pub(crate) isr: &'a [i32],
    /// The eligible leader replicas (ELR, KIP-966).
    pub(crate) eligible: &'a [i32],
    /// The last known ELR.
    pub(crate) last_known: &'a [i32],
}

/// The assignment of every partition of a cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Assignments {
    /// The distinct assignments.
    kinds: Vec<Assignment>,
    pub(crate) topics: Vec<AssignedTopic>,
}

/// An owned copy of one partition's leader and replica lists.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Assignment {
    leader: i32,
    replicas: Vec<i32>,
    isr: Vec<i32>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    eligible: Vec<i32>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    last_known: Vec<i32>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AssignedTopic {
    pub(crate) name: String,
    pub(crate) id: Uuid,
    /// An index into `Assignments::kinds` for each partition, in partition order.
    partitions: Vec<usize>,
}

impl<'a> ReplicaLists<'a> {
    pub(crate) fn from_partition(partition: &'a Partition) -> Self {
        Self {
            leader: partition.leader,
            replicas: partition.list(PartitionList::Replicas),
            isr: partition.list(PartitionList::Isr),
            eligible: partition.list(PartitionList::Eligible),
            last_known: partition.list(PartitionList::LastKnownEligible),
        }
    }
}

impl Assignments {
    /// Returns `None` if a topic's partitions are not numbered 0, 1, 2, …, as Kafka always numbers
    /// them.
    pub(crate) fn from_topics(topics: &Topics) -> Option<Self> {
        let mut assignments = Self::default();
        let mut kind_indexes: BTreeMap<ReplicaLists<'_>, usize> = BTreeMap::new();
        for topic in topics.iter() {
            let mut partitions = Vec::new();
            for (index, partition) in topic.partitions.iter() {
                if usize::try_from(index) != Ok(partitions.len()) {
                    return None;
                }
                let kind_index = kind_indexes.entry(ReplicaLists::from_partition(partition));
                partitions.push(*kind_index.or_insert_with_key(|lists| assignments.add(lists)));
            }
            assignments.topics.push(AssignedTopic {
                name: topic.name.clone(),
                id: topic.id,
                partitions,
            });
        }
        Some(assignments)
    }

    /// Stores a new distinct assignment, and returns its index.
    fn add(&mut self, lists: &ReplicaLists<'_>) -> usize {
        let kind_index = self.kinds.len();
        self.kinds.push(Assignment {
            leader: lists.leader,
            replicas: lists.replicas.into(),
            isr: lists.isr.into(),
            eligible: lists.eligible.into(),
            last_known: lists.last_known.into(),
        });
        kind_index
    }

    /// Lists the assignments of a topic, in partition order.
    pub(crate) fn partitions<'a>(
        &'a self,
        topic: &'a AssignedTopic,
    ) -> impl Iterator<Item = ReplicaLists<'a>> {
        let indexes = topic.partitions.iter();
        let kinds = indexes.map_while(|index| self.kinds.get(*index));
        kinds.map(|kind| ReplicaLists {
            leader: kind.leader,
            replicas: &kind.replicas,
            isr: &kind.isr,
            eligible: &kind.eligible,
            last_known: &kind.last_known,
        })
    }

    /// Returns whether every replica list has at most `max_length` entries.
    pub(crate) fn has_lists_within(&self, max_length: usize) -> bool {
        self.kinds.iter().all(|kind| {
            let lists = [&kind.replicas, &kind.isr, &kind.eligible, &kind.last_known];
            lists.iter().all(|list| list.len() <= max_length)
        })
    }
}
