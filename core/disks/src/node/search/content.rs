//! Classifies a file by its content, and summarises its batches.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::filesystem::fill;
use krabka_format_formatter::internal::records::kafka::batch::BatchHeader;
use krabka_format_formatter::internal::records::kafka::compression::GzipFile;

use super::batches::BatchScanner;
use super::{NotRead, Search};

/// The number of bytes that a quick search skips before it gives up, so that a large unrelated
/// file, such as a heap dump, does not slow it down.
const MAX_PROBE_BYTES: u64 = 1 << 20;

/// The size of an entry of a time index.
const TIME_ENTRY_BYTES: u64 = 12;

/// How far to search a file that does not start with a batch.
#[derive(Debug, Clone, Copy)]
pub(crate) enum SearchDepth {
    Quick,
    Full,
}

/// Identifies a batch by its base offset and checksum.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fingerprint {
    pub(crate) offset: i64,
    checksum: u32,
}

/// The kind of data in a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Content {
    Empty,
    /// Bytes in which no valid batch was found.
    Other,
    /// A metadata snapshot, which may be truncated.
    Snapshot,
    /// Log batches. The value identifies the first one.
    Batches(Fingerprint),
}

/// A summary of all valid batches in a file.
#[derive(Debug, Clone, Default)]
pub(crate) struct BatchSummary {
    pub(crate) is_gzipped: bool,
    pub(crate) first: Option<BatchHeader>,
    pub(crate) last: Option<BatchHeader>,
    /// The position after the last valid batch.
    pub(crate) size: u64,
    /// True if a valid batch follows damage, or is out of order. Kafka's recovery would drop it.
    pub(crate) is_broken: bool,
    pub(crate) latest_time_ms: i64,
    pub(crate) has_transactions: bool,
    /// The producers whose transactions are still open after the last batch.
    pub(crate) open_producers: BTreeSet<i64>,
}

impl Fingerprint {
    pub(super) const fn from_header(batch: &BatchHeader) -> Self {
        Self {
            offset: batch.base_offset,
            checksum: batch.checksum,
        }
    }
}

impl BatchSummary {
    /// Returns the offset after the last batch.
    pub(crate) fn end(&self) -> Option<i64> {
        Some(self.last.as_ref()?.last_offset().saturating_add(1))
    }

    fn add(&mut self, batch: BatchHeader) {
        self.is_broken |= batch.base_offset < self.end().unwrap_or(0);
        self.latest_time_ms = self.latest_time_ms.max(batch.max_timestamp_ms);
        if batch.attributes.is_transactional() {
            self.has_transactions = true;
            if batch.attributes.is_control() {
                self.open_producers.remove(&batch.producer_id);
            } else if batch.count > 0 {
                self.open_producers.insert(batch.producer_id);
            }
        }
        self.first.get_or_insert_with(|| batch.clone());
        self.last = Some(batch);
    }
}

impl Search<'_> {
    /// Opens a file without decompressing it, as Kafka would.
    pub(super) fn plain_batches(&self, file: &Target) -> Result<BatchScanner<'_>, NotRead> {
        Ok(BatchScanner::new(self.open(file)?, &self.budget))
    }

    /// Opens a file, and decompresses it if it is gzipped.
    pub(super) fn batches(&self, file: &Target) -> Result<BatchScanner<'_>, NotRead> {
        let mut batches = self.plain_batches(file)?;
        if GzipFile::has_magic(batches.peek(2)?) {
            batches = BatchScanner::new(Box::new(GzipFile::new(self.open(file)?)), &self.budget);
        }
        batches.require_readable()?;
        Ok(batches)
    }

    /// Classifies a file by its first valid batch.
    pub(crate) fn content(&self, file: &Target, depth: SearchDepth) -> Result<Content, NotRead> {
        let mut batches = self.batches(file)?;
        let max_skipped = match depth {
            SearchDepth::Quick => MAX_PROBE_BYTES,
            SearchDepth::Full => u64::MAX,
        };
        Ok(match batches.next(max_skipped)? {
            Some(_) if batches.is_snapshot => Content::Snapshot,
            Some(first) => Content::Batches(Fingerprint::from_header(&first)),
            None if batches.position == 0 => Content::Empty,
            None => Content::Other,
        })
    }

    /// Reads a file to its end, and summarises its batches.
    pub(crate) fn summarize_batches(&self, file: &Target) -> Result<BatchSummary, NotRead> {
        let mut extent = BatchSummary {
            is_gzipped: GzipFile::has_magic(self.plain_batches(file)?.peek(2)?),
            ..BatchSummary::default()
        };
        let mut batches = self.batches(file)?;
        while let Some(batch) = batches.next(u64::MAX)? {
            extent.add(batch);
            extent.is_broken |= batches.skipped > 0;
            extent.size = batches.position;
        }
        Ok(extent)
    }

    pub(crate) fn size(&self, file: &Target) -> Result<u64, NotRead> {
        Ok(self.open(file)?.size())
    }

    /// Returns the time in the last entry of a time index. It is 0 unless Kafka has closed the
    /// file.
    pub(crate) fn last_time_ms(&self, index: &Target) -> Result<Option<i64>, NotRead> {
        let mut file = self.open(index)?;
        let Some(last_index) = (file.size() / TIME_ENTRY_BYTES).checked_sub(1) else {
            return Ok(None);
        };
        file.skip(last_index.saturating_mul(TIME_ENTRY_BYTES))?;
        let mut time = [0; 8];
        fill(file.as_mut(), &mut time)?;
        Ok(Some(i64::from_be_bytes(time)))
    }
}
