//! The log directories of a node, open and locked for the time of a repair.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::folder::Folder;
use super::{RepairError, create};
use crate::filesystem::{
    EntryKind, ErrorKind, Fault, Filesystem, FsError, Holder, Operation, Owner, Room, join,
};
use crate::layout::BROKER_LOCK;
use crate::meta_properties::FILE_NAME;
use crate::node::node_user;
use crate::remedy::Work;

/// The blocks that stay free for the small files of a start.
const SPARE_BLOCKS: u64 = 256;

/// The given log directories, in their order.
pub(super) struct Disks {
    all: Vec<Disk>,
    /// The owner of the node's files, if root runs the repair for another user.
    pub(super) owner: Option<Owner>,
}

enum Disk {
    Open(OpenDisk),
    /// It does not exist. `missing` leads to it from its nearest ancestor.
    Absent {
        ancestor: Folder,
        missing: Vec<String>,
    },
    /// A failed disk does not keep the others from being repaired.
    Unusable(FsError),
}

struct OpenDisk {
    folder: Folder,
    holds_node_lock: bool,
    /// Why it could not be locked, if the reason is no other process.
    obstacle: Option<FsError>,
}

impl OpenDisk {
    /// Takes the lock of the formatter, and that of the node if its file exists.
    fn lock(&mut self) -> Result<(), RepairError> {
        let Folder { handle, path } = &self.folder;
        match handle.lock() {
            Ok(_) => {}
            Err(fault) if fault.kind == ErrorKind::Busy => {
                let (path, holder) = (path.clone(), handle.locked_by());
                let holder = holder.unwrap_or(Holder::Unknown);
                return Err(RepairError::InUse { path, holder });
            }
            Err(fault) => return Err(fault.at(path).into()),
        }
        match self.folder.kind(BROKER_LOCK)? {
            // No node can lock a directory of this name, so none starts here.
            None | Some(EntryKind::Directory) => Ok(()),
            Some(_) => self.take_node_lock(),
        }
    }

    fn take_node_lock(&mut self) -> Result<(), RepairError> {
        match self.folder.repairable()?.lock_file(BROKER_LOCK) {
            Ok(()) => self.holds_node_lock = true,
            Err(fault) if fault.kind == ErrorKind::Busy => return Err(running(&self.folder)),
            Err(fault) => return Err(self.folder.at(BROKER_LOCK)(fault).into()),
        }
        Ok(())
    }
}

impl Disks {
    /// Opens the directories, and refuses a running node.
    pub(super) fn open(filesystem: &dyn Filesystem, paths: &[String]) -> Result<Self, RepairError> {
        let mut disks = Self {
            all: Vec::new(),
            owner: None,
        };
        let mut seen = BTreeSet::new();
        for path in paths {
            let opened = filesystem.open(path);
            let opened = opened.and_then(|opened| Ok((opened.directory.identity()?, opened)));
            disks.all.push(match opened {
                Err(fault) => Disk::Unusable(fault.at(path)),
                Ok((_, opened)) if opened.directory.repairable().is_none() => {
                    return Err(RepairError::NoLocks);
                }
                Ok((_, opened)) if !opened.missing.is_empty() => Disk::Absent {
                    ancestor: Folder {
                        handle: opened.directory,
                        path: opened.path,
                    },
                    missing: opened.missing,
                },
                // A finding names a directory by its first spelling.
                Ok((identity, _)) if !seen.insert(identity) => {
                    Disk::Unusable(Fault::new(Operation::Lock, ErrorKind::Busy).at(path))
                }
                Ok((_, opened)) => Disk::Open(OpenDisk {
                    folder: Folder {
                        handle: opened.directory,
                        path: path.clone(),
                    },
                    holds_node_lock: false,
                    obstacle: None,
                }),
            });
        }
        disks.require_stopped()?;
        let handles: Vec<_> = disks.folders().map(|it| it.handle.as_ref()).collect();
        disks.owner = node_user(&handles).map(|user| user.owner);
        Ok(disks)
    }

    /// Gives a node without any directory to the owner of the one above.
    pub(super) fn inherit_owner(&mut self) {
        if let (None, Some(Disk::Absent { ancestor, .. })) = (self.owner, self.all.first()) {
            self.owner = node_user(&[ancestor.handle.as_ref()]).map(|user| user.owner);
        }
    }

    pub(super) fn require_stopped(&self) -> Result<(), RepairError> {
        let is_locked = |folder: &&Folder| folder.handle.file_locked_by(BROKER_LOCK).is_some();
        match self.folders().find(is_locked) {
            Some(folder) => Err(running(folder)),
            None => Ok(()),
        }
    }

    /// Takes the locks that need no new file.
    pub(super) fn lock(&mut self) -> Result<(), RepairError> {
        for disk in &mut self.all {
            if let Disk::Open(disk) = disk {
                match disk.lock() {
                    Err(RepairError::File(error)) => disk.obstacle = Some(error),
                    locked => locked?,
                }
            }
        }
        Ok(())
    }

    /// Creates and takes the missing locks: in the directories that change, and in the metadata log
    /// directory, which is the only one that a controller locks. Returns whether any was missing.
    pub(super) fn lock_the_rest(
        &mut self,
        work: &Work,
        has_changed: &mut bool,
    ) -> Result<bool, RepairError> {
        let (changed, mut was_missing) = (numbers(work), false);
        for (number, disk) in self.all.iter_mut().enumerate() {
            let Disk::Open(disk) = disk else { continue };
            if number != 0 && !changed.contains(&number) {
                continue;
            }
            let folder = &disk.folder;
            // No node starts without `meta.properties`, and `.lock` would make it look like one's.
            if folder.kind(BROKER_LOCK)?.is_none() && folder.kind(FILE_NAME)?.is_some() {
                (was_missing, *has_changed) = (true, true);
                create_lock_file(folder, self.owner)?;
            }
            if !disk.holds_node_lock && folder.kind(BROKER_LOCK)? == Some(EntryKind::File) {
                was_missing = true;
                disk.take_node_lock()?;
            }
            // An interrupted run may have created the file, and neither handed it over nor synced it.
            let folder = &disk.folder;
            if disk.holds_node_lock {
                if (folder.owner(Some(BROKER_LOCK))?).is_some_and(|owner| owner.user == 0) {
                    folder.give(Some(BROKER_LOCK), self.owner)?;
                }
                folder.share(BROKER_LOCK)?;
                folder.sync()?;
            }
        }
        Ok(was_missing)
    }

    /// Checks that reading the node has not cost a lock: a process that closes a file loses its own.
    pub(super) fn confirm_locks(&mut self) -> Result<(), RepairError> {
        for disk in &mut self.all {
            match disk {
                Disk::Open(disk) if disk.holds_node_lock => disk.take_node_lock()?,
                _ => {}
            }
        }
        Ok(())
    }

    /// Refuses work in a directory that is not locked, or may not be written.
    pub(super) fn require_changeable(&self, work: &Work) -> Result<(), FsError> {
        for number in numbers(work) {
            let folder = match self.all.get(number) {
                Some(Disk::Absent { ancestor, .. }) => ancestor,
                Some(Disk::Open(OpenDisk {
                    obstacle: Some(error),
                    ..
                })) => return Err(error.clone()),
                _ => self.folder(number)?,
            };
            folder.handle.room().map_err(|it| it.at(&folder.path))?;
        }
        Ok(())
    }

    /// Refuses new segments that would fill a disk, since a node stops on a full one.
    pub(super) fn require_room(&self, work: &Work) -> Result<(), RepairError> {
        for number in numbers(work) {
            let mut needed = 0_u64;
            for change in work.changes().filter(|it| it.spot.disk == number) {
                if let size @ 1.. = change.edit.new_bytes() {
                    needed = needed.saturating_add(Room::blocks_of(size));
                }
            }
            if needed == 0 {
                continue;
            }
            let needed = needed.saturating_add(SPARE_BLOCKS);
            let folder = match self.all.get(number) {
                Some(Disk::Absent { ancestor, .. }) => ancestor,
                _ => self.folder(number)?,
            };
            let room = folder.handle.room().map_err(|it| it.at(&folder.path))?;
            if room.is_some_and(|room| room.blocks < needed) {
                let (path, mebibytes) = (
                    folder.path.clone(),
                    needed.div_ceil(Room::blocks_of(1 << 20)),
                );
                return Err(RepairError::NoRoom { path, mebibytes });
            }
        }
        Ok(())
    }

    pub(super) const fn count(&self) -> usize {
        self.all.len()
    }

    /// Lists the directories that exist, and could be opened.
    pub(super) fn folders(&self) -> impl Iterator<Item = &Folder> {
        self.all.iter().filter_map(|disk| match disk {
            Disk::Open(disk) => Some(&disk.folder),
            Disk::Absent { .. } | Disk::Unusable(_) => None,
        })
    }

    pub(super) fn is_absent(&self, number: usize) -> bool {
        matches!(self.all.get(number), Some(Disk::Absent { .. }))
    }

    pub(super) fn folder(&self, number: usize) -> Result<&Folder, FsError> {
        let not_found = Fault::new(Operation::Open, ErrorKind::NotFound);
        match self.all.get(number) {
            Some(Disk::Open(disk)) => Ok(&disk.folder),
            Some(Disk::Unusable(error)) => Err(error.clone()),
            Some(Disk::Absent { ancestor, missing }) => {
                Err(not_found.at(join(&ancestor.path, &missing.join("/"))))
            }
            None => Err(not_found.at("")),
        }
    }

    /// Creates and locks a log directory, if it is absent.
    pub(super) fn create(&mut self, number: usize) -> Result<(), RepairError> {
        let Some(disk) = self.all.get_mut(number) else {
            return Ok(());
        };
        let Disk::Absent { ancestor, missing } = disk else {
            return Ok(());
        };
        // An interrupted run may have created the ancestor.
        ancestor.sync_own_entry()?;
        let mut innermost: Option<Folder> = None;
        for name in missing {
            let parent = innermost.as_ref().unwrap_or(ancestor);
            innermost = Some(create::folder(parent, name, self.owner)?);
        }
        if let Some(folder) = innermost {
            let mut open = OpenDisk {
                folder,
                holds_node_lock: false,
                obstacle: None,
            };
            open.lock()?;
            *disk = Disk::Open(open);
        }
        Ok(())
    }
}

/// Lists the directories that some work changes.
fn numbers(work: &Work) -> BTreeSet<usize> {
    work.spots().map(|spot| spot.disk).collect()
}

/// A node that starts at this moment may create it first.
fn create_lock_file(folder: &Folder, owner: Option<Owner>) -> Result<(), FsError> {
    match create::file(folder, BROKER_LOCK, &[], owner) {
        Err(error) if error.fault.kind == ErrorKind::AlreadyExists => Ok(()),
        created => created,
    }
}

fn running(folder: &Folder) -> RepairError {
    let holder = folder.handle.file_locked_by(BROKER_LOCK);
    RepairError::Running {
        path: join(&folder.path, BROKER_LOCK),
        holder: holder.unwrap_or(Holder::Unknown),
    }
}
