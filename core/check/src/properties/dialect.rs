//! The points in which the tools of Kafka's releases differ (`StorageTool`, `KafkaConfig`).

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::definitions::Definitions;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::features::{KafkaRelease, KafkaVersion, MetadataVersion};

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

/// The versions whose refusals the tests compare with this program's.
const COMPARED: [&str; 7] = [
    "3.9.1", "3.9.2", "4.0.0", "4.1.1", "4.2.0", "4.3.1", "4.4.0",
];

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

    /// Returns whether the release is `first`, or a later one.
    pub fn is_since(self, first: &str) -> bool {
        self.release.is_since(first)
    }

    /// Returns whether it is certain that this version refuses what the program refuses in its name.
    pub(crate) fn is_compared(self) -> bool {
        let version = |patch| format!("{}.{patch}", self.release.name());
        self.patch
            .is_some_and(|patch| COMPARED.contains(&&*version(patch)))
    }

    /// Returns whether this is known to be Apache's own build of its release.
    pub(crate) const fn is_apaches(self) -> bool {
        self.is_known && !self.is_of_vendor
    }

    /// Returns whether the version is 3.9.1 or a later one, unless that is not known.
    pub(crate) fn is_since_3_9_1(self) -> Option<bool> {
        match self.release.name() {
            "3.9" => self.patch.map(|patch| patch >= 1),
            _ => Some(self.is_since("4.0")),
        }
    }

    /// Returns whether the quorum is dynamic exactly if `controller.quorum.voters` is empty. In
    /// earlier versions, it is dynamic exactly if a flag says so.
    pub(crate) fn has_quorum_in_config(self) -> bool {
        let patch = self.patch.unwrap_or(0);
        match self.release.name() {
            "3.9" | "4.0" => patch >= 2,
            "4.1" => patch >= 1,
            _ => self.is_since("4.2"),
        }
    }

    /// Returns whether the lists of listeners and directories have `ConfigDef`'s type `LIST`, which
    /// drops repeated items and refuses empty ones. Earlier, they are texts, whose empty items are
    /// dropped.
    pub(crate) fn has_typed_lists(self) -> bool {
        self.is_since("4.2")
    }

    /// Returns whether any text may come before the host of a controller (`Utils.HOST_PORT_PATTERN`).
    /// Otherwise, only a protocol may. A 3.9 without its third number gets the wider pattern, since a
    /// wrong refusal stops a node.
    pub(crate) fn skips_anything_before_a_host(self) -> bool {
        match self.release.name() {
            "3.9" => self.patch != Some(0),
            _ => !self.is_since("3.8"),
        }
    }

    /// Returns whether the cluster id is a text that is compared with the formatted directories.
    /// Earlier, it is a UUID, and `--ignore-formatted` does not read `meta.properties`.
    pub(crate) fn compares_ids(self) -> bool {
        self.is_since("3.7")
    }

    /// Returns the default of `--release-version`. Before 3.9, it is always the stable version.
    pub(crate) fn default_version(self, is_unstable: bool) -> MetadataVersion {
        self.release.latest(is_unstable && self.is_since("3.9"))
    }
}
