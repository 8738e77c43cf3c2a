//! The rules of `docs/internals/sandbox.md`, as the permitted differences between two looks at the disk.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::tree::{Entry, HIDDEN, Look, STAGED, Tree};

const MARKER: &str = "meta.properties";
const TEMPORARY: &str = "meta.properties.tmp";
const RECORDS: &str = "bootstrap.records.bin";
const PARTITION: &str = "__cluster_metadata-0";
const CHECKPOINT: &str = "00000000000000000000-0000000000.checkpoint";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Format,
    DryRun,
    Dump,
}

/// The role of a directory for the guest.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Role {
    /// The directory is above missing log directories. The guest may create directories with
    /// these names in it. Each new directory then has the role that is listed with its name.
    Way(BTreeMap<String, Role>),
    LogDirectory,
    /// The directory had a `meta.properties` when the guest got its handle.
    Formatted,
    /// The directory of the metadata log, in the log directory with this inode.
    Partition(u64),
}

impl Role {
    /// Returns the role of a directory from which these names lead to a log directory.
    fn way(names: &[&str]) -> Self {
        match names.split_first() {
            None => Self::LogDirectory,
            Some((first, rest)) => {
                Self::Way(BTreeMap::from([((*first).to_owned(), Self::way(rest))]))
            }
        }
    }

    fn merge(&mut self, other: Self) {
        if let (Self::Way(ours), Self::Way(theirs)) = (self, other) {
            for (name, role) in theirs {
                match ours.get_mut(&name) {
                    Some(our) => our.merge(role),
                    None => drop(ours.insert(name, role)),
                }
            }
        }
    }
}

pub(super) struct Rules {
    kind: Kind,
    /// The roles of directories, by inode.
    roles: BTreeMap<u64, Role>,
    /// The inodes of the log directories that were formatted at the beginning, and
    /// of the directories of the metadata log in them.
    formatted: BTreeSet<u64>,
    /// The inodes that the guest may know. They belong to the directories above a log directory,
    /// and to entries that the guest could inspect at some time.
    known: BTreeSet<u64>,
    seen: Look,
    changed: bool,
}

impl Rules {
    /// Creates the rules for a guest that is given these log directories.
    pub(super) fn new(kind: Kind, tree: &Tree, names: &[&str]) -> Self {
        let mut rules = Self {
            kind,
            roles: BTreeMap::new(),
            formatted: BTreeSet::new(),
            known: tree.above().into_iter().collect(),
            seen: tree.look(),
            changed: false,
        };
        for name in names {
            rules.give(name);
        }
        rules.spread();
        rules
    }

    fn give(&mut self, name: &str) {
        let ancestors = Path::new(name).ancestors();
        for ancestor in ancestors {
            if let Some(entry) = self.seen.get(ancestor) {
                self.known.insert(entry.inode);
            }
        }
        let found = ancestors.into_iter().find_map(|ancestor| {
            let entry = self.seen.get(ancestor)?;
            Some((ancestor, entry.inode))
        });
        let (ancestor, inode) = found.expect("the folder is there");
        let missing = Path::new(name).strip_prefix(ancestor).expect("it is above");
        let missing: Vec<&str> = missing.iter().filter_map(|name| name.to_str()).collect();
        let role = if missing.is_empty() && is_sealed(&self.seen, inode) {
            self.formatted.insert(inode);
            Role::Formatted
        } else {
            Role::way(&missing)
        };
        match self.roles.get_mut(&inode) {
            Some(ours) => ours.merge(role),
            None => drop(self.roles.insert(inode, role)),
        }
    }

    /// Updates the roles and the known inodes after a look at the disk. A directory can get its
    /// role from the directory that it is in.
    fn spread(&mut self) {
        for (path, entry) in &self.seen {
            let (Some(name), true) = (path.file_name(), entry.is_directory()) else {
                continue;
            };
            let role = match self.roles.get(&entry.within) {
                Some(Role::Way(names)) => name.to_str().and_then(|name| names.get(name).cloned()),
                Some(Role::LogDirectory) if name == PARTITION => {
                    Some(Role::Partition(entry.within))
                }
                _ => None,
            };
            if let Some(role) = role {
                self.roles.entry(entry.inode).or_insert(role);
            }
        }
        // `seen` lists each directory before its entries.
        for (path, entry) in &self.seen {
            let is_recorded = [RECORDS, PARTITION, CHECKPOINT].map(|name| path.ends_with(name));
            if self.formatted.contains(&entry.within) && is_recorded.contains(&true) {
                self.known.insert(entry.inode);
                if path.ends_with(PARTITION) && entry.is_directory() {
                    self.formatted.insert(entry.inode);
                }
            }
        }
        let inspected = self.seen.iter().filter(|(path, entry)| {
            let name = path.file_name().and_then(|name| name.to_str());
            path.ends_with(MARKER) || name.is_some_and(|name| self.is_looked_at(name, entry))
        });
        let inspected: Vec<u64> = inspected.map(|(_, entry)| entry.inode).collect();
        self.known.extend(inspected);
        self.known.extend(self.roles.keys());
        let there: BTreeSet<u64> = self.seen.values().map(|entry| entry.inode).collect();
        self.roles.retain(|inode, _| there.contains(inode));
    }

    /// Returns whether the guest may look at a file to find out whether an unfinished run
    /// left it.
    fn is_looked_at(&self, name: &str, entry: &Entry) -> bool {
        match self.roles.get(&entry.within) {
            Some(Role::LogDirectory) => is_own_file(name),
            Some(Role::Formatted) => name == TEMPORARY,
            Some(Role::Partition(_)) => name == CHECKPOINT,
            Some(Role::Way(_)) | None => false,
        }
    }

    /// Looks at the disk again after somebody else changed it.
    pub(super) fn look(&mut self, tree: &Tree) {
        self.seen = tree.look();
        self.spread();
    }

    /// Asserts that the disk has changed only as the rules permit.
    pub(super) fn assert_kept(&mut self, tree: &Tree, story: &str) {
        let before = std::mem::replace(&mut self.seen, tree.look());
        let paths: BTreeSet<_> = before.keys().chain(self.seen.keys()).collect();
        let differing = paths
            .into_iter()
            .map(|path| (path, before.get(path), self.seen.get(path)))
            .filter(|(_, before, after)| before != after);
        let mut changed = false;
        for (path, was, is) in differing {
            let name = path.file_name().and_then(|name| name.to_str());
            let may = match (was, is) {
                (None, Some(is)) => self.may_appear(tree, &before, name.unwrap_or(""), is),
                (Some(was), None) => self.may_disappear(&before, name.unwrap_or(""), was),
                (Some(was), Some(is)) => self.may_differ(tree, &before, name, was, is),
                (None, None) => true,
            };
            changed = true;
            assert!(may, "{story}{}: {was:?}, {is:?}", path.display());
        }
        self.changed = changed;
        self.spread();
    }

    /// Returns whether the last call changed something.
    pub(super) const fn changed(&self) -> bool {
        self.changed
    }

    /// Returns whether a log directory was formatted after the guest got its handle.
    pub(super) fn any_sealed(&self) -> bool {
        let mut directories = self.roles.iter();
        directories
            .any(|(inode, role)| *role == Role::LogDirectory && is_sealed(&self.seen, *inode))
    }

    /// Returns the role of a directory if something may be changed in it.
    fn open(&self, before: &Look, directory: u64) -> Option<&Role> {
        let role = self.roles.get(&directory)?;
        let sealed = match role {
            Role::Way(_) | Role::Formatted => false,
            Role::LogDirectory => is_sealed(before, directory),
            Role::Partition(of) => is_sealed(before, *of),
        };
        (self.kind == Kind::Format && !sealed).then_some(role)
    }

    fn may_appear(&self, tree: &Tree, before: &Look, name: &str, is: &Entry) -> bool {
        let is_new_file = is.is_file() && is.links == 1 && is.size == 0 && !tree.is_kept(is.inode);
        match self.open(before, is.within) {
            None | Some(Role::Formatted) => false,
            Some(Role::Way(names)) => names.contains_key(name) && is.is_directory(),
            Some(Role::LogDirectory) if name == MARKER => {
                let temporary = |look: &Look| {
                    let mut entries = look.iter();
                    entries
                        .find(|(path, entry)| {
                            path.ends_with(TEMPORARY) && entry.within == is.within
                        })
                        .map(|(_, entry)| entry.inode)
                };
                is.is_file()
                    && temporary(before) == Some(is.inode)
                    && temporary(&self.seen).is_none()
            }
            Some(Role::LogDirectory) if name == PARTITION => is.is_directory(),
            Some(Role::LogDirectory) => is_own_file(name) && is_new_file,
            Some(Role::Partition(_)) => name == CHECKPOINT && is_new_file,
        }
    }

    fn may_disappear(&self, before: &Look, name: &str, was: &Entry) -> bool {
        match self.open(before, was.within) {
            None | Some(Role::Way(_)) => false,
            Some(Role::LogDirectory) if name == PARTITION => {
                let is_empty = !before.values().any(|entry| entry.within == was.inode);
                was.is_directory() && is_empty
            }
            Some(Role::LogDirectory) if name == TEMPORARY && self.is_published(was) => true,
            Some(Role::LogDirectory) => is_own_file(name) && was.is_left,
            Some(Role::Formatted) => name == TEMPORARY && was.is_left,
            Some(Role::Partition(_)) => name == CHECKPOINT && was.is_left,
        }
    }

    /// Returns whether the file is the marker now.
    fn is_published(&self, was: &Entry) -> bool {
        let mut entries = self.seen.iter();
        entries.any(|(path, entry)| path.ends_with(MARKER) && entry.inode == was.inode)
    }

    fn may_differ(
        &self,
        tree: &Tree,
        before: &Look,
        name: Option<&str>,
        was: &Entry,
        is: &Entry,
    ) -> bool {
        if (was.inode, was.mode) != (is.inode, is.mode) {
            return false;
        }
        if was.is_directory() {
            // A directory changes when one of its entries appears or disappears. That entry is
            // checked itself.
            return inodes_in(before, was.inode) != inodes_in(&self.seen, was.inode);
        }
        // True if another hard link to the file was removed or renamed.
        let unlinked = names_of(before, was.inode) != names_of(&self.seen, was.inode);
        let untouched = (was.size, was.modified) == (is.size, is.modified);
        if untouched && (unlinked || was.changed == is.changed) {
            return true;
        }
        let is_own = match self.open(before, was.within) {
            Some(Role::LogDirectory) => name.is_some_and(is_own_file),
            Some(Role::Partition(_)) => name == Some(CHECKPOINT),
            Some(Role::Way(_) | Role::Formatted) | None => false,
        };
        is_own && was.is_file() && is.size >= was.size && !tree.is_kept(was.inode)
    }

    /// Returns whether the guest may know the status of an entry. The guest may know the status
    /// of directories that it was given or may enter, and of the directories above. It may also
    /// know the status of markers and of its own files.
    pub(super) fn may_inspect(&self, tree: &Tree, inode: u64) -> bool {
        if self.kind == Kind::Dump {
            return self
                .seen
                .iter()
                .filter(|(_, entry)| entry.inode == inode)
                .all(|(path, _)| !path.to_string_lossy().contains(HIDDEN));
        }
        self.known.contains(&inode) || !tree.is_kept(inode)
    }

    /// Returns the texts that the guest must never see.
    pub(super) const fn secrets(&self) -> &[&str] {
        match self.kind {
            Kind::Dump => &[HIDDEN],
            Kind::Format | Kind::DryRun => &[HIDDEN, STAGED],
        }
    }
}

const fn is_own_file(name: &str) -> bool {
    matches!(
        name.as_bytes(),
        b"meta.properties.tmp" | b"bootstrap.records.bin" | b"bootstrap.json"
    )
}

fn is_sealed(look: &Look, directory: u64) -> bool {
    look.iter()
        .any(|(path, entry)| entry.within == directory && path.ends_with(MARKER))
}

fn inodes_in(look: &Look, directory: u64) -> Vec<(&Path, u64)> {
    let entries = look.iter();
    let inside = entries.filter(|(_, entry)| entry.within == directory);
    inside
        .map(|(path, entry)| (path.as_path(), entry.inode))
        .collect()
}

fn names_of(look: &Look, inode: u64) -> Vec<&Path> {
    let entries = look.iter();
    let named = entries.filter(|(_, entry)| entry.inode == inode);
    named.map(|(path, _)| path.as_path()).collect()
}
