//! Phrases that the messages of several commands share.

use alloc::format;
use alloc::string::String;
use core::borrow::Borrow;

/// Puts a noun with a regular plural before a list of numbers: `node 1`, or `nodes 1, 2`.
pub(crate) fn with_noun(noun: &str, list: &str) -> String {
    let ending = if list.contains(',') { "s" } else { "" };
    format!("{noun}{ending} {list}")
}

/// Joins the first `limit` names, and counts the rest.
pub(crate) fn first_names(names: &[impl Borrow<str>], limit: usize) -> String {
    match names.split_at_checked(limit) {
        Some((first, rest @ [_, ..])) => format!("{} and {} more", first.join(", "), rest.len()),
        _ => names.join(", "),
    }
}
