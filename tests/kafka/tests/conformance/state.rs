//! The states of log directories before a run, and sets of such directories.

use std::fs;
use std::path::Path;

use krabka_format_formatter::ids::Uuid;
use krabka_format_kafka_tests::node::Node;

use crate::both::Fixture;

pub(crate) const CLUSTER_ID: &str = "4L6g3nShT-eMCtK--X86sw";

/// The id [`CLUSTER_ID`] in another spelling.
pub(crate) const PADDED: &str = "4L6g3nShT-eMCtK--X86sw==";

/// The state of a log directory before the run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum State {
    Absent,
    Empty,
    Formatted,
    NoDirectoryId,
    OtherCluster,
    OtherNode,
    Reserved,
    /// Formatted. All directories in this state have the same directory id.
    Duplicate,
    /// Formatted, with the cluster id in another spelling.
    Padded,
    /// With an empty `meta.properties`, which Kafka reads as version 0.
    Version0,
    /// With a `meta.properties` that lacks a key.
    Damaged,
    /// With a `meta.properties` that is not a properties file.
    Malformed,
    /// With a directory named `meta.properties`.
    FileIsDirectory,
    /// A file at the path of the directory.
    PlainFile,
    /// With the files that an interrupted run of krabka-format leaves.
    Interrupted,
    /// With a file that no formatter writes.
    Foreign,
}

use State::*;

pub(crate) const STATES: [State; 16] = [
    Absent,
    Empty,
    Formatted,
    NoDirectoryId,
    OtherCluster,
    OtherNode,
    Reserved,
    Duplicate,
    Padded,
    Version0,
    Damaged,
    Malformed,
    FileIsDirectory,
    PlainFile,
    Interrupted,
    Foreign,
];

impl State {
    fn build(self, path: &Path, number: u8) {
        let file = |content: &str| {
            fs::create_dir(path).expect("its place is free");
            fs::write(path.join("meta.properties"), content).expect("there is room");
        };
        let id = Uuid::from_bytes([b'0' + number; 16]).to_string();
        let write_valid = |cluster: &str, node: i32, directory: &str| {
            file(&format!(
                "#\n#Mon Nov 30 06:10:30 UTC 2026\nnode.id={node}\ndirectory.id={directory}\n\
                 version=1\ncluster.id={cluster}\n"
            ));
        };
        match self {
            Absent => {}
            Empty => fs::create_dir(path).expect("its place is free"),
            Formatted => write_valid(CLUSTER_ID, 1, &id),
            NoDirectoryId => file(&format!("version=1\nnode.id=1\ncluster.id={CLUSTER_ID}\n")),
            OtherCluster => write_valid("AQIDBAUGBwgJCgsMDQ4PEA", 1, &id),
            OtherNode => write_valid(CLUSTER_ID, 2, &id),
            Reserved => write_valid(CLUSTER_ID, 1, "AAAAAAAAAAAAAAAAAAAAAQ"),
            Duplicate => write_valid(CLUSTER_ID, 1, "AQIDBAUGBwgJCgsMDQ4PEA"),
            Padded => write_valid(PADDED, 1, &id),
            Version0 => file(""),
            Damaged => file("version=1\nnode.id=1\n"),
            Malformed => file("version=1\ncluster.id=\\u12\n"),
            FileIsDirectory => {
                fs::create_dir_all(path.join("meta.properties")).expect("its place is free");
            }
            PlainFile => fs::write(path, "data").expect("there is room"),
            Interrupted => {
                fs::create_dir(path).expect("its place is free");
                fs::write(path.join("meta.properties.tmp"), "#\n#Mon").expect("there is room");
            }
            Foreign => {
                fs::create_dir(path).expect("its place is free");
                fs::write(path.join("data"), "data").expect("there is room");
            }
        }
    }

    /// Returns the state that the directory has in Kafka's run. For Kafka, this state has the same
    /// effect as `self` has for krabka-format. Listed: krabka-format does not read version 0, and
    /// ignores the spelling of an id.
    pub(crate) const fn for_kafka(self) -> Self {
        match self {
            Version0 => Damaged,
            Padded => Formatted,
            other => other,
        }
    }

    /// Returns whether the directory's `meta.properties` cannot be read. A
    /// missing file does not count.
    pub(crate) const fn is_unreadable(self) -> bool {
        matches!(
            self,
            Version0 | Damaged | Malformed | FileIsDirectory | PlainFile
        )
    }

    /// Returns whether the directory has a readable `meta.properties`.
    pub(crate) const fn is_formatted(self) -> bool {
        !matches!(self, Absent | Empty | Interrupted | Foreign) && !self.is_unreadable()
    }
}

/// A set of log directories. `metadata` is the number of the metadata log
/// directory, if a flag names it.
#[derive(Debug, Clone)]
pub(crate) struct DirectorySet {
    pub(crate) states: Vec<State>,
    pub(crate) metadata: Option<usize>,
    pub(crate) ignore_formatted: bool,
}

pub(crate) fn name(number: usize) -> String {
    format!("d{number}")
}

impl DirectorySet {
    pub(crate) fn build(&self, directory: &Path, map_state: impl Fn(State) -> State) {
        for (number, state) in self.states.iter().enumerate() {
            let id = u8::try_from(number).expect("few directories");
            map_state(*state).build(&directory.join(name(number)), id);
        }
    }

    pub(crate) fn node(&self, fixture: &Fixture) -> Node {
        let paths: Vec<String> = (0..self.states.len())
            .map(|number| fixture.path(&name(number)))
            .collect();
        let mut node = Node::new(CLUSTER_ID, &paths);
        node.metadata_log_dir = self.metadata.map(|number| paths[number].clone());
        // Without this flag, each release has a different default.
        node.flags.push("--release-version=4.3".to_owned());
        if self.ignore_formatted {
            node.flags.push("--ignore-formatted".to_owned());
        }
        node
    }

    /// Returns the numbers of the directories in krabka-format's order.
    pub(crate) fn in_order(&self) -> Vec<usize> {
        let metadata = self.metadata.unwrap_or(0);
        let mut order = vec![metadata];
        order.extend((0..self.states.len()).filter(|number| *number != metadata));
        order
    }

    pub(crate) fn first(&self, predicate: impl Fn(State) -> bool) -> Option<usize> {
        self.in_order()
            .into_iter()
            .find(|number| predicate(self.states[*number]))
    }

    /// Returns the set for Kafka's run. Listed: krabka-format finishes an interrupted run that has
    /// already formatted some directories. Kafka needs `--ignore-formatted` for that.
    pub(crate) fn for_kafka(&self) -> Self {
        let mut set = self.clone();
        let metadata = self.states[self.metadata.unwrap_or(0)];
        set.ignore_formatted |= metadata == Interrupted;
        set
    }
}
