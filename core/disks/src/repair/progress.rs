//! Determines how far an earlier run got.
//!
//! Progress is read from the disks, not from a counter that a crash could leave out of date. This
//! works because each step ends with an atomic rename, and steps run in order.

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, FsError};
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::layout::{LEGACY_META_PROPERTIES, is_aside};

use super::disks::Disks;
use super::folder::Folder;
use super::record::{Attempt, components, parents};
use crate::remedy::{Change, Edit, EntryPath, Work};

/// The progress of one attempt.
pub(super) struct Progress {
    pub(super) has_all_copies: bool,
    /// The stage of each group of changes.
    pub(super) groups: Vec<Stage>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Untouched,
    /// The first `done` changes are applied, so the finding may no longer show.
    Started {
        done: usize,
    },
    Done,
}

impl Progress {
    pub(super) fn observe(disks: &Disks, attempt: &Attempt, work: &Work) -> Result<Self, FsError> {
        let mut has_all_copies = true;
        for entry_path in &work.copies {
            has_all_copies &= is_copied(disks.folder(entry_path.disk)?, attempt, entry_path)?;
        }
        let groups = work
            .groups
            .iter()
            .map(|group| observe_group(disks, attempt, group));
        Ok(Self {
            has_all_copies,
            groups: groups.collect::<Result<_, _>>()?,
        })
    }

    /// Lists the changes that are not applied yet.
    pub(super) fn pending<'a>(&self, work: &'a Work) -> Vec<&'a Change> {
        let groups = work.groups.iter().zip(&self.groups);
        let pending = groups.flat_map(|(group, stage)| {
            group.iter().skip(match stage {
                Stage::Untouched => 0,
                Stage::Started { done } => *done,
                Stage::Done => group.len(),
            })
        });
        pending.collect()
    }

    pub(super) fn is_all(&self, stage: Stage) -> bool {
        self.groups.iter().all(|group| *group == stage)
    }
}

fn observe_group(disks: &Disks, attempt: &Attempt, group: &[Change]) -> Result<Stage, FsError> {
    for (index, change) in group.iter().enumerate() {
        if disks.is_absent(change.entry_path.disk) {
            return Ok(Stage::Untouched);
        }
        let disk = disks.folder(change.entry_path.disk)?;
        if is_done(disk, attempt, change)? {
            continue;
        }
        let adds_directory = matches!(change.edit, Edit::AddDirectory { .. });
        if index > 0 || adds_directory && has_only_aside_folder(disk)? {
            return Ok(Stage::Started { done: index });
        }
        return Ok(Stage::Untouched);
    }
    Ok(Stage::Done)
}

pub(super) fn is_copied(
    disk: &Folder,
    attempt: &Attempt,
    entry_path: &EntryPath,
) -> Result<bool, FsError> {
    Ok(disk.kind_below(&attempt.copied_path(entry_path))?.is_some())
}

/// Returns whether a change is applied. Only valid if all earlier changes are applied.
pub(super) fn is_done(disk: &Folder, attempt: &Attempt, change: &Change) -> Result<bool, FsError> {
    let entry = &components(&change.entry_path);
    Ok(match &change.edit {
        Edit::MoveAside | Edit::Replace => disk.kind_below(&attempt.moved_path(change))?.is_some(),
        // Kafka recreates a missing partition or segment, so an existing destination proves
        // nothing.
        Edit::Return {
            from,
            by: Transfer::Rename,
            ..
        } => disk.kind_below(&components(from))?.is_none() && disk.kind_below(entry)?.is_some(),
        Edit::Return { size, .. } => {
            let staged = &attempt.staged_path(&change.entry_path);
            match disk.kind_below(parents(staged))? {
                Some(_) => disk.kind_below(staged)?.is_none(),
                None => disk.size_below(entry)? == Some(*size),
            }
        }
        Edit::Write(text) => has_text(disk, entry, text)?,
        Edit::Rename(name) => disk.kind_below(entry)?.is_none() && disk.kind(name)?.is_some(),
        Edit::AddDirectory { .. } | Edit::Salvage(_) | Edit::Restore(_) => {
            disk.kind_below(entry)?.is_some()
        }
    })
}

pub(super) fn has_text(disk: &Folder, entry: &[&str], text: &str) -> Result<bool, FsError> {
    if disk.kind_below(entry)? != Some(EntryKind::File) {
        return Ok(false);
    }
    let Some((name, parents)) = entry.split_last() else {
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
fn has_only_aside_folder(disk: &Folder) -> Result<bool, FsError> {
    let mut entries = disk.handle.list(3).map_err(|fault| fault.at(&disk.path))?;
    entries.retain(|entry| entry.name != LEGACY_META_PROPERTIES);
    Ok(matches!(entries.as_slice(), [only] if is_aside(&only.name)))
}
