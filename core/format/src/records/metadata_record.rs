//! Decoded metadata records, independent of Kafka's and krabka's encodings.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::access_control::AccessControlEntry;
use super::client_quota::ClientQuota;
use crate::ids::Uuid;
use crate::shown::Shown;

/// A metadata record that can be written as a bootstrap record.
///
/// The structs have the fields of both encodings, and each field that exists in only one says so.
/// The other encoding's decoder sets it to zero, an empty string, [`Uuid::ZERO`], `None` or
/// [`LeaderRecoveryState::Recovered`].
///
/// Formatting fills in the missing values: a partition's topic name or id, a topic's partition
/// count and replication factor, and an ACL's id.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum MetadataRecord {
    /// The finalized level of a feature.
    FeatureLevel(FeatureLevel),
    /// The SCRAM credential of a user.
    ScramCredential(ScramCredential),
    /// One entry of the access control list.
    AccessControlEntry(AccessControlEntry),
    /// A topic.
    Topic(Topic),
    /// A partition of a topic.
    Partition(Partition),
    /// The configuration of a topic. Formatting keeps only the last one for each topic.
    TopicConfig(TopicConfig),
    /// A client quota.
    ClientQuota(ClientQuota),
    /// The epoch of the finalized features, krabka's `V1FeaturesEpoch`. In Kafka's encoding, it is
    /// a `NoOpRecord` with a tagged field, which Apache Kafka ignores.
    FeaturesEpoch(i64),
}

/// Kafka's `FeatureLevelRecord`, krabka's `V1FeatureLevel`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FeatureLevel {
    /// The feature, e.g. `metadata.version`.
    pub name: String,
    /// The finalized level.
    pub level: i16,
}

/// Kafka's `UserScramCredentialRecord`, krabka's `V1ScramCredential`
/// (RFC 5802). Its `Debug` form shows no key material.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
pub struct ScramCredential {
    /// The user's name.
    pub user: String,
    /// The hash function.
    pub mechanism: ScramMechanism,
    /// The salt of the user's password.
    #[debug("<{} bytes>", salt.len())]
    pub salt: Vec<u8>,
    /// `H(HMAC(salted password, "Client Key"))`.
    #[debug("<{} bytes>", stored_key.len())]
    pub stored_key: Vec<u8>,
    /// `HMAC(salted password, "Server Key")`.
    #[debug("<{} bytes>", server_key.len())]
    pub server_key: Vec<u8>,
    /// The number of hash iterations, at most 2³¹ − 1 in Kafka's encoding.
    pub iterations: u32,
}

/// The hash function of a SCRAM credential.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum ScramMechanism {
    /// SCRAM-SHA-256.
    Sha256,
    /// SCRAM-SHA-512.
    Sha512,
}

impl ScramMechanism {
    /// Returns the mechanism's name in SASL, e.g. `SCRAM-SHA-256`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Sha256 => "SCRAM-SHA-256",
            Self::Sha512 => "SCRAM-SHA-512",
        }
    }

    /// Returns Kafka's `ScramMechanism.type`.
    pub const fn code(self) -> i8 {
        match self {
            Self::Sha256 => 1,
            Self::Sha512 => 2,
        }
    }

    /// Returns the mechanism with Kafka's `code`.
    pub const fn from_code(code: i8) -> Option<Self> {
        match code {
            1 => Some(Self::Sha256),
            2 => Some(Self::Sha512),
            _ => None,
        }
    }
}

/// Kafka's `TopicRecord`, krabka's `V1Topic`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topic {
    /// The topic's name.
    pub name: String,
    /// The topic's id.
    pub topic_id: Uuid,
    /// The number of partitions; only in krabka's encoding.
    pub partitions: i32,
    /// The number of replicas of each partition; only in krabka's encoding.
    pub replication_factor: i16,
}

/// Kafka's `PartitionRecord`, krabka's `V1Partition`. Replicas are node ids,
/// 0 to 2³¹ − 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Partition {
    /// The topic's name; only in krabka's encoding.
    pub topic: String,
    /// The topic's id; only in Kafka's encoding.
    pub topic_id: Uuid,
    /// The partition's number, from 0.
    pub partition: i32,
    /// The node id of the leader, if there is one. krabka's encoding has 0 for `None`. So if node 0
    /// is a replica, `None` is decoded as `Some(0)`.
    pub leader: Option<i32>,
    /// The recovery state of the leader; only in Kafka's encoding.
    pub leader_recovery_state: LeaderRecoveryState,
    /// The epoch of the leader. Before the first epoch, it is −1.
    pub leader_epoch: i32,
    /// The epoch of the partition. Before the first epoch, it is −1.
    pub partition_epoch: i32,
    /// All replicas, the preferred leader first.
    pub replicas: Vec<i32>,
    /// The replicas that are in sync.
    pub isr: Vec<i32>,
    /// The replicas that a reassignment adds.
    pub adding_replicas: Vec<i32>,
    /// The replicas that a reassignment removes.
    pub removing_replicas: Vec<i32>,
    /// The directory of each replica (KIP-858), in the order of `replicas`. An unknown
    /// directory is [`Uuid::ZERO`], Kafka's `DirectoryId.UNASSIGNED`. The list is empty if
    /// no directories are recorded.
    pub directories: Vec<Uuid>,
    /// The replicas that may lead although they are not in sync (KIP-966); only in Kafka's
    /// encoding.
    pub eligible_leader_replicas: Option<Vec<i32>>,
    /// The last known eligible leader replicas (KIP-966); only in Kafka's encoding.
    pub last_known_elr: Option<Vec<i32>>,
}

/// Kafka's `LeaderRecoveryState`: whether the leader still has to recover from an unclean
/// election.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum LeaderRecoveryState {
    /// The leader was in sync when it was elected, or has recovered since.
    #[default]
    Recovered,
    /// The leader was not in sync when it was elected, and has not recovered yet.
    Recovering,
}

impl LeaderRecoveryState {
    /// Returns Kafka's `LeaderRecoveryState.value`.
    pub const fn code(self) -> i8 {
        match self {
            Self::Recovered => 0,
            Self::Recovering => 1,
        }
    }

    /// Returns the state with Kafka's `code`.
    pub const fn from_code(code: i8) -> Option<Self> {
        match code {
            0 => Some(Self::Recovered),
            1 => Some(Self::Recovering),
            _ => None,
        }
    }
}

/// krabka's `V1TopicConfig`. In Kafka's encoding, it is a `ConfigRecord` for each setting.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct TopicConfig {
    /// The topic's name.
    pub topic: String,
    /// All settings that the topic overrides, by name, e.g. `cleanup.policy`.
    pub overrides: BTreeMap<String, String>,
}

impl TopicConfig {
    /// Creates the configuration of a topic from the names and the values of its settings.
    pub fn new<N: Into<String>, V: Into<String>>(
        topic: impl Into<String>,
        overrides: impl IntoIterator<Item = (N, V)>,
    ) -> Self {
        let overrides = overrides.into_iter();
        Self {
            topic: topic.into(),
            overrides: overrides
                .map(|(name, value)| (name.into(), value.into()))
                .collect(),
        }
    }
}

impl MetadataRecord {
    /// Describes the record for a message, without keys and salts.
    pub fn description(&self) -> String {
        match self {
            Self::FeatureLevel(feature) => {
                format!("feature {}={}", Shown(&feature.name), feature.level)
            }
            Self::ScramCredential(credential) => format!(
                "the {} credential of {}",
                credential.mechanism.name(),
                Shown(&credential.user)
            ),
            Self::AccessControlEntry(entry) => format!(
                "an ACL of {} for {:?} {}",
                Shown(&entry.principal),
                entry.resource_type,
                Shown(&entry.resource_name)
            ),
            Self::Topic(topic) => format!("topic {}", Shown(&topic.name)),
            Self::Partition(partition) => {
                format!("partition {} of a topic", partition.partition)
            }
            Self::TopicConfig(config) => {
                format!("a configuration of topic {}", Shown(&config.topic))
            }
            Self::ClientQuota(quota) => format!("a quota {}", Shown(&quota.key)),
            Self::FeaturesEpoch(epoch) => format!("epoch {epoch} of the features"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::{format, vec};

    #[test]
    fn the_debug_form_of_a_credential_shows_no_key_material() {
        let credential = MetadataRecord::ScramCredential(ScramCredential {
            user: "alice".into(),
            mechanism: ScramMechanism::Sha256,
            salt: vec![201; 16],
            stored_key: vec![202; 32],
            server_key: vec![203; 32],
            iterations: 4096,
        });
        let shown = format!("{credential:?} {credential:#?}");
        assert!(shown.contains("alice"), "{shown}");
        assert!(shown.contains("<16 bytes>"), "{shown}");
        for secret in ["201", "202", "203"] {
            assert!(!shown.contains(secret), "{shown}");
        }
    }
}
