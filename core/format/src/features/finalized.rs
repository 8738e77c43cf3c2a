//! The feature levels that a cluster is formatted with, in the orders in which
//! they are written.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::iter;

use super::feature::Feature;
use super::metadata_version::MetadataVersion;

/// The feature levels that a cluster starts with, checked against each other.
/// [`resolve`](super::resolve()) returns them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FinalizedFeatures {
    metadata_version: MetadataVersion,
    /// The levels that were set for other features. A feature that is not in this map has
    /// its default level.
    overrides: BTreeMap<Feature, i16>,
}

impl FinalizedFeatures {
    /// Creates the levels from `overrides`, which has the levels that were set. Ignores a
    /// level of metadata.version in `overrides`.
    pub(super) fn new(
        metadata_version: MetadataVersion,
        mut overrides: BTreeMap<Feature, i16>,
    ) -> Self {
        overrides.remove(&Feature::MetadataVersion);
        Self {
            metadata_version,
            overrides,
        }
    }

    /// Returns the metadata.version.
    pub const fn metadata_version(&self) -> MetadataVersion {
        self.metadata_version
    }

    /// Returns the level of kraft.version: 1 if the quorum is dynamic, else 0.
    pub fn kraft_version(&self) -> i16 {
        self.level(Feature::KRaftVersion)
    }

    /// Returns the level of a feature; 0 is "off".
    pub fn level(&self, feature: Feature) -> i16 {
        level(feature, self.metadata_version, self.overrides.get(&feature))
    }

    /// Lists every feature with its level, including features that are off, in krabka's
    /// registry order.
    pub fn all(&self) -> impl Iterator<Item = (Feature, i16)> {
        Feature::ALL
            .iter()
            .copied()
            .map(|feature| (feature, self.level(feature)))
    }

    /// Lists the levels that `bootstrap.records.bin` has: all levels above 0, in krabka's
    /// registry order, which begins with metadata.version. The level of kraft.version is
    /// left out, because it has its own control record.
    pub(crate) fn krabka_order(&self) -> impl Iterator<Item = (Feature, i16)> {
        self.all()
            .filter(|(feature, level)| is_recorded(*feature, *level))
    }

    /// Lists the levels that a KRaft snapshot records, as Kafka's
    /// `BootstrapMetadata.fromVersions` does: first metadata.version, then the other
    /// features above level 0, sorted by name. The level of kraft.version is left out,
    /// because it has its own control record.
    pub fn kafka_order(&self) -> impl Iterator<Item = (Feature, i16)> {
        let others = Feature::BY_NAME
            .iter()
            .copied()
            .filter(|feature| *feature != Feature::MetadataVersion);
        iter::once(Feature::MetadataVersion)
            .chain(others)
            .map(|feature| (feature, self.level(feature)))
            .filter(|(feature, level)| is_recorded(*feature, *level))
    }
}

/// Lists the levels in krabka's bootstrap records for a metadata.version, in registry
/// order. A feature has its level in `overrides`, or else its default level. Levels of 0
/// are left out, and so is kraft.version.
///
/// An override never changes the order. An override of metadata.version replaces only the
/// level of its own record: the default levels of the other features still depend on
/// `metadata_version`. The levels are not checked.
pub fn bootstrap_levels(
    metadata_version: MetadataVersion,
    overrides: &BTreeMap<Feature, i16>,
) -> Vec<(Feature, i16)> {
    Feature::ALL
        .iter()
        .copied()
        .map(|feature| {
            (
                feature,
                level(feature, metadata_version, overrides.get(&feature)),
            )
        })
        .filter(|(feature, level)| is_recorded(*feature, *level))
        .collect()
}

fn level(feature: Feature, metadata_version: MetadataVersion, overridden: Option<&i16>) -> i16 {
    overridden
        .copied()
        .unwrap_or_else(|| feature.default_level(metadata_version))
}

fn is_recorded(feature: Feature, level: i16) -> bool {
    level > 0 && feature != Feature::KRaftVersion
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use alloc::string::String;

    const GOLDEN: &str = include_str!(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/data/feature-defaults.tsv"
    ));

    fn mv(level: i16) -> MetadataVersion {
        MetadataVersion::from_feature_level(level).unwrap()
    }

    fn text(levels: impl IntoIterator<Item = (Feature, i16)>) -> String {
        let levels: Vec<_> = levels
            .into_iter()
            .map(|(feature, level)| format!("{feature}={level}"))
            .collect();
        levels.join(" ")
    }

    #[test]
    fn the_defaults_match_the_golden_table() {
        let mut rows = 0;
        for (row, level) in GOLDEN.lines().zip(7..) {
            let version = mv(level);
            let levels = text(bootstrap_levels(version, &BTreeMap::new()));
            let changed = version.did_metadata_change();
            assert_eq!(format!("{level}\t{version}\t{changed}\t{levels}"), row);
            assert_eq!(
                text(FinalizedFeatures::new(version, BTreeMap::new()).krabka_order()),
                levels
            );
            rows += 1;
        }
        assert_eq!(rows, 28);
    }

    /// krabka 1.x wrote the expected bytes. The record of metadata.version has level 21,
    /// but the defaults are still those of level 30.
    #[test]
    fn an_override_replaces_a_level_and_keeps_the_order() {
        let golden = include_bytes!(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../tests/data/krabka-1.x/bootstrap-mv30-overrides.records.bin"
        ));
        let overrides = BTreeMap::from([
            (Feature::KrabkaVersion, 1),
            (Feature::TransactionVersion, 1),
            (Feature::GroupVersion, 0),
            (Feature::MetadataVersion, 21),
            (Feature::KRaftVersion, 1),
        ]);
        assert_eq!(
            krabka_records(&bootstrap_levels(mv(30), &overrides)),
            golden
        );
    }

    /// Encodes `bootstrap.records.bin`: a version, followed by the length and the bytes of
    /// each record. A record consists of its variant (17), the length of the name, the
    /// name, and the level.
    fn krabka_records(levels: &[(Feature, i16)]) -> Vec<u8> {
        let mut bytes = Vec::from([0, 0]);
        for (feature, level) in levels {
            let name = feature.name().as_bytes();
            bytes.extend(u32::try_from(4 + 8 + name.len() + 2).unwrap().to_le_bytes());
            bytes.extend(17_u32.to_le_bytes());
            bytes.extend(u64::try_from(name.len()).unwrap().to_le_bytes());
            bytes.extend(name);
            bytes.extend(level.to_le_bytes());
        }
        bytes
    }

    #[test]
    fn lists_levels_in_the_orders_of_krabka_and_kafka() {
        let overrides = BTreeMap::from([
            (Feature::KrabkaVersion, 2),
            (Feature::KRaftVersion, 1),
            (Feature::StreamsVersion, 0),
        ]);
        let finalized = FinalizedFeatures::new(mv(30), overrides.into_iter().collect());
        assert_eq!(
            text(finalized.krabka_order()),
            "metadata.version=30 group.version=1 transaction.version=2 share.version=1 \
             eligible.leader.replicas.version=1 krabka.version=2"
        );
        assert_eq!(
            text(finalized.kafka_order()),
            "metadata.version=30 eligible.leader.replicas.version=1 group.version=1 \
             krabka.version=2 share.version=1 transaction.version=2"
        );
        assert_eq!(
            text(finalized.all()),
            "metadata.version=30 group.version=1 transaction.version=2 share.version=1 \
             streams.version=0 eligible.leader.replicas.version=1 kraft.version=1 krabka.version=2"
        );
        assert_eq!(finalized.kraft_version(), 1);
    }
}
