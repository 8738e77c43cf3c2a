//! The permissions of the entries that a run creates for one log directory (INV-16).
//!
//! Before the first write, they are predicted from the volume. Before publishing, they are read from
//! the staged entries, since a file system may refuse an owner or an ACL, or have fixed modes.

use alloc::vec::Vec;

use super::plan::PlannedDirectory;
use crate::filesystem::{
    Directory, EntryPermissions, Fault, FsError, Owner, Readers, Users, Volume, join,
};
use crate::layout::{DirectoryKind, Layout, METADATA_PARTITION};
use crate::meta_properties::{FILE_NAME, TEMPORARY_FILE_NAME};

/// The name by which a directory refers to itself.
const ITSELF: &str = ".";

/// The new entries of one log directory.
#[derive(Debug, Clone)]
pub(super) struct NewEntries {
    /// The owner of `meta.properties`.
    pub(super) owner: Owner,
    /// False for a prediction that the file system may overrule.
    pub(super) is_owner_certain: bool,
    /// `None` if the log directory existed before the run.
    pub(super) log_directory: Option<EntryPermissions>,
    pub(super) with_credentials: Vec<EntryPermissions>,
    /// `__cluster_metadata-0`, if it is created for only the writers of the log directory.
    pub(super) private_log: Option<EntryPermissions>,
    /// Any other `__cluster_metadata-0`, and the files without credentials.
    pub(super) others: Vec<EntryPermissions>,
    /// True if Kafka will write snapshots here, and this process may not change a new file's mode.
    pub(super) refuses_mode_change: bool,
}

impl NewEntries {
    /// Predicts the entries. `new_owner` is the owner that root gives to them.
    pub(super) fn predict(
        planned: &PlannedDirectory,
        volume: &Volume,
        new_owner: Option<Owner>,
        is_missing: bool,
    ) -> Self {
        // The group matters only if it is set for a new owner.
        let owner = new_owner.unwrap_or(Owner::new(volume.process_user, volume.process_user));
        let directory = EntryPermissions {
            owner,
            owner_may_use: volume.owner_writes_new_directories,
            other_users: volume.new_directory_writers,
        };
        let file = EntryPermissions {
            owner,
            owner_may_use: true,
            other_users: volume.new_file_readers,
        };
        let writers = if is_missing {
            volume.new_directory_writers
        } else {
            volume.writers
        };
        let with_credentials = EntryPermissions {
            other_users: credential_readers(writers, owner, volume),
            ..file
        };
        let mut readers = planned.files.iter().map(|file| file.readers);
        let has_credentials = readers.any(|readers| readers == Readers::Owner);
        let has_log_for = |readers| planned.metadata_log == Some(readers);
        let metadata_log = has_log_for(Readers::Everybody).then_some(directory);
        let private_log = EntryPermissions {
            owner,
            owner_may_use: true,
            other_users: besides_owner(writers, owner),
        };
        Self {
            owner,
            is_owner_certain: !volume.may_squash_root,
            log_directory: is_missing.then_some(directory),
            with_credentials: Vec::from_iter(has_credentials.then_some(with_credentials)),
            private_log: has_log_for(Readers::Owner).then_some(private_log),
            others: metadata_log.into_iter().chain([file]).collect(),
            refuses_mode_change: false,
        }
    }

    /// Describes a missing log directory by the real permissions of its first new ancestor.
    pub(super) const fn below(ancestor: EntryPermissions) -> Self {
        Self {
            owner: ancestor.owner,
            is_owner_certain: true,
            log_directory: Some(ancestor),
            with_credentials: Vec::new(),
            private_log: None,
            others: Vec::new(),
            refuses_mode_change: false,
        }
    }

    /// Reads the staged entries in `directory`. Returns `None` if the platform hides their
    /// permissions.
    pub(super) fn read(
        planned: &PlannedDirectory,
        directory: &dyn Directory,
        layout: Layout,
        is_missing: bool,
    ) -> Result<Option<Self>, FsError> {
        let error_at = |name: &str, fault: Fault| fault.at(join(&planned.path, name));
        let read = |name: &str| {
            let permissions = directory.permissions(name);
            permissions.map_err(|fault| error_at(name, fault))
        };
        let Some(meta_properties) = read(TEMPORARY_FILE_NAME)? else {
            return Ok(None);
        };
        // Kafka makes each snapshot of the metadata log read-only, and drops it if that fails.
        let has_snapshots = layout == Layout::Kafka && planned.kind != DirectoryKind::Data;
        let refuses_mode_change = has_snapshots
            && directory
                .refuses_mode_change(TEMPORARY_FILE_NAME)
                .map_err(|fault| error_at(TEMPORARY_FILE_NAME, fault))?;
        let mut entries = Self {
            owner: meta_properties.owner,
            is_owner_certain: true,
            log_directory: if is_missing { read(ITSELF)? } else { None },
            with_credentials: Vec::new(),
            private_log: None,
            others: Vec::from([meta_properties]),
            refuses_mode_change,
        };
        let mut metadata_log = None;
        if let Some(readers) = planned.metadata_log {
            match readers {
                Readers::Owner => entries.private_log = read(METADATA_PARTITION)?,
                Readers::Everybody => entries.others.extend(read(METADATA_PARTITION)?),
            }
            let opened = directory.open_directory(METADATA_PARTITION);
            metadata_log = Some(opened.map_err(|fault| error_at(METADATA_PARTITION, fault))?);
        }
        for file in planned.files.iter().filter(|file| file.name != FILE_NAME) {
            let permissions = match (file.name.split_once('/'), &metadata_log) {
                (Some((_, name)), Some(log)) => log
                    .permissions(name)
                    .map_err(|fault| error_at(&file.name, fault))?,
                _ => read(&file.name)?,
            };
            match file.readers {
                Readers::Owner => entries.with_credentials.extend(permissions),
                Readers::Everybody => entries.others.extend(permissions),
            }
        }
        Ok(Some(entries))
    }

    /// Lists the entries inside the log directory.
    pub(super) fn contents(&self) -> impl Iterator<Item = &EntryPermissions> {
        let private = self.with_credentials.iter().chain(&self.private_log);
        private.chain(&self.others)
    }

    /// Returns who can read any credentials besides their owner, or `None` if there are none.
    pub(super) fn credential_readers(&self) -> Option<Users> {
        let readers = self.with_credentials.iter().map(|file| file.other_users);
        readers.reduce(Users::union)
    }
}

/// Leaves the owner of an entry out of the users who may use it.
fn besides_owner(users: Users, owner: Owner) -> Users {
    let owner = Users::of(owner.user);
    if users.union(owner) == owner {
        Users::Root
    } else {
        users
    }
}

/// Predicts the most users who can read credentials besides their owner: the writers of the log
/// directory, as far as the umask or the default ACL allows.
fn credential_readers(writers: Users, owner: Owner, volume: &Volume) -> Users {
    if besides_owner(writers, owner) == Users::Root || volume.new_file_readers == Users::Root {
        return Users::Root;
    }
    match writers {
        Users::Everybody => volume.new_file_readers,
        Users::Root | Users::One(_) | Users::Several => writers,
    }
}
