//! Finds what earlier runs of the same repair have left on the disks.
//!
//! Each attempt has a folder with a [`Record`]: a file that lists its planned changes.
//! A new attempt never reuses a folder that holds set-aside entries, because those entries would
//! make its steps look complete.

use alloc::collections::BTreeSet;
use alloc::format;

use krabka_format_formatter::filesystem::FsError;
use krabka_format_formatter::internal::filesystem::join_all;
use krabka_format_formatter::internal::layout::{ASIDE, OLD_ASIDE};

use super::RepairError;
use super::disks::Disks;
use super::folder::Folder;
use super::lossless::lossless_changes;
use super::progress::Progress;
use super::record::{Attempt, BEGUN, COPIED, DONE, MOVED, REPLACED, REVERTED, Record, STAGED};
use crate::remedy::{Change, Edit, FindingId};

const MAX_FOLDERS: usize = 1_000_000;

/// What earlier runs of the same command have left.
pub(super) enum PreviousRun {
    /// There is no record. A new run can use this attempt.
    NotFound(Attempt),
    Unfinished(RecordedAttempt),
    Finished(RecordedAttempt),
}

/// An attempt that has a record, and how far it got.
pub(super) struct RecordedAttempt {
    pub(super) attempt: Attempt,
    pub(super) record: Record,
    pub(super) progress: Progress,
    /// Pending changes that lose no data. A resumed repair makes only the changes that `doctor`
    /// proposes again, and these.
    pub(super) lossless: BTreeSet<Change>,
}

/// Finds the latest attempt, falling back to the folder name that version 0.3.0 used.
pub(super) fn latest(disks: &Disks, id: FindingId) -> Result<PreviousRun, RepairError> {
    let current = latest_in(ASIDE, disks, id)?;
    if matches!(current, PreviousRun::NotFound(_)) {
        let legacy = latest_in(OLD_ASIDE, disks, id)?;
        if !matches!(legacy, PreviousRun::NotFound(_)) {
            return Ok(legacy);
        }
    }
    Ok(current)
}

fn latest_in(
    aside: &'static str,
    disks: &Disks,
    id: FindingId,
) -> Result<PreviousRun, RepairError> {
    let mut number = 1;
    for folder in disks.folders() {
        number = number.max(highest_number(aside, folder, id)?);
    }
    let attempt = Attempt::new(aside, id, number);
    let mut is_used = false;
    for folder in disks.folders() {
        let has = |name| Ok::<_, FsError>(folder.kind_below(&attempt.file(name))?.is_some());
        if has(DONE)? {
            return read_attempt(disks, folder, attempt, DONE).map(PreviousRun::Finished);
        }
        if has(BEGUN)? {
            return read_attempt(disks, folder, attempt, BEGUN).map(PreviousRun::Unfinished);
        }
        is_used |= has(MOVED)? || has(REPLACED)? || has(COPIED)? || has(STAGED)? || has(REVERTED)?;
    }
    // Skip an attempt whose record was removed by hand while its entries remain.
    Ok(PreviousRun::NotFound(if is_used {
        attempt.next()
    } else {
        attempt
    }))
}

fn highest_number(aside: &str, disk: &Folder, id: FindingId) -> Result<u32, FsError> {
    if disk.kind(aside)?.is_none() {
        return Ok(1);
    }
    let entries = disk.enter(aside)?.handle.list(MAX_FOLDERS);
    let entries = entries.map_err(disk.at(aside))?;
    let prefix = format!("{id}.");
    let numbers = entries
        .iter()
        .filter_map(|entry| entry.name.strip_prefix(&prefix)?.parse().ok());
    Ok(numbers.max().unwrap_or(1))
}

fn read_attempt(
    disks: &Disks,
    record_dir: &Folder,
    attempt: Attempt,
    name: &str,
) -> Result<RecordedAttempt, RepairError> {
    let record = Record::read(record_dir, &attempt, name)?;
    if !record.has_valid_disk_indexes(disks) {
        return Err(RepairError::InvalidRecord(join_all(
            &record_dir.path,
            &attempt.file(name),
        )));
    }
    let progress = Progress::observe(disks, &attempt, &record.work)?;
    let mut lossless = if name == BEGUN {
        lossless_changes(disks, &progress.pending(&record.work))?
    } else {
        BTreeSet::new()
    };
    // Keep the exemption only where `doctor` may not propose the change again: an older release
    // planned it, or it replaces a segment whose index files the repair has already moved aside.
    lossless.retain(|change| record.is_legacy() || change.edit == Edit::Replace);
    Ok(RecordedAttempt {
        attempt,
        record,
        progress,
        lossless,
    })
}
