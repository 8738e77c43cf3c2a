//! A union-find structure over the indexes `0..count`.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

/// Stores the parent of each index. The root of a set is its smallest index, and its own parent.
pub(super) struct DisjointSets(Vec<usize>);

impl DisjointSets {
    /// Creates one set for each index below `count`.
    pub(super) fn new(count: usize) -> Self {
        Self((0..count).collect())
    }

    /// Returns the smallest index in the set of `index`.
    pub(super) fn root(&mut self, mut index: usize) -> usize {
        while let Some(parent) = self.0.get(index).copied().filter(|parent| *parent != index) {
            // Path halving speeds up later calls.
            let grandparent = self.0.get(parent).copied().unwrap_or(parent);
            self.set_parent(index, grandparent);
            index = grandparent;
        }
        index
    }

    pub(super) fn join(&mut self, index: usize, other: usize) {
        let root = self.root(index);
        let other_root = self.root(other);
        self.set_parent(root.max(other_root), root.min(other_root));
    }

    fn set_parent(&mut self, index: usize, new_parent: usize) {
        if let Some(parent) = self.0.get_mut(index) {
            *parent = new_parent;
        }
    }

    /// Returns the sets by their roots, each in ascending order.
    pub(super) fn sets(&mut self) -> BTreeMap<usize, Vec<usize>> {
        let mut sets = BTreeMap::<usize, Vec<usize>>::new();
        for index in 0..self.0.len() {
            sets.entry(self.root(index)).or_default().push(index);
        }
        sets
    }
}
