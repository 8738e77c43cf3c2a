//! Errors in the values of `--release-version` and `--feature`.

use alloc::string::String;

use super::feature::Feature;
use super::metadata_version::MetadataVersion;
use crate::Code;
use crate::layout::Layout;
use crate::shown::{Refused, joined};

/// The reason why the requested features are refused. The messages are Kafka's, apart from
/// [`Repeated`](Self::Repeated) and the two messages about the quorum, which are krabka's
/// own.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FeatureError {
    /// The release does not exist, or is not stable yet.
    #[error(
        "Unknown metadata.version '{}'. Supported metadata.version are: {}",
        Refused(.given),
        joined(.latest.up_to().map(MetadataVersion::name))
    )]
    UnknownRelease {
        /// The release as it was given.
        given: String,
        /// The latest version that is supported.
        latest: MetadataVersion,
    },
    /// Both a release and a feature set the metadata.version. As in Kafka's
    /// message, `X` stands for any level.
    #[error("Use --release-version instead of --feature metadata.version=X to avoid ambiguity.")]
    ReleaseAndMetadataVersion,
    /// No metadata.version up to `known` has this level.
    #[error(
        "No MetadataVersion with feature level {level}. Valid feature levels are from {} to {}.",
        MetadataVersion::MINIMUM.feature_level(),
        .known.feature_level()
    )]
    UnknownMetadataVersion {
        /// The level that was set.
        level: i16,
        /// The last version that is known.
        known: MetadataVersion,
    },
    /// The version is known, but not stable yet.
    #[error("metadata.version {version} is not yet stable.")]
    UnstableMetadataVersion {
        /// The version that was set.
        version: MetadataVersion,
    },
    /// There is no such feature.
    #[error(
        "Unsupported feature: {}. Supported features are: {}",
        Refused(.name),
        joined(Feature::BY_NAME.iter().filter(|one| one.is_listed(*.layout)).map(|one| one.name()))
    )]
    UnsupportedFeature {
        /// The name that was given.
        name: String,
        /// The broker whose features the message lists.
        layout: Layout,
    },
    /// The feature has no such level, or the level is not stable yet.
    #[error("No feature:{feature} with feature level {level}")]
    UnknownLevel {
        /// The feature.
        feature: Feature,
        /// The level that was set.
        level: i16,
    },
    /// The feature is set more than once.
    #[error("feature {feature} specified more than once")]
    Repeated {
        /// The feature.
        feature: Feature,
    },
    /// kraft.version is set to 0, but the quorum is dynamic.
    #[error(
        "--standalone, --initial-controllers, and --no-initial-controllers require kraft.version=1"
    )]
    DynamicQuorumAtKRaftVersion0,
    /// kraft.version is set to a level other than 0, but the quorum is static.
    #[error(
        "kraft.version={level} requires --standalone, --initial-controllers, or \
         --no-initial-controllers"
    )]
    StaticQuorumAtKRaftVersion {
        /// The level that was set.
        level: i16,
    },
    /// The level depends on a higher level of another feature.
    #[error("{feature} could not be set to {level} because it depends on {on} level {minimum}")]
    UnmetDependency {
        /// The feature.
        feature: Feature,
        /// The level of the feature.
        level: i16,
        /// The feature that it depends on.
        on: Feature,
        /// The lowest level that the other feature must have.
        minimum: i16,
    },
}

impl FeatureError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::UnknownRelease { .. } => Code::UnknownRelease,
            Self::ReleaseAndMetadataVersion => Code::ReleaseGivenTwice,
            Self::UnknownMetadataVersion { .. } => Code::UnknownMetadataVersion,
            Self::UnstableMetadataVersion { .. } => Code::UnstableMetadataVersion,
            Self::UnsupportedFeature { .. } => Code::UnknownFeature,
            Self::UnknownLevel { .. } => Code::UnknownFeatureLevel,
            Self::Repeated { .. } => Code::RepeatedFeature,
            Self::DynamicQuorumAtKRaftVersion0 | Self::StaticQuorumAtKRaftVersion { .. } => {
                Code::QuorumModeMismatch
            }
            Self::UnmetDependency { .. } => Code::UnmetDependency,
        }
    }
}
