//! How far an earlier run has come. The disks show it: each step ends with a rename.

use alloc::vec::Vec;

use super::disks::Disks;
use super::folder::Folder;
use super::record::{Attempt, names};
use crate::filesystem::{EntryKind, ErrorKind, FsError};
use crate::layout::{OLD_MARKER, is_aside};
use crate::remedy::{Change, Edit, Spot, Transfer, Work};

/// The state of some work.
pub(super) struct Progress {
    pub(super) has_all_copies: bool,
    /// The stage of each part.
    pub(super) parts: Vec<Stage>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Untouched,
    /// The node sees some of it, so its finding may no longer show.
    Begun {
        done: usize,
    },
    Done,
}

impl Progress {
    pub(super) fn observe(disks: &Disks, attempt: &Attempt, work: &Work) -> Result<Self, FsError> {
        let mut has_all_copies = true;
        for spot in &work.copies {
            has_all_copies &= is_copied(disks.folder(spot.disk)?, attempt, spot)?;
        }
        let parts = work.parts.iter().map(|part| stage(disks, attempt, part));
        Ok(Self {
            has_all_copies,
            parts: parts.collect::<Result<_, _>>()?,
        })
    }

    pub(super) fn is_all(&self, stage: Stage) -> bool {
        self.parts.iter().all(|part| *part == stage)
    }
}

fn stage(disks: &Disks, attempt: &Attempt, part: &[Change]) -> Result<Stage, FsError> {
    for (number, change) in part.iter().enumerate() {
        if disks.is_absent(change.spot.disk) {
            return Ok(Stage::Untouched);
        }
        let disk = disks.folder(change.spot.disk)?;
        if is_done(disk, attempt, change)? {
            continue;
        }
        let is_added = matches!(change.edit, Edit::AddDirectory { .. });
        if number > 0 || is_added && has_only_our_folder(disk)? {
            return Ok(Stage::Begun { done: number });
        }
        return Ok(Stage::Untouched);
    }
    Ok(Stage::Done)
}

pub(super) fn is_copied(disk: &Folder, attempt: &Attempt, spot: &Spot) -> Result<bool, FsError> {
    Ok(disk.kind_below(&attempt.copied(spot))?.is_some())
}

/// Returns whether a change is done, given that those before it are.
pub(super) fn is_done(disk: &Folder, attempt: &Attempt, change: &Change) -> Result<bool, FsError> {
    let entry = &names(&change.spot);
    Ok(match &change.edit {
        Edit::MoveAside | Edit::Replace => disk.kind_below(&attempt.moved(change))?.is_some(),
        // A node creates a missing partition or segment, so the name alone shows nothing.
        Edit::Return {
            from,
            by: Transfer::Rename,
            ..
        } => disk.kind_below(&names(from))?.is_none() && disk.kind_below(entry)?.is_some(),
        Edit::Return { size, .. } => disk.size_below(entry)? == Some(*size),
        Edit::Write(text) => has_text(disk, entry, text)?,
        Edit::Rename(name) => disk.kind_below(entry)?.is_none() && disk.kind(name)?.is_some(),
        Edit::AddDirectory { .. } | Edit::Salvage(_) | Edit::Restore(_) => {
            disk.kind_below(entry)?.is_some()
        }
    })
}

fn has_text(disk: &Folder, entry: &[&str], text: &str) -> Result<bool, FsError> {
    let (Some(EntryKind::File), Some((name, parents))) =
        (disk.kind_below(entry)?, entry.split_last())
    else {
        return Ok(false);
    };
    disk.within(parents, |parent| {
        match parent.handle.read(name, text.len()) {
            Ok(bytes) => Ok(bytes == text.as_bytes()),
            Err(fault) if fault.kind == ErrorKind::FileTooLarge => Ok(false),
            Err(fault) => Err(parent.at(name)(fault)),
        }
    })
}

/// Returns whether a directory was empty until a repair created its folder there.
fn has_only_our_folder(disk: &Folder) -> Result<bool, FsError> {
    let mut entries = disk.handle.list(3).map_err(|fault| fault.at(&disk.path))?;
    entries.retain(|entry| entry.name != OLD_MARKER);
    Ok(matches!(entries.as_slice(), [only] if is_aside(&only.name)))
}
