//! Checks whether a Kafka broker would start with a given `meta.properties`.
//!
//! The rules come from `MetaPropertiesEnsemble.verify` and `KafkaRaftServer.initializeLogDirs`.
//! Rules that compare several directories are not covered here.

use thiserror::Error;

use super::kafka::KafkaMetaProperties;
use crate::ids::Uuid;

/// The reason why Kafka would not start with a well-formed file. Each message begins with Kafka's
/// wording.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[expect(clippy::enum_variant_names, reason = "each names an id")]
pub enum StartError {
    /// The node id is negative, which no configuration can have.
    #[error("Stored node id {0} doesn't match any node: ids begin at 0")]
    NodeId(i32),
    /// The directory id is reserved by Kafka.
    #[error("Invalid reserved directory ID {0} found")]
    ReservedDirectoryId(Uuid),
    /// A file of version 0 has no `broker.id`.
    #[error(
        "node ID not found: the file has neither version=1 nor broker.id, so it may be empty, \
         truncated or overwritten"
    )]
    NoNodeId,
    /// A file of version 0 has no `cluster.id`.
    #[error("cluster ID not found: the file is version 0 and has no cluster.id")]
    NoClusterId,
}

impl KafkaMetaProperties {
    /// Returns the id of the node, which version 0 may lack.
    pub const fn node_id(&self) -> Option<i32> {
        match self {
            Self::V0 { broker_id, .. } => *broker_id,
            Self::V1 { node_id, .. } => Some(*node_id),
        }
    }

    /// Returns the cluster id as it is stored, which version 0 may lack.
    pub fn cluster_id(&self) -> Option<&str> {
        match self {
            Self::V0 { cluster_id, .. } => cluster_id.as_deref(),
            Self::V1 { cluster_id, .. } => Some(cluster_id),
        }
    }

    /// Returns the directory id, if there is one.
    pub const fn directory_id(&self) -> Option<Uuid> {
        match self {
            Self::V0 { directory_id, .. } | Self::V1 { directory_id, .. } => *directory_id,
        }
    }

    /// Checks that a Kafka broker can start with this file, and returns the node id
    /// and the cluster id. Brokers of 4.x start with version 0 too.
    ///
    /// # Errors
    /// The first of Kafka's rules that the file breaks.
    pub fn check_start(&self) -> Result<(i32, &str), StartError> {
        if let Some(negative @ ..0) = self.node_id() {
            return Err(StartError::NodeId(negative));
        }
        if let Some(id) = self.directory_id().filter(Uuid::is_reserved) {
            return Err(StartError::ReservedDirectoryId(id));
        }
        self.required_ids()
    }

    /// Returns the node id and the cluster id, without which no broker starts.
    pub(super) fn required_ids(&self) -> Result<(i32, &str), StartError> {
        let node_id = self.node_id().ok_or(StartError::NoNodeId)?;
        let cluster_id = self.cluster_id().ok_or(StartError::NoClusterId)?;
        Ok((node_id, cluster_id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    const CLUSTER: &str = "cluster.id=4L6g3nShT-eMCtK--X86sw\n";

    /// The expected texts are the first words of the errors of Kafka 4.3.1 and 4.4.0 in
    /// `initializeLogDirs`, or `None` if Kafka starts.
    #[test]
    fn check_start_gives_the_same_result_as_kafka() {
        const NO_NODE: &str = "node ID not found";
        for (content, kafka) in [
            ("version=0\nbroker.id=1\nCLUSTER", None),
            ("broker.id=1\nCLUSTER", None),
            ("version=1\nnode.id=1\nCLUSTER", None),
            ("version=1\nnode.id=1\ncluster.id=", None),
            ("version=1\nnode.id=1\ncluster.id=my-cluster", None),
            ("", Some(NO_NODE)),
            ("# a comment", Some(NO_NODE)),
            ("\0\0\0\0", Some(NO_NODE)),
            ("node.id=1\n", Some(NO_NODE)),
            ("version=0\nCLUSTER", Some(NO_NODE)),
            ("version=0\nnode.id=1\nCLUSTER", Some(NO_NODE)),
            ("version=0\nbroker.id=1", Some("cluster ID not found")),
            (
                "version=0\nbroker.id=1\nCLUSTERdirectory.id=AAAAAAAAAAAAAAAAAAAAAA",
                Some("Invalid reserved directory ID AAAAAAAAAAAAAAAAAAAAAA found"),
            ),
            (
                "version=1\nnode.id=1\nCLUSTERdirectory.id=AAAAAAAAAAAAAAAAAAAAAg",
                Some("Invalid reserved directory ID AAAAAAAAAAAAAAAAAAAAAg found"),
            ),
            (
                "version=1\nnode.id=-3\nCLUSTER",
                Some("Stored node id -3 doesn't match"),
            ),
        ] {
            let file = content.replace("CLUSTER", CLUSTER);
            let read = KafkaMetaProperties::parse(file.as_bytes()).unwrap();
            let refused = read.check_start().err().map(|error| error.to_string());
            let matches_kafka = match (&refused, kafka) {
                (Some(text), Some(kafka)) => text.starts_with(kafka),
                (refused, kafka) => refused.is_none() && kafka.is_none(),
            };
            assert!(
                matches_kafka,
                "{content}: {refused:?}, but {kafka:?} in Kafka"
            );
        }
    }
}
