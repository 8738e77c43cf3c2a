//! The options of a run.

use alloc::string::String;
use alloc::vec::Vec;

use super::notes::Note;
use crate::Code;
use crate::ids::NodeId;

/// The options of a run that do not depend on what it formats.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RunOptions {
    /// True if the run only reports what it would do.
    pub dry_run: bool,
    /// The time to use instead of the clock's, in milliseconds since the epoch.
    pub source_date_ms: Option<i64>,
    /// For tests: the run fails after it has written the file with this name.
    pub fail_after: Option<String>,
    /// The notes on the input of the request, such as a file of credentials. These notes are
    /// reported first.
    pub notes: Vec<Note>,
    /// The deadline for bootstrapping the cluster, in milliseconds since the epoch. After it, by
    /// the platform's clock, the node is formatted to join an existing quorum, with a new directory
    /// id.
    pub found_until_ms: Option<i64>,
    /// If set, the only nodes whose empty directories are formatted after `found_until_ms`. These
    /// nodes never get a warning about a new directory.
    pub replaced_nodes: Option<Vec<NodeId>>,
    /// True if a [warning](Note::is_warning) refuses the run before anything is written. A run that
    /// has nothing to format is never refused for a warning.
    pub strict: bool,
    /// The warnings that a strict run accepts. They are still reported.
    pub ignored: Vec<Code>,
    /// True if a run as root gives what it creates to the user and group of the nearest existing
    /// directory, so that the node's user can use it. The command line always sets this.
    pub inherit_owner: bool,
    /// The notes on the typed arguments. Only a run that formats a directory reports them.
    #[doc(hidden)]
    pub argument_notes: Vec<Note>,
}

impl RunOptions {
    /// Returns whether a warning with this code refuses a run that would write.
    #[doc(hidden)]
    pub fn refuses_warning(&self, code: Code) -> bool {
        self.strict && !self.ignored.contains(&code)
    }
}
