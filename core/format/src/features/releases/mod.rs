//! The releases of Apache Kafka that this program knows, and everything in which they differ.
//!
//! `table.rs` has one row for each release. A row combines the levels recorded from the release's
//! jars with the observed behaviour of its `kafka-storage` and its nodes.

mod behavior;
mod levels;
#[rustfmt::skip]
mod recorded;
mod table;

use core::cmp::Ordering;
use core::fmt;

pub(crate) use behavior::NodeBehavior;
pub use behavior::{ConfigBehavior, FeatureFlag, Patches, ToolBehavior, ZeroCheckpointRecords};
use levels::FeatureLevels;
use table::{RELEASES, Row};

use super::finalized::FinalizedFeatures;
use super::{Feature, FeatureError, MetadataVersion};

/// A minor release of Apache Kafka, from 3.3 on. Releases are ordered by age.
#[derive(Clone, Copy)]
pub struct KafkaRelease(&'static Row);

impl KafkaRelease {
    /// The oldest known release.
    pub const OLDEST: Self = Self(RELEASES.first().expect("the table has rows"));

    /// The newest known release. Its rules also apply if the Kafka version is newer or unknown.
    pub const LATEST: Self = Self(RELEASES.last().expect("the table has rows"));

    /// Lists the known releases, oldest first.
    pub fn all() -> impl DoubleEndedIterator<Item = Self> {
        RELEASES.iter().map(Self)
    }

    /// Returns the release with these numbers, if its levels are known.
    pub fn new(major: u16, minor: u16) -> Option<Self> {
        Self::all().find(|release| release.numbers() == (major, minor))
    }

    /// Returns the release with a name such as `4.1`, if its levels are known.
    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::all().find(|release| release.name() == name)
    }

    /// Returns whether a version such as `4.5` or `5.0-IV1` is newer than all known releases.
    pub fn is_later(text: &str) -> bool {
        parse_major_minor(text) > Some(Self::LATEST.numbers())
    }

    /// Returns the name, such as `4.1`.
    pub fn name(self) -> &'static str {
        self.0.levels.name
    }

    /// Returns the major and minor number. Compare them only for differences outside Kafka itself,
    /// such as a change in a vendor's image. Kafka's own differences belong in the table.
    pub fn numbers(self) -> (u16, u16) {
        parse_major_minor(self.name()).unwrap_or_default()
    }

    /// Returns whether this release is `first` or later, for data files that name releases as text.
    /// Returns false if `first` is unknown.
    pub fn is_since(self, first: &str) -> bool {
        Self::named(first).is_some_and(|first| self >= first)
    }

    /// Returns the behaviour of the release's `kafka-storage`.
    pub fn tool(self) -> &'static ToolBehavior {
        &self.0.tool
    }

    /// Returns how the release reads a configuration.
    pub fn config(self) -> &'static ConfigBehavior {
        &self.0.config
    }

    /// Returns the behaviour of the release's nodes.
    pub fn node(self) -> &'static NodeBehavior {
        &self.0.node
    }

    /// Returns whether the voters can be in the metadata log (KIP-853).
    pub fn has_dynamic_quorum(self) -> bool {
        self.highest_level(Feature::KRaftVersion).is_some()
    }

    /// Returns the latest `metadata.version` that the release accepts (`latestProduction` or
    /// `latestTesting` of its `MetadataVersion`).
    pub fn latest(self, unstable: bool) -> MetadataVersion {
        let levels = &self.0.levels;
        let is_testing = unstable && self.config().has_unstable_versions;
        MetadataVersion::at_most(if is_testing {
            levels.testing
        } else {
            levels.stable
        })
    }

    /// Returns the first feature whose level is too high for this release.
    pub fn unsupported_level(
        self,
        features: &FinalizedFeatures,
        unstable: bool,
    ) -> Option<(Feature, i16)> {
        let highest = |feature| {
            if unstable {
                self.highest_level(feature)
            } else {
                self.stable_level(feature)
            }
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
        let stable = self.latest(false).find_release(text);
        let named = latest
            .find_release(text)
            .filter(|version| text.starts_with(version.name()));
        let given = text.into();
        stable
            .or(named)
            .ok_or(FeatureError::UnknownRelease { given, latest })
    }

    /// Returns the highest level of a feature, stable or not. Returns `None` if the release lacks
    /// the feature.
    pub fn highest_level(self, feature: Feature) -> Option<i16> {
        match feature {
            Feature::MetadataVersion => Some(self.latest(true).feature_level()),
            _ => self.feature_levels(feature).map(FeatureLevels::highest),
        }
    }

    /// Returns the highest level of a feature that does not need `unstable.feature.versions.enable`
    /// (`Feature.latestProduction`).
    pub(crate) fn stable_level(self, feature: Feature) -> Option<i16> {
        match feature {
            Feature::MetadataVersion => Some(self.latest(false).feature_level()),
            _ => self.feature_levels(feature).map(|levels| levels.stable),
        }
    }

    /// Returns the level that the release's own formatter gives a feature. kraft.version follows
    /// the quorum mode instead, so its default is 0.
    pub fn default_level(self, feature: Feature, version: MetadataVersion) -> Option<i16> {
        match feature {
            Feature::MetadataVersion => Some(version.min(self.latest(true)).feature_level()),
            Feature::KRaftVersion => self.has_dynamic_quorum().then_some(0),
            _ => Some(
                self.feature_levels(feature)?
                    .default_at(version.feature_level()),
            ),
        }
    }

    /// Lists the features except metadata.version, with the levels that `version-mapping` prints.
    pub(super) fn mapped_levels(
        self,
        version: MetadataVersion,
    ) -> impl Iterator<Item = (Feature, i16)> {
        let features = self.0.levels.features.iter();
        features.map(move |levels| (levels.feature, levels.default_at(version.feature_level())))
    }

    /// Returns whether the release reads this version of a metadata record type.
    pub(crate) fn reads_record(self, api_key: i16, version: i16) -> bool {
        self.0.levels.records.supports(api_key, version)
    }

    fn feature_levels(self, feature: Feature) -> Option<&'static FeatureLevels> {
        let mut features = self.0.levels.features.iter();
        features.find(|levels| levels.feature == feature)
    }
}

fn parse_major_minor(version: &str) -> Option<(u16, u16)> {
    let mut numbers = version.split(['.', '-']).map(str::parse::<u16>);
    numbers.next()?.ok().zip(numbers.next()?.ok())
}

impl fmt::Debug for KafkaRelease {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Kafka {}", self.name())
    }
}

impl PartialEq for KafkaRelease {
    fn eq(&self, other: &Self) -> bool {
        self.name() == other.name()
    }
}

impl Eq for KafkaRelease {}

impl Ord for KafkaRelease {
    fn cmp(&self, other: &Self) -> Ordering {
        self.numbers().cmp(&other.numbers())
    }
}

impl PartialOrd for KafkaRelease {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rows_are_in_order_and_have_known_levels() {
        assert!(KafkaRelease::all().is_sorted_by(|earlier, later| earlier < later));
        for release in KafkaRelease::all() {
            assert_eq!(release.latest(false).release(), release.name());
            assert_eq!(
                release.latest(false).feature_level(),
                release.0.levels.stable
            );
        }
        assert_eq!(
            KafkaRelease::LATEST.latest(true),
            MetadataVersion::LATEST_TESTING
        );
    }
}
