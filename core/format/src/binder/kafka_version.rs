//! Words the errors of `--kafka-version` for the command line.

use alloc::format;
use alloc::string::{String, ToString as _};

use crate::features::KafkaVersionError;
use crate::shown::Refused;

/// Returns Kafka's own message if Kafka has one, and otherwise a message that names the flags.
pub(super) fn message(error: &KafkaVersionError) -> String {
    match error {
        KafkaVersionError::ClusterId { text, cause, .. } => format!(
            "Cluster ID string {} does not appear to be a valid UUID: {cause}",
            Refused(text)
        ),
        KafkaVersionError::DynamicQuorum { release, .. } => format!(
            "Kafka {release} has no dynamic quorum. Leave out --standalone, --initial-controllers \
             and --no-initial-controllers, and set controller.quorum.voters on the node."
        ),
        KafkaVersionError::SeveralDirectories { version, first, .. } => format!(
            "Invalid configuration for metadata version: requirement failed: Multiple log \
             directories (aka JBOD) are not supported in the current MetadataVersion {version}. \
             Need {first} or higher"
        ),
        other @ KafkaVersionError::Feature(_) => other.to_string(),
    }
}
