//! Answers whether Git tracks a path, as the user spells it.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{OnceCell, RefCell};

use krabka_format_formatter::filesystem::{EntryKind, Filesystem};
use krabka_format_formatter::internal::filesystem::{clean, components, is_absolute, join};
use zeroize::Zeroizing;

use super::index_file::TrackedPaths;
use super::{MAX_TEXT_BYTES, git_directory, in_parent, locate, read, read_line};
use crate::discovery::input::common_depth;
use crate::discovery::keywords::ShortHash;

/// The place of a directory in a working tree.
pub(super) struct Location {
    /// The cleaned path of the directory, as the user spells it.
    pub(super) base: String,
    /// A path of the top directory.
    pub(super) top: String,
    /// The names of the directories from the top down to `base`.
    pub(super) names: Vec<String>,
}

/// A Git working tree whose index could be read.
pub(crate) struct WorkTree {
    location: Location,
    tracked: TrackedPaths,
    /// The paths of the tracked regular files. Only a symlink needs them.
    files_by_size: OnceCell<BTreeMap<u64, Vec<String>>>,
    /// For each size that a symlink's target has had, the positions in `files_by_size` by content.
    files_by_hash: RefCell<BTreeMap<u64, BTreeMap<ShortHash, Vec<usize>>>>,
}

impl WorkTree {
    pub(super) fn new(location: Location, tracked: TrackedPaths) -> Self {
        Self {
            location,
            tracked,
            files_by_size: OnceCell::new(),
            files_by_hash: RefCell::default(),
        }
    }

    /// Returns the content of `info/exclude`, if `root` is the top, where its patterns apply.
    pub(crate) fn local_excludes(
        &self,
        root: &str,
        filesystem: &dyn Filesystem,
    ) -> Option<Vec<u8>> {
        if self.path_from_top(root)? != "." {
            return None;
        }
        let own = git_directory(&self.location.top, filesystem)?;
        // Linked working trees share the file.
        let common = read_line(&join(&own, "commondir"), filesystem);
        let common = locate(&own, common.as_deref().unwrap_or("."));
        read(&join(&common, "info/exclude"), MAX_TEXT_BYTES, filesystem).ok()
    }

    /// Returns whether a commit would contain the file, or any file in the directory.
    pub(crate) fn tracks(&self, path: &str, is_directory: bool) -> bool {
        self.path_from_top(path).is_some_and(|path| {
            if is_directory {
                self.tracked.has_directory(&path)
            } else {
                self.tracked.has_file(&path)
            }
        })
    }

    /// Returns the tracked files below a directory, relative to it.
    pub(super) fn files_below(&self, directory: &str) -> impl Iterator<Item = &str> {
        let prefix = self.path_from_top(directory).map(|path| join(&path, ""));
        self.tracked
            .iter()
            .filter_map(move |path| path.strip_prefix(prefix.as_deref()?))
    }

    /// Returns whether a clone would have the path, or `None` if the path is outside the tree.
    pub(super) fn is_in_clone(&self, path: &str) -> Option<bool> {
        let path = &self.path_from_top(path)?;
        Some(self.entry_for(path).is_some() || path == "." || self.tracked.has_directory(path))
    }

    /// Returns whether the path is a tracked symlink, or lies below one.
    pub(super) fn is_behind_link(&self, path: &str, filesystem: &dyn Filesystem) -> bool {
        let path = self.path_from_top(path);
        let entry = path.as_deref().and_then(|path| self.entry_for(path));
        entry.is_some_and(|entry| {
            let entry = join(&self.location.top, entry);
            let kind = in_parent(&entry, filesystem, |parent, name| parent.lookup(name));
            matches!(kind, Ok(Some(EntryKind::SymbolicLink)))
        })
    }

    /// Returns whether a tracked regular file has exactly these bytes. Each file is hashed once.
    pub(super) fn has_content(&self, bytes: &[u8], filesystem: &dyn Filesystem) -> bool {
        let size = u64::try_from(bytes.len()).unwrap_or(u64::MAX);
        let files = self
            .files_by_size
            .get_or_init(|| self.measure_files(filesystem));
        let Some(paths) = files.get(&size) else {
            return false;
        };
        let content = |position: usize| {
            read(paths.get(position)?, bytes.len(), filesystem)
                .ok()
                .map(Zeroizing::new)
        };
        let mut by_size = self.files_by_hash.borrow_mut();
        let by_hash = by_size.entry(size).or_insert_with(|| {
            let mut by_hash = BTreeMap::<ShortHash, Vec<usize>>::new();
            for position in 0..paths.len() {
                if let Some(other) = content(position) {
                    by_hash
                        .entry(ShortHash::new(&other))
                        .or_default()
                        .push(position);
                }
            }
            by_hash
        });
        let mut candidates = by_hash.get(&ShortHash::new(bytes)).into_iter().flatten();
        candidates.any(|position| content(*position).is_some_and(|other| *other == bytes))
    }

    /// Returns the path as the index spells it, or `None` if it is outside the tree.
    fn path_from_top(&self, path: &str) -> Option<String> {
        let Location { base, names, .. } = &self.location;
        if is_absolute(path) != is_absolute(base) {
            return None;
        }
        let (path, base) = (components(path), components(base));
        let shared = common_depth(&path, &base);
        let left = base.get(shared..).filter(|left| !left.contains(&".."))?;
        let above = names.get(..names.len().checked_sub(left.len())?)?;
        let joined = clean(&join(&above.join("/"), &path.get(shared..)?.join("/")));
        (joined.split('/').next() != Some("..")).then_some(joined)
    }

    /// Returns the entry of the index for a path that is relative to the top. The index lists
    /// nothing below a symlink or a submodule, so the entry may be a parent.
    fn entry_for<'a>(&self, path: &'a str) -> Option<&'a str> {
        let parents = path.match_indices('/').filter_map(|(at, _)| path.get(..at));
        parents
            .chain([path])
            .find(|entry| self.tracked.has_file(entry))
    }

    /// The sizes in the index are out of date for a file with unstaged changes.
    fn measure_files(&self, filesystem: &dyn Filesystem) -> BTreeMap<u64, Vec<String>> {
        let mut files: BTreeMap<u64, Vec<String>> = BTreeMap::new();
        for entry in self.tracked.iter() {
            let path = join(&self.location.top, entry);
            if let Ok(file) = in_parent(&path, filesystem, |parent, name| parent.open_file(name)) {
                files.entry(file.size()).or_default().push(path);
            }
        }
        files
    }
}
