//! The index of a segment's aborted transactions (`TransactionIndex`), against the markers in the
//! log. Consumers learn only from this index which records to leave out.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use krabka_format_formatter::records::kafka::log::Visited;
use krabka_format_formatter::records::kafka::message::Reader;

use super::folder::{Folder, whole};

/// The size of an entry (`AbortedTxn`).
const ENTRY_BYTES: usize = 34;

/// The maximum number of open transactions that are followed in one partition.
const MAX_OPEN: usize = 100_000;

/// What Kafka does with the index when it loads the segment (`TransactionIndex.sanityCheck`).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Check {
    #[default]
    Passes,
    /// An entry has a version that Kafka does not know, so it stops.
    Throws,
    /// An entry lies before the segment, so Kafka recovers the segment.
    Recovers,
}

/// An entry: the transaction of a producer, from its first record to its marker.
#[derive(Debug, Clone, Copy)]
struct Aborted {
    version: i16,
    producer: i64,
    first: i64,
    marker: i64,
    last_stable: i64,
}

/// The content of an index. A segment without aborted transactions has no file.
#[derive(Debug, Default)]
pub(super) struct TransactionIndex {
    /// The entries, by the offsets of their markers.
    entries: Vec<Aborted>,
    pub(super) check: Check,
    /// True if the file ends inside an entry.
    pub(super) is_torn: bool,
}

/// The offsets of the records that each producer has written since its last marker.
pub(crate) type Open = BTreeMap<i64, RangeInclusive<i64>>;

/// The comparison of an index with batches that follow each other.
#[derive(Debug, Default)]
pub(super) struct Audit {
    pub(super) open: Open,
    /// The offsets of the last aborted transaction that the index lacks.
    pub(super) unlisted: Option<RangeInclusive<i64>>,
}

impl Aborted {
    fn read(bytes: &[u8]) -> Option<Self> {
        let mut reader = Reader::new(bytes);
        Some(Self {
            version: reader.i16().ok()?,
            producer: reader.i64().ok()?,
            first: reader.i64().ok()?,
            marker: reader.i64().ok()?,
            last_stable: reader.i64().ok()?,
        })
    }
}

impl TransactionIndex {
    /// Reads the file `name` of the segment that begins at `base`.
    pub(super) fn read(folder: &Folder<'_>, name: &str, base: i64) -> Self {
        let bytes = folder.with(name, whole).unwrap_or_default();
        let (entries, rest) = bytes.as_chunks::<ENTRY_BYTES>();
        let entries = entries.iter().filter_map(|entry| Aborted::read(entry));
        let mut entries: Vec<Aborted> = entries.collect();
        let check = entries.iter().find_map(|entry| match entry.version {
            1.. => Some(Check::Throws),
            _ => (entry.marker < base).then_some(Check::Recovers),
        });
        entries.sort_unstable_by_key(|entry| entry.marker);
        Self {
            entries,
            check: check.unwrap_or_default(),
            is_torn: !rest.is_empty(),
        }
    }

    /// Returns whether a consumer is told to leave out the records from `first` to a marker.
    fn lists(&self, producer: i64, first: i64, marker: i64) -> bool {
        let found = self
            .entries
            .binary_search_by_key(&marker, |entry| entry.marker);
        let entry = found.ok().and_then(|at| self.entries.get(at));
        // A search ends at the first entry with a high last stable offset (`collectAbortedTxns`).
        entry.is_some_and(|entry| {
            entry.producer == producer
                && entry.first <= first
                && entry.last_stable <= marker.saturating_add(1)
        })
    }
}

impl Audit {
    pub(super) fn add(&mut self, batch: &Visited<'_>, index: &TransactionIndex) {
        let Some(header) = batch.header else {
            return;
        };
        // Compaction keeps the last batch of a producer, without its records.
        if !header.attributes.is_transactional() || header.count <= 0 {
            return;
        }
        let (producer, first, last) = (header.producer_id, batch.first, header.last_offset());
        if !header.attributes.is_control() {
            if self.open.len() < MAX_OPEN {
                let offsets = self.open.entry(producer).or_insert(first..=last);
                *offsets = *offsets.start()..=last;
            }
            return;
        }
        // A marker without records has no entry: the transaction was empty, or was compacted
        // (`CleanedTransactionMetadata`). But a torn index has lost one.
        let records = self.open.remove(&producer);
        let records = records.or_else(|| index.is_torn.then_some(first..=last));
        let is_unlisted =
            |records: &RangeInclusive<i64>| !index.lists(producer, *records.start(), last);
        if let Some(records) = records.filter(|records| batch.aborts && is_unlisted(records)) {
            self.unlisted = Some(records);
        }
    }
}
