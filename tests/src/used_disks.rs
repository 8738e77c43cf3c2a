//! The tables in `tests/data/used-disks`: changes to disks of real nodes, and the observed
//! outcomes.

use std::path::Path;

use crate::golden;

/// A table row: a recorded disk, a change to it, and the outcome of starting Kafka on it.
#[derive(Debug, Clone)]
pub struct UsedDiskCase {
    /// The name of the row.
    pub name: String,
    /// The archive of the disk.
    pub archive: String,
    /// The version of Kafka that was started on the disk.
    pub kafka_version: String,
    /// The shell command that changes the unpacked disk.
    pub command: String,
    /// The arguments with which `doctor` must detect the change.
    pub arguments: Vec<String>,
    /// The observed outcome: `starts`, `degraded` or `fails`.
    pub node: String,
}

impl UsedDiskCase {
    /// Returns the rows of the table `states` or `more`.
    pub fn all(table: &str) -> Vec<Self> {
        let text = golden::text(&format!("used-disks/{table}.tsv"));
        let row = |line: &str| {
            let columns: Vec<&str> = line.split('\t').collect();
            let [name, archive, version, command, arguments, node] = columns[..] else {
                panic!("{table} has a row without six columns: {line}");
            };
            Self {
                name: name.into(),
                archive: archive.into(),
                kafka_version: version.into(),
                command: command.into(),
                arguments: arguments.split(' ').map(Into::into).collect(),
                node: node.into(),
            }
        };
        text.lines().skip(1).map(row).collect()
    }

    /// Returns the row with this name, from either table.
    pub fn named(name: &str) -> Self {
        let mut all = ["states", "more"].into_iter().flat_map(Self::all);
        let state = all.find(|state| state.name == name);
        state.unwrap_or_else(|| panic!("there is no state {name}"))
    }

    /// Unpacks the disk into a directory, and changes it.
    pub fn unpack(&self, into: &Path) {
        golden::unpack(&format!("used-disks/{}", self.archive), into);
        golden::shell(&self.command, into);
    }
}

/// Unpacks three combined nodes after a kill. Empties the indexes that Kafka has preallocated,
/// which are too large for a [`Tree`](crate::tree::Tree).
pub fn killed_cluster(into: &Path) {
    golden::unpack("used-disks/cl-kill.tar.gz", into);
    golden::shell(
        "find . -name '*index' -size +1M -exec truncate -s 0 {} +",
        into,
    );
}
