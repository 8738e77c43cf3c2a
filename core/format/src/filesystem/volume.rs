//! Describes who can use a volume, and who can use what this process creates in it (INV-16).
//!
//! A program cannot know the node's user, or the groups of any user. So it only tells apart the
//! cases that no group membership can change.

use alloc::string::{String, ToString as _};

use derive_more::Display;

const ROOT: u32 = 0;

/// The users who have a permission. Root always has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
pub enum Users {
    /// Nobody else.
    #[display("root")]
    Root,
    /// One other user.
    #[display("user {_0}")]
    One(u32),
    /// Several users or a group, which may include any given user.
    #[display("several users")]
    Several,
    /// Every user.
    #[display("everybody")]
    Everybody,
}

impl Users {
    /// Returns the set of this one user. Root does not count.
    pub const fn of(user: u32) -> Self {
        match user {
            ROOT => Self::Root,
            _ => Self::One(user),
        }
    }

    /// Returns the users who may be in both sets.
    #[must_use]
    pub fn intersection(self, other: Self) -> Self {
        match (self, other) {
            _ if self == other => self,
            (Self::Root | Self::One(_), Self::Root | Self::One(_)) => Self::Root,
            (Self::Root | Self::One(_), _) | (_, Self::Everybody) => self,
            (Self::Several | Self::Everybody, _) => other,
        }
    }

    /// Returns the users who are in either set.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        match (self, other) {
            _ if self == other => self,
            (Self::Root, users) | (users, Self::Root) => users,
            (Self::Everybody, _) | (_, Self::Everybody) => Self::Everybody,
            (Self::One(_) | Self::Several, Self::One(_) | Self::Several) => Self::Several,
        }
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        match text {
            "root" => Some(Self::Root),
            "several users" => Some(Self::Several),
            "everybody" => Some(Self::Everybody),
            _ => text.strip_prefix("user ")?.parse().ok().map(Self::One),
        }
    }
}

/// The user or the group that a directory was set up for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display)]
pub enum VolumeOwner {
    /// A user id.
    #[display("user {_0}")]
    User(u32),
    /// A group id.
    #[display("group {_0}")]
    Group(u32),
}

impl VolumeOwner {
    fn parse(text: &str) -> Option<Self> {
        match text.split_once(' ')? {
            ("user", id) => id.parse().ok().map(Self::User),
            ("group", id) => id.parse().ok().map(Self::Group),
            _ => None,
        }
    }
}

/// The permissions of a log directory, or of its nearest existing ancestor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Volume {
    /// The directory's owner, or else a user or a group that may write it. Never root or its group.
    pub owner: Option<VolumeOwner>,
    /// Who may create entries here.
    pub writers: Users,
    /// Who may write a new directory besides its owner, given the umask or the default ACL.
    pub new_directory_writers: Users,
    /// Who may read a new file without credentials besides its owner.
    pub new_file_readers: Users,
    /// True if the owner of a new directory may write it. A umask such as 177 forbids that.
    pub owner_writes_new_directories: bool,
    /// The user id that a user namespace shows for the directory, if that id counts as root.
    pub overflow_owner: Option<u32>,
    /// The effective user of this process.
    pub process_user: u32,
    /// True if this process may create entries here.
    pub may_create: bool,
    /// True if root's new entries may belong to another user, which only a real entry shows.
    pub may_squash_root: bool,
    /// A user who owns a symbolic link on the path, but not this directory. Only set for root.
    pub foreign_link_owner: Option<u32>,
}

impl Volume {
    /// Encodes the volume for the sandbox's guest, which sees no permissions.
    pub fn encode(&self) -> String {
        let fields = [
            self.owner.map(|owner| owner.to_string()),
            Some(self.writers.to_string()),
            Some(self.new_directory_writers.to_string()),
            Some(self.new_file_readers.to_string()),
            Some(self.owner_writes_new_directories.to_string()),
            self.overflow_owner.map(|user| user.to_string()),
            Some(self.process_user.to_string()),
            Some(self.may_create.to_string()),
            Some(self.may_squash_root.to_string()),
            self.foreign_link_owner.map(|user| user.to_string()),
        ];
        fields.map(Option::unwrap_or_default).join(",")
    }

    /// Parses the result of [`Self::encode`].
    pub fn decode(text: &str) -> Option<Self> {
        let mut fields = text.split(',');
        Some(Self {
            owner: VolumeOwner::parse(fields.next()?),
            writers: Users::parse(fields.next()?)?,
            new_directory_writers: Users::parse(fields.next()?)?,
            new_file_readers: Users::parse(fields.next()?)?,
            owner_writes_new_directories: fields.next()?.parse().ok()?,
            overflow_owner: fields.next()?.parse().ok(),
            process_user: fields.next()?.parse().ok()?,
            may_create: fields.next()?.parse().ok()?,
            may_squash_root: fields.next()?.parse().ok()?,
            foreign_link_owner: fields.next()?.parse().ok(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::Users::{Everybody, One, Root, Several};
    use super::*;

    #[test]
    fn only_two_single_users_exclude_each_other() {
        for (first, second, both, either) in [
            (Root, Everybody, Root, Everybody),
            (Root, Several, Root, Several),
            (Root, One(1), Root, One(1)),
            (One(1), One(1), One(1), One(1)),
            (One(1), One(2), Root, Several),
            (One(1), Several, One(1), Several),
            (One(1), Everybody, One(1), Everybody),
            (Several, Everybody, Several, Everybody),
        ] {
            for (left, right) in [(first, second), (second, first)] {
                assert_eq!(left.intersection(right), both, "{left} and {right}");
                assert_eq!(left.union(right), either, "{left} or {right}");
            }
        }
    }

    #[test]
    fn the_guest_decodes_what_the_host_encodes() {
        let owners = [
            None,
            Some(VolumeOwner::User(7)),
            Some(VolumeOwner::Group(8)),
        ];
        for owner in owners {
            for writers in [Root, One(u32::MAX), Several, Everybody] {
                let volume = Volume {
                    owner,
                    writers,
                    new_directory_writers: Root,
                    new_file_readers: Everybody,
                    owner_writes_new_directories: owner.is_some(),
                    overflow_owner: owner.and(Some(65534)),
                    process_user: 9,
                    may_create: owner.is_none(),
                    may_squash_root: writers == Everybody,
                    foreign_link_owner: owner.and(Some(10)),
                };
                assert_eq!(Volume::decode(&volume.encode()), Some(volume));
            }
        }
    }
}
