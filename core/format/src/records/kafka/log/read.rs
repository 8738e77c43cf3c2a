//! The main loop of the reader. It reads each batch once, in order, with its records, and
//! reports the damage between batches.

use alloc::string::ToString as _;

use super::batch::{Batch, BatchPrefix, LENGTH_TO_MAGIC};
use super::damage::{LogDamage, Unread};
use super::expected::ExpectedBatch;
use super::record::RecordError;
use super::records::Records;
use super::search::{self, SearchResult};
use super::unread;
use super::visitor::Visitor;
use super::window::{Window, to_u64};
use crate::filesystem::Fault;
use crate::records::crc::crc32c;
use crate::records::kafka::batch::{BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH};

/// Reads a log to its end. `expected` describes its first batch.
///
/// # Errors
/// The file system's error.
pub fn read(
    window: &mut Window<'_>,
    mut expected: ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<(), Fault> {
    read_until(window, &mut expected, visitor, u64::MAX).map(drop)
}

/// Reads the batches that begin before the position `limit`. Returns whether there is more to read.
pub fn read_until(
    window: &mut Window<'_>,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
    limit: u64,
) -> Result<bool, Fault> {
    while window.position() < limit {
        let position = window.position();
        if !visitor.should_continue(position) {
            return Ok(false);
        }
        let offset = expected.next_offset();
        // The size of a growing file is unknown until a read reaches its end. So the loop reads one
        // byte beyond the magic, and then the whole batch, before it checks how much is left.
        let prefix = BatchPrefix::read(window.peek(LENGTH_TO_MAGIC.saturating_add(1))?).ok();
        let Some(prefix) = prefix.filter(|_| window.left() > to_u64(LENGTH_TO_MAGIC)) else {
            report_trailing_bytes(window, offset, visitor);
            return Ok(false);
        };
        let size = prefix.size().and_then(|size| usize::try_from(size).ok());
        let buffered = size.filter(|size| expected.can_buffer(*size, window));
        window.peek(buffered.unwrap_or(0))?;
        let left = window.left();
        let should_continue = match prefix.size() {
            None => {
                visitor.damage(position, offset, LogDamage::Length(prefix.length));
                resynchronize(window, expected, visitor)?
            }
            Some(size) if size > left => {
                if window.has_shrunk() {
                    return Ok(false);
                }
                visitor.trailing(left);
                if window.is_limited() {
                    return Ok(false);
                }
                // If another batch follows, this batch is not torn: its length is wrong.
                let found = search::next_batch(window, expected, visitor)?;
                if let SearchResult::Nothing | SearchResult::Zeros = found {
                    visitor.damage(position, offset, LogDamage::Torn { size, left });
                }
                found == SearchResult::Batch
            }
            Some(size) if prefix.magic < MAGIC => {
                match unread::check_legacy_message(window, &prefix, expected, visitor)? {
                    None => {
                        window.skip(size)?;
                        true
                    }
                    Some(damage) => {
                        visitor.damage(position, prefix.base_offset, damage);
                        visitor.hidden();
                        expected.offset = None;
                        let found = search::batch_within(window, size, expected, visitor)?;
                        found != SearchResult::GaveUp
                    }
                }
            }
            Some(size) => read_batch(window, size, buffered, expected, visitor)?,
        };
        // The next batch can begin inside a damaged one. Some bytes are then read again.
        let bytes_read = buffered
            .map(to_u64)
            .filter(|size| *size <= left)
            .unwrap_or(0);
        let rescanned = position
            .saturating_add(bytes_read)
            .saturating_sub(window.position());
        if !should_continue || !search::charge_rescan(rescanned, window, expected, visitor) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Reports leftover bytes at the end of the file that are too few for a batch.
fn report_trailing_bytes(window: &Window<'_>, offset: i64, visitor: &mut impl Visitor) {
    let left = window.left();
    if left == 0 || window.has_shrunk() {
        return;
    }
    visitor.trailing(left);
    if !window.is_limited() {
        visitor.damage(window.position(), offset, LogDamage::Trailing(left));
    }
}

/// Searches for the next batch, and reports if no batch follows. Returns whether there is
/// more to read.
fn resynchronize(
    window: &mut Window<'_>,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<bool, Fault> {
    let position = window.position();
    let found = search::next_batch(window, expected, visitor)?;
    let left = window.end().saturating_sub(position);
    let damage = match found {
        SearchResult::Batch => return Ok(true),
        SearchResult::GaveUp => return Ok(false),
        SearchResult::Zeros => LogDamage::Zeros(left),
        SearchResult::Nothing => LogDamage::NoBatch(left),
    };
    if !window.is_limited() {
        visitor.damage(position, expected.next_offset(), damage);
    }
    Ok(false)
}

/// Reads the batch at the current position, and returns whether there is more to read. `size` comes
/// from its header. `buffered` is the same size, or `None` if the batch is too large to buffer.
fn read_batch(
    window: &mut Window<'_>,
    size: u64,
    buffered: Option<usize>,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<bool, Fault> {
    let position = window.position();
    let Ok(header) = BatchHeader::read(window.peek(HEADER_LENGTH)?) else {
        if window.has_shrunk() {
            return Ok(false);
        }
        // The batch is at the end of the file, and shorter than a header.
        let offset = expected.next_offset();
        visitor.damage(position, offset, LogDamage::ShortBatch(size));
        return resynchronize(window, expected, visitor);
    };
    let mut batch = Batch {
        position,
        header,
        is_valid: false,
    };
    let header = &batch.header;
    if header.size().is_none() {
        visitor.batch(&batch);
        visitor.damage(position, header.base_offset, LogDamage::ShortBatch(size));
        return resynchronize(window, expected, visitor);
    }
    let max = expected.max_batch_bytes();
    let Some(length) = buffered else {
        if !expected.has_batch_size_limit() {
            unread::skip_oversized_batch(window, &mut batch, size, expected, visitor)?;
            return Ok(true);
        }
        let damage = LogDamage::LongBatch { size, max };
        visitor.damage(position, header.base_offset, damage);
        return resynchronize(window, expected, visitor);
    };
    let bytes = window.peek(length)?;
    let computed = crc32c(bytes.get(UNCHECKED_LENGTH..).unwrap_or_default());
    let is_valid = computed == header.checksum;
    batch.is_valid = is_valid;
    visitor.batch(&batch);
    expected.check(&batch, computed, visitor);
    if !visitor.should_continue(position) {
        return Ok(false);
    }
    let records = bytes.get(HEADER_LENGTH..).unwrap_or_default();
    let is_read =
        !visitor.skips_records(&batch) && read_records(records, &batch, expected, visitor);
    if !is_valid && !has_plausible_length(window, length, expected)? {
        return resynchronize(window, expected, visitor);
    }
    if is_valid || is_read {
        window.skip(size)?;
        return Ok(true);
    }
    let found = search::batch_within(window, size, expected, visitor)?;
    Ok(found != SearchResult::GaveUp)
}

/// Returns whether the length of a batch is plausible although its checksum is wrong. It is
/// plausible if another batch follows, or if the rest of the file is shorter than a header.
fn has_plausible_length(
    window: &mut Window<'_>,
    length: usize,
    expected: &ExpectedBatch,
) -> Result<bool, Fault> {
    let bytes = window.peek(length.saturating_add(HEADER_LENGTH))?;
    let next = bytes.get(length..).unwrap_or_default();
    Ok(next.len() < HEADER_LENGTH || search::looks_like_a_batch(next, expected).is_some())
}

/// Reads the records of a batch. Returns whether all of them could be read.
fn read_records<V: Visitor>(
    bytes: &[u8],
    batch: &Batch,
    expected: &mut ExpectedBatch,
    visitor: &mut V,
) -> bool {
    let mut next = batch.header.base_offset;
    let mut read = || {
        let mut records = if V::IS_STRICT {
            Records::plain(&batch.header, bytes)?
        } else {
            Records::new(&batch.header, bytes)?
        };
        while let Some(record) = records.next()? {
            visitor.record(batch, &record);
            let found = record.offset;
            if !expected.allows_offset(next, found) {
                let damage = LogDamage::RecordOffset {
                    expected: next,
                    found,
                };
                visitor.damage(batch.position, found, damage);
            }
            next = found.wrapping_add(1);
        }
        Ok(())
    };
    let result: Result<(), RecordError> = read();
    if let Err(error) = result {
        if error.is_memory_limit() {
            visitor.unread(batch.position, next, Unread::TooLarge(error.to_string()));
        } else {
            visitor.damage(batch.position, next, error.into());
        }
        return false;
    }
    if let Some(damage) = expected.check_last_offset(&batch.header, next) {
        visitor.damage(batch.position, next.wrapping_sub(1), damage);
    }
    true
}
