//! The callbacks of the log reader.

use super::batch::Batch;
use super::damage::{LogDamage, Unread};
use super::record::Record;

/// A receiver of the batches, records and damage in a log, in file order.
pub trait Visitor {
    /// True if the visitor stops at the first damage or compressed batch. The reader then neither
    /// searches for later batches nor decompresses.
    const IS_STRICT: bool = false;

    /// Receives a batch, before its records.
    fn batch(&mut self, batch: &Batch);

    /// Returns whether to skip the records of `batch`. Its checksum is verified either way.
    fn skips_records(&mut self, _batch: &Batch) -> bool {
        false
    }

    /// Receives a record of `batch`, the last batch that was received.
    fn record(&mut self, batch: &Batch, record: &Record<'_>);

    /// Reports that the records of the batch at this position are not read, from this
    /// offset on. The records exceed a limit or have an old format, which is not damage.
    fn unread(&mut self, position: u64, offset: i64, reason: Unread);

    /// Reports damage at this position, in the batch or the record with this
    /// offset.
    fn damage(&mut self, position: u64, offset: i64, damage: LogDamage);

    /// Reports that the reader skips bytes which may contain records.
    fn hidden(&mut self) {}

    /// Reports the number of bytes at the end of the file that are not a batch.
    fn trailing(&mut self, _bytes: u64) {}

    /// Returns whether to continue. The reader calls this before each batch, and again before it
    /// reads the records of the batch.
    fn should_continue(&mut self, position: u64) -> bool;
}
