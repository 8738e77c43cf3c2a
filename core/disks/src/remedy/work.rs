//! What one run of `repair` does to the disks of a node. It names the log directories by their
//! numbers, so it is the same wherever they are mounted.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Transfer;
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::shown::Shown;
use serde::{Deserialize, Serialize};

/// An entry of a log directory, or of a directory in it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct EntryPath {
    /// The place of the log directory among the given ones.
    pub(crate) disk: usize,
    /// The path below it.
    pub(crate) entry: String,
}

/// A change that the node will see. Each is one rename.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Change {
    #[serde(rename = "spot")]
    pub(crate) entry_path: EntryPath,
    pub(crate) edit: Edit,
}

/// What happens to an entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub(crate) enum Edit {
    MoveAside,
    /// It is created with this text.
    Write(String),
    /// It gets this name in the log directory.
    Rename(String),
    /// It is created as the `meta.properties` of a new log directory, with a new directory id.
    AddDirectory {
        node_id: i32,
        cluster_id: String,
    },
    /// It is set aside apart from what is moved, since a directory around it may be moved later.
    Replace,
    /// It is created from another entry.
    Return {
        from: EntryPath,
        /// The bytes of a file's whole batches.
        size: u64,
        by: Transfer,
        /// The files that the copy of a directory leaves out.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        except: Vec<String>,
    },
    /// It is created from these parts of the file that it replaces.
    Salvage(Vec<ByteRange>),
    /// It is created from the files of a kit.
    Restore(RestoredLog),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct ByteRange {
    pub(crate) start: u64,
    pub(crate) end: u64,
}

/// The metadata log that a plan gives a node.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RestoredLog {
    pub(crate) plan: String,
    pub(crate) node_id: i32,
    /// The ids of the node's log directories afterwards, in their order. Before Kafka 3.7, they are zero.
    pub(crate) directories: Vec<Uuid>,
    pub(crate) files: Vec<LogFile>,
}

/// The beginning of a file of a metadata log, or all of it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct LogFile {
    pub(crate) name: String,
    pub(crate) size: u64,
    pub(crate) sha256: String,
}

impl ByteRange {
    pub(crate) fn total(ranges: &[Self]) -> u64 {
        let sizes = ranges.iter().map(|it| it.end.saturating_sub(it.start));
        sizes.fold(0, u64::saturating_add)
    }
}

impl Edit {
    /// Returns the bytes of records that it adds to a disk.
    pub(crate) fn new_bytes(&self) -> u64 {
        match self {
            Self::Return { size, by, .. } if *by != Transfer::Rename => *size,
            Self::Salvage(ranges) => ByteRange::total(ranges),
            Self::Restore(log) => log
                .files
                .iter()
                .map(|it| it.size)
                .fold(0, u64::saturating_add),
            _ => 0,
        }
    }
}

/// The remedies of the findings that share a command.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Work {
    /// What is copied aside, before any change.
    pub(crate) copies: Vec<EntryPath>,
    /// One group of changes for each finding, in order.
    #[serde(rename = "parts")]
    pub(crate) groups: Vec<Vec<Change>>,
    /// True if a new log directory may be the mount point of a missing disk.
    pub(crate) needs_mount: bool,
}

impl EntryPath {
    /// Returns the directory in the log directory that holds this entry, if there is one.
    pub(crate) fn holder(&self) -> Option<Self> {
        let (holder, _) = self.entry.split_once('/')?;
        Some(Self {
            disk: self.disk,
            entry: holder.into(),
        })
    }

    pub(crate) fn name(&self) -> &str {
        self.entry.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the path, given those of the log directories.
    pub(crate) fn path(&self, directories: &[String]) -> String {
        let directory = directories.get(self.disk).map_or("", String::as_str);
        join(directory, &self.entry)
    }
}

impl Change {
    /// Lists the entry that it changes, and the one that it takes records from.
    pub(crate) fn entry_paths(&self) -> impl Iterator<Item = &EntryPath> {
        let source = match &self.edit {
            Edit::Return { from, .. } => Some(from),
            _ => None,
        };
        [&self.entry_path].into_iter().chain(source)
    }
}

impl Work {
    pub(crate) fn changes(&self) -> impl Iterator<Item = &Change> {
        self.groups.iter().flatten()
    }

    /// Lists the entries that it copies or changes.
    pub(crate) fn entry_paths(&self) -> impl Iterator<Item = &EntryPath> {
        let changed = self.changes().flat_map(Change::entry_paths);
        self.copies.iter().chain(changed)
    }

    pub(crate) fn restored_log(&self) -> Option<&RestoredLog> {
        self.changes().find_map(|change| match &change.edit {
            Edit::Restore(log) => Some(log),
            _ => None,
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

    /// Leaves out what several findings ask for, and what is inside a directory that goes as a whole.
    pub(crate) fn drop_repetitions(&mut self) {
        let is_within = |entry_path: &EntryPath, directories: &BTreeSet<EntryPath>| {
            entry_path
                .holder()
                .is_some_and(|holder| directories.contains(&holder))
        };
        let copied: BTreeSet<EntryPath> = self.copies.iter().cloned().collect();
        let mut seen = BTreeSet::new();
        self.copies.retain(|entry_path| {
            !is_within(entry_path, &copied) && seen.insert(entry_path.clone())
        });

        let leaving = self.changes().filter(|one| one.edit == Edit::MoveAside);
        let moved: BTreeSet<EntryPath> = leaving.map(|change| change.entry_path.clone()).collect();
        let mut gone = BTreeSet::new();
        let mut made = BTreeSet::new();
        for group in &mut self.groups {
            group.retain(|Change { entry_path, edit }| {
                let seen = match edit {
                    // These come before the move of a directory around them.
                    Edit::Replace => return gone.insert(entry_path.clone()),
                    Edit::Return { .. } => return made.insert(entry_path.clone()),
                    Edit::MoveAside | Edit::Rename(_) => &mut gone,
                    Edit::Write(_)
                    | Edit::AddDirectory { .. }
                    | Edit::Salvage(_)
                    | Edit::Restore(_) => &mut made,
                };
                !is_within(entry_path, &moved) && seen.insert(entry_path.clone())
            });
        }
        self.groups.retain(|group| !group.is_empty());
    }

    /// Says what the command does, in one sentence.
    pub(crate) fn sentence(&self, directories: &[String]) -> String {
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
        let deeds = [
            listed(&returned, directories).map(|what| format!("brings {what} back")),
            listed(&copied, directories).map(|what| format!("copies {what} aside")),
            listed(&moved, directories).map(|what| format!("moves {what} aside")),
            listed(&renamed, directories).map(|what| format!("renames {what}")),
            listed(&written, directories).map(|what| format!("writes {what}")),
        ];
        let deeds: Vec<String> = deeds.into_iter().flatten().collect();
        format!("The command {}.", deeds.join(", and "))
    }
}

fn listed(entry_paths: &[&EntryPath], directories: &[String]) -> Option<String> {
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
        work.drop_repetitions();
        assert_eq!(work.groups, [moving(&["t-0", "mark"]), moving(&["t-1"])]);
        assert_eq!(
            work.sentence(&["d".into()]),
            "The command moves d/t-0 and 2 more aside."
        );
    }
}
