//! The metadata of a cluster as of one record of its log: Kafka's `MetadataImage`, and the quorum.
//!
//! [`Replay`] selects the records to apply, `apply` implements each record type, and `topics`
//! stores the partitions. Secrets are redacted before they reach the image, except for the
//! salt and the stored key of a SCRAM credential, with which nobody can log in.

mod apply;
mod error;
pub(crate) mod key;
mod partition;
mod partitions;
mod replay;
mod topics;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::finding::MigrationState;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::{VoterEndpoint, VoterRecord};
use serde::Serialize;

pub(crate) use partition::{Partition, PartitionList, PartitionUpdate, SinceElection};
pub(crate) use replay::Replay;
pub(crate) use topics::{Topic, Topics};

/// Named values, grouped by their owner `K`. No group is empty.
pub(crate) type Grouped<K, V> = BTreeMap<K, BTreeMap<String, V>>;

/// The result of a replay.
#[derive(Debug, Default)]
pub(crate) struct ClusterImage {
    pub(crate) metadata: Metadata,
    pub(crate) kraft_version: Option<i16>,
    /// The latest voter set. The log of a static quorum has none.
    pub(crate) voters: Vec<VoterRecord>,
    /// The offset after the last record, and the leader epoch of that record.
    pub(crate) end: Option<(i64, i32)>,
    /// The number of conflicting records that krabka would skip.
    pub(crate) skipped: u64,
}

/// The state that metadata records build up, as opposed to control records.
#[derive(Debug, Default)]
pub(crate) struct Metadata {
    pub(crate) access_control: BTreeMap<Uuid, AccessControl>,
    pub(crate) brokers: BTreeMap<i32, Registration>,
    pub(crate) configurations: Grouped<(ConfigResourceType, String), String>,
    pub(crate) controllers: BTreeMap<i32, ControllerRegistration>,
    pub(crate) features: BTreeMap<String, i16>,
    pub(crate) migration: MigrationState,
    /// The first producer id that no broker has been given.
    pub(crate) next_producer_id: i64,
    /// The quotas of each entity, such as `user=alice,client-id=x`.
    pub(crate) quotas: Grouped<String, f64>,
    pub(crate) tokens: BTreeMap<String, Token>,
    pub(crate) topics: Topics,
    /// The SCRAM credentials of each user, by mechanism.
    pub(crate) users: Grouped<String, StoredCredential>,
}

/// The part of a SCRAM credential that verifies a password.
#[derive(derive_more::Debug)]
pub(crate) struct StoredCredential {
    pub(crate) iterations: i32,
    #[debug(skip)]
    pub(crate) salt: Vec<u8>,
    #[debug(skip)]
    pub(crate) stored_key: Vec<u8>,
}

/// A registered controller.
#[derive(Debug)]
pub(crate) struct ControllerRegistration {
    pub(crate) endpoints: Vec<VoterEndpoint>,
    /// The highest level of `metadata.version` that it supports.
    pub(crate) max_metadata_level: Option<i16>,
}

/// A registered broker.
#[derive(Debug)]
pub(crate) struct Registration {
    pub(crate) epoch: i64,
    pub(crate) endpoints: Vec<VoterEndpoint>,
    pub(crate) rack: Option<String>,
    pub(crate) is_fenced: bool,
    pub(crate) is_shutting_down: bool,
    pub(crate) directories: Vec<Uuid>,
}

/// The type of resource that a configuration belongs to (`ConfigResource.Type`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConfigResourceType {
    Broker,
    ClientMetrics,
    Group,
    Topic,
    Unknown,
}

/// An ACL. Its enums stay numeric, because a newer Kafka can add values.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AccessControl {
    pub(crate) principal: String,
    pub(crate) host: String,
    pub(crate) operation: i8,
    pub(crate) permission_type: i8,
    pub(crate) resource_type: i8,
    pub(crate) resource_name: String,
    pub(crate) pattern_type: i8,
}

/// A delegation token.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Token {
    owner: String,
    expiration_timestamp: i64,
}
