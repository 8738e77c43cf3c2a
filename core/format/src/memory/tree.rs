//! The directories and files of a file system in memory.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::string::String;

use crate::filesystem::{EntryKind, ErrorKind};

/// The number of a directory. No number is used twice, so a stale handle never finds another
/// directory.
pub(super) type Inode = u64;

pub(super) const ROOT: Inode = 0;

/// Linux's `NAME_MAX`. With the same limit, whatever fits here also fits on a disk.
const MAX_NAME_BYTES: usize = 255;

/// The directories, by inode. A flat map needs no recursion, however deep a path is.
#[derive(Debug)]
pub(super) struct Tree {
    directories: BTreeMap<Inode, DirectoryNode>,
    last_inode: Inode,
}

#[derive(Debug, Default)]
pub(super) struct DirectoryNode {
    pub(super) parent: Inode,
    pub(super) entries: BTreeMap<String, Node>,
    pub(super) is_locked: bool,
    pub(super) is_restricted: bool,
}

#[derive(Clone, derive_more::Debug)]
pub(super) enum Node {
    Directory(Inode),
    File {
        /// The bytes may hold credentials.
        #[debug(skip)]
        bytes: Rc<[u8]>,
        mode: u32,
    },
}

impl Node {
    pub(super) const fn kind(&self) -> EntryKind {
        match self {
            Self::Directory(_) => EntryKind::Directory,
            Self::File { .. } => EntryKind::File,
        }
    }
}

impl Default for Tree {
    fn default() -> Self {
        Self {
            directories: BTreeMap::from([(ROOT, DirectoryNode::default())]),
            last_inode: ROOT,
        }
    }
}

impl Tree {
    pub(super) fn directory(&self, inode: Inode) -> Result<&DirectoryNode, ErrorKind> {
        self.directories.get(&inode).ok_or(ErrorKind::NotFound)
    }

    pub(super) fn directory_mut(&mut self, inode: Inode) -> Result<&mut DirectoryNode, ErrorKind> {
        self.directories.get_mut(&inode).ok_or(ErrorKind::NotFound)
    }

    /// Returns the entry `name`, or `None` if it or its directory does not exist.
    pub(super) fn find(&self, parent: Inode, name: &str) -> Option<&Node> {
        self.directories.get(&parent)?.entries.get(name)
    }

    pub(super) fn subdirectory(&self, parent: Inode, name: &str) -> Result<Inode, ErrorKind> {
        match self.find(parent, name) {
            Some(Node::Directory(inode)) => Ok(*inode),
            Some(Node::File { .. }) => Err(ErrorKind::NotADirectory),
            None => Err(ErrorKind::NotFound),
        }
    }

    pub(super) fn file(&self, parent: Inode, name: &str) -> Result<Rc<[u8]>, ErrorKind> {
        match self.find(parent, name) {
            Some(Node::File { bytes, .. }) => Ok(Rc::clone(bytes)),
            Some(Node::Directory(_)) => Err(ErrorKind::NotARegularFile),
            None => Err(ErrorKind::NotFound),
        }
    }

    /// Adds an entry, unless its name is taken.
    pub(super) fn create(
        &mut self,
        parent: Inode,
        name: &str,
        node: Node,
    ) -> Result<(), ErrorKind> {
        check_name(name)?;
        let entries = &mut self.directory_mut(parent)?.entries;
        if entries.contains_key(name) {
            return Err(ErrorKind::AlreadyExists);
        }
        entries.insert(name.into(), node);
        Ok(())
    }

    pub(super) fn create_directory(
        &mut self,
        parent: Inode,
        name: &str,
    ) -> Result<Inode, ErrorKind> {
        let inode = self.last_inode.checked_add(1).ok_or(ErrorKind::NoSpace)?;
        self.create(parent, name, Node::Directory(inode))?;
        let directory = DirectoryNode {
            parent,
            ..DirectoryNode::default()
        };
        self.directories.insert(inode, directory);
        self.last_inode = inode;
        Ok(inode)
    }

    pub(super) fn remove_file(&mut self, parent: Inode, name: &str) -> Result<(), ErrorKind> {
        match self.find(parent, name) {
            Some(Node::File { .. }) => self.unlink(parent, name),
            Some(Node::Directory(_)) => Err(ErrorKind::IsADirectory),
            None => Err(ErrorKind::NotFound),
        }
    }

    pub(super) fn remove_directory(&mut self, parent: Inode, name: &str) -> Result<(), ErrorKind> {
        let inode = self.subdirectory(parent, name)?;
        if !self.directory(inode)?.entries.is_empty() {
            return Err(ErrorKind::DirectoryNotEmpty);
        }
        self.directories.remove(&inode);
        self.unlink(parent, name)
    }

    /// Renames an entry as `rename(2)` does: it replaces only an entry of its own kind.
    pub(super) fn rename(&mut self, parent: Inode, from: &str, to: &str) -> Result<(), ErrorKind> {
        let node = self
            .find(parent, from)
            .cloned()
            .ok_or(ErrorKind::NotFound)?;
        if from == to {
            return Ok(());
        }
        if self.find(parent, to).is_some() {
            match node {
                Node::Directory(_) => self.remove_directory(parent, to)?,
                Node::File { .. } => self.remove_file(parent, to)?,
            }
        }
        self.create(parent, to, node)?;
        self.unlink(parent, from)
    }

    fn unlink(&mut self, parent: Inode, name: &str) -> Result<(), ErrorKind> {
        self.directory_mut(parent)?.entries.remove(name);
        Ok(())
    }
}

/// Refuses a name that no entry on a disk can have.
pub(super) fn check_name(name: &str) -> Result<(), ErrorKind> {
    if matches!(name, "" | "." | "..") || name.contains(['/', '\0']) {
        return Err(ErrorKind::InvalidName);
    }
    if name.len() > MAX_NAME_BYTES {
        return Err(ErrorKind::NameTooLong);
    }
    Ok(())
}
