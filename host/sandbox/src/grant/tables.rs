//! The tables of the grants for log directories (docs/internals/sandbox.md), and for files that are
//! only read.

use krabka_format_disks::doctor;
use krabka_format_disks::dump::{Form, reads_directory, reads_file};
use krabka_format_formatter::filesystem::NodeUser;
use krabka_format_formatter::layout::{
    BOOTSTRAP_CHECKPOINT, BOOTSTRAP_MANIFEST, BOOTSTRAP_RECORDS, Layout, METADATA_PARTITION,
    ZERO_CHECKPOINT,
};
use krabka_format_formatter::log_directories::restoring::Unfinished;
use krabka_format_formatter::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

use super::Operation::{
    self, Conceal, Create, CreateDirectory, Discard, Enter, Foresee, Inspect, List, Probe, Read,
    ReadBeginning, Remove, RemoveDirectory, RenameFrom, RenameTo, Seal, Sync, Take,
};
use super::{ABOVE_ITSELF, Grant, ITSELF};

type Row = (&'static str, &'static [Operation]);

/// A log directory that has no `meta.properties`.
const LOG_DIRECTORY: [Row; 7] = [
    (ITSELF, &[List, Sync]),
    (ABOVE_ITSELF, &[Enter, Sync]),
    (FILE_NAME, &[Inspect, Read, Sync, RenameTo, Seal]),
    (
        TEMPORARY_FILE_NAME,
        &[Inspect, ReadBeginning, Create, RenameFrom, Remove],
    ),
    (BOOTSTRAP_RECORDS, &LEFTOVER),
    (BOOTSTRAP_MANIFEST, &LEFTOVER),
    (
        METADATA_PARTITION,
        &[Inspect, Enter, CreateDirectory, RemoveDirectory],
    ),
];

/// The additional file of a log directory in the layout of Apache Kafka.
const FOR_KAFKA: [Row; 1] = [(BOOTSTRAP_CHECKPOINT, &LEFTOVER)];

/// The directory of the metadata log, in a log directory that has no `meta.properties`.
const METADATA_LOG: [Row; 2] = [(ITSELF, &[List, Sync]), (ZERO_CHECKPOINT, &LEFTOVER)];

/// The operations on a file that this run creates, and that an unfinished run may have left.
const LEFTOVER: [Operation; 4] = [Inspect, ReadBeginning, Create, Remove];

/// A log directory that has a `meta.properties`. The only change there is to remove
/// `meta.properties.tmp`, if an unfinished run left it. The guest compares the other files with the
/// command line. The names of the entries show whether advice could destroy data.
const FORMATTED_LOG_DIRECTORY: [Row; 6] = [
    (ITSELF, &[List, Sync]),
    (FILE_NAME, &[Inspect, Read, Sync]),
    (TEMPORARY_FILE_NAME, &[Inspect, ReadBeginning, Remove]),
    (BOOTSTRAP_CHECKPOINT, &FILE_TO_READ),
    (BOOTSTRAP_RECORDS, &FILE_TO_READ),
    (METADATA_PARTITION, &[Inspect, Enter]),
];

/// The directory of the metadata log, in a log directory that has a `meta.properties`.
const FORMATTED_METADATA_LOG: [Row; 2] = [(ITSELF, &[List]), (ZERO_CHECKPOINT, &FILE_TO_READ)];

/// The operations on a missing directory above a log directory.
const ON_THE_WAY: [Operation; 3] = [Inspect, Enter, CreateDirectory];
/// The operations on a missing log directory. The host locks this directory when the guest enters
/// it, because another run may create it, too.
const TO_BE_CREATED: [Operation; 4] = [Inspect, Enter, Take, CreateDirectory];
/// A directory above a missing log directory. This directory may exist, or be missing too.
const ABOVE: [Row; 3] = [
    (ITSELF, &[Sync]),
    (ABOVE_ITSELF, &[Enter, Sync]),
    (FILE_NAME, &[Inspect, Read]),
];
/// Each directory further above, which may be another node's log directory.
const FURTHER_ABOVE: [Row; 1] = [(FILE_NAME, &[Inspect, Read])];

/// A file that is only read.
const FILE_TO_READ: [Operation; 2] = [Inspect, Read];

/// A snapshot or a segment that a restore writes. The guest checks the whole log before it publishes
/// it, and `Probe` lets it step over bytes.
const RESTORED: [Operation; 5] = [Inspect, Read, Probe, Create, Conceal];

/// Returns the grant for a log directory that has no `meta.properties`. If the log directory
/// does not exist yet, this is the grant for its nearest existing ancestor. `missing` then has
/// the names of the directories below this ancestor, down to the log directory itself.
pub(crate) fn log_directory(missing: &[String], layout: Layout) -> Grant {
    let below = Grant::of(METADATA_LOG);
    let mut log_directory = Grant::of(LOG_DIRECTORY);
    if layout == Layout::Kafka {
        log_directory.merge(&Grant::of(FOR_KAFKA));
    }
    let log_directory = log_directory
        .with_below(METADATA_PARTITION, &below)
        .with_below(ABOVE_ITSELF, &Grant::of(FURTHER_ABOVE));
    let Some((last, on_the_way)) = missing.split_last() else {
        return log_directory;
    };
    let above_it = above(last, &TO_BE_CREATED, &log_directory);
    on_the_way
        .iter()
        .rev()
        .fold(above_it, |below, name| above(name, &ON_THE_WAY, &below))
}

/// Returns the grant for a directory in which `name` does not exist yet.
fn above(name: &str, operations: &[Operation], below: &Grant) -> Grant {
    let mut grant = Grant::of(ABOVE).with_below(ABOVE_ITSELF, &Grant::of(FURTHER_ABOVE));
    grant.merge(&Grant::of([(name, operations)]));
    grant.with_below(name, below)
}

/// Returns the grant for a log directory that has a `meta.properties`.
pub(crate) fn formatted_log_directory() -> Grant {
    let below = Grant::of(FORMATTED_METADATA_LOG);
    Grant::of(FORMATTED_LOG_DIRECTORY).with_below(METADATA_PARTITION, &below)
}

/// Returns the additional grant for `info`, which compares the files of a log directory.
pub(crate) fn to_compare() -> Grant {
    Grant::of([(BOOTSTRAP_MANIFEST, &FILE_TO_READ[..])])
}

/// Returns the additional grant for the metadata log directory of a restore. `missing` is that of
/// [`log_directory`]. The guest removes only what the host has seen before the guest began, so a
/// marker that the guest writes gives it no file.
pub(crate) fn to_restore(missing: &[String], unfinished: &Unfinished) -> Grant {
    let files = unfinished.files.iter();
    let mut log = Grant::of(files.map(|name| (name.as_str(), &[Remove, Discard][..])));
    log.restored.extend(RESTORED);
    let marker = unfinished
        .has_marker
        .then_some((TEMPORARY_FILE_NAME, &[Discard][..]));
    let directory = Grant::of(marker).with_below(METADATA_PARTITION, &log);
    let missing = missing.iter().rev();
    missing.fold(directory, |below, name| {
        Grant::default().with_below(name, &below)
    })
}

/// Returns the grant for the source of a restore. The metadata log is named, since the source may be
/// one of the log directories, whose grant names it too.
pub(crate) fn source() -> Grant {
    let log = Grant::to_dump(ToDump::NodePartition);
    let mut grant = Grant::to_dump(ToDump::Source).with_below(METADATA_PARTITION, &log);
    grant.merge(&Grant::of([(METADATA_PARTITION, &[Inspect, Enter][..])]));
    grant
}

/// Returns the grant for the directory that has these answers of survivors.
pub(crate) fn answers(names: &[String]) -> Grant {
    let files = names.iter().map(|name| (name.as_str(), &FILE_TO_READ[..]));
    Grant::of(files.chain([(ITSELF, &[List][..])]))
}

/// A directory whose entries a dump reads. A rule selects the entries by name, because a node
/// may add segments and partitions during the dump.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ToDump {
    /// A directory that the user named, such as a log directory, dumped in this form.
    LogDirectory(Form),
    /// The directory of a partition, in a log directory.
    Partition,
    /// The directory of the metadata log, for the state. krabka keeps snapshots below it.
    StateLog,
    /// A directory that `doctor` searches, for this user if root asks. Records can have any name.
    Searched(Option<NodeUser>),
    /// A log directory that `quorum` examines.
    Node,
    /// The directory of a partition, in such a log directory.
    NodePartition,
    /// The source of a restore, which is examined without its partitions.
    Source,
}

impl ToDump {
    /// Returns the rule for a partition in this directory.
    pub(super) const fn below(self) -> Self {
        match self {
            Self::Searched(_) => self,
            Self::Node | Self::Source => Self::NodePartition,
            Self::LogDirectory(Form::State) => Self::StateLog,
            _ => Self::Partition,
        }
    }

    /// Returns the operations that are allowed on an entry. The guest can list the directory
    /// itself, read the files that a dump reads, and enter the partitions that the dump reads. A
    /// path with a slash is refused: it is not the name of an entry.
    pub(super) fn operations(self, name: &str) -> &'static [Operation] {
        match self {
            _ if name.contains('/') || name == ABOVE_ITSELF => &[],
            Self::Searched(_) | Self::Node if name == ITSELF => &[List, Probe, Foresee],
            Self::Searched(_) => &[Inspect, Enter, Read, Probe],
            Self::NodePartition | Self::Source if name == ITSELF => &[List, Probe],
            Self::Source if doctor::enters_other(name) => &[Inspect, Enter],
            Self::Node if reads_directory(name, Form::Verdict) || doctor::enters_other(name) => {
                &[Inspect, Enter, Probe]
            }
            Self::Node | Self::NodePartition | Self::Source if doctor::reads_file(name) => {
                &[Inspect, Read, Probe]
            }
            Self::Node | Self::NodePartition | Self::Source => &[Inspect, Probe],
            _ if name == ITSELF => &[List],
            _ if reads_file(name) => &FILE_TO_READ,
            Self::LogDirectory(form) if reads_directory(name, form) => &[Inspect, Enter],
            Self::StateLog if name != METADATA_PARTITION && reads_directory(name, Form::State) => {
                &[Inspect, Enter]
            }
            _ => &[],
        }
    }
}
