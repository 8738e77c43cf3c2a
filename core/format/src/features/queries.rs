//! Implements `kafka-storage version-mapping` and `feature-dependencies`.

use alloc::format;
use alloc::string::{String, ToString as _};

use super::feature::Feature;
use super::metadata_version::MetadataVersion;
use super::releases::KafkaRelease;
use crate::Code;
use crate::java::text::trim;
use crate::shown::{NOT_SHOWN, Refused, Shown, looks_like_a_credential};

/// Lists Kafka's features except `metadata.version`, each with its default level at `version`.
pub fn version_mapping(version: MetadataVersion) -> impl Iterator<Item = (Feature, i16)> {
    KafkaRelease::LATEST.mapped_levels(version)
}

/// The reason why the dependency of a feature cannot be found. The texts are Kafka's, but control
/// characters are escaped, and values that look like credentials are hidden.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DependencyError {
    /// There is no equals sign.
    #[error(
        "Invalid feature format: {}. Expected format: 'feature=version' (e.g. 'group.version=1')",
        Refused(.0)
    )]
    NoEqualsSign(String),
    /// Kafka has no such feature.
    #[error("Unknown feature: {}", Refused(.0))]
    Feature(String),
    /// The level is not a number from -32768 to 32767.
    #[error(
        "Invalid version format: {} for feature {}",
        shown_level(.feature, .level),
        Refused(.feature)
    )]
    Format {
        /// The feature as it was given, trimmed.
        feature: String,
        /// The level as it was given, trimmed.
        level: String,
    },
    /// No `metadata.version` has this level.
    #[error("Unknown metadata.version {0}")]
    MetadataVersion(i16),
    /// The feature has no such level.
    #[error("Feature level {level} is not supported for feature {feature}")]
    Level {
        /// The feature.
        feature: Feature,
        /// The level.
        level: i16,
    },
}

impl DependencyError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::Feature(_) => Code::UnknownFeature,
            Self::MetadataVersion(_) => Code::UnknownMetadataVersion,
            Self::NoEqualsSign(_) | Self::Format { .. } | Self::Level { .. } => {
                Code::UnknownFeatureLevel
            }
        }
    }
}

/// Returns the level for a message. Hides the level if `NAME=LEVEL` looks like a credential, such
/// as `password=x`.
fn shown_level(feature: &str, level: &str) -> String {
    if looks_like_a_credential(&format!("{feature}={level}")) {
        NOT_SHOWN.into()
    } else {
        Shown(level).to_string()
    }
}

/// A feature, its level, and the other feature and level that it depends on, if any.
pub type Dependency = (Feature, i16, Option<(Feature, i16)>);

/// Finds the dependency of `NAME=LEVEL`. Blanks around the name and around the level are dropped.
/// Levels that are not stable yet are accepted too.
///
/// # Errors
/// [`DependencyError`].
pub fn feature_dependency(text: &str) -> Result<Dependency, DependencyError> {
    let (name, level_text) = text
        .split_once('=')
        .ok_or_else(|| DependencyError::NoEqualsSign(text.into()))?;
    let name = trim(name);
    let level_text = trim(level_text);
    let level = level_text
        .parse::<i16>()
        .map_err(|_| DependencyError::Format {
            feature: name.into(),
            level: level_text.into(),
        })?;
    let feature = Feature::from_name(name)
        .filter(|feature| *feature != Feature::KrabkaVersion)
        .ok_or_else(|| DependencyError::Feature(name.into()))?;
    if feature == Feature::MetadataVersion {
        return match MetadataVersion::from_feature_level(level) {
            Some(_) => Ok((feature, level, None)),
            None => Err(DependencyError::MetadataVersion(level)),
        };
    }
    let highest = KafkaRelease::LATEST.highest_level(feature);
    if level >= 0 && Some(level) <= highest {
        Ok((feature, level, feature.dependency(level)))
    } else {
        Err(DependencyError::Level { feature, level })
    }
}
