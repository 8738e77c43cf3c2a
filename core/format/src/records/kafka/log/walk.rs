//! Steps from batch to batch as a node does (`FileLogInputStream`): it trusts each length, and
//! opens only markers. Unlike the reader, it shows where a node would stop.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::ops::ControlFlow;

use super::batch::{LENGTH_TO_MAGIC, Prefix};
use super::damage::LogDamage;
use super::records::Records;
use super::window::to_u64;
use crate::filesystem::{Fault, ReadFile};
use crate::records::crc::{CRC_32, crc32c_append};
use crate::records::kafka::batch::{BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH};
use crate::records::kafka::control;

/// The size of one read. It fits into the processor's cache.
const PART_BYTES: usize = 256 << 10;

/// The size of a line of that cache. A buffer has this much to spare, for [`Bytes::margin`].
const LINE_BYTES: usize = 64;

/// The checksum of the formats before Kafka 0.11 covers the magic and what follows.
const OLD_UNCHECKED_LENGTH: usize = 16;

/// The batches of a segment, from some position on.
#[derive(Debug, Clone, Default)]
#[doc(hidden)]
pub struct Walk {
    /// The offset after the last whole batch.
    #[doc(hidden)]
    pub end: Option<i64>,
    /// The leader epoch of the last sound batch.
    #[doc(hidden)]
    pub epoch: Option<i32>,
    /// That of the last batch before the first damaged one.
    #[doc(hidden)]
    pub epoch_before_damage: Option<i32>,
    /// The reason why bytes are left after the last whole batch.
    #[doc(hidden)]
    pub rest: Option<LogDamage>,
    /// The first whole batch that is damaged: the offset that was due there, and the fault.
    #[doc(hidden)]
    pub damage: Option<(i64, LogDamage)>,
    /// True if sound batches leave out offsets, as only compaction makes them do.
    #[doc(hidden)]
    pub has_holes: bool,
    /// The offset that was due, if the last batch begins behind it.
    #[doc(hidden)]
    pub last_jump: Option<i64>,
    /// The leader epoch of the first sound batch.
    #[doc(hidden)]
    pub first_epoch: Option<i32>,
    /// True if a batch has a lower epoch than the one before it.
    #[doc(hidden)]
    pub has_falling_epoch: bool,
}

/// A whole batch that a walk has stepped over.
#[doc(hidden)]
#[derive(derive_more::Debug)]
#[debug("Visited {{ .. }}")]
pub struct Visited<'a> {
    pub position: u64,
    pub first: i64,
    /// The header, unless the batch is damaged or has an old format.
    pub header: Option<&'a BatchHeader>,
    /// True if it is the marker of an aborted transaction.
    pub aborts: bool,
    /// True if this batch or one before it leaves out offsets.
    pub has_holes: bool,
}

impl Walk {
    /// Notes the epoch of a batch, if that is sound.
    fn note_epoch(&mut self, sound: Option<&BatchHeader>) {
        if let Some(header) = sound {
            let epoch = Some(header.partition_leader_epoch);
            self.has_falling_epoch |= epoch < self.epoch;
            (self.first_epoch, self.epoch) = (self.first_epoch.or(epoch), epoch);
        }
        if self.damage.is_none() {
            self.epoch_before_damage = self.epoch;
        }
    }

    /// Returns whether a node throws an exception at the end. A torn batch merely ends the file.
    #[doc(hidden)]
    pub const fn throws(&self) -> bool {
        matches!(self.rest, Some(LogDamage::Length(_)))
    }
}

/// Walks from the position `from` to the size that the file had when it was opened. `base` is the
/// offset in its name. `visit` gets each batch, and may end the walk.
#[doc(hidden)]
pub fn walk(
    file: &mut dyn ReadFile,
    (base, from): (i64, u64),
    buffer: &mut Vec<u8>,
    visit: &mut dyn FnMut(&Visited<'_>) -> ControlFlow<()>,
) -> Result<Walk, Fault> {
    let size = file.size();
    buffer.resize(PART_BYTES + LINE_BYTES, 0);
    if (1..size).contains(&from) {
        file.skip(from)?;
    }
    let mut bytes = Bytes {
        unread: size.saturating_sub(from),
        file,
        buffer,
        held: 0..0,
    };
    let (mut walk, mut position) = (Walk::default(), from);
    while position < size {
        let left = size.saturating_sub(position);
        let front = bytes.peek(HEADER_LENGTH)?;
        let header = BatchHeader::read(front).ok();
        let prefix = Prefix::read(front).ok();
        let Some(prefix) = prefix.filter(|_| left > to_u64(LENGTH_TO_MAGIC)) else {
            walk.rest = Some(LogDamage::Trailing(left));
            break;
        };
        let Some(length) = prefix.size().filter(|length| *length <= left) else {
            let torn = prefix.size().map(|size| LogDamage::Torn { size, left });
            walk.rest = torn.or(Some(LogDamage::Length(prefix.length)));
            break;
        };
        let header = header.filter(|one| one.magic >= MAGIC && one.size().is_some());
        let aborts = match &header {
            Some(header) if header.attributes.is_control() => bytes.aborts(header)?,
            _ => false,
        };
        let (stored, computed) = bytes.checksums(length, header.as_ref())?;
        let (first, due) = (prefix.base_offset, walk.end.unwrap_or(base));
        // An old message has the offset of its last record.
        let last = header.as_ref().map_or(first, BatchHeader::last_offset);
        let damage = if stored != computed {
            Some(LogDamage::Checksum { stored, computed })
        } else if prefix.magic > MAGIC {
            Some(LogDamage::UnknownMagic(prefix.magic))
        } else {
            let is_in_range = first >= due && i32::try_from(last.saturating_sub(base)).is_ok();
            (!is_in_range).then_some(LogDamage::Offset {
                expected: due,
                found: first,
            })
        };
        let is_sound = damage.is_none();
        walk.note_epoch(header.as_ref().filter(|_| is_sound));
        if walk.damage.is_none() {
            walk.damage = damage.map(|damage| (due, damage));
            // The offset that is due in the middle of a file is not known.
            let skips = first > due && (walk.end.is_some() || from == 0);
            walk.last_jump = (skips && header.is_some()).then_some(due);
            let is_thinned = header.as_ref().is_some_and(|header| {
                header.count <= header.last_offset_delta || header.attributes.has_delete_horizon()
            });
            walk.has_holes |= is_sound && (skips || is_thinned);
        }
        walk.end = Some(last.saturating_add(1));
        let visited = Visited {
            position,
            first: if header.is_some() { first } else { due },
            header: header.as_ref().filter(|_| is_sound),
            aborts,
            has_holes: walk.has_holes,
        };
        if visit(&visited).is_break() {
            break;
        }
        position = position.saturating_add(length);
    }
    Ok(walk)
}

/// Returns whether the bytes begin with a whole message of a format before Kafka 0.11.
#[doc(hidden)]
pub fn is_old_message(bytes: &[u8]) -> bool {
    let size = Prefix::read(bytes).ok().and_then(|prefix| prefix.size());
    let message = size.and_then(|size| bytes.get(..usize::try_from(size).ok()?));
    let parts = message.and_then(|message| message.split_at_checked(OLD_UNCHECKED_LENGTH));
    parts.is_some_and(|(front, checked)| front.ends_with(&CRC_32.checksum(checked).to_be_bytes()))
}

/// A walk that its caller advances, so that several files can be walked side by side.
#[doc(hidden)]
#[derive(derive_more::Debug)]
#[debug("Steps {{ .. }}")]
pub struct Steps {
    file: Box<dyn ReadFile>,
    buffer: Vec<u8>,
    held: core::ops::Range<usize>,
    unread: u64,
}

impl Steps {
    pub fn new(file: Box<dyn ReadFile>) -> Self {
        let unread = file.size();
        let most = usize::try_from(unread).unwrap_or(PART_BYTES);
        let room = most.clamp(HEADER_LENGTH, PART_BYTES);
        Self {
            file,
            buffer: alloc::vec![0; room.saturating_add(LINE_BYTES)],
            held: 0..0,
            unread,
        }
    }

    /// Steps over the next batch, if it is whole, and returns its header. It checks no checksum.
    #[doc(hidden)]
    pub fn step(&mut self) -> Result<Option<BatchHeader>, Fault> {
        let mut bytes = Bytes {
            file: self.file.as_mut(),
            buffer: &mut self.buffer,
            held: self.held.clone(),
            unread: self.unread,
        };
        let left = bytes.unread.saturating_add(to_u64(bytes.held.len()));
        let header = BatchHeader::read(bytes.peek(HEADER_LENGTH)?).ok();
        let size = header.as_ref().and_then(BatchHeader::size);
        let Some((header, size)) = header.zip(size.filter(|size| to_u64(*size) <= left)) else {
            return Ok(None);
        };
        bytes.consume(to_u64(size), |_| ())?;
        (self.held, self.unread) = (bytes.held, bytes.unread);
        Ok(Some(header))
    }
}

/// The rest of a file. The buffer outlives it, since a node has very many short tails.
struct Bytes<'a> {
    file: &'a mut dyn ReadFile,
    buffer: &'a mut [u8],
    held: core::ops::Range<usize>,
    unread: u64,
}

impl Bytes<'_> {
    /// Returns the held bytes: at least `least`, or all that are left.
    fn peek(&mut self, least: usize) -> Result<&[u8], Fault> {
        while self.held.len() < least && self.unread > 0 {
            let margin = self.margin();
            self.buffer.copy_within(self.held.clone(), margin);
            let filled = margin.saturating_add(self.held.len());
            let end = (self.buffer.len().saturating_sub(LINE_BYTES)).saturating_add(margin);
            let room = self.buffer.get_mut(filled..end).unwrap_or_default();
            let most = usize::try_from(self.unread).unwrap_or(usize::MAX);
            let (room, _) = room.split_at_mut(most.min(room.len()));
            let read = self.file.read(room)?;
            self.held = margin..filled.saturating_add(read);
            self.unread = match read {
                0 => 0,
                _ => self.unread.saturating_sub(to_u64(read)),
            };
        }
        Ok(self.buffer.get(self.held.clone()).unwrap_or_default())
    }

    /// Returns the index at which the held bytes lie in a line of the cache as they do in the file.
    /// On AMD's Zen 3, a read takes four times as long if it moves them by 1 to 31 bytes.
    fn margin(&self) -> usize {
        let read_to = self.file.size().wrapping_sub(self.unread);
        let position = read_to.wrapping_sub(to_u64(self.held.len()));
        let distance = position.wrapping_sub(to_u64(self.buffer.as_ptr().addr()));
        usize::try_from(distance.rem_euclid(to_u64(LINE_BYTES))).unwrap_or_default()
    }

    /// Returns whether the next batch, a control batch, is the marker of an aborted transaction.
    fn aborts(&mut self, header: &BatchHeader) -> Result<bool, Fault> {
        let size = header.size().unwrap_or_default();
        let held = self.peek(size.min(PART_BYTES))?;
        let bytes = held.get(HEADER_LENGTH..size).unwrap_or_default();
        Ok(Records::plain(header, bytes).is_ok_and(|mut records| {
            let record = records.next().ok().flatten();
            record.is_some_and(|record| control::type_code(record.key) == Ok(control::ABORT))
        }))
    }

    /// Hands the next bytes to `take`, in parts.
    fn consume(&mut self, mut length: u64, mut take: impl FnMut(&[u8])) -> Result<(), Fault> {
        while length > 0 {
            let held = self.peek(1)?;
            let part = usize::try_from(length).map_or(held.len(), |most| most.min(held.len()));
            if part == 0 {
                break;
            }
            take(held.get(..part).unwrap_or_default());
            self.held.start = self.held.start.saturating_add(part);
            length = length.saturating_sub(to_u64(part));
        }
        Ok(())
    }

    /// Steps over a batch, and returns its stored and its computed checksum.
    fn checksums(&mut self, size: u64, header: Option<&BatchHeader>) -> Result<(u32, u32), Fault> {
        if let Some(header) = header {
            let (unchecked, mut computed) = (to_u64(UNCHECKED_LENGTH), 0);
            self.consume(unchecked, |_| ())?;
            let append = |part: &[u8]| computed = crc32c_append(computed, part);
            self.consume(size.saturating_sub(unchecked), append)?;
            return Ok((header.checksum, computed));
        }
        let front = self.peek(OLD_UNCHECKED_LENGTH)?.get(..OLD_UNCHECKED_LENGTH);
        let stored = front.and_then(<[u8]>::last_chunk).copied();
        let (unchecked, mut digest) = (to_u64(OLD_UNCHECKED_LENGTH), CRC_32.digest());
        self.consume(unchecked, |_| ())?;
        self.consume(size.saturating_sub(unchecked), |part| digest.update(part))?;
        Ok((stored.map_or(0, u32::from_be_bytes), digest.finalize()))
    }
}
