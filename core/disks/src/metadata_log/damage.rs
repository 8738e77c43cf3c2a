//! The kinds of damage that a scan reports, with their messages and codes.

use alloc::string::String;
use core::ops::Range;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::records::kafka::control::ControlError;
use krabka_format_formatter::internal::records::kafka::log::LogDamage;
use krabka_format_formatter::internal::records::kafka::schema::{PayloadError, metadata_records};
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::verdict::NotRead;

/// One error, without its location. If Kafka has a message for it, that message is used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Damage {
    /// The log is malformed.
    #[error(transparent)]
    Log(#[from] LogDamage),
    /// A control record cannot be decoded.
    #[error("the control record cannot be decoded: {0}")]
    Control(ControlError),
    /// The version of a record is higher than all known versions.
    #[error("{0} has the unknown version {1}: it was read as the highest known version")]
    Version(&'static str, i16),
    /// The type of a control record is unknown.
    #[error("unknown type of control record {0}")]
    ControlType(i16),
    /// A metadata record cannot be decoded.
    #[error("the record cannot be decoded: {0}")]
    Payload(PayloadError),
    /// A snapshot does not begin with its header.
    #[error("the snapshot does not begin with its header")]
    NoHeader,
    /// A snapshot does not end with its footer, so it is incomplete.
    #[error("the snapshot does not end with its footer: it is unfinished or truncated")]
    NoFooter,
    /// No node starts with this `meta.properties`.
    #[error("{0}")]
    Properties(String),
    /// One of krabka's bootstrap files cannot be decoded.
    #[error("{0}")]
    BootstrapFile(String),
    /// The files of a log or a directory do not belong together, or a file is missing. The text can
    /// have the name of a file.
    #[error("{}", Shown(.0))]
    FilesDisagree(String),
    /// A segment begins within the one before it.
    #[error(
        "{} begins at offset {begin}, which is also in the segment before it",
        Shown(name)
    )]
    Overlap { name: String, begin: i64 },
    /// A metadata log lacks records before a segment.
    #[error("the records at offsets {} to {} are missing: a segment before {} is lost or \
             truncated",
        missing.start, missing.end.saturating_sub(1), Shown(name))]
    Gap { name: String, missing: Range<i64> },
    /// A metadata log begins at this offset, after its latest snapshot.
    #[error("the log begins at offset {0}, and no snapshot holds the records before it")]
    NoBeginning(i64),
    /// A record contradicts the records before it.
    #[error("{0}")]
    Conflict(String),
    /// Some files of a directory are damaged.
    #[error("{damaged} of {}", counted(*files, "file", "files"))]
    DamagedFiles { damaged: u64, files: u64 },
    /// The files of some partitions do not form a log.
    #[error("{}", counted(*.0, "partition", "partitions"))]
    DamagedPartitions(u64),
}

impl Damage {
    /// Reclassifies the error as "not read" if a newer Kafka may have written the record. Kafka
    /// numbers each new record type and version above all existing ones.
    pub(super) fn as_newer_format(&self) -> Option<NotRead> {
        match *self {
            Self::Payload(PayloadError::UnknownType(id)) if metadata_records::is_newer_type(id) => {
                Some(NotRead::LaterType(id))
            }
            Self::Version(name, version @ 0..) => Some(NotRead::LaterVersion { name, version }),
            Self::ControlType(id @ 0..) => Some(NotRead::LaterControlType(id)),
            _ => None,
        }
    }

    /// Returns whether the damage may keep records from being read.
    pub(crate) const fn hides_records(&self) -> bool {
        match self {
            Self::Log(damage) => damage.hides_records(),
            Self::NoFooter | Self::BootstrapFile(_) => true,
            _ => false,
        }
    }

    /// Returns the stable code of the cause.
    pub(crate) const fn code(&self) -> Code {
        match self {
            Self::Log(damage) => damage.code(),
            Self::Control(_) => Code::ControlRecord,
            Self::Version(..) => Code::RecordVersion,
            Self::ControlType(_) => Code::ControlRecordType,
            Self::Payload(_) => Code::MetadataRecord,
            Self::NoHeader => Code::NoHeader,
            Self::NoFooter => Code::NoFooter,
            Self::Properties(_) => Code::MetaProperties,
            Self::BootstrapFile(_) => Code::BootstrapRecords,
            Self::FilesDisagree(_)
            | Self::Overlap { .. }
            | Self::Gap { .. }
            | Self::NoBeginning(_) => Code::FilesDisagree,
            Self::Conflict(_) => Code::RecordConflict,
            Self::DamagedFiles { .. } => Code::DamagedFiles,
            Self::DamagedPartitions(_) => Code::DamagedPartitions,
        }
    }
}
