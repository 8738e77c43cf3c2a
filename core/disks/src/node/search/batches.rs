//! The whole batches in a file of any name, wherever they begin. A batch is known by its checksum.

use alloc::boxed::Box;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{ReadFile, fill};
use krabka_format_formatter::records::crc32c;
use krabka_format_formatter::records::kafka::batch::{
    BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH,
};
use krabka_format_formatter::records::kafka::control;
use krabka_format_formatter::records::kafka::log::{Records, is_old_message, to_u64};

use super::{Budget, NotRead};

/// Many files are only opened for their first batch, so reads begin small, and then double.
const FIRST_PART_BYTES: usize = 4 << 10;
const PART_BYTES: usize = 256 << 10;

/// The size of the largest batch that is read. Kafka's default is 1 MiB.
const MAX_BATCH_BYTES: usize = 64 << 20;

/// The bytes of one file that may look like a batch, and be none. Without a limit, headers that
/// overlap would take quadratic time.
const MAX_FALSE_BYTES: usize = 256 << 20;

const MAGIC_POSITION: usize = 16;

const TAR_MAGIC: &[u8] = b"ustar";
const TAR_MAGIC_RANGE: core::ops::Range<usize> = 257..262;

/// Kafka's `ControlRecordType.SNAPSHOT_HEADER`.
const SNAPSHOT_HEADER: i16 = 3;

/// The beginnings of files whose content is not seen: gzip within gzip, zip, Zstandard, xz, bzip2,
/// LZ4, 7-Zip, compress, lzop, lzip, Snappy, RAR, and the ciphers of OpenSSL, age and PGP.
const PACKED: [&[u8]; 15] = [
    b"\x1f\x8b",
    b"PK\x03\x04",
    b"\x28\xb5\x2f\xfd",
    b"\xfd7zXZ",
    b"BZh",
    b"\x04\x22\x4d\x18",
    b"7z\xbc\xaf",
    b"\x1f\x9d",
    b"\x89LZO",
    b"LZIP",
    b"\xff\x06\0\0sNaPpY",
    b"Rar!",
    b"Salted__",
    b"age-encryption",
    b"-----BEGIN PGP MESSAGE",
];

/// A file, read from batch to batch.
pub(super) struct Batches<'a> {
    file: Box<dyn ReadFile>,
    budget: &'a Budget,
    buffer: Vec<u8>,
    /// The index of `position` in the buffer.
    start: usize,
    part_bytes: usize,
    has_ended: bool,
    false_bytes: usize,
    /// The position after the last batch that was returned, or after the skipped bytes.
    pub(super) position: u64,
    /// The number of bytes so far that are in no whole batch.
    pub(super) skipped: u64,
    pub(super) is_snapshot: bool,
}

impl<'a> Batches<'a> {
    pub(super) fn new(file: Box<dyn ReadFile>, budget: &'a Budget) -> Self {
        Self {
            file,
            budget,
            buffer: Vec::new(),
            start: 0,
            part_bytes: FIRST_PART_BYTES,
            has_ended: false,
            false_bytes: 0,
            position: 0,
            skipped: 0,
            is_snapshot: false,
        }
    }

    /// Returns the held bytes from the position on: at least `least`, or all that are left.
    pub(super) fn peek(&mut self, least: usize) -> Result<&[u8], NotRead> {
        while self.buffer.len().saturating_sub(self.start) < least && !self.has_ended {
            self.buffer.drain(..core::mem::take(&mut self.start));
            let held = self.buffer.len();
            self.buffer.resize(held.saturating_add(self.part_bytes), 0);
            let room = self.buffer.get_mut(held..).unwrap_or_default();
            let read = fill(self.file.as_mut(), room)?;
            self.buffer.truncate(held.saturating_add(read));
            self.budget.take_bytes(read)?;
            self.has_ended = read < self.part_bytes;
            self.part_bytes = self.part_bytes.saturating_mul(2).min(PART_BYTES);
        }
        Ok(self.buffer.get(self.start..).unwrap_or_default())
    }

    fn advance(&mut self, bytes: usize) {
        self.start = self.start.saturating_add(bytes);
        self.position = self.position.saturating_add(to_u64(bytes));
    }

    /// Refuses a file that may have records in a form that is not read.
    pub(super) fn require_readable(&mut self) -> Result<(), NotRead> {
        let front = self.peek(TAR_MAGIC_RANGE.end)?;
        // A tar archive mixes the batches of many logs. It starts with a file name, whereas a
        // segment starts with the high byte of an offset.
        if front.get(TAR_MAGIC_RANGE) == Some(TAR_MAGIC) && front.first() != Some(&0) {
            return Err(NotRead::Tar);
        }
        if PACKED.iter().any(|magic| front.starts_with(magic)) {
            return Err(NotRead::Packed);
        }
        let length = front.get(8..).and_then(<[u8]>::first_chunk).copied();
        let length = length.and_then(|bytes| usize::try_from(i32::from_be_bytes(bytes)).ok());
        if let Some(length @ ..MAX_BATCH_BYTES) = length
            && matches!(front.get(MAGIC_POSITION), Some(0 | 1))
            && is_old_message(self.peek(length.saturating_add(MAGIC_POSITION))?)
        {
            return Err(NotRead::OldFormat);
        }
        Ok(())
    }

    /// Returns the next whole batch, unless more than `most_skipped` bytes of the file were in none.
    pub(super) fn next(&mut self, most_skipped: u64) -> Result<Option<BatchHeader>, NotRead> {
        while self.skipped <= most_skipped {
            if let Some(batch) = self.batch_here()? {
                return Ok(Some(batch));
            }
            let held = self.peek(HEADER_LENGTH)?;
            let distance = match held.get(MAGIC_POSITION + 1..) {
                _ if held.is_empty() => break,
                None => held.len(),
                Some(later) => {
                    let magic = memchr::memchr(MAGIC.cast_unsigned(), later);
                    magic.unwrap_or(later.len()).saturating_add(1)
                }
            };
            self.advance(distance);
            self.skipped = self.skipped.saturating_add(to_u64(distance));
        }
        Ok(None)
    }

    fn batch_here(&mut self) -> Result<Option<BatchHeader>, NotRead> {
        let is_first = self.position == 0;
        let header = BatchHeader::read(self.peek(HEADER_LENGTH)?).ok();
        let Some(header) = header.filter(is_plausible) else {
            return Ok(None);
        };
        let size = header.size().unwrap_or_default();
        if to_u64(size) > self.file.size().saturating_sub(self.position) {
            return Ok(None);
        }
        if size > MAX_BATCH_BYTES || self.false_bytes > MAX_FALSE_BYTES {
            return Err(NotRead::TooLarge);
        }
        let Some(bytes) = self.peek(size)?.get(..size) else {
            return Ok(None);
        };
        if bytes.get(UNCHECKED_LENGTH..).map(crc32c) != Some(header.checksum) {
            self.false_bytes = self.false_bytes.saturating_add(size);
            return Ok(None);
        }
        self.is_snapshot |= is_first && begins_snapshot(&header, bytes);
        self.advance(size);
        Ok(Some(header))
    }
}

/// Other bytes pass this so rarely that few checksums are computed in vain. It looks at no field
/// that damage could change without changing the checksum, apart from the length and the magic.
fn is_plausible(header: &BatchHeader) -> bool {
    header.magic == MAGIC
        && header.size().is_some()
        && (0..0x80).contains(&header.attributes.0)
        && (0..=header.last_offset_delta.saturating_add(1)).contains(&header.count)
        && header.producer_id >= -1
        && header.producer_epoch >= -1
        && header.base_sequence >= -1
        && header.max_timestamp_ms >= -1
}

fn begins_snapshot(header: &BatchHeader, bytes: &[u8]) -> bool {
    let records = bytes.get(HEADER_LENGTH..).unwrap_or_default();
    header.attributes.is_control()
        && Records::plain(header, records).is_ok_and(|mut records| {
            let first = records.next().ok().flatten();
            first.is_some_and(|record| control::type_code(record.key) == Ok(SNAPSHOT_HEADER))
        })
}
