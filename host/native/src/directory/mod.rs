//! Uses cap-std to implement the core's handle on a directory.

mod creator;
mod owner;
mod read_ahead;
mod rename_limits;
mod repairable;
mod system_calls;

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::io::{self, Write};
use std::sync::Arc;
use std::{panic, thread};

use cap_fs_ext::{DirExt, FollowSymlinks, OpenOptionsFollowExt, OpenOptionsSyncExt};
use cap_std::fs::{Dir, DirEntry, File, FileType, OpenOptions};
use krabka_format_formatter::filesystem::{
    Access, Directory, Durability, Entry, EntryKind, EntryPermissions, ErrorKind, Fault, Holder,
    Identity, Lock, Operation, Owner, PendingSync, ReadFile, Readers, Room, SyncStart, TrialFile,
};
use krabka_format_formatter::internal::filesystem::{Repairable, in_blocks};
use krabka_format_os::{OpenFile, fault, read_bounded};

use crate::ambient;
use crate::lock::{DirectoryLock, RecordLock, directory_lock_holder, record_lock_holder};
use crate::room::{access_to, room};
use system_calls::{move_exclusively, sync_directory};

pub use crate::permissions::{entry_permissions, is_restricted, is_world_readable};
pub use creator::EntryCreator;
pub use read_ahead::ReadAhead;
pub use system_calls::{open_for_sync, rename_exclusively, sync_to_disk};

/// A handle on one directory of the operating system.
#[derive(Debug)]
pub struct NativeDirectory {
    directory: Dir,
    /// The lock of the directory, if this handle holds it.
    lock: OnceCell<DirectoryLock>,
    /// The locks that this handle holds on files, by their names.
    file_locks: RefCell<BTreeMap<String, Arc<RecordLock>>>,
    creator: RefCell<EntryCreator>,
    read_ahead: OnceCell<Option<ReadAhead>>,
}

impl NativeDirectory {
    /// Wraps a handle.
    pub fn new(directory: Dir) -> Self {
        Self {
            directory,
            lock: OnceCell::new(),
            file_locks: RefCell::default(),
            creator: RefCell::default(),
            read_ahead: OnceCell::new(),
        }
    }

    fn create_empty_file(&self, name: &str, readers: Readers) -> Result<File, Fault> {
        let created = self
            .creator
            .borrow()
            .create_file(&self.directory, name, readers);
        created.map_err(to_fault(Operation::Create))
    }
}

impl Directory for NativeDirectory {
    fn identity(&self) -> Result<Identity, Fault> {
        ambient::identity(&self.directory).map_err(to_fault(Operation::Inspect))
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        match self.directory.symlink_metadata(name) {
            Ok(metadata) => Ok(Some(entry_kind(metadata.file_type()))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(fault(Operation::Inspect, &error)),
        }
    }

    fn list(&self, max_entries: usize) -> Result<Vec<Entry>, Fault> {
        let entries = self
            .directory
            .entries()
            .map_err(to_fault(Operation::List))?;
        entries
            .filter_map(|entry| entry.and_then(|entry| describe(&entry)).transpose())
            .take(max_entries)
            .collect::<io::Result<_>>()
            .map_err(to_fault(Operation::List))
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        let opened = self.directory.open_dir_nofollow(name);
        let directory = opened.map_err(|error| match fault(Operation::Open, &error) {
            // No link is followed, so the entry itself is a symbolic link.
            Fault {
                operation,
                kind: ErrorKind::TooManyLinks,
                ..
            } => Fault::new(operation, ErrorKind::NotADirectory),
            other => other,
        })?;
        let child = Self::new(directory);
        child.creator.replace(self.creator.borrow().below(name));
        Ok(Box::new(child))
    }

    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        if let Some(lock) = RecordLock::held_on(&self.directory, name) {
            return read_bounded(lock.reader()?, max_bytes);
        }
        read_bounded(
            open_regular(&self.directory, name, Operation::Read)?,
            max_bytes,
        )
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        if let Some(lock) = RecordLock::held_on(&self.directory, name) {
            return Ok(Box::new(lock.reader()?));
        }
        let file = open_regular(&self.directory, name, Operation::Open)?;
        Ok(Box::new(OpenFile::new(file.into_std())?))
    }

    fn read_ahead(&self) {
        self.read_ahead
            .get_or_init(|| ReadAhead::start(&self.directory));
    }

    fn create_directory(&self, name: &str) -> Result<(), Fault> {
        let created = self
            .creator
            .borrow()
            .create_directory(&self.directory, name);
        created.map_err(to_fault(Operation::Create))
    }

    fn create_file(&self, name: &str, bytes: &[u8], readers: Readers) -> Result<(), Fault> {
        let mut file = self.create_empty_file(name, readers)?;
        file.write_all(bytes).map_err(to_fault(Operation::Write))?;
        sync_to_disk(&file).map_err(to_fault(Operation::Sync))
    }

    fn begin_file(
        &self,
        name: &str,
        bytes: &[u8],
        readers: Readers,
        start: SyncStart,
    ) -> Result<Option<PendingSync>, Fault> {
        let mut file = self.create_empty_file(name, readers)?;
        file.write_all(bytes).map_err(to_fault(Operation::Write))?;
        Ok(Some(match start {
            SyncStart::Background => sync_in_background(file, sync_to_disk),
            SyncStart::Deferred => {
                system_calls::start_write_back(&file);
                Box::new(move || sync_to_disk(&file).map_err(to_fault(Operation::Sync)))
            }
        }))
    }

    fn copy_file(
        &self,
        name: &str,
        source: &mut dyn ReadFile,
        size: u64,
        readers: Readers,
    ) -> Result<(), Fault> {
        let mut file = self.create_empty_file(name, readers)?;
        in_blocks(source, size, &mut |block| {
            file.write_all(block).map_err(to_fault(Operation::Write))
        })?;
        sync_to_disk(&file).map_err(to_fault(Operation::Sync))
    }

    fn rename_replacing(&self, from: &str, to: &str) -> Result<(), Fault> {
        let renamed = self.directory.rename(from, &self.directory, to);
        renamed.map_err(to_fault(Operation::Rename))
    }

    fn rename_exclusively(&self, from: &str, to: &str) -> Result<(), Fault> {
        rename_exclusively(&self.directory, from, to).map_err(to_fault(Operation::Rename))
    }

    fn remove_file(&self, name: &str) -> Result<(), Fault> {
        self.directory
            .remove_file(name)
            .map_err(to_fault(Operation::Remove))
    }

    fn remove_directory(&self, name: &str) -> Result<(), Fault> {
        self.directory
            .remove_dir(name)
            .map_err(to_fault(Operation::Remove))
    }

    fn sync_file(&self, name: &str) -> Result<(), Fault> {
        let file = open_regular(&self.directory, name, Operation::Sync)?;
        sync_to_disk(&file).map_err(to_fault(Operation::Sync))
    }

    fn sync(&self) -> Result<Durability, Fault> {
        let synced = open_for_sync(&self.directory).and_then(|opened| sync_directory(&opened));
        synced.map_err(to_fault(Operation::Sync))
    }

    fn begin_sync(&self) -> Option<PendingSync<Durability>> {
        let opened = open_for_sync(&self.directory).ok()?;
        Some(sync_in_background(opened, sync_directory))
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        let parent = ambient::open_parent(&self.directory);
        let synced = parent.and_then(|parent| sync_directory(&open_for_sync(&parent)?));
        synced.map_err(to_fault(Operation::Sync))
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        let parent = ambient::open_parent(&self.directory).ok()?;
        Some(Box::new(Self::new(parent)))
    }

    fn lock(&self) -> Result<Lock, Fault> {
        if self.lock.get().is_some() {
            return Ok(Lock::Held);
        }
        match DirectoryLock::take(&self.directory) {
            Ok(Some(lock)) => {
                self.lock.get_or_init(|| lock);
                Ok(Lock::Held)
            }
            Ok(None) => Ok(Lock::Unsupported),
            Err(error) => Err(fault(Operation::Lock, &error)),
        }
    }

    fn locked_by(&self) -> Option<Holder> {
        // macOS has no /proc/locks, but its F_GETLK also reports a `flock`.
        if cfg!(target_vendor = "apple") {
            return record_lock_holder(&self.directory.open(".").ok()?);
        }
        directory_lock_holder(self.identity().ok()?)
    }

    fn file_locked_by(&self, name: &str) -> Option<Holder> {
        if RecordLock::held_on(&self.directory, name).is_some() {
            return None;
        }
        let file = open_regular(&self.directory, name, Operation::Inspect);
        record_lock_holder(&file.ok()?)
    }

    fn room(&self) -> Result<Option<Room>, Fault> {
        room(&self.directory).map(Some)
    }

    fn access(&self, name: Option<&str>) -> Option<Access> {
        access_to(&self.directory, name)
    }

    fn repairable(&self) -> Option<&dyn Repairable> {
        Some(self)
    }

    fn inherit_owner(&self) -> Option<Owner> {
        let owner = owner::inheritable_owner(&self.directory);
        self.creator.borrow_mut().owner = owner;
        owner
    }

    fn was_owner_refused(&self) -> bool {
        self.creator.borrow().was_owner_refused()
    }

    fn share_credentials(&self) {
        self.creator.borrow_mut().shares_credentials = true;
    }

    fn restrict_directory(&self, name: &str) -> Result<(), Fault> {
        let creator = self.creator.borrow();
        let restricted = creator.restrict_directory(&self.directory, name);
        restricted.map_err(to_fault(Operation::Create))
    }

    fn is_restricted(&self, name: &str) -> bool {
        is_restricted(&self.directory, name)
    }

    fn is_world_readable(&self, name: &str) -> bool {
        is_world_readable(&self.directory, name)
    }

    fn permissions(&self, name: &str) -> Result<Option<EntryPermissions>, Fault> {
        let permissions = entry_permissions(&self.directory, name);
        permissions.map(Some).map_err(to_fault(Operation::Inspect))
    }

    fn try_file(&self, readers: Readers) -> Result<Option<TrialFile>, Fault> {
        let tried = self.creator.borrow().try_file(&self.directory, readers);
        tried.map(Some).map_err(to_fault(Operation::Create))
    }

    fn try_owner(&self, name: &str) -> Result<Option<EntryPermissions>, Fault> {
        let tried = self.creator.borrow().try_owner(&self.directory, name);
        tried.map_err(to_fault(Operation::Create))
    }
}

/// Opens the entry `name` of `directory` for reading, without following a
/// link and without waiting for the other end of a pipe.
pub(crate) fn open_for_reading(directory: &Dir, name: &str) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.read(true).nonblock(true);
    options.follow(FollowSymlinks::No);
    directory.open_with(name, &options)
}

/// Opens the regular file `name`. An entry of another kind is refused before it is
/// opened, because opening a device may have an effect. If another kind of entry
/// replaces the file after this check, that entry is opened and closed again.
pub fn open_regular(directory: &Dir, name: &str, operation: Operation) -> Result<File, Fault> {
    let not_regular = || Fault::new(operation, ErrorKind::NotARegularFile);
    let metadata = directory.symlink_metadata(name);
    if !metadata.map_err(to_fault(operation))?.is_file() {
        return Err(not_regular());
    }
    let file = open_for_reading(directory, name).map_err(to_fault(operation))?;
    if file.metadata().map_err(to_fault(operation))?.is_file() {
        Ok(file)
    } else {
        Err(not_regular())
    }
}

/// Converts a listed entry. Returns `None` if the entry turns out to have been removed.
fn describe(entry: &DirEntry) -> io::Result<Option<Entry>> {
    Ok(file_type(entry)?.map(|file_type| Entry {
        name: entry.file_name().to_string_lossy().into_owned(),
        kind: entry_kind(file_type),
    }))
}

/// Returns the type of a listed entry. Some file systems list only names: there, this
/// function looks up the type, and returns `None` if the entry was removed meanwhile.
pub fn file_type(entry: &DirEntry) -> io::Result<Option<FileType>> {
    let listed = entry.file_type()?;
    if listed == FileType::unknown() {
        stat_file_type(entry)
    } else {
        Ok(Some(listed))
    }
}

fn stat_file_type(entry: &DirEntry) -> io::Result<Option<FileType>> {
    match entry.metadata() {
        Ok(metadata) => Ok(Some(metadata.file_type())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// Starts `sync` in a thread. If the system refuses one, the sync runs when its result is needed.
fn sync_in_background<T: Send + 'static>(
    file: File,
    sync: fn(&File) -> io::Result<T>,
) -> PendingSync<T> {
    let file = Arc::new(file);
    let for_thread = Arc::clone(&file);
    let spawned = thread::Builder::new().spawn(move || sync(&for_thread));
    Box::new(move || {
        let result = match spawned {
            Ok(thread) => thread
                .join()
                .unwrap_or_else(|cause| panic::resume_unwind(cause)),
            Err(_) => sync(&file),
        };
        result.map_err(to_fault(Operation::Sync))
    })
}

fn entry_kind(file_type: FileType) -> EntryKind {
    if file_type.is_file() {
        EntryKind::File
    } else if file_type.is_dir() {
        EntryKind::Directory
    } else if file_type.is_symlink() {
        EntryKind::SymbolicLink
    } else {
        EntryKind::Other
    }
}

fn to_fault(operation: Operation) -> impl Fn(io::Error) -> Fault {
    move |error| fault(operation, &error)
}

#[cfg(test)]
mod tests;
