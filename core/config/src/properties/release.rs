//! The target Kafka version, or the reason why it is not known. It is never guessed, because a node
//! does not start with a `metadata.version` that is too new.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::{KafkaRelease, ParsedVersion};

use super::dialect::Dialect;

declare_rules! {
    fn version_unknown(source: &str, version: &str, latest: &str, advice: Detail<'_>) {
        name: "command/version-unknown",
        code: UnknownRelease,
        check: Error,
        message: "{source} has the version '{version}', but this program knows Kafka 3.3 to \
            {latest}.",
        help: "{advice}",
        advice: "Correct the version. For a newer Kafka, upgrade krabka-format.",
    }
}

/// The Kafka version whose `kafka-storage` this program replaces. It may be unknown.
#[derive(Debug, Clone)]
pub struct Kafka {
    /// The rules of that version, or of the latest one if the version is unknown.
    pub dialect: Dialect,
    /// If the version is unknown, the error for any command that needs it.
    pub why_not_known: Option<Diagnostic>,
    /// See [`UnknownVersion::newer`].
    newer: Option<String>,
}

/// The reason why a Kafka version is not known.
#[derive(Debug, Clone)]
pub struct UnknownVersion {
    pub error: Diagnostic,
    /// If the version is newer than this program knows: the message without its advice, which applies
    /// only to a format.
    pub newer: Option<String>,
}

impl From<Diagnostic> for UnknownVersion {
    fn from(error: Diagnostic) -> Self {
        Self { error, newer: None }
    }
}

impl Kafka {
    /// Wraps the result of detecting or parsing the version.
    pub fn new(found: Result<Dialect, UnknownVersion>) -> Self {
        match found {
            Ok(dialect) => Self {
                dialect,
                why_not_known: None,
                newer: None,
            },
            Err(UnknownVersion { error, newer }) => Self {
                dialect: Dialect::NOT_KNOWN,
                why_not_known: Some(error),
                newer,
            },
        }
    }

    /// Returns whether the version is newer than this program knows.
    pub(crate) const fn is_newer(&self) -> bool {
        self.newer.is_some()
    }

    /// If an unsupported version was given, returns the message that names it and its source.
    pub fn unknown_version(&self) -> Option<&str> {
        let error = self.why_not_known.as_ref()?;
        let text = self.newer.as_deref().unwrap_or(error.text());
        (error.code() == Code::UnknownRelease).then_some(text.trim_end())
    }
}

/// Returns the advice for a Kafka newer than this program knows. Each Kafka version accepts the
/// feature levels of its predecessor.
pub(crate) fn newer_kafka_advice() -> String {
    format!(
        "To format for a newer Kafka, pass --release-version {}, and raise the feature levels \
         with kafka-features once the cluster runs.",
        KafkaRelease::LATEST.name()
    )
}

/// Parses `4.1`, `4.1.1` or `7.9.0-ccs`. `source` says where the version came from, for errors.
pub fn parse_version(version: &str, source: &str) -> Result<Dialect, UnknownVersion> {
    let latest = KafkaRelease::LATEST.name();
    let error = |advice: &str| version_unknown(source, version, latest, &advice);
    let parsed = ParsedVersion::parse_whole(version)
        .map_err(|cause| error(&format!("In that text, {}.", cause.requirement())))?;
    match parsed {
        ParsedVersion::Known { version, build } => Ok(Dialect::of_build(version, build)),
        ParsedVersion::Newer => Err(UnknownVersion {
            error: error(&newer_kafka_advice()),
            newer: Some(error("").text().into()),
        }),
        ParsedVersion::TooOld => Err(error(
            "Before Kafka 3.3 and Confluent Platform 7.3, use the tools of that release.",
        )
        .into()),
        ParsedVersion::Invalid => Err(error("Write a released version, such as 4.3.1.").into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trusts_the_patch_version_only_for_apache_builds() {
        for (version, release, has_verified_refusals) in [
            ("4.1.1", "4.1", true),
            ("4.1", "4.1", false),
            ("4.1.1-vendor", "4.1", false),
            ("4.1.1-debian-12-r3", "4.1", true),
            ("4.1.1 (Commit:be816b82d25370ce)", "4.1", true),
            ("4.1.1-1~deb12", "4.1", false),
            ("7.9.1-ccs", "3.9", false),
            ("8.0.0", "4.0", false),
        ] {
            let dialect = parse_version(version, "test").unwrap();
            assert_eq!(dialect.release.name(), release, "{version}");
            assert_eq!(
                dialect.has_verified_refusals(),
                has_verified_refusals,
                "{version}"
            );
        }
    }

    #[test]
    fn refuses_a_version_that_it_does_not_know() {
        for version in [
            "",
            "4",
            "latest",
            "2.8.2",
            "9.0.0",
            "4.3.1,3.9.1",
            "4.3.1 -g",
        ] {
            let refusal = parse_version(version, "test").unwrap_err().error;
            assert_eq!(refusal.code(), Code::UnknownRelease, "{version}");
        }
    }
}
