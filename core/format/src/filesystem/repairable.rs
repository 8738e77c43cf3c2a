//! What only `repair` needs of a directory. No WASI form has it.

use super::{Fault, Readers};

/// The user and the group that an entry belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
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
#[doc(hidden)]
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RenameLimits {
    pub device: u64,
    /// Tells two bind mounts of one device apart. Linux shows it since 5.8.
    pub mount_id: Option<u64>,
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

    /// Moves an entry of any kind, unless `to` exists. Both are paths below this directory, by their
    /// components. It is as exclusive as
    /// [`rename_exclusively`](super::Directory::rename_exclusively).
    ///
    /// # Errors
    /// Those of that method, and of [`open_directory`](super::Directory::open_directory).
    ///
    /// # After a crash
    /// Until both parents are synced, the entry has either the old path or the new path.
    fn move_exclusively(&self, from: &[&str], to: &[&str]) -> Result<(), Fault>;

    /// Inspects the entry `name`, or this directory. Returns `None` if the platform cannot.
    #[doc(hidden)]
    fn rename_limits(&self, _name: Option<&str>) -> Option<RenameLimits> {
        None
    }

    /// Returns the owner of the entry `name`, or of this directory, if root runs this process
    /// (`fstatat`). Returns `None` for any other user, and if there is no such entry.
    ///
    /// # Errors
    /// [`InputOutput`](super::ErrorKind::InputOutput).
    fn owner(&self, name: Option<&str>) -> Result<Option<Owner>, Fault>;

    /// Changes the owner of the entry `name`, or of this directory, without opening it (`fchownat`).
    ///
    /// # Errors
    /// [`PermissionDenied`](super::ErrorKind::PermissionDenied),
    /// [`ReadOnly`](super::ErrorKind::ReadOnly).
    ///
    /// # After a crash
    /// The change may be lost until the entry itself is synced.
    fn set_owner(&self, name: Option<&str>, owner: Owner) -> Result<(), Fault>;

    /// Gives the regular file `name` the mode of these readers, whatever the umask is (`fchmod`).
    ///
    /// # Errors
    /// Those of [`open_file`](super::Directory::open_file).
    ///
    /// # After a crash
    /// The change may be lost until the file is synced.
    fn set_readers(&self, name: &str, readers: Readers) -> Result<(), Fault>;

    /// Takes all rights on this directory from those who may not write it (`fchmod`). A directory that
    /// this user may not change stays as it is.
    ///
    /// # Errors
    /// [`ReadOnly`](super::ErrorKind::ReadOnly).
    fn make_private(&self) -> Result<(), Fault> {
        Ok(())
    }

    /// Adds the rights that the group and others have in this directory to the entry `name`. If the
    /// group may write, the entry also gets that group. A node may write only through its group. An
    /// entry that this user may not change stays as it is, and so does a lock on it.
    ///
    /// # Errors
    /// Those of [`open_file`](super::Directory::open_file).
    ///
    /// # After a crash
    /// The change may be lost until the entry is synced.
    fn share(&self, _name: &str) -> Result<(), Fault> {
        Ok(())
    }
}
