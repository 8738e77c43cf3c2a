//! Parses the krabka version that a node runs, which decides what feature levels are stable.

use core::str::FromStr;

use derive_more::Display;

use super::check_suffix;
use super::feature::Feature;
use super::finalized::FinalizedFeatures;
use super::metadata_version::MetadataVersion;

/// A version of krabka's broker, such as `1.1.5` or `v1.2`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Display)]
#[display("{major}.{minor}.{patch}")]
#[non_exhaustive]
pub struct KrabkaRelease {
    major: u16,
    minor: u16,
    patch: u16,
}

/// A text that is not a krabka version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a krabka version, such as 1.2.0")]
#[non_exhaustive]
pub struct InvalidKrabkaRelease;

impl KrabkaRelease {
    /// The first version in which Kafka 4.4's feature levels are stable and used by default.
    pub(crate) const V1_2: Self = Self {
        major: 1,
        minor: 2,
        patch: 0,
    };

    /// Returns a level with which this version does not start, unless it enables unstable features.
    pub(crate) fn unsupported_level(self, features: &FinalizedFeatures) -> Option<(Feature, i16)> {
        let is_too_new = |(feature, level): &(Feature, i16)| match feature {
            Feature::MetadataVersion => {
                self < Self::V1_2 && *level > MetadataVersion::LATEST_PRODUCTION.feature_level()
            }
            Feature::KrabkaVersion => *level > self.max_own_level(),
            _ => false,
        };
        features.all().find(is_too_new)
    }

    /// Returns the highest level of krabka.version that this version supports.
    pub(super) const fn max_own_level(self) -> i16 {
        match (self.major, self.minor) {
            (0, _) | (1, 0) => 1,
            (1, 1) => 2,
            _ => 3,
        }
    }
}

impl FromStr for KrabkaRelease {
    type Err = InvalidKrabkaRelease;

    /// Parses a version or an image tag, and ignores a suffix after `-` or `+`. A missing number
    /// counts as 0: assuming a newer version could select a level that stops the node.
    fn from_str(text: &str) -> Result<Self, InvalidKrabkaRelease> {
        check_suffix(text).or(Err(InvalidKrabkaRelease))?;
        let text = text.trim_prefix('v');
        let numbers = text.split(['-', '+']).next().unwrap_or_default();
        let mut numbers = numbers.splitn(3, '.');
        let mut next = || {
            let number = numbers.next().unwrap_or("0");
            number.parse().or(Err(InvalidKrabkaRelease))
        };
        Ok(Self {
            major: next()?,
            minor: next()?,
            patch: next()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compares_versions_by_their_numbers() {
        let has_4_4 = |text: &str| text.parse::<KrabkaRelease>().unwrap() >= KrabkaRelease::V1_2;
        for text in ["1.2.0", "v1.2.0", "1.10", "1.2", "2", "1.2.0-arm64"] {
            assert!(has_4_4(text), "{text}");
        }
        for text in [
            "0.8.0",
            "1",
            "1.0.9",
            "1.1",
            "1.1.5+build.7",
            "1.1.5-0.33",
            "1.1.5-1~deb12",
        ] {
            assert!(!has_4_4(text), "{text}");
        }
    }

    #[test]
    fn refuses_malformed_versions() {
        for text in [
            "",
            "v",
            "latest",
            "1.",
            "1.x",
            "1.1.6.1",
            "-1",
            " 1.1.6",
            "1.2-rc1 -g",
        ] {
            assert!(text.parse::<KrabkaRelease>().is_err(), "{text}");
        }
    }
}
