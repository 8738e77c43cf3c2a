//! Renames and syncs directory entries, with the fallbacks that some systems need.

use std::io;

use cap_std::fs::{Dir, File};
use krabka_format_formatter::filesystem::{Durability, ErrorKind, Operation};
use krabka_format_os::fault;
use rustix::io::Errno;

/// Renames the entry `from` of `directory` to `to`, and fails if `to` exists. Some
/// systems and file systems cannot do this in one step. There, this function looks
/// for `to` before it renames.
pub fn rename_exclusively(directory: &Dir, from: &str, to: &str) -> io::Result<()> {
    move_exclusively(directory, from, directory, to)
}

/// Moves an entry between two directories, and fails if `to` exists. See [`rename_exclusively`].
pub(super) fn move_exclusively(
    directory: &Dir,
    from: &str,
    target: &Dir,
    to: &str,
) -> io::Result<()> {
    #[cfg(any(target_os = "linux", target_os = "android", target_vendor = "apple"))]
    match rustix::fs::renameat_with(
        directory,
        from,
        target,
        to,
        rustix::fs::RenameFlags::NOREPLACE,
    ) {
        Err(Errno::INVAL | Errno::NOSYS | Errno::NOTSUP) => {}
        renamed => return renamed.map_err(io::Error::from),
    }
    match target.symlink_metadata(to) {
        Ok(_) => Err(Errno::EXIST.into()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => directory.rename(from, target, to),
        Err(error) => Err(error),
    }
}

/// Opens `directory` again as a file, which can be synced. The handle itself cannot be synced.
pub fn open_for_sync(directory: &Dir) -> io::Result<File> {
    directory.open(".")
}

/// Syncs a file or a directory. On macOS, `sync_all` uses `F_FULLFSYNC`, which network file systems
/// reject. `fsync` is the strongest sync that those offer.
pub fn sync_to_disk(file: &File) -> io::Result<()> {
    let is_rejected = |error: &io::Error| {
        let errors = [Errno::NOTSUP, Errno::OPNOTSUPP, Errno::NOTTY, Errno::INVAL];
        Errno::from_io_error(error).is_some_and(|errno| errors.contains(&errno))
    };
    match file.sync_all() {
        Err(error) if cfg!(target_vendor = "apple") && is_rejected(&error) => {
            Ok(rustix::fs::fsync(file)?)
        }
        result => result,
    }
}

/// Asks Linux to begin writing a file's dirty pages, without waiting. This is only a hint: the sync
/// that follows reports any error.
#[cfg(target_os = "linux")]
pub(super) fn start_write_back(file: &File) {
    rustix::fs::fadvise(file, 0, None, rustix::fs::Advice::DontNeed).ok();
}

#[cfg(not(target_os = "linux"))]
pub(super) const fn start_write_back(_: &File) {}

/// Syncs a directory that [`open_for_sync`] has opened.
pub(super) fn sync_directory(directory: &File) -> io::Result<Durability> {
    match sync_to_disk(directory) {
        Ok(()) => Ok(Durability::Durable),
        // EINVAL, ENOSYS, ENOTSUP: this file system cannot sync a directory.
        Err(error) if fault(Operation::Sync, &error).kind == ErrorKind::Unsupported => {
            Ok(Durability::BestEffort)
        }
        Err(error) => Err(error),
    }
}
