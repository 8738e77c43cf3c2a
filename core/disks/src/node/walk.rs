//! Steps through a segment as a Kafka node does (`FileLogInputStream`), to show where it would
//! stop.
//!
//! Unlike the formatter's `log::read`, a walk trusts each length field, and decodes no records
//! except transaction markers. A batch is *complete* if all its bytes are in the file. It is
//! *valid* if its checksum, magic and offsets are also correct.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use krabka_format_formatter::filesystem::{Fault, ReadFile};
use krabka_format_formatter::internal::records::kafka::batch::{
    BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH,
};
use krabka_format_formatter::internal::records::kafka::control;
use krabka_format_formatter::internal::records::kafka::log::{
    BatchPrefix, LENGTH_TO_MAGIC, LogDamage, Records, to_u64,
};
use krabka_format_formatter::internal::records::{CRC_32, crc32c_append};

/// The size of one read, chosen to fit into the CPU cache.
const CHUNK_BYTES: usize = 256 << 10;

/// Each buffer has one spare cache line, for [`BufferedFile::aligned_start`].
const CACHE_LINE_BYTES: usize = 64;

/// The bytes that the checksum of a legacy message (before Kafka 0.11) does not cover. They end
/// with the checksum itself.
const LEGACY_UNCHECKED_LENGTH: usize = 16;

/// A summary of the batches that [`walk`] has visited.
#[derive(Debug, Clone, Default)]
pub(crate) struct WalkSummary {
    /// The offset after the last complete batch.
    pub(crate) end_offset: Option<i64>,
    /// The leader epoch of the last valid batch.
    pub(crate) epoch: Option<i32>,
    /// The leader epoch of the last batch before the first damaged one.
    pub(crate) epoch_before_damage: Option<i32>,
    /// The reason why bytes remain after the last complete batch.
    pub(crate) tail_damage: Option<LogDamage>,
    /// The number of those bytes.
    pub(crate) tail_bytes: u64,
    /// The expected offset and the damage of the first batch that is complete but invalid.
    pub(crate) damage: Option<(i64, LogDamage)>,
    /// True if valid batches skip offsets or show other signs of compaction.
    pub(crate) has_offset_gaps: bool,
    /// The expected offset of the last batch, if that batch begins at a higher one. Batches after
    /// the first damaged one do not count.
    pub(crate) last_gap_start: Option<i64>,
    /// The leader epoch of the first valid batch.
    pub(crate) first_epoch: Option<i32>,
    /// True if a batch has a lower epoch than the one before it.
    pub(crate) has_falling_epoch: bool,
}

/// A complete batch that a walk has stepped over.
#[derive(derive_more::Debug)]
#[debug("Visited {{ .. }}")]
pub(crate) struct VisitedBatch<'a> {
    pub(crate) position: u64,
    /// The offset of the first record. For a legacy message, this is the expected offset.
    pub(crate) first_offset: i64,
    /// The header, unless the batch is damaged or has an old format.
    pub(crate) header: Option<&'a BatchHeader>,
    /// True if the batch is the marker of an aborted transaction.
    pub(crate) is_abort_marker: bool,
    /// True if this batch or an earlier one shows signs of compaction.
    pub(crate) has_offset_gaps: bool,
}

impl WalkSummary {
    /// Notes that the last `bytes` are no complete batch.
    fn end_with(&mut self, damage: LogDamage, bytes: u64) {
        self.tail_damage = Some(damage);
        self.tail_bytes = bytes;
    }

    /// Updates the epochs after a batch. `valid_header` is `None` for a damaged or legacy batch.
    fn track_epoch(&mut self, valid_header: Option<&BatchHeader>) {
        if let Some(header) = valid_header {
            let epoch = Some(header.partition_leader_epoch);
            self.has_falling_epoch |= epoch < self.epoch;
            self.first_epoch = self.first_epoch.or(epoch);
            self.epoch = epoch;
        }
        if self.damage.is_none() {
            self.epoch_before_damage = self.epoch;
        }
    }

    /// Returns whether Kafka throws an exception where the walk ended. It does so for an invalid
    /// length, but treats a truncated batch as the end of the file.
    pub(crate) const fn makes_kafka_throw(&self) -> bool {
        matches!(self.tail_damage, Some(LogDamage::Length(_)))
    }
}

/// Walks from the byte position `from` to the size that the file had when it was opened.
///
/// `base_offset` is the offset in the segment's name. `visit` receives each complete batch, and can
/// stop the walk.
pub(crate) fn walk(
    file: &mut dyn ReadFile,
    (base_offset, from): (i64, u64),
    buffer: &mut Vec<u8>,
    visit: &mut dyn FnMut(&VisitedBatch<'_>) -> ControlFlow<()>,
) -> Result<WalkSummary, Fault> {
    let size = file.size();
    buffer.resize(CHUNK_BYTES + CACHE_LINE_BYTES, 0);
    if (1..size).contains(&from) {
        file.skip(from)?;
    }
    let mut bytes = BufferedFile {
        unread: size.saturating_sub(from),
        file,
        buffer,
        buffered: 0..0,
    };
    let mut walk = WalkSummary::default();
    let mut position = from;
    while position < size {
        let left = size.saturating_sub(position);
        let front = bytes.peek(HEADER_LENGTH)?;
        let header = BatchHeader::read(front).ok();
        let prefix = BatchPrefix::read(front).ok();
        let Some(prefix) = prefix.filter(|_| left > to_u64(LENGTH_TO_MAGIC)) else {
            walk.end_with(LogDamage::Trailing(left), left);
            break;
        };
        let Some(length) = prefix.size().filter(|length| *length <= left) else {
            let torn = prefix.size().map(|size| LogDamage::Torn { size, left });
            walk.end_with(torn.unwrap_or(LogDamage::Length(prefix.length)), left);
            break;
        };
        // The offset of the first record is inside the compressed value, so a gap cannot be seen.
        let hides_first_offset = is_compressed_legacy_message(&prefix, front);
        let header = header.filter(|header| header.magic >= MAGIC && header.size().is_some());
        let aborts = match &header {
            Some(header) if header.attributes.is_control() => bytes.is_abort_marker(header)?,
            _ => false,
        };
        let checksums = bytes.consume_batch(length, header.as_ref())?;
        let first = prefix.base_offset;
        let expected = walk.end_offset.unwrap_or(base_offset);
        // A legacy message stores the offset of its last record.
        let last = header.as_ref().map_or(first, BatchHeader::last_offset);
        let damage = find_damage(
            &prefix,
            checksums,
            expected,
            last.saturating_sub(base_offset),
        );
        let is_valid = damage.is_none();
        walk.track_epoch(header.as_ref().filter(|_| is_valid));
        if walk.damage.is_none() {
            walk.damage = damage.map(|damage| (expected, damage));
            // A walk that starts mid-file does not know which offset to expect first.
            let knows_expected = walk.end_offset.is_some() || from == 0;
            let skips_offsets = first > expected && knows_expected && !hides_first_offset;
            walk.last_gap_start = (skips_offsets && header.is_some()).then_some(expected);
            let is_compacted = header.as_ref().is_some_and(|header| {
                header.count <= header.last_offset_delta || header.attributes.has_delete_horizon()
            });
            walk.has_offset_gaps |= is_valid && (skips_offsets || is_compacted);
        }
        walk.end_offset = Some(last.saturating_add(1));
        let visited = VisitedBatch {
            position,
            first_offset: if header.is_some() { first } else { expected },
            header: header.as_ref().filter(|_| is_valid),
            is_abort_marker: aborts,
            has_offset_gaps: walk.has_offset_gaps,
        };
        if visit(&visited).is_break() {
            break;
        }
        position = position.saturating_add(length);
    }
    Ok(walk)
}

/// In a legacy message, the attributes follow the magic, and their low three bits name the codec.
fn is_compressed_legacy_message(prefix: &BatchPrefix, bytes: &[u8]) -> bool {
    let attributes = bytes.get(LENGTH_TO_MAGIC);
    prefix.magic < MAGIC && attributes.is_some_and(|attributes| attributes & 0b111 != 0)
}

#[derive(Clone, Copy)]
struct Checksums {
    stored: u32,
    computed: u32,
}

/// Checks a complete batch. Its last offset, relative to the segment's base, must fit into 32 bits.
fn find_damage(
    prefix: &BatchPrefix,
    Checksums { stored, computed }: Checksums,
    expected_offset: i64,
    relative_last_offset: i64,
) -> Option<LogDamage> {
    if stored != computed {
        return Some(LogDamage::Checksum { stored, computed });
    }
    if prefix.magic > MAGIC {
        return Some(LogDamage::UnknownMagic(prefix.magic));
    }
    let is_in_range =
        prefix.base_offset >= expected_offset && i32::try_from(relative_last_offset).is_ok();
    (!is_in_range).then_some(LogDamage::Offset {
        expected: expected_offset,
        found: prefix.base_offset,
    })
}

/// Returns whether the bytes begin with a complete legacy message whose checksum matches.
pub(crate) fn is_legacy_message(bytes: &[u8]) -> bool {
    let size = BatchPrefix::read(bytes)
        .ok()
        .and_then(|prefix| prefix.size());
    let message = size.and_then(|size| bytes.get(..usize::try_from(size).ok()?));
    let parts = message.and_then(|message| message.split_at_checked(LEGACY_UNCHECKED_LENGTH));
    parts.is_some_and(|(front, checked)| front.ends_with(&CRC_32.checksum(checked).to_be_bytes()))
}

/// A cursor over the batch headers of a file, with which several files can be read in step.
#[derive(derive_more::Debug)]
#[debug("Steps {{ .. }}")]
pub(crate) struct HeaderCursor {
    file: Box<dyn ReadFile>,
    buffer: Vec<u8>,
    buffered: core::ops::Range<usize>,
    unread: u64,
}

impl HeaderCursor {
    /// Creates a cursor at the start of a file.
    pub(crate) fn new(file: Box<dyn ReadFile>) -> Self {
        let unread = file.size();
        let file_size = usize::try_from(unread).unwrap_or(CHUNK_BYTES);
        let capacity = file_size.clamp(HEADER_LENGTH, CHUNK_BYTES);
        Self {
            file,
            buffer: alloc::vec![0; capacity.saturating_add(CACHE_LINE_BYTES)],
            buffered: 0..0,
            unread,
        }
    }

    /// Steps over the next batch, if it is complete, and returns its header. Ignores checksums.
    pub(crate) fn next_header(&mut self) -> Result<Option<BatchHeader>, Fault> {
        let mut bytes = BufferedFile {
            file: self.file.as_mut(),
            buffer: &mut self.buffer,
            buffered: self.buffered.clone(),
            unread: self.unread,
        };
        let left = bytes.unread.saturating_add(to_u64(bytes.buffered.len()));
        let header = BatchHeader::read(bytes.peek(HEADER_LENGTH)?).ok();
        let size = header.as_ref().and_then(BatchHeader::size);
        let Some((header, size)) = header.zip(size.filter(|size| to_u64(*size) <= left)) else {
            return Ok(None);
        };
        bytes.consume(to_u64(size), |_| ())?;
        self.buffered = bytes.buffered;
        self.unread = bytes.unread;
        Ok(Some(header))
    }
}

/// A buffered reader. It borrows its buffer, so that one allocation serves the short tails of a
/// node's many segments.
struct BufferedFile<'a> {
    file: &'a mut dyn ReadFile,
    buffer: &'a mut [u8],
    /// The range of `buffer` that has been read but not consumed.
    buffered: core::ops::Range<usize>,
    /// The number of bytes that are still to be read from the file.
    unread: u64,
}

impl BufferedFile<'_> {
    /// Returns the buffered bytes: at least `min_length`, unless the file ends first.
    fn peek(&mut self, min_length: usize) -> Result<&[u8], Fault> {
        while self.buffered.len() < min_length && self.unread > 0 {
            let aligned_start = self.aligned_start();
            self.buffer
                .copy_within(self.buffered.clone(), aligned_start);
            let filled = aligned_start.saturating_add(self.buffered.len());
            let end =
                (self.buffer.len().saturating_sub(CACHE_LINE_BYTES)).saturating_add(aligned_start);
            let free = self.buffer.get_mut(filled..end).unwrap_or_default();
            let max_length = usize::try_from(self.unread).unwrap_or(usize::MAX);
            let (free, _) = free.split_at_mut(max_length.min(free.len()));
            let read = self.file.read(free)?;
            self.buffered = aligned_start..filled.saturating_add(read);
            self.unread = match read {
                0 => 0,
                _ => self.unread.saturating_sub(to_u64(read)),
            };
        }
        Ok(self.buffer.get(self.buffered.clone()).unwrap_or_default())
    }

    /// Returns the buffer index that gives the buffered bytes the same cache line alignment as
    /// their file position. On AMD Zen 3, a read that is misaligned by 1 to 31 bytes takes four
    /// times as long.
    fn aligned_start(&self) -> usize {
        let read_to = self.file.size().wrapping_sub(self.unread);
        let position = read_to.wrapping_sub(to_u64(self.buffered.len()));
        let distance = position.wrapping_sub(to_u64(self.buffer.as_ptr().addr()));
        usize::try_from(distance.rem_euclid(to_u64(CACHE_LINE_BYTES))).unwrap_or_default()
    }

    /// Returns whether the next batch, a control batch, is the marker of an aborted transaction.
    fn is_abort_marker(&mut self, header: &BatchHeader) -> Result<bool, Fault> {
        let size = header.size().unwrap_or_default();
        let buffered = self.peek(size.min(CHUNK_BYTES))?;
        let bytes = buffered.get(HEADER_LENGTH..size).unwrap_or_default();
        Ok(Records::plain(header, bytes).is_ok_and(|mut records| {
            let record = records.next().ok().flatten();
            record.is_some_and(|record| control::type_code(record.key) == Ok(control::ABORT))
        }))
    }

    /// Consumes `length` bytes, and passes them to `on_chunk` piece by piece.
    fn consume(&mut self, mut length: u64, mut on_chunk: impl FnMut(&[u8])) -> Result<(), Fault> {
        while length > 0 {
            let buffered = self.peek(1)?;
            let part = usize::try_from(length)
                .map_or(buffered.len(), |max_length| max_length.min(buffered.len()));
            if part == 0 {
                break;
            }
            on_chunk(buffered.get(..part).unwrap_or_default());
            self.buffered.start = self.buffered.start.saturating_add(part);
            length = length.saturating_sub(to_u64(part));
        }
        Ok(())
    }

    /// Consumes a batch, and returns its checksums. Without a header, it is read as a legacy
    /// message.
    fn consume_batch(
        &mut self,
        size: u64,
        header: Option<&BatchHeader>,
    ) -> Result<Checksums, Fault> {
        if let Some(header) = header {
            let unchecked = to_u64(UNCHECKED_LENGTH);
            let mut computed = 0;
            self.consume(unchecked, |_| ())?;
            let append = |part: &[u8]| computed = crc32c_append(computed, part);
            self.consume(size.saturating_sub(unchecked), append)?;
            return Ok(Checksums {
                stored: header.checksum,
                computed,
            });
        }
        let front = self
            .peek(LEGACY_UNCHECKED_LENGTH)?
            .get(..LEGACY_UNCHECKED_LENGTH);
        let stored = front.and_then(<[u8]>::last_chunk).copied();
        let unchecked = to_u64(LEGACY_UNCHECKED_LENGTH);
        let mut digest = CRC_32.digest();
        self.consume(unchecked, |_| ())?;
        self.consume(size.saturating_sub(unchecked), |part| digest.update(part))?;
        Ok(Checksums {
            stored: stored.map_or(0, u32::from_be_bytes),
            computed: digest.finalize(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Walks a segment with the base offset 0, whose only message has magic 0 and the offset 9.
    fn has_gaps(codec: u8) -> bool {
        let checked = [&[0, codec][..], &[0xff; 8]].concat();
        let message = [
            &9_i64.to_be_bytes()[..],
            &14_i32.to_be_bytes(),
            &CRC_32.checksum(&checked).to_be_bytes(),
            &checked,
        ]
        .concat();
        let summary = walk(
            &mut message.as_slice(),
            (0, 0),
            &mut Vec::new(),
            &mut |_| ControlFlow::Continue(()),
        )
        .unwrap();
        assert!(summary.damage.is_none());
        assert_eq!(summary.end_offset, Some(10));
        summary.has_offset_gaps
    }

    /// By KIP-31, a compressed message has the offset of its last inner message.
    #[test]
    fn a_compressed_legacy_message_is_no_sign_of_compaction() {
        assert!(!has_gaps(1));
        assert!(has_gaps(0));
    }
}
