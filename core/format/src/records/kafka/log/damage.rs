//! The kinds of damage in a log, and the reasons to skip the records of an undamaged batch.

use alloc::string::String;

use super::record::RecordError;
use crate::Code;

/// Damage in a log, without its position. The message is Kafka's, if Kafka has one.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LogDamage {
    /// The length of a batch is too small.
    #[error("Found record size {0} smaller than minimum record overhead (14)")]
    Length(i32),
    /// The file ends inside a batch.
    #[error("truncated batch: {left} of {size} bytes")]
    Torn {
        /// The size of the batch according to its header.
        size: u64,
        /// The number of bytes from the start of the batch to the end of the file.
        left: u64,
    },
    /// The rest of the file is too short for a batch.
    #[error("{0} bytes follow the last batch, too few for another one")]
    Trailing(u64),
    /// A valid batch follows the damage.
    #[error("skipped {0} bytes to the next valid batch")]
    Skipped(u64),
    /// The file ends with zeros.
    #[error(
        "the last {0} bytes are zeros: the file was preallocated, or a crash lost the last writes"
    )]
    Zeros(u64),
    /// No valid batch follows the damage.
    #[error("no valid batch follows: skipped the last {0} bytes")]
    NoBatch(u64),
    /// The search for a valid batch gave up: too many bytes looked like a batch.
    #[error("gave up looking for a valid batch: skipped the last {0} bytes")]
    GaveUp(u64),
    /// The magic is not 2.
    #[error("the batch has magic {0}, but a metadata log requires 2")]
    Magic(i8),
    /// Kafka has no batches with this magic.
    #[error("the batch has magic {0}, which Kafka does not use")]
    UnknownMagic(i8),
    /// The batch is shorter than its header.
    #[error("the batch has {0} bytes, but a header alone has 61")]
    ShortBatch(u64),
    /// The batch is longer than the limit.
    #[error("the batch length is {size} bytes; the limit is {max}")]
    LongBatch {
        /// The size of the batch according to its header.
        size: u64,
        /// The longest batch that is read.
        max: usize,
    },
    /// The stored checksum is not the checksum of the bytes.
    #[error("Record is corrupt (stored crc = {stored}, computed crc = {computed})")]
    Checksum {
        /// The checksum in the header.
        stored: u32,
        /// The checksum of the bytes.
        computed: u32,
    },
    /// A batch does not begin at the expected offset.
    #[error("the batch begins at offset {found} instead of {expected}")]
    Offset {
        /// The expected offset.
        expected: i64,
        /// The offset of the batch.
        found: i64,
    },
    /// The leader epoch of a batch is lower than that of the batch before it. Either of the two can
    /// be wrong.
    #[error(
        "the leader epoch goes back from {before} to {found}: it is wrong in this batch or in the \
         one before"
    )]
    Epoch {
        /// The epoch of the batch before.
        before: i32,
        /// The epoch of the batch.
        found: i32,
    },
    /// A record is malformed, so the rest of its batch is not read.
    #[error(transparent)]
    Record(#[from] RecordError),
    /// A record does not have the expected offset.
    #[error("the record has offset {found} instead of {expected}")]
    RecordOffset {
        /// The expected offset.
        expected: i64,
        /// The offset of the record.
        found: i64,
    },
    /// The offset of the last record differs from the last offset in the batch's header.
    #[error("the last record has offset {found}, but the batch header says {expected}")]
    LastOffset {
        /// The last offset in the header.
        expected: i64,
        /// The offset of the last record.
        found: i64,
    },
}

impl LogDamage {
    /// Returns whether the damage may prevent records from being read.
    pub const fn hides_records(&self) -> bool {
        matches!(
            self,
            Self::Length(_)
                | Self::Torn { .. }
                | Self::Trailing(_)
                | Self::Skipped(_)
                | Self::NoBatch(_)
                | Self::GaveUp(_)
                | Self::ShortBatch(_)
                | Self::LongBatch { .. }
                | Self::Record(_)
        )
    }

    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::Length(_) => Code::BatchLength,
            Self::Torn { .. } => Code::TornBatch,
            Self::Trailing(_) => Code::TrailingBytes,
            Self::Skipped(_) => Code::SkippedBytes,
            Self::Zeros(_) => Code::Zeros,
            Self::NoBatch(_) => Code::NoBatchFollows,
            Self::GaveUp(_) => Code::GaveUp,
            Self::Magic(_) | Self::UnknownMagic(_) => Code::Magic,
            Self::ShortBatch(_) => Code::ShortBatch,
            Self::LongBatch { .. } => Code::LongBatch,
            Self::Checksum { .. } => Code::Checksum,
            Self::Offset { .. } => Code::Offset,
            Self::Epoch { .. } => Code::LeaderEpoch,
            Self::Record(_) => Code::Record,
            Self::RecordOffset { .. } => Code::RecordOffset,
            Self::LastOffset { .. } => Code::LastOffset,
        }
    }
}

/// The reason why the records of a batch are not read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unread {
    /// A record, or the memory to decompress it, exceeds the limit. The text says which of
    /// the two is too large.
    #[error("{0}")]
    TooLarge(String),
    /// The records have the format of Kafka before 0.11.
    #[error("the message has the format of Kafka before 0.11 (magic {0}), which is not read")]
    OldFormat(i8),
    /// The batch is longer than the limit for memory.
    #[error("the batch has {0} bytes, too many to read its records")]
    LongBatch(u64),
}

impl Unread {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::TooLarge(_) => Code::TooLargeRecords,
            Self::OldFormat(_) => Code::OldFormat,
            Self::LongBatch(_) => Code::LongBatch,
        }
    }
}
