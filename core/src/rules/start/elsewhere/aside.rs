//! The folders of things set aside: whether they stop the node, and whether they can go.

use alloc::string::String;
use alloc::vec::Vec;

use super::guard::Guard;
use super::logs::Logs;
use crate::filesystem::EntryKind;
use crate::layout::{OLD_ASIDE, REPAIR_BEGUN, further_asides, is_aside};
use crate::problems::elsewhere as problem;
use crate::remedy::{Action, Target, elsewhere as remedy};
use crate::rules::Consequence::{Fails, Note, Unknown};
use crate::rules::Finding;
use crate::rules::start::{Listed, Start};

/// The first level of `metadata.version` that no Kafka before 3.7 runs.
const LEVEL_OF_3_7: i16 = 15;

/// Adds a finding for each folder.
pub(super) fn judge(logs: &Logs<'_>, findings: &mut Vec<Finding>) {
    let is_well = findings.iter().all(|finding| finding.consequence() == Note);
    for on in logs.start.listed() {
        let free = &mut further_asides().filter(|name| !on.disk.listing.has(name));
        findings.extend(old_name(logs.start, on, free));
        rename_in_place(logs, on, findings, free);
        let names = on.disk.listing.names(EntryKind::Directory);
        for folder in names
            .filter(|name| is_aside(name))
            .map(|name| on.target(name))
        {
            // While the node has a fault, the folder may be needed to undo a repair.
            if is_well {
                findings.push(can_go(logs, &folder));
            }
        }
    }
}

/// Kafka parses the suffix `-stray` from 3.6.1 on.
fn old_name(
    start: &Start<'_>,
    on: Listed<'_>,
    free: &mut dyn Iterator<Item = String>,
) -> Option<Finding> {
    if !start.loads(on.number) || on.disk.listing.kind(OLD_ASIDE) != Some(EntryKind::Directory) {
        return None;
    }
    let consequence = match start.kafka {
        Some(kafka) if kafka.release.is_since("3.7") => return None,
        Some(kafka) if kafka.release.is_since("3.6") => match kafka.patch {
            Some(0) => Fails,
            Some(2..) => return None,
            Some(1) | None => Unknown,
        },
        Some(_) => Fails,
        None if start.metadata_level() >= Some(LEVEL_OF_3_7) => return None,
        None => Unknown,
    };
    let folder = on.target(OLD_ASIDE);
    let finding = consequence.at(&folder.path(), problem::old_aside());
    Some(finding.with(remedy::rename_old_aside(folder, free.next()?)))
}

/// A move into another directory changes the entry `..`, so it needs the right to write the directory
/// that moves. `lost+found` belongs to root. A rename in place needs no such right.
fn rename_in_place(
    logs: &Logs<'_>,
    on: Listed<'_>,
    findings: &mut [Finding],
    free: &mut dyn Iterator<Item = String>,
) {
    for finding in findings {
        if finding.code() == crate::Code::ForeignName
            && let Some(proposed) = finding.remedy()
            && let [Action::MoveAside(entry)] = proposed.actions()
            && entry.directory == on.path
            && on.disk.listing.kind(&entry.entry) == Some(EntryKind::Directory)
            && !logs.search.may_write(entry)
            && let Some(name) = free.next()
        {
            *finding = finding.clone().with(remedy::hide(entry.clone(), name));
        }
    }
}

fn can_go(logs: &Logs<'_>, folder: &Target) -> Finding {
    let path = &folder.path();
    if let Some(loss) = Guard::new(logs).losses(folder).first() {
        return Note
            .at(path, problem::aside_with_records(loss))
            .with(remedy::keep_aside());
    }
    // A directory that does not read is a loss.
    let repairs = logs
        .directory(folder)
        .map(|found| found.directories.clone());
    let is_unfinished = |name: &String| {
        let repair = logs.directory(&folder.file(name));
        repair.is_ok_and(|found| found.has(REPAIR_BEGUN))
    };
    match repairs.unwrap_or_default().into_iter().find(is_unfinished) {
        Some(name) => Note
            .at(path, problem::aside_unfinished(crate::shown::Shown(&name)))
            .with(remedy::finish_the_repair()),
        None => Note
            .at(path, problem::aside_spare())
            .with(remedy::remove_aside()),
    }
}
