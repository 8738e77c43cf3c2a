//! Remedies as values: advice in words, and the actions that carry it out.
//!
//! No action deletes or replaces a file, so each can be undone by moving the files back. The
//! actions on a node's files become [`Work`] for `repair`, which judges the node again first.
//!
//! | file | job |
//! |---|---|
//! | `directories`, `metadata_log`, `partitions` | the remedies for one node |
//! | `elsewhere` | those for records in the wrong place, and what INV-11 refuses |
//! | `peers` | all other advice that involves other nodes |
//! | `restore` | the steps of a restore |
//! | `release` | what to do before an upgrade, or before going back |
//! | `work`, `offer`, `id` | what `repair` is to do, and how it knows a finding again |
//! | `shell` | the one renderer, for `sh` |
//! | `quoting` | names as words of `sh` |

pub(crate) mod directories;
pub(crate) mod elsewhere;
mod id;
pub(crate) mod metadata_log;
mod offer;
pub(crate) mod partitions;
pub(crate) mod peers;
mod quoting;
pub(crate) mod release;
pub(crate) mod restore;
mod shell;
mod target;
mod work;

use alloc::string::String;
use alloc::vec::Vec;

pub use id::{FindingId, InvalidFindingId};
pub(crate) use id::{Identified, LastSegment};
pub(crate) use offer::{Offer, Offers};
pub(crate) use shell::{
    Flag, OwnerLine, RepairLine, command, command_with, move_command, old_log_command,
};
pub(crate) use target::Target;
pub(crate) use work::{ByteRange, Change, Edit, EntryPath, LogFile, RestoredLog, Transfer, Work};

/// What helps against a problem.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Remedy {
    /// What to do, and what it costs.
    advice: String,
    /// Empty if a person has to decide, or if safety depends on other nodes.
    actions: Vec<Action>,
    condition: Condition,
}

/// When the actions of a remedy keep INV-11.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Condition {
    Always,
    /// Always, and others may rely on them.
    PutsBack,
    /// In one run with those that put records back, and after them.
    AfterReturns,
    /// If the user accepts these losses.
    Accepted(Vec<String>),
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
    /// Sets an entry aside by giving it a name that Kafka leaves alone.
    Rename {
        target: Target,
        name: String,
    },
    /// Gives a folder of things set aside another such name.
    RenameAside {
        target: Target,
        name: String,
    },
    /// Sets an entry aside that is in the way of records, or has handed them on.
    Replace(Target),
    /// Brings a file or a directory into service, under a name that no entry has.
    Return {
        from: Target,
        to: Target,
        /// The bytes of a file's whole batches.
        size: u64,
        by: Transfer,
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
    },
    /// Runs a tool of Kafka, the first word, against the cluster. It changes no disk by itself.
    AskCluster(Vec<String>),
    /// Prints the records of a log from an offset on. It changes nothing.
    Show {
        log: String,
        from: i64,
    },
}

impl Remedy {
    fn say(advice: impl Into<String>) -> Self {
        Self {
            advice: advice.into(),
            actions: Vec::new(),
            condition: Condition::Always,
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

    /// Returns the advice without the actions.
    pub(crate) fn in_words(&self) -> Self {
        Self::say(&self.advice)
    }

    pub(crate) fn puts_back(&self) -> bool {
        self.condition == Condition::PutsBack
    }

    pub(crate) fn after_returns(mut self, relies_on_them: bool) -> Self {
        if relies_on_them && !self.puts_back() {
            self.advice = "Once its records are back, move the rest away.".into();
            self.condition = Condition::AfterReturns;
        }
        self
    }

    pub(crate) const fn condition(&self) -> &Condition {
        &self.condition
    }

    pub(crate) fn advice(&self) -> &str {
        &self.advice
    }

    pub(crate) fn actions(&self) -> &[Action] {
        &self.actions
    }
}
