//! The releases of Apache Kafka that the tests use.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fmt};

/// A release of Apache Kafka, whose jars are in `target/kafka/<version>`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Release {
    /// 3.5.2: the first release whose values are checked.
    V3_5_2,
    /// 3.6.2: the last release without directory ids.
    V3_6_2,
    /// 3.7.2: the first release whose tool compares the ids of formatted directories.
    V3_7_2,
    /// 3.8.1: the first release with `--feature`.
    V3_8_1,
    /// 3.9.0: the only version that advertises 0.0.0.0 for a controller, and so refuses it.
    V3_9_0,
    /// 3.9.1: a patch release of 3.9. 3.9 is the last minor release that runs on Java 11, and the
    /// first with a dynamic quorum.
    V3_9_1,
    /// 3.9.2: a patch release that refuses `controller.quorum.voters` beside `--standalone`.
    V3_9_2,
    /// 4.0.0: the first release that ignores `inter.broker.protocol.version`.
    V4_0_0,
    /// 4.1.1: a release that has no `ZooKeeper` mode, and does not have
    /// KIP-1170 yet.
    V4_1_1,
    /// 4.2.0: the first release that refuses empty items in the lists of a configuration.
    V4_2_0,
    /// 4.3.1: the release that docs/reference/kafka-compatibility.md is about.
    V4_3_1,
    /// 4.4.0: the first release with KIP-1170. Its zero checkpoint has the same
    /// form as that of krabka-format.
    V4_4_0,
}

impl Release {
    /// The releases that `scripts/kafka` fetches by default, and so all that a test may use unless
    /// it is ignored. That script reads this line, and the variants above.
    pub const FETCHED: [Self; 3] = [Self::V3_9_1, Self::V4_3_1, Self::V4_4_0];

    /// The releases whose classes the tests of single answers ask, the oldest first.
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
        match self {
            Self::V3_5_2 => "3.5.2",
            Self::V3_6_2 => "3.6.2",
            Self::V3_7_2 => "3.7.2",
            Self::V3_8_1 => "3.8.1",
            Self::V3_9_0 => "3.9.0",
            Self::V3_9_1 => "3.9.1",
            Self::V3_9_2 => "3.9.2",
            Self::V4_0_0 => "4.0.0",
            Self::V4_1_1 => "4.1.1",
            Self::V4_2_0 => "4.2.0",
            Self::V4_3_1 => "4.3.1",
            Self::V4_4_0 => "4.4.0",
        }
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
