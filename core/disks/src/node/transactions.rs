//! Reads a segment's `.txnindex` (Kafka's `TransactionIndex`), and checks it against the abort
//! markers in the log.
//!
//! Consumers rely on this index to skip aborted records, so a missing entry exposes those records.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use krabka_format_formatter::internal::records::kafka::message::Reader;

use super::folder::{Folder, read_all};
use super::walk::VisitedBatch;

/// The size of an entry (`AbortedTxn`).
const ENTRY_BYTES: usize = 34;

/// The maximum number of open transactions to track in one partition.
const MAX_OPEN: usize = 100_000;

/// What Kafka does with the index when it loads the segment (`TransactionIndex.sanityCheck`).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum TxnIndexCheck {
    #[default]
    Passes,
    /// An entry has a version that Kafka does not know, so it stops.
    Throws,
    /// An entry lies before the segment, so Kafka recovers the segment.
    Recovers,
}

/// An index entry: one aborted transaction, from its first record to its abort marker.
#[derive(Debug, Clone, Copy)]
struct AbortedTxn {
    version: i16,
    producer_id: i64,
    first_offset: i64,
    marker_offset: i64,
    last_stable_offset: i64,
}

/// The content of an index. A segment without aborted transactions has no file.
#[derive(Debug, Default)]
pub(super) struct TransactionIndex {
    /// The entries, sorted by marker offset.
    entries: Vec<AbortedTxn>,
    pub(super) check: TxnIndexCheck,
    /// True if the file ends inside an entry.
    pub(super) is_torn: bool,
    /// True if the file is torn, or has an entry that cannot be a transaction.
    pub(super) is_refused_by_krabka: bool,
}

/// The offsets of each producer's records since its last transaction marker, by producer id.
pub(crate) type OpenTransactions = BTreeMap<i64, RangeInclusive<i64>>;

/// Finds aborted transactions that the index lacks. Batches must be added in log order.
#[derive(Debug, Default)]
pub(super) struct Audit {
    pub(super) open: OpenTransactions,
    /// The offsets of the last aborted transaction that the index lacks.
    pub(super) unlisted: Option<RangeInclusive<i64>>,
}

impl AbortedTxn {
    fn read(bytes: &[u8]) -> Option<Self> {
        let mut reader = Reader::new(bytes);
        Some(Self {
            version: reader.i16().ok()?,
            producer_id: reader.i64().ok()?,
            first_offset: reader.i64().ok()?,
            marker_offset: reader.i64().ok()?,
            last_stable_offset: reader.i64().ok()?,
        })
    }
}

impl TransactionIndex {
    /// Reads the file `name` of the segment that begins at `base`.
    pub(super) fn read(folder: &Folder<'_>, name: &str, base: i64) -> Self {
        let bytes = folder.with_file(name, read_all).unwrap_or_default();
        let (entries, rest) = bytes.as_chunks::<ENTRY_BYTES>();
        let entries = entries.iter().filter_map(|entry| AbortedTxn::read(entry));
        let mut entries: Vec<AbortedTxn> = entries.collect();
        let check = entries.iter().find_map(|entry| match entry.version {
            1.. => Some(TxnIndexCheck::Throws),
            _ => (entry.marker_offset < base).then_some(TxnIndexCheck::Recovers),
        });
        entries.sort_unstable_by_key(|entry| entry.marker_offset);
        let is_possible = |entry: &AbortedTxn| {
            entry.version == 0
                && entry.producer_id >= 0
                && entry.first_offset <= entry.marker_offset
        };
        Self {
            is_refused_by_krabka: !rest.is_empty() || !entries.iter().all(is_possible),
            entries,
            check: check.unwrap_or_default(),
            is_torn: !rest.is_empty(),
        }
    }

    /// Returns whether the index makes consumers skip a producer's records from `first_offset` to
    /// the marker.
    fn covers(&self, producer_id: i64, first_offset: i64, marker_offset: i64) -> bool {
        let found = self
            .entries
            .binary_search_by_key(&marker_offset, |entry| entry.marker_offset);
        let entry = found.ok().and_then(|at| self.entries.get(at));
        // Kafka stops searching at the first entry with a high last stable offset
        // (`collectAbortedTxns`).
        entry.is_some_and(|entry| {
            entry.producer_id == producer_id
                && entry.first_offset <= first_offset
                && entry.last_stable_offset <= marker_offset.saturating_add(1)
        })
    }
}

impl Audit {
    pub(super) fn add(&mut self, batch: &VisitedBatch<'_>, index: &TransactionIndex) {
        let Some(header) = batch.header else {
            return;
        };
        // Compaction keeps the last batch of a producer, without its records.
        if !header.attributes.is_transactional() || header.count <= 0 {
            return;
        }
        let producer_id = header.producer_id;
        let first_offset = batch.first_offset;
        let last_offset = header.last_offset();
        if !header.attributes.is_control() {
            if self.open.len() < MAX_OPEN {
                let offsets = self
                    .open
                    .entry(producer_id)
                    .or_insert(first_offset..=last_offset);
                *offsets = *offsets.start()..=last_offset;
            }
            return;
        }
        // A marker without records needs no entry: the transaction was empty, or was compacted away
        // (`CleanedTransactionMetadata`). But a torn index is known to have lost an entry, so every
        // marker is then checked.
        let records = self.open.remove(&producer_id);
        let records = records.or_else(|| index.is_torn.then_some(first_offset..=last_offset));
        let is_unlisted = |records: &RangeInclusive<i64>| {
            !index.covers(producer_id, *records.start(), last_offset)
        };
        if let Some(records) =
            records.filter(|records| batch.is_abort_marker && is_unlisted(records))
        {
            self.unlisted = Some(records);
        }
    }
}
