//! The partitions of a topic, by their index. Kafka numbers them from 0, and writes them in that
//! order, so an array has nearly all. A map has those that other records create.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::partition::Partition;

/// The array grows in one piece. `Replay::has_room` needs small steps.
const MOST_IN_ARRAY: usize = 256;

#[derive(Debug, Default)]
pub(crate) struct Partitions {
    first: Vec<Partition>,
    /// It has no index of `first`.
    others: BTreeMap<i32, Partition>,
}

impl Partitions {
    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(super) fn len(&self) -> usize {
        self.first.len().saturating_add(self.others.len())
    }

    pub(crate) fn get(&self, index: i32) -> Option<&Partition> {
        let in_array = usize::try_from(index)
            .ok()
            .and_then(|at| self.first.get(at));
        in_array.or_else(|| self.others.get(&index))
    }

    pub(super) fn get_mut(&mut self, index: i32) -> Option<&mut Partition> {
        let in_array = usize::try_from(index)
            .ok()
            .and_then(|at| self.first.get_mut(at));
        in_array.or_else(|| self.others.get_mut(&index))
    }

    /// Adds or replaces a partition. Returns true if it is added.
    pub(super) fn insert(&mut self, index: i32, new: Partition) -> bool {
        if let Some(old) = self.get_mut(index) {
            *old = new;
            return false;
        }
        if usize::try_from(index) == Ok(self.first.len()) && self.first.len() < MOST_IN_ARRAY {
            self.first.push(new);
        } else {
            self.others.insert(index, new);
        }
        true
    }

    pub(super) fn shrink_to_fit(&mut self) {
        self.first.shrink_to_fit();
    }

    /// Returns each partition with its index, by rising index.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (i32, &Partition)> {
        let [below, above] = [self.others.range(..0), self.others.range(0..)]
            .map(|others| others.map(|(index, partition)| (*index, partition)));
        below.chain((0..i32::MAX).zip(&self.first)).chain(above)
    }

    pub(crate) fn values(&self) -> impl Iterator<Item = &Partition> {
        self.iter().map(|(_, partition)| partition)
    }

    pub(super) fn values_mut(&mut self) -> impl Iterator<Item = &mut Partition> {
        self.first.iter_mut().chain(self.others.values_mut())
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
            let (mut partitions, mut map) = (Partitions::default(), BTreeMap::new());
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
            let listed = partitions.iter().map(|(index, one)| (index, one.leader));
            assert!(listed.eq(map));
        }
    }
}
