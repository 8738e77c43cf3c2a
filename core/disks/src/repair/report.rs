//! The result of a repair. The steps and undo commands come from the plan that is executed, so a
//! dry run lists exactly what a real run does.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Owner;
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::filesystem::{join, join_all};
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::{ExitCode, Note};
use serde::Serialize;

use super::plan::Plan;
use super::record::Attempt;
use super::{RepairError, Request};
use crate::remedy::{Change, Edit, command_on, move_command};

/// What a repair has done. As JSON, it is one object with the names of these fields in `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// The version of the layout of the JSON.
    pub schema: u32,
    /// The id that was given.
    pub finding: String,
    /// How the run has ended.
    pub result: Outcome,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// True if this run may have changed a disk.
    pub changed: bool,
    /// All steps in order. A failed run may have completed only some.
    pub steps: Vec<RepairStep>,
    /// Shell commands that undo the steps, in the order to run them. Copies need no undo.
    pub undo: Vec<String>,
    /// The path of a script for `sh` that undoes the completed steps. A dry run writes none.
    pub undo_file: Option<String>,
    /// The node's user, to whom root gives new files. That user can edit `undo_file`, so run the
    /// script as that user. `None` unless root runs the repair.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<Owner>,
    /// The notes and warnings about owners.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
    /// Why the run was refused, or has failed.
    pub error: Option<Failure>,
}

/// How a run has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// All steps are done, and synced.
    Repaired,
    /// A dry run has found the finding.
    Planned,
    /// An earlier run has done all steps.
    DoneBefore,
    /// No step was begun.
    Refused,
    /// A step has failed. The same command finishes the job.
    Failed,
}

/// One step of a repair.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RepairStep {
    /// What happens.
    pub action: RepairStepKind,
    /// The entry that the step acts on.
    pub path: String,
    /// The new path, or that of the copy.
    pub to: Option<String>,
}

/// What a step does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum RepairStepKind {
    /// It copies a file or a directory. A gzipped segment is unpacked.
    Copy,
    /// Renames an entry.
    Move,
    /// Creates a file.
    Write,
}

impl Report {
    pub(super) fn new(request: &Request) -> Self {
        Self {
            schema: SCHEMA,
            finding: request.id.to_string(),
            result: Outcome::Refused,
            exit_code: ExitCode::Success,
            changed: false,
            steps: Vec::new(),
            undo: Vec::new(),
            undo_file: None,
            owner: None,
            notes: Vec::new(),
            error: None,
        }
    }

    /// Returns the command that runs [`undo_file`](Self::undo_file) as the user who owns it.
    pub fn undo_file_command(&self) -> Option<String> {
        let shell = match self.owner {
            Some(Owner { user, group, .. }) => {
                format!("setpriv --reuid={user} --regid={group} --clear-groups sh")
            }
            None => "sh".into(),
        };
        command_on(&shell, &[self.undo_file.as_ref()?])
    }

    /// Returns the report as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }

    pub(super) fn fail(&mut self, error: &RepairError) {
        if self.result != Outcome::Refused {
            self.result = Outcome::Failed;
        }
        self.exit_code = error.code().exit_code();
        self.error = Some(Failure::new(error.code(), error.to_string(), error.path()));
    }

    pub(super) fn describe(&mut self, result: Outcome, plan: &Plan, request: &Request) {
        let attempt = &plan.attempt;
        let work = &plan.record.work;
        let paths = &request.options.paths;
        let disk = |number: usize| paths.get(number).map_or("", String::as_str);
        self.result = result;
        for entry_path in &work.copies {
            self.steps.push(RepairStep {
                action: RepairStepKind::Copy,
                path: entry_path.path(paths),
                to: Some(join_all(
                    disk(entry_path.disk),
                    &attempt.copied_path(entry_path),
                )),
            });
        }
        for (index, change) in work.changes().enumerate() {
            self.add_change(index, change, attempt, paths);
        }
        self.undo.reverse();
    }

    /// Adds the step for one change, and the command that undoes it.
    fn add_change(&mut self, index: usize, change: &Change, attempt: &Attempt, paths: &[String]) {
        let disk = paths.get(change.entry_path.disk).map_or("", String::as_str);
        let path = change.entry_path.path(paths);
        let undone = attempt.undone_path(disk, index);
        match &change.edit {
            Edit::MoveAside | Edit::Replace => {
                let to = join_all(disk, &attempt.moved_path(change));
                // The undo names the parent. If it named the entry and the node had recreated
                // that directory, `mv` would nest the old directory inside the new one.
                let parent = match change.entry_path.entry.rsplit_once('/') {
                    Some((parent, _)) => join(disk, parent),
                    None => disk.into(),
                };
                self.undo.extend(move_command(&to, &parent));
                self.add_step(RepairStepKind::Move, path, Some(to));
            }
            Edit::Rename(name) => {
                let to = join(disk, name);
                self.undo.extend(move_command(&to, &path));
                self.add_step(RepairStepKind::Move, path, Some(to));
            }
            Edit::Return {
                from,
                by: Transfer::Rename,
                ..
            } => {
                let from = from.path(paths);
                self.undo.extend(move_command(&path, &from));
                self.add_step(RepairStepKind::Move, from, Some(path));
            }
            Edit::Return { from, .. } => {
                self.undo.extend(move_command(&path, &undone));
                self.add_step(RepairStepKind::Copy, from.path(paths), Some(path));
            }
            Edit::Write(_) | Edit::AddDirectory { .. } | Edit::Salvage(_) | Edit::Restore(_) => {
                self.undo.extend(move_command(&path, &undone));
                self.add_step(RepairStepKind::Write, path, None);
            }
        }
    }

    fn add_step(&mut self, action: RepairStepKind, path: String, to: Option<String>) {
        self.steps.push(RepairStep { action, path, to });
    }
}
