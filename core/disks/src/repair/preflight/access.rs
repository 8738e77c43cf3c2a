//! Checks single entries against the conditions of `rename(2)` and `open(2)`, without changing them.

use alloc::string::String;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, FsError, Room};
use krabka_format_formatter::internal::filesystem::join;

use crate::repair::blocker::Blocker;
use crate::repair::create::{MAX_DEPTH, too_large};
use crate::repair::error::RepairError;
use crate::repair::folder::Folder;

/// A rename works only within one mount of one device.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Mount {
    pub(super) device: u64,
    id: Option<u64>,
}

pub(super) fn mount_of(folder: &Folder) -> Option<Mount> {
    let limits = folder.handle.repairable()?.rename_limits(None)?;
    Some(Mount {
        device: limits.device,
        id: limits.mount_id,
    })
}

pub(super) fn blocked(path: impl Into<String>, blocker: Blocker) -> RepairError {
    RepairError::Blocked {
        path: path.into(),
        blocker,
    }
}

/// Requires a directory whose entries this user can change and sync.
pub(super) fn require_writable(folder: &Folder) -> Result<(), RepairError> {
    let limits = folder.repairable()?.rename_limits(None).unwrap_or_default();
    let is_unreadable = folder.handle.access(None).is_some_and(|it| !it.may_read);
    let blocker = match folder.handle.room() {
        _ if limits.is_immutable => Blocker::Immutable,
        Err(fault) if fault.kind == ErrorKind::ReadOnly => Blocker::ReadOnly,
        Err(fault) if fault.kind == ErrorKind::PermissionDenied => Blocker::NotWritable,
        Err(fault) => return Err(fault.at(&folder.path).into()),
        Ok(_) if is_unreadable => Blocker::NotReadable,
        Ok(_) => return Ok(()),
    };
    Err(blocked(&folder.path, blocker))
}

pub(super) fn is_write_protected(parent: &Folder, name: &str) -> bool {
    parent
        .handle
        .access(Some(name))
        .is_some_and(|it| !it.may_write)
}

pub(super) fn require_movable(
    parent: &Folder,
    name: &str,
    changes_parent: bool,
) -> Result<(), RepairError> {
    require_writable(parent)?;
    let limits = parent
        .repairable()?
        .rename_limits(Some(name))
        .unwrap_or_default();
    let blocker = match parent.kind(name)? {
        None => Blocker::Missing,
        _ if limits.is_mount_point => Blocker::MountPoint,
        _ if limits.is_immutable => Blocker::Immutable,
        _ if limits.is_sticky_protected => Blocker::Sticky,
        // The move rewrites the directory's `..` entry.
        Some(EntryKind::Directory) if changes_parent && is_write_protected(parent, name) => {
            Blocker::NotWritable
        }
        Some(_) => return Ok(()),
    };
    Err(blocked(join(&parent.path, name), blocker))
}

/// Which entries of a directory a copy includes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    Tree,
    TopLevelFiles,
}

/// Opens every file that a copy will read, and returns the space that the copy needs.
#[expect(clippy::wildcard_enum_match_arm, reason = "every error is reported")]
pub(super) fn measure(parent: &Folder, name: &str, scope: Scope) -> Result<Room, RepairError> {
    measure_below(parent, name, scope, MAX_DEPTH).map_err(|error| match error.fault.kind {
        ErrorKind::PermissionDenied => blocked(error.path, Blocker::NotReadable),
        ErrorKind::NotFound => blocked(error.path, Blocker::Missing),
        _ => error.into(),
    })
}

fn measure_below(parent: &Folder, name: &str, scope: Scope, depth: u8) -> Result<Room, FsError> {
    if parent.kind(name)? != Some(EntryKind::Directory) {
        return Ok(room_for_file(parent.open_below(&[name])?.size()));
    }
    let folder = parent.enter(name)?;
    let depth = depth.checked_sub(1).ok_or_else(|| too_large(&folder))?;
    let mut total = room_for_file(1);
    for entry in folder.list()? {
        if scope == Scope::Tree || entry.kind != EntryKind::Directory {
            total = sum(total, measure_below(&folder, &entry.name, scope, depth)?);
        }
    }
    Ok(total)
}

pub(super) fn room_for_file(bytes: u64) -> Room {
    Room {
        blocks: Room::blocks_of(bytes),
        entries: 1,
    }
}

pub(super) const fn sum(one: Room, other: Room) -> Room {
    Room {
        blocks: one.blocks.saturating_add(other.blocks),
        entries: one.entries.saturating_add(other.entries),
    }
}
