//! The permissions of an entry.

use super::{Directory, Owner};

/// What the user of this process may do with an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Access {
    /// True if the user may read it.
    pub may_read: bool,
    /// True if its permissions let the user write it, even if the file system is read-only.
    pub may_write: bool,
    /// The id of the user, if the platform shows it.
    pub user: Option<u32>,
    /// The id of its owner, if the user is root: root's own access says nothing about a node's.
    pub owner: Option<u32>,
    /// Its group and its mode, if the user is root.
    permissions: Option<Permissions>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Permissions {
    group: u32,
    mode: u32,
    is_directory: bool,
}

/// The user for whom root judges a node.
#[doc(hidden)]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeUser {
    pub owner: Owner,
    /// The group of the log directory, as Kubernetes' `fsGroup` sets it. The user is taken to be in it.
    further_group: u32,
}

impl NodeUser {
    /// Returns the owner of an entry, or of the directory, unless that is root or is not shown.
    pub fn of(directory: &dyn Directory, name: Option<&str>) -> Option<Self> {
        let entry = directory.access(name)?;
        let user = entry.owner.filter(|user| *user != 0)?;
        Some(Self {
            owner: Owner::new(user, entry.permissions?.group),
            further_group: directory.access(None)?.permissions?.group,
        })
    }
}

impl Access {
    /// Creates the access of root to an entry.
    #[doc(hidden)]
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

    /// Returns what the mode grants that user, if root judges for one. It does not see an ACL.
    #[doc(hidden)]
    #[must_use]
    pub fn of(self, user: Option<NodeUser>) -> Self {
        let Some((user, entry)) = user.zip(self.permissions) else {
            return self;
        };
        let rights = if self.owner == Some(user.owner.user) {
            entry.mode >> 6
        } else if [user.owner.group, user.further_group].contains(&entry.group) {
            entry.mode >> 3
        } else {
            entry.mode
        };
        let may_enter = !entry.is_directory || rights & 1 != 0;
        Self {
            may_read: may_enter && rights & 4 != 0,
            may_write: may_enter && rights & 2 != 0,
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
