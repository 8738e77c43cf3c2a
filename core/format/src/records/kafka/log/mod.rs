//! The only reader of the records in batches. It reads a log or a snapshot batch by batch, and
//! reports faults. `walk` only steps over the batches, as a node does.
//!
//! A file is read once, from beginning to end, with bounded memory, whatever its real or
//! stated size. After damaged bytes, the reader searches for the next batch. It reports its
//! findings to a visitor, which can stop the reader.

mod batch;
mod damage;
mod expected;
mod read;
mod record;
mod records;
mod search;
#[cfg(test)]
mod tests;
mod unread;
mod visitor;
mod walk;
mod window;

pub use damage::{LogDamage, Unread};
pub use record::RecordError;

#[doc(hidden)]
pub use batch::{Batch, LENGTH_TO_MAGIC, Prefix};
#[doc(hidden)]
pub use expected::Expected;
#[doc(hidden)]
pub use read::{read, read_until};
#[doc(hidden)]
pub use record::Record;
#[doc(hidden)]
pub use records::Records;
#[doc(hidden)]
pub use visitor::Visitor;
#[doc(hidden)]
pub use walk::{Steps, Visited, Walk, is_old_message, walk};
#[doc(hidden)]
pub use window::{End, Window, to_u64};

/// The kind of a log.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Log {
    /// The metadata log (`--cluster-metadata-decoder` of Kafka's tool).
    #[default]
    Metadata,
    /// The log of a partition of a topic (`--deep-iteration` of Kafka's tool). Its records
    /// belong to users, and compaction leaves gaps between their offsets.
    Partition,
}
