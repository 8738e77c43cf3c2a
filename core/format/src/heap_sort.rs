//! Sorts with little code.

use alloc::collections::BinaryHeap;
use alloc::vec::Vec;

/// Returns the items in ascending order. `sort_unstable` would add 3 kB to the init `.wasm` for each
/// item type.
pub(crate) fn sorted<T: Ord>(items: Vec<T>) -> Vec<T> {
    BinaryHeap::from(items).into_sorted_vec()
}
