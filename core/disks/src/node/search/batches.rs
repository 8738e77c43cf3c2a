//! Finds the valid record batches in an arbitrary file.
//!
//! A batch may start at any position, such as after damage. It counts as valid if its header is
//! plausible and its checksum matches. All other bytes are skipped.

use alloc::boxed::Box;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::ReadFile;
use krabka_format_formatter::internal::filesystem::fill;
use krabka_format_formatter::internal::records::crc32c;
use krabka_format_formatter::internal::records::kafka::batch::{
    BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH,
};
use krabka_format_formatter::internal::records::kafka::control;
use krabka_format_formatter::internal::records::kafka::log::{Records, to_u64};

use super::{Budget, NotRead};
use crate::node::walk::is_legacy_message;

/// Many files are only opened for their first batch, so reads begin small, and then double.
const FIRST_READ_BYTES: usize = 4 << 10;
const MAX_READ_BYTES: usize = 256 << 10;

/// The size of the largest batch that is read. Kafka's default is 1 MiB.
const MAX_BATCH_BYTES: usize = 64 << 20;

/// The maximum total size of the candidates in one file whose checksum is wrong. Without a limit,
/// overlapping headers would take quadratic time.
const MAX_BAD_CHECKSUM_BYTES: usize = 256 << 20;

const MAGIC_POSITION: usize = 16;

const TAR_MAGIC: &[u8] = b"ustar";
const TAR_MAGIC_RANGE: core::ops::Range<usize> = 257..262;

/// Kafka's `ControlRecordType.SNAPSHOT_HEADER`.
const SNAPSHOT_HEADER: i16 = 3;

/// The magic numbers of formats that cannot be searched: gzip within gzip, zip, Zstandard, xz,
/// bzip2, LZ4, 7-Zip, compress, lzop, lzip, Snappy, RAR, and files encrypted by OpenSSL, age or
/// PGP.
const ARCHIVE_MAGICS: [&[u8]; 15] = [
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

/// A buffered reader that yields the header of each valid batch in a file.
pub(super) struct BatchScanner<'a> {
    file: Box<dyn ReadFile>,
    budget: &'a Budget,
    buffer: Vec<u8>,
    /// The index of `position` in the buffer.
    start: usize,
    read_size: usize,
    is_at_eof: bool,
    bad_checksum_bytes: usize,
    /// The position after the last batch that was returned, or after the skipped bytes.
    pub(super) position: u64,
    /// The number of bytes so far that belong to no valid batch.
    pub(super) skipped: u64,
    /// True if the file starts with a snapshot header.
    pub(super) is_snapshot: bool,
}

impl<'a> BatchScanner<'a> {
    pub(super) fn new(file: Box<dyn ReadFile>, budget: &'a Budget) -> Self {
        Self {
            file,
            budget,
            buffer: Vec::new(),
            start: 0,
            read_size: FIRST_READ_BYTES,
            is_at_eof: false,
            bad_checksum_bytes: 0,
            position: 0,
            skipped: 0,
            is_snapshot: false,
        }
    }

    /// Returns the buffered bytes from `position` on: at least `min_length`, unless the file ends.
    pub(super) fn peek(&mut self, min_length: usize) -> Result<&[u8], NotRead> {
        while self.buffer.len().saturating_sub(self.start) < min_length && !self.is_at_eof {
            self.buffer.drain(..core::mem::take(&mut self.start));
            let buffered = self.buffer.len();
            self.buffer
                .resize(buffered.saturating_add(self.read_size), 0);
            let spare = self.buffer.get_mut(buffered..).unwrap_or_default();
            let read = fill(self.file.as_mut(), spare)?;
            self.buffer.truncate(buffered.saturating_add(read));
            self.budget.take_bytes(read)?;
            self.is_at_eof = read < self.read_size;
            self.read_size = self.read_size.saturating_mul(2).min(MAX_READ_BYTES);
        }
        Ok(self.buffer.get(self.start..).unwrap_or_default())
    }

    fn advance(&mut self, bytes: usize) {
        self.start = self.start.saturating_add(bytes);
        self.position = self.position.saturating_add(to_u64(bytes));
    }

    /// Fails if the file may hold records in a format that this scanner cannot read.
    pub(super) fn require_readable(&mut self) -> Result<(), NotRead> {
        let prefix = self.peek(TAR_MAGIC_RANGE.end)?;
        // A tar archive mixes the batches of many logs. It starts with a file name, whereas a
        // segment starts with the high byte of an offset.
        if prefix.get(TAR_MAGIC_RANGE) == Some(TAR_MAGIC) && prefix.first() != Some(&0) {
            return Err(NotRead::Tar);
        }
        if ARCHIVE_MAGICS.iter().any(|magic| prefix.starts_with(magic)) {
            return Err(NotRead::Archive);
        }
        let length = prefix.get(8..).and_then(<[u8]>::first_chunk).copied();
        let length = length.and_then(|bytes| usize::try_from(i32::from_be_bytes(bytes)).ok());
        if let Some(length @ ..MAX_BATCH_BYTES) = length
            && matches!(prefix.get(MAGIC_POSITION), Some(0 | 1))
            && is_legacy_message(self.peek(length.saturating_add(MAGIC_POSITION))?)
        {
            return Err(NotRead::OldFormat);
        }
        Ok(())
    }

    /// Returns the next valid batch. Gives up once more than `max_skipped` bytes of the file are
    /// skipped.
    pub(super) fn next(&mut self, max_skipped: u64) -> Result<Option<BatchHeader>, NotRead> {
        while self.skipped <= max_skipped {
            if let Some(batch) = self.read_batch_at_position()? {
                return Ok(Some(batch));
            }
            // Skip to the next position at which the magic byte would be right.
            let buffered = self.peek(HEADER_LENGTH)?;
            let distance = match buffered.get(MAGIC_POSITION + 1..) {
                _ if buffered.is_empty() => break,
                None => buffered.len(),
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

    fn read_batch_at_position(&mut self) -> Result<Option<BatchHeader>, NotRead> {
        let is_first = self.position == 0;
        let header = BatchHeader::read(self.peek(HEADER_LENGTH)?).ok();
        let Some(header) = header.filter(is_plausible) else {
            return Ok(None);
        };
        let size = header.size().unwrap_or_default();
        if to_u64(size) > self.file.size().saturating_sub(self.position) {
            return Ok(None);
        }
        if size > MAX_BATCH_BYTES || self.bad_checksum_bytes > MAX_BAD_CHECKSUM_BYTES {
            return Err(NotRead::TooLarge);
        }
        let Some(bytes) = self.peek(size)?.get(..size) else {
            return Ok(None);
        };
        if bytes.get(UNCHECKED_LENGTH..).map(crc32c) != Some(header.checksum) {
            self.bad_checksum_bytes = self.bad_checksum_bytes.saturating_add(size);
            return Ok(None);
        }
        self.is_snapshot |= is_first && begins_snapshot(&header, bytes);
        self.advance(size);
        Ok(Some(header))
    }
}

/// Rules out most random bytes before a checksum is computed. Apart from the length and the magic,
/// it tests only fields that the checksum covers, so a damaged offset or epoch hides no batch.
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
