//! The part of a report that describes a restore.
//!
//! A restore copies a surviving metadata log, the *source*, and appends one new segment to it.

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

/// The changes that a restore has appended to the source log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Restored {
    /// The node whose log was the source.
    pub source_node_id: i32,
    /// The end offset of the source, at which the new segment begins.
    pub offset: i64,
    /// The epoch of the new segment.
    pub epoch: i32,
    /// The leader epoch of all partitions. A report of version 0.2.0 lacks it.
    pub leader_epoch: Option<i32>,
    /// The first producer id that the restored cluster issues. A report of version 0.2.0 lacks it.
    pub next_producer_id: Option<i64>,
    /// The number of partitions whose leader or ISR has changed.
    pub changed_partitions: usize,
    /// The settings in which `unclean.leader.election.enable` is turned off.
    pub unclean_elections: Vec<UncleanElection>,
    /// The partitions that have no intact in-sync replica left.
    pub losses: Vec<PartitionLoss>,
    /// The partitions that were on the disks but not in the source, and that the restore has added.
    #[serde(default)]
    pub kept_topics: Vec<KeptTopic>,
    /// The topics that are on the disks but not in the metadata. Kafka sets them aside or removes
    /// them.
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
    /// The topic name, from the names of its partition directories.
    pub topic: String,
    /// The topic id, from `partition.metadata`.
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
    /// `topics` or `brokers`: the `--entity-type` of `kafka-configs`.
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

/// Partitions of one topic with the same kind of loss and the same remaining replicas.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PartitionLoss {
    /// The topic.
    pub topic: String,
    /// The partitions.
    pub partitions: Vec<i32>,
    /// The leader candidates that still have records. A single candidate becomes the leader. With
    /// several, the partitions have no leader.
    pub replicas: Vec<i32>,
    /// The kind of loss. A report of version 0.2.0 lacks it.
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

/// The reason why a partition may have lost records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum LossCause {
    /// Every replica is lost, and the partition starts empty.
    NoReplica,
    /// No intact replica of the ISR is left.
    OutOfSync,
    /// The latest replica is damaged, or has lost records.
    Damaged,
    /// Several replicas are left, none was in sync, and not all were read.
    Undecided,
}
