//! Finds out whether every user of the machine can read an entry.

use std::io;
use std::path::PathBuf;

use cap_fs_ext::DirExt as _;
use cap_std::fs::{Dir, Metadata, MetadataExt as _};
use krabka_format_formatter::internal::layout::is_snapshot_or_segment;
use rustix::fs::{AtFlags, Mode, fstat, statat};

const OTHERS_READ: u32 = 0o004;
const OTHERS_ENTER: u32 = 0o001;

/// Returns whether the modes let every user read the file `name`, or a segment or a snapshot in the
/// directory `name`. What cannot be inspected counts as private.
pub fn is_world_readable(directory: &Dir, name: &str) -> bool {
    is_open(directory, name).unwrap_or(false) && is_reachable(directory).unwrap_or(false)
}

fn is_open(directory: &Dir, name: &str) -> io::Result<bool> {
    let status = directory.symlink_metadata(name)?;
    if !status.is_dir() {
        return Ok(is_open_file(&status));
    }
    // The names of a log's files can be guessed, so nobody needs to list the directory.
    if status.mode() & OTHERS_ENTER == 0 {
        return Ok(false);
    }
    let mut entries = directory.open_dir_nofollow(name)?.entries()?.flatten();
    Ok(entries.any(|entry| {
        is_snapshot_or_segment(&entry.file_name().to_string_lossy())
            && entry.metadata().is_ok_and(|status| is_open_file(&status))
    }))
}

fn is_open_file(status: &Metadata) -> bool {
    status.is_file() && status.len() > 0 && status.mode() & OTHERS_READ != 0
}

/// Returns whether every user may enter a directory, and each one above it. The real parents count,
/// since a symbolic link grants no access of its own.
fn is_reachable(directory: &Dir) -> io::Result<bool> {
    let mut status = fstat(directory)?;
    let mut path = PathBuf::new();
    while Mode::from_raw_mode(status.st_mode).contains(Mode::XOTH) {
        path.push("..");
        let parent = statat(directory, &path, AtFlags::empty())?;
        // The root is its own parent.
        if (parent.st_dev, parent.st_ino) == (status.st_dev, status.st_ino) {
            return Ok(true);
        }
        status = parent;
    }
    Ok(false)
}
