//! Resolves the requested features to the levels that a new cluster starts with.
//!
//! Only the first error is reported: see [`resolve()`] for the order. It follows Kafka's
//! `StorageTool` and `Formatter`, except that the levels of all features but kraft.version are
//! checked before the quorum mode and the dependencies.

use alloc::borrow::ToOwned as _;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::error::FeatureError;
use super::feature::Feature;
use super::finalized::FinalizedFeatures;
use super::krabka_release::KrabkaRelease;
use super::metadata_version::MetadataVersion;
use super::releases::KafkaRelease;
use crate::layout::Layout;

/// The requested features: the values of `--release-version`, `--feature` and
/// `--unstable-feature-versions-enable`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FeatureSettings {
    /// The release as it was given, such as `4.3.1`.
    pub release: Option<String>,
    /// Names and levels as they were given, in command-line order.
    pub features: Vec<(String, i16)>,
    /// True if versions that are not stable yet may be used.
    pub unstable: bool,
    /// The Kafka release whose levels apply in Kafka's layout. Defaults to the newest known one.
    pub kafka: Option<KafkaRelease>,
    /// The oldest krabka version that any node runs, for krabka's layout. Since 1.2,
    /// metadata.version 4.4 is stable and the default.
    pub krabka: Option<KrabkaRelease>,
    /// The default metadata.version for `--kafka-version`. Unlike `release`, it is not compared
    /// with formatted directories, because it changes with each upgrade.
    pub default_version: Option<MetadataVersion>,
}

impl FeatureSettings {
    fn krabka_supports_4_4(&self) -> bool {
        self.krabka >= Some(KrabkaRelease::V1_2)
    }

    /// Lists the features whose level was requested, by name or by release. The
    /// others get their default levels, except kraft.version, which follows the quorum mode.
    pub fn asked(&self) -> Vec<Feature> {
        let is_asked = |feature: &Feature| {
            self.features.iter().any(|(name, _)| name == feature.name())
                || (*feature == Feature::MetadataVersion && self.release.is_some())
        };
        Feature::ALL.iter().copied().filter(is_asked).collect()
    }
}

/// The source of the voters of the metadata quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuorumKind {
    /// The voters are in the configuration of each node, and kraft.version is 0.
    Static,
    /// The voters are in the metadata log (KIP-853), and kraft.version is 1. The flags for
    /// a dynamic quorum are `--standalone`, `--initial-controllers` and
    /// `--no-initial-controllers`.
    Dynamic,
}

/// Resolves the settings to the level of every feature: the level that was set, or else the
/// default level for the metadata.version. If the level of kraft.version was not set, it
/// follows from the quorum mode.
///
/// # Errors
///
/// The first error in this order. Within one check, the features are sorted by name.
///
/// 1. The release is unknown.
/// 2. metadata.version is set as a feature, but to an unknown or unstable level, or in addition to
///    a release.
/// 3. The name of a feature is unknown.
/// 4. The level of a feature other than kraft.version is unknown.
/// 5. A feature is repeated.
/// 6. kraft.version does not fit the quorum mode.
/// 7. The level of kraft.version is unknown.
/// 8. A dependency is not met.
pub fn resolve(
    settings: &FeatureSettings,
    quorum: QuorumKind,
) -> Result<FinalizedFeatures, FeatureError> {
    let mut latest = MetadataVersion::latest(settings.unstable);
    if settings.krabka_supports_4_4() {
        latest = latest.max(MetadataVersion::STABLE_IN_KRABKA);
    }
    let limits = Limits {
        latest,
        known: latest.latest_in_messages(),
        kafka: None,
    };
    resolve_within(&limits, settings, quorum)
}

/// Resolves the settings as if the nodes ran the latest known krabka.
pub(crate) fn resolve_for_latest_krabka(
    settings: &FeatureSettings,
    quorum: QuorumKind,
) -> Result<FinalizedFeatures, FeatureError> {
    let mut latest = settings.clone();
    latest.krabka = Some(KrabkaRelease::V1_2);
    resolve(&latest, quorum)
}

/// Resolves the settings for nodes of Apache Kafka.
pub(crate) fn resolve_for_kafka(
    settings: &FeatureSettings,
    quorum: QuorumKind,
) -> Result<FinalizedFeatures, FeatureError> {
    let kafka = settings.kafka.unwrap_or(KafkaRelease::LATEST);
    let limits = Limits {
        latest: kafka.latest(settings.unstable),
        known: kafka.latest(true),
        kafka: Some(kafka),
    };
    resolve_within(&limits, settings, quorum)
}

/// The levels that the nodes of a cluster support.
struct Limits {
    /// The highest metadata.version that the settings allow.
    latest: MetadataVersion,
    /// The highest metadata.version that error messages list as valid.
    known: MetadataVersion,
    /// The Kafka release whose defaults apply. `None` for krabka.
    kafka: Option<KafkaRelease>,
}

fn resolve_within(
    limits: &Limits,
    settings: &FeatureSettings,
    quorum: QuorumKind,
) -> Result<FinalizedFeatures, FeatureError> {
    let metadata_version = metadata_version(settings, limits)?;
    let given = look_up_sorted(settings, limits)?;
    // If the nodes' version is unknown, assume that they may only support Kafka 4.3's levels,
    // unless the metadata.version rules that out.
    let requires_newer_than_4_3 = metadata_version > MetadataVersion::LATEST_PRODUCTION;
    let is_node_version_known = settings.kafka.is_some() || settings.krabka_supports_4_4();
    let allows_all_levels = settings.unstable || requires_newer_than_4_3 || is_node_version_known;
    // As in Kafka, the level of kraft.version is checked after the quorum mode. So a static quorum
    // refuses an unknown level with the same error as level 1.
    for &(feature, level) in given
        .iter()
        .filter(|(feature, _)| *feature != Feature::KRaftVersion)
    {
        let own_level = settings.krabka.map(KrabkaRelease::max_own_level);
        if feature == Feature::KrabkaVersion && own_level.is_some_and(|max| level > max) {
            return Err(FeatureError::UnknownLevel { feature, level });
        }
        let kafka_max_level = limits.kafka.and_then(|kafka| kafka.highest_level(feature));
        if !(allows_all_levels && level >= 0 && Some(level) <= kafka_max_level) {
            check_level(feature, level, allows_all_levels)?;
        }
    }
    let mut levels = reject_duplicates(given)?;
    if let Some(kafka) = limits.kafka {
        apply_kafka_release(kafka, metadata_version, settings.unstable, &mut levels)?;
    }
    let kraft_version = kraft_version(levels.get(&Feature::KRaftVersion).copied(), quorum)?;
    levels.insert(Feature::KRaftVersion, kraft_version);
    let finalized = FinalizedFeatures::new(metadata_version, levels);
    check_dependencies(&finalized)?;
    Ok(finalized)
}

/// Refuses levels that a Kafka release does not support, and fills in its defaults.
fn apply_kafka_release(
    kafka: KafkaRelease,
    version: MetadataVersion,
    unstable: bool,
    levels: &mut BTreeMap<Feature, i16>,
) -> Result<(), FeatureError> {
    for feature in Feature::BY_NAME
        .iter()
        .copied()
        .filter(|feature| feature.is_listed(Layout::Kafka))
    {
        let highest = if unstable {
            kafka.highest_level(feature)
        } else {
            kafka.stable_level(feature)
        };
        match (levels.get(&feature).copied(), highest) {
            _ if feature == Feature::KRaftVersion => {}
            (Some(_), None) => {
                return Err(FeatureError::UnsupportedFeature {
                    name: feature.name().into(),
                    layout: Layout::Kafka,
                });
            }
            (Some(level), Some(highest)) if level > highest => {
                return Err(FeatureError::UnknownLevel { feature, level });
            }
            (Some(_), _) => {}
            // An unstable version may have defaults for features that the release lacks.
            (None, _) => {
                levels.insert(feature, kafka.default_level(feature, version).unwrap_or(0));
            }
        }
    }
    Ok(())
}

/// Finds the metadata.version that the release or a feature sets, or else the default.
fn metadata_version(
    settings: &FeatureSettings,
    limits: &Limits,
) -> Result<MetadataVersion, FeatureError> {
    let latest = limits.latest;
    let release = settings.release.as_deref().map(|given| {
        latest
            .find_release(given)
            .ok_or_else(|| FeatureError::UnknownRelease {
                given: given.to_owned(),
                latest,
            })
    });
    let release = release.transpose()?;
    let mut version = release.or(settings.default_version).unwrap_or(latest);
    for (name, level) in &settings.features {
        if name == Feature::MetadataVersion.name() {
            if release.is_some() {
                return Err(FeatureError::ReleaseAndMetadataVersion);
            }
            version = check_metadata_level(*level, latest, limits.known)?;
        }
    }
    Ok(version)
}

fn check_metadata_level(
    level: i16,
    latest: MetadataVersion,
    known: MetadataVersion,
) -> Result<MetadataVersion, FeatureError> {
    let version = MetadataVersion::from_feature_level(level)
        .filter(|version| *version <= known)
        .ok_or(FeatureError::UnknownMetadataVersion { level, known })?;
    if version > latest {
        return Err(FeatureError::UnstableMetadataVersion { version });
    }
    Ok(version)
}

/// Finds the features, and sorts them by name. Repeated features keep their order.
fn look_up_sorted(
    settings: &FeatureSettings,
    limits: &Limits,
) -> Result<Vec<(Feature, i16)>, FeatureError> {
    let features = &settings.features;
    let unknown = features.iter().map(|(name, _)| name);
    if let Some(name) = unknown
        .filter(|name| Feature::from_name(name).is_none())
        .min()
    {
        // Unless a krabka version is given, the specification requires Kafka's list.
        let layout = match (limits.kafka, settings.krabka) {
            (None, Some(_)) => Layout::Krabka,
            _ => Layout::Kafka,
        };
        return Err(FeatureError::UnsupportedFeature {
            name: name.clone(),
            layout,
        });
    }
    let levels_of = |feature: Feature| {
        let own = features
            .iter()
            .filter(move |(name, _)| name == feature.name());
        own.map(move |(_, level)| (feature, *level))
    };
    Ok(Feature::BY_NAME
        .iter()
        .copied()
        .flat_map(levels_of)
        .collect())
}

fn check_level(feature: Feature, level: i16, unstable: bool) -> Result<(), FeatureError> {
    if feature.levels(unstable).contains(&level) {
        Ok(())
    } else {
        Err(FeatureError::UnknownLevel { feature, level })
    }
}

/// Refuses a repeated feature. Kafka uses its last level instead.
fn reject_duplicates(given: Vec<(Feature, i16)>) -> Result<BTreeMap<Feature, i16>, FeatureError> {
    let mut levels = BTreeMap::new();
    for (feature, level) in given {
        if levels.insert(feature, level).is_some() {
            return Err(FeatureError::Repeated { feature });
        }
    }
    Ok(levels)
}

fn kraft_version(given: Option<i16>, quorum: QuorumKind) -> Result<i16, FeatureError> {
    match (quorum, given) {
        (QuorumKind::Dynamic, None) => Ok(1),
        (QuorumKind::Dynamic, Some(0)) => Err(FeatureError::DynamicQuorumAtKRaftVersion0),
        // kraft.version has the same levels with and without unstable versions.
        (QuorumKind::Dynamic, Some(level)) => {
            check_level(Feature::KRaftVersion, level, false).map(|()| level)
        }
        (QuorumKind::Static, None | Some(0)) => Ok(0),
        (QuorumKind::Static, Some(level)) => {
            Err(FeatureError::StaticQuorumAtKRaftVersion { level })
        }
    }
}

fn check_dependencies(finalized: &FinalizedFeatures) -> Result<(), FeatureError> {
    for feature in Feature::BY_NAME.iter().copied() {
        let level = finalized.level(feature);
        if let Some((on, minimum)) = feature.dependency(level)
            && finalized.level(on) < minimum
        {
            return Err(FeatureError::UnmetDependency {
                feature,
                level,
                on,
                minimum,
            });
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
