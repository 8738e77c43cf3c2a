//! A file system with one chosen defect, which the conformance check must find.

use std::cell::Cell;

use krabka_format::filesystem::{
    Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Filesystem, Holder, Identity, Lock,
    Opened, Operation, ReadFile, Readers, Room,
};
use krabka_format::memory::MemoryFilesystem;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Defect {
    OpenCreatesTheDirectory,
    ListIgnoresTheLimit,
    ListResumesAfterItsLimit,
    ReadTruncates,
    CreateOverwrites,
    CreateWritesOneBlock,
    CreateDirectoryAcceptsExisting,
    ExclusiveRenameReplaces,
    RenameCopies,
    RemoveAcceptsMissing,
    LockExcludesNobody,
    SyncFails,
}

pub(crate) struct BrokenFilesystem {
    pub(crate) inner: MemoryFilesystem,
    pub(crate) defect: Defect,
}

impl Filesystem for BrokenFilesystem {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        if self.defect == Defect::OpenCreatesTheDirectory {
            self.inner
                .add_directory(path)
                .map_err(|error| error.fault)?;
        }
        let mut opened = self.inner.open(path)?;
        opened.directory = wrap(opened.directory, self.defect);
        Ok(opened)
    }
}

#[derive(Debug)]
struct BrokenDirectory {
    inner: Box<dyn Directory>,
    defect: Defect,
    /// The number of entries that an unfinished listing has returned.
    position: Cell<usize>,
}

fn wrap(inner: Box<dyn Directory>, defect: Defect) -> Box<dyn Directory> {
    Box::new(BrokenDirectory {
        inner,
        defect,
        position: Cell::new(0),
    })
}

impl Directory for BrokenDirectory {
    fn identity(&self) -> Result<Identity, Fault> {
        self.inner.identity()
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        self.inner.lookup(name)
    }

    fn list(&self, max_entries: usize) -> Result<Vec<Entry>, Fault> {
        match self.defect {
            Defect::ListIgnoresTheLimit => self.inner.list(usize::MAX),
            Defect::ListResumesAfterItsLimit => {
                let position = self.position.take();
                let rest = self.inner.list(usize::MAX)?.into_iter().skip(position);
                let entries: Vec<Entry> = rest.take(max_entries).collect();
                if entries.len() == max_entries {
                    self.position.set(position + max_entries);
                }
                Ok(entries)
            }
            _ => self.inner.list(max_entries),
        }
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        Ok(wrap(self.inner.open_directory(name)?, self.defect))
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        self.inner.open_parent()
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.inner.open_file(name)
    }

    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        if self.defect != Defect::ReadTruncates {
            return self.inner.read(name, max_bytes);
        }
        let mut bytes = self.inner.read(name, usize::MAX)?;
        bytes.truncate(max_bytes);
        Ok(bytes)
    }

    fn create_directory(&self, name: &str) -> Result<(), Fault> {
        match self.inner.create_directory(name) {
            Err(_) if self.defect == Defect::CreateDirectoryAcceptsExisting => Ok(()),
            result => result,
        }
    }

    fn create_file(&self, name: &str, mut bytes: &[u8], readers: Readers) -> Result<(), Fault> {
        match self.defect {
            Defect::CreateOverwrites => drop(self.inner.remove_file(name)),
            Defect::CreateWritesOneBlock => bytes = &bytes[..bytes.len().min(65_536)],
            _ => {}
        }
        self.inner.create_file(name, bytes, readers)
    }

    fn rename_replacing(&self, from: &str, to: &str) -> Result<(), Fault> {
        self.inner.rename_replacing(from, to)?;
        if self.defect == Defect::RenameCopies {
            self.inner
                .create_file(from, &self.inner.read(to, usize::MAX)?, Readers::Everybody)?;
        }
        Ok(())
    }

    fn rename_exclusively(&self, from: &str, to: &str) -> Result<(), Fault> {
        match self.defect {
            Defect::ExclusiveRenameReplaces => self.inner.rename_replacing(from, to),
            _ => self.inner.rename_exclusively(from, to),
        }
    }

    fn remove_file(&self, name: &str) -> Result<(), Fault> {
        match self.inner.remove_file(name) {
            Err(_) if self.defect == Defect::RemoveAcceptsMissing => Ok(()),
            result => result,
        }
    }

    fn remove_directory(&self, name: &str) -> Result<(), Fault> {
        self.inner.remove_directory(name)
    }

    fn sync_file(&self, name: &str) -> Result<(), Fault> {
        self.inner.sync_file(name)
    }

    fn sync(&self) -> Result<Durability, Fault> {
        match self.defect {
            Defect::SyncFails => Err(Fault::new(Operation::Sync, ErrorKind::Unsupported)),
            _ => self.inner.sync(),
        }
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        self.inner.sync_parent()
    }

    fn lock(&self) -> Result<Lock, Fault> {
        match self.defect {
            Defect::LockExcludesNobody => Ok(Lock::Held),
            _ => self.inner.lock(),
        }
    }

    fn locked_by(&self) -> Option<Holder> {
        self.inner.locked_by()
    }

    fn file_locked_by(&self, name: &str) -> Option<Holder> {
        self.inner.file_locked_by(name)
    }

    fn room(&self) -> Result<Option<Room>, Fault> {
        self.inner.room()
    }
}
