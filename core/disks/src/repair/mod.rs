//! `krabka-format repair`: applies the remedies behind one id that `doctor` has printed.
//!
//! Guarantees (INV-10):
//!
//! - A repair starts only if the same finding is diagnosed again under the node's lock. The command
//!   may be pasted hours later, or on the wrong machine.
//! - It only renames and creates. Nothing is deleted, truncated or overwritten, so every step can
//!   be undone.
//! - After a crash, the same command finishes the job.
//!
//! ```text
//! Request --lock--> Disks --doctor--> Offers --decide--> Plan --apply--> Report
//! ```
//!
//! | file | job |
//! |---|---|
//! | `disks`, `folder` | the open log directories, and their locks |
//! | `record` | the folder of a repair, and the file by which a second run finishes it |
//! | `previous_run`, `progress` | the record of an earlier run, and which of its changes are done |
//! | `plan` | whether to start, resume or refuse |
//! | `lossless`, `other_nodes` | which recorded steps are still safe |
//! | `preflight`, `blocker` | whether every remaining step can work |
//! | `owner_notes` | what root says about the owner of new files |
//! | `undo_script` | the file that undoes the steps |
//! | `apply` | the renames, in an order that survives a crash |
//! | `start_detector` | a node that starts in spite of the lock |
//! | `create` | new files and folders, which appear whole and with the node's owner |
//! | `node_restore`, `salvage_reader` | applies a restore to one node |
//! | `report`, `error` | the result as a value |
#![deny(clippy::wildcard_enum_match_arm)]

mod apply;
mod blocker;
mod create;
mod disks;
mod error;
mod folder;
mod lossless;
mod node_restore;
mod other_nodes;
mod owner_notes;
mod plan;
mod preflight;
mod previous_run;
mod progress;
mod record;
mod report;
mod salvage_reader;
mod start_detector;
mod undo_script;

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Filesystem;
use krabka_format_formatter::ids::Entropy;

use crate::doctor::{DoctorOptions, OpenLinked, examine_for_repair, may_run_unlocked};
use crate::metadata_log::Output;
use crate::remedy::Work;
use disks::Disks;
use plan::{Decision, Plan};
use previous_run::PreviousRun;
use progress::Progress;
use start_detector::StartDetector;
use undo_script::UndoScript;

pub use crate::remedy::{FindingId, InvalidFindingId};
pub(crate) use error::RepairError;
pub(crate) use folder::Folder;
pub(crate) use node_restore::{LockedNode, PendingRestore};
pub use report::{Outcome, RepairStep, RepairStepKind, Report};

/// One call of `repair`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent flags")]
pub struct Request {
    /// The node, as it was described to `doctor`.
    pub options: DoctorOptions,
    /// The id in the printed command.
    pub id: FindingId,
    /// True if the user confirms that the disk of a new log directory is mounted.
    pub is_mounted: bool,
    /// True if the user confirms that the node is stopped. krabka takes no lock that would show it.
    pub is_stopped: bool,
    /// True if the user accepts the loss that this id stands for (INV-11).
    pub accepts_loss: bool,
    /// True if the user accepts that this repair may serve deleted or foreign records (INV-13).
    pub accepts_old_records: bool,
    /// True if the run only reports what it would do. It then takes no lock.
    pub dry_run: bool,
}

impl Request {
    /// Creates the request for a finding of `doctor`.
    pub const fn new(options: DoctorOptions, id: FindingId) -> Self {
        Self {
            options,
            id,
            is_mounted: false,
            is_stopped: false,
            accepts_loss: false,
            accepts_old_records: false,
            dry_run: false,
        }
    }
}

/// The platform services that a repair uses.
#[expect(missing_debug_implementations, reason = "its parts have none")]
pub struct Machine<'a> {
    /// The file system of the log directories.
    pub filesystem: &'a dyn Filesystem,
    /// As for [`examine`](crate::doctor::examine).
    pub open_linked: OpenLinked<'a>,
    /// The source of the id of a new log directory.
    pub entropy: &'a mut dyn Entropy,
    /// The time, in milliseconds since the epoch.
    pub now_ms: i64,
    /// Receives progress messages only.
    pub output: &'a mut dyn Output,
}

/// Locks the node, diagnoses it again, and applies the remedy if the finding is still present.
pub fn run(request: &Request, machine: &mut Machine<'_>) -> Report {
    let mut report = Report::new(request);
    if let Err(error) = repair(request, machine, &mut report) {
        report.fail(&error);
    }
    report
}

fn repair(
    request: &Request,
    machine: &mut Machine<'_>,
    report: &mut Report,
) -> Result<(), RepairError> {
    let mut disks = Disks::open(machine.filesystem, &request.options.paths)?;
    if !request.dry_run {
        disks.lock()?;
    }
    let detector = StartDetector::begin(machine.filesystem, &disks);
    let require_not_started = |done: &Work| {
        detector
            .iter()
            .try_for_each(|detector| detector.require_not_started(done))
    };
    let mut decision = decide(request, &disks, machine)?;
    // A stopped node may have no `.lock`. A refusal must change nothing (INV-4), so the file is
    // created only now. The node could have run before it was locked, so decide again.
    if let Decision::Apply(plan) = &decision
        && !request.dry_run
        && disks.take_missing_locks(&plan.record.work, &mut report.changed)?
    {
        decision = decide(request, &disks, machine)?;
    }
    report.owner = disks.owner;
    report.notes = owner_notes::on_links(&disks, machine.filesystem);
    match decision {
        Decision::AlreadyDone(plan) => {
            report.describe(Outcome::DoneBefore, &plan, request);
            report.undo_file = stored_undo_script(&disks, &plan);
        }
        Decision::Apply(plan) if request.dry_run => {
            report.describe(Outcome::Planned, &plan, request);
        }
        Decision::Apply(plan) => {
            disks.confirm_locks()?;
            require_not_started(&Work::default())?;
            report.changed = true;
            report.describe(Outcome::Repaired, &plan, request);
            let applied = apply::apply(&plan, &mut disks, None, machine);
            report.undo_file = stored_undo_script(&disks, &plan);
            report.notes.extend(owner_notes::on_new_files(&disks));
            applied?;
            require_not_started(&plan.record.work)?;
        }
    }
    Ok(())
}

fn decide(
    request: &Request,
    disks: &Disks,
    machine: &mut Machine<'_>,
) -> Result<Decision, RepairError> {
    // The same disks give the same ids, so a repair can do nothing that `doctor` has not offered.
    let offers = examine_for_repair(
        &request.options,
        machine.filesystem,
        machine.open_linked,
        machine.output,
    )
    .offers;
    disks.require_stopped()?;
    let previous = previous_run::latest(disks, request.id)?;
    if let PreviousRun::Finished(finished) = &previous
        && !request.dry_run
    {
        apply::sync_finished(disks, &finished.attempt)?;
    }
    let mut decision = plan::decide(request, &offers, previous)?;
    let (Decision::Apply(plan) | Decision::AlreadyDone(plan)) = &mut decision;
    plan.undo_script =
        UndoScript::prepare(disks, &plan.attempt, &plan.record, &request.options.paths)?;
    if let Decision::Apply(plan) = &decision {
        check_remaining_steps(disks, plan)?;
        // A matching id does not prove that the node is stopped: its metadata log may be idle or
        // unreadable.
        let needs_confirmation = !request.dry_run && !request.is_stopped;
        if needs_confirmation && may_run_unlocked(machine.filesystem, &request.options.paths) {
            return Err(RepairError::StopNotConfirmed);
        }
    }
    Ok(decision)
}

fn check_remaining_steps(disks: &Disks, plan: &Plan) -> Result<(), RepairError> {
    let work = &plan.record.work;
    let mut pending: Vec<_> = work.changes().collect();
    if !plan.is_new {
        pending = Progress::observe(disks, &plan.attempt, work)?.pending(work);
        other_nodes::require_untouched(disks, &pending)?;
    }
    preflight::check(disks, plan, &pending)?;
    Ok(disks.require_writable(work)?)
}

/// Returns the path of the undo script, if the file exists.
fn stored_undo_script(disks: &Disks, plan: &Plan) -> Option<String> {
    let script = plan.undo_script.as_ref()?;
    let disk = disks.folder(plan.record.disk_index()).ok()?;
    let kind = disk.kind_below(&plan.attempt.file(&script.name)).ok()?;
    kind.map(|_| script.path.clone())
}
