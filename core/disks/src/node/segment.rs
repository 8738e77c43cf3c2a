//! The segments of a topic's partition, and their indexes.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::{ControlFlow, RangeInclusive};

use krabka_format_formatter::filesystem::{Identity, join};
use krabka_format_formatter::records::kafka::log::{Visited, Walk, walk};

use super::folder::{Folder, whole};
use super::indexes::{
    IndexEntry, index_entry, last_entry, last_used_entry, time_entries, times_fit,
};
use super::partition::{PartitionFiles, segment_file};
use super::transactions::{Audit, Check, Open, TransactionIndex};
use crate::metadata_log::Output;

/// The size up to which a whole segment costs a disk no more than its tail.
const SHORT_BYTES: u64 = 16 << 10;

/// A segment, as far as it was read.
#[derive(Debug, Default)]
pub(crate) struct Segment {
    pub(crate) name: String,
    pub(crate) base: i64,
    pub(crate) size: u64,
    /// The identity of an empty file with several names.
    pub(crate) linked: Option<Identity>,
    /// False if Kafka has to read the whole segment, to build its index.
    pub(crate) has_index: bool,
    /// What Kafka finds from the last entry of the index on (`LogSegment.readNextOffset`). `None`
    /// if that entry has a negative position.
    pub(crate) by_index: Option<Walk>,
    /// The batches that were read: from that entry on if it fits, and else all.
    pub(crate) batches: Walk,
    /// The suffix of an index that does not fit the segment.
    pub(crate) wrong_index: Option<&'static str>,
    /// The offset in the last entry of the index.
    pub(crate) last_indexed: Option<i64>,
    /// The same for the time index. It is read only if the segment may have lost its end.
    pub(crate) last_timed: Option<i64>,
    /// What Kafka does with the index of aborted transactions.
    pub(crate) aborts: Check,
    /// True if that index ends inside an entry.
    pub(crate) has_torn_aborts: bool,
    /// The offsets of an aborted transaction that this index lacks.
    pub(crate) unlisted_abort: Option<RangeInclusive<i64>>,
}

impl Segment {
    /// Returns the offset after the last whole batch.
    pub(crate) fn end(&self) -> i64 {
        self.batches.end.unwrap_or(self.base)
    }

    /// Returns whether an offset fits into the indexes, which store its distance from the first one.
    pub(crate) fn can_hold(&self, offset: i64) -> bool {
        i32::try_from(offset.saturating_sub(self.base)).is_ok_and(|distance| distance >= 0)
    }

    /// The cleaner writes a time index for each swap. Without one, the old index shows what the
    /// swap replaces.
    fn read_last_time(&mut self, folder: &Folder<'_>, files: &PartitionFiles) {
        let name = files.swapped(folder, self.base, "timeindex");
        let name = name.unwrap_or_else(|| segment_file(self.base, "timeindex"));
        let bytes = folder.with(&name, whole).unwrap_or_default();
        let last = time_entries(&bytes).last();
        self.last_timed = last.map(|entry| self.base.saturating_add(entry.relative));
    }
}

/// A reader of segments.
pub(crate) struct SegmentReader<'a> {
    /// True if every batch and index is read, and not only the tails.
    is_deep: bool,
    /// The offset from which on every batch is read, as Kafka does after a kill. A power cut can leave
    /// a hole before a sound tail.
    pub(crate) recovery_point: Option<i64>,
    /// True if the present segment lies after that offset.
    is_recovered: bool,
    pub(crate) output: &'a mut dyn Output,
    buffer: Vec<u8>,
    /// The transaction index of the present segment.
    aborted: TransactionIndex,
    /// The transactions that are open where that segment begins, as far as they were seen.
    pub(super) open: Open,
    /// The result of the latest walk through it.
    audit: Audit,
}

/// The part of a segment to read, by its first position.
#[derive(Clone, Copy)]
enum SegmentRange {
    From(u64),
    /// The same, but a short segment is read whole.
    Tail(u64),
    /// The batches up to the first that leaves out offsets.
    UpToAHole,
}

impl<'a> SegmentReader<'a> {
    pub(crate) fn new(is_deep: bool, output: &'a mut dyn Output) -> Self {
        Self {
            is_deep,
            recovery_point: None,
            is_recovered: false,
            output,
            buffer: Vec::new(),
            aborted: TransactionIndex::default(),
            open: Open::new(),
            audit: Audit::default(),
        }
    }

    /// Reads the segments that Kafka loads.
    pub(crate) fn read(&mut self, folder: &Folder<'_>, files: &PartitionFiles) -> Vec<Segment> {
        let mut segments: Vec<Segment> = Vec::new();
        self.open.clear();
        let mut next_bases = files.segments.keys().skip(1);
        for (base, name) in &files.segments {
            let next = next_bases.next();
            self.is_recovered =
                (self.recovery_point).is_some_and(|from| next.is_none_or(|next| *next > from));
            if let Some(last) = segments.last_mut() {
                if last.name.ends_with("swap") && *base < last.end() {
                    continue;
                }
                if last.end() < *base {
                    // A marker may have been among the missing offsets.
                    self.open.clear();
                    last.read_last_time(folder, files);
                }
            }
            segments.push(self.segment(folder, files, *base, name));
        }
        if let Some(last) = segments.last_mut()
            && last.last_indexed >= Some(last.end())
        {
            last.read_last_time(folder, files);
        }
        segments
    }

    /// Reads the neighbours of each gap from the offset `from` on, until batches show that compaction
    /// has passed it. The tails alone may not show that.
    pub(crate) fn look_for_holes(
        &mut self,
        folder: &Folder<'_>,
        segments: &mut [Segment],
        from: i64,
    ) {
        let mut rest = if self.is_deep { &mut [] } else { segments };
        while let [.., segment, next] = rest {
            if (from..next.base).contains(&segment.end()) {
                for neighbour in [&mut *segment, &mut *next] {
                    if !neighbour.batches.has_holes {
                        let found =
                            self.walk(folder, neighbour, SegmentRange::UpToAHole, &mut |_| ());
                        neighbour.batches.has_holes = found.has_holes;
                    }
                    if neighbour.batches.has_holes {
                        return;
                    }
                }
            } else if next.batches.has_holes {
                return;
            }
            rest = rest.split_last_mut().map_or(&mut [], |(_, before)| before);
        }
    }

    fn segment(
        &mut self,
        folder: &Folder<'_>,
        files: &PartitionFiles,
        base: i64,
        name: &str,
    ) -> Segment {
        // With a swap, Kafka deletes the indexes of the segment that it replaces (`LogLoader.load`).
        let index_file = |suffix| {
            let plain = || (!name.ends_with("swap")).then(|| segment_file(base, suffix));
            let swapped = files.swapped(folder, base, suffix);
            swapped.or_else(plain).unwrap_or_default()
        };
        let index = index_file("index");
        self.aborted = TransactionIndex::read(folder, &index_file("txnindex"), base);
        let mut segment = Segment {
            name: name.into(),
            base,
            has_index: folder.kind(&index).is_some(),
            has_torn_aborts: self.aborted.is_torn,
            ..Segment::default()
        };
        // Without the index of the offsets, Kafka builds all indexes anew, and checks none.
        if segment.has_index {
            segment.aborts = self.aborted.check;
        }
        let last = folder.with(&index, last_entry).flatten();
        let (relative, position) = last.filter(|(relative, _)| *relative > 0).unwrap_or((0, 0));
        // A node gives the index of an active segment its full size at once, in zeros.
        let (relative, position) = match last {
            Some((0, 0)) => folder.with(&index, last_used_entry).unwrap_or((0, 0)),
            _ => (relative, position),
        };
        segment.last_indexed = (relative > 0).then(|| base.saturating_add(relative.into()));
        let from = u64::try_from(position).ok();
        let mut is_reached = from == Some(0);
        let mut visit = |batch: &Visited<'_>| is_reached |= Some(batch.position) == from;
        let mut batches =
            from.map(|from| self.walk(folder, &mut segment, SegmentRange::Tail(from), &mut visit));
        let mut audit = core::mem::take(&mut self.audit);
        let mut tail = match from {
            Some(from) if !is_reached && segment.size <= SHORT_BYTES => {
                Some(self.walk(folder, &mut segment, SegmentRange::From(from), &mut |_| ()))
            }
            _ => batches.clone(),
        };
        // Kafka looks for the batch with the offset of the entry.
        if let Some(tail) = &mut tail {
            tail.end = tail
                .end
                .filter(|end| end.saturating_sub(base) > relative.into());
        }
        let fits = tail
            .as_ref()
            .is_some_and(|tail| tail.end.is_some() && tail.damage.is_none());
        let is_doubted = !fits || segment.has_torn_aborts || segment.aborts == Check::Recovers;
        let needs_all = is_doubted || self.is_recovered && segment.size > SHORT_BYTES;
        batches.take_if(|_| self.is_deep || needs_all && from != Some(0));
        segment.batches = batches.unwrap_or_else(|| {
            let batches = self.whole(folder, &mut segment, [&index, &index_file("timeindex")]);
            audit = core::mem::take(&mut self.audit);
            batches
        });
        segment.by_index = tail;
        // Damage may have hidden a marker.
        if segment.batches.damage.is_some() {
            audit = Audit::default();
        } else if segment.batches.rest.is_some() {
            audit.open.clear();
        }
        (self.open, segment.unlisted_abort) = (audit.open, audit.unlisted);
        segment
    }

    fn walk(
        &mut self,
        folder: &Folder<'_>,
        segment: &mut Segment,
        part: SegmentRange,
        visit: &mut dyn FnMut(&Visited<'_>),
    ) -> Walk {
        let path = self.is_deep.then(|| join(&folder.path, &segment.name));
        let read = folder.with(&segment.name, |file| {
            let size = file.size();
            segment.size = size;
            if size == 0 {
                segment.linked = file.linked_identity();
            }
            let from = match part {
                SegmentRange::UpToAHole => 0,
                SegmentRange::Tail(_) if size <= SHORT_BYTES => 0,
                SegmentRange::Tail(from) | SegmentRange::From(from) => from,
            };
            self.audit = Audit::default();
            if from == 0 {
                self.audit.open.clone_from(&self.open);
            }
            let mut visit = |batch: &Visited<'_>| {
                if let Some(path) = &path {
                    self.output.progress(path, batch.position, size);
                }
                self.audit.add(batch, &self.aborted);
                visit(batch);
                match part {
                    SegmentRange::UpToAHole if batch.has_holes => ControlFlow::Break(()),
                    _ => ControlFlow::Continue(()),
                }
            };
            walk(file, (segment.base, from), &mut self.buffer, &mut visit)
        });
        read.unwrap_or_default()
    }

    /// Reads all batches, and compares the indexes of the offsets and of the times with them.
    fn whole(&mut self, folder: &Folder<'_>, segment: &mut Segment, names: [&str; 2]) -> Walk {
        let [index, times] = names;
        let bytes = folder.with(index, whole).unwrap_or_default();
        let entries = bytes.as_chunks().0.iter().map(|entry| index_entry(*entry));
        let mut entries: Vec<IndexEntry> = entries.filter(|(_, at)| *at != 0).collect();
        entries.sort_unstable_by_key(|(_, position)| *position);
        let base = segment.base;
        let offset = |relative: i32| base.saturating_add(relative.into());
        // The lowest offset whose entry leads into a batch, or behind that offset.
        let mut wrong: Option<i32> = None;
        let mut note =
            |relative: i32| wrong = Some(wrong.map_or(relative, |lowest| lowest.min(relative)));
        let mut entries = entries.into_iter().peekable();
        let batches = self.walk(folder, segment, SegmentRange::From(0), &mut |batch| {
            let position = i64::try_from(batch.position).unwrap_or(i64::MAX);
            while let Some((relative, at)) = entries.next_if(|(_, at)| i64::from(*at) <= position) {
                if i64::from(at) != position || offset(relative) < batch.first {
                    note(relative);
                }
            }
        });
        entries.for_each(|(relative, _)| note(relative));
        let end = batches.end.unwrap_or(base);
        let times = self.is_deep.then(|| folder.with(times, whole)).flatten();
        if wrong.is_some_and(|relative| offset(relative) < end) {
            segment.wrong_index = Some("index");
        } else if times.is_some_and(|times| !times_fit(&times, end.saturating_sub(base))) {
            segment.wrong_index = Some("timeindex");
        }
        batches
    }
}
