//! Gives what root creates to the owner of the nearest existing directory (INV-16).
//!
//! Owners are set only through open handles, so no symbolic link is followed. A directory gets an
//! owner only while it is empty: whoever can replace it with another directory gains no files.

use std::io;

use cap_fs_ext::DirExt as _;
use cap_std::fs::{Dir, File, Metadata, MetadataExt as _};
use krabka_format_formatter::filesystem::Owner;
use krabka_format_formatter::layout::temporary_directory_name;
use rustix::fd::AsFd;
use rustix::fs::{Gid, Uid, fchown};
use rustix::io::Errno;
use rustix::process::{getegid, geteuid};

use super::system_calls::{make_directory, open_for_sync, rename_exclusively, sync_directory};
use crate::ambient;

const STICKY: u32 = 0o1000;

/// The bits of Linux's capability sets.
const CAP_DAC_OVERRIDE: u64 = 1 << 1;
const CAP_FOWNER: u64 = 1 << 3;

/// Returns the owner of `directory`, if root runs this process and can create entries for that
/// owner. Returns `None` if new entries have that owner anyway.
pub fn inheritable_owner(directory: &Dir) -> Option<Owner> {
    if !geteuid().is_root() {
        return None;
    }
    let metadata = directory.dir_metadata().ok()?;
    let owner = owner_of(&metadata);
    let is_possible = || keeps_access(&metadata) && try_set_owner(directory, owner).is_ok();
    (owner != own_ids() && is_possible()).then_some(owner)
}

fn own_ids() -> Owner {
    Owner::new(geteuid().as_raw(), getegid().as_raw())
}

fn owner_of(metadata: &Metadata) -> Owner {
    Owner::new(metadata.uid(), metadata.gid())
}

/// Returns whether root can still fill, read and rename entries that it has given away. A container
/// may lack these capabilities, although it may change owners.
fn keeps_access(directory: &Metadata) -> bool {
    let needed = match directory.mode() & STICKY {
        0 => CAP_DAC_OVERRIDE,
        _ => CAP_DAC_OVERRIDE | CAP_FOWNER,
    };
    ambient::effective_capabilities().is_none_or(|effective| effective & needed == needed)
}

/// Finds out whether the system lets this process set the owner, before anything is written. A
/// missing capability, a user namespace or an NFS server may refuse.
///
/// The trial uses a file without a name, which changes nothing. If the file system has no such
/// files, the directory is given the owner that it has already.
fn try_set_owner(directory: &Dir, owner: Owner) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    {
        use rustix::fs::{Mode, OFlags, openat};

        let flags = OFlags::TMPFILE | OFlags::WRONLY | OFlags::CLOEXEC;
        if let Ok(unnamed) = openat(directory, ".", flags, Mode::empty()) {
            return set_owner(unnamed, owner);
        }
    }
    set_owner(open_for_sync(directory)?, owner)
}

fn set_owner(handle: impl AsFd, owner: Owner) -> io::Result<()> {
    let user = Uid::from_raw(owner.user);
    let group = Gid::from_raw(owner.group);
    Ok(fchown(handle, Some(user), Some(group))?)
}

/// Sets the owner of a new file, and of its directory if that is the new directory of a metadata
/// log. An interrupted run may have created that directory, so the first file is the one moment
/// that every run passes.
pub(super) fn give_file(directory: &Dir, file: &File, owner: Owner) -> io::Result<()> {
    let only_has_file = || io::Result::Ok(directory.entries()?.nth(1).is_none());
    let current = owner_of(&directory.dir_metadata()?);
    if current != owner && current.user == own_ids().user && only_has_file()? {
        set_owner(open_for_sync(directory)?, owner)?;
    }
    set_owner(file, owner)
}

/// Creates a directory that has `owner` as soon as it has its name.
///
/// After a crash between `mkdir` and `chown`, the next run would find a directory of root, and take
/// that owner. So the directory is prepared under a temporary name, which the next run reuses.
pub(super) fn make_directory_for(parent: &Dir, name: &str, owner: Owner) -> io::Result<()> {
    let temporary = temporary_directory_name(name);
    match make_directory(parent, &temporary) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        created => created?,
    }
    let published = give_empty_directory(parent, &temporary, owner)
        .and_then(|()| rename_exclusively(parent, &temporary, name));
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

fn give_empty_directory(parent: &Dir, name: &str, owner: Owner) -> io::Result<()> {
    let directory = parent.open_dir_nofollow(name)?;
    if directory.entries()?.next().is_some() {
        return Err(Errno::NOTEMPTY.into());
    }
    let handle = open_for_sync(&directory)?;
    set_owner(&handle, owner)?;
    sync_directory(&handle).map(drop)
}
