//! The segments of a topic's partition, and their indexes.

use alloc::string::String;
use alloc::vec::Vec;

use super::folder::{Folder, whole};
use super::partition::{PartitionFiles, segment_file};
use crate::filesystem::{Fault, ReadFile, fill, join};
use crate::log::Output;
use crate::records::kafka::log::{Walk, to_u64, walk};

/// The size of an entry of a transaction index (`AbortedTxn`).
const ABORTED_BYTES: usize = 34;

/// The size up to which a whole segment costs a disk no more than its tail.
const SHORT_BYTES: u64 = 16 << 10;

/// A segment, as far as it was read.
#[derive(Debug, Default)]
pub(crate) struct Segment {
    pub(crate) name: String,
    pub(crate) base: i64,
    pub(crate) size: u64,
    /// False if Kafka has to read the whole segment, to build its index.
    pub(crate) has_index: bool,
    /// What Kafka finds from the last entry of the index on (`LogSegment.readNextOffset`). `None`
    /// if that entry has a negative position.
    pub(crate) by_index: Option<Walk>,
    /// The batches that were read: from that entry on if it fits, and else all.
    pub(crate) batches: Walk,
    /// The suffix of an index that does not fit the segment.
    pub(crate) wrong_index: Option<&'static str>,
}

impl Segment {
    /// Returns the offset after the last whole batch.
    pub(crate) fn end(&self) -> i64 {
        self.batches.end.unwrap_or(self.base)
    }
}

/// A reader of segments.
pub(crate) struct SegmentReader<'a> {
    /// True if every batch and index is read, and not only the tails.
    is_deep: bool,
    pub(crate) output: &'a mut dyn Output,
    buffer: Vec<u8>,
}

/// The part of a segment to read, by its first position.
#[derive(Clone, Copy)]
enum Part {
    From(u64),
    /// The same, but a short segment is read whole.
    Tail(u64),
}

/// An entry of an offset index: an offset relative to the segment, and a position before it.
type IndexEntry = (i32, i32);

impl<'a> SegmentReader<'a> {
    pub(crate) fn new(is_deep: bool, output: &'a mut dyn Output) -> Self {
        Self {
            is_deep,
            output,
            buffer: Vec::new(),
        }
    }

    /// Reads the segments that Kafka loads.
    pub(crate) fn read(&mut self, folder: &Folder<'_>, files: &PartitionFiles) -> Vec<Segment> {
        let mut segments: Vec<Segment> = Vec::new();
        for (base, name) in &files.segments {
            let replaces = |last: &Segment| last.name.ends_with("swap") && *base < last.end();
            if !segments.last().is_some_and(replaces) {
                segments.push(self.segment(folder, *base, name));
            }
        }
        segments
    }

    fn segment(&mut self, folder: &Folder<'_>, base: i64, name: &str) -> Segment {
        let index = segment_file(
            base,
            if name.ends_with("swap") {
                "index.swap"
            } else {
                "index"
            },
        );
        let mut segment = Segment {
            name: name.into(),
            base,
            has_index: folder.kind(&index).is_some(),
            ..Segment::default()
        };
        let last = folder.with(&index, last_entry).flatten();
        let (relative, position) = last.filter(|(relative, _)| *relative > 0).unwrap_or((0, 0));
        // A node gives the index of an active segment its full size at once, in zeros.
        let (relative, position) = match last {
            Some((0, 0)) => folder.with(&index, last_used_entry).unwrap_or((0, 0)),
            _ => (relative, position),
        };
        let from = u64::try_from(position).ok();
        let mut is_reached = from == Some(0);
        let mut visit = |position, _| is_reached |= Some(position) == from;
        let mut batches =
            from.map(|from| self.walk(folder, &mut segment, Part::Tail(from), &mut visit));
        let mut tail = match from {
            Some(from) if !is_reached && segment.size <= SHORT_BYTES => {
                Some(self.walk(folder, &mut segment, Part::From(from), &mut |_, _| ()))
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
        batches.take_if(|_| self.is_deep || !fits && from != Some(0));
        segment.batches = batches.unwrap_or_else(|| self.whole(folder, &mut segment, &index));
        segment.by_index = tail;
        if has_later_transactions(folder, base, &mut self.buffer) {
            segment.wrong_index = Some("txnindex");
        }
        segment
    }

    fn walk(
        &mut self,
        folder: &Folder<'_>,
        segment: &mut Segment,
        part: Part,
        visit: &mut dyn FnMut(u64, i64),
    ) -> Walk {
        let path = self.is_deep.then(|| join(&folder.path, &segment.name));
        let read = folder.with(&segment.name, |file| {
            let size = file.size();
            segment.size = size;
            let from = match part {
                Part::Tail(_) if size <= SHORT_BYTES => 0,
                Part::Tail(from) | Part::From(from) => from,
            };
            let mut visit = |position, offset| {
                if let Some(path) = &path {
                    self.output.progress(path, position, size);
                }
                visit(position, offset);
            };
            walk(file, (segment.base, from), &mut self.buffer, &mut visit)
        });
        read.unwrap_or_default()
    }

    /// Reads all batches, and compares the indexes with them.
    fn whole(&mut self, folder: &Folder<'_>, segment: &mut Segment, index: &str) -> Walk {
        let bytes = folder.with(index, whole).unwrap_or_default();
        let entries = bytes.as_chunks().0.iter().map(|entry| index_entry(*entry));
        let mut entries: Vec<IndexEntry> = entries.filter(|(_, at)| *at != 0).collect();
        entries.sort_unstable_by_key(|(_, position)| *position);
        let base = segment.base;
        let offset = |relative: i32| base.saturating_add(relative.into());
        // The lowest offset whose entry leads into a batch, or behind that offset.
        let mut wrong: Option<i32> = None;
        let mut note =
            |relative: i32| wrong = Some(wrong.map_or(relative, |one| one.min(relative)));
        let mut entries = entries.into_iter().peekable();
        let batches = self.walk(folder, segment, Part::From(0), &mut |position, first| {
            let position = i64::try_from(position).unwrap_or(i64::MAX);
            while let Some((relative, at)) = entries.next_if(|(_, at)| i64::from(*at) <= position) {
                if i64::from(at) != position || offset(relative) < first {
                    note(relative);
                }
            }
        });
        entries.for_each(|(relative, _)| note(relative));
        let end = batches.end.unwrap_or(base);
        let times = segment_file(base, "timeindex");
        let times = self.is_deep.then(|| folder.with(&times, whole)).flatten();
        if wrong.is_some_and(|relative| offset(relative) < end) {
            segment.wrong_index = Some("index");
        } else if times.is_some_and(|times| !times_fit(&times, end.saturating_sub(base))) {
            segment.wrong_index = Some("timeindex");
        }
        batches
    }
}

fn index_entry(entry: [u8; 8]) -> IndexEntry {
    let number = |half: Option<&[u8; 4]>| half.copied().map_or(0, i32::from_be_bytes);
    (number(entry.first_chunk()), number(entry.last_chunk()))
}

fn last_entry(file: &mut dyn ReadFile) -> Result<Option<IndexEntry>, Fault> {
    let Some(before) = (file.size() / 8).checked_sub(1) else {
        return Ok(None);
    };
    file.skip(before.saturating_mul(8))?;
    let mut entry = [0; 8];
    fill(file, &mut entry)?;
    Ok(Some(index_entry(entry)))
}

/// Returns the entry before the first one of zeros.
fn last_used_entry(file: &mut dyn ReadFile) -> Result<IndexEntry, Fault> {
    let (mut last, mut part) = ((0, 0), [0; 4096]);
    loop {
        let length = fill(file, &mut part)?;
        for entry in part.get(..length).unwrap_or_default().as_chunks().0 {
            match index_entry(*entry) {
                entry @ (1.., 1..) => last = entry,
                _ => return Ok(last),
            }
        }
        if length < part.len() {
            return Ok(last);
        }
    }
}

/// Returns whether the times of a time index rise, and its offsets are below `offsets`.
fn times_fit(bytes: &[u8], offsets: i64) -> bool {
    let entries = bytes.as_chunks::<12>().0.iter();
    let mut used = entries.take_while(|entry| **entry != [0; 12]);
    let mut before = i64::MIN;
    used.all(|[time @ .., a, b, c, d]| {
        let (time, offset) = (
            i64::from_be_bytes(*time),
            i32::from_be_bytes([*a, *b, *c, *d]),
        );
        core::mem::replace(&mut before, time) <= time && (0..offsets).contains(&offset.into())
    })
}

/// Returns whether an entry of a transaction index has a version that Kafka does not know. Without
/// the index of the offsets, Kafka builds this index anew.
pub(super) fn has_later_transactions(folder: &Folder<'_>, base: i64, buffer: &mut Vec<u8>) -> bool {
    let is_later = |file: &mut dyn ReadFile| has_later_version(file, buffer);
    folder.with(&segment_file(base, "txnindex"), is_later) == Some(true)
        && folder.kind(&segment_file(base, "index")).is_some()
}

fn has_later_version(file: &mut dyn ReadFile, buffer: &mut Vec<u8>) -> Result<bool, Fault> {
    const PART_BYTES: usize = 1024 * ABORTED_BYTES;
    buffer.resize(buffer.len().max(PART_BYTES), 0);
    let part = buffer.get_mut(..PART_BYTES).unwrap_or_default();
    let mut left = file.size();
    while left >= to_u64(ABORTED_BYTES) {
        let length = fill(file, part)?;
        let entries = part.get(..length).unwrap_or_default();
        let mut entries = entries.as_chunks::<ABORTED_BYTES>().0.iter();
        if entries.any(|[high, low, ..]| i16::from_be_bytes([*high, *low]) > 0) {
            return Ok(true);
        }
        left = left.saturating_sub(to_u64(PART_BYTES));
    }
    Ok(false)
}
