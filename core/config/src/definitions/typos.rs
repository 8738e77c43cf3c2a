//! Suggests a known key for a misspelled one, by edit distance.

use alloc::vec::Vec;

/// Names of at least this length may have two typos. Shorter names may have one.
const LONG_NAME_BYTES: usize = 14;

/// Returns the closest key, if any is close enough. Case and the choice of `.`, `_` or `-` are
/// ignored. The same words in another order count as one edit.
pub(super) fn nearest(
    name: &str,
    keys: impl Iterator<Item = &'static str>,
) -> Option<&'static str> {
    let name = name.to_ascii_lowercase().replace(['_', '-'], ".");
    let max_edits = if name.len() < LONG_NAME_BYTES { 1 } else { 2 };
    let distance_to = |key: &str| {
        (0..=max_edits)
            .find(|edits| is_within_edit_distance(name.as_bytes(), key.as_bytes(), *edits))
            .or_else(|| has_same_words(&name, key).then_some(1))
    };
    let candidates = keys.filter_map(|key| Some((distance_to(key)?, key)));
    candidates.min().map(|(_, key)| key)
}

/// Returns whether at most `max_edits` edits turn `name` into `key`. An edit inserts, deletes or
/// replaces a byte, or swaps two adjacent bytes.
pub fn is_within_edit_distance(mut name: &[u8], mut key: &[u8], max_edits: usize) -> bool {
    if name.len().abs_diff(key.len()) > max_edits {
        return false;
    }
    while let ([name_byte, name_rest @ ..], [key_byte, key_rest @ ..]) = (name, key)
        && name_byte == key_byte
    {
        name = name_rest;
        key = key_rest;
    }
    let ([name_byte, name_rest @ ..], [key_byte, key_rest @ ..]) = (name, key) else {
        return true;
    };
    max_edits.checked_sub(1).is_some_and(|edits_left| {
        let after_swap = name_rest
            .strip_prefix(&[*key_byte])
            .zip(key_rest.strip_prefix(&[*name_byte]));
        is_within_edit_distance(name_rest, key_rest, edits_left)
            || is_within_edit_distance(name_rest, key, edits_left)
            || is_within_edit_distance(name, key_rest, edits_left)
            || after_swap.is_some_and(|(name, key)| is_within_edit_distance(name, key, edits_left))
    })
}

fn has_same_words(name: &str, key: &str) -> bool {
    name.len() == key.len()
        && name.split('.').all(|word| key.contains(word))
        && sorted_words(name) == sorted_words(key)
}

fn sorted_words(name: &str) -> Vec<&str> {
    let mut words: Vec<&str> = name.split('.').collect();
    words.sort_unstable();
    words
}
