//! Remedies: advice for the operator, and the actions that implement it.
//!
//! No action deletes a file. An entry is *set aside* instead: moved or renamed to a place that
//! Kafka ignores. Misplaced records are *returned* by moving or copying them to their live
//! partition.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::target::Target;

/// The fix for a problem.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remedy {
    /// The instructions for the operator, including any cost.
    pub advice: String,
    /// Empty if a person has to decide, or if safety depends on other nodes.
    pub actions: Vec<Action>,
    pub condition: Condition,
}

/// The condition under which a remedy's actions are safe: without consent, they must neither lose
/// records (INV-11) nor serve deleted or foreign ones (INV-13).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Condition {
    Always,
    /// Always. The actions return records, and other remedies may depend on that.
    ReturnsRecords,
    /// Only after the remedies that return records, and in the same run.
    AfterReturns,
    /// If the user accepts these losses.
    LossAccepted(Vec<String>),
    /// If the user accepts that deleted or foreign records may be served (INV-13).
    OldRecordsAccepted,
}

/// One step of a remedy: a change on disk, or a command to print for the operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    MoveAside(Target),
    /// Sets a top-level entry of a log directory aside, if it exists.
    MoveAsideIfExists(Target),
    CopyAside(Target),
    /// Creates a file that does not exist.
    Write {
        target: Target,
        lines: Vec<String>,
    },
    /// Sets an entry aside by renaming it in place, to a name that Kafka ignores.
    Rename {
        target: Target,
        name: String,
    },
    /// Renames a directory of set-aside files to another name that Kafka ignores.
    RenameAside {
        target: Target,
        name: String,
    },
    /// Sets aside an entry that returned records replace, or from which they were copied.
    Replace(Target),
    /// Returns a file or a directory to service. `to` must not exist.
    Return {
        from: Target,
        to: Target,
        /// For a file, the size of its complete batches in bytes.
        size: u64,
        by: Transfer,
        /// The files that the copy of a directory leaves out.
        except: Vec<String>,
    },
    /// Formats an empty or absent directory as an additional log directory of the node.
    AddDirectory {
        directory: String,
        /// True if the directory may be the mount point of a missing disk. False if the metadata
        /// shows that no disk is missing.
        may_be_unmounted: bool,
    },
    /// Changes the owner of a directory recursively.
    ChangeOwner {
        user: u32,
        path: String,
    },
    /// Runs a Kafka tool against the cluster: the program, then its arguments. It changes no disk
    /// itself.
    RunKafkaTool(Vec<String>),
    /// Prints the records of a log from an offset on. It changes nothing.
    DumpRecords {
        log: String,
        from: i64,
    },
}

/// The records that an action puts back into service.
#[derive(Debug, Clone, Copy)]
pub struct ReturnedRecords<'a> {
    pub from: &'a Target,
    pub to: &'a Target,
    pub by: Transfer,
}

impl Action {
    /// Returns the records that the action puts back. The guards of INV-11 and INV-13 rely on this.
    pub const fn returned_records(&self) -> Option<ReturnedRecords<'_>> {
        match self {
            Self::Return { from, to, by, .. } => Some(ReturnedRecords { from, to, by: *by }),
            Self::MoveAside(_)
            | Self::MoveAsideIfExists(_)
            | Self::CopyAside(_)
            | Self::Write { .. }
            | Self::Rename { .. }
            | Self::RenameAside { .. }
            | Self::Replace(_)
            | Self::AddDirectory { .. }
            | Self::ChangeOwner { .. }
            | Self::RunKafkaTool(_)
            | Self::DumpRecords { .. } => None,
        }
    }
}

/// The way in which records are returned, cheapest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Transfer {
    Rename,
    /// From another log directory, or from a source that must stay intact.
    Copy,
    /// Decompresses a gzip file.
    Unpack,
}

impl Remedy {
    /// The slot for the finding's path in advice. No sentence or path can contain it.
    pub const PATH: &str = "\0";

    /// Returns the advice with `path` in each [slot](Self::PATH).
    pub fn fill_path(advice: &str, path: Option<&str>) -> String {
        advice.replace(Self::PATH, path.unwrap_or("the reported path"))
    }

    /// Creates a remedy without actions.
    pub fn new(advice: impl Into<String>) -> Self {
        Self {
            advice: advice.into(),
            actions: Vec::new(),
            condition: Condition::Always,
        }
    }

    /// Appends actions.
    #[must_use]
    pub fn with_actions(mut self, actions: impl IntoIterator<Item = Action>) -> Self {
        self.actions.extend(actions);
        self
    }

    /// Appends the action that sets `target` aside.
    #[must_use]
    pub fn with_move_aside(self, target: Target) -> Self {
        self.with_actions([Action::MoveAside(target)])
    }

    /// Adds the actions that write a file. An entry with its name is moved aside first.
    #[must_use]
    pub fn with_new_file(self, target: Target, exists: bool, lines: Vec<String>) -> Self {
        let moved = exists.then(|| Action::MoveAside(target.clone()));
        self.with_actions(moved)
            .with_actions([Action::Write { target, lines }])
    }

    /// Returns the advice without the actions.
    #[must_use]
    pub fn without_actions(&self) -> Self {
        Self::new(&self.advice)
    }

    /// Returns whether the actions return records, so that other remedies may depend on them.
    pub fn returns_records(&self) -> bool {
        self.condition == Condition::ReturnsRecords
    }

    /// Makes this remedy wait for those that return records, if it relies on them and is not one of
    /// them.
    #[must_use]
    pub fn after_returns(mut self, relies_on_returns: bool) -> Self {
        if relies_on_returns && !self.returns_records() {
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
