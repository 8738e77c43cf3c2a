//! Reproduces Java's hash order and path normalisation, so that the output matches Kafka's.

use krabka_format_config::java::order::sorted;

/// Orders texts as a `HashMap` with the default capacity does, if they are added in sorted order.
pub(super) fn hash_map_order(texts: Vec<&str>) -> Vec<&str> {
    let mut texts = sorted(texts);
    let buckets = (texts.len() * 4).div_ceil(3).next_power_of_two().max(16);
    texts.sort_by_cached_key(|text| bucket(text, buckets));
    texts
}

/// Returns the first key of a `HashMap` that Java 17 has copied from a sorted map.
pub(super) fn first_in_copied_map(texts: Vec<&str>) -> Option<&str> {
    let buckets = (texts.len() * 4 / 3 + 1).next_power_of_two();
    sorted(texts)
        .into_iter()
        .min_by_key(|text| bucket(text, buckets))
}

fn bucket(text: &str, buckets: usize) -> usize {
    let hash = text.encode_utf16().fold(0_u32, |hash, unit| {
        hash.wrapping_mul(31).wrapping_add(unit.into())
    });
    usize::try_from(hash ^ hash >> 16).unwrap_or(0) % buckets
}

/// Spells a path as `Paths.get` does: without repeated or trailing slashes.
pub(super) fn path(path: &str) -> String {
    let names: Vec<&str> = path.split('/').filter(|name| !name.is_empty()).collect();
    let root = if path.starts_with('/') { "/" } else { "" };
    format!("{root}{}", names.join("/"))
}
