//! The reasons why a `meta.properties` cannot be read, or is not accepted.

use alloc::string::String;

use thiserror::Error;

use super::file::FILE_NAME;
use super::kafka::KafkaMetaPropertiesError;
use super::start::StartError;
use crate::filesystem::Fault;
use crate::ids::UuidError;
use crate::shown::Shown;

/// The reason why a `meta.properties` is not accepted.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum MetaPropertiesError {
    /// Kafka refuses the file too, with this message.
    #[error(transparent)]
    Kafka(#[from] KafkaMetaPropertiesError),
    /// The file is of version 0.
    #[error(
        "the file is version 0, which only ZooKeeper brokers write, or is empty or truncated: \
         restore the file, or pass --kafka-version for a Kafka node"
    )]
    Version0,
    /// The cluster id is not an id of 16 bytes. Kafka accepts any text, but krabka does
    /// not.
    #[error(
        "cluster.id `{}` is not a 22-character base64url id, as krabka requires: {cause}",
        Shown(text)
    )]
    ClusterId {
        /// The text in the file.
        text: String,
        /// The reason why the text is not an id.
        cause: UuidError,
    },
    /// Kafka reads the file, but no node starts with it.
    #[error("{0}: restore the file")]
    Start(StartError),
}

impl MetaPropertiesError {
    /// Returns whether the file has a higher version than any known Kafka writes.
    pub const fn is_newer(&self) -> bool {
        matches!(
            self,
            Self::Kafka(KafkaMetaPropertiesError::UnknownVersion(2..))
        )
    }
}

/// The reason why the `meta.properties` of a log directory cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum ReadError {
    /// The file system failed.
    #[error("cannot {} {FILE_NAME}: {}", .0.operation, .0.kind)]
    File(Fault),
    /// The content is invalid.
    #[error("cannot read {FILE_NAME}: {0}")]
    Content(MetaPropertiesError),
}

impl From<MetaPropertiesError> for ReadError {
    fn from(cause: MetaPropertiesError) -> Self {
        Self::Content(cause)
    }
}
