//! The order of Java's sorted collections.

use alloc::vec::Vec;

/// Sorts and deduplicates strings as a `TreeSet` does, by their UTF-16 code units.
pub fn sorted<T: AsRef<str>>(mut texts: Vec<T>) -> Vec<T> {
    texts.sort_by(|a, b| a.as_ref().encode_utf16().cmp(b.as_ref().encode_utf16()));
    texts.dedup_by(|a, b| a.as_ref() == b.as_ref());
    texts
}
