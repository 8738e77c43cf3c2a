//! Implements [`Directory`] for a directory in memory.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

use super::file::MemoryFile;
use super::tree::{Inode, Node, Tree};
use crate::filesystem::{
    Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Holder, Identity, Lock, Operation,
    ReadFile, Readers, Room,
};

#[derive(derive_more::Debug)]
pub(super) struct MemoryDirectory {
    #[debug(skip)]
    tree: Rc<RefCell<Tree>>,
    inode: Inode,
    has_lock: Cell<bool>,
}

pub(super) const fn identity(inode: Inode) -> Identity {
    Identity { device: 0, inode }
}

impl MemoryDirectory {
    pub(super) fn open(tree: &Rc<RefCell<Tree>>, inode: Inode) -> Box<dyn Directory> {
        Box::new(Self {
            tree: Rc::clone(tree),
            inode,
            has_lock: Cell::new(false),
        })
    }

    /// Performs one operation. `action` calls no code of the user, so the borrow cannot fail.
    fn perform<T>(
        &self,
        operation: Operation,
        action: impl FnOnce(&mut Tree) -> Result<T, ErrorKind>,
    ) -> Result<T, Fault> {
        action(&mut self.tree.borrow_mut()).map_err(|kind| Fault::new(operation, kind))
    }
}

impl Drop for MemoryDirectory {
    fn drop(&mut self) {
        if self.has_lock.get()
            && let Ok(directory) = self.tree.borrow_mut().directory_mut(self.inode)
        {
            directory.is_locked = false;
        }
    }
}

impl Directory for MemoryDirectory {
    fn identity(&self) -> Result<Identity, Fault> {
        Ok(identity(self.inode))
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        Ok(self.tree.borrow().find(self.inode, name).map(Node::kind))
    }

    fn list(&self, max_entries: usize) -> Result<Vec<Entry>, Fault> {
        self.perform(Operation::List, |tree| {
            let nodes = tree.directory(self.inode)?.entries.iter();
            let entries = nodes.map(|(name, node)| Entry {
                name: name.clone(),
                kind: node.kind(),
            });
            Ok(entries.take(max_entries).collect())
        })
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        let inode = self.perform(Operation::Open, |tree| tree.subdirectory(self.inode, name))?;
        Ok(Self::open(&self.tree, inode))
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        let parent = self.tree.borrow().directory(self.inode).ok()?.parent;
        Some(Self::open(&self.tree, parent))
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let bytes = self.perform(Operation::Open, |tree| tree.file(self.inode, name))?;
        Ok(Box::new(MemoryFile::new(bytes)))
    }

    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        let bytes = self.perform(Operation::Read, |tree| tree.file(self.inode, name))?;
        if bytes.len() > max_bytes {
            return Err(Fault::new(Operation::Read, ErrorKind::FileTooLarge));
        }
        Ok(bytes.to_vec())
    }

    fn create_directory(&self, name: &str) -> Result<(), Fault> {
        self.perform(Operation::Create, |tree| {
            tree.create_directory(self.inode, name).map(drop)
        })
    }

    fn restrict_directory(&self, name: &str) -> Result<(), Fault> {
        self.perform(Operation::Create, |tree| {
            let inode = tree.subdirectory(self.inode, name)?;
            tree.directory_mut(inode)?.is_restricted = true;
            Ok(())
        })
    }

    fn is_restricted(&self, name: &str) -> bool {
        let found = self.perform(Operation::Inspect, |tree| {
            let inode = tree.subdirectory(self.inode, name)?;
            Ok(tree.directory(inode)?.is_restricted)
        });
        found == Ok(true)
    }

    fn create_file(&self, name: &str, bytes: &[u8], readers: Readers) -> Result<(), Fault> {
        let file = Node::File {
            bytes: bytes.into(),
            mode: readers.mode(),
        };
        self.perform(Operation::Create, |tree| {
            tree.create(self.inode, name, file)
        })
    }

    fn rename_replacing(&self, from: &str, to: &str) -> Result<(), Fault> {
        self.perform(Operation::Rename, |tree| tree.rename(self.inode, from, to))
    }

    fn rename_exclusively(&self, from: &str, to: &str) -> Result<(), Fault> {
        match self.lookup(to)? {
            Some(_) => Err(Fault::new(Operation::Rename, ErrorKind::AlreadyExists)),
            None => self.rename_replacing(from, to),
        }
    }

    fn remove_file(&self, name: &str) -> Result<(), Fault> {
        self.perform(Operation::Remove, |tree| tree.remove_file(self.inode, name))
    }

    fn remove_directory(&self, name: &str) -> Result<(), Fault> {
        self.perform(Operation::Remove, |tree| {
            tree.remove_directory(self.inode, name)
        })
    }

    fn sync_file(&self, name: &str) -> Result<(), Fault> {
        self.perform(Operation::Sync, |tree| {
            tree.file(self.inode, name).map(drop)
        })
    }

    /// No change is ever pending. Whoever copies the files to a disk syncs them there.
    fn sync(&self) -> Result<Durability, Fault> {
        Ok(Durability::Durable)
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        self.sync()
    }

    fn lock(&self) -> Result<Lock, Fault> {
        self.perform(Operation::Lock, |tree| {
            let directory = tree.directory_mut(self.inode)?;
            if directory.is_locked && !self.has_lock.get() {
                return Err(ErrorKind::Busy);
            }
            directory.is_locked = true;
            self.has_lock.set(true);
            Ok(Lock::Held)
        })
    }

    fn locked_by(&self) -> Option<Holder> {
        let is_locked = self.tree.borrow().directory(self.inode).ok()?.is_locked;
        is_locked.then_some(Holder::Unknown)
    }

    fn file_locked_by(&self, _name: &str) -> Option<Holder> {
        None
    }

    fn room(&self) -> Result<Option<Room>, Fault> {
        self.perform(Operation::Create, |tree| {
            tree.directory(self.inode).map(|_| Some(Room::UNLIMITED))
        })
    }
}
