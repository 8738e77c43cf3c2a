//! Checks the folders into which repairs move entries.
//!
//! A folder is reported as removable only if the node is healthy, the logs in service have every
//! record in the folder, and no repair in it is unfinished. The folder may hold the only copy of
//! records, or the only way to undo a repair.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{Action, Diagnostic, Target};
use krabka_format_formatter::internal::layout::{
    OLD_ASIDE, REPAIR_BEGUN, extra_aside_names, is_aside,
};
use krabka_format_formatter::internal::shown::Shown;

use super::logs::LiveLogs;
use super::losses::Simulation;
use super::nested::other_node;
use crate::startup::misplaced_records::{problems as problem, remedies as remedy};
use crate::startup::{LogDir, Startup};

/// The lowest `metadata.version` level that requires Kafka 3.7.
const LEVEL_OF_3_7: i16 = 15;

/// Adds a finding for each folder.
pub(super) fn check_folders(logs: &LiveLogs<'_>, findings: &mut Vec<Diagnostic>) {
    let is_healthy = findings
        .iter()
        .all(|finding| finding.doctor_effect() == Note);
    for log_dir in logs.startup.log_dirs() {
        let unused_names = &mut extra_aside_names().filter(|name| !log_dir.disk.listing.has(name));
        findings.extend(check_legacy_name(logs.startup, log_dir, unused_names));
        rename_unmovable_directories(logs, log_dir, findings, unused_names);
        let names = log_dir.disk.listing.names(EntryKind::Directory);
        for folder in names
            .filter(|name| is_aside(name))
            .map(|name| log_dir.target(name))
        {
            // While the node has an error, the folder may be needed to undo a repair.
            if is_healthy {
                findings.push(check_removable(logs, &folder));
            }
        }
    }
}

/// Reports the folder name of version 0.3.0. Its suffix `-stray` stops Kafka before 3.6.1.
fn check_legacy_name(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    unused_names: &mut dyn Iterator<Item = String>,
) -> Option<Diagnostic> {
    if !startup.is_data_dir(log_dir.number)
        || log_dir.disk.listing.kind(OLD_ASIDE) != Some(EntryKind::Directory)
    {
        return None;
    }
    let consequence = match startup.kafka {
        Some(kafka) => {
            let ignores = kafka.release.node().ignores_old_repair_folder;
            // The patch version before the first one that is known to start was not tried.
            let next_patch = kafka.patch.map(|patch| patch.saturating_add(1));
            match (ignores.include(kafka.patch), ignores.include(next_patch)) {
                (Some(true), _) => return None,
                (Some(false), Some(false)) => Fails,
                _ => Unknown,
            }
        }
        None if startup.metadata_level() >= Some(LEVEL_OF_3_7) => return None,
        None => Unknown,
    };
    let folder = log_dir.target(OLD_ASIDE);
    let finding = problem::old_aside()
        .at_path(&folder.path())
        .with_effect(consequence);
    Some(finding.with(remedy::rename_old_aside(folder, unused_names.next()?)))
}

/// Replaces a move by a rename for directories that the node's user cannot write, such as
/// `lost+found`. Moving a directory updates its `..` entry, which needs write access. Renaming it
/// in place does not.
fn rename_unmovable_directories(
    logs: &LiveLogs<'_>,
    log_dir: LogDir<'_>,
    findings: &mut [Diagnostic],
    unused_names: &mut dyn Iterator<Item = String>,
) {
    for finding in findings {
        if finding.code() == krabka_format_formatter::Code::ForeignName
            && let Some(proposed) = finding.remedy()
            && let [Action::MoveAside(entry)] = proposed.actions()
            && entry.directory == log_dir.path
            && log_dir.disk.listing.kind(&entry.entry) == Some(EntryKind::Directory)
            && !logs.search.may_write(entry)
            && let Some(name) = unused_names.next()
        {
            *finding = finding
                .clone()
                .with(remedy::rename_in_place(entry.clone(), name));
        }
    }
}

fn check_removable(logs: &LiveLogs<'_>, folder: &Target) -> Diagnostic {
    let path = &folder.path();
    let tree = logs.tree(folder);
    for inner in &tree.directories {
        if let Some(owner) = other_node(logs, inner) {
            let problem = problem::aside_with_other_node(Shown(&inner.target.path()), &owner);
            return problem.at_path(path).with(remedy::return_to_other_node());
        }
    }
    let impact = Simulation::new(logs).impact(folder, tree);
    if let Some(loss) = impact.losses.first() {
        return problem::aside_with_records(loss)
            .at_path(path)
            .with(remedy::keep_aside());
    }
    // Read errors can be ignored here, because the guard has counted them as losses above.
    let repairs = logs
        .directory(folder)
        .map(|found| found.directories.clone());
    let is_unfinished = |name: &String| {
        let repair = logs.directory(&folder.child(name));
        repair.is_ok_and(|found| found.has(REPAIR_BEGUN))
    };
    match repairs.unwrap_or_default().into_iter().find(is_unfinished) {
        Some(name) => problem::aside_unfinished(Shown(&name))
            .at_path(path)
            .with(remedy::resume_repair()),
        None => problem::aside_removable()
            .at_path(path)
            .with(remedy::remove_aside()),
    }
}
