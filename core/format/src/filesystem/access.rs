//! Determines whether a node can read and write a file or a directory.
//!
//! An ordinary user's own access is checked. Root may access everything, so a process that runs as
//! root evaluates the mode bits for the user that the node presumably runs as.

use super::{Directory, Owner};

/// The access that the user of this process has to an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Access {
    /// True if the user may read the entry.
    pub may_read: bool,
    /// True if the permissions allow writing, even if the file system is mounted read-only.
    pub may_write: bool,
    /// The id of the user, if the platform shows it.
    pub user: Option<u32>,
    /// The user id of the entry's owner. Only set if this process runs as root.
    pub owner: Option<u32>,
    /// The entry's group and mode. Only set if this process runs as root.
    permissions: Option<Permissions>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Permissions {
    group: u32,
    mode: u32,
    is_directory: bool,
}

/// The user that a node presumably runs as, inferred from the owner of its files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeUser {
    /// The user and the group.
    pub owner: Owner,
    /// The log directory's group, as Kubernetes' `fsGroup` sets it. The user is assumed to be a
    /// member.
    supplementary_group: u32,
}

impl NodeUser {
    /// Infers the user from the owner of the entry `name`, or of the directory itself. Returns
    /// `None` if the owner is root or unknown.
    pub fn from_owner(directory: &dyn Directory, name: Option<&str>) -> Option<Self> {
        let entry = directory.access(name)?;
        let user = entry.owner.filter(|user| *user != 0)?;
        Some(Self {
            owner: Owner::new(user, entry.permissions?.group),
            supplementary_group: directory.access(None)?.permissions?.group,
        })
    }
}

impl Access {
    /// Creates the access of root to an entry.
    pub const fn of_root(owner: Owner, mode: u32, is_directory: bool) -> Self {
        Self {
            user: Some(0),
            owner: Some(owner.user),
            permissions: Some(Permissions {
                group: owner.group,
                mode,
                is_directory,
            }),
            ..Self::new(true, true)
        }
    }

    /// Converts root's access to the access that the mode bits grant `user`. POSIX ACLs are
    /// ignored. Returns `self` if there is no user, or if this process does not run as root.
    #[must_use]
    pub fn of(self, user: Option<NodeUser>) -> Self {
        let Some((user, entry)) = user.zip(self.permissions) else {
            return self;
        };
        let mode_bits = if self.owner == Some(user.owner.user) {
            entry.mode >> 6
        } else if [user.owner.group, user.supplementary_group].contains(&entry.group) {
            entry.mode >> 3
        } else {
            entry.mode
        };
        let may_enter = !entry.is_directory || mode_bits & 1 != 0;
        Self {
            may_read: may_enter && mode_bits & 4 != 0,
            may_write: may_enter && mode_bits & 2 != 0,
            ..self
        }
    }

    /// Creates the access of a user whose id is not known.
    pub const fn new(may_read: bool, may_write: bool) -> Self {
        Self {
            may_read,
            may_write,
            user: None,
            owner: None,
            permissions: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// POSIX applies the bits of only the first class that matches: owner, group, others.
    #[test]
    fn a_member_of_the_group_gets_the_bits_of_the_group() {
        let user = NodeUser {
            owner: Owner::new(1000, 1000),
            supplementary_group: 2000,
        };
        for (group, mode, may_write) in [
            (1000, 0o770, true),
            (2000, 0o770, true),
            (3000, 0o770, false),
            (2000, 0o707, false),
        ] {
            let access = Access::of_root(Owner::new(0, group), mode, true).of(Some(user));
            assert_eq!(access.may_write, may_write, "{group} {mode:o}");
        }
    }
}
