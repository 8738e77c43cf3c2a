//! A file that takes part in a check.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::components;
use zeroize::Zeroizing;

use super::marks::{has_marks_of_a_node, mentions_kafka, searchable};
use crate::container::files::split_path;
use crate::report::result::Checked;

pub(crate) struct Input {
    pub(crate) path: String,
    pub(crate) bytes: Zeroizing<Vec<u8>>,
    /// True if the user has named the file, and false if it was found in a directory.
    pub(crate) is_named: bool,
    /// Its position among all inputs, by which the results are ordered.
    pub(crate) position: usize,
}

/// The result for one input, or for inputs that are checked together.
pub(crate) struct InputResult {
    pub(crate) position: usize,
    pub(crate) checked: Checked,
}

impl Input {
    pub(crate) fn mentions_kafka(&self) -> bool {
        mentions_kafka(&searchable(&self.bytes))
    }

    pub(crate) fn has_marks_of_a_node(&self) -> bool {
        has_marks_of_a_node(&searchable(&self.bytes))
    }
}

/// Returns the names of the folders above a file.
pub(crate) fn folders(path: &str) -> Vec<&str> {
    components(split_path(path).0)
}

/// Returns the number of folders that two files have above them in common.
pub(crate) fn common_depth(first: &[&str], second: &[&str]) -> usize {
    let pairs = first.iter().zip(second);
    pairs.take_while(|(first, second)| first == second).count()
}
