//! The changes that one run of `repair` makes to a node's disks. Log directories are identified by
//! index, so the work is the same wherever they are mounted.
//!
//! To move or copy an entry *aside* is to put it into the repair's folder, which Kafka ignores.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::shown::Shown;
use serde::{Deserialize, Serialize};

/// An entry of a log directory, or of a directory in it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct EntryPath {
    /// The index of the log directory among the given ones.
    pub(crate) disk: usize,
    /// The path relative to that log directory.
    pub(crate) entry: String,
}

/// A change that the node will see. Each is one rename.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Change {
    #[serde(rename = "spot")]
    pub(crate) entry_path: EntryPath,
    pub(crate) edit: Edit,
}

/// An operation on an entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub(crate) enum Edit {
    MoveAside,
    /// Creates the file with this text.
    Write(String),
    /// Gives the entry this name in the log directory.
    Rename(String),
    /// Creates the `meta.properties` of a new log directory, with a new directory id.
    AddDirectory {
        node_id: i32,
        cluster_id: String,
    },
    /// Moves the entry aside to make way for another. It is stored separately from `MoveAside`
    /// entries, because its parent directory may be moved aside later.
    Replace,
    /// Puts misplaced records back: creates the entry from the entry `from`.
    Return {
        from: EntryPath,
        /// The size of a file's complete batches, in bytes.
        size: u64,
        by: Transfer,
        /// The files that the copy of a directory leaves out.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        except: Vec<String>,
    },
    /// Creates the file from these byte ranges of the damaged file that it replaces.
    Salvage(Vec<ByteRange>),
    /// Creates the metadata log from the files of a restore kit.
    Restore(RestoredLog),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct ByteRange {
    pub(crate) start: u64,
    pub(crate) end: u64,
}

/// The metadata log that a restore installs on a node.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RestoredLog {
    /// The plan id.
    pub(crate) plan: String,
    pub(crate) node_id: i32,
    /// The ids of the node's log directories afterwards, in their order. Before Kafka 3.7, they are
    /// zero.
    pub(crate) directories: Vec<Uuid>,
    pub(crate) files: Vec<LogFile>,
}

/// The first `size` bytes of a metadata log file, which may be the whole file.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct LogFile {
    pub(crate) name: String,
    pub(crate) size: u64,
    pub(crate) sha256: String,
}

impl ByteRange {
    pub(crate) fn total(ranges: &[Self]) -> u64 {
        let sizes = ranges
            .iter()
            .map(|range| range.end.saturating_sub(range.start));
        sizes.fold(0, u64::saturating_add)
    }
}

impl Edit {
    /// Returns the number of record bytes that the edit puts back, if it returns misplaced records.
    pub(crate) const fn returned_bytes(&self) -> Option<u64> {
        match self {
            Self::Return { size, .. } => Some(*size),
            Self::MoveAside
            | Self::Replace
            | Self::Rename(_)
            | Self::Write(_)
            | Self::AddDirectory { .. }
            | Self::Salvage(_)
            | Self::Restore(_) => None,
        }
    }

    /// Returns the number of record bytes that the edit adds to a disk.
    pub(crate) fn new_bytes(&self) -> u64 {
        match self {
            Self::Return { size, by, .. } if *by != Transfer::Rename => *size,
            Self::Salvage(ranges) => ByteRange::total(ranges),
            Self::Restore(log) => log
                .files
                .iter()
                .map(|file| file.size)
                .fold(0, u64::saturating_add),
            Self::MoveAside
            | Self::Replace
            | Self::Rename(_)
            | Self::Return { .. }
            | Self::Write(_)
            | Self::AddDirectory { .. } => 0,
        }
    }
}

/// The remedies of the findings that share a command.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Work {
    /// The entries that are copied aside before any change.
    pub(crate) copies: Vec<EntryPath>,
    /// One group of changes for each finding, in order.
    #[serde(rename = "parts")]
    pub(crate) groups: Vec<Vec<Change>>,
    /// True if a new log directory may be the mount point of a missing disk.
    pub(crate) needs_mount: bool,
}

impl EntryPath {
    /// Returns the top-level directory that contains this entry, or `None` for a top-level entry.
    pub(crate) fn top_directory(&self) -> Option<Self> {
        let (top, _) = self.entry.split_once('/')?;
        Some(Self {
            disk: self.disk,
            entry: top.into(),
        })
    }

    pub(crate) fn name(&self) -> &str {
        self.entry.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the full path. `directories` has the paths of the log directories.
    pub(crate) fn path(&self, directories: &[String]) -> String {
        let directory = directories.get(self.disk).map_or("", String::as_str);
        join(directory, &self.entry)
    }
}

impl Change {
    /// Lists the changed entry, and the source of its records if there is one.
    pub(crate) fn entry_paths(&self) -> impl Iterator<Item = &EntryPath> {
        let source = match &self.edit {
            Edit::Return { from, .. } => Some(from),
            Edit::MoveAside
            | Edit::Replace
            | Edit::Rename(_)
            | Edit::Write(_)
            | Edit::AddDirectory { .. }
            | Edit::Salvage(_)
            | Edit::Restore(_) => None,
        };
        [&self.entry_path].into_iter().chain(source)
    }
}

impl Work {
    pub(crate) fn changes(&self) -> impl Iterator<Item = &Change> {
        self.groups.iter().flatten()
    }

    /// Lists the entries that the work copies or changes.
    pub(crate) fn entry_paths(&self) -> impl Iterator<Item = &EntryPath> {
        let changed = self.changes().flat_map(Change::entry_paths);
        self.copies.iter().chain(changed)
    }

    pub(crate) fn restored_log(&self) -> Option<&RestoredLog> {
        self.changes().find_map(|change| match &change.edit {
            Edit::Restore(log) => Some(log),
            Edit::MoveAside
            | Edit::Replace
            | Edit::Rename(_)
            | Edit::Return { .. }
            | Edit::Write(_)
            | Edit::AddDirectory { .. }
            | Edit::Salvage(_) => None,
        })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entry_paths().next().is_none()
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.copies.extend(other.copies);
        self.groups.extend(other.groups);
        self.needs_mount |= other.needs_mount;
    }

    /// Removes repeated steps, and steps inside a directory that is copied or moved as a whole.
    pub(crate) fn deduplicate(&mut self) {
        let is_within = |entry_path: &EntryPath, directories: &BTreeSet<EntryPath>| {
            entry_path
                .top_directory()
                .is_some_and(|top| directories.contains(&top))
        };
        let copied: BTreeSet<EntryPath> = self.copies.iter().cloned().collect();
        let mut seen = BTreeSet::new();
        self.copies.retain(|entry_path| {
            !is_within(entry_path, &copied) && seen.insert(entry_path.clone())
        });

        let leaving = self
            .changes()
            .filter(|change| change.edit == Edit::MoveAside);
        let moved: BTreeSet<EntryPath> = leaving.map(|change| change.entry_path.clone()).collect();
        let mut removed = BTreeSet::new();
        let mut created = BTreeSet::new();
        for group in &mut self.groups {
            group.retain(|Change { entry_path, edit }| {
                let seen = match edit {
                    // These run before their parent directory is moved aside, so they are still
                    // needed.
                    Edit::Replace => return removed.insert(entry_path.clone()),
                    Edit::Return { .. } => return created.insert(entry_path.clone()),
                    Edit::MoveAside | Edit::Rename(_) => &mut removed,
                    Edit::Write(_)
                    | Edit::AddDirectory { .. }
                    | Edit::Salvage(_)
                    | Edit::Restore(_) => &mut created,
                };
                !is_within(entry_path, &moved) && seen.insert(entry_path.clone())
            });
        }
        self.groups.retain(|group| !group.is_empty());
    }

    /// Describes the work in one sentence.
    pub(crate) fn describe(&self, directories: &[String]) -> String {
        let mut moved = Vec::new();
        let mut renamed = Vec::new();
        let mut written = Vec::new();
        let mut returned = Vec::new();
        for Change { entry_path, edit } in self.changes() {
            match edit {
                Edit::Return { .. } => returned.push(entry_path),
                Edit::MoveAside | Edit::Replace => moved.push(entry_path),
                Edit::Rename(_) => renamed.push(entry_path),
                Edit::Write(_)
                | Edit::AddDirectory { .. }
                | Edit::Salvage(_)
                | Edit::Restore(_) => written.push(entry_path),
            }
        }
        let copied: Vec<&EntryPath> = self.copies.iter().collect();
        let clauses = [
            summarize_paths(&returned, directories).map(|what| format!("brings {what} back")),
            summarize_paths(&copied, directories).map(|what| format!("copies {what} aside")),
            summarize_paths(&moved, directories).map(|what| format!("moves {what} aside")),
            summarize_paths(&renamed, directories).map(|what| format!("renames {what}")),
            summarize_paths(&written, directories).map(|what| format!("writes {what}")),
        ];
        let clauses: Vec<String> = clauses.into_iter().flatten().collect();
        format!("The command {}.", clauses.join(", and "))
    }
}

fn summarize_paths(entry_paths: &[&EntryPath], directories: &[String]) -> Option<String> {
    let shown = |entry_path: &EntryPath| format!("{}", Shown(&entry_path.path(directories)));
    Some(match entry_paths {
        [] => return None,
        [only] => shown(only),
        [first, second] => format!("{} and {}", shown(first), shown(second)),
        [first, others @ ..] => format!("{} and {} more", shown(first), others.len()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moving(entries: &[&str]) -> Vec<Change> {
        let change = |entry: &&str| Change {
            entry_path: EntryPath {
                disk: 0,
                entry: (*entry).into(),
            },
            edit: Edit::MoveAside,
        };
        entries.iter().map(change).collect()
    }

    #[test]
    fn moves_each_entry_once_and_a_directory_as_a_whole() {
        let groups = [&["t-0/x"][..], &["t-0", "mark"], &["t-1", "mark"]];
        let mut work = Work {
            groups: groups.map(moving).into(),
            ..Work::default()
        };
        work.deduplicate();
        assert_eq!(work.groups, [moving(&["t-0", "mark"]), moving(&["t-1"])]);
        assert_eq!(
            work.describe(&["d".into()]),
            "The command moves d/t-0 and 2 more aside."
        );
    }
}
