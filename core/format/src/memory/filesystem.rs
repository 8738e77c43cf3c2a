//! The file system in memory, as its user fills and reads it.

use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::directory::{MemoryDirectory, identity};
use super::tree::{Inode, Node, ROOT, Tree, check_name};
use crate::filesystem::{
    ErrorKind, Fault, Filesystem, FsError, Opened, Operation, components, join, join_all, nearest,
};

/// Linux's `PATH_MAX`, less the terminating NUL.
const MAX_PATH_BYTES: usize = 4095;

/// A file system in memory. It starts with an empty root, which is also the working directory.
///
/// It has directories and regular files, but no symbolic links, owners or permission checks. A name
/// has at most 255 bytes and a path 4,095, as on Linux. A clone is another handle on the same
/// files. Handles stay on one thread, but the [entries](Self::entries) can be sent to another.
///
/// ```
/// use krabka_format_formatter::memory::MemoryFilesystem;
///
/// let disk = MemoryFilesystem::new();
/// disk.add_file("/data/meta.properties", b"version=1", 0o644)?;
///
/// let entries = disk.entries();
/// assert_eq!((entries[0].path.as_str(), entries[0].mode), ("/data", 0o755));
/// assert_eq!(entries[1].bytes.as_deref(), Some(&b"version=1"[..]));
/// # Ok::<(), krabka_format_formatter::Error>(())
/// ```
#[derive(Debug, Clone, Default)]
pub struct MemoryFilesystem {
    tree: Rc<RefCell<Tree>>,
}

/// A copy of a file or a directory of a [`MemoryFilesystem`].
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[non_exhaustive]
pub struct MemoryEntry {
    /// The absolute path.
    pub path: String,
    /// The permission bits to give the entry on a disk: `0o700` for a directory that will hold
    /// credentials, `0o755` for any other, `0o600` for a new file with credentials, and `0o644` for any
    /// other new file.
    #[debug("{mode:#o}")]
    pub mode: u32,
    /// The bytes of a file, or `None` for a directory. `Debug` omits them.
    #[debug(skip)]
    pub bytes: Option<Vec<u8>>,
}

impl MemoryFilesystem {
    /// Creates an empty file system.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a directory and its missing parents.
    ///
    /// # Errors
    /// The path leads through a file, or is not valid.
    pub fn add_directory(&self, path: &str) -> Result<(), FsError> {
        let created = check_path(path).and_then(|()| self.create_all(&components(path)));
        created.map(drop).map_err(|kind| cannot_create(path, kind))
    }

    /// Creates or replaces a file, and creates its missing parents.
    ///
    /// # Errors
    /// The path leads through a file, names a directory, or is not valid.
    pub fn add_file(&self, path: &str, bytes: impl AsRef<[u8]>, mode: u32) -> Result<(), FsError> {
        let file = Node::File {
            bytes: bytes.as_ref().into(),
            mode,
        };
        self.put(path, file)
            .map_err(|kind| cannot_create(path, kind))
    }

    /// Returns all files and directories except the root, sorted by path. So a directory comes
    /// before its contents.
    pub fn entries(&self) -> Vec<MemoryEntry> {
        let tree = self.tree.borrow();
        let mut entries = Vec::new();
        let mut unvisited = vec![(String::from("/"), ROOT)];
        while let Some((parent, inode)) = unvisited.pop() {
            let directory = tree.directory(inode).into_iter();
            for (name, node) in directory.flat_map(|directory| &directory.entries) {
                let path = join(&parent, name);
                if let Node::Directory(inode) = node {
                    unvisited.push((path.clone(), *inode));
                }
                entries.push(MemoryEntry::new(path, node, &tree));
            }
        }
        entries.sort_by(|left, right| left.path.cmp(&right.path));
        entries
    }

    /// Returns the [`entries`](Self::entries) that are files.
    pub fn files(&self) -> Vec<MemoryEntry> {
        let mut entries = self.entries();
        entries.retain(|entry| entry.bytes.is_some());
        entries
    }

    fn put(&self, path: &str, file: Node) -> Result<(), ErrorKind> {
        check_path(path)?;
        let names = components(path);
        let (name, parents) = names.split_last().ok_or(ErrorKind::IsADirectory)?;
        let parent = self.create_all(parents)?;
        let mut tree = self.tree.borrow_mut();
        if tree.find(parent, name).is_some() {
            tree.remove_file(parent, name)?;
        }
        tree.create(parent, name, file)
    }

    fn create_all(&self, names: &[&str]) -> Result<Inode, ErrorKind> {
        let mut tree = self.tree.borrow_mut();
        names
            .iter()
            .try_fold(ROOT, |parent, name| match tree.subdirectory(parent, name) {
                Err(ErrorKind::NotFound) => tree.create_directory(parent, name),
                found => found,
            })
    }
}

impl MemoryEntry {
    fn new(path: String, node: &Node, tree: &Tree) -> Self {
        match node {
            Node::Directory(inode) => Self {
                path,
                mode: match tree.directory(*inode) {
                    Ok(directory) if directory.is_restricted => 0o700,
                    _ => 0o755,
                },
                bytes: None,
            },
            Node::File { bytes, mode } => Self {
                path,
                mode: *mode,
                bytes: Some(bytes.to_vec()),
            },
        }
    }
}

impl Filesystem for MemoryFilesystem {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        let cannot_open = |kind| Fault::new(Operation::Open, kind);
        check_path(path).map_err(cannot_open)?;
        let tree = self.tree.borrow();
        let names: Vec<&str> = names_of(path).collect();
        let reached = nearest(&names, ROOT, |names| match resolve(&tree, names) {
            Err(ErrorKind::NotFound) => Ok(None),
            resolved => resolved.map(Some).map_err(cannot_open),
        })?;
        let mut above = Vec::new();
        let mut ancestor = reached.directory;
        while ancestor != ROOT {
            ancestor = tree.directory(ancestor).map_err(cannot_open)?.parent;
            above.push(identity(ancestor));
        }
        let start = if path.starts_with('/') { "/" } else { "." };
        let directory = MemoryDirectory::open(&self.tree, reached.directory);
        Ok(Opened::new(
            directory,
            join_all(start, reached.found),
            reached.missing,
            above,
        ))
    }
}

/// Returns the directory to which these components lead from the root.
fn resolve(tree: &Tree, names: &[&str]) -> Result<Inode, ErrorKind> {
    names.iter().try_fold(ROOT, |inode, name| match *name {
        ".." => Ok(tree.directory(inode)?.parent),
        name => tree.subdirectory(inode, name),
    })
}

fn names_of(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter(|name| !matches!(*name, "" | "."))
}

/// Refuses an invalid path before any of its directories is created.
fn check_path(path: &str) -> Result<(), ErrorKind> {
    if path.is_empty() {
        return Err(ErrorKind::NotFound);
    }
    if path.len() > MAX_PATH_BYTES {
        return Err(ErrorKind::NameTooLong);
    }
    names_of(path)
        .filter(|name| *name != "..")
        .try_for_each(check_name)
}

fn cannot_create(path: &str, kind: ErrorKind) -> FsError {
    Fault::new(Operation::Create, kind).at(path)
}
