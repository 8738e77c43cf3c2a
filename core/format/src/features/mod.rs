//! The features of a cluster: the known features, the requested features, and the levels
//! that a new cluster starts with (KIP-584, KIP-1022).

pub(crate) mod argument;
pub(crate) mod error;
mod feature;
pub(crate) mod finalized;
#[expect(missing_docs, reason = "the module is internal")]
pub(crate) mod kafka_version;
mod krabka_release;
mod metadata_version;
#[expect(missing_docs, reason = "the module is internal")]
pub(crate) mod parsed_version;
pub(crate) mod queries;
#[rustfmt::skip]
mod recorded_versions;
pub(crate) mod releases;
pub(crate) mod resolve;
pub(crate) mod target_kafka;

pub(crate) use error::FeatureError;
pub use feature::Feature;
pub(crate) use finalized::FinalizedFeatures;
pub(crate) use kafka_version::KafkaVersion;
pub use krabka_release::{InvalidKrabkaRelease, KrabkaRelease};
pub use metadata_version::MetadataVersion;
pub(crate) use metadata_version::UnknownRelease;
pub(crate) use parsed_version::InvalidKafkaVersion;
pub(crate) use parsed_version::check_suffix;
pub(crate) use releases::KafkaRelease;
pub(crate) use resolve::{FeatureSettings, QuorumKind, resolve};
pub(crate) use resolve::{resolve_for_kafka, resolve_for_latest_krabka};
pub(crate) use target_kafka::KafkaVersionError;
pub use target_kafka::TargetKafka;
