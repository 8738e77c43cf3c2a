//! Converts errors for the guest, from the core's kind to an error number of WASI preview 1. The
//! guest's own table converts the number back to the same kind, so the sandboxed form prints the
//! same messages as the native form. Two kinds are exceptions. For `Other`, the guest reports an
//! input/output error. `NotARegularFile` has the same number as `Unsupported`, and only the code
//! that opens input files restores it.

use std::io;

use krabka_format_formatter::filesystem::{ErrorKind, Operation};
use krabka_format_os::fault;
use rustix::io::Errno as HostErrno;
use wasi_common::Error;
use wasi_common::snapshots::preview_1::types::Errno;

/// Converts a platform error to the guest's error.
///
/// This replaces the conversion of wasi-common, which stops the guest if it does not
/// know an error number, such as EROFS.
#[expect(
    clippy::needless_pass_by_value,
    reason = "map_err passes the error by value"
)]
pub(crate) fn error(error: io::Error) -> Error {
    match HostErrno::from_io_error(&error) {
        // EILSEQ means either an invalid name or a faulty device. The guest can tell which of
        // them it is, because it knows the operation that failed.
        Some(HostErrno::ILSEQ) => return Errno::Ilseq.into(),
        // Only output streams fail with these errors. The core's `ErrorKind` does not have them.
        Some(HostErrno::PIPE) => return Errno::Pipe.into(),
        Some(HostErrno::AGAIN) => return Errno::Again.into(),
        _ => {}
    }
    // The operation does not matter here: the guest adds the operation to its message.
    errno(&fault(Operation::Inspect, &error).kind).into()
}

/// Returns the error number for a kind.
pub(crate) fn errno(kind: &ErrorKind) -> Errno {
    match kind {
        ErrorKind::NotFound => Errno::Noent,
        ErrorKind::AlreadyExists => Errno::Exist,
        ErrorKind::PermissionDenied => Errno::Acces,
        ErrorKind::NotADirectory => Errno::Notdir,
        ErrorKind::IsADirectory => Errno::Isdir,
        ErrorKind::DirectoryNotEmpty => Errno::Notempty,
        ErrorKind::NameTooLong => Errno::Nametoolong,
        ErrorKind::InvalidName => Errno::Inval,
        ErrorKind::TooManyLinks => Errno::Loop,
        ErrorKind::TooManyDirectories => Errno::Mlink,
        // No error number stands for a dangling link alone. ENXIO is free, because no call
        // of the formatter fails with ENXIO.
        ErrorKind::DanglingLink => Errno::Nxio,
        ErrorKind::NoSpace => Errno::Nospc,
        ErrorKind::QuotaExceeded => Errno::Dquot,
        ErrorKind::ReadOnly => Errno::Rofs,
        ErrorKind::FileTooLarge => Errno::Fbig,
        ErrorKind::Damaged => Errno::Badmsg,
        ErrorKind::StaleHandle => Errno::Stale,
        ErrorKind::TimedOut => Errno::Timedout,
        ErrorKind::NotConnected => Errno::Notconn,
        ErrorKind::NoDevice => Errno::Nodev,
        ErrorKind::TooManyOpenFiles => Errno::Mfile,
        ErrorKind::OutOfMemory => Errno::Nomem,
        ErrorKind::Busy => Errno::Busy,
        ErrorKind::Interrupted => Errno::Intr,
        ErrorKind::Unsupported | ErrorKind::NotARegularFile => Errno::Notsup,
        ErrorKind::NotPreopened { .. } => Errno::Notcapable,
        _ => Errno::Io,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_error_of_the_platform_stops_the_guest() {
        // The numbers are from the specification of preview 1.
        for (host, number) in [
            (HostErrno::ACCESS, 2),
            (HostErrno::AGAIN, 6),
            (HostErrno::BADMSG, 9),
            (HostErrno::BUSY, 10),
            (HostErrno::DQUOT, 19),
            (HostErrno::EXIST, 20),
            (HostErrno::FBIG, 22),
            (HostErrno::ILSEQ, 25),
            (HostErrno::INTR, 27),
            (HostErrno::INVAL, 28),
            (HostErrno::IO, 29),
            (HostErrno::ISDIR, 31),
            (HostErrno::LOOP, 32),
            (HostErrno::MFILE, 33),
            (HostErrno::MLINK, 34),
            (HostErrno::NAMETOOLONG, 37),
            (HostErrno::NODEV, 43),
            (HostErrno::NOENT, 44),
            (HostErrno::NOMEM, 48),
            (HostErrno::NOSPC, 51),
            (HostErrno::NOTCONN, 53),
            (HostErrno::NOTDIR, 54),
            (HostErrno::NOTEMPTY, 55),
            (HostErrno::NOTSUP, 58),
            (HostErrno::PIPE, 64),
            (HostErrno::ROFS, 69),
            (HostErrno::STALE, 72),
            (HostErrno::TIMEDOUT, 73),
            #[cfg(target_os = "linux")]
            (HostErrno::UCLEAN, 9),
            // An error for which the guest has no kind.
            (HostErrno::XDEV, 29),
        ] {
            let errno = error(host.into()).downcast().expect("a number");
            assert_eq!(u16::from(errno), number, "{host}");
        }
    }

    #[test]
    fn a_dangling_link_has_a_number_of_its_own() {
        assert_eq!(u16::from(errno(&ErrorKind::DanglingLink)), 60);
    }
}
