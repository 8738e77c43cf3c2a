//! The version of Kafka whose rules apply to a configuration. `KafkaRelease` has their differences.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::definitions::{Definitions, Scope};
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::features::{
    ConfigBehavior, KafkaRelease, KafkaVersion, MetadataVersion, Patches, ToolBehavior,
};

use crate::rule::declare_rules;

declare_rules! {
    pub(crate) fn refused_by_kafka_4(fault: &Problem) {
        name: "values/refused-by-kafka-4",
        code: ValueRefused,
        severity: StrictNote,
        message: "every Apache Kafka 4.x would refuse this value: {fault}",
        help: "(For Kafka 3.x, pass --kafka-version.)",
    }

    pub(crate) fn refused_by_some(releases: &str, fault: &Problem) {
        name: "values/refused-by-some",
        code: ValueRefused,
        severity: Note,
        message: "Apache Kafka {releases} would refuse this value: {fault}",
        advice: "Pass --kafka-version, or choose a value that all versions accept.",
    }
}

/// The rules of one version of Kafka's tool.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Dialect {
    /// The first two numbers of the version.
    pub release: KafkaRelease,
    /// False if the release is not known, so that the latest one stands in for it.
    pub(crate) is_known: bool,
    /// True for a build of another vendor than Apache, which may accept other values.
    pub(crate) is_of_vendor: bool,
    /// The third number of a version of Apache Kafka. Other vendors count in their own way.
    patch: Option<u16>,
}

impl Dialect {
    pub(crate) const NOT_KNOWN: Self = Self {
        release: KafkaRelease::LATEST,
        is_known: false,
        is_of_vendor: false,
        patch: None,
    };

    /// Creates the dialect of a known release.
    pub const fn new(release: KafkaRelease, patch: Option<u16>) -> Self {
        Self {
            release,
            is_known: true,
            is_of_vendor: false,
            patch,
        }
    }

    /// Returns the version, unless another release only stands in for it.
    pub fn version(self) -> Option<KafkaVersion> {
        (self.is_known).then_some(KafkaVersion::new(self.release, self.patch))
    }

    /// Returns the keys of the version, if the table has them.
    pub fn definitions(self) -> Option<Definitions> {
        Some(Definitions::of(self.release)?.with_patch(self.patch))
    }

    /// Names the release for the summary of a check.
    pub(crate) fn in_words(self) -> String {
        match self.version() {
            Some(version) => format!("Apache Kafka {}", version.name()),
            None => "Apache Kafka of any version".into(),
        }
    }

    /// Returns whether the release is the one with the name `first`, or a later one.
    pub fn is_since(self, first: &str) -> bool {
        self.release.is_since(first)
    }

    /// Returns whether the release has at least these numbers. That dates a change in a vendor's image.
    pub(crate) fn is_at_least(self, major: u16, minor: u16) -> bool {
        self.release.numbers() >= (major, minor)
    }

    /// Returns what the release's `kafka-storage` does.
    pub fn tool(self) -> &'static ToolBehavior {
        self.release.tool()
    }

    pub(crate) fn config(self) -> &'static ConfigBehavior {
        self.release.config()
    }

    /// Returns whether this version is among the patches, or `None` if its missing number decides.
    pub(crate) fn is_among(self, patches: Patches) -> Option<bool> {
        patches.include(self.patch)
    }

    /// Returns whether the version defines a broker key. Kafka ignores other keys.
    pub(crate) fn has_key(self, key: &str) -> bool {
        let definitions = self.definitions();
        definitions.is_some_and(|all| all.get(Scope::Broker, key).is_some())
    }

    /// Returns whether it is certain that this version refuses what the program refuses in its name.
    pub(crate) fn is_compared(self) -> bool {
        let compared = self.tool().compared_patches;
        self.patch.is_some_and(|patch| compared.contains(&patch))
    }

    /// Returns whether this is known to be Apache's own build of its release.
    pub(crate) const fn is_apaches(self) -> bool {
        self.is_known && !self.is_of_vendor
    }

    /// Without its third number, the version is taken for the release's first one.
    pub(crate) fn has_quorum_in_config(self) -> bool {
        self.is_among(self.tool().takes_quorum_from_config) == Some(true)
    }

    pub(crate) fn has_typed_lists(self) -> bool {
        self.config().has_typed_lists
    }

    /// A version without its third number gets the wider pattern, since a wrong refusal stops a node.
    pub(crate) fn skips_anything_before_a_host(self) -> bool {
        self.is_among(self.config().skips_anything_before_a_host) != Some(false)
    }

    pub(crate) fn compares_ids(self) -> bool {
        self.tool().compares_ids
    }

    /// Returns the default of `--release-version`.
    pub(crate) fn default_version(self, is_unstable: bool) -> MetadataVersion {
        self.release
            .latest(is_unstable && self.tool().defaults_to_unstable)
    }
}
