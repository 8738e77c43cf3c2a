//! What was true when a node was looked at. A command may be pasted hours later, in another
//! directory or on another machine, where the same paths lead to other files.

use alloc::string::String;
use alloc::vec::Vec;

/// The node that a command is for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Premise {
    pub(crate) root: Root,
    pub(crate) node_id: i32,
    pub(crate) cluster_id: Option<String>,
    /// The log directories whose `meta.properties` has these ids.
    pub(crate) witnesses: Vec<String>,
    /// Each start of a node makes its metadata log longer.
    pub(crate) last_segment: Option<LastSegment>,
}

/// Where a command finds the log directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Root {
    /// At the given paths.
    AsGiven,
    /// At the first directory in `$KEPT`, which the operator sets: the given one may be a copy.
    Kept,
}

/// The last segment of the metadata log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LastSegment {
    pub(crate) segment: super::Target,
    pub(crate) size: u64,
}

impl Premise {
    /// Returns the directory that shows best whose node `directory` belongs to.
    pub(super) fn witness(&self, directory: &str) -> Option<&str> {
        let own = self.witnesses.iter().find(|witness| *witness == directory);
        own.or(self.witnesses.first()).map(String::as_str)
    }
}
