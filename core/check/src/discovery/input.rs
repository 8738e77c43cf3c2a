//! A file that takes part in a check.

use alloc::string::String;
use alloc::vec::Vec;

use zeroize::Zeroizing;

use super::marks::{has_marks_of_a_node, mentions_kafka, searchable};
use super::result::Checked;
use crate::containers::files::split_path;
use crate::filesystem::components;

pub(super) struct Input {
    pub(super) path: String,
    pub(super) bytes: Zeroizing<Vec<u8>>,
    /// True if the user has named the file, and false if it was found in a directory.
    pub(super) is_named: bool,
    /// Its position among all inputs, by which the results are ordered.
    pub(super) position: usize,
}

/// The result for one input, or for inputs that are checked together.
pub(super) struct InputResult {
    pub(super) position: usize,
    pub(super) checked: Checked,
}

impl Input {
    pub(super) fn mentions_kafka(&self) -> bool {
        mentions_kafka(&searchable(&self.bytes))
    }

    pub(super) fn has_marks_of_a_node(&self) -> bool {
        has_marks_of_a_node(&searchable(&self.bytes))
    }
}

/// Returns the names of the folders above a file.
pub(super) fn folders(path: &str) -> Vec<&str> {
    components(split_path(path).0)
}

/// Returns the number of folders that two files have above them in common.
pub(super) fn common_depth(first: &[&str], second: &[&str]) -> usize {
    let pairs = first.iter().zip(second);
    pairs.take_while(|(first, second)| first == second).count()
}
