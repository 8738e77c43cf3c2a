//! An input file of a check, and helpers that compare the locations of files.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::text::TextFile;
use krabka_format_formatter::internal::filesystem::components;
use zeroize::Zeroizing;

use super::keywords::{has_node_keywords, mentions_kafka};
use crate::container::files::split_path;
use crate::report::result::Checked;

pub(crate) struct Input {
    pub(crate) path: String,
    pub(crate) bytes: Zeroizing<Vec<u8>>,
    /// True if the user passed the file's path, and false if a directory search found it.
    pub(crate) is_explicit: bool,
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
        mentions_kafka(&TextFile::lossy(&self.bytes))
    }

    pub(crate) fn has_node_keywords(&self) -> bool {
        has_node_keywords(&TextFile::lossy(&self.bytes))
    }
}

/// Returns the components of a file's parent directory.
pub(crate) fn folders(path: &str) -> Vec<&str> {
    components(split_path(path).0)
}

/// Returns the number of leading components that two directories share.
pub(crate) fn common_depth(first: &[&str], second: &[&str]) -> usize {
    let pairs = first.iter().zip(second);
    pairs.take_while(|(first, second)| first == second).count()
}
