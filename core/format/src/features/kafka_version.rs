//! The Kafka version that a node runs, and the feature levels and records that it supports.

use alloc::format;
use alloc::string::String;

use super::{Feature, KafkaRelease, MetadataVersion};

/// An Apache Kafka release, with the patch number and the setting that affect what it supports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KafkaVersion {
    /// The major and minor version.
    pub release: KafkaRelease,
    /// The patch number, if it is known.
    pub patch: Option<u16>,
    /// The value of `unstable.feature.versions.enable`, if it is known.
    pub is_unstable: Option<bool>,
}

/// A Kafka version's support for a feature level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Support {
    Supported,
    /// The level needs `unstable.feature.versions.enable`.
    Unstable,
    TooOld,
    TooNew,
}

impl KafkaVersion {
    /// Creates a version for a node whose configuration is unknown.
    pub const fn new(release: KafkaRelease, patch: Option<u16>) -> Self {
        Self {
            release,
            patch,
            is_unstable: None,
        }
    }

    /// Returns the name, such as `4.1` or `4.1.1`.
    pub fn name(self) -> String {
        match self.patch {
            Some(patch) => format!("{}.{patch}", self.release.name()),
            None => self.release.name().into(),
        }
    }

    /// Checks a level as `QuorumFeatures.localSupportedFeature` does. Level 0 is "off".
    pub fn support(self, name: &str, level: i16) -> Support {
        let release = self.release;
        let feature = Feature::from_name(name);
        let is_too_old = level < MetadataVersion::MINIMUM.feature_level()
            && !release.node().reads_levels_before_3_3_iv3;
        if feature == Some(Feature::MetadataVersion) && is_too_old {
            return Support::TooOld;
        }
        let stable = feature.and_then(|feature| release.stable_level(feature));
        let highest = feature.and_then(|feature| release.highest_level(feature));
        if level <= stable.unwrap_or(0) {
            Support::Supported
        } else if level > highest.unwrap_or(0) {
            Support::TooNew
        } else if self.is_unstable == Some(true) {
            Support::Supported
        } else {
            Support::Unstable
        }
    }

    /// Returns the first later release that can read this record type and version. Returns `None`
    /// if this release can read it, or if no later one can.
    pub fn lacks_record(self, api_key: i16, version: i16) -> Option<&'static str> {
        if self.release.reads_record(api_key, version) {
            return None;
        }
        let mut later = KafkaRelease::all().filter(|release| *release > self.release);
        let first = later.find(|release| release.reads_record(api_key, version))?;
        Some(first.name())
    }

    /// Returns whether the node looks up the `metadata.version` of `bootstrap.checkpoint` at every
    /// start, if that is known.
    pub fn checks_bootstrap_version(self) -> Option<bool> {
        self.release
            .node()
            .checks_bootstrap_version
            .include(self.patch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values are the highest versions of record types 0, 3, 5, 17, 27, 28 and 29 in
    /// each release's jars.
    #[test]
    fn knows_the_records_of_each_release() {
        for (name, highest) in [
            ("3.6", [2, 0, 0, 1, -1, -1, -1]),
            ("3.7", [3, 2, 2, 2, 0, -1, -1]),
            ("3.9", [3, 2, 2, 2, 0, -1, -1]),
            ("4.0", [3, 2, 2, 2, 0, 0, -1]),
            ("4.2", [3, 2, 2, 2, 0, 0, -1]),
            ("4.3", [4, 2, 2, 3, 0, 0, -1]),
            ("4.4", [4, 2, 2, 3, 0, 0, 0]),
        ] {
            let kafka = KafkaVersion::new(KafkaRelease::named(name).unwrap(), None);
            let types = [(0, 4), (3, 2), (5, 2), (17, 3), (27, 0), (28, 0), (29, 0)];
            for ((api_key, latest), highest) in types.into_iter().zip(highest) {
                for version in 0..=latest {
                    let is_read = kafka.lacks_record(api_key, version).is_none();
                    assert_eq!(is_read, version <= highest, "{name} {api_key} {version}");
                }
            }
        }
    }

    /// Kafka 4.0 raised `MetadataVersion.MINIMUM_VERSION` to level 7. In 4.1, `LATEST_PRODUCTION`
    /// is level 27, and `latestTesting` is level 29.
    #[test]
    fn knows_the_metadata_versions_of_a_release() {
        for (name, is_unstable, level, expected) in [
            ("3.9", None, 6, Support::Supported),
            ("4.0", None, 6, Support::TooOld),
            ("4.0", None, 7, Support::Supported),
            ("4.1", Some(false), 28, Support::Unstable),
            ("4.1", Some(true), 28, Support::Supported),
            ("4.1", Some(true), 30, Support::TooNew),
        ] {
            let mut kafka = KafkaVersion::new(KafkaRelease::named(name).unwrap(), None);
            kafka.is_unstable = is_unstable;
            assert_eq!(
                kafka.support("metadata.version", level),
                expected,
                "{name} {level}"
            );
        }
    }
}
