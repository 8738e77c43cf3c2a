//! The errors of a replay: rejected records, missing records, and an image that is too large.

use alloc::string::String;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::records::kafka::schema::PayloadError;
use krabka_format_formatter::internal::records::kafka::{ControlError, FieldError};
use krabka_format_formatter::internal::shown::Shown;
use thiserror::Error;

/// The maximum number of partitions in an image.
pub(super) const MAX_PARTITIONS: usize = 4_000_000;

/// A record that contradicts the records before it.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[error(
    "Kafka cannot replay the record at offset {offset}: {conflict}. Compare the log with that of \
     another controller"
)]
pub(crate) struct Rejection {
    pub(crate) offset: i64,
    pub(crate) conflict: Conflict,
}

/// The reason why a node rejects a record.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub(crate) enum Conflict {
    #[error("there is no {} {}", .0, Shown(.1))]
    NotFound(&'static str, String),
    #[error("the topic {} already exists", Shown(.0))]
    TopicExists(String),
    #[error("the topic with the id {0} has no partition {1}")]
    NoPartition(Uuid, i32),
    #[error("broker {0} is not registered with epoch {1}")]
    NoBroker(i32, i64),
    #[error("it leaves {0} directories for {1} replicas")]
    Directories(usize, usize),
    #[error("the principal {} is not TYPE:NAME", Shown(.0))]
    Principal(String),
    #[error("it begins a transaction within another one")]
    InTransaction,
    #[error("it ends a transaction, but none is open")]
    NoTransaction,
    #[error("krabka has no such record")]
    UnsupportedByKrabka,
    #[error(transparent)]
    Control(#[from] ControlError),
    #[error(transparent)]
    Field(#[from] FieldError),
    #[error(transparent)]
    Payload(#[from] PayloadError),
}

/// The first and the last offset of a gap in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("the records from offset {0} to {1} were not read, so the state lacks them")]
pub(crate) struct MissingOffsets(pub(crate) i64, pub(crate) i64);

/// The reason why a replay gave up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub(crate) enum TooLarge {
    #[error("the state has more than {MAX_PARTITIONS} partitions, which is the limit")]
    Partitions,
    #[error("the state needs more memory than is available, after {0} partitions")]
    Memory(usize),
}
