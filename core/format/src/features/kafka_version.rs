//! The Kafka that is to start on a disk, and the levels and records that it reads.

use alloc::format;
use alloc::string::String;

use super::{Feature, KafkaRelease, MetadataVersion};

/// A release of Apache Kafka, and what else decides which disks it accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct KafkaVersion {
    /// The first two numbers of the version.
    pub release: KafkaRelease,
    /// The third number, if it is known.
    pub patch: Option<u16>,
    /// The value of `unstable.feature.versions.enable`, if it is known.
    pub is_unstable: Option<bool>,
}

/// What a release does with a feature level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
pub enum Support {
    Supported,
    /// It needs `unstable.feature.versions.enable`.
    Unstable,
    TooOld,
    TooNew,
}

impl KafkaVersion {
    /// Creates the version of a release whose configuration is not known.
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

    /// Judges a level as `QuorumFeatures.localSupportedFeature` does. Level 0 is "off".
    #[doc(hidden)]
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

    /// Returns the first release that reads a metadata record, if this one does not.
    #[doc(hidden)]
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
    #[doc(hidden)]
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

    /// The highest versions of the types 0, 3, 5, 17, 27, 28 and 29 in the jars of each release.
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
}
