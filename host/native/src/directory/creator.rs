//! Creates files and directories with their final owner and permissions (INV-16).
//!
//! Owners are set only through open handles, so no symbolic link is followed. A directory gets an
//! owner only while it is empty: whoever can replace it with another directory gains no files.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use cap_fs_ext::{DirExt as _, FollowSymlinks, OpenOptionsFollowExt as _};
use cap_std::fs::{Dir, File, MetadataExt as _, OpenOptions, OpenOptionsExt as _};
use krabka_format_formatter::filesystem::{EntryPermissions, Owner, Readers, TrialFile};
use krabka_format_formatter::internal::layout::{
    METADATA_PARTITION, TRIAL_FILE, temporary_directory_name,
};
use rustix::fs::{Gid, fchown};
use rustix::io::Errno;
use rustix::process::geteuid;

use super::owner::set_owner;
use super::system_calls::{open_for_sync, rename_exclusively, sync_directory};
use crate::ambient;
use crate::permissions::{
    DirectoryPermissions, NodeAccess, entry_permissions, refuses_mode_change, unless_refused,
};

/// The number of temporary names that are tried for one directory.
const TEMPORARY_NAMES: u8 = 16;

/// How a handle on a directory creates entries. The umask or the default ACL decides their modes.
#[derive(Debug, Clone, Default)]
pub struct EntryCreator {
    /// The owner of new entries, if that is not this process.
    pub owner: Option<Owner>,
    /// True if the users who may write a log directory may read the private files in it.
    pub shares_credentials: bool,
    /// True for the directory of the metadata log, whose parent is the log directory.
    is_in_metadata_log: bool,
    /// Shared with the handles on the directories below.
    was_owner_refused: Arc<AtomicBool>,
}

impl EntryCreator {
    /// Returns the creator for the subdirectory `name`.
    #[must_use]
    pub fn below(&self, name: &str) -> Self {
        Self {
            is_in_metadata_log: name == METADATA_PARTITION,
            ..self.clone()
        }
    }

    /// Returns whether the system has refused to change the owner of an entry.
    pub fn was_owner_refused(&self) -> bool {
        self.was_owner_refused.load(Ordering::Relaxed)
    }

    /// Takes the result of a `chown`, and returns false if the system has refused it.
    pub(super) fn record_refusal(&self, result: Result<(), Errno>) -> io::Result<bool> {
        let is_accepted = unless_refused(result)?;
        self.was_owner_refused
            .fetch_or(!is_accepted, Ordering::Relaxed);
        Ok(is_accepted)
    }

    /// Creates the directory `name` in `parent`.
    pub fn create_directory(&self, parent: &Dir, name: &str) -> io::Result<()> {
        match self.owner_before_naming(name) {
            Some(owner) => self.create_directory_for(parent, name, owner),
            None => parent.create_dir(name),
        }
    }

    /// Returns the owner that the directory `name` gets under a temporary name. Such a name would make
    /// a log directory foreign, so the directory of the metadata log gets its owner with its first file.
    fn owner_before_naming(&self, name: &str) -> Option<Owner> {
        self.owner.filter(|_| name != METADATA_PARTITION)
    }

    /// Prepares the directory `name` under its temporary name, where [`Self::create_directory`] finds
    /// it. If the directory does not get its user, removes it and returns the permissions that it had.
    pub fn try_owner(&self, parent: &Dir, name: &str) -> io::Result<Option<EntryPermissions>> {
        let Some(owner) = self.owner_before_naming(name) else {
            return Ok(None);
        };
        let temporary = create_temporary_directory(parent, name, owner)?;
        let given = self.give_empty_directory(parent, &temporary, owner);
        match given.and_then(|_| entry_permissions(parent, &temporary)) {
            Ok(permissions) if permissions.owner.user == owner.user => Ok(None),
            Ok(permissions) => parent.remove_dir(&temporary).map(|()| Some(permissions)),
            // A concurrent run has renamed the same temporary directory.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => {
                // The first error is the one to report.
                parent.remove_dir(&temporary).ok();
                Err(error)
            }
        }
    }

    /// Opens the empty directory `name` to only those who may write `parent`, and gives it its owner.
    pub fn restrict_directory(&self, parent: &Dir, name: &str) -> io::Result<()> {
        let directory = open_empty_directory(parent, name)?;
        let log_directory = DirectoryPermissions::read(parent)?;
        let give = |owner| self.record_refusal(set_owner(&directory, owner));
        self.share_and_give(&log_directory, &directory, NodeAccess::Creates, &give)
    }

    /// Creates the file `name`, which must not exist, and opens it for writing. At no moment can
    /// anybody but its final readers open it.
    pub fn create_file(&self, directory: &Dir, name: &str, readers: Readers) -> io::Result<File> {
        let mut options = OpenOptions::new();
        options.write(true).create_new(true);
        options.follow(FollowSymlinks::No);
        options.mode(match readers {
            Readers::Everybody => 0o666,
            Readers::Owner => 0o600,
        });
        let file = directory.open_with(name, &options)?;
        if readers == Readers::Owner && self.shares_credentials {
            self.share_and_give_file(directory, &file, name)?;
        } else if let Some(owner) = self.owner {
            self.give_file(directory, &file, owner)?;
        }
        Ok(file)
    }

    /// Creates a throwaway file, inspects it, and removes it again. A `chmod` is never tried on a real
    /// file: with `NFSv4` ACLs, it can discard inherited entries.
    pub fn try_file(&self, directory: &Dir, readers: Readers) -> io::Result<TrialFile> {
        let create = || self.create_file(directory, TRIAL_FILE, readers);
        let created = create().or_else(|error| match error.kind() {
            io::ErrorKind::AlreadyExists => remove_trial_file(directory).and_then(|()| create()),
            _ => Err(error),
        });
        let tried = created.and_then(|file| {
            Ok(TrialFile {
                permissions: entry_permissions(directory, TRIAL_FILE)?,
                refuses_mode_change: refuses_mode_change(&file)?,
            })
        });
        // The file is closed by now, or NFS would keep it under another name. After a failure, it may
        // not be this run's.
        let removed = match &tried {
            Ok(_) => unless_gone(directory.remove_file(TRIAL_FILE)),
            Err(_) => remove_trial_file(directory),
        };
        tried.and_then(|trial| removed.map(|()| trial))
    }

    fn share_and_give_file(&self, directory: &Dir, file: &File, name: &str) -> io::Result<()> {
        let log_directory = if self.is_in_metadata_log {
            DirectoryPermissions::read(&ambient::open_parent(directory)?)?
        } else {
            DirectoryPermissions::read(directory)?
        };
        let is_segment = Path::new(name).extension().is_some_and(|end| end == "log");
        let access = if is_segment {
            NodeAccess::Appends
        } else {
            NodeAccess::Reads
        };
        let give = |owner| self.give_file(directory, file, owner);
        self.share_and_give(&log_directory, file, access, &give)
    }

    /// Opens an entry to the writers of its log directory. `give` sets the owner, and returns false if
    /// the system refuses that.
    fn share_and_give(
        &self,
        log_directory: &DirectoryPermissions,
        entry: &File,
        access: NodeAccess,
        give: &dyn Fn(Owner) -> io::Result<bool>,
    ) -> io::Result<()> {
        if let Some(owner) = self.owner {
            // The user comes last, since root may lack the capability to change another user's entry.
            self.record_refusal(fchown(entry, None, Some(Gid::from_raw(owner.group))))?;
            log_directory.share(entry, owner.user, access)?;
            if give(owner)? {
                return Ok(());
            }
        } else {
            log_directory.pass_group_to(entry)?;
        }
        log_directory.share(entry, entry.metadata()?.uid(), access)
    }

    /// Sets the owner of a new file, and of its directory if that is the new directory of a metadata
    /// log. An interrupted run may have created that directory, so the first file is the one moment
    /// that every run passes. Returns false if the system refuses the file's owner.
    fn give_file(&self, directory: &Dir, file: &File, owner: Owner) -> io::Result<bool> {
        let only_has_file = || io::Result::Ok(directory.entries()?.nth(1).is_none());
        if self.is_in_metadata_log
            && directory.dir_metadata()?.uid() == geteuid().as_raw()
            && only_has_file()?
        {
            self.record_refusal(set_owner(open_for_sync(directory)?, owner))?;
        }
        self.record_refusal(set_owner(file, owner))
    }

    /// Creates a directory that has `owner` as soon as it has its name.
    ///
    /// After a crash between `mkdir` and `chown`, the next run would find a directory of root, and
    /// take that owner. So the directory is prepared under a temporary name, which the next run reuses.
    fn create_directory_for(&self, parent: &Dir, name: &str, owner: Owner) -> io::Result<()> {
        let temporary = create_temporary_directory(parent, name, owner)?;
        let published = self
            .give_empty_directory(parent, &temporary, owner)
            .and_then(|handle| sync_directory(&handle))
            .and_then(|_| rename_exclusively(parent, &temporary, name));
        published.map_err(|error| {
            // The first error is the one to report.
            parent.remove_dir(&temporary).ok();
            // A concurrent run has renamed the same temporary directory.
            match parent.symlink_metadata(name) {
                Ok(_) => Errno::EXIST.into(),
                Err(_) => error,
            }
        })
    }

    fn give_empty_directory(&self, parent: &Dir, name: &str, owner: Owner) -> io::Result<File> {
        let handle = open_empty_directory(parent, name)?;
        self.record_refusal(set_owner(&handle, owner))?;
        Ok(handle)
    }
}

/// Removes the throwaway file of this run or of an interrupted one. An entry with content is not ours.
fn remove_trial_file(directory: &Dir) -> io::Result<()> {
    let removed = directory.symlink_metadata(TRIAL_FILE).and_then(|status| {
        if status.is_file() && status.len() == 0 {
            directory.remove_file(TRIAL_FILE)
        } else {
            Err(Errno::EXIST.into())
        }
    });
    unless_gone(removed)
}

/// Without locks, a concurrent run may have removed the file first.
fn unless_gone(removed: io::Result<()>) -> io::Result<()> {
    match removed {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

fn open_empty_directory(parent: &Dir, name: &str) -> io::Result<File> {
    let directory = parent.open_dir_nofollow(name)?;
    if directory.entries()?.next().is_some() {
        return Err(Errno::NOTEMPTY.into());
    }
    open_for_sync(&directory)
}

/// Creates the temporary directory for `name`, or finds that of an interrupted run.
///
/// Its name is predictable, and another user's directory would bring that user's permissions with it.
/// Such a name is skipped.
fn create_temporary_directory(parent: &Dir, name: &str, owner: Owner) -> io::Result<String> {
    let trusted_users = [geteuid().as_raw(), owner.user];
    let mut temporary = temporary_directory_name(name);
    for _ in 0..TEMPORARY_NAMES {
        match parent.create_dir(&temporary) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            created => return created.map(|()| temporary),
        }
        match parent.symlink_metadata(&temporary) {
            Ok(status) if trusted_users.contains(&status.uid()) => return Ok(temporary),
            Ok(_) => temporary = temporary_directory_name(&temporary),
            // A concurrent run has renamed it.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
    }
    Err(Errno::PERM.into())
}
