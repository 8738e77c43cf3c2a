//! The errors of one operation on the file system.

use alloc::string::String;

use derive_more::Display;

use crate::Code;
use crate::shown::{Shown, joined};

/// The reason why an operation failed. The messages are the same on every platform, except that of
/// [`Other`](Self::Other).
#[derive(Debug, Clone, PartialEq, Eq, Display)]
#[non_exhaustive]
pub enum ErrorKind {
    /// There is no such entry.
    #[display("no such file or directory")]
    NotFound,
    /// There is an entry of that name already.
    #[display("it already exists")]
    AlreadyExists,
    /// The operation is not permitted, by the file system or by the sandbox.
    #[display("permission denied")]
    PermissionDenied,
    /// A component of the path is not a directory.
    #[display("not a directory")]
    NotADirectory,
    /// The entry is a directory, but a file was expected.
    #[display("is a directory")]
    IsADirectory,
    /// The entry is not a regular file.
    #[display("not a regular file")]
    NotARegularFile,
    /// The directory to be removed is not empty.
    #[display("the directory is not empty")]
    DirectoryNotEmpty,
    /// The name is longer than the file system allows.
    #[display("the file name is too long")]
    NameTooLong,
    /// The name cannot be used on this platform.
    #[display("the name is not valid")]
    InvalidName,
    /// The path has too many symbolic links.
    #[display("too many levels of symbolic links")]
    TooManyLinks,
    /// A directory holds as many directories as the file system allows.
    #[display("its parent directory cannot hold more directories")]
    TooManyDirectories,
    /// The path has a dangling symbolic link.
    #[display("its path has a dangling symlink")]
    DanglingLink,
    /// The file system is full.
    #[display("no space left on the device")]
    NoSpace,
    /// The user's quota is used up.
    #[display("the disk quota is exceeded")]
    QuotaExceeded,
    /// The file system is mounted read-only.
    #[display("the file system is read-only")]
    ReadOnly,
    /// The file is larger than the caller or the platform allows.
    #[display("the file is too large")]
    FileTooLarge,
    /// The device failed.
    #[display("input/output error")]
    InputOutput,
    /// The file system is damaged.
    #[display("the file system is damaged")]
    Damaged,
    /// The file system no longer knows the file or directory behind the handle.
    #[display("stale file handle")]
    StaleHandle,
    /// The file system did not answer in time.
    #[display("timed out")]
    TimedOut,
    /// The program or the host that serves the file system is gone.
    #[display("the file system is not connected")]
    NotConnected,
    /// The device is gone.
    #[display("no such device")]
    NoDevice,
    /// The process or the system has too many files open.
    #[display("too many open files")]
    TooManyOpenFiles,
    /// The system has no memory left for the operation.
    #[display("out of memory")]
    OutOfMemory,
    /// The entry is in use.
    #[display("the resource is busy")]
    Busy,
    /// A signal interrupted the operation.
    #[display("interrupted")]
    Interrupted,
    /// The platform does not have this operation.
    #[display("not supported by this platform")]
    Unsupported,
    /// No preopened directory contains the path.
    #[display(
        "it is not in a preopened directory (preopened: {}{}); give the runtime a directory \
         above it, e.g. --dir HOST_DIR::GUEST_DIR",
        joined(preopened),
        if preopened.is_empty() { "none" } else { "" }
    )]
    NotPreopened {
        /// The names of the preopened directories.
        preopened: alloc::vec::Vec<String>,
    },
    /// Any other error, with the platform's message.
    #[display("{}", Shown(_0))]
    Other(String),
}

impl ErrorKind {
    /// Returns whether a read failed because of the machine or a device, and not because of the
    /// path. Errors that only a write can have, such as [`NoSpace`](Self::NoSpace), do not count.
    pub(crate) const fn is_of_the_machine(&self) -> bool {
        matches!(
            self,
            Self::InputOutput
                | Self::Damaged
                | Self::StaleHandle
                | Self::TimedOut
                | Self::NotConnected
                | Self::NoDevice
                | Self::TooManyOpenFiles
                | Self::OutOfMemory
                | Self::Interrupted
        )
    }

    /// Returns whether the process or its runtime caused the error, which is then no sign of a
    /// failed disk.
    pub(crate) const fn is_process_level(&self) -> bool {
        matches!(
            self,
            Self::NotPreopened { .. }
                | Self::TooManyOpenFiles
                | Self::OutOfMemory
                | Self::Interrupted
        )
    }
}

/// The operation that failed. Its text fits between "cannot" and the path.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
#[non_exhaustive]
#[display(rename_all = "lowercase")]
pub enum Operation {
    /// Opening a directory or a file.
    Open,
    /// Identifying a directory, or looking up a name.
    Inspect,
    /// Listing a directory.
    List,
    /// Reading a file.
    Read,
    /// Creating a directory or a file.
    Create,
    /// Writing to a file that was created.
    Write,
    /// Syncing a file or a directory.
    Sync,
    /// Locking a directory.
    Lock,
    /// Renaming an entry.
    Rename,
    /// Removing an entry.
    Remove,
}

/// A failed operation, as an implementation of [`Directory`](super::Directory) reports it.
/// The caller adds the path with [`at`](Self::at).
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fault {
    /// The operation that failed.
    pub operation: Operation,
    /// The reason why it failed.
    pub kind: ErrorKind,
}

impl Fault {
    /// Creates a fault.
    pub const fn new(operation: Operation, kind: ErrorKind) -> Self {
        Self { operation, kind }
    }

    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match &self.kind {
            ErrorKind::NotFound => Code::NotFound,
            ErrorKind::AlreadyExists => Code::AlreadyExists,
            ErrorKind::PermissionDenied => match self.operation {
                Operation::Create | Operation::Remove | Operation::Rename => {
                    Code::DirectoryNotWritable
                }
                _ => Code::PermissionDenied,
            },
            ErrorKind::NotADirectory => Code::NotADirectory,
            ErrorKind::IsADirectory => Code::IsADirectory,
            ErrorKind::NotARegularFile => Code::NotARegularFile,
            ErrorKind::DirectoryNotEmpty => Code::DirectoryNotEmpty,
            ErrorKind::NameTooLong => Code::NameTooLong,
            ErrorKind::InvalidName => Code::InvalidName,
            ErrorKind::TooManyLinks => Code::TooManyLinks,
            ErrorKind::TooManyDirectories => Code::TooManyDirectories,
            ErrorKind::DanglingLink => Code::DanglingLink,
            ErrorKind::NoSpace => Code::NoSpace,
            ErrorKind::QuotaExceeded => Code::QuotaExceeded,
            ErrorKind::ReadOnly => Code::ReadOnly,
            ErrorKind::FileTooLarge => match self.operation {
                Operation::Read => Code::TooLarge,
                _ => Code::FileTooLarge,
            },
            ErrorKind::InputOutput => Code::InputOutput,
            ErrorKind::Damaged => Code::FileSystemDamaged,
            ErrorKind::StaleHandle => Code::StaleHandle,
            ErrorKind::TimedOut => Code::TimedOut,
            ErrorKind::NotConnected => Code::NotConnected,
            ErrorKind::NoDevice => Code::NoDevice,
            ErrorKind::TooManyOpenFiles => Code::TooManyOpenFiles,
            ErrorKind::OutOfMemory => Code::OutOfMemory,
            ErrorKind::Busy => match self.operation {
                Operation::Remove | Operation::Rename => Code::MountPoint,
                _ => Code::Busy,
            },
            ErrorKind::Interrupted => Code::Interrupted,
            ErrorKind::Unsupported => Code::Unsupported,
            ErrorKind::NotPreopened { .. } => Code::NotPreopened,
            ErrorKind::Other(_) => Code::OtherFault,
        }
    }

    /// Adds the path that the operation failed on.
    pub fn at(self, path: impl Into<String>) -> FsError {
        FsError {
            path: path.into(),
            fault: self,
        }
    }
}

/// A failed operation and its path:
/// `cannot write /d/bootstrap.json: no space left on the device`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("cannot {} {}: {}", fault.operation, Shown(path), fault.kind)]
#[non_exhaustive]
pub struct FsError {
    /// The path. Messages escape its control characters.
    pub path: String,
    /// The operation that failed, and the reason.
    pub fault: Fault,
}
