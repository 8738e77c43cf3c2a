//! The result of a restore, as values of a report.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::Code;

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
    /// The number of partitions whose lists had a lost broker.
    pub changed_partitions: usize,
    /// The settings in which `unclean.leader.election.enable` is turned off.
    pub unclean_elections: Vec<UncleanElection>,
    /// The partitions that have lost every replica in sync.
    pub losses: Vec<PartitionLoss>,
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

/// Partitions of one topic that have lost the same.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct PartitionLoss {
    /// The topic.
    pub topic: String,
    /// The partitions.
    pub partitions: Vec<i32>,
    /// The replicas that are left, all out of sync. If there is exactly one, it leads. Otherwise, the
    /// partitions have no leader.
    pub replicas: Vec<i32>,
}
