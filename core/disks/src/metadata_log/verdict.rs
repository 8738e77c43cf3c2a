//! The result of checking a file or a directory, and the line that `--verify` prints for it.

use alloc::format;
use alloc::string::String;
use core::fmt;

use derive_more::Display;
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::records::kafka::log::{Log, Unread};
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::left_out::LeftOut;

/// The result for a file or a directory that the user named, or that the dump found in a directory.
/// Its text is the line that `--verify` prints.
#[derive(Debug, Clone, PartialEq, Eq, Display)]
#[display("{}: {}", Shown(path), self.outcome())]
pub struct Verdict {
    /// The path, as it was named or found.
    pub path: String,
    /// The result.
    pub state: State,
    /// The entries of a directory that were not read.
    pub left_out: LeftOut,
}

/// The result of reading a file or a directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum State {
    /// Valid: no error was found up to the end, or as far as [`Contents`] says.
    Sound(Contents),
    /// At least one error was found.
    Damaged(Findings),
    /// It was not read, or only in part, so no verdict is possible.
    NotRead(NotRead),
    /// The file system reported an error when it was read.
    Unreadable(Fault),
}

/// A description of a valid file or directory.
#[derive(Debug, Clone, PartialEq, Eq, Display)]
pub enum Contents {
    /// Batches of records.
    #[display(
        "sound{extent}, {} in {}{}",
        counted(*records, "record", "records"),
        counted(*batches, "batch", "batches"),
        offsets.map_or(String::new(), |(first, last)| format!(", offsets {first} to {last}"))
    )]
    Log {
        /// The kind of the log.
        log: Log,
        /// The number of records.
        records: u64,
        /// The number of batches.
        batches: u64,
        /// The first and the last offset, if there is a batch.
        offsets: Option<(i64, i64)>,
        /// The end of the part that was read.
        extent: Extent,
    },
    /// krabka's bootstrap records.
    #[display("sound, {}", counted(*_0, "record", "records"))]
    Records(u64),
    /// krabka's bootstrap records in JSON, with a cluster id.
    #[display("sound, {}, cluster {}", counted(*records, "record", "records"), Shown(cluster_id))]
    Manifest {
        /// The number of records.
        records: u64,
        /// The cluster id, as the file has it.
        cluster_id: String,
    },
    /// `meta.properties`.
    #[display(
        "sound, node {node_id} of cluster {}{}",
        Shown(cluster_id),
        refused_by_krabka.as_ref()
            .map_or(String::new(), |why| format!("; krabka refuses it: {why}"))
    )]
    MetaProperties {
        /// The id of the node.
        node_id: i32,
        /// The cluster id, as the file has it.
        cluster_id: String,
        /// The reason why krabka refuses the file, although Kafka accepts it.
        refused_by_krabka: Option<String>,
    },
    /// The number of files that were read in a directory and below it.
    #[display("sound, {}", counted(*_0, "file", "files"))]
    Files(u64),
}

/// The extent to which a log was read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
pub enum Extent {
    /// The log was read to its end.
    #[display("")]
    Whole,
    /// The log was read to the end of the last whole batch within `--max-bytes`.
    #[display(" up to byte {position} of {size}")]
    UpTo {
        /// The end of that batch.
        position: u64,
        /// The size of the file.
        size: u64,
    },
    /// The log was read to the end that the file had when it was opened. The file has grown since
    /// then.
    #[display(" up to byte {size} of a growing file")]
    Growing {
        /// The size that the file had when it was opened.
        size: u64,
    },
}

/// The errors in a file or a directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Findings {
    /// The number of errors.
    pub count: u64,
    /// The code of the first error.
    pub code: Code,
    /// The offset and the position of the first error, if it has them.
    pub place: Option<(i64, u64)>,
    /// The description of the first error.
    pub text: String,
}

/// The reason why a file or a directory was not read, or only in part.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotRead {
    /// The file is Kafka's, but holds no records. Examples are an index, a checkpoint of offsets
    /// and `.lock`.
    #[error("it holds no records")]
    NoRecords,
    /// No file of a log directory has this name.
    #[error("it is not a log directory file")]
    Unknown,
    /// The directory holds no file that the dump reads.
    #[error("it contains no log directory files")]
    NothingInIt,
    /// The file is the log of a topic, which is not part of the state that `--state` prints.
    #[error("it is the log of a topic partition, and its records are not metadata")]
    PartitionLog,
    /// The entry was listed, but no longer existed when it was opened.
    #[error("it was removed after the directory was listed")]
    Removed,
    /// The file was truncated or rewritten while it was read.
    #[error("it changed while it was read")]
    Changed,
    /// The first batch is longer than `--max-bytes`.
    #[error("its first {0} bytes contain no complete batch")]
    NoWholeBatch(u64),
    /// The file is too large to be read into memory. With `--state`, a snapshot is also too large
    /// if it exceeds `--max-bytes`.
    #[error("it has more than {0} bytes")]
    TooLarge(u64),
    /// The records of some batches were not read.
    #[error("{batches} of {}: {why}", counted(*of, "batch", "batches"))]
    Batches {
        /// The number of batches with unread records.
        batches: u64,
        /// The number of all batches.
        of: u64,
        /// The reason for the first of these batches.
        why: Unread,
    },
    /// krabka's bootstrap record with this number has a type that the dump does not decode.
    #[error("record {0} has a type that is not decoded")]
    OtherRecord(i64),
    /// The copies of the bootstrap records were not compared, because one of them is too large.
    #[error("the bootstrap records are too long to be compared")]
    NotCompared,
    /// Some files of a directory were not read.
    #[error("{unread} of {}", counted(*files, "file", "files"))]
    Files {
        /// The number of files that were not read.
        unread: u64,
        /// The number of all files.
        files: u64,
    },
    /// A batch with a valid checksum has a metadata record type from a newer Kafka version.
    #[error("metadata record type {0} is not known: a later Kafka may have written it")]
    LaterType(i16),
    /// A batch with a valid checksum has a control record type from a newer Kafka version.
    #[error("unknown type of control record {0}")]
    LaterControlType(i16),
    /// A batch with the right checksum has a record whose version is above all known ones.
    #[error("version {version} of {name} is not known: a later Kafka may have written it")]
    LaterVersion {
        /// The name of the record's type.
        name: &'static str,
        /// The version.
        version: i16,
    },
    /// The file has a higher version than any known Kafka writes.
    #[error("its version is not known: a later Kafka may have written it")]
    LaterFile,
}

impl NotRead {
    /// Returns whether a newer Kafka may have written the unread part.
    pub(crate) const fn is_newer(&self) -> bool {
        matches!(
            self,
            Self::LaterType(_)
                | Self::LaterControlType(_)
                | Self::LaterVersion { .. }
                | Self::LaterFile
        )
    }

    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::NoRecords => Code::NoRecords,
            Self::Unknown => Code::UnknownFile,
            Self::NothingInIt => Code::NothingInIt,
            Self::PartitionLog => Code::PartitionLog,
            Self::Removed => Code::Removed,
            Self::Changed => Code::Changed,
            Self::NoWholeBatch(_) => Code::NoWholeBatch,
            Self::TooLarge(_) => Code::TooLarge,
            Self::Batches { why, .. } => why.code(),
            Self::OtherRecord(_) | Self::LaterType(_) => Code::RecordType,
            Self::LaterControlType(_) => Code::ControlRecordType,
            Self::LaterVersion { .. } => Code::RecordVersion,
            Self::LaterFile => Code::NewerFormat,
            Self::NotCompared => Code::NotCompared,
            Self::Files { .. } => Code::FilesNotRead,
        }
    }

    /// Returns whether something that should have been verified was not.
    ///
    /// This is false for a file that is excluded by its name or kind, was deleted, or has no
    /// complete batch within `--max-bytes`. It is also false for a directory with unread files,
    /// because each of those has its own verdict.
    pub(crate) const fn fails_verification(&self) -> bool {
        match self {
            Self::NoRecords
            | Self::Unknown
            | Self::NothingInIt
            | Self::PartitionLog
            | Self::Removed
            | Self::NoWholeBatch(_)
            | Self::Files { .. } => false,
            Self::Changed
            | Self::TooLarge(_)
            | Self::Batches { .. }
            | Self::OtherRecord(_)
            | Self::LaterType(_)
            | Self::LaterControlType(_)
            | Self::LaterVersion { .. }
            | Self::LaterFile
            | Self::NotCompared => true,
        }
    }
}

impl Verdict {
    /// Returns the line of the verdict, without the path.
    pub(crate) fn outcome(&self) -> String {
        let left_out = &self.left_out;
        match &self.state {
            State::Sound(contents) => format!("{contents}{left_out}"),
            State::Damaged(findings) => format!("{findings}{left_out}"),
            State::NotRead(why) => format!("not read: {why}{left_out}"),
            State::Unreadable(_) => format!("cannot be read{left_out}"),
        }
    }
}

impl fmt::Display for Findings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            count, place, text, ..
        } = self;
        match place {
            Some((offset, position)) => {
                let count = counted(*count, "error", "errors");
                write!(
                    f,
                    "damaged, {count}, the first at offset {offset}, position {position}: {text}"
                )
            }
            None if *count == 1 => write!(f, "damaged: {text}"),
            None => write!(f, "damaged, {count} errors, the first: {text}"),
        }
    }
}
