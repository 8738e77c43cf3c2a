//! Finds out to whom root can give the entries that it creates (INV-16).

use cap_std::fs::{Dir, MetadataExt as _};
use krabka_format_formatter::filesystem::Owner;
use rustix::fd::AsFd;
use rustix::fs::{Gid, Uid, fchown};
use rustix::io::Errno;
use rustix::process::{getegid, geteuid};

use crate::ambient::process::effective_capabilities;
use crate::permissions::{DirectoryPermissions, STICKY, is_refusal, unnamed_file};

/// The bits of Linux's capability sets.
const CAP_CHOWN: u64 = 1;
const CAP_DAC_OVERRIDE: u64 = 1 << 1;
const CAP_FOWNER: u64 = 1 << 3;

/// Returns the owner of `directory`, if root runs this process and may create entries for that
/// owner. Returns `None` if new entries have that owner anyway. Changes nothing.
pub(super) fn inheritable_owner(directory: &Dir) -> Option<Owner> {
    if !geteuid().is_root() {
        return None;
    }
    let own_ids = Owner::new(geteuid().as_raw(), getegid().as_raw());
    let status = directory.dir_metadata().ok()?;
    if Owner::new(status.uid(), status.gid()) == own_ids {
        return None;
    }
    let permissions = DirectoryPermissions::read(directory).ok()?;
    let owner = permissions.owner_for_new_entries(own_ids.group);
    let is_possible = || has_capabilities(status.mode()) && !refuses_owner(directory, owner);
    (owner != own_ids && is_possible()).then_some(owner)
}

/// Returns whether root can give entries away, and then still fill, read and rename them. A
/// container may lack any of these capabilities.
fn has_capabilities(directory_mode: u32) -> bool {
    let needed = match directory_mode & STICKY {
        0 => CAP_CHOWN | CAP_DAC_OVERRIDE,
        _ => CAP_CHOWN | CAP_DAC_OVERRIDE | CAP_FOWNER,
    };
    effective_capabilities().is_none_or(|effective| effective & needed == needed)
}

/// Tries the owner on a file without a name, which changes nothing. If the file system has no such
/// files, or the trial fails for another reason than a refusal, only a real entry has the answer.
fn refuses_owner(directory: &Dir, owner: Owner) -> bool {
    unnamed_file(directory).is_some_and(|file| set_owner(file, owner).is_err_and(is_refusal))
}

pub(super) fn set_owner(handle: impl AsFd, owner: Owner) -> Result<(), Errno> {
    let user = Uid::from_raw(owner.user);
    let group = Gid::from_raw(owner.group);
    fchown(handle, Some(user), Some(group))
}
