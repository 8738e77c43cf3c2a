//! The features of a cluster: the known features, the requested features, and the levels
//! that a new cluster starts with (KIP-584, KIP-1022).

mod argument;
mod error;
mod feature;
mod finalized;
mod kafka_version;
mod krabka_release;
mod metadata_version;
mod parsed_version;
mod queries;
#[rustfmt::skip]
mod recorded_versions;
mod releases;
mod resolve;
mod target_kafka;

pub use argument::{FeatureArgumentError, parse_feature_argument};
pub use error::FeatureError;
pub use feature::Feature;
pub use finalized::{FinalizedFeatures, bootstrap_levels};
#[doc(hidden)]
pub use kafka_version::KafkaVersion;
#[doc(hidden)]
pub use kafka_version::Support;
pub use krabka_release::{InvalidKrabkaRelease, KrabkaRelease};
pub use metadata_version::{MetadataVersion, UnknownRelease};
pub use parsed_version::InvalidKafkaVersion;
pub(crate) use parsed_version::check_suffix;
#[doc(hidden)]
pub use parsed_version::{Build, Numbering, ParsedVersion};
pub use queries::{Dependency, DependencyError, feature_dependency, version_mapping};
#[doc(hidden)]
pub use releases::{
    ConfigBehavior, FeatureFlag, KafkaRelease, NodeBehavior, Patches, ToolBehavior,
    ZeroCheckpointRecords,
};
pub(crate) use resolve::resolve_for_kafka;
pub use resolve::{FeatureSettings, QuorumKind, resolve};
pub use target_kafka::{KafkaVersionError, TargetKafka};
