//! The search for what earlier runs of the same repair have left.

use alloc::format;

use super::RepairError;
use super::disks::Disks;
use super::folder::Folder;
use super::progress::Progress;
use super::record::{Attempt, BEGUN, COPIED, DONE, MOVED, REPLACED, Record};
use crate::filesystem::{FsError, join_all};
use crate::layout::{ASIDE, OLD_ASIDE};
use crate::remedy::FindingId;

const MOST_FOLDERS: usize = 1_000_000;

/// What earlier runs of the same command have left.
pub(super) enum Earlier {
    /// No record. The attempt is free.
    Nothing(Attempt),
    Unfinished(Recorded),
    Finished(Recorded),
}

pub(super) struct Recorded {
    pub(super) attempt: Attempt,
    pub(super) record: Record,
    pub(super) progress: Progress,
}

/// Looks for the latest attempt at a repair.
pub(super) fn latest(disks: &Disks, id: FindingId) -> Result<Earlier, RepairError> {
    let present = latest_in(ASIDE, disks, id)?;
    if matches!(present, Earlier::Nothing(_)) {
        let old = latest_in(OLD_ASIDE, disks, id)?;
        if !matches!(old, Earlier::Nothing(_)) {
            return Ok(old);
        }
    }
    Ok(present)
}

fn latest_in(aside: &'static str, disks: &Disks, id: FindingId) -> Result<Earlier, RepairError> {
    let mut number = 1;
    for folder in disks.folders() {
        number = number.max(highest_number(aside, folder, id)?);
    }
    let attempt = Attempt::new(aside, id, number);
    let mut is_used = false;
    for folder in disks.folders() {
        let has = |name| Ok::<_, FsError>(folder.kind_below(&attempt.file(name))?.is_some());
        if has(DONE)? {
            return read(disks, folder, attempt, DONE).map(Earlier::Finished);
        }
        if has(BEGUN)? {
            return read(disks, folder, attempt, BEGUN).map(Earlier::Unfinished);
        }
        is_used |= has(MOVED)? || has(REPLACED)? || has(COPIED)?;
    }
    // Somebody has removed the record, but not all that the repair had put aside.
    Ok(Earlier::Nothing(if is_used {
        attempt.next()
    } else {
        attempt
    }))
}

fn highest_number(aside: &str, disk: &Folder, id: FindingId) -> Result<u32, FsError> {
    if disk.kind(aside)?.is_none() {
        return Ok(1);
    }
    let entries = disk.enter(aside)?.handle.list(MOST_FOLDERS);
    let (entries, prefix) = (entries.map_err(disk.at(aside))?, format!("{id}."));
    let numbers = entries
        .iter()
        .filter_map(|entry| entry.name.strip_prefix(&prefix)?.parse().ok());
    Ok(numbers.max().unwrap_or(1))
}

fn read(
    disks: &Disks,
    home: &Folder,
    attempt: Attempt,
    name: &str,
) -> Result<Recorded, RepairError> {
    let record = Record::read(home, &attempt, name)?;
    if !record.stays_within(disks) {
        return Err(RepairError::Record(join_all(
            &home.path,
            &attempt.file(name),
        )));
    }
    let progress = Progress::observe(disks, &attempt, &record.work)?;
    Ok(Recorded {
        attempt,
        record,
        progress,
    })
}
