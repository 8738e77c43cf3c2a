//! The inputs of `kafka-storage format`, apart from the configuration.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::internal::features::KafkaRelease;

use crate::properties::release::Kafka;

/// The flag that chooses the initial controllers. The three flags are mutually exclusive.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum QuorumFlag<'a> {
    /// None of the flags.
    #[default]
    Absent,
    /// `--standalone`.
    Standalone,
    /// `--initial-controllers`, with its value.
    InitialControllers(&'a str),
    /// `--no-initial-controllers`.
    NoInitialControllers,
}

/// The flags that Kafka's own `format` has, as typed.
#[derive(Debug, Clone, Default)]
pub struct FormatFlags<'a> {
    /// `--cluster-id`.
    pub cluster_id: &'a str,
    /// `--release-version`.
    pub release: Option<&'a str>,
    /// Each `--feature`.
    pub features: Vec<&'a str>,
    /// The flag of the quorum.
    pub quorum: QuorumFlag<'a>,
    /// `--ignore-formatted`.
    pub ignore_formatted: bool,
    /// True if there is an `--add-scram`.
    pub adds_scram: bool,
    /// True if there is no `--cluster-id`, so that the stored id is kept, or a new one is
    /// generated. Only [a sole voter](FormatCommand::is_sole_voter) may omit the flag.
    pub omits_cluster_id: bool,
}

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
    pub(super) flags: FormatFlags<'a>,
    pub(super) kafka: &'a Kafka,
    #[debug(skip)]
    pub(super) disks: &'a dyn Disks,
}

impl<'a> FormatCommand<'a> {
    /// Creates a command that behaves like `kafka-storage format` of this Kafka version.
    pub fn new(flags: FormatFlags<'a>, kafka: &'a Kafka, disks: &'a dyn Disks) -> Self {
        Self {
            flags,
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
