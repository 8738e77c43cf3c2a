//! The table of metadata.version levels (Kafka's
//! `org.apache.kafka.server.common.MetadataVersion`).

use alloc::string::String;
use core::str::FromStr;

use derive_more::Display;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::recorded_versions::{TABLE, VersionRow};
use crate::shown::Refused;

/// A metadata.version, from 3.3-IV3 (level 7) to [`Self::LATEST_TESTING`]. Versions are ordered by
/// level.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, derive_more::Debug)]
#[display("{}", self.name())]
#[debug("{} ({})", self.name(), self.feature_level())]
pub struct MetadataVersion(&'static VersionRow);

impl MetadataVersion {
    /// The lowest version that a cluster can be formatted with.
    pub const MINIMUM: Self = Self(TABLE.first().expect("the table has rows"));

    /// The default if neither a Kafka nor a krabka version is given: 4.3-IV0. New Kafka releases do
    /// not change it.
    pub const LATEST_PRODUCTION: Self = Self::at_most(30);

    /// The latest version that Kafka 4.3 knows: 4.4-IV0, which is not stable in Kafka 4.3.
    pub(crate) const LATEST_IN_KAFKA_4_3: Self = Self::at_most(31);

    /// The latest version that is stable in krabka 1.2: 4.4-IV2.
    pub(super) const STABLE_IN_KRABKA: Self = Self::at_most(33);

    /// The latest version that krabka knows: 4.5-IV0.
    const TESTING_IN_KRABKA: Self = Self::at_most(34);

    /// The latest version that the newest known Kafka release has, stable or not.
    pub const LATEST_TESTING: Self = Self::at_most(i16::MAX);

    /// The first version with SCRAM credentials in the metadata log: 3.5-IV2.
    pub const SCRAM: Self = Self::at_most(11);

    /// 3.4-IV0, the first version that supports a migration from `ZooKeeper` (KIP-866).
    pub const MIGRATION: Self = Self::at_most(8);

    /// 3.6-IV1, the first version with metadata transactions (KIP-868).
    pub const TRANSACTIONS: Self = Self::at_most(13);

    /// Returns the highest known version whose level is at most `level`, or else the lowest one.
    pub(super) const fn at_most(level: i16) -> Self {
        let mut rows = TABLE;
        while let [earlier @ .., last] = rows {
            if last.level <= level {
                return Self(last);
            }
            rows = earlier;
        }
        Self::MINIMUM
    }

    /// Returns the latest supported version if no Kafka version is given, with or without
    /// `unstable.feature.versions.enable`. This version is also the default.
    pub const fn latest(unstable: bool) -> Self {
        if unstable {
            Self::TESTING_IN_KRABKA
        } else {
            Self::LATEST_PRODUCTION
        }
    }

    /// Returns the upper end of the "valid feature levels" in an error message, given that `self`
    /// is the latest version that krabka supports.
    pub(super) fn latest_in_messages(self) -> Self {
        if self > Self::LATEST_PRODUCTION {
            Self::TESTING_IN_KRABKA
        } else {
            Self::LATEST_IN_KAFKA_4_3
        }
    }

    /// Lists all versions up to and including this version, the lowest first.
    pub fn up_to(self) -> impl DoubleEndedIterator<Item = Self> + Clone {
        TABLE
            .iter()
            .map(Self)
            .filter(move |version| *version <= self)
    }

    /// Finds the version with this feature level.
    pub fn from_feature_level(level: i16) -> Option<Self> {
        TABLE.iter().find(|row| row.level == level).map(Self)
    }

    /// Finds the version of a release as Kafka's `MetadataVersion.fromVersionString` does.
    ///
    /// The text is the [`name`](Self::name) of a version (`4.3-IV0`) or a
    /// [`release`](Self::release) (`4.3`). A release stands for its highest version up to
    /// [`latest`](Self::latest). Only the first two numbers of a release count: `4.3.1`
    /// means `4.3`. Blanks are not trimmed.
    pub(crate) fn from_release(text: &str, unstable: bool) -> Option<Self> {
        Self::latest(unstable).find_release(text)
    }

    /// Finds the version of a release among the versions up to this one.
    pub fn find_release(self, text: &str) -> Option<Self> {
        let key = release_key(text);
        self.up_to()
            .rfind(|version| version.name() == key || version.release() == key)
    }

    /// Returns the feature level.
    pub const fn feature_level(self) -> i16 {
        self.0.level
    }

    /// Returns the name, such as `4.3-IV0`.
    pub const fn name(self) -> &'static str {
        self.0.name
    }

    /// Returns the release that the version belongs to, such as `4.3`.
    pub fn release(self) -> &'static str {
        self.name()
            .split_once('-')
            .map_or(self.name(), |(release, _)| release)
    }

    /// Returns whether the metadata records differ from those of the version below (Kafka's
    /// `didMetadataChange`).
    pub const fn did_metadata_change(self) -> bool {
        self.0.did_metadata_change
    }
}

/// A text that is not a release.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("there is no release '{}'", Refused(.0))]
pub struct UnknownRelease(pub String);

impl FromStr for MetadataVersion {
    type Err = UnknownRelease;

    /// Parses a release as `from_release` does. Releases that are not
    /// stable yet are accepted too.
    fn from_str(text: &str) -> Result<Self, UnknownRelease> {
        Self::LATEST_TESTING
            .find_release(text)
            .ok_or_else(|| UnknownRelease(text.into()))
    }
}

impl Serialize for MetadataVersion {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for MetadataVersion {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        text.parse().map_err(D::Error::custom)
    }
}

/// Shortens a release to the text that is looked up. Java's `String.split` drops trailing
/// empty segments, so `4.3.` has two segments and stays whole.
fn release_key(text: &str) -> &str {
    let major_and_minor = text
        .trim_end_matches('.')
        .match_indices('.')
        .nth(1)
        .and_then(|(end, _)| text.get(..end));
    major_and_minor.unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString as _;

    #[test]
    fn the_named_versions_are_the_right_rows() {
        for (version, level, name) in [
            (MetadataVersion::MINIMUM, 7, "3.3-IV3"),
            (MetadataVersion::SCRAM, 11, "3.5-IV2"),
            (MetadataVersion::LATEST_PRODUCTION, 30, "4.3-IV0"),
            (MetadataVersion::LATEST_IN_KAFKA_4_3, 31, "4.4-IV0"),
            (MetadataVersion::STABLE_IN_KRABKA, 33, "4.4-IV2"),
            (MetadataVersion::latest(true), 34, "4.5-IV0"),
        ] {
            assert_eq!(version.feature_level(), level);
            assert_eq!(version.to_string(), name);
        }
    }

    #[test]
    fn only_levels_of_the_table_are_versions() {
        for level in [i16::MIN, -1, 0, 6, 35, i16::MAX] {
            assert_eq!(MetadataVersion::from_feature_level(level), None, "{level}");
        }
        let levels = MetadataVersion::LATEST_TESTING
            .up_to()
            .map(MetadataVersion::feature_level);
        assert!(levels.eq(7..=34));
    }

    /// The segments are those of `"…".split("\\.")` on Java 17.
    #[test]
    fn release_key_matches_javas_split() {
        for (text, key) in [
            ("4.3", "4.3"),
            ("4.3.1", "4.3"),
            ("4.3.1.2", "4.3"),
            ("4.3-IV0.5", "4.3-IV0"),
            ("4.3.-IV0", "4.3"),
            ("4.3.", "4.3."),
            ("4.3..", "4.3.."),
            ("4.3-IV0.", "4.3-IV0."),
            (".4.3", ".4"),
            ("..4.3", "."),
            ("4..3", "4."),
            ("4", "4"),
            ("4.", "4."),
            (" 4.3", " 4.3"),
            ("", ""),
            (".", "."),
            ("...", "..."),
        ] {
            assert_eq!(release_key(text), key, "{text:?}");
        }
    }

    #[test]
    fn a_release_stands_for_its_highest_version() {
        for (text, stable, testing) in [
            ("3.3", Some(7), Some(7)),
            ("3.5", Some(11), Some(11)),
            ("3.7", Some(19), Some(19)),
            ("3.8.x", Some(20), Some(20)),
            ("4.0.0", Some(25), Some(25)),
            ("4.1", Some(27), Some(27)),
            ("4.2", Some(29), Some(29)),
            ("4.3.1", Some(30), Some(30)),
            ("4.0-IV1", Some(23), Some(23)),
            ("4.3-IV0.5", Some(30), Some(30)),
            ("4.4", None, Some(33)),
            ("4.4-IV0", None, Some(31)),
            ("4.4-IV2", None, Some(33)),
            ("4.5", None, Some(34)),
            ("4.3.", None, None),
            (" 4.3", None, None),
            ("4.3 ", None, None),
            ("4.3-iv0", None, None),
            ("4", None, None),
            ("2.8", None, None),
            ("", None, None),
        ] {
            for (unstable, level) in [(false, stable), (true, testing)] {
                assert_eq!(
                    MetadataVersion::from_release(text, unstable)
                        .map(MetadataVersion::feature_level),
                    level,
                    "{text:?} unstable={unstable}"
                );
            }
        }
    }
}
