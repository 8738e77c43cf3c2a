//! The write-ahead record of a repair, and the layout of its folder.
//!
//! A half-done repair may hide its finding. The record is therefore written before the first
//! change, and a later run resumes from it. Records are validated when read, so that a damaged
//! record cannot name paths outside the log directories.
//!
//! ```text
//! __cluster_metadata-999/99a00af3/
//!     begun.json, then done.json    the record, in one of the log directories
//!     moved/, replaced/, copied/    the entries, under their former paths
//!     undo.sh                       beside the record; it renames begun.json to reverted.json
//!     staged/                       whole copies of directories, until they enter service
//!     partial-1                     what an interrupted run was writing
//! ```

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Entry, FsError};
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::filesystem::join_all;
use krabka_format_formatter::internal::layout::{ASIDE, REPAIR_BEGUN, is_aside};
use serde::{Deserialize, Serialize};

use super::RepairError;
use super::disks::Disks;
use super::folder::Folder;
pub(super) use crate::node::MOVED;
use crate::remedy::{
    Change, Edit, EntryPath, FindingId, LastSegment, REPAIR_COPIES, REPAIR_DONE, Work,
};

pub(super) const BEGUN: &str = REPAIR_BEGUN;
pub(super) const DONE: &str = REPAIR_DONE;
pub(super) const REPLACED: &str = "replaced";
pub(super) const COPIED: &str = REPAIR_COPIES;
pub(super) const REVERTED: &str = "reverted.json";
pub(super) const STAGED: &str = "staged";
pub(super) const STAGED_COPY: &str = "copy";

/// The version of new records. Those of 0.4.0 and earlier releases have none, which reads as 0.
pub(super) const VERSION: u32 = 1;

/// Enough for a change of each entry that `doctor` lists in a directory.
const MAX_BYTES: usize = 512 << 20;
const MAX_DEPTH: usize = 32;

/// What a repair does, and the state of the node when it began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Record {
    #[serde(default)]
    pub(super) version: u32,
    pub(super) last_segment: Option<LastSegment>,
    pub(super) work: Work,
}

/// Names the folder that a repair uses in each log directory it changes. An error may recur, so one
/// finding can have several numbered attempts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Attempt {
    /// The parent folder of all attempts. An attempt started by version 0.3.0 keeps the old name.
    pub(super) aside: &'static str,
    id: FindingId,
    number: u32,
    name: String,
}

impl Attempt {
    pub(super) fn new(aside: &'static str, id: FindingId, number: u32) -> Self {
        let name = match number {
            1 => id.to_string(),
            _ => format!("{id}.{number}"),
        };
        Self {
            aside,
            id,
            number,
            name,
        }
    }

    /// Lists the attempts in a log directory.
    pub(super) fn all(disk: &Folder) -> Result<Vec<Self>, FsError> {
        if disk.kind(ASIDE)?.is_none() {
            return Ok(Vec::new());
        }
        let named = |entry: &Entry| {
            let (id, number) = entry.name.split_once('.').unwrap_or((&entry.name, "1"));
            Some(Self::new(ASIDE, id.parse().ok()?, number.parse().ok()?))
        };
        Ok(disk
            .enter(ASIDE)?
            .list()?
            .iter()
            .filter_map(named)
            .collect())
    }

    pub(super) fn next(&self) -> Self {
        Self::new(ASIDE, self.id, self.number.saturating_add(1))
    }

    /// Returns the path of the attempt's folder, relative to a log directory.
    pub(super) fn folder(&self) -> [&str; 2] {
        [self.aside, &self.name]
    }

    pub(super) fn file<'a>(&'a self, name: &'a str) -> [&'a str; 3] {
        [self.aside, &self.name, name]
    }

    /// Returns the path to which an entry is moved.
    pub(super) fn moved_path<'a>(&'a self, change: &'a Change) -> Vec<&'a str> {
        let folder = if change.edit == Edit::Replace {
            REPLACED
        } else {
            MOVED
        };
        [&self.file(folder)[..], &components(&change.entry_path)].concat()
    }

    /// Returns the path at which the copy of a directory waits. Its parent appears together with the
    /// copy and stays, so an empty parent proves that the copy has entered service.
    pub(super) fn staged_path<'a>(&'a self, entry_path: &'a EntryPath) -> Vec<&'a str> {
        [
            &self.file(STAGED)[..],
            &components(entry_path),
            &[STAGED_COPY],
        ]
        .concat()
    }

    /// Returns where an undo, which deletes nothing either, moves the entry that a change created.
    pub(super) fn undone_path(&self, log_dir: &str, change_index: usize) -> String {
        join_all(log_dir, &self.file(&format!("undone-{change_index}")))
    }

    /// Returns the path of the copy of an entry.
    pub(super) fn copied_path<'a>(&'a self, entry_path: &'a EntryPath) -> Vec<&'a str> {
        [&self.file(COPIED)[..], &components(entry_path)].concat()
    }
}

/// Splits the path of an entry into its components.
pub(super) fn components(entry_path: &EntryPath) -> Vec<&str> {
    entry_path.entry.split('/').collect()
}

pub(super) fn parents<'a, 'b>(path: &'a [&'b str]) -> &'a [&'b str] {
    path.split_last().map_or(&[], |(_, parents)| parents)
}

/// Returns the existing entry that a change renames.
pub(super) const fn moved_entry(change: &Change) -> Option<&EntryPath> {
    match &change.edit {
        Edit::MoveAside | Edit::Replace | Edit::Rename(_) => Some(&change.entry_path),
        Edit::Return {
            from,
            by: Transfer::Rename,
            ..
        } => Some(from),
        Edit::Return { .. }
        | Edit::Write(_)
        | Edit::AddDirectory { .. }
        | Edit::Salvage(_)
        | Edit::Restore(_) => None,
    }
}

impl Record {
    /// Returns whether the steps were planned by rules that did not enforce INV-13.
    pub(super) const fn is_legacy(&self) -> bool {
        self.version == 0
    }

    pub(super) fn read(
        record_dir: &Folder,
        attempt: &Attempt,
        name: &str,
    ) -> Result<Self, RepairError> {
        let bytes = record_dir.within(&attempt.folder(), |folder| {
            folder.handle.read(name, MAX_BYTES).map_err(folder.at(name))
        })?;
        let record = serde_json::from_slice::<Self>(&bytes).ok();
        record
            .filter(|record| record.has_valid_paths(attempt))
            .ok_or_else(|| {
                RepairError::InvalidRecord(join_all(&record_dir.path, &attempt.file(name)))
            })
    }

    /// Returns the index of the log directory that stores the record. A directory that is being
    /// added is avoided, because it would no longer look empty.
    pub(super) fn disk_index(&self) -> usize {
        let may_add_directory = |change: &Change| match change.edit {
            Edit::AddDirectory { .. } | Edit::Restore(_) => true,
            Edit::MoveAside
            | Edit::Replace
            | Edit::Rename(_)
            | Edit::Return { .. }
            | Edit::Write(_)
            | Edit::Salvage(_) => false,
        };
        if self.work.changes().any(may_add_directory) {
            return 0;
        }
        self.work
            .entry_paths()
            .next()
            .map_or(0, |entry_path| entry_path.disk)
    }

    /// Returns whether the node has each log directory that the record names.
    pub(super) fn has_valid_disk_indexes(&self, disks: &Disks) -> bool {
        self.work
            .entry_paths()
            .all(|entry_path| entry_path.disk < disks.count())
    }

    /// Checks that every path stays inside its log directory, and that the attempt's folder would
    /// not be moved or copied into itself.
    fn has_valid_paths(&self, attempt: &Attempt) -> bool {
        let is_plain_name = |name: &str| !matches!(name, "" | "." | "..") && !name.contains('/');
        let is_valid_path = |entry_path: &EntryPath| {
            let names = components(entry_path);
            let overlaps_attempt = names
                .iter()
                .zip(attempt.folder())
                .all(|(name, own)| *name == own);
            !overlaps_attempt && names.len() <= MAX_DEPTH && names.into_iter().all(is_plain_name)
        };
        self.work.entry_paths().all(is_valid_path)
            && self.work.changes().all(|change| match &change.edit {
                Edit::Rename(name) => is_plain_name(name) && name != attempt.aside,
                Edit::Return { from, by, .. } => {
                    let is_served = !components(&change.entry_path).into_iter().any(is_aside);
                    is_served && (*by != Transfer::Rename || from.disk == change.entry_path.disk)
                }
                Edit::Restore(log) => log.files.iter().all(|file| is_plain_name(&file.name)),
                Edit::MoveAside
                | Edit::Replace
                | Edit::Write(_)
                | Edit::AddDirectory { .. }
                | Edit::Salvage(_) => true,
            })
    }
}
