//! Numbered things in sets that can be joined.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

/// For each number, a smaller one of its set, or itself if it is the first.
pub(super) struct DisjointSets(Vec<usize>);

impl DisjointSets {
    /// Puts each number below `count` into a set of its own.
    pub(super) fn new(count: usize) -> Self {
        Self((0..count).collect())
    }

    /// Returns the smallest number of the set.
    pub(super) fn first(&mut self, mut number: usize) -> usize {
        while let Some(above) = self.0.get(number).copied().filter(|above| *above != number) {
            // Shortens the way for the next call.
            let next = self.0.get(above).copied().unwrap_or(above);
            self.point(number, next);
            number = next;
        }
        number
    }

    pub(super) fn join(&mut self, number: usize, other: usize) {
        let (number, other) = (self.first(number), self.first(other));
        self.point(number.max(other), number.min(other));
    }

    fn point(&mut self, number: usize, to: usize) {
        if let Some(above) = self.0.get_mut(number) {
            *above = to;
        }
    }

    /// Returns the sets, each in ascending order, by their first numbers.
    pub(super) fn sets(&mut self) -> BTreeMap<usize, Vec<usize>> {
        let mut sets = BTreeMap::<usize, Vec<usize>>::new();
        for number in 0..self.0.len() {
            sets.entry(self.first(number)).or_default().push(number);
        }
        sets
    }
}
