//! The points in which the releases differ once the feature levels are resolved (`Formatter`).

use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::{Detail, Problem};
use krabka_format_formatter::features::{Feature, FeatureError, FinalizedFeatures};
use krabka_format_formatter::format::FormatError;
use krabka_format_formatter::shown::Refused;

use super::command::FormatCommand;
use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
use crate::properties::refusal::Refusal;
use crate::rule::{Words, declare_rules};

declare_rules! {
    fn several_directories(version: Detail<'_>, first: Words) {
        name: "command/several-directories",
        code: Usage,
        severity: Error,
        message: "Invalid configuration for metadata version: requirement failed: Multiple log \
            directories (aka JBOD) are not supported in the current MetadataVersion {version}. \
            Need {first} or higher",
        advice: "Choose a newer --release-version, or give the new node one log directory.",
    }

    fn feature_unsupported(name: Detail<'_>, supported: &str) {
        name: "command/feature-unsupported",
        code: UnknownFeature,
        severity: Error,
        message: "Unsupported feature: {name}. Supported features are: {supported}",
        advice: "Pass one of the supported names to --feature.",
    }

    fn level_0_with_flag() {
        name: "command/level-0-with-flag",
        code: QuorumModeMismatch,
        severity: Error,
        message: "Cannot set kraft.version to 0 if KIP-853 configuration is present.",
        help: "Try removing the --feature flag for kraft.version.",
    }

    fn level_0_without_voters() {
        name: "command/level-0-without-voters",
        code: QuorumModeMismatch,
        severity: Error,
        message: "Cannot set kraft.version to 0 if controller.quorum.voters is empty and one of \
            the flags --standalone, --initial-controllers, or --no-initial-controllers is used.",
        help: "For dynamic controllers support, try removing the --feature flag for kraft.version.",
    }

    fn level_needs_flag(level: i16) {
        name: "command/level-needs-flag",
        code: QuorumModeMismatch,
        severity: Error,
        message: "Cannot set kraft.version to {level} unless KIP-853 configuration is present.",
        help: "Try removing the --feature flag for kraft.version.",
    }

    fn level_needs_dynamic_quorum(level: i16) {
        name: "command/level-needs-dynamic-quorum",
        code: QuorumModeMismatch,
        severity: Error,
        message: "Cannot set kraft.version to {level} unless controller.quorum.voters is empty \
            and one of the flags --standalone, --initial-controllers, or --no-initial-controllers \
            is used.",
        help: "For dynamic controllers support, try using one of --standalone, \
            --initial-controllers, or --no-initial-controllers and removing \
            controller.quorum.voters.",
    }
}

/// The first version with directory ids (KIP-858).
const DIRECTORY_IDS: &str = "3.7-IV2";

/// The level of 3.9-IV0, the first version with a dynamic quorum (KIP-853).
const DYNAMIC_QUORUM: i16 = 21;

impl Dialect {
    /// Applies the checks of the levels that only earlier releases have. `data_directories` is the
    /// number of directories that hold partitions.
    pub(super) fn check_levels(
        self,
        features: &FinalizedFeatures,
        data_directories: usize,
    ) -> Result<(), Refusal> {
        let version = features.metadata_version();
        // `KRaftVersion.dependencies` became empty when the quorum moved into the configuration.
        let level = features.kraft_version();
        if level > 0 && !self.has_quorum_in_config() && version.feature_level() < DYNAMIC_QUORUM {
            let error = FeatureError::UnmetDependency {
                feature: Feature::KRaftVersion,
                level,
                on: Feature::MetadataVersion,
                minimum: DYNAMIC_QUORUM,
            };
            return Err(Refusal::new(error.code(), error));
        }
        let checks_directories = self.tool().checks_directory_count;
        let has_several = data_directories > 1;
        if checks_directories && has_several && version.find_release(DIRECTORY_IDS).is_none() {
            return Err(several_directories(&version, Words(DIRECTORY_IDS)).into());
        }
        Ok(())
    }
}

impl FormatCommand<'_> {
    /// Applies the checks of the levels that only earlier releases have.
    pub fn check_levels(
        &self,
        config: &NodeConfig,
        features: &FinalizedFeatures,
    ) -> Result<(), Refusal> {
        let data_directories = if config.roles.is_broker {
            config.storage.log_dirs.len()
        } else {
            0
        };
        self.kafka.dialect.check_levels(features, data_directories)
    }

    /// Returns the refusal of the chosen settings, in the words of the release.
    pub fn refusal(&self, error: &FormatError) -> Refusal {
        let code = error.code();
        if let FormatError::Feature(cause) = error {
            let worded = in_words_of(self.kafka.dialect, cause);
            return worded.map_or_else(|| Refusal::new(code, error), Refusal::from);
        }
        let refusal = Refusal::new(code, error);
        match code {
            Code::ScramUnsupported | Code::NoVoters | Code::RepeatedVoter => refusal,
            // The grammars of voters and credentials are stricter than Kafka's.
            _ => refusal.only_ours(),
        }
    }
}

/// Returns the problem of an error that the releases word in their own ways
/// (`Formatter.effectiveKRaftFeatureLevel`, `Formatter.calculateEffectiveFeatureLevels`).
fn in_words_of(dialect: Dialect, error: &FeatureError) -> Option<Problem> {
    let is_by_flag = !dialect.has_quorum_in_config();
    Some(match error {
        FeatureError::DynamicQuorumAtKRaftVersion0 if is_by_flag => level_0_with_flag(),
        FeatureError::DynamicQuorumAtKRaftVersion0 => level_0_without_voters(),
        FeatureError::StaticQuorumAtKRaftVersion { level } if is_by_flag => {
            level_needs_flag(*level)
        }
        FeatureError::StaticQuorumAtKRaftVersion { level } => level_needs_dynamic_quorum(*level),
        FeatureError::UnsupportedFeature { name } => {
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
