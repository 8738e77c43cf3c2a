//! A remedy as a value: advice in words, and the actions with which `repair` carries it out.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::target::Target;

/// What helps against a problem.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remedy {
    /// What to do, and what it costs.
    pub advice: String,
    /// Empty if a person has to decide, or if safety depends on other nodes.
    pub actions: Vec<Action>,
    pub condition: Condition,
}

/// When the actions of a remedy keep INV-11 and INV-13.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Condition {
    Always,
    /// Always, and others may rely on them.
    PutsBack,
    /// In one run with those that put records back, and after them.
    AfterReturns,
    /// If the user accepts these losses.
    Accepted(Vec<String>),
    /// If the user accepts that deleted or foreign records may be served (INV-13).
    OldRecordsAccepted,
}

/// A change of a disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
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
        /// The files that the copy of a directory leaves out.
        except: Vec<String>,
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

/// How records reach their place, the cheapest way first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Transfer {
    Rename,
    /// From another log directory, or from a source that must stay intact.
    Copy,
    /// From a file of `gzip`.
    Unpack,
}

impl Remedy {
    pub fn say(advice: impl Into<String>) -> Self {
        Self {
            advice: advice.into(),
            actions: Vec::new(),
            condition: Condition::Always,
        }
    }

    #[must_use]
    pub fn by(mut self, actions: impl IntoIterator<Item = Action>) -> Self {
        self.actions.extend(actions);
        self
    }

    #[must_use]
    pub fn by_moving(self, target: Target) -> Self {
        self.by([Action::MoveAside(target)])
    }

    /// Adds the actions that write a file. An entry with its name is moved aside first.
    #[must_use]
    pub fn by_writing(self, target: Target, exists: bool, lines: Vec<String>) -> Self {
        let moved = exists.then(|| Action::MoveAside(target.clone()));
        self.by(moved).by([Action::Write { target, lines }])
    }

    /// Returns the advice without the actions.
    #[must_use]
    pub fn in_words(&self) -> Self {
        Self::say(&self.advice)
    }

    pub fn puts_back(&self) -> bool {
        self.condition == Condition::PutsBack
    }

    #[must_use]
    pub fn after_returns(mut self, relies_on_them: bool) -> Self {
        if relies_on_them && !self.puts_back() {
            self.advice = "Once its records are back, move the rest aside.".into();
            self.condition = Condition::AfterReturns;
        }
        self
    }

    pub const fn condition(&self) -> &Condition {
        &self.condition
    }

    pub fn advice(&self) -> &str {
        &self.advice
    }

    pub fn actions(&self) -> &[Action] {
        &self.actions
    }
}
