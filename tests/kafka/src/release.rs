//! The releases of Apache Kafka that the tests use.

use std::cmp::Ordering;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fmt};

/// The options for a JVM that starts fast: no process of a test runs for long.
pub(crate) const FAST_START: [&str; 3] = [
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
];

/// A release of Apache Kafka, whose jars are in `target/kafka/<version>`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Release(&'static str);

impl Release {
    /// 3.5.2: the first release whose values are checked.
    pub const V3_5_2: Self = Self("3.5.2");
    /// 3.6.2: the last release without directory ids.
    pub const V3_6_2: Self = Self("3.6.2");
    /// 3.7.2: the first release whose tool compares the ids of formatted directories.
    pub const V3_7_2: Self = Self("3.7.2");
    /// 3.8.1: the first release with `--feature`.
    pub const V3_8_1: Self = Self("3.8.1");
    /// 3.9.0: the only version that advertises 0.0.0.0 for a controller, and so refuses it.
    pub const V3_9_0: Self = Self("3.9.0");
    /// 3.9.1: a patch release of 3.9. 3.9 is the last minor release that runs on Java 11, and the
    /// first with a dynamic quorum.
    pub const V3_9_1: Self = Self("3.9.1");
    /// 3.9.2: a patch release that refuses `controller.quorum.voters` beside `--standalone`.
    pub const V3_9_2: Self = Self("3.9.2");
    /// 4.0.0: the first release that ignores `inter.broker.protocol.version`.
    pub const V4_0_0: Self = Self("4.0.0");
    /// 4.1.1: a release that has no `ZooKeeper` mode, and does not have KIP-1170 yet.
    pub const V4_1_1: Self = Self("4.1.1");
    /// 4.2.0: the first release that refuses empty items in the lists of a configuration.
    pub const V4_2_0: Self = Self("4.2.0");
    /// 4.3.1: the release that docs/reference/kafka-compatibility.md is about.
    pub const V4_3_1: Self = Self("4.3.1");
    /// 4.4.0: the first release with KIP-1170. Its zero checkpoint has the same
    /// form as that of krabka-format.
    pub const V4_4_0: Self = Self("4.4.0");

    /// The releases that `scripts/kafka` fetches by default, and so all that a test may use unless
    /// it is ignored. That script reads this line, and the constants above.
    pub const FETCHED: [Self; 3] = [Self::V3_9_1, Self::V4_3_1, Self::V4_4_0];

    /// The releases whose classes the conformance tests call, the oldest first.
    pub const ALL: [Self; 2] = [Self::V4_3_1, Self::V4_4_0];

    /// Every release that nodes are started with, the oldest first.
    pub const EVERY: [Self; 10] = [
        Self::V3_6_2,
        Self::V3_7_2,
        Self::V3_8_1,
        Self::V3_9_1,
        Self::V3_9_2,
        Self::V4_0_0,
        Self::V4_1_1,
        Self::V4_2_0,
        Self::V4_3_1,
        Self::V4_4_0,
    ];

    /// Returns the version, as in the names of Kafka's artifacts.
    pub const fn version(self) -> &'static str {
        self.0
    }

    /// Returns any release, also one that has no constant yet.
    pub fn named(version: &str) -> Self {
        Self(String::from(version).leak())
    }

    fn numbers(self) -> Vec<u16> {
        let numbers = self.0.split('.').map(str::parse);
        numbers
            .collect::<Result<_, _>>()
            .expect("a version has numbers")
    }

    /// Creates a command that runs Java with this release's classes.
    ///
    /// # Panics
    /// If the release was not fetched. The test then fails, and is not skipped.
    pub fn java(self) -> Command {
        self.java_with(&[])
    }

    /// Creates a command that runs Java with this release's classes, and with
    /// the classes in the directories `classes`.
    pub(crate) fn java_with(self, classes: &[PathBuf]) -> Command {
        let jars = [self.jars().join("*")];
        let class_path = env::join_paths(jars.iter().chain(classes));
        let mut command = Command::new("java");
        command
            .arg("-cp")
            .arg(class_path.expect("the path has no colon"));
        // `scripts/kafka` creates this class data sharing archive. A different Java version ignores
        // it, and would log that on standard output.
        let archive = self.jars().join("classes.jsa");
        command.arg(format!("-XX:SharedArchiveFile={}", archive.display()));
        command.arg("-Xlog:disable").args(FAST_START);
        command
    }

    /// Returns the directory of this release's jars.
    ///
    /// # Panics
    /// If the release was not fetched.
    pub fn jars(self) -> PathBuf {
        let jars = repository().join("target/kafka").join(self.version());
        assert!(
            jars.join("ready").exists(),
            "Apache Kafka {self} is not in {}: run scripts/kafka {self}",
            jars.display()
        );
        jars
    }
}

impl Ord for Release {
    fn cmp(&self, other: &Self) -> Ordering {
        self.numbers().cmp(&other.numbers())
    }
}

impl PartialOrd for Release {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.version())
    }
}

/// Returns the root of the project.
pub fn repository() -> PathBuf {
    let kafka = Path::new(env!("CARGO_MANIFEST_DIR"));
    let root = kafka
        .ancestors()
        .nth(2)
        .expect("this crate is in tests/kafka");
    root.to_owned()
}
