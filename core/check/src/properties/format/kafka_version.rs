//! The errors and warnings of `--kafka-version`.

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::features::{Feature, FinalizedFeatures, KafkaVersionError};
use krabka_format_formatter::format::{KafkaSupport, QuorumSettings, Remark, Settings};
use krabka_format_formatter::shown::Refused;
use krabka_format_formatter::voters::{ListenerName, parse_initial_controllers};

use super::levels::several_directories;
use super::settings::cluster_id_malformed;
use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
use crate::properties::refusal::Refusal;
use crate::properties::release::newer_kafka_advice;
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

/// Words the error with the command line's flags, or as Kafka's tool does.
impl From<KafkaVersionError> for Refusal {
    fn from(error: KafkaVersionError) -> Self {
        match error {
            KafkaVersionError::ClusterId { text, cause, .. } => {
                cluster_id_malformed(&Refused(&text), &cause).into()
            }
            KafkaVersionError::DynamicQuorum { release, .. } => {
                only_static_quorum(StaticText(release)).into()
            }
            KafkaVersionError::Feature(error) => Self::new(error.code(), error),
            KafkaVersionError::SeveralDirectories { version, first, .. } => {
                several_directories(&version, StaticText(first)).into()
            }
            other => Self::new(Code::Usage, other),
        }
    }
}

/// Refuses early what the planner would refuse: to bootstrap a cluster of a Kafka that is newer than
/// this program. `has_deadline` is true with `--found-until`.
pub fn check_newer_kafka(settings: &Settings, has_deadline: bool) -> Result<(), Refusal> {
    // A rerun, or a run after the deadline, may write no feature levels. The planner decides those
    // cases, once it has read the disks.
    let always_bootstraps = !settings.ignore_formatted && !has_deadline;
    let asked = settings.features.asked();
    let needs_defaults = always_bootstraps && !asked.contains(&Feature::MetadataVersion);
    if settings.kafka_support == KafkaSupport::Newer
        && needs_defaults
        && is_initial_controller(settings)
    {
        return Err(version_later(&newer_kafka_advice()).into());
    }
    Ok(())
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
