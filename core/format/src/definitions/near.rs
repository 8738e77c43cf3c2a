//! The known key that the author of an unknown one has probably meant.

use alloc::vec::Vec;

/// A name of this length may have two slips. A shorter one may have one.
const LONG_NAME: usize = 14;

/// Returns the key with the fewest slips. Case and the kind of separators do not count, and another
/// order of the same words is one slip.
pub(super) fn nearest(
    name: &str,
    keys: impl Iterator<Item = &'static str>,
) -> Option<&'static str> {
    let name = name.to_ascii_lowercase().replace(['_', '-'], ".");
    let most_slips = if name.len() < LONG_NAME { 1 } else { 2 };
    let slips = |key: &str| {
        let typed =
            (0..=most_slips).find(|slips| is_within(name.as_bytes(), key.as_bytes(), *slips));
        typed.or_else(|| has_same_words(&name, key).then_some(1))
    };
    let candidates = keys.filter_map(|key| Some((slips(key)?, key)));
    candidates.min().map(|(_, key)| key)
}

/// Returns whether at most `slips` characters are missing, added, wrong, or swapped with the next.
pub fn is_within(mut name: &[u8], mut key: &[u8], slips: usize) -> bool {
    if name.len().abs_diff(key.len()) > slips {
        return false;
    }
    while let ([first, name_rest @ ..], [other, key_rest @ ..]) = (name, key)
        && first == other
    {
        (name, key) = (name_rest, key_rest);
    }
    let ([first, name_rest @ ..], [other, key_rest @ ..]) = (name, key) else {
        return true;
    };
    slips.checked_sub(1).is_some_and(|slips| {
        let after_swap = name_rest
            .strip_prefix(&[*other])
            .zip(key_rest.strip_prefix(&[*first]));
        is_within(name_rest, key_rest, slips)
            || is_within(name_rest, key, slips)
            || is_within(name, key_rest, slips)
            || after_swap.is_some_and(|(name, key)| is_within(name, key, slips))
    })
}

fn has_same_words(name: &str, key: &str) -> bool {
    name.len() == key.len()
        && name.split('.').all(|word| key.contains(word))
        && words(name) == words(key)
}

fn words(name: &str) -> Vec<&str> {
    let mut words: Vec<&str> = name.split('.').collect();
    words.sort_unstable();
    words
}
