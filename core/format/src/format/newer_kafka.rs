//! The rule for a Kafka that is newer than this program knows.
//!
//! The default feature levels of such a Kafka are unknown, so a node that may bootstrap a cluster
//! needs an explicit metadata.version. A node that only joins never uses its bootstrap records, and
//! a formatted node gets none.

use super::error::FormatError;
use super::quorum::Quorum;
use super::request::{CheckedRequest, ConfiguredRole, KafkaSupport};
use crate::features::Feature;
use crate::ids::NodeId;
use crate::layout::Layout;

/// Refuses a node that may bootstrap its cluster.
fn require_joining_node(
    node_id: NodeId,
    role: ConfiguredRole,
    quorum: &Quorum,
) -> Result<(), FormatError> {
    let is_voter = match quorum {
        Quorum::Static | Quorum::Standalone(_) => true,
        Quorum::InitialControllers(voters) => voters.get(node_id.get()).is_some(),
        Quorum::NoInitialControllers => false,
    };
    let may_bootstrap = match role {
        ConfiguredRole::Unknown => is_voter,
        ConfiguredRole::Broker => false,
        ConfiguredRole::StaticVoter | ConfiguredRole::SoleStaticVoter => true,
    };
    if may_bootstrap {
        return Err(FormatError::NewerKafka);
    }
    Ok(())
}

impl CheckedRequest {
    /// Applies the rule, for a run that formats the metadata log directory.
    ///
    /// # Errors
    /// [`FormatError::NewerKafka`].
    pub(super) fn check_newer_kafka(&self) -> Result<(), FormatError> {
        if !self.has_defaults_of_older_kafka() {
            return Ok(());
        }
        require_joining_node(self.node_id, self.role, &self.quorum)
    }

    /// Returns whether a `meta.properties` of a newer Kafka counts as formatted.
    pub(super) fn accepts_newer_kafka(&self) -> bool {
        self.layout == Layout::Kafka
            && self.ignore_formatted
            && self.kafka_support != KafkaSupport::Known
    }

    /// Returns whether the feature levels are the defaults of an older Kafka than the node runs.
    pub(super) fn has_defaults_of_older_kafka(&self) -> bool {
        self.kafka_support == KafkaSupport::Newer
            && !self.requested_features.contains(&Feature::MetadataVersion)
    }
}
