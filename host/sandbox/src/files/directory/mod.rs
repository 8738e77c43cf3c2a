//! The guest's handle on a directory, which checks each call against the directory's [`Grant`].

mod questions;

use std::any::Any;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::ptr;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use async_trait::async_trait;
use cap_fs_ext::DirExt;
use cap_std::fs::Dir;
use krabka_format_formatter::filesystem::{
    ErrorKind, Identity, Operation as FsOperation, Owner, Readers,
};
use krabka_format_formatter::internal::log_directories::unfinished::{
    TELLING_BYTES, reads_as_left,
};
use krabka_format_os::OpenFile;
use wasi_common::dir::{OpenResult, ReaddirCursor, WasiDir};
use wasi_common::file::{FdFlags, Filestat, OFlags};
use wasi_common::snapshots::preview_1::types::Errno;
use wasi_common::{Error, ErrorExt};

use crate::files::errno::{errno, error};
use crate::files::file::GuestFile;
use crate::files::filestat::{filestat, filestat_of_directory, identity};
use crate::files::listing::{Entities, Listing};
use crate::files::locks::DirectoryLocks;
use crate::files::seal::Seal;
use crate::grant::{Grant, ITSELF, Operation, PARENT};
use crate::limits::{Allowances, OpenHandle, PATH_LIMIT};
use krabka_format_native::internal::ambient;
use krabka_format_native::internal::directory::{
    EntryCreator, ReadAhead, open_for_sync, open_regular, rename_exclusively,
};
use krabka_format_native::internal::lock::record_lock_holder;
use krabka_format_native::internal::room::{access_to, room};

/// A directory in which the guest can do only what a grant allows. Whatever the grant says,
/// no link is created or followed, no existing file is opened for writing, and no time
/// stamp is set.
pub(crate) struct GuestDirectory {
    directory: Arc<Dir>,
    grant: Arc<Grant>,
    /// The [`Seal`] of this directory, or else that of the log directory that contains it.
    seal: Seal,
    /// The directories above, nearest first. The guest gets these identities as the
    /// status of `..`, `../..` and so on.
    above: Vec<Identity>,
    handle: OpenHandle,
    listing: Listing,
    /// The files that the guest has created through this handle, and may therefore read in full.
    /// The key includes the name, because file systems reuse inodes.
    created: Mutex<BTreeSet<(String, Identity)>>,
    /// The locks of this run on log directories.
    locks: Arc<DirectoryLocks>,
    creator: EntryCreator,
    read_ahead: OnceLock<Option<ReadAhead>>,
}

impl GuestDirectory {
    /// Creates a handle, which counts towards the limit on handles.
    ///
    /// # Errors
    /// The guest has too many handles.
    pub(crate) fn new(
        directory: Dir,
        above: Vec<Identity>,
        grant: Grant,
        allowances: &Arc<Allowances>,
    ) -> Result<Self, Error> {
        let directory = Arc::new(directory);
        let mut creator = EntryCreator::default();
        creator.shares_credentials = true;
        Ok(Self {
            seal: Seal::from_grant(&directory, &grant).unwrap_or_default(),
            directory,
            grant: Arc::new(grant),
            above,
            handle: allowances.count_handle()?,
            listing: Listing::default(),
            created: Mutex::default(),
            read_ahead: OnceLock::new(),
            locks: Arc::default(),
            creator,
        })
    }

    /// Uses these locks for the log directories that the guest enters through this handle.
    pub(crate) fn with_locks(mut self, locks: &Arc<DirectoryLocks>) -> Self {
        self.locks = Arc::clone(locks);
        self
    }

    /// Gives this owner to the entries that the guest creates through this handle, and below it.
    pub(crate) fn with_new_owner(mut self, owner: Option<Owner>) -> Self {
        self.creator.owner = owner;
        self
    }

    /// Returns another handle on this directory, with its own listing position and created files.
    fn duplicate(&self) -> Result<Self, Error> {
        Ok(Self {
            directory: Arc::clone(&self.directory),
            grant: Arc::clone(&self.grant),
            seal: self.seal.clone(),
            above: self.above.clone(),
            handle: self.another_handle()?,
            listing: Listing::default(),
            created: Mutex::default(),
            read_ahead: OnceLock::new(),
            locks: Arc::clone(&self.locks),
            creator: self.creator.clone(),
        })
    }

    fn another_handle(&self) -> Result<OpenHandle, Error> {
        self.handle.allowances().count_handle()
    }

    fn require(&self, name: &str, operation: Operation) -> Result<(), Error> {
        if self.grant.allows(name, operation) {
            return Ok(());
        }
        Err(Error::perm())
    }

    /// Requires a grant for an operation that changes something, and a directory that is not
    /// sealed.
    fn require_change(&self, name: &str, operation: Operation) -> Result<(), Error> {
        self.require(name, operation)?;
        self.seal.require_unsealed()
    }

    /// Opens a directory to list it, or to reach its entries.
    fn enter(&self, name: &str) -> Result<Self, Error> {
        let duplicate = self.duplicate()?;
        if name == ITSELF {
            return Ok(duplicate);
        }
        if name == PARENT {
            return Err(Error::perm());
        }
        self.require(name, Operation::Enter)?;
        let directory = self.directory.open_dir_nofollow(name).map_err(error)?;
        let mut grant = self.grant.below(name);
        if self.grant.allows(name, Operation::Lock)
            && !self.locks.try_lock(&directory).map_err(error)?
        {
            grant = Arc::new(grant.when_locked_by_another_run());
        }
        let mut above = vec![ambient::identity(&self.directory).map_err(error)?];
        above.extend(&self.above);
        let directory = Arc::new(directory);
        Ok(Self {
            seal: Seal::from_grant(&directory, &grant).unwrap_or_else(|| self.seal.clone()),
            directory,
            grant,
            above,
            creator: self.creator.below(name),
            ..duplicate
        })
    }

    /// Opens the ancestor that is `levels` levels up.
    fn enter_ancestor(&self, levels: usize) -> Result<Self, Error> {
        self.require(PARENT, Operation::Enter)?;
        let above = self.above.get(levels..).ok_or_else(Error::perm)?;
        let duplicate = self.duplicate()?;
        let mut directory = Arc::clone(&self.directory);
        for _ in 0..levels {
            directory = Arc::new(ambient::open_parent(&directory).map_err(error)?);
        }
        Ok(Self {
            directory,
            grant: self.grant.below(PARENT),
            seal: Seal::default(),
            above: above.to_vec(),
            ..duplicate
        })
    }

    /// Enters these directories, each of which is inside the directory before it. Returns
    /// `None` if there are no names.
    fn enter_each(&self, names: &[&str]) -> Result<Option<Self>, Error> {
        let mut entered: Option<Self> = None;
        for name in names {
            let directory = entered.as_ref().unwrap_or(self);
            directory.require_known(name, Operation::Enter)?;
            entered = Some(directory.enter(name)?);
        }
        Ok(entered)
    }

    /// Opens a directory by a path. If a log directory did not exist at first and was created
    /// meanwhile, the guest opens it through the handle on its ancestor.
    fn enter_path(&self, path: &str) -> Result<Self, Error> {
        if let Some(levels) = levels_above(path)? {
            return self.enter_ancestor(levels);
        }
        let components = components(path)?;
        match components.split_last() {
            None if path == ITSELF => self.enter(ITSELF),
            Some((last, names)) if !path.starts_with('/') => {
                let entered = self.enter_each(names)?;
                entered.as_ref().unwrap_or(self).enter(last)
            }
            _ => Err(Error::perm()),
        }
    }

    /// Creates a file, which must not exist.
    fn create_file(&self, name: &str) -> Result<GuestFile, Error> {
        self.require_change(name, Operation::Create)?;
        let handle = self.another_handle()?;
        let readers = if self.grant.allows(name, Operation::OwnerOnly) {
            Readers::Owner
        } else {
            Readers::Everybody
        };
        let file = self.creator.create_file(&self.directory, name, readers);
        let file = file.map_err(error)?;
        let created = identity(&file.metadata().map_err(error)?);
        self.created().insert((name.to_owned(), created));
        Ok(GuestFile::new(file, true, handle).with_seal(&self.seal))
    }

    fn created(&self) -> MutexGuard<'_, BTreeSet<(String, Identity)>> {
        self.created.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Opens the parent of the directory that these names lead to, so that the guest can sync
    /// this parent.
    fn open_parent_for_sync(&self, names: &[&str]) -> Result<GuestFile, Error> {
        let entered = self.enter_each(names)?;
        let directory = entered.as_ref().unwrap_or(self);
        directory.require(PARENT, Operation::Sync)?;
        let handle = self.another_handle()?;
        let above = ambient::open_parent(&directory.directory).map_err(error)?;
        let file = open_for_sync(&above).map_err(error)?;
        Ok(GuestFile::new(file, true, handle))
    }

    /// Opens a regular file to read it. For `.` and `..`, opens the directory itself or the
    /// directory above, to sync it. wasi-common cannot sync a handle that was opened as a
    /// directory.
    fn open_to_read_or_sync(&self, name: &str) -> Result<GuestFile, Error> {
        if let Some((&PARENT, names)) = components(name)?.split_last() {
            return self.open_parent_for_sync(names);
        }
        let handle = self.another_handle()?;
        if name != ITSELF {
            return self.open_to_read(name, handle);
        }
        self.require(ITSELF, Operation::Sync)?;
        let file = open_for_sync(&self.directory).map_err(error)?;
        Ok(GuestFile::new(file, true, handle))
    }

    /// Opens a regular file. The grant decides whether the guest can read all of the file or only
    /// its first bytes. A file that the guest created can be read in whole: before the guest
    /// publishes a directory, it checks that no other run has replaced its files.
    fn open_to_read(&self, name: &str, handle: OpenHandle) -> Result<GuestFile, Error> {
        let whole = self.grant.allows(name, Operation::Read);
        let as_empty = !whole && self.is_granted_as_empty(name);
        if !whole && !as_empty {
            self.require(name, Operation::ReadPrefix)?;
        }
        let file = open_regular(&self.directory, name, FsOperation::Read);
        let file = file.map_err(|fault| errno(&fault.kind))?;
        let opened = identity(&file.metadata().map_err(error)?);
        let whole = whole || self.created().contains(&(name.to_owned(), opened));
        let may_sync = self.grant.allows(name, Operation::Sync);
        let file = GuestFile::new(file, may_sync, handle);
        Ok(if whole {
            file.with_forward_seek(self.grant.allows(name, Operation::Probe))
        } else {
            file.with_read_limit(if as_empty { 0 } else { TELLING_BYTES })
        })
    }

    /// Returns whether [`Operation::OpenIfEmpty`] is granted for an entry, and applies to it now.
    fn is_granted_as_empty(&self, name: &str) -> bool {
        self.grant.allows(name, Operation::OpenIfEmpty)
            && (self.directory.symlink_metadata(name))
                .is_ok_and(|entry| entry.is_file() && entry.len() == 0)
    }

    /// Returns the error for opening an existing entry for writing, which is never allowed.
    ///
    /// The guest uses this call as a query. For `NAME/.`, see [`Self::probe`]. For `.`, EBUSY means
    /// that another run holds the lock. With `QuerySpace`, EINPROGRESS means that entries can be
    /// created, and any other error says why not.
    fn refuse_to_write(&self, name: &str) -> Error {
        if let Some(name) = name.strip_suffix("/.")
            && self.grant.allows(name, Operation::Probe)
        {
            return self.probe(name).into();
        }
        if name == ITSELF && self.grant.is_locked_by_another_run() {
            return errno(&ErrorKind::Busy).into();
        }
        if name != ITSELF || !self.grant.allows(ITSELF, Operation::QuerySpace) {
            return Error::perm();
        }
        let answer = match room(&self.directory) {
            Ok(_) => Errno::Inprogress,
            Err(fault) => errno(&fault.kind),
        };
        answer.into()
    }

    /// Encodes the user's access to an entry, or a node's lock on it, as an error number.
    /// `wasi-cli/format/src/guest/directory.rs` decodes it.
    fn probe(&self, name: &str) -> Errno {
        let is_locked = || {
            let file = open_regular(&self.directory, name, FsOperation::Inspect);
            file.is_ok_and(|file| record_lock_holder(&file).is_some())
        };
        let entry = self.directory.symlink_metadata(name);
        let access = access_to(&self.directory, Some(name).filter(|name| *name != ITSELF));
        let access = access.map(|access| access.of(self.grant.node_user()));
        match access.filter(|_| !entry.is_ok_and(|entry| entry.is_symlink())) {
            None => Errno::Perm,
            Some(_) if name == ".lock" && is_locked() => Errno::Busy,
            Some(access) if !access.may_read => Errno::Canceled,
            Some(access) if !access.may_write => Errno::Already,
            Some(_) => Errno::Inprogress,
        }
    }

    /// Returns the status of the directory itself. With `QuerySpace`, the size and the link count
    /// carry the free blocks and the free inodes.
    fn status(&self) -> Result<Filestat, Error> {
        let mut status = filestat(&self.directory.dir_metadata().map_err(error)?);
        if self.grant.allows(ITSELF, Operation::QuerySpace)
            && let Ok(room) = room(&self.directory)
        {
            // The largest size that the guest's own file status can hold.
            let max_size = i64::MAX.cast_unsigned();
            status.size = room.blocks.min(max_size);
            status.nlink = room.entries;
        }
        Ok(status)
    }

    /// Returns the identity of a regular file, and refuses any other entry. The formatter moves and
    /// removes only regular files, so any other entry is not its own.
    fn require_regular_file(&self, name: &str) -> Result<Identity, Error> {
        let metadata = self.directory.symlink_metadata(name).map_err(error)?;
        if metadata.is_file() {
            return Ok(identity(&metadata));
        }
        Err(Error::perm())
    }

    /// Refuses to remove a file that an unfinished run cannot have left.
    fn require_leftover(&self, name: &str) -> Result<(), Error> {
        let is_leftover = open_regular(&self.directory, name, FsOperation::Read)
            .and_then(|file| reads_as_left(name, &mut OpenFile::new(file.into_std())?));
        if is_leftover.map_err(|fault| errno(&fault.kind))? {
            return Ok(());
        }
        Err(Error::perm())
    }

    /// Returns the status of an entry below. For the guest, a name without a grant does not
    /// exist, and neither does a path through `..`. The guest does not need such a path,
    /// because it reaches each log directory through a handle.
    fn entry_status(&self, path: &str) -> Result<Filestat, Error> {
        let components = components(path)?;
        let Some((last, names)) = components.split_last() else {
            return self.status();
        };
        let entered = self.enter_each(names)?;
        let directory = entered.as_ref().unwrap_or(self);
        if !directory.is_granted_as_empty(last) {
            directory.require_known(last, Operation::Inspect)?;
        }
        let metadata = directory.directory.symlink_metadata(last);
        Ok(filestat(&metadata.map_err(error)?))
    }

    /// Like [`Self::require`], but reports a name without any grant as missing.
    fn require_known(&self, name: &str, operation: Operation) -> Result<(), Error> {
        if name == PARENT || !self.grant.covers(name) {
            return Err(Error::not_found());
        }
        self.require(name, operation)
    }

    /// Identifies the directory that is this number of levels above.
    fn ancestor_status(&self, levels: usize) -> Result<Filestat, Error> {
        let identity = self.above.get(levels.saturating_sub(1));
        identity
            .map(|identity| filestat_of_directory(*identity))
            .ok_or_else(Error::perm)
    }
}

#[async_trait]
impl WasiDir for GuestDirectory {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn open_file(
        &self,
        _symlink_follow: bool,
        path: &str,
        open_flags: OFlags,
        _read: bool,
        write: bool,
        flags: FdFlags,
    ) -> Result<OpenResult, Error> {
        let create_new = OFlags::CREATE | OFlags::EXCLUSIVE;
        // The guest may pass NONBLOCK, which has no effect: opening never waits here.
        if !FdFlags::NONBLOCK.contains(flags) {
            return Err(Error::not_supported());
        }
        if open_flags == OFlags::DIRECTORY && !write {
            Ok(OpenResult::Dir(Box::new(self.enter_path(path)?)))
        } else if open_flags == create_new && write {
            Ok(OpenResult::File(Box::new(self.create_file(path)?)))
        } else if open_flags.is_empty() && !write {
            Ok(OpenResult::File(Box::new(self.open_to_read_or_sync(path)?)))
        } else {
            Err(self.refuse_to_write(path))
        }
    }

    async fn create_dir(&self, path: &str) -> Result<(), Error> {
        self.require_change(path, Operation::CreateDirectory)?;
        let created = self.creator.create_directory(&self.directory, path);
        created.map_err(error)
    }

    async fn readdir(&self, cursor: ReaddirCursor) -> Result<Box<Entities>, Error> {
        self.require(ITSELF, Operation::List)?;
        self.listing.entities(&self.directory, cursor)
    }

    async fn remove_dir(&self, path: &str) -> Result<(), Error> {
        self.require_change(path, Operation::RemoveDirectory)?;
        self.directory.remove_dir(path).map_err(error)
    }

    async fn unlink_file(&self, path: &str) -> Result<(), Error> {
        self.require_change(path, Operation::Remove)?;
        let removed = (path.to_owned(), self.require_regular_file(path)?);
        self.require_leftover(path)?;
        self.directory.remove_file(path).map_err(error)?;
        // A later file can get the same identity. Also, the set must not grow without limit if the
        // guest creates and removes many files.
        self.created().remove(&removed);
        Ok(())
    }

    async fn read_link(&self, path: &str) -> Result<PathBuf, Error> {
        self.answer(path).map(PathBuf::from)
    }

    async fn get_filestat(&self) -> Result<Filestat, Error> {
        self.entry_status(ITSELF)
    }

    async fn get_path_filestat(&self, path: &str, _follow: bool) -> Result<Filestat, Error> {
        match levels_above(path)? {
            Some(levels) => self.ancestor_status(levels),
            None => self.entry_status(path),
        }
    }

    async fn rename(&self, from: &str, into: &dyn WasiDir, to: &str) -> Result<(), Error> {
        let into = into.as_any().downcast_ref::<Self>();
        if !into.is_some_and(|into| ptr::eq(into, self)) {
            return Err(Error::perm());
        }
        self.require_change(from, Operation::RenameFrom)?;
        self.require(to, Operation::RenameTo)?;
        self.require_regular_file(from)?;
        rename_exclusively(&self.directory, from, to).map_err(error)
    }
}

/// Returns the components of a path, without empty components and `.`.
fn components(path: &str) -> Result<Vec<&str>, Error> {
    check_path_length(path)?;
    let components = path.split('/');
    Ok(components
        .filter(|component| !matches!(*component, "" | ITSELF))
        .collect())
}

/// Returns the number of levels above, if `path` is `..` or `../..` and so on.
fn levels_above(path: &str) -> Result<Option<usize>, Error> {
    check_path_length(path)?;
    let components = path.split('/').skip_while(|component| *component == ITSELF);
    let levels = components.clone().count();
    let only_upwards = components.clone().all(|component| component == "..");
    Ok((only_upwards && levels > 0).then_some(levels))
}

/// Refuses a path that is too long, as an operating system does.
fn check_path_length(path: &str) -> Result<(), Error> {
    if path.len() > PATH_LIMIT {
        return Err(errno(&ErrorKind::NameTooLong).into());
    }
    Ok(())
}

#[cfg(test)]
mod tests;
