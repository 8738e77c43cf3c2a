//! A directory handle together with its path. All access goes through the handle, so it stays in
//! the directory that was opened and locked. The path only labels errors.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, FsError, Operation, Owner, ReadFile, Readers,
};
use krabka_format_formatter::internal::filesystem::{Repairable, join};

use crate::metadata_log::order::list_at_most;

const MAX_ENTRIES: usize = 1_000_000;

pub(crate) struct Folder {
    pub(crate) handle: Box<dyn Directory>,
    pub(crate) path: String,
}

impl Folder {
    /// Returns a function that attaches the path of the entry `name` to an error.
    pub(crate) fn at(&self, name: &str) -> impl FnOnce(Fault) -> FsError {
        move |fault| fault.at(join(&self.path, name))
    }

    pub(crate) fn kind(&self, name: &str) -> Result<Option<EntryKind>, FsError> {
        self.handle.lookup(name).map_err(self.at(name))
    }

    /// Lists the entries, sorted by name.
    pub(crate) fn list(&self) -> Result<Vec<Entry>, FsError> {
        list_at_most(self.handle.as_ref(), MAX_ENTRIES).map_err(|fault| fault.at(&self.path))
    }

    pub(crate) fn make_private(&self) -> Result<(), FsError> {
        self.repairable()?
            .make_private()
            .map_err(|fault| fault.at(&self.path))
    }

    pub(crate) fn enter(&self, name: &str) -> Result<Self, FsError> {
        Ok(Self {
            handle: self.handle.open_directory(name).map_err(self.at(name))?,
            path: join(&self.path, name),
        })
    }

    /// Calls a function with the directory at a path below this one.
    pub(crate) fn within<T>(
        &self,
        names: &[&str],
        call: impl FnOnce(&Self) -> Result<T, FsError>,
    ) -> Result<T, FsError> {
        match names.split_first() {
            None => call(self),
            Some((first, rest)) => self.enter(first)?.within(rest, call),
        }
    }

    /// Returns the kind of the entry at a path below this directory.
    pub(crate) fn kind_below(&self, names: &[&str]) -> Result<Option<EntryKind>, FsError> {
        let Some((name, parents)) = names.split_last() else {
            return Ok(Some(EntryKind::Directory));
        };
        match self.within(parents, |parent| parent.kind(name)) {
            Err(error) if error.fault.kind == ErrorKind::NotFound => Ok(None),
            found => found,
        }
    }

    pub(crate) fn open_below(&self, names: &[&str]) -> Result<Box<dyn ReadFile>, FsError> {
        let (name, parents) = names.split_last().unwrap_or((&"", &[]));
        self.within(parents, |parent| {
            parent.handle.open_file(name).map_err(parent.at(name))
        })
    }

    /// Returns the size of the entry at a path below this directory, if it is a regular file.
    pub(crate) fn size_below(&self, names: &[&str]) -> Result<Option<u64>, FsError> {
        if self.kind_below(names)? != Some(EntryKind::File) {
            return Ok(None);
        }
        Ok(Some(self.open_below(names)?.size()))
    }

    /// Sets the access to an entry, as [`Repairable::share`] describes.
    pub(crate) fn share(&self, name: &str, readers: Readers) -> Result<(), FsError> {
        let shared = self.repairable()?.share(name, readers);
        shared.map_err(self.at(name))
    }

    /// Returns who may read a copy of the entry at a path below this directory. Any directory on
    /// the way can make that entry private.
    pub(crate) fn readers_below(&self, names: &[&str]) -> Result<Readers, FsError> {
        let this = self.repairable()?;
        match names {
            _ if !this.is_open_to_others(None) => Ok(Readers::Owner),
            [] => Ok(Readers::Everybody),
            [name] if this.is_open_to_others(Some(name)) => Ok(Readers::Everybody),
            [_] => Ok(Readers::Owner),
            [first, rest @ ..] => self.enter(first)?.readers_below(rest),
        }
    }

    pub(crate) fn sync(&self) -> Result<(), FsError> {
        let synced = self.handle.sync();
        synced.map(drop).map_err(|fault| fault.at(&self.path))
    }

    /// Syncs the parent directory, unless this user may not open the parent.
    pub(crate) fn sync_own_entry(&self) -> Result<(), FsError> {
        match self.handle.sync_parent() {
            Err(fault) if fault.kind != ErrorKind::PermissionDenied => Err(fault.at(&self.path)),
            _ => Ok(()),
        }
    }

    pub(crate) fn repairable(&self) -> Result<&dyn Repairable, FsError> {
        let unsupported = || Fault::new(Operation::Lock, ErrorKind::Unsupported).at(&self.path);
        self.handle.repairable().ok_or_else(unsupported)
    }

    /// Changes the owner of an entry, or of this directory if `name` is `None`. Does nothing
    /// without an `owner`.
    pub(crate) fn set_owner(
        &self,
        name: Option<&str>,
        owner: Option<Owner>,
    ) -> Result<(), FsError> {
        let Some(owner) = owner else {
            return Ok(());
        };
        let path = || name.map_or_else(|| self.path.clone(), |name| join(&self.path, name));
        let given = self.repairable()?.set_owner(name, owner);
        match given {
            // The run continues, and ends with a warning.
            Err(fault)
                if fault.kind == ErrorKind::PermissionDenied && self.handle.was_owner_refused() =>
            {
                Ok(())
            }
            given => given.map_err(|fault| fault.at(path())),
        }
    }

    /// Closes this directory to the group and to others, each unless it may write `log_directory`.
    pub(crate) fn restrict_to_writers_of(
        &self,
        log_directory: Option<&Self>,
    ) -> Result<(), FsError> {
        let model = log_directory.map(Self::repairable).transpose()?;
        let classes = model.map_or(0, Repairable::writer_classes);
        let restricted = self.repairable()?.restrict_to(classes);
        restricted.map_err(|fault| fault.at(&self.path))
    }

    pub(crate) fn owner(&self, name: Option<&str>) -> Result<Option<Owner>, FsError> {
        let owner = self.repairable()?.owner(name);
        owner.map_err(|fault| fault.at(&self.path))
    }
}
