//! The fields of a `meta.properties` as Kafka reads them
//! (`org.apache.kafka.metadata.properties.MetaProperties`, 4.3.1).

use alloc::collections::BTreeMap;
use alloc::string::String;

use thiserror::Error;

use crate::ids::{Uuid, UuidError};
use crate::java::number::parse_i32;
use crate::java::properties::{self, PropertiesError};
use crate::java::text::trim;
use crate::shown::Shown;

pub(super) const CLUSTER_ID: &str = "cluster.id";
pub(super) const DIRECTORY_ID: &str = "directory.id";
pub(super) const NODE_ID: &str = "node.id";
pub(super) const VERSION: &str = "version";
/// The name of `node.id` in version 0.
const BROKER_ID: &str = "broker.id";

/// The fields that Kafka reads from a file, by version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KafkaMetaProperties {
    /// Version 0. Kafka also reads a file without the key `version` as version 0, even an
    /// empty file.
    V0 {
        /// `broker.id`, any number.
        broker_id: Option<i32>,
        /// `directory.id`.
        directory_id: Option<Uuid>,
        /// `cluster.id`, any text.
        cluster_id: Option<String>,
    },
    /// Version 1, which every node in `KRaft` mode writes.
    V1 {
        /// `node.id`, any number.
        node_id: i32,
        /// `directory.id`.
        directory_id: Option<Uuid>,
        /// `cluster.id`, any text.
        cluster_id: String,
    },
}

/// The reason why Kafka refuses a file; the messages are Kafka's.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum KafkaMetaPropertiesError {
    /// The file is not a valid properties file.
    #[error(transparent)]
    Malformed(#[from] PropertiesError),
    /// `version` is not a 32-bit number.
    #[error("Invalid meta.properties version string '{}'", Shown(.0))]
    InvalidVersion(String),
    /// `version` is neither 0 nor 1.
    #[error("Unknown meta.properties version number {0}")]
    UnknownVersion(i32),
    /// Version 1 requires `node.id`.
    #[error("Failed to find node.id")]
    NoNodeId,
    /// The value of this key is not a 32-bit number.
    #[error("Unable to read {0} as a base-10 number.")]
    NotANumber(&'static str),
    /// `directory.id` is not an id.
    #[error("Unable to read directory.id as a Uuid: {0}")]
    DirectoryId(UuidError),
    /// Version 1 requires `cluster.id`.
    #[error("cluster.id was not found.")]
    NoClusterId,
}

impl KafkaMetaProperties {
    /// Reads a file, and checks its fields in Kafka's order: version, node id, directory
    /// id, cluster id. Other keys are ignored.
    ///
    /// # Errors
    ///
    /// [`KafkaMetaPropertiesError`], with Kafka's text.
    pub fn parse(bytes: &[u8]) -> Result<Self, KafkaMetaPropertiesError> {
        let pairs = properties::load(bytes)?;
        match version(&pairs)? {
            0 => Ok(Self::V0 {
                broker_id: integer(&pairs, BROKER_ID)?,
                directory_id: directory_id(&pairs)?,
                cluster_id: pairs.get(CLUSTER_ID).cloned(),
            }),
            1 => Self::from_version_1(&pairs),
            unknown => Err(KafkaMetaPropertiesError::UnknownVersion(unknown)),
        }
    }

    /// Reads the ids from a file whose version is newer than 1. Returns `None` for any other
    /// version, or if the file lacks the ids of version 1.
    pub fn parse_newer(bytes: &[u8]) -> Option<NewerMetaProperties> {
        let pairs = properties::load(bytes).ok()?;
        let version = u8::try_from(version(&pairs).ok()?).ok()?;
        let ids = Self::from_version_1(&pairs).ok()?;
        (version > 1).then_some(NewerMetaProperties { version, ids })
    }

    fn from_version_1(pairs: &Pairs) -> Result<Self, KafkaMetaPropertiesError> {
        Ok(Self::V1 {
            node_id: integer(pairs, NODE_ID)?.ok_or(KafkaMetaPropertiesError::NoNodeId)?,
            directory_id: directory_id(pairs)?,
            cluster_id: pairs
                .get(CLUSTER_ID)
                .cloned()
                .ok_or(KafkaMetaPropertiesError::NoClusterId)?,
        })
    }
}

/// The known part of a file that a newer Kafka has written.
#[derive(Debug)]
pub struct NewerMetaProperties {
    /// The version of the file.
    pub version: u8,
    /// The ids, read by the rules of version 1.
    pub ids: KafkaMetaProperties,
}

type Pairs = BTreeMap<String, String>;

/// Returns the version, or 0 if the file has none.
fn version(pairs: &Pairs) -> Result<i32, KafkaMetaPropertiesError> {
    let Some(text) = pairs.get(VERSION) else {
        return Ok(0);
    };
    // Kafka trims the version, but no other number.
    parse_i32(trim(text)).ok_or_else(|| KafkaMetaPropertiesError::InvalidVersion(text.clone()))
}

fn integer(pairs: &Pairs, key: &'static str) -> Result<Option<i32>, KafkaMetaPropertiesError> {
    pairs
        .get(key)
        .map(|text| parse_i32(text).ok_or(KafkaMetaPropertiesError::NotANumber(key)))
        .transpose()
}

fn directory_id(pairs: &Pairs) -> Result<Option<Uuid>, KafkaMetaPropertiesError> {
    pairs
        .get(DIRECTORY_ID)
        .map(|text| Uuid::parse(text).map_err(KafkaMetaPropertiesError::DirectoryId))
        .transpose()
}
