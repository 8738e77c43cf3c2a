//! Keeps a resumed repair from moving the files of another node (INV-13). Its steps come from a
//! record, which an earlier release may have written without this rule.

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, FsError};
use krabka_format_formatter::internal::layout::is_aside;
use krabka_format_formatter::meta_properties::{FILE_NAME, MetaProperties};

use super::create::too_large;
use super::disks::Disks;
use super::error::RepairError;
use super::folder::Folder;
use super::record::{components, moved_entry};
use crate::remedy::{Change, Edit};

const MAX_DEPTH: u8 = 64;
const MAX_MARKER_BYTES: usize = 1 << 20;

pub(super) fn require_untouched(disks: &Disks, pending: &[&Change]) -> Result<(), RepairError> {
    let stored = disks
        .folders()
        .filter_map(|disk| read_marker(disk).ok().flatten());
    // The repair may have been interrupted while it replaced the node's only `meta.properties`.
    let planned = pending.iter().filter_map(|change| match &change.edit {
        Edit::Write(text) if change.entry_path.entry == FILE_NAME => {
            MetaProperties::parse_for_kafka(text.as_bytes()).ok()
        }
        Edit::MoveAside
        | Edit::Replace
        | Edit::Rename(_)
        | Edit::Return { .. }
        | Edit::Write(_)
        | Edit::AddDirectory { .. }
        | Edit::Salvage(_)
        | Edit::Restore(_) => None,
    });
    let node = Node {
        markers: stored.chain(planned).collect(),
    };
    for entry in pending.iter().copied().filter_map(moved_entry) {
        node.check_path(disks.folder(entry.disk)?, &components(entry), MAX_DEPTH)?;
    }
    Ok(())
}

struct Node {
    markers: Vec<MetaProperties>,
}

impl Node {
    /// Checks the directories along a path, and all directories below its end.
    fn check_path(&self, parent: &Folder, names: &[&str], depth: u8) -> Result<(), RepairError> {
        let Some((name, rest)) = names.split_first() else {
            let entries = parent.list()?;
            return entries
                .iter()
                .try_for_each(|entry| self.check_path(parent, &[&entry.name], depth));
        };
        // No node runs on files that were set aside.
        if is_aside(name) || parent.kind(name)? != Some(EntryKind::Directory) {
            return Ok(());
        }
        let depth = depth.checked_sub(1).ok_or_else(|| too_large(parent))?;
        let checked = parent
            .enter(name)
            .map_err(RepairError::from)
            .and_then(|folder| {
                self.require_own(&folder)?;
                self.check_path(&folder, rest, depth)
            });
        match checked {
            // Only root can read this directory of `fsck`.
            Err(RepairError::File(error))
                if *name == "lost+found" && error.fault.kind == ErrorKind::PermissionDenied =>
            {
                Ok(())
            }
            other => other,
        }
    }

    fn require_own(&self, folder: &Folder) -> Result<(), RepairError> {
        let Some(found) = read_marker(folder)? else {
            return Ok(());
        };
        let is_same = |own: &MetaProperties| {
            own.node_id() == found.node_id() && own.cluster_id_text() == found.cluster_id_text()
        };
        if self.markers.iter().any(is_same) {
            return Ok(());
        }
        Err(RepairError::OtherNode {
            path: folder.path.clone(),
            node_id: found.node_id(),
            cluster_id: found.cluster_id_text().into(),
        })
    }
}

fn read_marker(folder: &Folder) -> Result<Option<MetaProperties>, FsError> {
    if folder.kind(FILE_NAME)? != Some(EntryKind::File) {
        return Ok(None);
    }
    let bytes = folder
        .handle
        .read(FILE_NAME, MAX_MARKER_BYTES)
        .map_err(folder.at(FILE_NAME))?;
    Ok(MetaProperties::parse_for_kafka(&bytes).ok())
}
