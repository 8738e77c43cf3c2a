//! The result of a restore, as values of a report.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::Code;
use crate::ids::Uuid;

/// The reason why a restore is refused, or has failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct RestoreError {
    /// The code of the cause.
    pub code: Code,
    /// The text.
    pub message: String,
}

impl RestoreError {
    #[doc(hidden)]
    pub const fn new(code: Code, message: String) -> Self {
        Self { code, message }
    }
}

/// What a restore has added to the log of its source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Restored {
    /// The node whose log was the source.
    pub source_node_id: i32,
    /// The end of the source, at which the new segment begins.
    pub offset: i64,
    /// The epoch of the new segment.
    pub epoch: i32,
    /// The leader epoch of all partitions. A report of version 0.2.0 lacks it.
    pub leader_epoch: Option<i32>,
    /// The first producer id that the cluster gives out. A report of version 0.2.0 lacks it.
    pub next_producer_id: Option<i64>,
    /// The number of partitions that have got another leader, or other replicas in sync.
    pub changed_partitions: usize,
    /// The settings in which `unclean.leader.election.enable` is turned off.
    pub unclean_elections: Vec<UncleanElection>,
    /// The partitions that have lost every whole replica in sync.
    pub losses: Vec<PartitionLoss>,
    /// The partitions that only the disks had, and that the metadata now has.
    #[serde(default)]
    pub kept_topics: Vec<KeptTopic>,
    /// The topics that only the disks have, and that Kafka sets aside or removes.
    #[serde(default)]
    pub stray_topics: Vec<StrayTopic>,
    /// The surviving brokers whose partitions were not all read.
    #[serde(default)]
    pub unseen_brokers: Vec<i32>,
}

impl Restored {
    #[doc(hidden)]
    pub const fn new(source_node_id: i32, offset: i64, epoch: i32) -> Self {
        Self {
            source_node_id,
            offset,
            epoch,
            leader_epoch: None,
            next_producer_id: None,
            changed_partitions: 0,
            unclean_elections: Vec::new(),
            losses: Vec::new(),
            kept_topics: Vec::new(),
            stray_topics: Vec::new(),
            unseen_brokers: Vec::new(),
        }
    }
}

/// Partitions that the source lacks, and that a restore adds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KeptTopic {
    /// The topic.
    pub topic: String,
    /// The partitions. If they begin with 0, the source lacks the whole topic.
    pub partitions: Vec<i32>,
}

impl KeptTopic {
    #[doc(hidden)]
    pub const fn new(topic: String, partitions: Vec<i32>) -> Self {
        Self { topic, partitions }
    }
}

/// A topic with partitions that the source lacks, and that a restore does not add.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StrayTopic {
    /// The name in the names of the directories.
    pub topic: String,
    /// The id in their `partition.metadata`.
    pub topic_id: Uuid,
}

impl StrayTopic {
    #[doc(hidden)]
    pub const fn new(topic: String, topic_id: Uuid) -> Self {
        Self { topic, topic_id }
    }
}

/// A setting `unclean.leader.election.enable` that a restore has set to false.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct UncleanElection {
    /// `topics` or `brokers`, as `kafka-configs` takes it.
    pub entity_type: String,
    /// The topic or the broker. It is empty for the default of all brokers.
    pub entity_name: String,
    /// True if the metadata had the setting. Otherwise, each `server.properties` decided.
    pub was_stored: bool,
}

impl UncleanElection {
    #[doc(hidden)]
    pub const fn new(entity_type: String, entity_name: String, was_stored: bool) -> Self {
        Self {
            entity_type,
            entity_name,
            was_stored,
        }
    }
}

/// Partitions of one topic that have lost the same.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PartitionLoss {
    /// The topic.
    pub topic: String,
    /// The partitions.
    pub partitions: Vec<i32>,
    /// The replicas with records that may lead. If there is exactly one, it leads. If there are
    /// several, the partitions have no leader.
    pub replicas: Vec<i32>,
    /// What is lost. A report of version 0.2.0 lacks it.
    pub cause: Option<LossCause>,
}

impl PartitionLoss {
    #[doc(hidden)]
    pub const fn new(
        topic: String,
        partitions: Vec<i32>,
        replicas: Vec<i32>,
        cause: Option<LossCause>,
    ) -> Self {
        Self {
            topic,
            partitions,
            replicas,
            cause,
        }
    }
}

/// What a partition has lost.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum LossCause {
    /// Every replica is lost, and the partition begins again.
    NoReplica,
    /// No whole replica is left that was in sync.
    OutOfSync,
    /// The latest replica is damaged, or has lost records.
    Damaged,
    /// Several replicas are left, none was in sync, and not all were read.
    Undecided,
}
