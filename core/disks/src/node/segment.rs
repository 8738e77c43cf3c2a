//! Reads the segments of a partition, and checks their indexes.
//!
//! The *tail* of a segment is the part from the last offset index entry on. Like Kafka after a
//! clean shutdown, the reader normally reads only tails. It reads a whole segment if that is small,
//! looks damaged, would be recovered by Kafka or fits into the budget, and with `--deep`.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::{ControlFlow, RangeInclusive};

use krabka_format_formatter::filesystem::Identity;
use krabka_format_formatter::internal::filesystem::join;

use super::folder::{Folder, read_all};
use super::indexes::{IndexEntry, is_time_index_valid, last_entry, last_used_entry, time_entries};
use super::partition::{PartitionFiles, segment_file};
use super::transactions::{Audit, OpenTransactions, TransactionIndex, TxnIndexCheck};
use super::walk::{VisitedBatch, WalkSummary, walk};
use crate::metadata_log::Output;

/// Segments up to this size are read whole, which costs no more I/O than reading their tails.
const SMALL_SEGMENT_BYTES: u64 = 16 << 10;

/// The result of reading one segment.
#[derive(Debug, Default)]
pub(crate) struct Segment {
    pub(crate) name: String,
    pub(crate) base: i64,
    pub(crate) size: u64,
    /// The file's identity, if it is empty and has several hard links.
    pub(crate) hard_link: Option<Identity>,
    /// False if the offset index is missing, so that Kafka reads the whole segment to rebuild it.
    pub(crate) has_index: bool,
    /// The tail as Kafka reads it (`LogSegment.readNextOffset`). `None` if the last index entry has
    /// a negative position.
    pub(crate) tail: Option<WalkSummary>,
    /// The batches that were read: either the tail or the whole segment.
    pub(crate) batches: WalkSummary,
    /// The file suffix of an index that does not match the batches.
    pub(crate) wrong_index: Option<&'static str>,
    /// The offset in the last entry of the offset index.
    pub(crate) last_indexed: Option<i64>,
    /// The position in that entry, unless it is negative.
    pub(crate) last_indexed_position: Option<u64>,
    /// The offset in the last entry of the time index. It is read only if the segment may be
    /// truncated.
    pub(crate) last_time_indexed: Option<i64>,
    /// The result of Kafka's sanity check of the transaction index.
    pub(crate) txn_index_check: TxnIndexCheck,
    /// True if the transaction index ends within an entry.
    pub(crate) has_torn_txn_index: bool,
    /// True if krabka stops on the transaction index.
    pub(crate) stops_krabka: bool,
    /// The offsets of an aborted transaction that the transaction index lacks.
    pub(crate) unlisted_abort: Option<RangeInclusive<i64>>,
}

impl Segment {
    /// Returns the offset after the last whole batch.
    pub(crate) fn end(&self) -> i64 {
        self.batches.end_offset.unwrap_or(self.base)
    }

    /// Returns whether the indexes can store `offset`, as a 31-bit distance from the base offset.
    pub(crate) fn can_hold(&self, offset: i64) -> bool {
        i32::try_from(offset.saturating_sub(self.base)).is_ok_and(|distance| distance >= 0)
    }

    /// Reads the last offset in the time index. The log cleaner writes a time index for each
    /// `.swap` segment. If that is missing, the old index shows which offsets the swap replaces.
    fn read_time_index_end(&mut self, folder: &Folder<'_>, files: &PartitionFiles) {
        let name = files.swap_file(folder, self.base, "timeindex");
        let name = name.unwrap_or_else(|| segment_file(self.base, "timeindex"));
        let bytes = folder.with_file(&name, read_all).unwrap_or_default();
        let last = time_entries(&bytes).last();
        self.last_time_indexed = last.map(|entry| self.base.saturating_add(entry.relative_offset));
    }
}

/// A reader of segments.
pub(crate) struct SegmentReader<'a> {
    /// True if every batch and index is read, and not only the tails.
    is_deep: bool,
    /// The bytes that are left for reading segments whole without another reason.
    pub(crate) budget: u64,
    /// The number of segments of which only the tail was read.
    pub(crate) partly_read_segments: u64,
    /// The offset from which every batch is read, as Kafka does after an unclean shutdown. A power
    /// loss can leave damage before a valid tail.
    pub(crate) recovery_point: Option<i64>,
    /// True if the current segment contains or follows the recovery point.
    needs_recovery: bool,
    pub(crate) output: &'a mut dyn Output,
    buffer: Vec<u8>,
    /// The transaction index of the current segment.
    txn_index: TransactionIndex,
    /// The transactions that are known to be open at the start of the current segment.
    pub(super) open_transactions: OpenTransactions,
    /// The comparison of the transaction index with the batches of the latest `walk`.
    audit: Audit,
}

/// The part of a segment to read.
#[derive(Clone, Copy)]
enum SegmentRange {
    /// From this file position to the end.
    From(u64),
    /// Like `From`, but a small segment is read whole.
    Tail(u64),
    /// From the start to the first batch that skips offsets.
    UpToFirstHole,
}

impl<'a> SegmentReader<'a> {
    pub(crate) fn new(is_deep: bool, output: &'a mut dyn Output) -> Self {
        Self {
            is_deep,
            budget: 0,
            partly_read_segments: 0,
            recovery_point: None,
            needs_recovery: false,
            output,
            buffer: Vec::new(),
            txn_index: TransactionIndex::default(),
            open_transactions: OpenTransactions::new(),
            audit: Audit::default(),
        }
    }

    /// Reads the segments that Kafka loads.
    pub(crate) fn read(&mut self, folder: &Folder<'_>, files: &PartitionFiles) -> Vec<Segment> {
        let mut segments: Vec<Segment> = Vec::new();
        self.open_transactions.clear();
        let mut next_bases = files.segments.keys().skip(1);
        for (base, name) in &files.segments {
            let next = next_bases.next();
            self.needs_recovery =
                (self.recovery_point).is_some_and(|from| next.is_none_or(|next| *next > from));
            if let Some(last) = segments.last_mut() {
                // A `.swap` segment replaces all segments whose base offsets it covers.
                if last.name.ends_with("swap") && *base < last.end() {
                    continue;
                }
                if last.end() < *base {
                    // A transaction marker may have been among the missing offsets.
                    self.open_transactions.clear();
                    last.read_time_index_end(folder, files);
                }
            }
            segments.push(self.read_segment(folder, files, *base, name));
        }
        if let Some(last) = segments.last_mut()
            && last.last_indexed >= Some(last.end())
        {
            last.read_time_index_end(folder, files);
        }
        segments
    }

    /// Looks for evidence that compaction caused the gaps between segments, from the offset `from`
    /// on.
    ///
    /// The evidence is a batch that skips offsets (`has_offset_gaps`), which a tail alone may not show.
    /// So the segments around each gap are read, latest first, until such a batch is found.
    pub(crate) fn detect_compaction(
        &mut self,
        folder: &Folder<'_>,
        segments: &mut [Segment],
        from: i64,
    ) {
        // A deep read has already seen every batch.
        let mut rest = if self.is_deep { &mut [] } else { segments };
        while let [.., segment, next] = rest {
            if (from..next.base).contains(&segment.end()) {
                for neighbour in [&mut *segment, &mut *next] {
                    if !neighbour.batches.has_offset_gaps {
                        let found =
                            self.walk(folder, neighbour, SegmentRange::UpToFirstHole, &mut |_| ());
                        neighbour.batches.has_offset_gaps = found.has_offset_gaps;
                    }
                    if neighbour.batches.has_offset_gaps {
                        return;
                    }
                }
            } else if next.batches.has_offset_gaps {
                return;
            }
            rest = rest.split_last_mut().map_or(&mut [], |(_, before)| before);
        }
    }

    fn read_segment(
        &mut self,
        folder: &Folder<'_>,
        files: &PartitionFiles,
        base: i64,
        name: &str,
    ) -> Segment {
        // With a swap, Kafka deletes the indexes of the segment that it replaces
        // (`LogLoader.load`).
        let index_file = |suffix| {
            let plain = || (!name.ends_with("swap")).then(|| segment_file(base, suffix));
            let swapped = files.swap_file(folder, base, suffix);
            swapped.or_else(plain).unwrap_or_default()
        };
        let index = index_file("index");
        self.txn_index = TransactionIndex::read(folder, &index_file("txnindex"), base);
        let mut segment = Segment {
            name: name.into(),
            base,
            has_index: folder.kind(&index).is_some(),
            has_torn_txn_index: self.txn_index.is_torn,
            stops_krabka: self.txn_index.is_refused_by_krabka,
            ..Segment::default()
        };
        // If the offset index is missing, Kafka rebuilds all indexes and checks none.
        if segment.has_index {
            segment.txn_index_check = self.txn_index.check;
        }
        let IndexEntry {
            relative_offset,
            position,
        } = tail_start(folder, &index);
        segment.last_indexed =
            (relative_offset > 0).then(|| base.saturating_add(relative_offset.into()));
        let from = u64::try_from(position).ok();
        segment.last_indexed_position = from;
        let mut is_batch_boundary = from == Some(0);
        let mut visit =
            |batch: &VisitedBatch<'_>| is_batch_boundary |= Some(batch.position) == from;
        let mut batches =
            from.map(|from| self.walk(folder, &mut segment, SegmentRange::Tail(from), &mut visit));
        let mut audit = core::mem::take(&mut self.audit);
        // A small segment was read whole. If the index points to none of its batches, read it again
        // from that position to see what Kafka sees.
        let mut tail = match from {
            Some(from) if !is_batch_boundary && segment.size <= SMALL_SEGMENT_BYTES => {
                Some(self.walk(folder, &mut segment, SegmentRange::From(from), &mut |_| ()))
            }
            _ => batches.clone(),
        };
        // Kafka looks for the batch with the offset of the entry.
        if let Some(tail) = &mut tail {
            tail.end_offset = tail
                .end_offset
                .filter(|end| end.saturating_sub(base) > relative_offset.into());
        }
        let is_tail_valid = tail
            .as_ref()
            .is_some_and(|tail| tail.end_offset.is_some() && tail.damage.is_none());
        let is_suspect = !is_tail_valid
            || segment.has_torn_txn_index
            || segment.txn_index_check == TxnIndexCheck::Recovers;
        let needs_full_read =
            is_suspect || self.needs_recovery && segment.size > SMALL_SEGMENT_BYTES;
        batches.take_if(|_| {
            self.is_deep || from != Some(0) && (needs_full_read || self.spend_budget(segment.size))
        });
        segment.batches = batches.unwrap_or_else(|| {
            let batches =
                self.walk_and_check_indexes(folder, &mut segment, &index, &index_file("timeindex"));
            audit = core::mem::take(&mut self.audit);
            batches
        });
        segment.tail = tail;
        // Damage may have hidden a transaction marker.
        if segment.batches.damage.is_some() {
            audit = Audit::default();
        } else if segment.batches.tail_damage.is_some() {
            audit.open.clear();
        }
        self.open_transactions = audit.open;
        segment.unlisted_abort = audit.unlisted;
        segment
    }

    /// Returns whether to read the rest of a segment. One that does not fit leaves the budget to
    /// smaller ones.
    fn spend_budget(&mut self, size: u64) -> bool {
        if size <= SMALL_SEGMENT_BYTES {
            return false;
        }
        let rest = self.budget.checked_sub(size);
        match rest {
            Some(rest) => self.budget = rest,
            None => self.partly_read_segments = self.partly_read_segments.saturating_add(1),
        }
        rest.is_some()
    }

    /// Reads a range of a segment, and passes each batch to `visit` and to a fresh `self.audit`.
    fn walk(
        &mut self,
        folder: &Folder<'_>,
        segment: &mut Segment,
        range: SegmentRange,
        visit: &mut dyn FnMut(&VisitedBatch<'_>),
    ) -> WalkSummary {
        let path = (self.is_deep || self.needs_recovery).then(|| join(&folder.path, &segment.name));
        let read = folder.with_file(&segment.name, |file| {
            let size = file.size();
            segment.size = size;
            if size == 0 {
                segment.hard_link = file.linked_identity();
            }
            let from = match range {
                SegmentRange::UpToFirstHole => 0,
                SegmentRange::Tail(_) if size <= SMALL_SEGMENT_BYTES => 0,
                SegmentRange::Tail(from) | SegmentRange::From(from) => from,
            };
            self.audit = Audit::default();
            if from == 0 {
                self.audit.open.clone_from(&self.open_transactions);
            }
            let mut visit = |batch: &VisitedBatch<'_>| {
                if let Some(path) = &path {
                    self.output.progress(path, batch.position, size);
                }
                self.audit.add(batch, &self.txn_index);
                visit(batch);
                match range {
                    SegmentRange::UpToFirstHole if batch.has_offset_gaps => ControlFlow::Break(()),
                    _ => ControlFlow::Continue(()),
                }
            };
            walk(file, (segment.base, from), &mut self.buffer, &mut visit)
        });
        read.unwrap_or_default()
    }

    /// Reads all batches, and checks the offset index against them. A deep read checks the time
    /// index too.
    fn walk_and_check_indexes(
        &mut self,
        folder: &Folder<'_>,
        segment: &mut Segment,
        index: &str,
        time_index: &str,
    ) -> WalkSummary {
        let bytes = folder.with_file(index, read_all).unwrap_or_default();
        let entries = bytes
            .as_chunks()
            .0
            .iter()
            .map(|entry| IndexEntry::from_bytes(*entry));
        let mut entries: Vec<IndexEntry> = entries.filter(|entry| entry.position != 0).collect();
        entries.sort_unstable_by_key(|entry| entry.position);
        let base = segment.base;
        let offset = |relative: i32| base.saturating_add(relative.into());
        // The lowest relative offset whose entry points between batch boundaries, or past that
        // offset.
        let mut first_wrong: Option<i32> = None;
        let mut mark_wrong = |relative: i32| {
            first_wrong = Some(first_wrong.map_or(relative, |lowest| lowest.min(relative)));
        };
        let mut entries = entries.into_iter().peekable();
        let batches = self.walk(folder, segment, SegmentRange::From(0), &mut |batch| {
            let position = i64::try_from(batch.position).unwrap_or(i64::MAX);
            while let Some(entry) = entries.next_if(|entry| i64::from(entry.position) <= position) {
                if i64::from(entry.position) != position
                    || offset(entry.relative_offset) < batch.first_offset
                {
                    mark_wrong(entry.relative_offset);
                }
            }
        });
        entries.for_each(|entry| mark_wrong(entry.relative_offset));
        let end = batches.end_offset.unwrap_or(base);
        let times = self
            .is_deep
            .then(|| folder.with_file(time_index, read_all))
            .flatten();
        if first_wrong.is_some_and(|relative| offset(relative) < end) {
            segment.wrong_index = Some("index");
        } else if times.is_some_and(|times| !is_time_index_valid(&times, end.saturating_sub(base)))
        {
            segment.wrong_index = Some("timeindex");
        }
        batches
    }
}

/// Returns the offset index entry at which a segment's tail starts.
fn tail_start(folder: &Folder<'_>, index: &str) -> IndexEntry {
    let entry = match folder.with_file(index, last_entry).flatten() {
        // Kafka preallocates the index of an active segment with zeros.
        Some(IndexEntry::ZERO) => folder.with_file(index, last_used_entry),
        last => last.filter(|entry| entry.relative_offset > 0),
    };
    entry.unwrap_or(IndexEntry::ZERO)
}
