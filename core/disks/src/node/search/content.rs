//! What a file is, and which offsets it has.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::filesystem::fill;
use krabka_format_formatter::records::kafka::batch::BatchHeader;
use krabka_format_formatter::records::kafka::compression::GzipFile;

use super::batches::Batches;
use super::{NotRead, Search};

/// The bytes in which a glance looks for a batch. A heap dump is no reason for a slow answer.
const GLANCED_BYTES: u64 = 1 << 20;

/// The size of an entry of a time index.
const TIME_ENTRY_BYTES: u64 = 12;

/// How far a file is read if it has no batch at its beginning.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Look {
    Glance,
    Whole,
}

/// What tells a batch from all others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fingerprint {
    pub(crate) offset: i64,
    checksum: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Content {
    Empty,
    /// Bytes without a whole batch.
    Other,
    /// A snapshot of the metadata, or its first records.
    Snapshot,
    /// Batches of a log, from this one on.
    Batches(Fingerprint),
}

/// The batches of a file, as a whole.
#[derive(Debug, Clone, Default)]
pub(crate) struct Extent {
    pub(crate) is_gzipped: bool,
    pub(crate) first: Option<BatchHeader>,
    pub(crate) last: Option<BatchHeader>,
    /// The position after the last whole batch.
    pub(crate) size: u64,
    /// True if a whole batch follows damage, or is out of order. Kafka's recovery would drop it.
    pub(crate) is_broken: bool,
    pub(crate) latest_time_ms: i64,
    pub(crate) has_transactions: bool,
    /// The producers whose transactions go on after the last batch.
    pub(crate) open_producers: BTreeSet<i64>,
}

impl Fingerprint {
    pub(super) const fn of(batch: &BatchHeader) -> Self {
        Self {
            offset: batch.base_offset,
            checksum: batch.checksum,
        }
    }
}

impl Extent {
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
    /// Opens a file as Kafka would read it.
    pub(super) fn plain_batches(&self, file: &Target) -> Result<Batches<'_>, NotRead> {
        Ok(Batches::new(self.open(file)?, &self.budget))
    }

    /// Opens a file, and unpacks it if it is gzipped.
    pub(super) fn batches(&self, file: &Target) -> Result<Batches<'_>, NotRead> {
        let mut batches = self.plain_batches(file)?;
        if GzipFile::begins(batches.peek(2)?) {
            batches = Batches::new(Box::new(GzipFile::new(self.open(file)?)), &self.budget);
        }
        batches.require_readable()?;
        Ok(batches)
    }

    pub(crate) fn content(&self, file: &Target, look: Look) -> Result<Content, NotRead> {
        let mut batches = self.batches(file)?;
        let most_skipped = match look {
            Look::Glance => GLANCED_BYTES,
            Look::Whole => u64::MAX,
        };
        Ok(match batches.next(most_skipped)? {
            Some(_) if batches.is_snapshot => Content::Snapshot,
            Some(first) => Content::Batches(Fingerprint::of(&first)),
            None if batches.position == 0 => Content::Empty,
            None => Content::Other,
        })
    }

    /// Reads a whole file.
    pub(crate) fn extent(&self, file: &Target) -> Result<Extent, NotRead> {
        let mut extent = Extent {
            is_gzipped: GzipFile::begins(self.plain_batches(file)?.peek(2)?),
            ..Extent::default()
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

    /// Returns the time in the last entry of a time index. It is 0 unless Kafka has closed the file.
    pub(crate) fn last_time_ms(&self, index: &Target) -> Result<Option<i64>, NotRead> {
        let mut file = self.open(index)?;
        let Some(before) = (file.size() / TIME_ENTRY_BYTES).checked_sub(1) else {
            return Ok(None);
        };
        file.skip(before.saturating_mul(TIME_ENTRY_BYTES))?;
        let mut time = [0; 8];
        fill(file.as_mut(), &mut time)?;
        Ok(Some(i64::from_be_bytes(time)))
    }
}
