//! What a release of Apache Kafka knows.

use super::finalized::FinalizedFeatures;
use super::{Feature, FeatureError, MetadataVersion};

/// A minor release of Apache Kafka, from 3.3 on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KafkaRelease {
    stable: MetadataVersion,
}

impl KafkaRelease {
    /// The latest release whose levels are known.
    pub const LATEST: Self = Self {
        stable: MetadataVersion::STABLE_IN_KAFKA_4_4,
    };

    /// Returns the release with these numbers, if its levels are known.
    pub fn new(major: u16, minor: u16) -> Option<Self> {
        Self::named(&alloc::format!("{major}.{minor}"))
    }

    /// Returns the release with a name such as `4.1`, if its levels are known.
    pub(crate) fn named(name: &str) -> Option<Self> {
        let stable = Self::LATEST.stable.find_release(name)?;
        Some(Self { stable })
    }

    /// Returns whether a text such as `4.5` or `5.0-IV1` names a release after the latest known one.
    pub fn is_later(text: &str) -> bool {
        let numbers = |text: &str| {
            let mut numbers = text.split(['.', '-']).map(str::parse::<u16>);
            numbers.next()?.ok().zip(numbers.next()?.ok())
        };
        numbers(text) > numbers(Self::LATEST.name())
    }

    /// Returns the name, such as `4.1`.
    pub fn name(self) -> &'static str {
        self.stable.release()
    }

    /// Returns whether this is the release with the name `first`, or a later one.
    pub fn is_since(self, first: &str) -> bool {
        // The rules ask this for each node, and names of one digit each sort as their releases do.
        if let [b'3', b'.', b'3'..=b'9'] | [b'4', b'.', b'0'..=b'9'] = first.as_bytes() {
            return first <= self.stable.name();
        }
        self.stable.find_release(first).is_some()
    }

    /// Returns the latest `metadata.version` that the release accepts (`latestProduction` or
    /// `latestTesting` of its `MetadataVersion`).
    pub fn latest(self, unstable: bool) -> MetadataVersion {
        let testing = match self.name() {
            _ if !unstable => None,
            "3.8" => Some(21),
            "3.9" => Some(23),
            "4.0" => Some(26),
            "4.1" => Some(29),
            "4.2" => Some(30),
            "4.3" => Some(31),
            "4.4" => Some(34),
            // Earlier releases lack `unstable.feature.versions.enable`.
            _ => None,
        };
        testing
            .and_then(MetadataVersion::from_feature_level)
            .unwrap_or(self.stable)
    }

    /// Returns the first of these feature levels on which a node of this release stops.
    pub fn unsupported_level(
        self,
        features: &FinalizedFeatures,
        unstable: bool,
    ) -> Option<(Feature, i16)> {
        let highest = |feature| match feature {
            Feature::MetadataVersion => Some(self.latest(unstable).feature_level()),
            _ if unstable => self.highest_level(feature),
            _ => self.stable_level(feature),
        };
        let mut levels = features.all();
        levels.find(|(feature, level)| *level > highest(*feature).unwrap_or(0))
    }

    /// Parses the value of `--release-version`. An unstable version needs its whole name.
    ///
    /// # Errors
    /// If the release does not accept the version.
    pub fn version(self, text: &str, unstable: bool) -> Result<MetadataVersion, FeatureError> {
        let latest = self.latest(unstable);
        let named = latest
            .find_release(text)
            .filter(|version| text.starts_with(version.name()));
        let given = text.into();
        (self.stable.find_release(text).or(named))
            .ok_or(FeatureError::UnknownRelease { given, latest })
    }

    /// Returns the highest level of a feature, stable or not. Returns `None` if the release lacks
    /// the feature.
    pub fn highest_level(self, feature: Feature) -> Option<i16> {
        let since = match feature {
            Feature::MetadataVersion => return Some(self.latest(true).feature_level()),
            Feature::KrabkaVersion => return None,
            Feature::KRaftVersion | Feature::TransactionVersion => "3.9",
            Feature::ShareVersion | Feature::StreamsVersion => "4.1",
            Feature::GroupVersion | Feature::EligibleLeaderReplicasVersion => "4.0",
        };
        let highest = *feature.levels(self == Self::LATEST).end();
        self.is_since(since).then_some(highest)
    }

    /// Returns the highest level of a feature with which a node starts, unless it has
    /// `unstable.feature.versions.enable` (`Feature.latestProduction`).
    pub(crate) fn stable_level(self, feature: Feature) -> Option<i16> {
        match (feature, self.name()) {
            (Feature::TransactionVersion, "3.9") | (Feature::StreamsVersion, "4.1") => Some(0),
            _ => self.highest_level(feature),
        }
    }

    /// Returns the level that the release's own formatter gives a feature.
    pub fn default_level(self, feature: Feature, version: MetadataVersion) -> Option<i16> {
        let highest = self.highest_level(feature)?;
        Some(match (feature, self.name()) {
            // 3.9 ties the level to its first unstable version. 4.0 moved it to 4.0-IV2.
            (Feature::TransactionVersion, "3.9") if version > self.stable => highest,
            _ => feature.default_level(version).min(highest),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_the_releases_as_the_table_does() {
        let all = || {
            KafkaRelease::LATEST
                .stable
                .up_to()
                .map(MetadataVersion::release)
        };
        for (own, first) in all().flat_map(|own| all().map(move |first| (own, first))) {
            let own = KafkaRelease::named(own).unwrap();
            let is_in_table = own.stable.find_release(first).is_some();
            assert_eq!(own.is_since(first), is_in_table, "{own:?} {first}");
        }
    }
}
