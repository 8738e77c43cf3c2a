//! The errors of krabka's encoding.

use alloc::string::String;
use core::str::Utf8Error;

/// The reason why records cannot be encoded for krabka.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EncodeError {
    /// A sequence is longer than krabka allows.
    #[error("a sequence of {0} bytes exceeds the limit of 4194304 bytes")]
    SequenceTooLong(usize),
    /// A node id is negative.
    #[error("the node id {0} is negative")]
    NegativeNodeId(i32),
    /// A payload is larger than 2³² − 1 bytes.
    #[error("a record of {0} bytes exceeds the limit of 4294967295 bytes")]
    RecordTooLong(usize),
    /// The manifest cannot be encoded.
    #[error("cannot write bootstrap.json: {0}")]
    Manifest(String),
}

/// The reason why a payload cannot be decoded. If krabka's decoder has a text for the
/// reason, the error has the same text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The bytes end inside a field of this many bytes.
    #[error("Attempting to read {0} bytes")]
    Underflow(usize),
    /// A sequence is longer than krabka allows.
    #[error(
        "Encoded sequence length exceeded preallocation limit of 4194304 bytes (needed {0} bytes)"
    )]
    SequenceTooLong(usize),
    /// A string is not UTF-8.
    #[error(transparent)]
    NotUtf8(#[from] Utf8Error),
    /// An id is not 16 bytes long.
    #[error("an id has 16 bytes, but this one has {0}")]
    UuidLength(usize),
    /// An enumeration has no variant with this index.
    #[error("{enumeration} has no variant {index}")]
    UnknownVariant {
        /// The enumeration.
        enumeration: &'static str,
        /// The index.
        index: u32,
    },
    /// The byte before an optional value is neither 0 nor 1.
    #[error("Invalid tag encoding: {0}")]
    InvalidTag(u8),
    /// [`MetadataRecord`](crate::records::MetadataRecord) has no variant for this record type.
    #[error("metadata record variant {0} is not a bootstrap record")]
    UnsupportedRecord(u32),
    /// A node id exceeds 2³¹ − 1.
    #[error("the node id {0} exceeds 2147483647")]
    NodeId(u64),
    /// There are bytes after the record. (krabka's decoder ignores them.)
    #[error("{0} byte(s) follow the record")]
    Garbage(usize),
}
