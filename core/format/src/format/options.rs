//! The options of a run.

use alloc::string::String;
use alloc::vec::Vec;

use crate::Code;
use crate::diagnostics::Diagnostic;
use crate::ids::NodeId;

/// The options of a run that do not depend on what it formats. The defaults are those of the command
/// line.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate option")]
pub struct RunOptions {
    /// True if the run only reports what it would do.
    pub dry_run: bool,
    /// The time to use instead of the clock's, in milliseconds since the epoch.
    pub source_date_ms: Option<i64>,
    /// For tests: the run fails after it has written the file with this name.
    pub fail_after: Option<String>,
    /// The notes on the input of the request, such as a file of credentials. These notes are
    /// reported first.
    pub notes: Vec<Diagnostic>,
    /// The deadline for bootstrapping the cluster, in milliseconds since the epoch. After it, by
    /// the platform's clock, only a replaced node is formatted. In a dynamic quorum, it then joins
    /// the existing voters.
    pub found_until_ms: Option<i64>,
    /// The nodes that may format a new disk, or one that replaces a lost disk. No other node gets a
    /// directory once it has run, or after `found_until_ms`.
    pub replaced_nodes: Option<Vec<NodeId>>,
    /// Further such nodes, each with a deadline in milliseconds since the epoch. After it, by the
    /// platform's clock, the entry counts as absent.
    pub replaced_nodes_until_ms: Vec<(NodeId, i64)>,
    /// True if every [warning](crate::Note::warning) refuses the run before anything is written. Otherwise,
    /// only those about a silently wrong result do. This refuses no run that has nothing to format.
    pub strict: bool,
    /// The warnings that do not refuse the run. They are still reported.
    pub ignored: Vec<Code>,
    /// True if a run as root gives what it creates to the user and group of the nearest existing
    /// directory, so that the node's user can use it. This is the default.
    pub inherit_owner: bool,
    /// The notes on the typed arguments. Only a run that formats a directory reports them.
    pub argument_notes: Vec<Diagnostic>,
    /// True if a person reads the notes on a terminal.
    pub is_interactive: bool,
}

impl Default for RunOptions {
    fn default() -> Self {
        Self {
            dry_run: false,
            source_date_ms: None,
            fail_after: None,
            notes: Vec::new(),
            found_until_ms: None,
            replaced_nodes: None,
            replaced_nodes_until_ms: Vec::new(),
            strict: false,
            ignored: Vec::new(),
            inherit_owner: true,
            argument_notes: Vec::new(),
            is_interactive: false,
        }
    }
}
