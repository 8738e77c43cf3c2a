//! Builds B-trees without sorting.

/// Collects into a `BTreeMap` or a `BTreeSet`. `Iterator::collect` sorts the items first, which adds a
/// copy of the stable sort to the init `.wasm` for each item type.
pub(crate) fn collect<Tree: Default + Extend<Item>, Item>(
    items: impl IntoIterator<Item = Item>,
) -> Tree {
    let mut tree = Tree::default();
    tree.extend(items);
    tree
}
