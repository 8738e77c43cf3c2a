//! A *dialect* is the Kafka version whose rules apply to a configuration. The differences between
//! versions are recorded in [`KafkaRelease`].

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::features::{
    Build, ConfigBehavior, KafkaRelease, KafkaVersion, Patches, ToolBehavior,
};

use crate::definitions::{Definitions, Scope};

declare_rules! {
    pub(crate) fn refused_by_kafka_4(fault: &Diagnostic) {
        name: "values/refused-by-kafka-4",
        code: ValueRefused,
        format: Silent,
        check: NeedsVersion,
        doctor: Note,
        message: "every Apache Kafka 4.x would refuse this value: {fault}",
        help: "(For Kafka 3.x, pass --kafka-version.)",
    }

    pub(super) fn refused_by_some(releases: &str, fault: &Diagnostic) {
        name: "values/refused-by-some",
        code: ValueRefused,
        format: Silent,
        check: NeedsVersion,
        doctor: Note,
        message: "Apache Kafka {releases} would refuse this value: {fault}",
        advice: "Pass --kafka-version, or choose a value that all versions accept.",
    }

    pub(crate) fn refused_by_some_builds(releases: &str, fault: &Diagnostic) {
        name: "values/refused-by-some-builds",
        code: ValueRefused,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "Apache Kafka {releases} would refuse this value: {fault}",
        advice: "Verify that your build of Kafka accepts the value, or choose one that all accept.",
    }
}

/// The oldest version whose rules are tried for an unknown version or a vendor's build, unless that
/// build is older still.
pub(super) const OLDEST_ASSUMED_RELEASE: (u16, u16) = (3, 9);

/// Returns whether a finding concerns only Kafka versions before the latest.
pub fn spares_latest_kafka(finding: &Diagnostic) -> bool {
    finding
        .for_kafka_since(Some(KafkaRelease::LATEST))
        .rule_name()
        == Some("values/refused-by-some")
}

/// The Kafka version whose rules apply to a configuration and to `kafka-storage`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Dialect {
    /// The major and minor version.
    pub release: KafkaRelease,
    /// False if the version is unknown. `release` is then the latest one.
    pub is_known: bool,
    /// A vendor's build may accept other values than Apache's.
    pub(crate) build: Build,
    /// The patch version of Apache Kafka. `None` if it is omitted, or if it is a vendor's own
    /// number.
    patch: Option<u16>,
}

impl Dialect {
    pub const NOT_KNOWN: Self = Self {
        release: KafkaRelease::LATEST,
        is_known: false,
        build: Build::Apache,
        patch: None,
    };

    /// Creates the dialect of a known release.
    pub const fn new(release: KafkaRelease, patch: Option<u16>) -> Self {
        Self {
            release,
            is_known: true,
            build: Build::Apache,
            patch,
        }
    }

    /// Returns the versions that are tried if none is given, the latest first.
    pub fn possible_if_unknown() -> impl Iterator<Item = Self> {
        let (major, minor) = OLDEST_ASSUMED_RELEASE;
        let all = KafkaRelease::all()
            .rev()
            .map(|release| Self::new(release, None));
        all.filter(move |dialect| dialect.is_at_least(major, minor))
    }

    /// Creates the dialect of a parsed version.
    pub const fn of_build(version: KafkaVersion, build: Build) -> Self {
        Self {
            build,
            ..Self::new(version.release, version.patch)
        }
    }

    /// Returns whether this is a known version as Apache builds it.
    pub fn is_known_apache(self) -> bool {
        self.is_known && self.build == Build::Apache
    }

    /// Returns the version, if it is known.
    pub fn version(self) -> Option<KafkaVersion> {
        self.is_known.then_some(self.assumed_version())
    }

    /// Returns the version whose rules apply: the latest one, if the version is unknown.
    pub(crate) const fn assumed_version(self) -> KafkaVersion {
        KafkaVersion::new(self.release, self.patch)
    }

    /// Returns the version's configuration key definitions, if this program has them.
    pub fn definitions(self) -> Option<Definitions> {
        Some(Definitions::of(self.release)?.with_patch(self.patch))
    }

    /// Restates a refusal that only `releases` make.
    pub(super) fn uncertain_refusal(
        self,
        releases: &[KafkaRelease],
        fault: &Diagnostic,
    ) -> Diagnostic {
        let names: Vec<&str> = releases.iter().map(|release| release.name()).collect();
        let mut since_kafka_4 =
            KafkaRelease::all().filter(|release| !release.config().has_zookeeper_mode);
        if self.is_known {
            refused_by_some_builds(&names.join(", "), fault)
        } else if since_kafka_4.all(|release| releases.contains(&release)) {
            refused_by_kafka_4(fault)
        } else {
            refused_by_some(&names.join(", "), fault)
        }
    }

    /// Returns the version as the summary of a check shows it.
    pub fn display_name(self) -> String {
        match self.version() {
            Some(version) => format!("Apache Kafka {}", version.name()),
            None => "Apache Kafka of any version".into(),
        }
    }

    /// Returns whether the release is `first`, such as `"3.9"`, or later.
    pub fn is_since(self, first: &str) -> bool {
        self.release.is_since(first)
    }

    /// Returns whether the release is `major.minor` or later. Used for changes in container images.
    pub fn is_at_least(self, major: u16, minor: u16) -> bool {
        self.release.numbers() >= (major, minor)
    }

    /// Returns the behaviour of the release's `kafka-storage`.
    pub fn tool(self) -> &'static ToolBehavior {
        self.release.tool()
    }

    pub(crate) fn config(self) -> &'static ConfigBehavior {
        self.release.config()
    }

    /// Returns whether `patches` includes this version, or `None` if that depends on an unknown
    /// patch version.
    pub(crate) fn has_patch_in(self, patches: Patches) -> Option<bool> {
        patches.include(self.patch)
    }

    /// Returns whether the version defines a broker key. Kafka ignores other keys.
    pub(crate) fn has_key(self, key: &str) -> bool {
        let definitions = self.definitions();
        definitions.is_some_and(|all| all.get(Scope::Broker, key).is_some())
    }

    /// Returns whether the tests compare this program's refusals with exactly this Kafka version.
    pub(crate) fn has_verified_refusals(self) -> bool {
        let compared = self.tool().compared_patches;
        self.patch.is_some_and(|patch| compared.contains(&patch))
    }

    /// Returns whether this is a vendor's build.
    pub(crate) const fn is_vendor_build(self) -> bool {
        !matches!(self.build, Build::Apache)
    }

    /// Returns whether this is known to be Apache's own build of its release.
    pub(crate) const fn is_apache_build(self) -> bool {
        self.is_known && matches!(self.build, Build::Apache)
    }

    /// Returns whether `controller.quorum.voters`, rather than a format flag, decides between a
    /// static and a dynamic quorum. An unknown patch version counts as the first one.
    pub(crate) fn has_quorum_in_config(self) -> bool {
        self.assumed_version().has_quorum_in_config()
    }

    pub(crate) fn has_typed_lists(self) -> bool {
        self.config().has_typed_lists
    }

    /// Returns whether any text may precede a controller's host. An unknown patch version gets this
    /// lenient pattern, because a wrong refusal would stop a node.
    pub(crate) fn skips_anything_before_a_host(self) -> bool {
        self.has_patch_in(self.config().skips_anything_before_a_host) != Some(false)
    }

    /// Returns whether `kafka-storage format` compares its ids with those in `meta.properties`.
    pub fn compares_ids(self) -> bool {
        self.tool().compares_ids
    }

    /// Returns the default of `--release-version`.
    pub(crate) fn default_version(self, is_unstable: bool) -> MetadataVersion {
        self.assumed_version().default_version(is_unstable)
    }
}

/// Returns the release from which on all are among `releases`.
pub(super) fn refusing_since(releases: &[KafkaRelease]) -> Option<KafkaRelease> {
    let newest_first = KafkaRelease::all().rev();
    newest_first
        .take_while(|release| releases.contains(release))
        .last()
}
