//! The features of a cluster, their levels and their dependencies (KIP-584, KIP-1022).

use alloc::format;
use alloc::string::String;
use core::ops::RangeInclusive;

use derive_more::Display;

use super::metadata_version::MetadataVersion;
use crate::layout::Layout;

/// A feature of a cluster. At level 0, it is "off". The variants are in the order in which krabka
/// registers the features. The feature levels in `bootstrap.records.bin` have the same order.
///
/// Kafka's features are `org.apache.kafka.server.common.Feature.PRODUCTION_FEATURES` and
/// metadata.version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display)]
#[non_exhaustive]
#[display("{}", self.name())]
pub enum Feature {
    /// `metadata.version`: the format of the metadata records.
    MetadataVersion,
    /// `group.version`: the consumer group protocol of KIP-848.
    GroupVersion,
    /// `transaction.version`: the transaction protocol of KIP-890.
    TransactionVersion,
    /// `share.version`: share groups, KIP-932.
    ShareVersion,
    /// `streams.version`: streams groups, KIP-1071.
    StreamsVersion,
    /// `eligible.leader.replicas.version`: KIP-966.
    EligibleLeaderReplicasVersion,
    /// `kraft.version`: 1 if the voter set is in the metadata log (KIP-853).
    KRaftVersion,
    /// `krabka.version`: krabka's own extensions.
    KrabkaVersion,
}

impl Feature {
    /// Every feature, in krabka's registry order.
    pub const ALL: &[Self] = &[
        Self::MetadataVersion,
        Self::GroupVersion,
        Self::TransactionVersion,
        Self::ShareVersion,
        Self::StreamsVersion,
        Self::EligibleLeaderReplicasVersion,
        Self::KRaftVersion,
        Self::KrabkaVersion,
    ];

    /// Every feature, sorted by name.
    pub const BY_NAME: &[Self] = &[
        Self::EligibleLeaderReplicasVersion,
        Self::GroupVersion,
        Self::KrabkaVersion,
        Self::KRaftVersion,
        Self::MetadataVersion,
        Self::ShareVersion,
        Self::StreamsVersion,
        Self::TransactionVersion,
    ];

    /// Returns the name, such as `metadata.version`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::MetadataVersion => "metadata.version",
            Self::GroupVersion => "group.version",
            Self::TransactionVersion => "transaction.version",
            Self::ShareVersion => "share.version",
            Self::StreamsVersion => "streams.version",
            Self::EligibleLeaderReplicasVersion => "eligible.leader.replicas.version",
            Self::KRaftVersion => "kraft.version",
            Self::KrabkaVersion => "krabka.version",
        }
    }

    /// Formats `NAME=LEVEL`. For metadata.version, the version's name follows in parentheses.
    pub fn at(self, level: i16) -> String {
        match MetadataVersion::from_feature_level(level) {
            Some(version) if self == Self::MetadataVersion => format!("{self}={level} ({version})"),
            _ => format!("{self}={level}"),
        }
    }

    /// Finds a feature by its name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL
            .iter()
            .copied()
            .find(|feature| feature.name() == name)
    }

    /// Returns whether a broker's messages list the feature as supported. They leave out
    /// metadata.version, which has its own option.
    pub(super) const fn is_listed(self, broker: Layout) -> bool {
        match self {
            Self::MetadataVersion => false,
            Self::KrabkaVersion => matches!(broker, Layout::Krabka),
            _ => true,
        }
    }

    /// Returns the levels that a krabka node supports, with or without
    /// `unstable.feature.versions.enable`. Apache Kafka's levels depend on its release.
    pub const fn levels(self, unstable: bool) -> RangeInclusive<i16> {
        match self {
            Self::MetadataVersion => {
                MetadataVersion::MINIMUM.feature_level()
                    ..=MetadataVersion::latest(unstable).feature_level()
            }
            Self::ShareVersion if unstable => 0..=2,
            Self::TransactionVersion => 0..=2,
            // No level of krabka.version needs another record or feature when formatting.
            Self::KrabkaVersion => 0..=3,
            Self::GroupVersion
            | Self::ShareVersion
            | Self::StreamsVersion
            | Self::EligibleLeaderReplicasVersion
            | Self::KRaftVersion => 0..=1,
        }
    }

    /// Returns the level that a cluster of this metadata.version starts with (Kafka's
    /// `Feature.defaultLevel`). For kraft.version, the result is always 0, because its
    /// level depends on the quorum mode, not on the metadata.version.
    pub fn default_level(self, metadata_version: MetadataVersion) -> i16 {
        let metadata_level = metadata_version.feature_level();
        match self {
            Self::MetadataVersion => metadata_level,
            Self::GroupVersion => i16::from(metadata_level >= 22),
            // Kafka assigns levels 1 and 2 to the same metadata.version, 24. So the default changes
            // from 0 to 2, and is never 1.
            Self::TransactionVersion if metadata_level >= 24 => 2,
            Self::ShareVersion if metadata_level >= 31 => 2,
            Self::ShareVersion => i16::from(metadata_level >= 28),
            Self::StreamsVersion => i16::from(metadata_level >= 29),
            Self::EligibleLeaderReplicasVersion => i16::from(metadata_level >= 26),
            Self::TransactionVersion | Self::KRaftVersion | Self::KrabkaVersion => 0,
        }
    }

    /// Returns the dependency of this level: another feature, and the lowest level that it must
    /// have.
    pub const fn dependency(self, level: i16) -> Option<(Self, i16)> {
        match self {
            Self::EligibleLeaderReplicasVersion if level >= 1 => Some((Self::MetadataVersion, 23)),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_orders_list_the_same_features() {
        assert!(Feature::ALL.is_sorted());
        assert!(Feature::BY_NAME.is_sorted_by_key(|feature| feature.name()));
        let mut by_registry = Feature::BY_NAME.to_vec();
        by_registry.sort_unstable();
        assert_eq!(by_registry, Feature::ALL);
    }

    #[test]
    fn finds_every_feature_by_its_name() {
        for feature in Feature::ALL.iter().copied() {
            assert_eq!(Feature::from_name(feature.name()), Some(feature));
        }
        for name in [
            "",
            "Metadata.version",
            "group.version ",
            "krabka.metadata.downgrade",
        ] {
            assert_eq!(Feature::from_name(name), None, "{name:?}");
        }
    }

    #[test]
    fn unstable_versions_widen_metadata_version_and_share_version() {
        for (feature, stable, testing) in [
            (Feature::MetadataVersion, 7..=30, 7..=34),
            (Feature::GroupVersion, 0..=1, 0..=1),
            (Feature::TransactionVersion, 0..=2, 0..=2),
            (Feature::ShareVersion, 0..=1, 0..=2),
            (Feature::StreamsVersion, 0..=1, 0..=1),
            (Feature::EligibleLeaderReplicasVersion, 0..=1, 0..=1),
            (Feature::KRaftVersion, 0..=1, 0..=1),
            (Feature::KrabkaVersion, 0..=3, 0..=3),
        ] {
            assert_eq!(feature.levels(false), stable, "{feature}");
            assert_eq!(feature.levels(true), testing, "{feature}");
        }
    }

    #[test]
    fn eligible_leader_replicas_depend_on_metadata_version() {
        let on = Some((Feature::MetadataVersion, 23));
        assert_eq!(Feature::EligibleLeaderReplicasVersion.dependency(1), on);
        assert_eq!(Feature::EligibleLeaderReplicasVersion.dependency(0), None);
        for feature in Feature::ALL
            .iter()
            .copied()
            .filter(|f| f.name() != "eligible.leader.replicas.version")
        {
            assert_eq!(feature.dependency(1), None, "{feature}");
        }
    }
}
