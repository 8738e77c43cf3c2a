//! The search for the next valid batch after damaged bytes.

use super::damage::LogDamage;
use super::expected::Expected;
use super::visitor::Visitor;
use super::window::{Window, to_u64};
use crate::filesystem::Fault;
use crate::records::crc::crc32c;
use crate::records::kafka::batch::{BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH};

/// The result of a search.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Found {
    /// A batch begins at the current position.
    Batch,
    /// All searched bytes are zeros.
    Zeros,
    /// No batch begins in the searched bytes.
    Nothing,
    /// The search gave up, because too many bytes looked like a batch.
    TooMuch,
}

/// Skips to the next batch that is complete and has the right checksum. Its base offset must be at
/// least [`Expected::least_offset`].
pub(crate) fn next_batch(
    window: &mut Window<'_>,
    expected: &mut Expected,
    visitor: &mut impl Visitor,
) -> Result<Found, Fault> {
    let end = window.end();
    batch_before(window, end, expected, visitor)
}

/// Searches as [`next_batch`] does, but only for a batch that begins in the next `size`
/// bytes. If no batch begins there, skips these bytes. These bytes seem to be a single
/// batch. But if the length of this batch is damaged, sound batches may begin inside these
/// bytes.
pub(crate) fn batch_within(
    window: &mut Window<'_>,
    size: u64,
    expected: &mut Expected,
    visitor: &mut impl Visitor,
) -> Result<Found, Fault> {
    let end = window.position().saturating_add(size);
    let found = batch_before(window, end, expected, visitor)?;
    if let Found::Nothing | Found::Zeros = found {
        window.skip(end.saturating_sub(window.position()))?;
    }
    Ok(found)
}

fn batch_before<V: Visitor>(
    window: &mut Window<'_>,
    end: u64,
    expected: &mut Expected,
    visitor: &mut V,
) -> Result<Found, Fault> {
    if V::IS_STRICT {
        return Ok(Found::Nothing);
    }
    let begin = window.position();
    // No valid batch begins at the current position itself.
    let mut is_zero = is_zero(window.peek(1)?);
    window.skip(1)?;
    while let Some(size) = next_candidate(window, end, expected, &mut is_zero)? {
        let batch = window.peek(size)?;
        let stored = BatchHeader::read(batch).map(|header| header.checksum);
        if stored == Ok(crc32c(batch.get(UNCHECKED_LENGTH..).unwrap_or_default())) {
            let skipped = window.position().saturating_sub(begin);
            visitor.damage(begin, expected.next_offset(), LogDamage::Skipped(skipped));
            expected.offset = None; // the skipped bytes may contain records
            return Ok(Found::Batch);
        }
        if !may_try(to_u64(size), window, expected, visitor) {
            return Ok(Found::TooMuch);
        }
        window.skip(1)?;
    }
    Ok(if is_zero {
        Found::Zeros
    } else {
        Found::Nothing
    })
}

/// Counts bytes that are read again because they looked like a batch, but had a fault. Returns
/// whether the limit allows them. If not, reports that the search gives up.
pub(crate) fn may_try(
    bytes: u64,
    window: &Window<'_>,
    expected: &mut Expected,
    visitor: &mut impl Visitor,
) -> bool {
    let left_to_try = expected.left_to_try.checked_sub(bytes);
    if left_to_try.is_none() {
        let damage = LogDamage::GaveUp(window.left());
        visitor.damage(window.position(), expected.next_offset(), damage);
    }
    expected.left_to_try = left_to_try.unwrap_or(0);
    left_to_try.is_some()
}

/// Skips to the next candidate, and returns the size of its batch. A candidate looks like
/// the header of a batch, begins before the position `end`, and has its whole batch in the
/// file. Clears `is_zero` at a candidate and at any byte other than zero.
fn next_candidate(
    window: &mut Window<'_>,
    end: u64,
    expected: &Expected,
    is_zero: &mut bool,
) -> Result<Option<usize>, Fault> {
    loop {
        let left = window.left();
        let most = end.saturating_sub(window.position());
        let part = window.peek_part(HEADER_LENGTH)?;
        if part.len() < HEADER_LENGTH || most == 0 {
            *is_zero &= self::is_zero(part);
            return Ok(None);
        }
        let mut dropped = 0_usize;
        let mut found = None;
        for bytes in part.windows(HEADER_LENGTH) {
            if to_u64(dropped) == most {
                break;
            }
            found = looks_like_a_batch(bytes, expected)
                .filter(|size| to_u64(*size) <= left.saturating_sub(to_u64(dropped)));
            if found.is_some() {
                break;
            }
            dropped = dropped.saturating_add(1);
        }
        *is_zero &= found.is_none() && part.get(..dropped).is_some_and(self::is_zero);
        window.skip(to_u64(dropped))?;
        if found.is_some() {
            return Ok(found);
        }
    }
}

fn is_zero(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte == 0)
}

/// If these bytes look like the header of a batch, returns the size of this batch.
pub(crate) fn looks_like_a_batch(bytes: &[u8], expected: &Expected) -> Option<usize> {
    if bytes.get(16).copied() != Some(MAGIC.cast_unsigned()) {
        return None;
    }
    let header = BatchHeader::read(bytes).ok()?;
    let size = header.size()?;
    let is_one = header.base_offset >= expected.least_offset
        && header.count >= 0
        && header.last_offset_delta >= 0;
    (is_one && size <= expected.max_batch_bytes()).then_some(size)
}
