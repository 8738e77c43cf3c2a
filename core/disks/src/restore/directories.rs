//! Read-only access to the log directories of one node.
//!
//! A plan refers to directories by index, so `collect` and `apply` must order them alike: the
//! metadata log directory first, then the others as given. Directories may not overlap or contain
//! the kit, because Kafka refuses to start with an unknown folder in a log directory.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{EntryKind, FsError, Identity, Opened};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Depth, DirectoryFacts, mounts};
use krabka_format_formatter::internal::filesystem::{NodeUser, join};
use krabka_format_formatter::internal::layout::{
    BROKER_LOCK, HIGH_WATERMARKS, METADATA_PARTITION, QUORUM_STATE, ZERO_CHECKPOINT, is_aside,
    is_snapshot_or_segment,
};
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::meta_properties::MetaProperties;
use sha2::{Digest as _, Sha256};

use super::checksums::{checksum_file, to_hex};
use super::error::KitError;
use super::schema::DiskFingerprint;
use crate::node::names::is_auxiliary;
use crate::node::{NodeFiles, node_user};
use crate::repair::{Folder, PendingRestore};

pub(super) struct LogDirectory {
    pub(super) path: String,
    /// `None` if it does not exist.
    pub(super) folder: Option<Folder>,
    /// The content of `meta.properties`, if the file is readable.
    pub(super) meta_properties: Option<MetaProperties>,
}

/// The log directories of a node, starting with the metadata log directory.
pub(super) struct LogDirectories<'a> {
    pub(super) all: Vec<LogDirectory>,
    files: NodeFiles<'a>,
}

/// The position of a path in the file system. The path need not exist.
struct Location {
    /// The directory itself, or its nearest existing ancestor.
    nearest: Identity,
    above: Vec<Identity>,
    /// The components below `nearest` that do not exist.
    missing: Vec<String>,
}

impl Location {
    fn new(opened: &Opened) -> Result<Self, FsError> {
        Ok(Self {
            nearest: opened
                .directory
                .identity()
                .map_err(|fault| fault.at(&opened.path))?,
            above: opened.above.clone(),
            missing: opened.missing.clone(),
        })
    }

    fn is_within(&self, outer: &Self) -> bool {
        self.nearest == outer.nearest && self.missing.starts_with(&outer.missing)
            || outer.missing.is_empty() && self.above.contains(&outer.nearest)
    }
}

impl<'a> LogDirectories<'a> {
    pub(super) fn open(
        files: NodeFiles<'a>,
        paths: &[String],
        kit: &str,
    ) -> Result<Self, KitError> {
        let open = |path: &str| files.filesystem.open(path).map_err(|fault| fault.at(path));
        let kit_location = Location::new(&open(kit)?)?;
        let mut all = Vec::new();
        let mut locations = Vec::new();
        let mut has_metadata_dir = false;
        for path in paths {
            let opened = open(path)?;
            let location = Location::new(&opened)?;
            if kit_location.is_within(&location) {
                return Err(KitError::InLogDirectory(kit.into()));
            }
            if locations
                .iter()
                .any(|other| location.is_within(other) || other.is_within(&location))
            {
                return Err(KitError::Overlapping(path.clone()));
            }
            locations.push(location);
            let directory = LogDirectory::new(path, opened);
            let is_metadata_dir = !has_metadata_dir && directory.is_metadata_dir()?;
            has_metadata_dir |= is_metadata_dir;
            all.insert(if is_metadata_dir { 0 } else { all.len() }, directory);
        }
        Ok(Self { all, files })
    }

    pub(super) fn paths(&self) -> Vec<String> {
        self.all
            .iter()
            .map(|directory| directory.path.clone())
            .collect()
    }

    /// Refuses to format a directory whose declared volume is not mounted (INV-18).
    pub(super) fn require_mounted(&self) -> Result<(), KitError> {
        let new = self.all.iter().filter(|it| it.meta_properties.is_none());
        let paths: Vec<String> = new.map(|it| it.path.clone()).collect();
        let unmounted = self.files.filesystem.unmounted_volumes(&paths);
        match unmounted.iter().find(|volume| !volume.is_manual) {
            Some(volume) => Err(KitError::NotMounted(mounts::check(volume).into())),
            None => Ok(()),
        }
    }

    pub(super) fn metadata_dir(&self) -> Option<&Folder> {
        self.all.first()?.folder.as_ref()
    }

    fn folders(&self) -> impl Iterator<Item = &Folder> {
        self.all
            .iter()
            .filter_map(|directory| directory.folder.as_ref())
    }

    pub(super) fn pending(&self) -> Result<Option<PendingRestore>, KitError> {
        Ok(self
            .metadata_dir()
            .map(PendingRestore::find)
            .transpose()?
            .flatten())
    }

    /// Returns the owner of the node's files, if root runs this command for another user.
    fn node_user(&self) -> Option<NodeUser> {
        let handles: Vec<_> = self
            .folders()
            .map(|folder| folder.handle.as_ref())
            .collect();
        node_user(&handles)
    }

    /// Returns whether the files belong to another user than root, or such a user runs the command.
    pub(super) fn is_unprivileged(&self) -> bool {
        let user = self
            .folders()
            .find_map(|folder| folder.handle.access(None)?.user);
        self.node_user().is_some() || user.is_some_and(|user| user != 0)
    }

    /// Refuses directories that root can write, but Kafka's user could not use afterwards.
    /// `is_unprivileged` tells that Kafka is known not to run as root.
    pub(super) fn require_usable_by_kafka(&self, is_unprivileged: bool) -> Result<(), KitError> {
        let mut user = self.node_user();
        for LogDirectory {
            path,
            folder,
            meta_properties,
        } in &self.all
        {
            let nearest = self
                .files
                .filesystem
                .open(path)
                .map_err(|fault| fault.at(path))?;
            // The owner is only reported to root. Other users fail the check of write access.
            let Some(access) = nearest
                .directory
                .access(None)
                .filter(|access| access.owner.is_some())
            else {
                continue;
            };
            // A missing directory is created for the node's user, or for the owner of its parent.
            user = user.or_else(|| NodeUser::from_owner(nearest.directory.as_ref(), None));
            let is_usable = if user.is_none() {
                !is_unprivileged
            } else {
                // Kafka has used a formatted directory, perhaps through an ACL.
                folder.is_none() || meta_properties.is_some() || access.of(user).may_write
            };
            if !is_usable {
                return Err(KitError::WrongOwner(path.clone()));
            }
        }
        Ok(())
    }

    /// Refuses a first directory with partitions but no metadata log. The disks do not show whether
    /// the log is lost or in a directory that was left out, and Kafka dies on a second copy.
    pub(super) fn require_evident_metadata_dir(&self) -> Result<(), KitError> {
        let Some(folder) = self.metadata_dir() else {
            return Ok(());
        };
        let has_broker_data = folder.kind(HIGH_WATERMARKS)?.is_some()
            || folder.list()?.iter().any(|entry| {
                !is_aside(&entry.name) && PartitionName::parse_as_kafka(&entry.name).is_some()
            });
        if has_broker_data && folder.kind(METADATA_PARTITION)?.is_none() {
            return Err(KitError::MetadataDirLeftOut(folder.path.clone()));
        }
        Ok(())
    }

    pub(super) fn require_stopped(&self) -> Result<(), KitError> {
        let locked = self
            .folders()
            .find(|folder| folder.handle.file_locked_by(BROKER_LOCK).is_some());
        match locked {
            Some(folder) => Err(KitError::Running(folder.path.clone())),
            None => Ok(()),
        }
    }

    pub(super) fn require_node(&self, given: i32) -> Result<(), KitError> {
        for LogDirectory {
            path,
            meta_properties,
            ..
        } in &self.all
        {
            if let Some(found) = meta_properties
                .as_ref()
                .map(MetaProperties::node_id)
                .filter(|id| *id != given)
            {
                return Err(KitError::OtherNode {
                    path: path.clone(),
                    found,
                    given,
                });
            }
        }
        Ok(())
    }

    /// Returns each directory's id: `None` if unformatted, and zero if formatted without an id.
    pub(super) fn ids(&self) -> Vec<Option<Uuid>> {
        let id = |meta_properties: &MetaProperties| {
            meta_properties.directory_id().map_or(Uuid::ZERO, |id| id.0)
        };
        self.all
            .iter()
            .map(|directory| directory.meta_properties.as_ref().map(id))
            .collect()
    }

    /// Returns the path of an entry that may hold records.
    pub(super) fn first_data_entry(&self) -> Result<Option<String>, FsError> {
        self.all
            .iter()
            .find_map(|directory| directory.first_data_entry().transpose())
            .transpose()
    }

    /// Hashes `quorum-state` and the names and sizes of all segments and snapshots.
    pub(super) fn fingerprint(&self) -> Result<DiskFingerprint, FsError> {
        let mut digest = Sha256::new();
        for (index, directory) in self.all.iter().enumerate() {
            let Some((disk, meta_properties)) = directory
                .folder
                .as_ref()
                .zip(directory.meta_properties.as_ref())
            else {
                continue;
            };
            digest.update(format!("{index} {}\n", meta_properties.cluster_id_text()));
            for entry in disk.list()? {
                if is_aside(&entry.name) || PartitionName::parse_as_kafka(&entry.name).is_none() {
                    continue;
                }
                digest.update(&entry.name);
                let log = match entry.kind {
                    EntryKind::Directory => disk.enter(&entry.name)?,
                    EntryKind::SymbolicLink => self.open_symlink(join(&disk.path, &entry.name))?,
                    EntryKind::File | EntryKind::Other => continue,
                };
                self.hash_log(&log, &mut digest)?;
            }
        }
        Ok(DiskFingerprint {
            directories: self.ids(),
            digest: to_hex(digest),
        })
    }

    fn open_symlink(&self, path: String) -> Result<Folder, FsError> {
        let opened = self
            .files
            .filesystem
            .open(&path)
            .map_err(|fault| fault.at(&path))?;
        Ok(Folder {
            handle: opened.directory,
            path,
        })
    }

    fn hash_log(&self, log: &Folder, digest: &mut Sha256) -> Result<(), FsError> {
        for entry in log.list()? {
            let name = &entry.name;
            let opened = match entry.kind {
                _ if name != QUORUM_STATE && !is_snapshot_or_segment(name) => continue,
                EntryKind::File => log.handle.open_file(name),
                EntryKind::SymbolicLink => (self.files.open_linked)(&join(&log.path, name)),
                EntryKind::Directory | EntryKind::Other => continue,
            };
            let mut file = opened.map_err(log.at(name))?;
            digest.update(name);
            digest.update(file.size().to_be_bytes());
            if name == QUORUM_STATE {
                let checksum =
                    checksum_file(name, file.as_mut(), u64::MAX).map_err(log.at(name))?;
                digest.update(checksum.sha256);
            }
        }
        Ok(())
    }
}

impl LogDirectory {
    fn new(path: &str, opened: Opened) -> Self {
        let folder = opened.missing.is_empty().then(|| Folder {
            handle: opened.directory,
            path: path.into(),
        });
        let facts = folder
            .as_ref()
            .map(|folder| DirectoryFacts::observe(path, folder.handle.as_ref(), Depth::Names));
        let meta_properties = facts.and_then(|facts| facts.properties().cloned());
        Self {
            path: path.into(),
            folder,
            meta_properties,
        }
    }

    fn is_metadata_dir(&self) -> Result<bool, KitError> {
        let Some(folder) = &self.folder else {
            return Ok(false);
        };
        Ok(folder.kind(METADATA_PARTITION)?.is_some() || PendingRestore::find(folder)?.is_some())
    }

    /// Returns the path of the first entry that may hold records. Files created by formatting, or
    /// by a start that never reached a quorum, do not count.
    pub(super) fn first_data_entry(&self) -> Result<Option<String>, FsError> {
        let Some(folder) = &self.folder else {
            return Ok(None);
        };
        for entry in folder.list()? {
            let has_no_data = match entry.kind {
                EntryKind::Directory if entry.name == METADATA_PARTITION => {
                    has_no_records(&folder.enter(&entry.name)?)?
                }
                EntryKind::Directory => is_aside(&entry.name),
                EntryKind::File => is_auxiliary(&entry.name),
                EntryKind::SymbolicLink | EntryKind::Other => false,
            };
            if !has_no_data {
                return Ok(Some(join(&self.path, &entry.name)));
            }
        }
        Ok(None)
    }
}

fn has_no_records(log: &Folder) -> Result<bool, FsError> {
    for entry in log.list()? {
        let name = &entry.name;
        if name != ZERO_CHECKPOINT && !is_auxiliary(name) && log.size_below(&[name])? != Some(0) {
            return Ok(false);
        }
    }
    Ok(true)
}
