//! A set of offsets.

use alloc::format;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Range;

use serde::{Deserialize, Serialize};

use crate::shown::{joined, noun};

/// The number of ranges that a message shows.
const MOST_SHOWN: usize = 8;

/// Ranges that are not empty, rise, and do not touch.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<Range<i64>>")]
pub(super) struct Offsets(Vec<Range<i64>>);

impl From<Vec<Range<i64>>> for Offsets {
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

impl Offsets {
    pub(super) fn of(range: Range<i64>) -> Self {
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
            .map(|it| it.end.saturating_sub(it.start))
            .fold(0, i64::saturating_add)
    }

    pub(super) fn with(&self, other: &Self) -> Self {
        [self.0.as_slice(), &other.0].concat().into()
    }

    pub(super) fn without(&self, other: &Self) -> Self {
        self.inverted().with(other).inverted()
    }

    fn inverted(&self) -> Self {
        let starts = [0].into_iter().chain(self.0.iter().map(|it| it.end));
        let ends = self.0.iter().map(|it| it.start).chain([i64::MAX]);
        starts
            .zip(ends)
            .map(|(start, end)| start..end)
            .collect::<Vec<_>>()
            .into()
    }
}

impl fmt::Display for Offsets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = self
            .0
            .iter()
            .take(MOST_SHOWN)
            .map(|range| match range.end.saturating_sub(1) {
                last if last == range.start => format!("{last}"),
                last => format!("{} to {last}", range.start),
            });
        let more = (self.0.len() > MOST_SHOWN).then(|| "and more".into());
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
            Offsets::from(set.map(|at| at..at + 1).collect::<Vec<_>>())
        };
        for (one, other) in (0..64 * 64).map(|both| (both / 64, both % 64)) {
            assert_eq!(of(one).with(&of(other)), of(one | other));
            assert_eq!(of(one).without(&of(other)), of(one & !other));
            assert_eq!(of(one).count(), i64::from(one.count_ones()));
        }
        assert_eq!(format!("{}", of(0b10_0111)), "offsets 0 to 2, 5");
    }
}
