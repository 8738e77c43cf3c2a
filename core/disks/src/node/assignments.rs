//! The partitions of a metadata log, and their replicas. With these, a plan names the losses of a
//! restore without the log. A cluster has few different assignments, so they are numbered.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use serde::{Deserialize, Serialize};

use crate::metadata_log::image::{List, Partition, Topics};

/// The lists of a partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Lists<'a> {
    pub(crate) leader: i32,
    pub(crate) replicas: &'a [i32],
    pub(crate) isr: &'a [i32],
    pub(crate) eligible: &'a [i32],
    pub(crate) last_known: &'a [i32],
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Assignments {
    kinds: Vec<Assignment>,
    pub(crate) topics: Vec<AssignedTopic>,
}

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
    /// For each partition from 0 on, the number of its assignment.
    partitions: Vec<usize>,
}

impl<'a> Lists<'a> {
    pub(crate) fn of(partition: &'a Partition) -> Self {
        Self {
            leader: partition.leader,
            replicas: partition.list(List::Replicas),
            isr: partition.list(List::Isr),
            eligible: partition.list(List::Eligible),
            last_known: partition.list(List::LastKnownEligible),
        }
    }
}

impl Assignments {
    /// Returns `None` if a topic has a gap in the numbers of its partitions, as none of Kafka has.
    pub(crate) fn of(topics: &Topics) -> Option<Self> {
        let mut all = Self::default();
        let mut numbers: BTreeMap<Lists<'_>, usize> = BTreeMap::new();
        for topic in topics.iter() {
            let mut partitions = Vec::new();
            for (index, partition) in topic.partitions.iter() {
                if usize::try_from(index) != Ok(partitions.len()) {
                    return None;
                }
                let number = numbers.entry(Lists::of(partition));
                partitions.push(*number.or_insert_with_key(|lists| all.add(lists)));
            }
            all.topics.push(AssignedTopic {
                name: topic.name.clone(),
                id: topic.id,
                partitions,
            });
        }
        Some(all)
    }

    fn add(&mut self, lists: &Lists<'_>) -> usize {
        let number = self.kinds.len();
        self.kinds.push(Assignment {
            leader: lists.leader,
            replicas: lists.replicas.into(),
            isr: lists.isr.into(),
            eligible: lists.eligible.into(),
            last_known: lists.last_known.into(),
        });
        number
    }

    /// Lists the partitions of a topic, from 0 on.
    pub(crate) fn partitions<'a>(
        &'a self,
        topic: &'a AssignedTopic,
    ) -> impl Iterator<Item = Lists<'a>> {
        let numbers = topic.partitions.iter();
        let kinds = numbers.map_while(|number| self.kinds.get(*number));
        kinds.map(|kind| Lists {
            leader: kind.leader,
            replicas: &kind.replicas,
            isr: &kind.isr,
            eligible: &kind.eligible,
            last_known: &kind.last_known,
        })
    }

    /// Returns whether no list is longer than this.
    pub(crate) fn has_lists_within(&self, most: usize) -> bool {
        self.kinds.iter().all(|kind| {
            let lists = [&kind.replicas, &kind.isr, &kind.eligible, &kind.last_known];
            lists.iter().all(|list| list.len() <= most)
        })
    }
}
