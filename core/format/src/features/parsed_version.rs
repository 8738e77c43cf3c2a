//! Parses the text of a Kafka version, for every flag, variable, jar name and image tag.

use super::{KafkaRelease, KafkaVersion};

/// Confluent Platform 7.x is Kafka 3.x, and 8.x is Kafka 4.x.
const CONFLUENT_MAJOR_OFFSET: u16 = 4;

/// The product whose releases a version counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
pub enum Numbering {
    Apache,
    Confluent,
}

/// Who has built a version. A vendor's own patch number says little about Apache's patches.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
pub enum Build {
    Apache,
    /// Confluent's first build of a release, such as 7.9.0. It is older than Apache's patches.
    FirstOfConfluent,
    OtherVendor,
}

/// What the text of a version means to this program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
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

    /// Like [`Self::parse`], for a text that has to be one version and nothing else.
    pub fn parse_whole(text: &str) -> Self {
        if is_one_version(text) {
            Self::parse(text)
        } else {
            Self::Invalid
        }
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

/// Returns whether all that follows the numbers of a version is the suffix of a build or an image,
/// as in `7.9.0-1-ubi8` or `4.3.1@sha256:…`. A second version, or a joined argument, is not.
pub(crate) fn is_one_version(text: &str) -> bool {
    let text = text.trim_end();
    let tag = text.split_once("@sha256:").map_or(text, |(tag, _)| tag);
    let digest = text.get(tag.len()..).unwrap_or_default();
    let is_tag_character = |byte: u8| byte.is_ascii_alphanumeric() || b"._-+".contains(&byte);
    let suffix = tag.split_once('-').map_or("", |(_, suffix)| suffix);
    let first_part = suffix.split('-').next().unwrap_or_default();
    let mut numbers = without_tag_prefix(first_part).split('.');
    let is_range = first_part.contains('.') && numbers.all(|part| part.parse::<u16>().is_ok());
    let mut digest = digest.bytes().skip("@sha256:".len());
    tag.bytes().all(is_tag_character) && digest.all(|byte| byte.is_ascii_hexdigit()) && !is_range
}

/// Removes the `v` of a version that is spelled like a tag, as in `v4.3.1`.
fn without_tag_prefix(version: &str) -> &str {
    version.strip_prefix('v').unwrap_or(version)
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::ParsedVersion::{Invalid, Known, Newer, TooOld};
    use super::*;

    #[test]
    fn a_whole_version_may_have_a_suffix_but_no_second_version() {
        for text in [
            "4.3.1\n",
            "4.3.x",
            "4.3.1-rc1",
            "4.1.0-debian-12-r3",
            "3.9.0.redhat-00001",
            "7.9.0-1-ubi8",
            "4.3.1+build_7",
            "4.3.1@sha256:09af",
        ] {
            assert!(
                matches!(ParsedVersion::parse_whole(text), Known { .. }),
                "{text}"
            );
        }
        for rest in [
            " --dry-run",
            ",3.9.1",
            " 3.9.1",
            "/3.9.1",
            "-4.4.0",
            "-v4.4",
            "@sha256:0 -g",
        ] {
            assert_eq!(
                ParsedVersion::parse_whole(&format!("4.3.1{rest}")),
                Invalid,
                "{rest}"
            );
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
