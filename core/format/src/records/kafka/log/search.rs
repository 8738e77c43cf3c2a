//! Finds the next valid batch after damage, by testing each byte position for a plausible header
//! and a matching checksum.

use super::damage::LogDamage;
use super::expected::ExpectedBatch;
use super::visitor::Visitor;
use super::window::{Window, to_u64};
use crate::filesystem::Fault;
use crate::records::crc::crc32c;
use crate::records::kafka::batch::{BatchHeader, HEADER_LENGTH, MAGIC, UNCHECKED_LENGTH};

/// The position of the magic byte in a batch.
const MAGIC_POSITION: usize = 16;

/// The result of a search.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SearchResult {
    /// A batch begins at the current position.
    Batch,
    /// All searched bytes are zeros.
    Zeros,
    /// No batch begins in the searched bytes.
    Nothing,
    /// The search gave up, because too many bytes looked like a batch.
    GaveUp,
}

/// Skips to the next batch that is complete and has the right checksum. Its base offset must be at
/// least [`ExpectedBatch::min_offset`].
pub(crate) fn next_batch(
    window: &mut Window<'_>,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<SearchResult, Fault> {
    let end = window.end();
    batch_before(window, end, expected, visitor)
}

/// Like [`next_batch`], but only searches the next `size` bytes, and skips them if no batch begins
/// there.
///
/// Used on a damaged batch: if its length field is wrong, it may overlap valid batches.
pub(crate) fn batch_within(
    window: &mut Window<'_>,
    size: u64,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> Result<SearchResult, Fault> {
    let end = window.position().saturating_add(size);
    let found = batch_before(window, end, expected, visitor)?;
    if let SearchResult::Nothing | SearchResult::Zeros = found {
        window.skip(end.saturating_sub(window.position()))?;
    }
    Ok(found)
}

fn batch_before<V: Visitor>(
    window: &mut Window<'_>,
    end: u64,
    expected: &mut ExpectedBatch,
    visitor: &mut V,
) -> Result<SearchResult, Fault> {
    if V::IS_STRICT {
        return Ok(SearchResult::Nothing);
    }
    let begin = window.position();
    // No valid batch begins at the current position itself.
    let mut all_zeros = is_zero(window.peek(1)?);
    window.skip(1)?;
    while let Some(size) = next_candidate(window, end, expected, &mut all_zeros)? {
        let batch = window.peek(size)?;
        let stored = BatchHeader::read(batch).map(|header| header.checksum);
        if stored == Ok(crc32c(batch.get(UNCHECKED_LENGTH..).unwrap_or_default())) {
            let skipped = window.position().saturating_sub(begin);
            visitor.damage(begin, expected.next_offset(), LogDamage::Skipped(skipped));
            expected.offset = None; // the skipped bytes may contain records
            return Ok(SearchResult::Batch);
        }
        if !charge_rescan(to_u64(size), window, expected, visitor) {
            return Ok(SearchResult::GaveUp);
        }
        window.skip(1)?;
    }
    Ok(if all_zeros {
        SearchResult::Zeros
    } else {
        SearchResult::Nothing
    })
}

/// Deducts bytes that must be read again from the rescan budget. If the budget is exceeded, reports
/// that the search gives up and returns false.
pub(crate) fn charge_rescan(
    bytes: u64,
    window: &Window<'_>,
    expected: &mut ExpectedBatch,
    visitor: &mut impl Visitor,
) -> bool {
    let rescan_budget = expected.rescan_budget.checked_sub(bytes);
    if rescan_budget.is_none() {
        let damage = LogDamage::GaveUp(window.left());
        visitor.damage(window.position(), expected.next_offset(), damage);
    }
    expected.rescan_budget = rescan_budget.unwrap_or(0);
    rescan_budget.is_some()
}

/// Skips to the next candidate, and returns the size of its batch. A candidate looks like
/// the header of a batch, begins before the position `end`, and has its whole batch in the
/// file. Clears `all_zeros` at a candidate and at any byte other than zero.
fn next_candidate(
    window: &mut Window<'_>,
    end: u64,
    expected: &ExpectedBatch,
    all_zeros: &mut bool,
) -> Result<Option<usize>, Fault> {
    loop {
        let left = window.left();
        let max_skipped = end.saturating_sub(window.position());
        let part = window.peek_at_least(HEADER_LENGTH)?;
        if part.len() < HEADER_LENGTH || max_skipped == 0 {
            *all_zeros &= is_zero(part);
            return Ok(None);
        }
        let mut skipped = 0_usize;
        let mut found = None;
        for bytes in part.windows(HEADER_LENGTH) {
            if to_u64(skipped) == max_skipped {
                break;
            }
            found = looks_like_a_batch(bytes, expected)
                .filter(|size| to_u64(*size) <= left.saturating_sub(to_u64(skipped)));
            if found.is_some() {
                break;
            }
            skipped = skipped.saturating_add(1);
        }
        *all_zeros &= found.is_none() && part.get(..skipped).is_some_and(is_zero);
        window.skip(to_u64(skipped))?;
        if found.is_some() {
            return Ok(found);
        }
    }
}

fn is_zero(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte == 0)
}

/// If these bytes look like the header of a batch, returns the size of this batch.
pub(crate) fn looks_like_a_batch(bytes: &[u8], expected: &ExpectedBatch) -> Option<usize> {
    if bytes.get(MAGIC_POSITION).copied() != Some(MAGIC.cast_unsigned()) {
        return None;
    }
    let header = BatchHeader::read(bytes).ok()?;
    let size = header.size()?;
    let is_plausible = header.base_offset >= expected.min_offset
        && header.count >= 0
        && header.last_offset_delta >= 0;
    (is_plausible && size <= expected.max_batch_bytes()).then_some(size)
}
