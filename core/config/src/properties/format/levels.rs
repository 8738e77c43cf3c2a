//! The checks of feature levels, and their error messages, that differ between versions of Kafka's
//! `Formatter`.

use alloc::vec::Vec;

use krabka_format_formatter::features::Feature;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::{FeatureError, FinalizedFeatures};
use krabka_format_formatter::internal::format::FormatError;
use krabka_format_formatter::internal::shown::Refused;

use super::command::FormatCommand;
use super::kafka_version;
use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;

declare_rules! {
    fn feature_unsupported(name: Detail<'_>, supported: &str) {
        name: "command/feature-unsupported",
        code: UnknownFeature,
        check: Error,
        message: "Unsupported feature: {name}. Supported features are: {supported}",
        advice: "Pass one of the supported names to --feature.",
    }

    fn level_0_with_flag() {
        name: "command/level-0-with-flag",
        code: QuorumModeMismatch,
        check: Error,
        message: "Cannot set kraft.version to 0 if KIP-853 configuration is present.",
        help: "Try removing the --feature flag for kraft.version.",
    }

    fn level_0_without_voters() {
        name: "command/level-0-without-voters",
        code: QuorumModeMismatch,
        check: Error,
        message: "Cannot set kraft.version to 0 if controller.quorum.voters is empty and one of \
            the flags --standalone, --initial-controllers, or --no-initial-controllers is used.",
        help: "For dynamic controllers support, try removing the --feature flag for kraft.version.",
    }

    fn level_needs_flag(level: i16) {
        name: "command/level-needs-flag",
        code: QuorumModeMismatch,
        check: Error,
        message: "Cannot set kraft.version to {level} unless KIP-853 configuration is present.",
        help: "Try removing the --feature flag for kraft.version.",
    }

    fn level_needs_dynamic_quorum(level: i16) {
        name: "command/level-needs-dynamic-quorum",
        code: QuorumModeMismatch,
        check: Error,
        message: "Cannot set kraft.version to {level} unless controller.quorum.voters is empty \
            and one of the flags --standalone, --initial-controllers, or --no-initial-controllers \
            is used.",
        help: "For dynamic controllers support, try using one of --standalone, \
            --initial-controllers, or --no-initial-controllers and removing \
            controller.quorum.voters.",
    }
}

impl FormatCommand<'_> {
    /// Applies the feature level checks that only older Kafka versions have.
    pub fn check_levels(
        &self,
        config: &NodeConfig,
        features: &FinalizedFeatures,
    ) -> Result<(), Diagnostic> {
        let data_directories = if config.roles.is_broker {
            config.storage.log_dirs.len()
        } else {
            0
        };
        let kafka = self.kafka.dialect.assumed_version();
        kafka
            .check_levels(features, data_directories)
            .map_err(kafka_version::describe)
    }

    /// Converts a format error into a refusal, worded as in this Kafka version.
    pub fn refusal(&self, error: &FormatError) -> Diagnostic {
        let code = error.code();
        if let FormatError::Feature(cause) = error {
            let problem = version_specific_problem(self.kafka.dialect, cause);
            return problem.unwrap_or_else(|| Diagnostic::new(code, error));
        }
        let refusal = Diagnostic::new(code, error);
        if error.is_also_refused_by_kafka() {
            refusal
        } else {
            refusal.stricter_than_kafka()
        }
    }
}

/// Returns this version's message for an error whose wording differs between Kafka versions
/// (`Formatter.effectiveKRaftFeatureLevel`, `Formatter.calculateEffectiveFeatureLevels`).
fn version_specific_problem(dialect: Dialect, error: &FeatureError) -> Option<Diagnostic> {
    let flag_selects_quorum = !dialect.has_quorum_in_config();
    Some(match error {
        FeatureError::DynamicQuorumAtKRaftVersion0 if flag_selects_quorum => level_0_with_flag(),
        FeatureError::DynamicQuorumAtKRaftVersion0 => level_0_without_voters(),
        FeatureError::StaticQuorumAtKRaftVersion { level } if flag_selects_quorum => {
            level_needs_flag(*level)
        }
        FeatureError::StaticQuorumAtKRaftVersion { level } => level_needs_dynamic_quorum(*level),
        FeatureError::UnsupportedFeature { name, .. } => {
            let is_listed = |feature: &&Feature| {
                **feature != Feature::MetadataVersion
                    && dialect.release.highest_level(**feature).is_some()
            };
            let listed = Feature::BY_NAME.iter().filter(is_listed);
            let names: Vec<&str> = listed.map(|feature| feature.name()).collect();
            feature_unsupported(&Refused(name), &names.join(", "))
        }
        _ => return None,
    })
}
