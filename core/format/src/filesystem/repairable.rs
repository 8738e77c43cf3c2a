//! The directory operations that only `repair` needs. They are not available under WASI.

use serde::{Deserialize, Serialize};

use super::{Fault, FinishProgram, Readers};

/// The user and the group that an entry belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Owner {
    /// The id of the user.
    pub user: u32,
    /// The id of the group.
    pub group: u32,
}

impl Owner {
    /// Creates an owner.
    pub const fn new(user: u32, group: u32) -> Self {
        Self { user, group }
    }
}

/// The properties of an entry that can make a rename fail.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RenameLimits {
    /// The device that holds the entry.
    pub device: u64,
    /// The mount id, which distinguishes bind mounts of one device. Available since Linux 5.8.
    pub mount_id: Option<u64>,
    /// True if something is mounted on the entry.
    pub is_mount_point: bool,
    /// True if the entry is immutable or append-only.
    pub is_immutable: bool,
    /// True if the sticky bit of the parent keeps this user from moving the entry.
    pub is_sticky_protected: bool,
}

/// The operations with which `repair` changes the directories of a node. Like those of
/// [`Directory`](super::Directory), they follow no symbolic link.
pub trait Repairable {
    /// Takes the record lock that a node takes on the existing regular file `name` (`fcntl` with
    /// `F_SETLK`). The lock ends when this handle is dropped. Until then,
    /// [`file_locked_by`](super::Directory::file_locked_by) of any handle leaves it in place, and
    /// reports no holder. A second call checks that this handle still has the lock.
    ///
    /// # Errors
    /// [`Busy`](super::ErrorKind::Busy) if another process has the lock, or has replaced the file.
    /// Those of [`open_file`](super::Directory::open_file), also if the file may not be written.
    fn lock_file(&self, name: &str) -> Result<(), Fault>;

    /// Moves an entry of any kind, unless `to` exists. `from` and `to` are the components of paths
    /// below this directory. The check for `to` is atomic on the same platforms as in
    /// [`rename_exclusively`](super::Directory::rename_exclusively).
    ///
    /// # Errors
    /// The errors of `rename_exclusively` and [`open_directory`](super::Directory::open_directory).
    ///
    /// # After a crash
    /// Until both parents are synced, the entry has either the old path or the new path.
    fn move_exclusively(&self, from: &[&str], to: &[&str]) -> Result<(), Fault>;

    /// Inspects the entry `name`, or this directory. Returns `None` if the platform cannot.
    fn rename_limits(&self, _name: Option<&str>) -> Option<RenameLimits> {
        None
    }

    /// Returns the program that `restore plan` copies into a kit in this directory. It is here so
    /// that every file system that opens native directories can restore.
    fn finish_program(&self) -> Option<FinishProgram> {
        None
    }

    /// Returns the owner of the entry `name`, or of this directory, if root runs this process
    /// (`fstatat`). Returns `None` for any other user, and if there is no such entry.
    ///
    /// # Errors
    /// [`InputOutput`](super::ErrorKind::InputOutput).
    fn owner(&self, name: Option<&str>) -> Result<Option<Owner>, Fault>;

    /// Changes the owner of the entry `name`, or of this directory, without opening it
    /// (`fchownat`).
    ///
    /// # Errors
    /// [`PermissionDenied`](super::ErrorKind::PermissionDenied),
    /// [`ReadOnly`](super::ErrorKind::ReadOnly).
    ///
    /// # After a crash
    /// The change may be lost until the entry itself is synced.
    fn set_owner(&self, name: Option<&str>, owner: Owner) -> Result<(), Fault>;

    /// Sets the mode of the regular file `name` for `readers`, regardless of the umask (`fchmod`).
    ///
    /// # Errors
    /// Those of [`open_file`](super::Directory::open_file).
    ///
    /// # After a crash
    /// The change may be lost until the file is synced.
    fn set_readers(&self, name: &str, readers: Readers) -> Result<(), Fault>;

    /// Clears this directory's permission bits for the group and for others, each unless it has
    /// write permission (`fchmod`). Does nothing if this user may not change the mode.
    ///
    /// # Errors
    /// [`ReadOnly`](super::ErrorKind::ReadOnly).
    fn make_private(&self) -> Result<(), Fault> {
        Ok(())
    }

    /// Returns the permission bits of the group and of others, each if it may write this directory.
    fn writer_classes(&self) -> u32 {
        0
    }

    /// Clears this directory's permission bits for the group and for others, except `classes`. Does
    /// nothing if this user may not change the mode.
    ///
    /// # Errors
    /// Those of the platform.
    fn restrict_to(&self, _classes: u32) -> Result<(), Fault> {
        self.make_private()
    }

    /// Takes from the directory `new` each permission of the group and of others that the directory
    /// `former` lacks, and syncs it. Both are paths below this directory. Does nothing unless both are
    /// directories, or if this user may not change the mode.
    ///
    /// If their owners differ, a class that may write `new` keeps its permissions, since that class may
    /// be the node's only access.
    ///
    /// # Errors
    /// Those of the platform.
    fn keep_stricter_mode(&self, _new: &[&str], _former: &[&str]) -> Result<(), Fault> {
        Ok(())
    }

    /// Returns whether others may read the file `name`, or enter the directory `name` or this one.
    fn is_open_to_others(&self, _name: Option<&str>) -> bool {
        false
    }

    /// Grants the group and others the same permissions on the entry `name` as on this directory.
    /// With [`Readers::Owner`], takes their permissions away instead, except those of a group that
    /// may write this directory.
    ///
    /// If the directory is group-writable, the entry also gets the directory's group, since that
    /// group may be the node's only write access. Does nothing if this user may not change the
    /// entry. A lock that this handle holds on the entry is preserved.
    ///
    /// # Errors
    /// Those of [`open_file`](super::Directory::open_file).
    ///
    /// # After a crash
    /// The change may be lost until the entry is synced.
    fn share(&self, _name: &str, _readers: Readers) -> Result<(), Fault> {
        Ok(())
    }
}
