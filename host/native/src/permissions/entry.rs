//! Reads the permissions that the file system has given to a new entry.

use std::io;

use cap_std::fs::{Dir, File, MetadataExt as _};
use krabka_format_formatter::filesystem::EntryPermissions;
use krabka_format_formatter::internal::filesystem::Users;
use rustix::fs::{Access, Mode, fchmod, fstat};
use rustix::process::geteuid;

use super::acl::{ACCESS_ATTRIBUTE, Acl, READ};
use super::{CREATE, allows, unless_refused, users_besides_owner};
use crate::ambient::process::real_owner;
use crate::directory::open_for_reading;
use crate::room::check_access;

/// Reads the permissions of the entry `name`, or of the directory itself for `.`. Only the mode
/// counts if the file system has no POSIX ACLs, or this user may not open the entry.
///
/// # Errors
/// The entry cannot be inspected.
pub fn entry_permissions(directory: &Dir, name: &str) -> io::Result<EntryPermissions> {
    let status = directory.symlink_metadata(name)?;
    let needed = if status.is_dir() { CREATE } else { READ };
    let owner = real_owner(status.uid(), status.gid());
    let mode = Acl::from_mode(status.mode());
    let mut other_users = users_besides_owner(&mode, needed);
    // Opening a device may have an effect, and a symbolic link would be followed.
    let is_ordinary = status.is_dir() || status.is_file();
    // With an ACL, the group bits of the mode only limit what the named users and groups may do.
    if is_ordinary
        && other_users == Users::Several
        && let Some(acl) = read_acl(directory, name)
    {
        other_users = users_besides_owner(&acl, needed);
    }
    // The system knows of permissions that neither a mode nor a POSIX ACL shows, as on an NFS server
    // that maps all users to one.
    if is_ordinary && other_users != Users::Everybody {
        let process_user = geteuid().as_raw();
        if process_user != owner.user && may_use(directory, name, status.is_dir()) {
            other_users = other_users.union(Users::of(process_user));
        }
    }
    Ok(EntryPermissions {
        owner,
        owner_may_use: allows(mode.owner, needed),
        other_users,
    })
}

/// Returns whether the mode of the directory `name` gives the group and all others either every
/// permission or none.
pub fn is_restricted(directory: &Dir, name: &str) -> bool {
    directory.symlink_metadata(name).is_ok_and(|status| {
        let mut classes = [status.mode() >> 3, status.mode()].into_iter();
        classes.all(|bits| matches!(bits & 0o7, 0 | 0o7))
    })
}

fn read_acl(directory: &Dir, name: &str) -> Option<Acl> {
    let entry = open_for_reading(directory, name).ok()?;
    Acl::read(&entry, ACCESS_ATTRIBUTE).ok().flatten()
}

fn may_use(directory: &Dir, name: &str, is_directory: bool) -> bool {
    let access = if is_directory {
        Access::WRITE_OK | Access::EXEC_OK
    } else {
        Access::READ_OK
    };
    check_access(directory, name, access).is_ok()
}

/// Sets the mode that a file already has, and returns whether the system refuses that.
pub(crate) fn refuses_mode_change(file: &File) -> io::Result<bool> {
    let mode = Mode::from_raw_mode(fstat(file)?.st_mode);
    let is_changed = unless_refused(fchmod(file, mode))?;
    Ok(!is_changed)
}
