//! A set of offsets, stored as ranges. The ranges are always normalised, so equal sets compare
//! equal and serialise alike, which the id of a loss depends on.

use alloc::format;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Range;

use krabka_format_formatter::internal::shown::{joined, noun};
use serde::{Deserialize, Serialize};

/// The number of ranges that a message shows.
const MAX_SHOWN_RANGES: usize = 8;

/// Non-empty ranges in ascending order that neither overlap nor touch.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<Range<i64>>")]
pub(super) struct OffsetSet(Vec<Range<i64>>);

impl From<Vec<Range<i64>>> for OffsetSet {
    fn from(mut ranges: Vec<Range<i64>>) -> Self {
        ranges.retain(|range| !range.is_empty());
        ranges.sort_unstable_by_key(|range| range.start);
        ranges.dedup_by(|next, last| {
            let touches = next.start <= last.end;
            if touches {
                last.end = last.end.max(next.end);
            }
            touches
        });
        Self(ranges)
    }
}

impl OffsetSet {
    pub(super) fn from_range(range: Range<i64>) -> Self {
        Vec::from([range]).into()
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn first(&self) -> Option<i64> {
        self.0.first().map(|range| range.start)
    }

    pub(super) fn count(&self) -> i64 {
        self.0
            .iter()
            .map(|range| range.end.saturating_sub(range.start))
            .fold(0, i64::saturating_add)
    }

    pub(super) fn union(&self, other: &Self) -> Self {
        [self.0.as_slice(), &other.0].concat().into()
    }

    pub(super) fn difference(&self, other: &Self) -> Self {
        self.complement().union(other).complement()
    }

    fn complement(&self) -> Self {
        let starts = [0].into_iter().chain(self.0.iter().map(|range| range.end));
        let ends = self.0.iter().map(|range| range.start).chain([i64::MAX]);
        starts
            .zip(ends)
            .map(|(start, end)| start..end)
            .collect::<Vec<_>>()
            .into()
    }
}

impl fmt::Display for OffsetSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown =
            self.0
                .iter()
                .take(MAX_SHOWN_RANGES)
                .map(|range| match range.end.saturating_sub(1) {
                    last if last == range.start => format!("{last}"),
                    last => format!("{} to {last}", range.start),
                });
        let more = (self.0.len() > MAX_SHOWN_RANGES).then(|| "and more".into());
        write!(
            f,
            "{} {}",
            noun(self.count(), "offset", "offsets"),
            joined(shown.chain(more))
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agrees_with_sets_of_bits() {
        let of = |bits: i64| {
            let set = (0..6).filter(|at| bits >> at & 1 == 1);
            OffsetSet::from(set.map(|at| at..at + 1).collect::<Vec<_>>())
        };
        for (one, other) in (0..64 * 64).map(|both| (both / 64, both % 64)) {
            assert_eq!(of(one).union(&of(other)), of(one | other));
            assert_eq!(of(one).difference(&of(other)), of(one & !other));
            assert_eq!(of(one).count(), i64::from(one.count_ones()));
        }
        assert_eq!(format!("{}", of(0b10_0111)), "offsets 0 to 2, 5");
    }
}
