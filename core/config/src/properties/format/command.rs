//! The inputs of `kafka-storage format`, apart from the configuration.

use alloc::string::String;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::flags::FormatArguments;

use crate::properties::release::Kafka;

/// The ids in the `meta.properties` of a formatted directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoredIds {
    /// `cluster.id`.
    pub cluster_id: Option<String>,
    /// `node.id`, or `broker.id`.
    pub node_id: Option<i32>,
}

/// Read access to a node's formatted directories, which a rerun of the format needs.
pub trait Disks {
    /// Returns the ids of a directory, or `None` if it is not formatted.
    fn ids(&self, path: &str) -> Option<StoredIds>;

    /// Returns the level of `metadata.version` in a metadata log directory, if it can be read.
    fn metadata_level(&self, path: &str) -> Option<i16>;
}

/// One call of `kafka-storage format`.
#[derive(derive_more::Debug)]
pub struct FormatCommand<'a> {
    pub arguments: &'a FormatArguments,
    pub(super) kafka: &'a Kafka,
    #[debug(skip)]
    pub(super) disks: &'a dyn Disks,
}

impl<'a> FormatCommand<'a> {
    /// Creates a command that behaves like `kafka-storage format` of this Kafka version.
    pub fn new(arguments: &'a FormatArguments, kafka: &'a Kafka, disks: &'a dyn Disks) -> Self {
        Self {
            arguments,
            kafka,
            disks,
        }
    }

    pub(super) fn is_formatted(&self, path: &str) -> bool {
        self.disks.ids(path).is_some()
    }

    /// Returns the `metadata.version` of a directory, or `None` if it is not formatted. An
    /// unreadable or too new version is replaced by the latest known one.
    pub(super) fn stored_version(&self, path: &str, is_unstable: bool) -> Option<MetadataVersion> {
        if !self.is_formatted(path) {
            return None;
        }
        let latest = KafkaRelease::LATEST.latest(is_unstable);
        let level = self.disks.metadata_level(path);
        let stored = level.and_then(MetadataVersion::from_feature_level);
        Some(stored.map_or(latest, |stored| stored.min(latest)))
    }
}
