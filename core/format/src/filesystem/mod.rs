//! The traits through which the `no_std` core accesses log directories.
//!
//! Each platform (native, WASI) implements [`Filesystem`] and [`Directory`]. Every method documents
//! its result, its errors by kind, and its guarantees after a crash. `docs/internals/durability.md`
//! describes the fault model behind these guarantees. [`MemoryFilesystem`] is a short
//! implementation to start from, and the module `conformance` checks a new one.
//!
//! Names given to [`Directory`] methods are single path components: never
//! empty, `.` or `..`, and never with a `/`. No method follows a symbolic link
//! in that component.
//!
//! [`MemoryFilesystem`]: crate::memory::MemoryFilesystem

pub(crate) mod access;
mod entry_permissions;
mod fault;
pub(crate) mod finish_program;
mod free_space;
pub(crate) mod input_files;
mod lock_holder;
mod nearest;
pub(crate) mod path;
pub(crate) mod read_file;
pub(crate) mod repairable;
mod unmounted_volume;
pub(crate) mod volume;

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

pub use access::Access;
pub use entry_permissions::{EntryPermissions, TrialFile};
pub use fault::{ErrorKind, Fault, FsError, Operation};
pub(crate) use finish_program::FinishProgram;
pub use free_space::Room;
pub use lock_holder::Holder;
pub use nearest::{Nearest, nearest};
pub(crate) use path::{clean, components, join, join_all};
pub(crate) use path::{is_absolute, split_drive};
pub use read_file::ReadFile;
pub(crate) use read_file::fill;
pub(crate) use read_file::in_blocks;
pub use repairable::Owner;
pub(crate) use repairable::Repairable;
pub use unmounted_volume::UnmountedVolume;
pub use volume::Volume;
pub(crate) use volume::{Users, VolumeOwner};

/// A file system that opens log directories by the path that the user gave.
pub trait Filesystem {
    /// Opens the directory at `path` or, if it does not exist, its nearest existing
    /// ancestor. Symbolic links are followed, since a log directory may be behind one.
    ///
    /// `..` after a symbolic link leads to the parent of the link's target, and `..` after a
    /// missing component removes this component: `/missing/../d` is `/d` (see [`nearest()`]).
    ///
    /// # Errors
    /// [`ErrorKind::NotADirectory`] if the path or one of its components is not a directory,
    /// [`ErrorKind::DanglingLink`] if a component is a dangling symbolic link,
    /// [`ErrorKind::PermissionDenied`], [`ErrorKind::NameTooLong`], [`ErrorKind::TooManyLinks`],
    /// and [`ErrorKind::NotPreopened`] if no directory that the WASI runtime preopened contains the
    /// path.
    fn open(&self, path: &str) -> Result<Opened, Fault>;

    /// Returns whether [`Directory::create_file`] enforces [`Readers`] with a file mode. If not, a
    /// run that writes credentials prints a note.
    fn sets_modes(&self) -> bool {
        true
    }

    /// Returns whether `path` is absolute, but leads into the WASI runtime's preopened `.`.
    fn is_below_relative_preopen(&self, _path: &str) -> bool {
        false
    }

    /// Returns the permissions of the directory that [`open`](Self::open) has found for `path`, or
    /// `None` if the platform hides them. `found` is the path of that directory.
    fn volume(&self, _path: &str, _found: &str) -> Option<Volume> {
        None
    }

    /// Lists the `log_directories` that belong on a volume that the machine declares, but has not
    /// mounted. The list is empty if the platform does not show its mounts.
    fn unmounted_volumes(&self, _log_directories: &[String]) -> Vec<UnmountedVolume> {
        Vec::new()
    }

    /// Returns whether a user other than root owns an entry on `path` that any user could have
    /// created, as in `/tmp`.
    fn could_be_planted(&self, _path: &str) -> bool {
        false
    }
}

/// An opened log directory, or its nearest existing ancestor.
#[derive(Debug)]
#[non_exhaustive]
pub struct Opened {
    /// The log directory, or its nearest existing ancestor.
    pub directory: Box<dyn Directory>,
    /// The path of `directory`, spelled as it was given. It is shown in messages.
    pub path: String,
    /// The components below `directory` that do not exist yet, outermost first. Empty if
    /// the log directory exists.
    pub missing: Vec<String>,
    /// The identities of the directories above `directory`, nearest first, up to the last
    /// one that the program can access.
    pub above: Vec<Identity>,
}

impl Opened {
    /// Creates the result of [`Filesystem::open`].
    pub fn new(
        directory: Box<dyn Directory>,
        path: impl Into<String>,
        missing: Vec<String>,
        above: Vec<Identity>,
    ) -> Self {
        Self {
            directory,
            path: path.into(),
            missing,
            above,
        }
    }
}

/// The identity of a directory. It is the same for every path to the directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identity {
    /// The device that holds the directory.
    pub device: u64,
    /// The number of the directory on that device.
    pub inode: u64,
}

/// Completes the sync of [`Directory::begin_file`] or [`Directory::begin_sync`], and returns its result.
/// A file is synced through the descriptor that wrote it.
pub type PendingSync<T = ()> = Box<dyn FnOnce() -> Result<T, Fault>>;

/// The moment at which the sync of [`Directory::begin_file`] starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SyncStart {
    /// When the [`PendingSync`] is called.
    Deferred,
    /// At once and in the background, if the platform can. Other disks then need not wait for this one.
    Background,
}

/// A handle on one directory. Apart from [`open_parent`](Self::open_parent) and
/// [`sync_parent`](Self::sync_parent), its methods reach nothing outside of the directory.
///
/// Only hints and the methods about owners, modes and repairs have defaults, which say that the platform lacks
/// them. For any other operation that a platform may lack, the method has a result that says so,
/// such as [`Lock::Unsupported`] or [`Durability::BestEffort`].
pub trait Directory: core::fmt::Debug {
    /// Identifies the directory that this handle is open on (`fstat`).
    ///
    /// # Errors
    /// [`ErrorKind::InputOutput`].
    fn identity(&self) -> Result<Identity, Fault>;

    /// Returns the kind of the entry `name`, or `None` if it does not exist (`fstatat`).
    ///
    /// # Errors
    /// [`ErrorKind::PermissionDenied`], [`ErrorKind::InputOutput`].
    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault>;

    /// Lists at most `max_entries` entries, without `.` and `..`, in the file system's order
    /// (`getdents`). If a name is not UTF-8, replacement characters stand for the invalid bytes. In
    /// some WASI runtimes, the result is then a single entry of the kind [`EntryKind::Other`],
    /// whose name is one replacement character. The formatter never creates such a name.
    ///
    /// # Errors
    /// [`ErrorKind::PermissionDenied`], [`ErrorKind::InputOutput`].
    fn list(&self, max_entries: usize) -> Result<Vec<Entry>, Fault>;

    /// Opens the directory `name` (`openat` with `O_DIRECTORY`).
    ///
    /// # Errors
    /// [`ErrorKind::NotFound`], [`ErrorKind::NotADirectory`] (also for a symbolic link),
    /// [`ErrorKind::PermissionDenied`].
    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault>;

    /// Opens the parent directory for reading (`openat` of `..`), or returns `None` if the platform
    /// cannot reach the parent. The root is its own parent.
    fn open_parent(&self) -> Option<Box<dyn Directory>>;

    /// Opens the regular file `name` to read it in parts (`openat`). Never blocks, even if
    /// `name` is a pipe.
    ///
    /// # Errors
    /// [`ErrorKind::NotFound`]; [`ErrorKind::NotARegularFile`] for a directory,
    /// a symbolic link, a pipe, a socket or a device;
    /// [`ErrorKind::PermissionDenied`], [`ErrorKind::InputOutput`].
    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault>;

    /// Reads the whole regular file `name` (`openat`, `read`). Never blocks, even if `name`
    /// is a pipe.
    ///
    /// # Errors
    /// The same as [`open_file`](Self::open_file), and [`ErrorKind::FileTooLarge`] if the file has
    /// more than `max_bytes` bytes.
    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault>;

    /// Creates the directory `name` (`mkdirat`). If the platform has file permissions, the umask or
    /// the default ACL decides the mode.
    ///
    /// # Errors
    /// [`ErrorKind::AlreadyExists`] (also for a dangling symbolic link), [`ErrorKind::NoSpace`],
    /// [`ErrorKind::ReadOnly`], [`ErrorKind::PermissionDenied`], [`ErrorKind::NameTooLong`].
    ///
    /// # After a crash
    /// The entry may be lost until this directory is synced.
    fn create_directory(&self, name: &str) -> Result<(), Fault>;

    /// Creates the file `name`, writes `bytes` to it, and syncs it (`openat` with `O_EXCL`,
    /// `write`, `fsync`). Only `readers` can ever read it, if the platform has file permissions. An
    /// existing file is never opened. If the write fails, the incomplete file is not removed.
    ///
    /// # Errors
    /// [`ErrorKind::AlreadyExists`] (also for a symbolic link), [`ErrorKind::NoSpace`],
    /// [`ErrorKind::ReadOnly`], [`ErrorKind::PermissionDenied`], [`ErrorKind::InputOutput`].
    /// [`Fault::operation`] tells whether the creation, the write or the sync failed.
    ///
    /// # After a crash
    /// After this method has returned, the bytes are on stable storage, but the entry may be lost
    /// until this directory is synced. A crash during the call can leave no file, or any prefix of
    /// the bytes, possibly followed by zeros.
    fn create_file(&self, name: &str, bytes: &[u8], readers: Readers) -> Result<(), Fault>;

    /// Creates the file `name` as [`create_file`](Self::create_file) does, but may leave the sync to
    /// the caller. The disk can then write several files at once. The default implementation syncs,
    /// and returns `None`.
    ///
    /// # Errors
    /// Those of `create_file`.
    ///
    /// # After a crash
    /// Until the returned sync has succeeded, the same as during `create_file`.
    fn begin_file(
        &self,
        name: &str,
        bytes: &[u8],
        readers: Readers,
        _start: SyncStart,
    ) -> Result<Option<PendingSync>, Fault> {
        self.create_file(name, bytes, readers).map(|()| None)
    }

    /// Creates the file `name` as [`create_file`](Self::create_file) does, with the next `size`
    /// bytes of `source`. The default implementation buffers the whole file in memory.
    ///
    /// # Errors
    /// Those of `create_file`. A fault of `source` has [`Operation::Read`], and
    /// [`ErrorKind::InputOutput`] if it ends early.
    fn copy_file(
        &self,
        name: &str,
        source: &mut dyn ReadFile,
        size: u64,
        readers: Readers,
    ) -> Result<(), Fault> {
        let mut bytes = Vec::new();
        in_blocks(source, size, &mut |block| {
            bytes.extend_from_slice(block);
            Ok(())
        })?;
        self.create_file(name, &bytes, readers)
    }

    /// Renames the entry `from` to `to` within this directory, atomically. Replaces an
    /// existing file `to` (`renameat`).
    ///
    /// # Errors
    /// [`ErrorKind::NotFound`], [`ErrorKind::IsADirectory`],
    /// [`ErrorKind::ReadOnly`], [`ErrorKind::PermissionDenied`].
    ///
    /// # After a crash
    /// Until this directory is synced, the entry has either the old name or the new name. After the
    /// sync, it has the new name.
    fn rename_replacing(&self, from: &str, to: &str) -> Result<(), Fault>;

    /// Renames the file `from` to `to` within this directory, unless `to` exists (`renameat2` with
    /// `RENAME_NOREPLACE`). If the platform or the file system lacks this call, the method looks
    /// for `to` before it renames the file. If `to` appears between these two steps, it is
    /// replaced.
    ///
    /// # Errors
    /// [`ErrorKind::AlreadyExists`] if `to` exists, and the errors of
    /// [`lookup`](Self::lookup) and [`rename_replacing`](Self::rename_replacing).
    ///
    /// # After a crash
    /// The same as [`rename_replacing`](Self::rename_replacing).
    fn rename_exclusively(&self, from: &str, to: &str) -> Result<(), Fault>;

    /// Removes the entry `name`, which must not be a directory (`unlinkat`).
    ///
    /// # Errors
    /// [`ErrorKind::NotFound`], [`ErrorKind::IsADirectory`],
    /// [`ErrorKind::ReadOnly`], [`ErrorKind::PermissionDenied`].
    ///
    /// # After a crash
    /// The entry may reappear until this directory is synced.
    fn remove_file(&self, name: &str) -> Result<(), Fault>;

    /// Removes the empty directory `name` (`unlinkat` with `AT_REMOVEDIR`).
    ///
    /// # Errors
    /// [`ErrorKind::NotFound`], [`ErrorKind::NotADirectory`],
    /// [`ErrorKind::DirectoryNotEmpty`], [`ErrorKind::ReadOnly`],
    /// [`ErrorKind::PermissionDenied`].
    ///
    /// # After a crash
    /// The entry may reappear until this directory is synced.
    fn remove_directory(&self, name: &str) -> Result<(), Fault>;

    /// Syncs the existing regular file `name` (`fsync`).
    ///
    /// # Errors
    /// The same as [`open_file`](Self::open_file), and [`ErrorKind::InputOutput`] or
    /// [`ErrorKind::NoSpace`] if the sync itself fails.
    ///
    /// # After a crash
    /// After this method has returned, the file's bytes are on stable storage.
    fn sync_file(&self, name: &str) -> Result<(), Fault>;

    /// Syncs the entries of this directory, but not the files and directories that they
    /// name (`fsync`).
    ///
    /// # Errors
    /// [`ErrorKind::InputOutput`], [`ErrorKind::NoSpace`], and [`ErrorKind::PermissionDenied`] if
    /// this user may not open the directory. A platform that cannot sync a directory at all returns
    /// [`Durability::BestEffort`].
    ///
    /// # After a crash
    /// After this method has returned [`Durability::Durable`], all earlier creations,
    /// renames and removals in this directory are on stable storage.
    fn sync(&self) -> Result<Durability, Fault>;

    /// Starts [`sync`](Self::sync) in the background. Returns `None` if that is not possible, as the
    /// default implementation does. The caller then calls `sync`.
    fn begin_sync(&self) -> Option<PendingSync<Durability>> {
        None
    }

    /// Syncs the parent directory as [`sync`](Self::sync) does. After this method has returned
    /// [`Durability::Durable`], the entry of this directory is on stable storage.
    ///
    /// # Errors
    /// The same as [`sync`](Self::sync). A platform
    /// that cannot reach the parent returns [`Durability::BestEffort`].
    fn sync_parent(&self) -> Result<Durability, Fault>;

    /// Takes an exclusive advisory lock on this directory (`flock`). The lock ends when the
    /// handle is dropped, or when the process ends in any way. Nothing is changed on disk.
    /// A handle that already has the lock keeps it.
    ///
    /// # Errors
    /// [`ErrorKind::Busy`] if another handle has the lock, [`ErrorKind::PermissionDenied`] if this
    /// user may not open the directory, and [`ErrorKind::TooManyOpenFiles`]. A platform or a file
    /// system without such a lock returns [`Lock::Unsupported`].
    fn lock(&self) -> Result<Lock, Fault>;

    /// Finds the holder of this directory's advisory lock (`/proc/locks`), without locking the
    /// directory. Returns `None` if there is no holder, or if the platform does not show it.
    fn locked_by(&self) -> Option<Holder>;

    /// Finds the other process that has a record lock on the regular file `name` (`fcntl` with
    /// `F_GETLK`). A running broker has such a lock on the file `.lock` in each of its log
    /// directories. Returns `None` if there is no such process, or if the platform does not show
    /// it.
    fn file_locked_by(&self, name: &str) -> Option<Holder>;

    /// Checks whether this user can create and remove entries here, and returns the free space
    /// (`faccessat`, `fstatvfs`). Changes nothing. Returns `None` if the platform does not show
    /// this.
    ///
    /// # Errors
    /// The reason why no entry can be created here, whatever its name and size:
    /// [`ErrorKind::ReadOnly`], [`ErrorKind::PermissionDenied`], or [`ErrorKind::NotFound`] if this
    /// directory was removed or belongs to procfs.
    fn room(&self) -> Result<Option<Room>, Fault>;

    /// Returns what this user may do with the entry `name`, or with this directory (`faccessat`).
    /// This method follows a symbolic link. Returns `None` if the platform does not show it, or if
    /// there is no such entry.
    fn access(&self, _name: Option<&str>) -> Option<Access> {
        None
    }

    /// Hints that the files in the subdirectories will be read soon, in the order of the subdirectories'
    /// names. A platform may load them in the background, until this handle is dropped.
    fn read_ahead(&self) {}

    /// Returns the operations that `repair` needs, or `None` if the platform cannot lock a node.
    fn repairable(&self) -> Option<&dyn Repairable> {
        None
    }

    /// Makes this handle, and the handles that it opens, give each new entry the user and group of
    /// this directory. Returns that owner, or `None` if new entries stay as the platform creates
    /// them: the process is not root, has that owner already, or may not set owners here.
    ///
    /// # After a crash
    /// A new directory outside a log directory has the owner as soon as it has its name. Any other
    /// new entry is a leftover until `meta.properties` is published, and has the owner by then.
    fn inherit_owner(&self) -> Option<Owner> {
        None
    }

    /// Returns whether the platform has refused to change the owner of an entry, through this handle
    /// or one that it opened. Such an entry stays as the platform has created it.
    fn was_owner_refused(&self) -> bool {
        false
    }

    /// Makes this handle, and the handles that it opens, open each new file of [`Readers::Owner`] to
    /// the users who may write its log directory.
    fn share_credentials(&self) {}

    /// Opens the empty directory `name` to the users who may write this directory, and to nobody else.
    /// It also gets the [inherited owner](Self::inherit_owner). Does nothing on a platform without
    /// file permissions.
    ///
    /// # Errors
    /// Those of [`open_directory`](Self::open_directory), and [`ErrorKind::DirectoryNotEmpty`].
    ///
    /// # After a crash
    /// The change may be lost until the directory `name` is synced.
    fn restrict_directory(&self, _name: &str) -> Result<(), Fault> {
        Ok(())
    }

    /// Returns whether all who may enter the directory `name` may also write it, as after
    /// [`restrict_directory`](Self::restrict_directory). Returns false if that is not known.
    fn is_restricted(&self, _name: &str) -> bool {
        false
    }

    /// Returns whether the modes let every user read the file `name`, or a segment or a snapshot in the
    /// directory `name`. Each directory above must let them pass. Returns false if that is not known.
    fn is_world_readable(&self, _name: &str) -> bool {
        false
    }

    /// Reads the permissions of the entry `name`, or of this directory for `.`. Returns `None` if the
    /// platform hides them.
    ///
    /// # Errors
    /// [`ErrorKind::NotFound`], [`ErrorKind::PermissionDenied`], [`ErrorKind::InputOutput`].
    fn permissions(&self, _name: &str) -> Result<Option<EntryPermissions>, Fault> {
        Ok(None)
    }

    /// Creates an empty file as [`create_file`](Self::create_file) would, inspects it, and removes it
    /// again. Returns `None` if the platform hides permissions.
    ///
    /// # Errors
    /// The same as `create_file`.
    fn try_file(&self, _readers: Readers) -> Result<Option<TrialFile>, Fault> {
        Ok(None)
    }

    /// Tries the [inherited owner](Self::inherit_owner) on the new directory `name`, while that has
    /// a temporary name. If the directory does not get that user, removes it and returns the
    /// permissions that it had. Otherwise, [`create_directory`](Self::create_directory) has to follow.
    ///
    /// # Errors
    /// The same as `create_directory`.
    fn try_owner(&self, _name: &str) -> Result<Option<EntryPermissions>, Fault> {
        Ok(None)
    }
}

/// The users who may read a new file, which determine its mode.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Readers {
    /// Everybody, as far as the umask or the default ACL allows: usually mode 0644.
    #[serde(rename = "0644")]
    Everybody,
    /// Only the owner, since the file holds credentials: mode 0600. A format adds the users who may
    /// write the log directory.
    #[serde(rename = "0600")]
    Owner,
}

impl Readers {
    /// Returns the permission bits of a new file in a private directory, with a umask of 022.
    pub const fn mode(self) -> u32 {
        match self {
            Self::Everybody => 0o644,
            Self::Owner => 0o600,
        }
    }
}

/// The result of locking a directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lock {
    /// The directory is locked.
    Held,
    /// This handle has not locked the directory. Either the platform or the file system has no such
    /// lock, or the host of the sandbox holds the lock.
    Unsupported,
}

/// One entry of a directory.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Entry {
    /// The name.
    pub name: String,
    /// The kind.
    pub kind: EntryKind,
}

/// The kind of a directory entry. Symbolic links are not followed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum EntryKind {
    /// A regular file.
    File,
    /// A directory.
    Directory,
    /// A symbolic link, whatever its target is.
    SymbolicLink,
    /// A pipe, a socket or a device.
    Other,
}

/// The result of syncing a directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Durability {
    /// The directory is on stable storage.
    Durable,
    /// The directory was not synced, because the platform or the file system cannot sync it, or
    /// this user may not open it. A crash can undo the last changes of its entries.
    BestEffort,
}
