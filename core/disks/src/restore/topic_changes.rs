//! The lists of a forecast: the partitions that a restore loses, adds or leaves behind.

use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use krabka_format_formatter::ids::Uuid;

use crate::cluster::forecast::{KeptPartitions, Stray};
use crate::cluster::leaders::Loss;
use crate::cluster::losses::LossGroup;

/// Partitions that the source lacks, and that a restore adds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct KeptTopic {
    /// The topic.
    pub topic: String,
    /// The partitions. If they begin with 0, the source lacks the whole topic.
    pub partitions: Vec<i32>,
}

/// A topic with partitions that the source lacks, and that a restore does not add.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct StrayTopic {
    /// The topic name, from the names of its partition directories.
    pub topic: String,
    /// The topic id, from `partition.metadata`.
    pub topic_id: Uuid,
}

/// Partitions of one topic with the same kind of loss and the same remaining replicas.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct PartitionLoss {
    /// The topic.
    pub topic: String,
    /// The partitions.
    pub partitions: Vec<i32>,
    /// The leader candidates that still have records. A single candidate becomes the leader. With
    /// several, the partitions have no leader.
    pub replicas: Vec<i32>,
    /// The kind of loss.
    pub cause: LossCause,
}

/// The reason why a partition may have lost records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum LossCause {
    /// Every replica is lost, and the partition starts empty.
    NoReplica,
    /// No intact replica of the ISR is left.
    OutOfSync,
    /// The latest replica is damaged, or has lost records.
    Damaged,
    /// Several replicas are left, none was in sync, and not all were read.
    Undecided,
}

impl From<LossGroup<'_>> for PartitionLoss {
    fn from(group: LossGroup<'_>) -> Self {
        let (cause, replicas) = match group.loss {
            Loss::NoData => (LossCause::NoReplica, Vec::new()),
            Loss::OutOfSync(id) => (LossCause::OutOfSync, [*id].into()),
            Loss::Damaged(id) => (LossCause::Damaged, [*id].into()),
            Loss::Undecided(ids) => (LossCause::Undecided, ids.clone()),
        };
        Self {
            topic: group.topic.into(),
            partitions: group.partitions,
            replicas,
            cause,
        }
    }
}

impl From<&KeptPartitions> for KeptTopic {
    fn from(kept: &KeptPartitions) -> Self {
        Self {
            topic: kept.topic.clone(),
            partitions: kept.partitions.clone(),
        }
    }
}

impl From<&Stray> for StrayTopic {
    fn from(stray: &Stray) -> Self {
        Self {
            topic: stray.topic.clone(),
            topic_id: stray.id,
        }
    }
}
