//! The log directories of one node, and whether it has run.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use sha2::{Digest as _, Sha256};

use super::checksums::{describe, hexadecimal};
use super::error::KitError;
use super::schema::Stamp;
use crate::filesystem::{EntryKind, FsError, Identity, Opened, join};
use crate::ids::Uuid;
use crate::layout::{
    BROKER_LOCK, METADATA_PARTITION, QUORUM_STATE, ZERO_CHECKPOINT, is_aside,
    is_snapshot_or_segment,
};
use crate::meta_properties::MetaProperties;
use crate::node::names::is_auxiliary;
use crate::node::{Depth, DirectoryFacts, Files};
use crate::partition_name::PartitionName;
use crate::repair::{Folder, Pending};

pub(super) struct LogDirectory {
    pub(super) path: String,
    /// `None` if it does not exist.
    pub(super) folder: Option<Folder>,
    pub(super) marker: Option<MetaProperties>,
}

/// The metadata log directory comes first.
pub(super) struct Directories<'a> {
    pub(super) all: Vec<LogDirectory>,
    files: Files<'a>,
}

/// Where a path leads, whether or not it exists.
struct Location {
    nearest: Identity,
    above: Vec<Identity>,
    missing: Vec<String>,
}

impl Location {
    fn of(opened: &Opened) -> Result<Self, FsError> {
        Ok(Self {
            nearest: opened
                .directory
                .identity()
                .map_err(|it| it.at(&opened.path))?,
            above: opened.above.clone(),
            missing: opened.missing.clone(),
        })
    }

    fn is_within(&self, outer: &Self) -> bool {
        self.nearest == outer.nearest && self.missing.starts_with(&outer.missing)
            || outer.missing.is_empty() && self.above.contains(&outer.nearest)
    }
}

impl<'a> Directories<'a> {
    pub(super) fn open(files: Files<'a>, paths: &[String], kit: &str) -> Result<Self, KitError> {
        let open = |path: &str| files.filesystem.open(path).map_err(|it| it.at(path));
        let of_kit = Location::of(&open(kit)?)?;
        let (mut all, mut locations) = (Vec::new(), Vec::new());
        let mut has_home = false;
        for path in paths {
            let opened = open(path)?;
            let location = Location::of(&opened)?;
            if of_kit.is_within(&location) {
                return Err(KitError::InLogDirectory(kit.into()));
            }
            if locations
                .iter()
                .any(|it| location.is_within(it) || it.is_within(&location))
            {
                return Err(KitError::Overlapping(path.clone()));
            }
            locations.push(location);
            let directory = LogDirectory::of(path, opened);
            let is_home = !has_home && directory.is_home()?;
            has_home |= is_home;
            all.insert(if is_home { 0 } else { all.len() }, directory);
        }
        Ok(Self { all, files })
    }

    pub(super) fn paths(&self) -> Vec<String> {
        self.all.iter().map(|it| it.path.clone()).collect()
    }

    pub(super) fn home(&self) -> Option<&Folder> {
        self.all.first()?.folder.as_ref()
    }

    fn folders(&self) -> impl Iterator<Item = &Folder> {
        self.all.iter().filter_map(|it| it.folder.as_ref())
    }

    pub(super) fn pending(&self) -> Result<Option<Pending>, KitError> {
        Ok(self.home().map(Pending::find).transpose()?.flatten())
    }

    pub(super) fn require_stopped(&self) -> Result<(), KitError> {
        let locked = self
            .folders()
            .find(|it| it.handle.file_locked_by(BROKER_LOCK).is_some());
        locked.map_or(Ok(()), |it| Err(KitError::Running(it.path.clone())))
    }

    pub(super) fn require_node(&self, given: i32) -> Result<(), KitError> {
        for LogDirectory { path, marker, .. } in &self.all {
            if let Some(found) = marker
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

    pub(super) fn ids(&self) -> Vec<Option<Uuid>> {
        let id = |marker: &MetaProperties| marker.directory_id().map_or(Uuid::ZERO, |id| id.0);
        self.all
            .iter()
            .map(|it| it.marker.as_ref().map(id))
            .collect()
    }

    /// Returns the path of an entry that may hold records.
    pub(super) fn content(&self) -> Result<Option<String>, FsError> {
        self.all
            .iter()
            .find_map(|it| it.content().transpose())
            .transpose()
    }

    /// Digests the election, and the names and sizes of all segments and snapshots.
    pub(super) fn stamp(&self) -> Result<Stamp, FsError> {
        let mut digest = Sha256::new();
        for (number, directory) in self.all.iter().enumerate() {
            let Some((disk, marker)) = directory.folder.as_ref().zip(directory.marker.as_ref())
            else {
                continue;
            };
            digest.update(format!("{number} {}\n", marker.cluster_id_text()));
            for entry in disk.list()? {
                if is_aside(&entry.name) || PartitionName::parse_as_kafka(&entry.name).is_none() {
                    continue;
                }
                digest.update(&entry.name);
                let log = match entry.kind {
                    EntryKind::Directory => disk.enter(&entry.name)?,
                    EntryKind::SymbolicLink => self.linked(join(&disk.path, &entry.name))?,
                    EntryKind::File | EntryKind::Other => continue,
                };
                self.add_log(&log, &mut digest)?;
            }
        }
        Ok(Stamp {
            directories: self.ids(),
            digest: hexadecimal(digest),
        })
    }

    fn linked(&self, path: String) -> Result<Folder, FsError> {
        let opened = self
            .files
            .filesystem
            .open(&path)
            .map_err(|it| it.at(&path))?;
        Ok(Folder {
            handle: opened.directory,
            path,
        })
    }

    fn add_log(&self, log: &Folder, digest: &mut Sha256) -> Result<(), FsError> {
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
                digest.update(
                    describe(name, file.as_mut(), u64::MAX)
                        .map_err(log.at(name))?
                        .sha256,
                );
            }
        }
        Ok(())
    }
}

impl LogDirectory {
    fn of(path: &str, opened: Opened) -> Self {
        let folder = opened.missing.is_empty().then(|| Folder {
            handle: opened.directory,
            path: path.into(),
        });
        let facts = folder
            .as_ref()
            .map(|it| DirectoryFacts::observe(path, it.handle.as_ref(), Depth::Names));
        let marker = facts.and_then(|facts| facts.properties().cloned());
        Self {
            path: path.into(),
            folder,
            marker,
        }
    }

    fn is_home(&self) -> Result<bool, KitError> {
        let Some(folder) = &self.folder else {
            return Ok(false);
        };
        Ok(folder.kind(METADATA_PARTITION)?.is_some() || Pending::find(folder)?.is_some())
    }

    /// Returns the path of an entry that neither a format nor a start without a quorum leaves.
    pub(super) fn content(&self) -> Result<Option<String>, FsError> {
        let Some(folder) = &self.folder else {
            return Ok(None);
        };
        for entry in folder.list()? {
            let is_bare = match entry.kind {
                EntryKind::Directory if entry.name == METADATA_PARTITION => {
                    has_no_records(&folder.enter(&entry.name)?)?
                }
                EntryKind::Directory => is_aside(&entry.name),
                EntryKind::File => is_auxiliary(&entry.name),
                EntryKind::SymbolicLink | EntryKind::Other => false,
            };
            if !is_bare {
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
