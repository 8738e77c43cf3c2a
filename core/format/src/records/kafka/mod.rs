//! Kafka's encoding: big-endian.
//!
//! The layers, from the inside out:
//!
//! - varints and the fields of a flexible-version message;
//! - the messages of all records, which tables describe ([`schema`]);
//! - the conversions of `MetadataRecord` ([`metadata`]) and `ControlRecord` ([`control`]) to
//!   record values;
//! - the record batch around these values ([`batch`]) and its codecs ([`compression`]);
//! - the log and the snapshot, which consist of batches ([`log`], [`snapshot`]).

pub mod batch;
pub mod compression;
pub mod control;
mod error;
pub mod log;
pub mod message;
pub mod metadata;
pub mod schema;
pub mod snapshot;
pub(crate) mod varint;

pub use batch::Batch;
pub use control::ControlError;
pub use error::EncodeError;
pub use message::FieldError;
pub use snapshot::{Snapshot, SnapshotError, Timestamps, zero_checkpoint};
