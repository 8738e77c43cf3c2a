//! POSIX access control lists, and the extended attributes in which Linux stores them.

use std::collections::BTreeMap;
use std::mem;

use cap_std::fs::File;
use rustix::io::Errno;

pub(super) const READ: u16 = 4;
pub(super) const WRITE: u16 = 2;
pub(super) const ENTER: u16 = 1;
const ALL: u16 = READ | WRITE | ENTER;

pub(super) const ACCESS_ATTRIBUTE: &str = "system.posix_acl_access";
pub(super) const DEFAULT_ATTRIBUTE: &str = "system.posix_acl_default";

/// The layout is that of `linux/posix_acl_xattr.h`: a version, then entries that are sorted by tag
/// and id. An entry has a tag, its permissions and an id, all little-endian.
const VERSION: [u8; 4] = 2_u32.to_le_bytes();
const OWNER_TAG: u16 = 0x01;
const USER_TAG: u16 = 0x02;
const OWNING_GROUP_TAG: u16 = 0x04;
const GROUP_TAG: u16 = 0x08;
const MASK_TAG: u16 = 0x10;
const OTHERS_TAG: u16 = 0x20;
const NO_ID: u32 = u32::MAX;

/// The effective permissions on an entry. A mode is a list without named users and groups.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Acl {
    pub(super) owner: u16,
    pub(super) users: BTreeMap<u32, u16>,
    pub(super) owning_group: u16,
    pub(super) groups: BTreeMap<u32, u16>,
    pub(super) others: u16,
    /// The permissions of the named users and groups that a user namespace does not map. It shows no id
    /// for them, and the system refuses a list that has such an entry.
    unmapped_users: Vec<u16>,
    unmapped_groups: Vec<u16>,
}

impl Acl {
    pub(super) fn from_mode(mode: u32) -> Self {
        let class = |shift: u32| u16::try_from((mode >> shift) & 0o7).unwrap_or_default();
        Self {
            owner: class(6),
            owning_group: class(3),
            others: class(0),
            ..Self::default()
        }
    }

    /// Reads one of the two attributes. Returns `None` if the entry has no such list.
    ///
    /// # Errors
    /// The file system has no POSIX ACLs, or the list cannot be read.
    pub(super) fn read(entry: &File, attribute: &str) -> Result<Option<Self>, Errno> {
        match attributes::get(entry, attribute)? {
            Some(bytes) => Self::decode(&bytes).map(Some).ok_or(Errno::INVAL),
            None => Ok(None),
        }
    }

    /// Replaces the access list and the mode of an entry.
    pub(super) fn write(&self, entry: &File) -> Result<(), Errno> {
        attributes::set(entry, ACCESS_ATTRIBUTE, &self.encode())
    }

    /// Lists the permissions of the named users and of all groups, which a mask limits.
    pub(super) fn group_class(&self) -> impl Iterator<Item = u16> {
        let named = self.users.values().chain(self.groups.values());
        named.copied().chain([self.owning_group])
    }

    pub(super) fn limit_group_class(&mut self, mask: u16) {
        let named = self.users.values_mut().chain(self.groups.values_mut());
        for permissions in named.chain([&mut self.owning_group]) {
            *permissions &= mask;
        }
    }

    /// Drops the unmapped entries. Their users then get the permissions of a group or of the others, so
    /// those must not exceed a dropped entry.
    pub(super) fn drop_unmapped(&mut self) {
        let common = |entries: Vec<u16>| entries.into_iter().fold(ALL, |all, entry| all & entry);
        let of_users = common(mem::take(&mut self.unmapped_users));
        self.others &= of_users & common(mem::take(&mut self.unmapped_groups));
        for permissions in self.groups.values_mut().chain([&mut self.owning_group]) {
            *permissions &= of_users;
        }
    }

    /// Returns what any named user or any group may do.
    pub(super) fn mask(&self) -> u16 {
        self.group_class().fold(0, |mask, entry| mask | entry)
    }

    /// Returns the widest mode that gives nobody more than this list does.
    pub(super) fn narrower_mode(&self) -> u16 {
        let common = |all: u16, entry: &u16| all & entry;
        let owning_group = self.users.values().fold(self.owning_group, common);
        let named = self.users.values().chain(self.groups.values());
        let others = named.fold(self.others, common);
        self.owner << 6 | owning_group << 3 | others
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (entries, []) = bytes.strip_prefix(&VERSION)?.as_chunks::<8>() else {
            return None;
        };
        let mut acl = Self::default();
        let mut mask = ALL;
        for [tag_low, tag_high, permissions, _, id @ ..] in entries {
            let permissions = u16::from(*permissions) & ALL;
            let id = u32::from_le_bytes(*id);
            match u16::from_le_bytes([*tag_low, *tag_high]) {
                OWNER_TAG => acl.owner = permissions,
                USER_TAG if id == NO_ID => acl.unmapped_users.push(permissions),
                GROUP_TAG if id == NO_ID => acl.unmapped_groups.push(permissions),
                USER_TAG => *acl.users.entry(id).or_default() |= permissions,
                OWNING_GROUP_TAG => acl.owning_group = permissions,
                GROUP_TAG => *acl.groups.entry(id).or_default() |= permissions,
                MASK_TAG => mask = permissions,
                OTHERS_TAG => acl.others = permissions,
                _ => return None,
            }
        }
        acl.limit_group_class(mask);
        Some(acl)
    }

    fn encode(&self) -> Vec<u8> {
        let mut bytes = VERSION.to_vec();
        let mut add = |tag: u16, permissions: u16, id: u32| {
            bytes.extend(tag.to_le_bytes());
            bytes.extend(permissions.to_le_bytes());
            bytes.extend(id.to_le_bytes());
        };
        add(OWNER_TAG, self.owner, NO_ID);
        for (id, permissions) in &self.users {
            add(USER_TAG, *permissions, *id);
        }
        add(OWNING_GROUP_TAG, self.owning_group, NO_ID);
        for (id, permissions) in &self.groups {
            add(GROUP_TAG, *permissions, *id);
        }
        if !self.users.is_empty() || !self.groups.is_empty() {
            // With an empty mask, Linux would skip the entries that deny access.
            add(MASK_TAG, self.mask() | READ, NO_ID);
        }
        add(OTHERS_TAG, self.others, NO_ID);
        bytes
    }
}

#[cfg(target_os = "linux")]
mod attributes {
    use rustix::buffer::spare_capacity;
    use rustix::fs::{XattrFlags, fgetxattr, fsetxattr};

    use super::{Errno, File};

    /// Linux's limit on the size of an attribute.
    const MAX_BYTES: usize = 1 << 16;

    pub(super) fn get(entry: &File, name: &str) -> Result<Option<Vec<u8>>, Errno> {
        // Most entries have no list, and need no buffer.
        if fgetxattr(entry, name, &mut [0_u8; 0]) == Err(Errno::NODATA) {
            return Ok(None);
        }
        let mut value = Vec::with_capacity(MAX_BYTES);
        fgetxattr(entry, name, spare_capacity(&mut value))?;
        Ok(Some(value))
    }

    pub(super) fn set(entry: &File, name: &str, value: &[u8]) -> Result<(), Errno> {
        fsetxattr(entry, name, value, XattrFlags::empty())
    }
}

#[cfg(not(target_os = "linux"))]
mod attributes {
    use super::{Errno, File};

    pub(super) const fn get(_: &File, _: &str) -> Result<Option<Vec<u8>>, Errno> {
        Err(Errno::NOTSUP)
    }

    pub(super) const fn set(_: &File, _: &str, _: &[u8]) -> Result<(), Errno> {
        Err(Errno::NOTSUP)
    }
}
