//! The tables of the grants for log directories (docs/internals/sandbox.md), and for files that are
//! only read.

use krabka_format_disks::doctor;
use krabka_format_disks::dump::{OutputFormat, reads_directory, reads_file};
use krabka_format_formatter::internal::filesystem::NodeUser;
use krabka_format_formatter::internal::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, FIRST_SEGMENT, METADATA_PARTITION,
    ZERO_CHECKPOINT,
};
use krabka_format_formatter::internal::meta_properties::TEMPORARY_FILE_NAME;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::Operation::{
    self, Create, CreateDirectory, Enter, Inspect, List, Lock, OpenIfEmpty, Probe, QuerySpace,
    Read, ReadPrefix, Remove, RemoveDirectory, RenameFrom, RenameTo, Seal, Sync,
};
use super::{Grant, ITSELF, PARENT};

type Row = (&'static str, &'static [Operation]);

/// A log directory that has no `meta.properties`.
const LOG_DIRECTORY: [Row; 8] = [
    (ITSELF, &[List, Sync]),
    (PARENT, &[Enter, Sync]),
    (FILE_NAME, &[Inspect, Read, Sync, RenameTo, Seal]),
    (
        TEMPORARY_FILE_NAME,
        &[Inspect, ReadPrefix, Create, RenameFrom, Remove],
    ),
    (BOOTSTRAP_RECORDS, &LEFTOVER),
    (BOOTSTRAP_MANIFEST, &LEFTOVER),
    (BOOTSTRAP_CHECKPOINT, &LEFTOVER),
    (
        METADATA_PARTITION,
        &[Inspect, Enter, CreateDirectory, RemoveDirectory],
    ),
];

/// The directory of the metadata log, in a log directory that has no `meta.properties`.
const METADATA_LOG: [Row; 2] = [(ITSELF, &[List, Sync]), (ZERO_CHECKPOINT, &LEFTOVER)];

/// The operations on a file that this run creates, and that an unfinished run may have left.
const LEFTOVER: [Operation; 4] = [Inspect, ReadPrefix, Create, Remove];

/// A log directory that has a `meta.properties`. The only changes there are to remove a leftover
/// `meta.properties.tmp`, and `__cluster_metadata-0` if it is empty. The guest compares the other files
/// with the command line. It lists the directory, so that it never advises emptying one that holds data.
const FORMATTED_LOG_DIRECTORY: [Row; 6] = [
    (ITSELF, &[List, Sync]),
    (FILE_NAME, &[Inspect, Read, Sync]),
    (TEMPORARY_FILE_NAME, &[Inspect, ReadPrefix, Remove]),
    (BOOTSTRAP_CHECKPOINT, &FILE_TO_READ),
    (BOOTSTRAP_RECORDS, &FILE_TO_READ),
    (METADATA_PARTITION, &[Inspect, Enter, RemoveDirectory]),
];

/// The directory of the metadata log, in a log directory that has a `meta.properties`. While the
/// first segment is empty, the voters of the zero checkpoint still hold, and the guest compares them.
const FORMATTED_METADATA_LOG: [Row; 3] = [
    (ITSELF, &[List]),
    (ZERO_CHECKPOINT, &FILE_TO_READ),
    (FIRST_SEGMENT, &[OpenIfEmpty]),
];

/// The operations on a missing directory above a log directory. A refused run removes it again.
const MISSING_ANCESTOR: [Operation; 4] = [Inspect, Enter, CreateDirectory, RemoveDirectory];
/// The operations on a missing log directory. The host locks this directory when the guest enters
/// it, because another run may create it, too.
const MISSING_LOG_DIRECTORY: [Operation; 5] =
    [Inspect, Enter, Lock, CreateDirectory, RemoveDirectory];
/// A directory above a missing log directory. This directory may exist, or be missing too.
const ANCESTOR: [Row; 3] = [
    (ITSELF, &[Sync]),
    (PARENT, &[Enter, Sync]),
    (FILE_NAME, &[Inspect, Read]),
];
/// Each directory further above, which may be another node's log directory.
const HIGHER_ANCESTOR: [Row; 1] = [(FILE_NAME, &[Inspect, Read])];

/// A file that is only read.
const FILE_TO_READ: [Operation; 2] = [Inspect, Read];

/// Returns the grant for a log directory that has no `meta.properties`. If the log directory
/// does not exist yet, this is the grant for its nearest existing ancestor. `missing` then has
/// the names of the directories below this ancestor, down to the log directory itself.
pub(crate) fn log_directory(missing: &[String]) -> Grant {
    let below = Grant::from_table(METADATA_LOG);
    let log_directory = Grant::from_table(LOG_DIRECTORY)
        .with_subdirectory(METADATA_PARTITION, &below)
        .with_subdirectory(PARENT, &Grant::from_table(HIGHER_ANCESTOR));
    let Some((last, ancestors)) = missing.split_last() else {
        return log_directory;
    };
    let parent = ancestor(last, &MISSING_LOG_DIRECTORY, &log_directory);
    ancestors.iter().rev().fold(parent, |below, name| {
        ancestor(name, &MISSING_ANCESTOR, &below)
    })
}

/// Returns the grant for a directory in which `name` does not exist yet.
fn ancestor(name: &str, operations: &[Operation], below: &Grant) -> Grant {
    let mut grant =
        Grant::from_table(ANCESTOR).with_subdirectory(PARENT, &Grant::from_table(HIGHER_ANCESTOR));
    grant.merge(&Grant::from_table([(name, operations)]));
    grant.with_subdirectory(name, below)
}

/// Returns the grant for a log directory that has a `meta.properties`.
pub(crate) fn formatted_log_directory() -> Grant {
    let below = Grant::from_table(FORMATTED_METADATA_LOG);
    Grant::from_table(FORMATTED_LOG_DIRECTORY).with_subdirectory(METADATA_PARTITION, &below)
}

/// Returns the additional grant for `info`, which compares the files of a log directory.
pub(crate) fn for_info() -> Grant {
    Grant::from_table([(BOOTSTRAP_MANIFEST, &FILE_TO_READ[..])])
}

/// A rule that selects the readable entries of a directory by name pattern. A fixed list would miss
/// the segments and partitions that a running node adds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReadRule {
    /// A directory that the user named, such as a log directory, dumped in this form.
    LogDirectory(OutputFormat),
    /// The directory of a partition, in a log directory.
    Partition,
    /// The metadata log's directory, for `dump --state`. krabka keeps snapshots in a subdirectory.
    StateLog,
    /// A directory that `doctor` may read entirely, because misplaced records can have any name.
    /// Holds the node's user if the host runs as root.
    Doctor(Option<NodeUser>),
    /// A log directory that `quorum` examines.
    Node,
    /// The directory of a partition, in such a log directory.
    NodePartition,
}

impl ReadRule {
    /// Returns the rule for a partition in this directory.
    pub(super) const fn below(self) -> Self {
        match self {
            Self::Doctor(_) => self,
            Self::Node => Self::NodePartition,
            Self::LogDirectory(OutputFormat::State) => Self::StateLog,
            _ => Self::Partition,
        }
    }

    /// Returns the operations that are allowed on an entry. The guest can list the directory
    /// itself, read the files that a dump reads, and enter the partitions that the dump reads. A
    /// path with a slash is refused: it is not the name of an entry.
    pub(super) fn operations(self, name: &str) -> &'static [Operation] {
        match self {
            _ if name.contains('/') || name == PARENT => &[],
            Self::Doctor(_) | Self::Node if name == ITSELF => &[List, Probe, QuerySpace],
            Self::Doctor(_) => &[Inspect, Enter, Read, Probe],
            Self::NodePartition if name == ITSELF => &[List, Probe],
            Self::Node
                if reads_directory(name, OutputFormat::Verdict) || doctor::enters_other(name) =>
            {
                &[Inspect, Enter, Probe]
            }
            Self::Node | Self::NodePartition if doctor::reads_file(name) => &[Inspect, Read, Probe],
            Self::Node | Self::NodePartition => &[Inspect, Probe],
            _ if name == ITSELF => &[List],
            _ if reads_file(name) => &FILE_TO_READ,
            Self::LogDirectory(form) if reads_directory(name, form) => &[Inspect, Enter],
            Self::StateLog
                if name != METADATA_PARTITION && reads_directory(name, OutputFormat::State) =>
            {
                &[Inspect, Enter]
            }
            _ => &[],
        }
    }
}
