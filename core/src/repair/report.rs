//! The result of a repair as a value.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use serde::Serialize;

use super::plan::Plan;
use super::{RepairError, Request};
use crate::ExitCode;
use crate::filesystem::{join, join_all};
use crate::format::{Failure, SCHEMA};
use crate::json::encoded;
use crate::remedy::{Edit, Transfer, move_command};

/// What a repair has done. As JSON, it is one object with the names of these fields in `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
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
    /// All that the repair does, in its order. A run that has failed may have done only some.
    pub steps: Vec<RepairStep>,
    /// The lines for `sh` that undo all steps, in their order. A copy needs none.
    pub undo: Vec<String>,
    /// Why the run was refused, or has failed.
    pub error: Option<Failure>,
}

/// The end of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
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
#[non_exhaustive]
pub struct RepairStep {
    /// What happens.
    pub action: RepairStepKind,
    /// The entry that it happens to.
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
    /// It renames an entry.
    Move,
    /// It creates a file.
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
            error: None,
        }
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
        let (attempt, work) = (&plan.attempt, &plan.record.work);
        let paths = &request.question.paths;
        let disk = |number: usize| paths.get(number).map_or("", String::as_str);
        self.result = result;
        for spot in &work.copies {
            self.steps.push(RepairStep {
                action: RepairStepKind::Copy,
                path: spot.path(paths),
                to: Some(join_all(disk(spot.disk), &attempt.copied(spot))),
            });
        }
        for (number, change) in work.changes().enumerate() {
            let (disk, path) = (disk(change.spot.disk), change.spot.path(paths));
            let undone = join_all(disk, &attempt.file(&format!("undone-{number}")));
            let step = |action, path, to| RepairStep { action, path, to };
            let (undo, step) = match &change.edit {
                // Into the directory: if the node has created the entry anew, `mv` would move the
                // old one into that.
                Edit::MoveAside | Edit::Replace => {
                    let to = join_all(disk, &attempt.moved(change));
                    let holder = change
                        .spot
                        .entry
                        .rsplit_once('/')
                        .map(|(it, _)| join(disk, it));
                    let undo = move_command(&to, holder.as_deref().unwrap_or(disk));
                    (undo, step(RepairStepKind::Move, path, Some(to)))
                }
                Edit::Rename(name) => {
                    let to = join(disk, name);
                    (
                        move_command(&to, &path),
                        step(RepairStepKind::Move, path, Some(to)),
                    )
                }
                Edit::Return {
                    from,
                    by: Transfer::Rename,
                    ..
                } => {
                    let from = from.path(paths);
                    (
                        move_command(&path, &from),
                        step(RepairStepKind::Move, from, Some(path)),
                    )
                }
                Edit::Return { from, .. } => (
                    move_command(&path, &undone),
                    step(RepairStepKind::Copy, from.path(paths), Some(path)),
                ),
                Edit::Write(_)
                | Edit::AddDirectory { .. }
                | Edit::Salvage(_)
                | Edit::Restore(_) => (
                    move_command(&path, &undone),
                    step(RepairStepKind::Write, path, None),
                ),
            };
            self.undo.extend(undo);
            self.steps.push(step);
        }
        self.undo.reverse();
    }
}
