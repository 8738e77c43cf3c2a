//! Describes who can use one entry of a log directory (INV-16).

use alloc::format;
use alloc::string::String;

use super::{Owner, Users};

/// The permissions of a file or a directory. A node *uses* a file if it reads the file, and a
/// directory if it creates entries there.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EntryPermissions {
    /// The user and the group of the entry.
    pub owner: Owner,
    /// True if the owner may use the entry.
    pub owner_may_use: bool,
    /// Who may use the entry besides its owner.
    pub other_users: Users,
}

impl EntryPermissions {
    /// Encodes the permissions for the sandbox's guest, which sees none.
    pub fn encode(&self) -> String {
        let Owner { user, group } = self.owner;
        format!("{user},{group},{},{}", self.owner_may_use, self.other_users)
    }

    /// Parses the result of [`Self::encode`].
    pub fn decode(text: &str) -> Option<Self> {
        let mut fields = text.split(',');
        let user = fields.next()?.parse().ok()?;
        let group = fields.next()?.parse().ok()?;
        Some(Self {
            owner: Owner::new(user, group),
            owner_may_use: fields.next()?.parse().ok()?,
            other_users: Users::parse(fields.next()?)?,
        })
    }
}

/// What the file system has done with a throwaway file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrialFile {
    /// The permissions that the file got.
    pub permissions: EntryPermissions,
    /// True if this process may not change the file's mode.
    pub refuses_mode_change: bool,
}

impl TrialFile {
    /// Encodes the result for the sandbox's guest.
    pub fn encode(&self) -> String {
        format!("{};{}", self.refuses_mode_change, self.permissions.encode())
    }

    /// Parses the result of [`Self::encode`].
    pub fn decode(text: &str) -> Option<Self> {
        let (refuses_mode_change, permissions) = text.split_once(';')?;
        Some(Self {
            permissions: EntryPermissions::decode(permissions)?,
            refuses_mode_change: refuses_mode_change.parse().ok()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guest_decodes_what_the_host_encodes() {
        for other_users in [Users::Root, Users::One(7), Users::Several, Users::Everybody] {
            let permissions = EntryPermissions {
                owner: Owner::new(1, u32::MAX),
                owner_may_use: other_users == Users::Several,
                other_users,
            };
            let decoded = EntryPermissions::decode(&permissions.encode());
            assert_eq!(decoded, Some(permissions));
            let trial = TrialFile {
                permissions,
                refuses_mode_change: other_users == Users::Root,
            };
            assert_eq!(TrialFile::decode(&trial.encode()), Some(trial));
        }
    }
}
