//! `--kafka-version` of a format that has flags in place of a configuration.

use alloc::string::String;
use core::str::FromStr;

use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::features::{
    Feature, FinalizedFeatures, KafkaRelease, QuorumKind, resolve_for_kafka,
};
use krabka_format_formatter::format::{QuorumSettings, Remark, Settings};
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::voters::{ListenerName, parse_initial_controllers};

use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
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

    fn version_not_installed(named: &str, installed: Words, level: Detail<'_>) {
        name: "command/version-not-installed",
        code: NeedsLaterKafka,
        severity: Warning,
        message: "--kafka-version is {named}, but the installed jars are those of Kafka \
                  {installed}, which does not start with {level}.",
        help: "Pass --kafka-version {installed}, or upgrade Kafka first.",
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
    /// Gives the settings the layout, the defaults and the cluster id of this Kafka.
    ///
    /// # Errors
    /// This Kafka cannot store the cluster id.
    pub fn apply(&self, settings: &mut Settings) -> Result<(), Refusal> {
        settings.layout = Layout::Kafka;
        let features = &mut settings.features;
        let Self::Known(dialect) = self else {
            settings.is_kafka_newer = true;
            features.default_version = Some(KafkaRelease::LATEST.latest(false));
            return Ok(());
        };
        settings.is_kafka_known = true;
        features.kafka = Some(dialect.release);
        features.default_version = Some(dialect.default_version(features.unstable));
        if let Some(given) = &mut settings.cluster_id
            && !dialect.compares_ids()
        {
            *given = dialect.cluster_id(&given.kafka_text())?;
        }
        Ok(())
    }

    /// Checks the bootstrap records of the applied settings against the limits of this Kafka.
    /// `has_deadline` is true with `--found-until`.
    pub fn check_bootstrap(&self, settings: &Settings, has_deadline: bool) -> Result<(), Refusal> {
        let quorum = settings.quorum.kind();
        let Self::Known(dialect) = self else {
            // The plan decides about a run that may be a restart, or may be too late to bootstrap.
            let is_certain = !settings.ignore_formatted && !has_deadline;
            let has_version = settings
                .features
                .asked()
                .contains(&Feature::MetadataVersion);
            if is_certain && !has_version && is_initial_controller(settings) {
                return Err(version_later(&for_later_kafka()).into());
            }
            return Ok(());
        };
        if quorum == QuorumKind::Dynamic && !dialect.release.has_dynamic_quorum() {
            return Err(only_static_quorum(Words(dialect.release.name())).into());
        }
        match resolve_for_kafka(&settings.features, quorum) {
            Ok(levels) => dialect.check_levels(&levels, settings.log_directories.len()),
            // `Settings::check` reports this with its own code and note.
            Err(_) => Ok(()),
        }
    }
}

/// Without a quorum flag, the node may be a voter of a static quorum.
fn is_initial_controller(settings: &Settings) -> bool {
    match &settings.quorum {
        QuorumSettings::NoInitialControllers => false,
        QuorumSettings::InitialControllers(list) => {
            let voters = parse_initial_controllers(list, &ListenerName::default());
            voters.map_or(true, |voters| voters.get(settings.node_id.get()).is_some())
        }
        _ => true,
    }
}

impl NodeConfig {
    /// Returns a warning if the `installed` Kafka stops on the levels of a format for the `named` one.
    pub fn unsupported_by_installed(
        &self,
        features: &FinalizedFeatures,
        named: &str,
        installed: Dialect,
    ) -> Option<Remark> {
        let (feature, level) = installed
            .release
            .unsupported_level(features, self.is_unstable)?;
        let installed = Words(installed.release.name());
        let problem = version_not_installed(named, installed, &feature.at(level));
        Some(Remark::new(problem.code(), problem.text().into()).into_warning())
    }
}
