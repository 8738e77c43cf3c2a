//! A model of `docs/internals/sandbox.md`: the permitted differences between two snapshots of the
//! disk.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::tree::{Entry, HIDDEN, STAGED, Snapshot, Tree};

const META_PROPERTIES: &str = "meta.properties";
const TEMPORARY: &str = "meta.properties.tmp";
const RECORDS: &str = "bootstrap.records.bin";
const PARTITION: &str = "__cluster_metadata-0";
const CHECKPOINT: &str = "00000000000000000000-0000000000.checkpoint";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Command {
    Format,
    DryRun,
    Dump,
}

/// The role of a directory for the guest.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Role {
    /// The directory is above missing log directories. The guest may create directories with
    /// these names in it. Each new directory then has the role that is listed with its name.
    Ancestor(BTreeMap<String, Role>),
    LogDirectory,
    /// The directory had a `meta.properties` when the guest got its handle.
    Formatted,
    /// The directory of the metadata log, in the log directory with this inode.
    Partition(u64),
}

impl Role {
    /// Returns the role of a directory from which these names lead to a log directory.
    fn leading_to(names: &[&str]) -> Self {
        match names.split_first() {
            None => Self::LogDirectory,
            Some((first, rest)) => Self::Ancestor(BTreeMap::from([(
                (*first).to_owned(),
                Self::leading_to(rest),
            )])),
        }
    }

    fn merge(&mut self, other: Self) {
        if let (Self::Ancestor(ours), Self::Ancestor(theirs)) = (self, other) {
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
    kind: Command,
    /// The roles of directories, by inode.
    roles: BTreeMap<u64, Role>,
    /// The inodes of the log directories that were formatted at the beginning, and
    /// of the directories of the metadata log in them.
    formatted: BTreeSet<u64>,
    /// The inodes that the guest may know. They belong to the directories above a log directory,
    /// and to entries that the guest could inspect at some time.
    known: BTreeSet<u64>,
    current: Snapshot,
    changed: bool,
}

impl Rules {
    /// Creates the rules for a guest that is given these log directories.
    pub(super) fn new(kind: Command, tree: &Tree, names: &[&str]) -> Self {
        let mut rules = Self {
            kind,
            roles: BTreeMap::new(),
            formatted: BTreeSet::new(),
            known: tree.above().into_iter().collect(),
            current: tree.snapshot(),
            changed: false,
        };
        for name in names {
            rules.add_log_directory(name);
        }
        rules.propagate_roles();
        rules
    }

    fn add_log_directory(&mut self, name: &str) {
        let ancestors = Path::new(name).ancestors();
        for ancestor in ancestors {
            if let Some(entry) = self.current.get(ancestor) {
                self.known.insert(entry.inode);
            }
        }
        let found = ancestors.into_iter().find_map(|ancestor| {
            let entry = self.current.get(ancestor)?;
            Some((ancestor, entry.inode))
        });
        let (ancestor, inode) = found.expect("the folder is there");
        let missing = Path::new(name).strip_prefix(ancestor).expect("it is above");
        let missing: Vec<&str> = missing.iter().filter_map(|name| name.to_str()).collect();
        let role = if missing.is_empty() && is_sealed(&self.current, inode) {
            self.formatted.insert(inode);
            Role::Formatted
        } else {
            Role::leading_to(&missing)
        };
        match self.roles.get_mut(&inode) {
            Some(ours) => ours.merge(role),
            None => drop(self.roles.insert(inode, role)),
        }
    }

    /// Updates the roles and the known inodes after a snapshot. A directory can inherit its role
    /// from its parent.
    fn propagate_roles(&mut self) {
        for (path, entry) in &self.current {
            let (Some(name), true) = (path.file_name(), entry.is_directory()) else {
                continue;
            };
            let role = match self.roles.get(&entry.parent_inode) {
                Some(Role::Ancestor(names)) => {
                    name.to_str().and_then(|name| names.get(name).cloned())
                }
                Some(Role::LogDirectory) if name == PARTITION => {
                    Some(Role::Partition(entry.parent_inode))
                }
                _ => None,
            };
            if let Some(role) = role {
                self.roles.entry(entry.inode).or_insert(role);
            }
        }
        // The snapshot lists each directory before its entries.
        for (path, entry) in &self.current {
            let is_recorded = [RECORDS, PARTITION, CHECKPOINT].map(|name| path.ends_with(name));
            if self.formatted.contains(&entry.parent_inode) && is_recorded.contains(&true) {
                self.known.insert(entry.inode);
                if path.ends_with(PARTITION) && entry.is_directory() {
                    self.formatted.insert(entry.inode);
                }
            }
        }
        let inspected = self.current.iter().filter(|(path, entry)| {
            let name = path.file_name().and_then(|name| name.to_str());
            path.ends_with(META_PROPERTIES)
                || name.is_some_and(|name| self.may_be_leftover(name, entry))
        });
        let inspected: Vec<u64> = inspected.map(|(_, entry)| entry.inode).collect();
        self.known.extend(inspected);
        self.known.extend(self.roles.keys());
        let existing: BTreeSet<u64> = self.current.values().map(|entry| entry.inode).collect();
        self.roles.retain(|inode, _| existing.contains(inode));
    }

    /// Returns whether the guest may look at a file to find out whether an unfinished run
    /// left it.
    fn may_be_leftover(&self, name: &str, entry: &Entry) -> bool {
        match self.roles.get(&entry.parent_inode) {
            Some(Role::LogDirectory) => is_own_file(name),
            Some(Role::Formatted) => name == TEMPORARY,
            Some(Role::Partition(_)) => name == CHECKPOINT,
            Some(Role::Ancestor(_)) | None => false,
        }
    }

    /// Takes a new snapshot after a change that the guest did not make.
    pub(super) fn refresh(&mut self, tree: &Tree) {
        self.current = tree.snapshot();
        self.propagate_roles();
    }

    /// Asserts that the disk has changed only as the rules permit.
    pub(super) fn assert_only_permitted_changes(&mut self, tree: &Tree, trace: &str) {
        let before = std::mem::replace(&mut self.current, tree.snapshot());
        let paths: BTreeSet<_> = before.keys().chain(self.current.keys()).collect();
        let differing = paths
            .into_iter()
            .map(|path| (path, before.get(path), self.current.get(path)))
            .filter(|(_, before, after)| before != after);
        let mut changed = false;
        for (path, old, after) in differing {
            let name = path.file_name().and_then(|name| name.to_str());
            let is_allowed = match (old, after) {
                (None, Some(after)) => self.may_appear(tree, &before, name.unwrap_or(""), after),
                (Some(old), None) => self.may_disappear(tree, &before, name.unwrap_or(""), old),
                (Some(old), Some(after)) => self.may_differ(tree, &before, name, old, after),
                (None, None) => true,
            };
            changed = true;
            assert!(is_allowed, "{trace}{}: {old:?}, {after:?}", path.display());
        }
        self.changed = changed;
        self.propagate_roles();
    }

    /// Returns whether the last call changed something.
    pub(super) const fn changed(&self) -> bool {
        self.changed
    }

    /// Returns whether a log directory was formatted after the guest got its handle.
    pub(super) fn any_sealed(&self) -> bool {
        let mut directories = self.roles.iter();
        directories
            .any(|(inode, role)| *role == Role::LogDirectory && is_sealed(&self.current, *inode))
    }

    /// Returns the role of a directory if something may be changed in it.
    fn writable_role(&self, before: &Snapshot, directory: u64) -> Option<&Role> {
        let role = self.roles.get(&directory)?;
        let sealed = match role {
            Role::Ancestor(_) | Role::Formatted => false,
            Role::LogDirectory => is_sealed(before, directory),
            Role::Partition(of) => is_sealed(before, *of),
        };
        (self.kind == Command::Format && !sealed).then_some(role)
    }

    fn may_appear(&self, tree: &Tree, before: &Snapshot, name: &str, after: &Entry) -> bool {
        let is_new_file =
            after.is_file() && after.links == 1 && after.size == 0 && !tree.is_kept(after.inode);
        match self.writable_role(before, after.parent_inode) {
            None | Some(Role::Formatted) => false,
            Some(Role::Ancestor(names)) => names.contains_key(name) && after.is_directory(),
            Some(Role::LogDirectory) if name == META_PROPERTIES => {
                let temporary = |snapshot: &Snapshot| {
                    let mut entries = snapshot.iter();
                    entries
                        .find(|(path, entry)| {
                            path.ends_with(TEMPORARY) && entry.parent_inode == after.parent_inode
                        })
                        .map(|(_, entry)| entry.inode)
                };
                after.is_file()
                    && temporary(before) == Some(after.inode)
                    && temporary(&self.current).is_none()
            }
            Some(Role::LogDirectory) if name == PARTITION => after.is_directory(),
            Some(Role::LogDirectory) => is_own_file(name) && is_new_file,
            Some(Role::Partition(_)) => name == CHECKPOINT && is_new_file,
        }
    }

    fn may_disappear(&self, tree: &Tree, before: &Snapshot, name: &str, old: &Entry) -> bool {
        let is_empty = !before.values().any(|entry| entry.parent_inode == old.inode);
        let is_empty_directory = old.is_directory() && is_empty;
        let is_disposable = old.is_leftover || old.is_file() && !tree.is_kept(old.inode);
        match self.writable_role(before, old.parent_inode) {
            None => false,
            Some(Role::Ancestor(names)) => names.contains_key(name) && is_empty_directory,
            Some(Role::LogDirectory) if name == PARTITION => is_empty_directory,
            Some(Role::LogDirectory) if name == TEMPORARY && self.is_published(old) => true,
            Some(Role::LogDirectory) => is_own_file(name) && is_disposable,
            Some(Role::Formatted) => name == TEMPORARY && old.is_leftover,
            Some(Role::Partition(_)) => name == CHECKPOINT && is_disposable,
        }
    }

    /// Returns whether the file has been renamed to `meta.properties`.
    fn is_published(&self, old: &Entry) -> bool {
        let mut entries = self.current.iter();
        entries.any(|(path, entry)| path.ends_with(META_PROPERTIES) && entry.inode == old.inode)
    }

    fn may_differ(
        &self,
        tree: &Tree,
        before: &Snapshot,
        name: Option<&str>,
        old: &Entry,
        after: &Entry,
    ) -> bool {
        if (old.inode, old.mode) != (after.inode, after.mode) {
            return false;
        }
        if old.is_directory() {
            // A directory changes when one of its entries appears or disappears. That entry is
            // checked itself.
            return inodes_in(before, old.inode) != inodes_in(&self.current, old.inode);
        }
        // True if another hard link to the file was removed or renamed.
        let unlinked = names_of(before, old.inode) != names_of(&self.current, old.inode);
        let untouched = (old.size, old.modified) == (after.size, after.modified);
        if untouched && (unlinked || old.changed == after.changed) {
            return true;
        }
        let is_own = match self.writable_role(before, old.parent_inode) {
            Some(Role::LogDirectory) => name.is_some_and(is_own_file),
            Some(Role::Partition(_)) => name == Some(CHECKPOINT),
            Some(Role::Ancestor(_) | Role::Formatted) | None => false,
        };
        is_own && old.is_file() && after.size >= old.size && !tree.is_kept(old.inode)
    }

    /// Returns whether the guest may know the status of an entry. The guest may know the status
    /// of directories that it was given or may enter, and of the directories above. It may also
    /// know the status of markers and of its own files.
    pub(super) fn may_inspect(&self, tree: &Tree, inode: u64) -> bool {
        if self.kind == Command::Dump {
            return self
                .current
                .iter()
                .filter(|(_, entry)| entry.inode == inode)
                .all(|(path, _)| !path.to_string_lossy().contains(HIDDEN));
        }
        self.known.contains(&inode) || !tree.is_kept(inode)
    }

    /// Returns the texts that the guest must never see.
    pub(super) const fn secrets(&self) -> &[&str] {
        match self.kind {
            Command::Dump => &[HIDDEN],
            Command::Format | Command::DryRun => &[HIDDEN, STAGED],
        }
    }
}

const fn is_own_file(name: &str) -> bool {
    matches!(
        name.as_bytes(),
        b"meta.properties.tmp" | b"bootstrap.records.bin" | b"bootstrap.json"
    )
}

fn is_sealed(snapshot: &Snapshot, directory: u64) -> bool {
    snapshot
        .iter()
        .any(|(path, entry)| entry.parent_inode == directory && path.ends_with(META_PROPERTIES))
}

fn inodes_in(snapshot: &Snapshot, directory: u64) -> Vec<(&Path, u64)> {
    let entries = snapshot.iter();
    let inside = entries.filter(|(_, entry)| entry.parent_inode == directory);
    inside
        .map(|(path, entry)| (path.as_path(), entry.inode))
        .collect()
}

fn names_of(snapshot: &Snapshot, inode: u64) -> Vec<&Path> {
    let entries = snapshot.iter();
    let named = entries.filter(|(_, entry)| entry.inode == inode);
    named.map(|(path, _)| path.as_path()).collect()
}
