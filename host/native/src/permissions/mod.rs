//! Reads who may write a directory, and lets the same users read its credentials (INV-16).

mod acl;
mod entry;
mod exposure;

use std::io;
use std::os::fd::OwnedFd;

use cap_std::fs::{Dir, File, MetadataExt as _, Permissions, PermissionsExt as _};
use krabka_format_formatter::filesystem::{Owner, Volume};
use krabka_format_formatter::internal::filesystem::{Users, VolumeOwner};
use rustix::fs::{Gid, fchown};
use rustix::io::Errno;
use rustix::process::geteuid;

use crate::ambient::path_owners::PathOwners;
use crate::ambient::process::{real_owner, umask};
use crate::room::{access_to, room};
use acl::{ACCESS_ATTRIBUTE, Acl, DEFAULT_ATTRIBUTE, ENTER, READ, WRITE};
pub(crate) use entry::refuses_mode_change;
pub use entry::{entry_permissions, is_restricted};
pub use exposure::is_world_readable;

const ROOT: u32 = 0;
const SET_GROUP_ID: u32 = 0o2000;
pub(crate) const STICKY: u32 = 0o1000;

/// The permissions that creating an entry in a directory needs.
const CREATE: u16 = WRITE | ENTER;

/// What a node does with an entry that holds credentials.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NodeAccess {
    Reads,
    Appends,
    /// The entry is a directory, in which the node creates files.
    Creates,
}

/// The permissions of a directory.
#[derive(Debug)]
pub(crate) struct DirectoryPermissions {
    owner: Owner,
    /// The group as the system shows it, which a new file may inherit even if it is not mapped.
    shown_group: u32,
    access: Acl,
    /// The most that a new entry allows: the default ACL, or else what the umask leaves.
    inherited: Acl,
    passes_group_on: bool,
    is_sticky: bool,
    /// The user as the system shows it.
    shown_user: u32,
}

impl DirectoryPermissions {
    /// Only the mode counts if the file system has no POSIX ACLs, or this user may not list the
    /// directory.
    pub(crate) fn read(directory: &Dir) -> io::Result<Self> {
        let status = directory.dir_metadata()?;
        let handle = directory.open(".").ok();
        let read = |attribute| Acl::read(handle.as_ref()?, attribute).ok();
        let access = read(ACCESS_ATTRIBUTE).flatten();
        let inherited = read(DEFAULT_ATTRIBUTE).flatten();
        Ok(Self {
            owner: real_owner(status.uid(), status.gid()),
            shown_group: status.gid(),
            shown_user: status.uid(),
            access: access.unwrap_or_else(|| Acl::from_mode(status.mode())),
            inherited: inherited.unwrap_or_else(|| Acl::from_mode(!umask())),
            passes_group_on: status.mode() & SET_GROUP_ID != 0,
            is_sticky: status.mode() & STICKY != 0,
        })
    }

    /// Returns the owner for the entries that root creates here.
    pub(crate) const fn owner_for_new_entries(&self, own_group: u32) -> Owner {
        // A user outside the directory's group may be the node's. If new entries favour their group,
        // that user may reach them through root's group, as after Kafka's tool.
        let needs_own_group = allows(self.access.others, CREATE)
            && self.inherited.owning_group != self.inherited.others
            && !self.passes_group_on;
        if needs_own_group {
            Owner::new(self.owner.user, own_group)
        } else {
            self.owner
        }
    }

    fn volume_owner(&self) -> Option<VolumeOwner> {
        let is_writer = |(id, permissions): (&u32, &u16)| {
            (*id != ROOT && allows(*permissions, CREATE)).then_some(*id)
        };
        let user = Some(self.owner.user).filter(|user| *user != ROOT);
        let user = user.or_else(|| self.access.users.iter().find_map(is_writer));
        let group = is_writer((&self.owner.group, &self.access.owning_group));
        let group = group.or_else(|| self.access.groups.iter().find_map(is_writer));
        let user = user.map(VolumeOwner::User);
        user.or(group.map(VolumeOwner::Group))
    }

    /// Gives a new, private file the directory's group, if that group is what may write here. The
    /// system refuses this to a user outside the group. The file's ACL then names the group.
    pub(crate) fn pass_group_to(&self, file: &File) -> io::Result<()> {
        let is_for_group =
            allows(self.access.owning_group, CREATE) && !allows(self.access.others, CREATE);
        if is_for_group && self.has_real_group() {
            unless_refused(fchown(file, None, Some(Gid::from_raw(self.owner.group))))?;
        }
        Ok(())
    }

    const fn has_real_group(&self) -> bool {
        self.shown_group == self.owner.group
    }

    /// Opens a new, private file or an empty directory to the users who may write this directory, and to
    /// nobody else. `user` is the entry's final owner. Without ACLs, the entry gets the part that a mode
    /// can express.
    pub(crate) fn share(&self, entry: &File, user: u32, access: NodeAccess) -> io::Result<()> {
        let status = entry.metadata()?;
        let acl = self.acl_for_writers(Owner::new(user, status.gid()), access);
        let mut mode = u32::from(acl.narrower_mode());
        if access == NodeAccess::Creates {
            // A directory starts with the mode of the umask, and an ACL cannot set these two bits.
            mode |= status.mode() & SET_GROUP_ID | if self.is_sticky { STICKY } else { 0 };
            set_mode(entry, mode)?;
            return unless_refused(acl.write(entry)).map(drop);
        }
        let is_private = acl.mask() | acl.others == 0;
        if is_private || unless_refused(acl.write(entry))? {
            return Ok(());
        }
        set_mode(entry, mode)
    }

    fn acl_for_writers(&self, file: Owner, access: NodeAccess) -> Acl {
        let needed = match access {
            NodeAccess::Reads => READ,
            NodeAccess::Appends => READ | WRITE,
            NodeAccess::Creates => READ | CREATE,
        };
        let grant = |permissions: u16| match permissions {
            _ if allows(permissions, CREATE) => needed,
            _ => 0,
        };
        let mut acl = self.access.clone();
        acl.drop_unmapped();
        // The directory's owner and group need entries of their own, unless the file has them too.
        acl.users.insert(self.owner.user, acl.owner);
        acl.users
            .retain(|user, _| ![ROOT, file.user].contains(user));
        if file.group != self.shown_group {
            if self.has_real_group() {
                *acl.groups.entry(self.owner.group).or_default() |= acl.owning_group;
            } else {
                // No entry can name an unmapped group, so its members count among the others.
                acl.others &= acl.owning_group;
            }
            acl.owning_group = acl.groups.remove(&file.group).unwrap_or(acl.others);
        }
        let named = acl.users.values_mut().chain(acl.groups.values_mut());
        for permissions in named.chain([&mut acl.owning_group, &mut acl.others]) {
            *permissions = grant(*permissions);
        }
        acl.owner = READ | WRITE | needed;
        // A node would create this directory itself, so the formatter's umask must not lock it out.
        if access != NodeAccess::Creates {
            acl.limit_group_class(self.inherited.mask());
            acl.others &= self.inherited.others;
        }
        if acl.group_class().all(|entry| entry == acl.others) {
            acl.users.clear();
            acl.groups.clear();
        }
        acl
    }
}

fn set_mode(entry: &File, mode: u32) -> io::Result<()> {
    match entry.set_permissions(Permissions::from_mode(mode)) {
        // A file system with fixed modes, such as SMB.
        Err(error) if Errno::from_io_error(&error).is_some_and(is_refusal) => Ok(()),
        changed => changed,
    }
}

/// Describes the directory that `path` has led to.
pub(crate) fn volume(directory: &Dir, path: &str) -> Option<Volume> {
    let permissions = DirectoryPermissions::read(directory).ok()?;
    let process_user = geteuid().as_raw();
    let mut writers = users_besides_owner(&permissions.access, CREATE);
    if allows(permissions.access.owner, CREATE) {
        writers = writers.union(Users::of(permissions.owner.user));
    }
    // The system knows of permissions that neither a mode nor a POSIX ACL shows.
    if access_to(directory, None).is_some_and(|access| access.may_write) {
        writers = writers.union(Users::of(process_user));
    }
    let foreign_link_owner = match process_user {
        ROOT => foreign_link_owner(path, permissions.owner.user),
        _ => None,
    };
    let owner = permissions.volume_owner();
    // A squashed root can create entries in root's directory only if everybody can.
    let may_squash_root = process_user == ROOT
        && owner.is_none()
        && writers == Users::Everybody
        && unnamed_file(directory).is_none();
    Some(Volume {
        owner,
        writers,
        new_directory_writers: users_besides_owner(&permissions.inherited, CREATE),
        new_file_readers: users_besides_owner(&permissions.inherited, READ),
        owner_writes_new_directories: allows(permissions.inherited.owner, CREATE),
        overflow_owner: Some(permissions.shown_user).filter(|user| *user != permissions.owner.user),
        process_user,
        may_create: room(directory).is_ok(),
        may_squash_root,
        foreign_link_owner,
    })
}

/// Creates a file without a name, on which root can try an owner without changing the directory.
/// Returns `None` if the file system has no such files, as NFS and SMB do not.
#[cfg(target_os = "linux")]
pub(crate) fn unnamed_file(directory: &Dir) -> Option<OwnedFd> {
    use rustix::fs::{Mode, OFlags, openat};

    let flags = OFlags::TMPFILE | OFlags::WRONLY | OFlags::CLOEXEC;
    openat(directory, ".", flags, Mode::empty()).ok()
}

#[cfg(not(target_os = "linux"))]
pub(crate) const fn unnamed_file(_: &Dir) -> Option<OwnedFd> {
    None
}

/// Finds a user who owns a symbolic link on `path`, but not the directory at its end. A link into
/// the user's own directory lets root write nothing that this user could not write.
fn foreign_link_owner(path: &str, directory_owner: u32) -> Option<u32> {
    let mut link_owners = PathOwners::of(path).link_owners.into_iter();
    link_owners.find(|user| *user != directory_owner)
}

fn users_besides_owner(acl: &Acl, needed: u16) -> Users {
    if allows(acl.others, needed) {
        return Users::Everybody;
    }
    let mut groups = acl.groups.values().chain([&acl.owning_group]);
    if groups.any(|permissions| allows(*permissions, needed)) {
        return Users::Several;
    }
    let users = acl.users.iter();
    users
        .filter(|(_, permissions)| allows(**permissions, needed))
        .fold(Users::Root, |all, (user, _)| all.union(Users::of(*user)))
}

const fn allows(permissions: u16, needed: u16) -> bool {
    permissions & needed == needed
}

/// Returns whether the system does not allow a change of owner or permissions, as opposed to
/// failing at it. `EINVAL` stands for an id that a user namespace or an NFS server cannot map.
pub(crate) fn is_refusal(errno: Errno) -> bool {
    let refusals = [
        Errno::PERM,
        Errno::ACCESS,
        Errno::INVAL,
        Errno::NOTSUP,
        Errno::OPNOTSUPP,
        Errno::NOSYS,
    ];
    refusals.contains(&errno)
}

/// Returns whether a change of owner or permissions was made, or false if it was refused.
pub(crate) fn unless_refused(result: Result<(), Errno>) -> io::Result<bool> {
    match result {
        Ok(()) => Ok(true),
        Err(errno) if is_refusal(errno) => Ok(false),
        Err(errno) => Err(errno.into()),
    }
}
