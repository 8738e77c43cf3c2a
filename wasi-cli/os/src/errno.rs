//! Maps `errno` values to the formatter's [`ErrorKind`]. The table uses symbolic names, so it
//! serves every platform.

use std::io;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use rustix::io::Errno;

/// Converts a platform error to a fault.
///
/// The number is checked first, because several numbers have no stable
/// [`std::io::ErrorKind`].
pub fn fault(operation: Operation, error: &io::Error) -> Fault {
    let kind = match Errno::from_io_error(error) {
        Some(errno) => kind_of_errno(operation, errno),
        None => kind_without_errno(error),
    };
    Fault::new(operation, kind)
}

/// Returns whether an operation passes a name to the file system, which may refuse this name.
const fn names_an_entry(operation: Operation) -> bool {
    matches!(
        operation,
        Operation::Open
            | Operation::Inspect
            | Operation::Create
            | Operation::Rename
            | Operation::Remove
    )
}

fn kind_of_errno(operation: Operation, errno: Errno) -> ErrorKind {
    match errno {
        Errno::NOENT => ErrorKind::NotFound,
        Errno::EXIST => ErrorKind::AlreadyExists,
        Errno::ACCESS | Errno::PERM => ErrorKind::PermissionDenied,
        #[cfg(target_os = "wasi")]
        Errno::NOTCAPABLE => ErrorKind::PermissionDenied,
        // The sandbox reports a dangling symbolic link with this number. Opening a directory
        // never fails with this number for another reason.
        #[cfg(target_os = "wasi")]
        Errno::NXIO => ErrorKind::DanglingLink,
        Errno::NOTDIR => ErrorKind::NotADirectory,
        Errno::ISDIR => ErrorKind::IsADirectory,
        Errno::NOTEMPTY => ErrorKind::DirectoryNotEmpty,
        Errno::NAMETOOLONG => ErrorKind::NameTooLong,
        Errno::INVAL | Errno::ILSEQ if names_an_entry(operation) => ErrorKind::InvalidName,
        Errno::INVAL => ErrorKind::Unsupported,
        Errno::LOOP => ErrorKind::TooManyLinks,
        Errno::MLINK => ErrorKind::TooManyDirectories,
        Errno::NOSPC => ErrorKind::NoSpace,
        Errno::DQUOT => ErrorKind::QuotaExceeded,
        Errno::ROFS => ErrorKind::ReadOnly,
        Errno::FBIG => ErrorKind::FileTooLarge,
        Errno::IO | Errno::ILSEQ => ErrorKind::InputOutput,
        // Linux reports a failing device with these numbers, and some file systems pass them on.
        #[cfg(target_os = "linux")]
        Errno::NODATA | Errno::REMOTEIO | Errno::NOLINK | Errno::BADE => ErrorKind::InputOutput,
        Errno::BADMSG => ErrorKind::Damaged,
        #[cfg(target_os = "linux")]
        Errno::UCLEAN => ErrorKind::Damaged,
        // Ceph, SMB and encrypted file systems fail with these numbers.
        #[cfg(target_os = "linux")]
        Errno::SHUTDOWN | Errno::HOSTDOWN => ErrorKind::NotConnected,
        #[cfg(target_os = "linux")]
        Errno::NOKEY | Errno::KEYEXPIRED => ErrorKind::PermissionDenied,
        Errno::STALE => ErrorKind::StaleHandle,
        Errno::TIMEDOUT => ErrorKind::TimedOut,
        Errno::NOTCONN => ErrorKind::NotConnected,
        Errno::NODEV => ErrorKind::NoDevice,
        Errno::MFILE | Errno::NFILE => ErrorKind::TooManyOpenFiles,
        Errno::NOMEM => ErrorKind::OutOfMemory,
        Errno::BUSY | Errno::TXTBSY => ErrorKind::Busy,
        Errno::INTR => ErrorKind::Interrupted,
        Errno::NOSYS | Errno::NOTSUP => ErrorKind::Unsupported,
        other => ErrorKind::Other(io::Error::from(other).to_string()),
    }
}

fn kind_without_errno(error: &io::Error) -> ErrorKind {
    match error.kind() {
        io::ErrorKind::NotFound => ErrorKind::NotFound,
        io::ErrorKind::AlreadyExists => ErrorKind::AlreadyExists,
        io::ErrorKind::PermissionDenied => ErrorKind::PermissionDenied,
        io::ErrorKind::InvalidInput | io::ErrorKind::InvalidData => ErrorKind::InvalidName,
        _ => ErrorKind::Other(error.to_string()),
    }
}
