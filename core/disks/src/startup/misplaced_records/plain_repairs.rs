//! An index of the *plain repairs*: the remedies that put records back without consent.
//!
//! One `repair` command may apply them all, so no other remedy may rely on an entry that they change.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Action, Remedy, Target};

use super::logs::LogName;

/// The plain repairs that were offered so far. A log has at most one, so the log's directory name
/// identifies its repair.
#[derive(Default)]
pub(super) struct PlainRepairs {
    by_log: BTreeMap<String, Remedy>,
    /// For each entry that a repair moves or creates, the log of that repair.
    log_by_entry: BTreeMap<Target, String>,
    /// Those entries, and all directories above them.
    changed_trees: BTreeSet<Target>,
}

/// The repair of one log.
#[derive(Clone, Copy)]
pub(super) struct PlainRepair<'a> {
    pub(super) log: &'a str,
    pub(super) remedy: &'a Remedy,
}

impl PlainRepairs {
    pub(super) fn add(&mut self, log: LogName<'_>, remedy: &Remedy) {
        for entry in remedy.actions().iter().flat_map(affected_entries) {
            self.changed_trees.extend(entry.ancestors());
            self.log_by_entry
                .insert(entry.clone(), log.directory_name());
        }
        self.by_log.insert(log.directory_name(), remedy.clone());
    }

    /// Returns the repair that puts records back into the log with this directory name.
    pub(super) fn of_log(&self, name: &str) -> Option<PlainRepair<'_>> {
        let (log, remedy) = self.by_log.get_key_value(name)?;
        Some(PlainRepair { log, remedy })
    }

    /// Returns the repair that moves or creates `entry`, or a directory above it.
    pub(super) fn moving(&self, entry: &Target) -> Option<PlainRepair<'_>> {
        let mut ancestors = entry.ancestors();
        self.of_log(ancestors.find_map(|ancestor| self.log_by_entry.get(&ancestor))?)
    }

    /// Returns whether a repair moves or creates `entry`, or anything in it.
    pub(super) fn change_within(&self, entry: &Target) -> bool {
        self.changed_trees.contains(entry)
    }

    /// Returns whether the actions change an entry that a repair changes too.
    pub(super) fn overlap(&self, actions: &[Action]) -> bool {
        let mut entries = actions.iter().flat_map(affected_entries);
        entries.any(|entry| self.change_within(entry) || self.moving(entry).is_some())
    }
}

/// Lists the entries that an action of a plan takes away or creates.
fn affected_entries(action: &Action) -> Vec<&Target> {
    match action {
        Action::Replace(entry) | Action::Write { target: entry, .. } => [entry].into(),
        Action::Return { from, to, .. } => [from, to].into(),
        // A plan moves only a checkpoint aside, which plans may share. It has none of the others.
        Action::MoveAside(_)
        | Action::MoveAsideIfExists(_)
        | Action::CopyAside(_)
        | Action::Rename { .. }
        | Action::RenameAside { .. }
        | Action::AddDirectory { .. }
        | Action::ChangeOwner { .. }
        | Action::RunKafkaTool(_)
        | Action::DumpRecords { .. } => Vec::new(),
    }
}
