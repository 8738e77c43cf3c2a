//! Checks the remaining steps of an interrupted repair that the rules may no longer offer: an
//! earlier release planned them, or the first steps have set their evidence aside.
//!
//! The first run has compared the records, and the node has not run since. What remains to check is
//! that each segment which leaves service still has its replacement (INV-11).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{EntryKind, FsError};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{is_aside, is_snapshot_or_segment};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::disks::Disks;
use super::folder::Folder;
use super::record::components;
use crate::remedy::{Change, Edit, EntryPath};

/// Returns the pending changes that take no record out of service.
pub(super) fn lossless_changes(
    disks: &Disks,
    pending: &[&Change],
) -> Result<BTreeSet<Change>, FsError> {
    let mut returning = BTreeMap::new();
    for change in pending {
        if let Some(size) = change.edit.returned_bytes() {
            returning.insert(&change.entry_path, size);
        }
    }
    let mut lossless = BTreeSet::new();
    for &change in pending {
        let is_lossless = match change.edit {
            Edit::Replace => all_leaving_segments(disks, change, |segment, size| {
                size <= returning.get(segment).copied().unwrap_or(0)
            })?,
            Edit::MoveAside | Edit::Rename(_) => {
                all_leaving_segments(disks, change, |segment, size| {
                    has_twin(disks, segment, size)
                })?
            }
            // These put an entry where none exists.
            Edit::Return { .. }
            | Edit::Write(_)
            | Edit::AddDirectory { .. }
            | Edit::Salvage(_)
            | Edit::Restore(_) => true,
        };
        if is_lossless {
            lossless.insert(change.clone());
        }
    }
    Ok(lossless)
}

/// Returns whether `has_replacement` accepts the path and size of each segment that leaves service.
fn all_leaving_segments(
    disks: &Disks,
    change: &Change,
    has_replacement: impl Fn(&EntryPath, u64) -> bool,
) -> Result<bool, FsError> {
    let mut all_replaced = true;
    for segment in leaving_segments(disks, change)? {
        let size = disks
            .folder(segment.disk)?
            .size_below(&components(&segment))?;
        all_replaced &= size.is_some_and(|size| has_replacement(&segment, size));
    }
    Ok(all_replaced)
}

/// Lists the segments and snapshots in service that a change sets aside.
fn leaving_segments(disks: &Disks, change: &Change) -> Result<Vec<EntryPath>, FsError> {
    let entry = &change.entry_path;
    let names = components(entry);
    let is_served = names.first().is_some_and(|top| {
        !is_aside(top)
            && PartitionName::parse_as_kafka(top)
                .is_some_and(|name| name.state == PartitionState::Live)
    });
    if !is_served {
        return Ok(Vec::new());
    }
    let disk = disks.folder(entry.disk)?;
    let mut files = Vec::new();
    match names.as_slice() {
        [top] if disk.kind(top)? == Some(EntryKind::Directory) => {
            for file in disk.within(&names, Folder::list)? {
                files.push(EntryPath {
                    disk: entry.disk,
                    entry: join(top, &file.name),
                });
            }
        }
        [_, _] => files.push(entry.clone()),
        _ => {}
    }
    files.retain(|file| is_snapshot_or_segment(file.name()));
    Ok(files)
}

/// Returns whether another log directory has this segment, with at least `size` bytes.
fn has_twin(disks: &Disks, segment: &EntryPath, size: u64) -> bool {
    (0..disks.count())
        .filter(|disk| *disk != segment.disk)
        .any(|disk| {
            let found = disks
                .folder(disk)
                .and_then(|other| other.size_below(&components(segment)));
            found.is_ok_and(|found| found >= Some(size))
        })
}
