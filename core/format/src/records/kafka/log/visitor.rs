//! The interface for the findings in a log.

use super::batch::Batch;
use super::damage::{LogDamage, Unread};
use super::record::Record;

/// An observer of the findings in a log.
#[doc(hidden)]
pub trait Visitor {
    /// True if the visitor stops at the first fault or compressed batch. Then the reader neither
    /// searches nor decompresses.
    const IS_STRICT: bool = false;

    /// Receives a batch, before its records.
    fn batch(&mut self, batch: &Batch);

    /// Returns whether the records of `batch` are to be left unread. Its checksum is checked in any
    /// case.
    fn skips_records(&mut self, _batch: &Batch) -> bool {
        false
    }

    /// Receives a record of `batch`, the last batch that was received.
    fn record(&mut self, batch: &Batch, record: &Record<'_>);

    /// Reports that the records of the batch at this position are not read, from this
    /// offset on. The records exceed a limit or have an old format, which is not damage.
    fn unread(&mut self, position: u64, offset: i64, why: Unread);

    /// Reports damage at this position, in the batch or the record with this
    /// offset.
    fn damage(&mut self, position: u64, offset: i64, damage: LogDamage);

    /// Reports that bytes which are not read as a batch may contain records.
    fn hidden(&mut self) {}

    /// Reports the number of bytes at the end of the file that are not a batch.
    fn trailing(&mut self, _bytes: u64) {}

    /// Returns whether to continue. The reader calls this before each batch, and again before it
    /// reads the records of the batch.
    fn goes_on(&mut self, position: u64) -> bool;
}
