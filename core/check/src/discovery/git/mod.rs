//! Finds out which files a Git repository tracks. Git itself is not run, because a WASI module
//! cannot start a program.

mod index_file;
mod tracked_inputs;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;

use krabka_format_formatter::filesystem::{Directory, EntryKind, ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::filesystem::{clean, is_absolute, join};
use zeroize::Zeroizing;

use super::request::Inputs;
use crate::container::files::{resolve, split_path};
use index_file::{MAX_INDEX_BYTES, TrackedPaths};
pub(crate) use tracked_inputs::TrackedInputs;

/// `git commit --all` and `git commit PATH` name a temporary index for their hooks.
const INDEX_VARIABLE: &str = "GIT_INDEX_FILE";

/// The maximum size of a file with patterns or a path.
pub(super) const MAX_TEXT_BYTES: usize = 1 << 20;

/// A Git working tree whose index could be read.
pub(super) struct WorkTree {
    /// The cleaned path of the top directory.
    top: String,
    git_directory: String,
    tracked: TrackedPaths,
    /// The paths of the tracked regular files. Only a symlink needs them.
    files_by_size: OnceCell<BTreeMap<u64, Vec<String>>>,
}

impl WorkTree {
    /// Returns the top of the working tree in which to look for `path`: the path itself, or the
    /// working directory if the path lies below it.
    fn top_for(path: &str, inputs: &dyn Inputs) -> Option<String> {
        let path = clean(path);
        if git_directory(&path, inputs).is_some() {
            return Some(path);
        }
        relative_to(".", &path).map(|_| ".".into())
    }

    pub(super) fn containing(path: &str, inputs: &dyn Inputs) -> Option<Self> {
        Self::open(Self::top_for(path, inputs)?, inputs)
    }

    fn open(top: String, inputs: &dyn Inputs) -> Option<Self> {
        let git_directory = git_directory(&top, inputs)?;
        if inputs.is_withheld(INDEX_VARIABLE) {
            return None;
        }
        let named_index = inputs.variable(INDEX_VARIABLE).filter(|_| top == ".");
        let index = named_index.unwrap_or_else(|| join(&git_directory, "index"));
        let tracked = match read(&index, MAX_INDEX_BYTES, inputs) {
            Ok(bytes) => TrackedPaths::parse(&bytes)?,
            // A new repository has no index yet.
            Err(fault)
                if fault.kind == ErrorKind::NotFound
                    && clean(&index) == resolve(&git_directory, "index") =>
            {
                TrackedPaths::default()
            }
            Err(_) => return None,
        };
        Some(Self {
            top,
            git_directory,
            tracked,
            files_by_size: OnceCell::new(),
        })
    }

    /// Returns the content of `info/exclude`, if `root` is the top, where its patterns apply.
    pub(super) fn local_excludes(&self, root: &str, inputs: &dyn Inputs) -> Option<Vec<u8>> {
        if clean(root) != self.top {
            return None;
        }
        // Linked working trees share the file.
        let common = read_line(&join(&self.git_directory, "commondir"), inputs);
        let common = resolve(&self.git_directory, common.as_deref().unwrap_or("."));
        read(&join(&common, "info/exclude"), MAX_TEXT_BYTES, inputs).ok()
    }

    /// Returns whether a commit would contain the file, or any file in the directory.
    pub(super) fn tracks(&self, path: &str, is_directory: bool) -> bool {
        relative_to(&self.top, &clean(path)).is_some_and(|path| {
            if is_directory {
                self.tracked.has_directory(path)
            } else {
                self.tracked.has_file(path)
            }
        })
    }

    /// Returns whether a clone would have the path, or `None` if the path is outside the tree.
    fn is_in_clone(&self, path: &str) -> Option<bool> {
        let path = clean(path);
        let path = relative_to(&self.top, &path)?;
        Some(self.entry_for(path).is_some() || path == "." || self.tracked.has_directory(path))
    }

    /// Returns whether the path is a tracked symlink, or lies below one.
    fn is_behind_link(&self, path: &str, inputs: &dyn Inputs) -> bool {
        let path = clean(path);
        let entry = relative_to(&self.top, &path).and_then(|path| self.entry_for(path));
        entry.is_some_and(|entry| {
            let entry = join(&self.top, entry);
            let kind = in_parent(&entry, inputs, |parent, name| parent.lookup(name));
            matches!(kind, Ok(Some(EntryKind::SymbolicLink)))
        })
    }

    /// Returns the entry of the index for a path that is relative to the top. The index lists
    /// nothing below a symlink or a submodule, so the entry may be a parent.
    fn entry_for<'a>(&self, path: &'a str) -> Option<&'a str> {
        let parents = path.match_indices('/').filter_map(|(at, _)| path.get(..at));
        parents
            .chain([path])
            .find(|entry| self.tracked.has_file(entry))
    }

    /// Returns whether a tracked regular file has exactly these bytes.
    fn has_content(&self, bytes: &[u8], inputs: &dyn Inputs) -> bool {
        let files = self
            .files_by_size
            .get_or_init(|| self.measure_files(inputs));
        let size = u64::try_from(bytes.len()).unwrap_or(u64::MAX);
        let has_bytes = |path: &String| {
            read(path, bytes.len(), inputs).is_ok_and(|other| *Zeroizing::new(other) == bytes)
        };
        files.get(&size).into_iter().flatten().any(has_bytes)
    }

    /// The sizes in the index are out of date for a file with unstaged changes.
    fn measure_files(&self, inputs: &dyn Inputs) -> BTreeMap<u64, Vec<String>> {
        let mut files: BTreeMap<u64, Vec<String>> = BTreeMap::new();
        for entry in self.tracked.iter() {
            let path = join(&self.top, entry);
            if let Ok(file) = in_parent(&path, inputs, |parent, name| parent.open_file(name)) {
                files.entry(file.size()).or_default().push(path);
            }
        }
        files
    }
}

/// Strips `top` from a path. Both are cleaned.
fn relative_to<'a>(top: &str, path: &'a str) -> Option<&'a str> {
    let below = if top == "." {
        path
    } else {
        path.strip_prefix(&join(top, ""))?
    };
    (!is_absolute(below) && below.split('/').next() != Some("..")).then_some(below)
}

/// Returns the directory with the index. In a linked working tree or a submodule, `.git` is a file
/// with the path of that directory.
fn git_directory(top: &str, inputs: &dyn Inputs) -> Option<String> {
    let dot_git = join(top, ".git");
    let directory = match read_line(&dot_git, inputs) {
        Some(line) => resolve(top, line.strip_prefix("gitdir: ")?),
        None => dot_git,
    };
    read_line(&join(&directory, "HEAD"), inputs).map(|_| directory)
}

fn read_line(path: &str, inputs: &dyn Inputs) -> Option<String> {
    let bytes = read(path, MAX_TEXT_BYTES, inputs).ok()?;
    Some(str::from_utf8(&bytes).ok()?.lines().next()?.into())
}

fn read(path: &str, max_bytes: usize, inputs: &dyn Inputs) -> Result<Vec<u8>, Fault> {
    in_parent(path, inputs, |parent, name| parent.read(name, max_bytes))
}

/// Calls `operation` with the directory that contains `path`, and the name in that directory.
fn in_parent<T>(
    path: &str,
    inputs: &dyn Inputs,
    operation: impl FnOnce(&dyn Directory, &str) -> Result<T, Fault>,
) -> Result<T, Fault> {
    let (folder, name) = split_path(path);
    let opened = inputs.filesystem().open(folder)?;
    if !opened.missing.is_empty() {
        return Err(not_found());
    }
    operation(&*opened.directory, name)
}

fn not_found() -> Fault {
    Fault::new(Operation::Open, ErrorKind::NotFound)
}
