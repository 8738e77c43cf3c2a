//! The errors and warnings of `--kafka-version`.

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::{FinalizedFeatures, KafkaVersionError};
use krabka_format_formatter::internal::shown::Refused;

use crate::properties::dialect::Dialect;
use crate::properties::node::NodeConfig;
use crate::rule::StaticText;

declare_rules! {
    #[expect(
        dead_code,
        reason = "the formatter decides and words this error; `--ignore` and `explain` accept the name"
    )]
    fn version_later() {
        name: "command/version-later",
        code: Usage,
        check: Error,
        message: "The node's Kafka is newer than this program knows.",
        advice: "To bootstrap a cluster, pass --release-version with a known version, and raise \
                 the feature levels with kafka-features once the cluster runs.",
    }

    fn version_not_installed(named: &str, installed: StaticText, level: Detail<'_>) {
        name: "command/version-not-installed",
        code: NeedsLaterKafka,
        format: Warn,
        check: Strict,
        doctor: Note,
        message: "--kafka-version is {named}, but the installed jars are those of Kafka \
                  {installed}, which does not start with {level}.",
        help: "Pass --kafka-version {installed}, or upgrade Kafka first.",
    }

    fn several_directories(version: Detail<'_>, first: StaticText) {
        name: "command/several-directories",
        code: Usage,
        check: Error,
        message: "Invalid configuration for metadata version: requirement failed: Multiple log \
            directories (aka JBOD) are not supported in the current MetadataVersion {version}. \
            Need {first} or higher",
        advice: "Choose a newer --release-version, or give the new node one log directory.",
    }

    fn cluster_id_malformed(id: Detail<'_>, why: Detail<'_>) {
        name: "command/cluster-id-malformed",
        code: Usage,
        check: Error,
        message: "Cluster ID string {id} does not appear to be a valid UUID: {why}",
        advice: "Use the id in the cluster's meta.properties. For a new cluster, run krabka-format \
                 random-uuid.",
    }

    fn only_static_quorum(release: StaticText) {
        name: "command/only-static-quorum",
        code: Usage,
        check: Error,
        message: "Kafka {release} has no dynamic quorum.",
        help: "Leave out --standalone, --initial-controllers and --no-initial-controllers, and \
            set controller.quorum.voters on the node.",
    }
}

/// Words the error with the command line's flags, or as Kafka's tool does.
pub(super) fn describe(error: KafkaVersionError) -> Diagnostic {
    match error {
        KafkaVersionError::ClusterId { text, cause, .. } => {
            cluster_id_malformed(&Refused(&text), &cause)
        }
        KafkaVersionError::DynamicQuorum { release, .. } => only_static_quorum(StaticText(release)),
        KafkaVersionError::Feature(error) => Diagnostic::new(error.code(), error),
        KafkaVersionError::SeveralDirectories { version, first, .. } => {
            several_directories(&version, StaticText(first))
        }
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
    ) -> Option<Diagnostic> {
        let (feature, level) = installed
            .release
            .unsupported_level(features, self.is_unstable)?;
        let installed = StaticText(installed.release.name());
        Some(version_not_installed(named, installed, &feature.at(level)))
    }
}
