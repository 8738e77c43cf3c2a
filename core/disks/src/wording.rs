//! Phrases that the messages of several commands share.

use alloc::format;
use alloc::string::String;

/// Puts a noun with a regular plural before a list of numbers: `node 1`, or `nodes 1, 2`.
pub(crate) fn with_noun(noun: &str, list: &str) -> String {
    let ending = if list.contains(',') { "s" } else { "" };
    format!("{noun}{ending} {list}")
}
