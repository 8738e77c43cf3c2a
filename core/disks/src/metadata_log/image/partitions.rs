//! A map from partition index to partition, optimised for the usual case.
//!
//! Kafka creates partitions in the order 0, 1, 2, …, so nearly all fit in a vector. Any others go
//! into a `BTreeMap`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::partition::Partition;

/// Caps the vector's reallocations, because `Replay::has_room` assumes small allocations.
const MAX_DENSE: usize = 256;

#[derive(Debug, Default)]
pub(crate) struct Partitions {
    /// The partitions `0..dense.len()`.
    dense: Vec<Partition>,
    /// All other partitions.
    sparse: BTreeMap<i32, Partition>,
}

impl Partitions {
    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(super) fn len(&self) -> usize {
        self.dense.len().saturating_add(self.sparse.len())
    }

    pub(crate) fn get(&self, index: i32) -> Option<&Partition> {
        let in_dense = usize::try_from(index)
            .ok()
            .and_then(|at| self.dense.get(at));
        in_dense.or_else(|| self.sparse.get(&index))
    }

    pub(super) fn get_mut(&mut self, index: i32) -> Option<&mut Partition> {
        let in_dense = usize::try_from(index)
            .ok()
            .and_then(|at| self.dense.get_mut(at));
        in_dense.or_else(|| self.sparse.get_mut(&index))
    }

    /// Adds or replaces a partition. Returns true if the index is new.
    pub(super) fn insert(&mut self, index: i32, new: Partition) -> bool {
        if let Some(old) = self.get_mut(index) {
            *old = new;
            return false;
        }
        if usize::try_from(index) == Ok(self.dense.len()) && self.dense.len() < MAX_DENSE {
            self.dense.push(new);
        } else {
            self.sparse.insert(index, new);
        }
        true
    }

    pub(super) fn shrink_to_fit(&mut self) {
        self.dense.shrink_to_fit();
    }

    /// Returns each partition with its index, in ascending order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (i32, &Partition)> {
        let [below, above] = [self.sparse.range(..0), self.sparse.range(0..)]
            .map(|sparse| sparse.map(|(index, partition)| (*index, partition)));
        below.chain((0..i32::MAX).zip(&self.dense)).chain(above)
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &Partition> {
        self.iter().map(|(_, partition)| partition)
    }

    pub(super) fn values_mut(&mut self) -> impl Iterator<Item = &mut Partition> {
        self.dense.iter_mut().chain(self.sparse.values_mut())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn behaves_as_a_map() {
        let orders: [Vec<i32>; 4] = [
            (0..300).chain(250..260).collect(),
            (0..300).rev().chain(0..300).collect(),
            [2, 0, 1, 2, 3, 1].into(),
            [i32::MAX, 0, -1, 1, i32::MIN, -1].into(),
        ];
        for order in orders {
            let mut partitions = Partitions::default();
            let mut map = BTreeMap::new();
            for (leader, index) in (0..).zip(order) {
                let new = Partition {
                    leader,
                    ..Partition::default()
                };
                let is_added = map.insert(index, leader).is_none();
                assert_eq!(partitions.insert(index, new), is_added);
                assert_eq!(partitions.get(index).unwrap().leader, leader);
            }
            assert_eq!(partitions.len(), map.len());
            assert_eq!(partitions.values_mut().count(), map.len());
            assert!(partitions.get(300).is_none());
            let listed = partitions
                .iter()
                .map(|(index, partition)| (index, partition.leader));
            assert!(listed.eq(map));
        }
    }
}
