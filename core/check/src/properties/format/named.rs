//! `--kafka-version` of a format that has flags in place of a configuration.

use alloc::string::String;
use core::str::FromStr;

use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::features::{Feature, KafkaRelease, QuorumKind, resolve_for_kafka};
use krabka_format_formatter::format::Settings;
use krabka_format_formatter::layout::Layout;

use crate::properties::dialect::Dialect;
use crate::properties::refusal::Refusal;
use crate::properties::release::{dialect_of, for_later_kafka, without_tag_prefix};
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn version_later(advice: Detail<'_>) {
        name: "command/version-later",
        code: Usage,
        severity: Error,
        message: "this krabka-format release does not know the feature levels of the version in \
                  --kafka-version.",
        help: "{advice}",
        advice: "Upgrade krabka-format, or format with Kafka's own tool.",
    }

    fn only_static_quorum(release: Words) {
        name: "command/only-static-quorum",
        code: Usage,
        severity: Error,
        message: "Kafka {release} has no dynamic quorum.",
        help: "Leave out --standalone, --initial-controllers and --no-initial-controllers, and \
            set controller.quorum.voters on the node.",
    }
}

/// The Kafka that a format is for.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum NamedKafka {
    /// A version of a known release.
    Known(Dialect),
    /// A version after the known releases, as it was given.
    Later(String),
}

impl FromStr for NamedKafka {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = without_tag_prefix(text);
        match dialect_of(text) {
            Some(dialect) => Ok(Self::Known(dialect)),
            None if KafkaRelease::is_later(text) => Ok(Self::Later(text.into())),
            None => Err("it must be a version of Apache Kafka from 3.3 on, such as 4.3.1"),
        }
    }
}

impl NamedKafka {
    /// Gives the settings the layout, the defaults and the limits of this Kafka.
    pub fn apply(self, settings: &mut Settings) -> Result<(), Refusal> {
        settings.layout = Layout::Kafka;
        let has_version = settings
            .features
            .asked()
            .contains(&Feature::MetadataVersion);
        match self {
            Self::Known(dialect) => hold_to(dialect, settings),
            Self::Later(_) if has_version => Ok(()),
            // A restart after an upgrade writes no level. A run that has to write one refuses this.
            Self::Later(version) if settings.ignore_formatted => {
                settings.features.release = Some(version);
                Ok(())
            }
            Self::Later(_) => Err(version_later(&for_later_kafka()).into()),
        }
    }
}

fn hold_to(dialect: Dialect, settings: &mut Settings) -> Result<(), Refusal> {
    let quorum = settings.quorum.kind();
    if quorum == QuorumKind::Dynamic && !dialect.is_since("3.9") {
        return Err(only_static_quorum(Words(dialect.release.name())).into());
    }
    if let Some(given) = &mut settings.cluster_id
        && !dialect.compares_ids()
    {
        *given = dialect.cluster_id(&given.kafka_text())?;
    }
    settings.is_kafka_known = true;
    let features = &mut settings.features;
    features.kafka = Some(dialect.release);
    features.default_version = Some(dialect.default_version(features.unstable));
    match resolve_for_kafka(features, quorum) {
        Ok(levels) => dialect.check_levels(&levels, settings.log_directories.len()),
        // `Settings::check` reports this with its own code and note.
        Err(_) => Ok(()),
    }
}
