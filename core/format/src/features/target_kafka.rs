//! The Kafka version that a format is for, and the settings that this version cannot start with.

use alloc::string::{String, ToString as _};
use core::str::FromStr;

use super::parsed_version::{InvalidKafkaVersion, ParsedVersion};
use super::{Feature, FeatureError, FinalizedFeatures, KafkaVersion, MetadataVersion};
use crate::ids::{GivenClusterId, Uuid, UuidError};
use crate::shown::Refused;

/// The level of 3.9-IV0, the first version with a dynamic quorum (KIP-853).
const FIRST_DYNAMIC_QUORUM_LEVEL: i16 = 21;

/// The first version with directory ids (KIP-858).
const FIRST_JBOD_VERSION: &str = "3.7-IV2";

/// The lowest version of Apache Kafka that the nodes run: the value of `--kafka-version`.
///
/// It is parsed from a text such as `4.3.1` or `4.3`, or from a version of Confluent Platform such
/// as `7.9.0`. A version that is newer than this crate knows is valid, but bootstraps a cluster only
/// with an explicit [release](super::FeatureSettings::release).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TargetKafka {
    /// `None` for a version that is newer than all known ones.
    pub(crate) known: Option<KafkaVersion>,
}

impl FromStr for TargetKafka {
    type Err = InvalidKafkaVersion;

    fn from_str(text: &str) -> Result<Self, InvalidKafkaVersion> {
        let known = match ParsedVersion::parse_whole(text)? {
            ParsedVersion::Known { version, .. } => Some(version),
            ParsedVersion::Newer => None,
            ParsedVersion::TooOld => return Err(InvalidKafkaVersion::TooOld),
            ParsedVersion::Invalid => return Err(InvalidKafkaVersion::Unknown),
        };
        Ok(Self { known })
    }
}

/// A setting that the [`TargetKafka`] does not support.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KafkaVersionError {
    /// The cluster id is not a UUID, which Kafka before 3.7 requires.
    #[error(
        "Before Kafka 3.7, a cluster id must be a UUID, but {} is not: {cause}",
        Refused(text)
    )]
    ClusterId {
        /// The cluster id.
        text: String,
        /// The reason why it is not a UUID.
        cause: UuidError,
    },
    /// The quorum is dynamic, which Kafka before 3.9 does not support.
    #[error("Kafka {release} has no dynamic quorum. Format a static quorum.")]
    DynamicQuorum {
        /// The release, such as `3.8`.
        release: &'static str,
    },
    /// A feature level has a dependency in this version that later versions have dropped.
    #[error(transparent)]
    Feature(FeatureError),
    /// The node has several log directories, but its `metadata.version` has no directory ids.
    #[error(
        "Several log directories need metadata.version {first} or later, but it is {version}. \
         Choose a newer release, or one log directory."
    )]
    SeveralDirectories {
        /// The requested version.
        version: MetadataVersion,
        /// The first version that supports them.
        first: &'static str,
    },
}

impl KafkaVersionError {
    /// Returns whether a rerun can do without the setting. A rerun still compares the cluster id.
    pub const fn is_only_for_bootstrap(&self) -> bool {
        match self {
            Self::ClusterId { .. } => false,
            Self::DynamicQuorum { .. } | Self::Feature(_) | Self::SeveralDirectories { .. } => true,
        }
    }
}

impl KafkaVersion {
    /// Returns the default of `--release-version`.
    pub fn default_version(self, is_unstable: bool) -> MetadataVersion {
        let release = self.release;
        release.latest(is_unstable && release.tool().defaults_to_unstable)
    }

    /// Returns the cluster id as the release stores it: as typed, or before 3.7 as a parsed UUID.
    ///
    /// # Errors
    /// The version cannot start with these values.
    pub fn cluster_id(self, text: &str) -> Result<GivenClusterId, KafkaVersionError> {
        if self.release.tool().compares_ids {
            return Ok(GivenClusterId::as_typed(text));
        }
        match Uuid::parse(text) {
            Ok(id) => Ok(GivenClusterId::as_typed(&id.to_string())),
            Err(cause) => Err(KafkaVersionError::ClusterId {
                text: text.into(),
                cause,
            }),
        }
    }

    /// Returns whether `controller.quorum.voters`, rather than a format flag, decides between a
    /// static and a dynamic quorum. An unknown patch version counts as the first one.
    pub fn has_quorum_in_config(self) -> bool {
        let patches = self.release.tool().takes_quorum_from_config;
        patches.include(self.patch) == Some(true)
    }

    /// Applies the feature level checks that only older Kafka versions have. `data_directories` is
    /// the number of directories that hold partitions.
    ///
    /// # Errors
    /// The version cannot start with these values.
    pub fn check_levels(
        self,
        features: &FinalizedFeatures,
        data_directories: usize,
    ) -> Result<(), KafkaVersionError> {
        let version = features.metadata_version();
        // Kafka dropped this entry of `KRaftVersion.dependencies` when `controller.quorum.voters`
        // began to select the kind of quorum.
        let level = features.kraft_version();
        if level > 0
            && !self.has_quorum_in_config()
            && version.feature_level() < FIRST_DYNAMIC_QUORUM_LEVEL
        {
            return Err(KafkaVersionError::Feature(FeatureError::UnmetDependency {
                feature: Feature::KRaftVersion,
                level,
                on: Feature::MetadataVersion,
                minimum: FIRST_DYNAMIC_QUORUM_LEVEL,
            }));
        }
        let checks_directories = self.release.tool().checks_directory_count;
        let has_several = data_directories > 1;
        if checks_directories && has_several && version.find_release(FIRST_JBOD_VERSION).is_none() {
            return Err(KafkaVersionError::SeveralDirectories {
                version,
                first: FIRST_JBOD_VERSION,
            });
        }
        Ok(())
    }
}
