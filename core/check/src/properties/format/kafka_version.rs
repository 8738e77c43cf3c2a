//! Applies `--kafka-version` to a format that is configured by flags, without a
//! `server.properties`.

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
use crate::properties::release::newer_kafka_advice;
use crate::properties::version::{ParsedVersion, without_tag_prefix};
use crate::rule::{StaticText, declare_rules};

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

    fn version_not_installed(named: &str, installed: StaticText, level: Detail<'_>) {
        name: "command/version-not-installed",
        code: NeedsLaterKafka,
        severity: Warning,
        message: "--kafka-version is {named}, but the installed jars are those of Kafka \
                  {installed}, which does not start with {level}.",
        help: "Pass --kafka-version {installed}, or upgrade Kafka first.",
    }

    fn only_static_quorum(release: StaticText) {
        name: "command/only-static-quorum",
        code: Usage,
        severity: Error,
        message: "Kafka {release} has no dynamic quorum.",
        help: "Leave out --standalone, --initial-controllers and --no-initial-controllers, and \
            set controller.quorum.voters on the node.",
    }
}

/// The value of `--kafka-version`.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum TargetKafka {
    /// A version of a known release.
    Known(Dialect),
    /// A version newer than this program knows, as it was typed.
    Later(String),
}

impl FromStr for TargetKafka {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match ParsedVersion::parse(text) {
            ParsedVersion::Known(dialect) => Ok(Self::Known(dialect)),
            ParsedVersion::Newer => Ok(Self::Later(without_tag_prefix(text).into())),
            ParsedVersion::TooOld => Err(
                "it must be a version of Apache Kafka from 3.3 on, or of Confluent Platform from 7.3 on",
            ),
            ParsedVersion::Invalid => {
                Err("it must be a version of Apache Kafka from 3.3 on, such as 4.3.1")
            }
        }
    }
}

impl TargetKafka {
    /// Applies this version's file layout, default feature levels and cluster id format.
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

    /// Checks that this version supports the requested quorum and feature levels. Call it after
    /// [`Self::apply`]. `has_deadline` is true with `--found-until`.
    pub fn check_bootstrap(&self, settings: &Settings, has_deadline: bool) -> Result<(), Refusal> {
        let quorum = settings.quorum.kind();
        let Self::Known(dialect) = self else {
            // A rerun, or a run after the deadline, may write no feature levels. The planner
            // decides those cases, once it has read the disks.
            let always_bootstraps = !settings.ignore_formatted && !has_deadline;
            let has_version = settings
                .features
                .asked()
                .contains(&Feature::MetadataVersion);
            if always_bootstraps && !has_version && is_initial_controller(settings) {
                return Err(version_later(&newer_kafka_advice()).into());
            }
            return Ok(());
        };
        if quorum == QuorumKind::Dynamic && !dialect.release.has_dynamic_quorum() {
            return Err(only_static_quorum(StaticText(dialect.release.name())).into());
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
    /// Warns if the `installed` Kafka cannot start with the feature levels chosen for the version
    /// `named` in `--kafka-version`.
    pub fn unsupported_by_installed(
        &self,
        features: &FinalizedFeatures,
        named: &str,
        installed: Dialect,
    ) -> Option<Remark> {
        let (feature, level) = installed
            .release
            .unsupported_level(features, self.is_unstable)?;
        let installed = StaticText(installed.release.name());
        let problem = version_not_installed(named, installed, &feature.at(level));
        Some(Remark::new(problem.code(), problem.text().into()).into_warning())
    }
}
