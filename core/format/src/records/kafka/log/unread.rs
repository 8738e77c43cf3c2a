//! Verifies the checksums of batches whose records are skipped: legacy messages (magic 0 or 1), and
//! batches that are too large for memory.

use super::Log;
use super::batch::{Batch, BatchPrefix};
use super::damage::{LogDamage, Unread};
use super::expected::ExpectedBatch;
use super::visitor::Visitor;
use super::window::{Window, to_u64};
use crate::filesystem::Fault;
use crate::records::crc::{CRC_32, crc32c_append};
use crate::records::kafka::batch::UNCHECKED_LENGTH;

/// The position of the checksum in a message of magic 0 or 1. The checksum covers all bytes
/// after it.
const CHECKSUM: core::ops::Range<usize> = 12..16;

/// Checks the message at the current position, whose magic is below 2, and returns any damage.
///
/// In a topic partition, magic 0 and 1 are valid if the checksum matches. Kafka before 0.11 wrote
/// such messages, and a topic can retain them forever.
pub(crate) fn check_legacy_message(
    window: &mut Window<'_>,
    prefix: &BatchPrefix,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<Option<LogDamage>, Fault> {
    let (Some(size), Log::Partition, 0 | 1) = (prefix.size(), expected.log, prefix.magic) else {
        return Ok(Some(expected.wrong_magic(prefix.magic)));
    };
    let max = expected.max_batch_bytes();
    let Some(length) = usize::try_from(size).ok().filter(|length| *length <= max) else {
        return Ok(Some(LogDamage::LongBatch { size, max }));
    };
    let position = window.position();
    let bytes = window.peek(length)?;
    let stored = bytes
        .get(CHECKSUM)
        .and_then(|stored| stored.try_into().ok())
        .map_or(0, u32::from_be_bytes);
    let computed = CRC_32.checksum(bytes.get(CHECKSUM.end..).unwrap_or_default());
    if stored != computed {
        return Ok(Some(LogDamage::Checksum { stored, computed }));
    }
    visitor.unread(
        position,
        prefix.base_offset,
        Unread::OldFormat(prefix.magic),
    );
    expected.offset = prefix.base_offset.checked_add(1);
    Ok(None)
}

/// Verifies the checksum of a batch in chunks, and skips its records.
pub(crate) fn skip_oversized_batch(
    window: &mut Window<'_>,
    batch: &mut Batch,
    size: u64,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<(), Fault> {
    let unchecked = to_u64(UNCHECKED_LENGTH);
    window.skip(unchecked)?;
    let mut left = size.saturating_sub(unchecked);
    let mut computed = 0;
    while left > 0 {
        let part = window.peek_at_least(1)?;
        let max_length = usize::try_from(left).unwrap_or(usize::MAX);
        let part = part.get(..max_length).unwrap_or(part);
        let length = to_u64(part.len());
        if length == 0 {
            // The file has shrunk since it was opened, or its size was unknown.
            if !window.has_shrunk() {
                let left = size.saturating_sub(left);
                let damage = LogDamage::Torn { size, left };
                visitor.trailing(left);
                visitor.damage(batch.position, batch.header.base_offset, damage);
            }
            return Ok(());
        }
        computed = crc32c_append(computed, part);
        window.skip(length)?;
        left = left.saturating_sub(length);
    }
    batch.is_valid = computed == batch.header.checksum;
    visitor.batch(batch);
    expected.check(batch, computed, visitor);
    if batch.is_valid {
        let offset = batch.header.base_offset;
        visitor.unread(batch.position, offset, Unread::LongBatch(size));
    } else {
        visitor.hidden(); // if the length is wrong, other batches may begin inside these bytes
    }
    Ok(())
}
