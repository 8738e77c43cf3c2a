//! Parses the text of a Kafka version, for every flag, variable, jar name and image tag.

use super::{KafkaRelease, KafkaVersion};
use crate::pasted::is_typographic_dash;

/// Confluent Platform 7.x is Kafka 3.x, and 8.x is Kafka 4.x.
const CONFLUENT_MAJOR_OFFSET: u16 = 4;

/// The product whose releases a version counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Numbering {
    Apache,
    Confluent,
}

/// Who has built a version. A vendor's own patch number says little about Apache's patches.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Build {
    Apache,
    /// Confluent's first build of a release, such as 7.9.0. It is older than Apache's patches.
    FirstOfConfluent,
    OtherVendor,
}

/// What the text of a version means to this program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ParsedVersion {
    Known {
        version: KafkaVersion,
        build: Build,
    },
    /// Later than every known release.
    Newer,
    /// Earlier than the first release whose KRaft mode is fit for production.
    TooOld,
    /// Not a version, or one that no release has.
    Invalid,
}

/// The reason why a text is not a [`TargetKafka`](super::TargetKafka).
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("invalid Kafka version: {}", self.requirement())]
pub enum InvalidKafkaVersion {
    /// The version is from before KRaft mode was fit for production.
    TooOld,
    /// The text is not a version, or no release has it.
    Unknown,
    /// A flag follows the version in the same text.
    FollowedByFlag,
    /// A second version, from 3.3 on, follows the first.
    FollowedByVersion,
}

impl InvalidKafkaVersion {
    /// Returns the message without its subject, which the command line supplies.
    pub const fn requirement(self) -> &'static str {
        match self {
            Self::TooOld => {
                "it must be a version of Apache Kafka from 3.3 on, or of Confluent Platform from 7.3 on"
            }
            Self::Unknown => "it must be a version of Apache Kafka from 3.3 on, such as 4.3.1",
            Self::FollowedByFlag => {
                "a flag follows the version. Pass the flag as a separate argument"
            }
            Self::FollowedByVersion => {
                "a second version follows the first. Pass only the lowest version that the nodes run"
            }
        }
    }
}

impl ParsedVersion {
    /// Parses `4.1`, `v4.1.1` or `7.9.0-ccs`. The text shows whose numbering it has.
    pub fn parse(text: &str) -> Self {
        let is_confluent = matches!(
            without_tag_prefix(text).split_once('.'),
            Some(("7" | "8", _))
        ) || text.ends_with("-ccs")
            || text.ends_with("-ce");
        let numbering = if is_confluent {
            Numbering::Confluent
        } else {
            Numbering::Apache
        };
        Self::parse_as(text, numbering)
    }

    /// Like [`Self::parse`], for a text that a user has typed or pasted.
    ///
    /// # Errors
    /// A flag or a second version follows the version. Any other text may follow.
    pub fn parse_whole(text: &str) -> Result<Self, InvalidKafkaVersion> {
        // Up to 3.4, `--version` of Kafka's tools prints the commit, which is no vendor's suffix.
        let version = text.split(" (Commit:").next().unwrap_or(text).trim_end();
        let parsed = match Self::parse(version) {
            // The other text may follow the minor version directly, as in `4.3+build`.
            Self::Invalid => Self::parse(words(version).next().unwrap_or(version)),
            parsed => parsed,
        };
        // The first number of a tag such as `0.49.1-kafka-4.1.1` belongs to another product, so the
        // Kafka version after it is no second one.
        if !matches!(parsed, Self::Invalid | Self::TooOld) {
            check_suffix(text)?;
        }
        Ok(parsed)
    }

    /// Parses a version whose numbering is known, as that of an image tag is.
    pub fn parse_as(text: &str, numbering: Numbering) -> Self {
        let text = without_tag_prefix(text);
        // Bitnami's tags, such as `4.1.0-debian-12-r3`, have Apache's own build.
        let text = text
            .split_once("-debian-")
            .map_or(text, |(upstream, _)| upstream);
        let mut numbers = text.split(['.', '-']).map(str::parse::<u16>);
        let (Some(Ok(major)), Some(Ok(minor))) = (numbers.next(), numbers.next()) else {
            return Self::Invalid;
        };
        let patch = numbers.next().and_then(Result::ok);
        // A vendor's build has a suffix after the patch version.
        let build = match numbering {
            Numbering::Apache if numbers.next().is_none() => Build::Apache,
            Numbering::Confluent if patch == Some(0) => Build::FirstOfConfluent,
            Numbering::Apache | Numbering::Confluent => Build::OtherVendor,
        };
        let major = match numbering {
            Numbering::Apache => major,
            Numbering::Confluent => major.saturating_sub(CONFLUENT_MAJOR_OFFSET),
        };
        match KafkaRelease::new(major, minor) {
            Some(release) => Self::Known {
                version: KafkaVersion::new(release, patch.filter(|_| build == Build::Apache)),
                build,
            },
            None if (major, minor) > KafkaRelease::LATEST.numbers() => Self::Newer,
            None if (major, minor) < KafkaRelease::OLDEST.numbers() => Self::TooOld,
            None => Self::Invalid,
        }
    }
}

/// Checks the text after a version. Vendors and packagers append text of any form, so only a flag
/// and a second version are errors: the user expects both to have an effect.
pub(crate) fn check_suffix(text: &str) -> Result<(), InvalidKafkaVersion> {
    if has_flag(text) {
        return Err(InvalidKafkaVersion::FollowedByFlag);
    }
    if words(text).skip(1).any(is_kafka_version) {
        return Err(InvalidKafkaVersion::FollowedByVersion);
    }
    Ok(())
}

/// Returns whether a dash begins a word, as in ` -g` or `--strict`. In `1-rc1`, it joins two words.
fn has_flag(text: &str) -> bool {
    let is_dash = |character: char| character == '-' || is_typographic_dash(character);
    text.match_indices(is_dash).any(|(position, dash)| {
        let (before, rest) = text.split_at_checked(position).unwrap_or_default();
        let name = rest.strip_prefix(dash).unwrap_or_default();
        !before.ends_with(char::is_alphanumeric) && name.starts_with(char::is_alphabetic)
    })
}

/// Splits a text into runs of letters, digits and single dots.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| !character.is_alphanumeric() && character != '.')
        .flat_map(|word| word.split(".."))
}

/// Returns whether a word of a suffix is a Kafka version from 3.3 on.
fn is_kafka_version(word: &str) -> bool {
    match ParsedVersion::parse(word) {
        ParsedVersion::Known { .. } => true,
        // A major version of two digits belongs to another product, as in `-ubuntu-22.04`.
        ParsedVersion::Newer => without_tag_prefix(word).find('.') == Some(1),
        ParsedVersion::TooOld | ParsedVersion::Invalid => false,
    }
}

/// Removes the `v` of a version that is spelled like a tag, as in `v4.3.1`.
fn without_tag_prefix(version: &str) -> &str {
    version.trim_prefix('v')
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::ParsedVersion::{Invalid, Known, Newer, TooOld};
    use super::*;

    #[test]
    fn any_suffix_of_a_vendor_or_a_packager_may_follow_a_version() {
        for suffix in [
            "\n",
            ".x",
            "+build",
            " (LTS)",
            ".1-rc1",
            ".0-0.33",
            ".1-1~deb12",
            ".1-1.el9",
            ".1-2.13",
            ".1-3.2",
            ".0-debian-12-r3",
            ".0-ubuntu-22.04",
            ".0-alpine3.9",
            ".0.redhat-00001",
            ".1.7.3.1.0-197",
            ".1+build_7",
            ".1 - patched",
            ".1@sha256:09af",
        ] {
            let parsed = ParsedVersion::parse_whole(&format!("4.1{suffix}"));
            assert!(
                matches!(parsed, Ok(Known { version, .. }) if version.release.name() == "4.1"),
                "{suffix}"
            );
        }
    }

    #[test]
    fn the_commit_that_kafkas_tools_print_does_not_change_a_version() {
        for version in ["3.4.0", "3.3.2", "7.4.0-ccs", "6.2.0-ce"] {
            let printed = format!("{version} (Commit:2e1947d240607d53)\n");
            let expected = ParsedVersion::parse(version);
            assert_eq!(ParsedVersion::parse_whole(&printed), Ok(expected));
        }
    }

    #[test]
    fn refuses_a_flag_after_a_version() {
        for suffix in [
            " --dry-run",
            "--dry-run",
            "\n-g",
            ",-g",
            " \u{2013}strict",
            "@sha256:0 -g",
            " (Commit:2e19) -g",
        ] {
            let parsed = ParsedVersion::parse_whole(&format!("4.3.1{suffix}"));
            assert_eq!(parsed, Err(InvalidKafkaVersion::FollowedByFlag), "{suffix}");
        }
    }

    #[test]
    fn refuses_a_second_version_from_3_3_on() {
        for suffix in [
            ",3.9.1",
            " 3.3",
            "/3.9.1",
            "-4.4.0",
            "-v4.4",
            "..4.4.0",
            " or 5.0.0",
            "-rc1,7.9.0",
            " (Commit:2e19) 3.9.1",
        ] {
            let parsed = ParsedVersion::parse_whole(&format!("4.3.1{suffix}"));
            let expected = Err(InvalidKafkaVersion::FollowedByVersion);
            assert_eq!(parsed, expected, "{suffix}");
        }
    }

    #[test]
    fn classifies_a_version_by_the_kafka_that_it_contains() {
        for (texts, expected) in [
            (["3.2.1", "2.8", "7.2.0", "7.0.1-ccs", "6.2.0-ce"], TooOld),
            (["99.0", "v5.0.0", "4.99", "8.99.0", "9.0.0-ccs"], Newer),
            (["", "4", "banana", "3.10.0", "7.10"], Invalid),
        ] {
            for text in texts {
                assert_eq!(ParsedVersion::parse(text), expected, "{text}");
            }
        }
        for text in ["3.3", "v3.3.2", "7.3.0", "7.3.1-ccs"] {
            let parsed = ParsedVersion::parse(text);
            assert!(
                matches!(parsed, Known { version, .. } if version.release.name() == "3.3"),
                "{text}"
            );
        }
    }
}
