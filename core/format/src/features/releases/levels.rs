//! The types of the generated `recorded.rs`: the feature levels and record versions that each Kafka
//! release's jars report.

use crate::features::feature::Feature;

/// The levels that one release supports.
pub(super) struct Levels {
    /// The first two numbers of the version, such as `4.1`.
    pub(super) name: &'static str,
    /// The level of `MetadataVersion.latestProduction`.
    pub(super) stable: i16,
    /// The level of `MetadataVersion.latestTesting`.
    pub(super) testing: i16,
    /// `Feature.PRODUCTION_FEATURES`, in Kafka's order.
    pub(super) features: &'static [FeatureLevels],
    pub(super) records: RecordVersions,
}

/// The levels of one feature.
pub(super) struct FeatureLevels {
    pub(super) feature: Feature,
    /// The highest level that needs no `unstable.feature.versions.enable`.
    pub(super) stable: i16,
    /// For each level from 1 up, the first metadata.version level at which it is the default.
    default_since: &'static [i16],
}

impl FeatureLevels {
    pub(super) const fn new(feature: Feature, stable: i16, default_since: &'static [i16]) -> Self {
        Self {
            feature,
            stable,
            default_since,
        }
    }

    pub(super) fn highest(&self) -> i16 {
        self.default_at(i16::MAX)
    }

    pub(super) fn default_at(&self, metadata_level: i16) -> i16 {
        let levels = (1..).zip(self.default_since);
        let reached = levels.filter(|(_, since)| **since <= metadata_level);
        reached.last().map_or(0, |(level, _)| level)
    }
}

/// The highest version of each metadata record type, indexed by `apiKey`. -1 marks an unused key.
pub(super) struct RecordVersions(pub(super) &'static [i16]);

impl RecordVersions {
    pub(super) fn supports(&self, api_key: i16, version: i16) -> bool {
        let highest = usize::try_from(api_key)
            .ok()
            .and_then(|index| self.0.get(index));
        highest.is_some_and(|highest| version <= *highest)
    }
}
