//! The Kafka that the program stands in for. It is never guessed: a node stops on a
//! `metadata.version` that is too new.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::features::KafkaRelease;

use super::dialect::Dialect;
use super::refusal::Refusal;
use crate::rule::declare_rules;

declare_rules! {
    fn version_unknown(source: &str, version: &str, latest: &str, advice: Detail<'_>) {
        name: "command/version-unknown",
        code: UnknownRelease,
        severity: Error,
        message: "{source} has the version '{version}', but this program knows Kafka 3.3 to \
            {latest}.",
        help: "{advice}",
        advice: "Correct the version. For a newer Kafka, upgrade krabka-format.",
    }
}

/// The Kafka that the program stands in for.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Kafka {
    /// The rules of this Kafka, or else those of the latest release.
    pub dialect: Dialect,
    /// The refusal of a command that needs Kafka's default release, if that is not known.
    pub why_not_known: Option<Refusal>,
}

impl Kafka {
    /// Creates the Kafka from the result of the search for it.
    pub fn new(found: Result<Dialect, Refusal>) -> Self {
        Self {
            dialect: *found.as_ref().unwrap_or(&Dialect::NOT_KNOWN),
            why_not_known: found.err(),
        }
    }

    /// Returns whether the version is after the known ones.
    pub(crate) fn is_newer(&self) -> bool {
        self.why_not_known
            .as_ref()
            .is_some_and(Refusal::is_about_newer_kafka)
    }

    /// Says which version is named and where, if that is no known release.
    pub fn unknown_version(&self) -> Option<&str> {
        let refusal = self.why_not_known.as_ref()?;
        if refusal.code != Code::UnknownRelease {
            return None;
        }
        // The advice is for a format.
        let fact = refusal.text.strip_suffix(&for_later_kafka());
        Some(fact.unwrap_or(&refusal.text).trim_end())
    }
}

/// Returns the advice for a Kafka that is later than the known ones. Each Kafka accepts the levels
/// of the release before it.
pub(crate) fn for_later_kafka() -> String {
    format!(
        "To format for a newer Kafka, pass --release-version {}, and raise the feature levels \
         with kafka-features once the cluster runs.",
        KafkaRelease::LATEST.name()
    )
}

/// Parses `4.1`, `4.1.1` or `7.9.0-ccs`. `source` names the place of the version in a refusal.
pub fn parse_version(version: &str, source: &str) -> Result<Dialect, Refusal> {
    dialect_of(without_tag_prefix(version)).ok_or_else(|| {
        let latest = KafkaRelease::LATEST.name();
        let refusal = Refusal::from(version_unknown(source, version, latest, &for_later_kafka()));
        if KafkaRelease::is_later(without_tag_prefix(version)) {
            refusal.about_newer_kafka()
        } else {
            refusal
        }
    })
}

/// Removes the `v` of a version that is spelled like a tag, as in `v4.3.1`.
pub(crate) fn without_tag_prefix(version: &str) -> &str {
    version.strip_prefix('v').unwrap_or(version)
}

pub(crate) fn dialect_of(version: &str) -> Option<Dialect> {
    // Bitnami's tags, such as `4.1.0-debian-12-r3`, have Apache's own build.
    let version = version
        .split_once("-debian-")
        .map_or(version, |(own, _)| own);
    let mut numbers = version.split(['.', '-']).map(str::parse::<u16>);
    let (major, minor) = (numbers.next()?.ok()?, numbers.next()?.ok()?);
    // A vendor's build has more behind the third number.
    let patch = numbers.next().and_then(Result::ok);
    let has_more = numbers.next().is_some();
    let patch = if has_more { None } else { patch };
    let mut dialect = match major {
        // Confluent's 7.x is Kafka 3.x, and its 8.x is Kafka 4.x.
        7 => Dialect::new(KafkaRelease::new(3, minor)?, None),
        8 => Dialect::new(KafkaRelease::new(4, minor)?, None),
        _ => Dialect::new(KafkaRelease::new(major, minor)?, patch),
    };
    dialect.is_of_vendor = has_more || major >= 7;
    Some(dialect)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trusts_the_third_number_of_apaches_versions_only() {
        for (version, release, is_compared) in [
            ("4.1.1", "4.1", true),
            ("4.1", "4.1", false),
            ("4.1.1-vendor", "4.1", false),
            ("4.1.1-debian-12-r3", "4.1", true),
            ("7.9.1-ccs", "3.9", false),
            ("8.0.0", "4.0", false),
        ] {
            let dialect = parse_version(version, "test").unwrap();
            assert_eq!(dialect.release.name(), release, "{version}");
            assert_eq!(dialect.is_compared(), is_compared, "{version}");
        }
    }

    #[test]
    fn refuses_a_version_that_it_does_not_know() {
        for version in ["", "4", "latest", "2.8.2", "9.0.0"] {
            let refusal = parse_version(version, "test").unwrap_err();
            assert_eq!(refusal.code, Code::UnknownRelease, "{version}");
        }
    }
}
