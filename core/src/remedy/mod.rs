//! Remedies as values: advice in words, and the actions that carry it out.
//!
//! No action deletes or replaces a file, so each can be undone by moving the files back. The
//! actions on a node's files become [`Work`] for `repair`, which judges the node again first.
//!
//! | file | job |
//! |---|---|
//! | `directories`, `metadata_log`, `partitions` | the remedies for one node |
//! | `peers` | all other advice that involves other nodes |
//! | `restore` | the steps of a restore |
//! | `release` | what to do before an upgrade, or before going back |
//! | `work`, `offer`, `id` | what `repair` is to do, and how it knows a finding again |
//! | `shell` | the one renderer, for `sh` |
//! | `quoting` | names as words of `sh` |

pub(crate) mod directories;
mod id;
pub(crate) mod metadata_log;
mod offer;
pub(crate) mod partitions;
pub(crate) mod peers;
mod quoting;
pub(crate) mod release;
pub(crate) mod restore;
mod shell;
mod work;

use alloc::string::String;
use alloc::vec::Vec;

use crate::filesystem::join;

pub use id::{FindingId, InvalidFindingId};
pub(crate) use id::{Identified, LastSegment};
pub(crate) use offer::{Offer, Offers};
pub(crate) use shell::{Flag, OwnerLine, RepairLine, command, move_command, old_log_command};
pub(crate) use work::{Change, Edit, Spot, Work};

/// What helps against a problem.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Remedy {
    /// What to do, and what it costs.
    advice: String,
    /// Empty if a person has to decide, or if safety depends on other nodes.
    actions: Vec<Action>,
}

/// An entry of a log directory, or of a directory in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Target {
    /// The log directory, as it was given.
    pub(crate) directory: String,
    /// The path below it.
    pub(crate) entry: String,
}

/// A change of a disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Action {
    MoveAside(Target),
    /// The entry is at the top of its log directory, and may be missing.
    MoveAsideIfThere(Target),
    CopyAside(Target),
    /// Creates a file that does not exist.
    Write {
        target: Target,
        lines: Vec<String>,
    },
    /// Gives an entry a name that no entry has.
    Rename {
        target: Target,
        name: &'static str,
    },
    /// Makes an empty or absent directory one of the node.
    AddDirectory {
        directory: String,
        /// True unless the metadata shows that the node lacks no disk. The directory may then be the
        /// mount point of one.
        may_be_unmounted: bool,
    },
    /// Formats `$DIR` with the metadata log at `$FROM`.
    Restore {
        node_id: i32,
        /// True if the node keeps the log directories at `$KEPT`.
        keeps_partitions: bool,
        /// True if the run reads the answers at `$REPORTS`.
        needs_answers: bool,
        flags: Vec<String>,
    },
    /// Makes a user the owner of a directory and all in it.
    GiveTo {
        user: u32,
        path: String,
        /// True if the owner also needs the rights to read and write.
        opens: bool,
    },
    /// Runs a tool of Kafka, the first word, against the cluster. It changes no disk by itself.
    AskCluster(Vec<String>),
    /// Prints the records of a log from an offset on. It changes nothing.
    Show {
        log: String,
        from: i64,
    },
}

impl Target {
    pub(crate) fn new(directory: &str, entry: &str) -> Self {
        Self {
            directory: directory.into(),
            entry: entry.into(),
        }
    }

    /// Returns an entry of this directory.
    pub(crate) fn file(&self, name: &str) -> Self {
        Self::new(&self.directory, &join(&self.entry, name))
    }

    pub(crate) fn path(&self) -> String {
        join(&self.directory, &self.entry)
    }
}

impl Remedy {
    fn say(advice: impl Into<String>) -> Self {
        Self {
            advice: advice.into(),
            actions: Vec::new(),
        }
    }

    fn by(mut self, actions: impl IntoIterator<Item = Action>) -> Self {
        self.actions.extend(actions);
        self
    }

    fn by_moving(self, target: Target) -> Self {
        self.by([Action::MoveAside(target)])
    }

    /// Adds the actions that write a file. An entry with its name is moved aside first.
    fn by_writing(self, target: Target, exists: bool, lines: Vec<String>) -> Self {
        let moved = exists.then(|| Action::MoveAside(target.clone()));
        self.by(moved).by([Action::Write { target, lines }])
    }

    pub(crate) fn advice(&self) -> &str {
        &self.advice
    }

    pub(crate) fn actions(&self) -> &[Action] {
        &self.actions
    }
}
