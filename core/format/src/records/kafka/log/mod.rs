//! Reads a log segment or a snapshot batch by batch, and reports damage.
//!
//! `read` is the only reader of the records in batches. It makes one pass with bounded memory,
//! whatever sizes the file has or claims. After damage, it searches for the next valid batch.
//! Batches, records and damage go to a `Visitor`, which can stop the reader.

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
mod window;

pub use damage::{LogDamage, Unread};
pub use record::RecordError;

pub use batch::{Batch, BatchPrefix, LENGTH_TO_MAGIC};
pub use expected::ExpectedBatch;
pub use read::{read, read_until};
pub use record::Record;
pub use records::Records;
pub use visitor::Visitor;
pub use window::{ReadEnd, Window, to_u64};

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
