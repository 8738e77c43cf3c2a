//! Finds the working tree of a path as Git does, in the nearest directory above it that has `.git`.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::RefCell;

use krabka_format_formatter::filesystem::{EntryKind, ErrorKind, Filesystem, Identity};
use krabka_format_formatter::internal::filesystem::{clean, is_absolute, join};

use super::index_file::{MAX_INDEX_BYTES, TrackedPaths};
use super::work_tree::{Location, WorkTree};
use super::{git_directory, in_parent, locate, read};
use crate::container::files::split_path;
use crate::discovery::request::Inputs;
use crate::discovery::walk::MAX_DEPTH;

/// `git commit --all` and `git commit PATH` name a temporary index for their hooks.
const INDEX_VARIABLE: &str = "GIT_INDEX_FILE";

/// Lists the tracked files below each path, for the guest of a sandbox. Each path and each file ends
/// with a NUL byte, and another one ends the files of a path. A path without a readable index is left
/// out.
pub fn list_tracked_files<'a>(
    paths: impl Iterator<Item = &'a String>,
    filesystem: &dyn Filesystem,
    variable: &dyn Fn(&str) -> Option<String>,
) -> Vec<u8> {
    let trees = WorkTrees {
        filesystem,
        named_index: variable(INDEX_VARIABLE),
        listed: None,
        by_base: RefCell::default(),
    };
    let mut listing = String::new();
    for path in paths {
        if let Some(tree) = trees.containing(path) {
            listing.extend([&*clean(path), "\0"]);
            listing.extend(tree.files_below(path).flat_map(|file| [file, "\0"]));
            listing.push('\0');
        }
    }
    listing.into_bytes()
}

/// The working trees of one check. Each index is read once.
pub(crate) struct WorkTrees<'a> {
    filesystem: &'a dyn Filesystem,
    named_index: Option<String>,
    /// In a sandbox, the tree of each path on the command line.
    listed: Option<BTreeMap<String, Rc<WorkTree>>>,
    by_base: RefCell<BTreeMap<String, Option<Rc<WorkTree>>>>,
}

impl<'a> WorkTrees<'a> {
    pub(crate) fn new(inputs: &'a dyn Inputs) -> Self {
        Self {
            filesystem: inputs.filesystem(),
            named_index: inputs.variable(INDEX_VARIABLE),
            listed: inputs
                .tracked_listing()
                .map(|listing| parse_listing(&listing)),
            by_base: RefCell::default(),
        }
    }

    /// Returns `None` outside a working tree, and if its index cannot be read.
    pub(crate) fn containing(&self, path: &str) -> Option<Rc<WorkTree>> {
        if let Some(listed) = &self.listed {
            return listed.get(&clean(path)).cloned();
        }
        let mut by_base = self.by_base.borrow_mut();
        let tree = by_base.entry(self.base_of(path));
        tree.or_insert_with_key(|base| self.open(base).map(Rc::new))
            .clone()
    }

    /// Removes the last names of a path, until it is the top of a tree, or its spelling does not show
    /// its parent.
    fn base_of(&self, path: &str) -> String {
        let path = clean(path);
        let is_directory = self.identity(&path).is_some();
        let mut base = if is_directory {
            &path
        } else {
            split_path(&path).0
        };
        while git_directory(base, self.filesystem).is_none() {
            let (parent, name) = split_path(base);
            let kind = || in_parent(base, self.filesystem, |parent, name| parent.lookup(name));
            if matches!(name, "" | "." | "..")
                || is_absolute(parent) != is_absolute(base)
                || !matches!(kind(), Ok(Some(EntryKind::Directory)))
            {
                break;
            }
            base = parent;
        }
        base.into()
    }

    fn open(&self, base: &str) -> Option<WorkTree> {
        let ancestors = self.ancestors_to_top(base)?;
        let top = ancestors.last()?.clone();
        let pairs = ancestors.iter().zip(ancestors.iter().skip(1)).rev();
        let names = pairs
            .map(|(child, parent)| self.name_in(parent, child))
            .collect::<Option<_>>()?;
        let tracked = self.read_index(&top)?;
        let base = base.into();
        Some(WorkTree::new(Location { base, top, names }, tracked))
    }

    /// Returns `base`, `base/..` and so on, up to the directory with `.git`.
    fn ancestors_to_top(&self, base: &str) -> Option<Vec<String>> {
        let mut ancestors = Vec::new();
        let mut current = String::from(base);
        while git_directory(&current, self.filesystem).is_none() {
            let parent = join(&current, "..");
            // The root is its own parent.
            if ancestors.len() > MAX_DEPTH || self.identity(&parent)? == self.identity(&current)? {
                return None;
            }
            ancestors.push(core::mem::replace(&mut current, parent));
        }
        ancestors.push(current);
        Some(ancestors)
    }

    /// A WASI module has no absolute path of its working directory, so the name is searched for.
    fn name_in(&self, parent: &str, child: &str) -> Option<String> {
        let wanted = self.identity(child)?;
        let entries = self
            .filesystem
            .open(parent)
            .ok()?
            .directory
            .list(usize::MAX)
            .ok()?;
        let directories = entries
            .into_iter()
            .filter(|entry| entry.kind == EntryKind::Directory);
        let mut names = directories.map(|entry| entry.name);
        names.find(|name| self.identity(&join(parent, name)) == Some(wanted))
    }

    fn identity(&self, directory: &str) -> Option<Identity> {
        let opened = self.filesystem.open(directory).ok()?;
        opened
            .directory
            .identity()
            .ok()
            .filter(|_| opened.missing.is_empty())
    }

    fn read_index(&self, top: &str) -> Option<TrackedPaths> {
        let own = join(&git_directory(top, self.filesystem)?, "index");
        // The variable belongs to the repository in which the hook runs.
        let is_current = || {
            let current = self
                .ancestors_to_top(".")
                .and_then(|mut ancestors| ancestors.pop());
            current.is_some_and(|current| self.identity(&current) == self.identity(top))
        };
        let named = self.named_index.as_deref().filter(|_| is_current());
        let index = named.map_or_else(|| own.clone(), |named| locate(top, named));
        match read(&index, MAX_INDEX_BYTES, self.filesystem) {
            Ok(bytes) => TrackedPaths::parse(&bytes),
            // A new repository has no index yet.
            Err(fault) if fault.kind == ErrorKind::NotFound && clean(&index) == clean(&own) => {
                Some(TrackedPaths::default())
            }
            Err(_) => None,
        }
    }
}

/// Reads the output of [`list_tracked_files`]. Each path becomes the top of a tree.
fn parse_listing(listing: &[u8]) -> BTreeMap<String, Rc<WorkTree>> {
    let text = String::from_utf8_lossy(listing);
    let mut trees = BTreeMap::new();
    for record in text.split_terminator("\0\0") {
        let mut fields = record.split('\0');
        let base = String::from(fields.next().unwrap_or_default());
        let location = Location {
            base: base.clone(),
            top: base.clone(),
            names: Vec::new(),
        };
        let tracked = TrackedPaths::new(fields.map(Into::into).collect());
        trees.insert(base, Rc::new(WorkTree::new(location, tracked)));
    }
    trees
}
