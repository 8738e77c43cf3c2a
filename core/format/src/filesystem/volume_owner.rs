//! Detects a format that runs as the wrong user, so that the volume's owner could not write the new
//! files.

use derive_more::Display;

use super::Owner;

const ROOT: u32 = 0;

/// The mode bit of a directory that all users share, such as `/tmp`.
const STICKY: u32 = 0o1000;

const GROUP_MAY_WRITE: u32 = 0o020;

/// The user or the group that a directory was set up for.
#[doc(hidden)]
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
    /// Returns the owner of a directory, if that owner could not write the files of `process_user`.
    /// A format creates files that only their own user and root may write.
    pub fn other_than(process_user: u32, owner: Owner, mode: u32) -> Option<Self> {
        // Any user of a shared directory may be the node's. Root is only provisioning it.
        if mode & STICKY != 0 && process_user != ROOT {
            return None;
        }
        if owner.user != ROOT {
            return (owner.user != process_user).then_some(Self::User(owner.user));
        }
        // A non-root user who can write here is in the group, and may be the node's own user.
        let is_for_group = owner.group != ROOT && mode & GROUP_MAY_WRITE != 0;
        (is_for_group && process_user == ROOT).then_some(Self::Group(owner.group))
    }

    /// Parses the `Display` form, in which the sandbox's host passes an owner to its guest.
    pub fn parse(text: &str) -> Option<Self> {
        match text.split_once(' ')? {
            ("user", id) => id.parse().ok().map(Self::User),
            ("group", id) => id.parse().ok().map(Self::Group),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::VolumeOwner::{Group, User};
    use super::*;

    #[test]
    fn names_only_an_owner_who_could_not_write() {
        for (process_user, user, group, mode, expected) in [
            (0, 1000, 1000, 0o755, Some(User(1000))),
            (65532, 1000, 1000, 0o775, Some(User(1000))),
            (0, 0, 1000, 0o2775, Some(Group(1000))),
            (1000, 0, 1000, 0o2775, None),
            (1000, 1000, 0, 0o700, None),
            (1000, 0, 0, 0o777, None),
            (0, 0, 1000, 0o755, None),
            (0, 0, 1000, 0o770, Some(Group(1000))),
            (0, 0, 0, 0o1777, None),
            (0, 1000, 1000, 0o1775, Some(User(1000))),
            (1000, 65534, 65534, 0o1777, None),
        ] {
            let found = VolumeOwner::other_than(process_user, Owner::new(user, group), mode);
            assert_eq!(found, expected, "{process_user} in {user}:{group} {mode:o}");
        }
    }
}
