//! Opens and locks the log directories of a node for the duration of a repair.
//!
//! Two locks are needed: the directory lock excludes other runs of this program, and `.lock`
//! excludes Kafka. Locking has two phases, because creating a missing `.lock` changes the disk,
//! which a refused repair must not do (INV-4).

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    EntryKind, ErrorKind, Fault, Filesystem, FsError, Holder, Identity, Operation, Owner, Readers,
    Room,
};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::BROKER_LOCK;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::blocker::Blocker;
use super::folder::Folder;
use super::{RepairError, create};
use crate::node::node_user;
use crate::remedy::Work;

/// The blocks that stay free for the small files of a start.
pub(super) const SPARE_BLOCKS: u64 = 256;

/// The given log directories, in their order.
pub(super) struct Disks {
    all: Vec<Disk>,
    /// The owner of the node's files, if root runs the repair for another user.
    pub(super) owner: Option<Owner>,
}

enum Disk {
    Open(OpenDisk),
    /// The directory does not exist. `missing` is its path below the nearest existing ancestor.
    Absent {
        ancestor: Folder,
        missing: Vec<String>,
    },
    /// The error is deferred until the directory is needed, so that other disks can still be
    /// repaired.
    Unusable(FsError),
}

struct OpenDisk {
    folder: Folder,
    holds_node_lock: bool,
    /// The I/O error that prevented locking. It only matters if the repair changes this directory.
    lock_error: Option<FsError>,
}

impl Disk {
    /// `seen` has the identities of the directories opened so far.
    fn open(
        filesystem: &dyn Filesystem,
        path: &str,
        seen: &mut BTreeSet<Identity>,
    ) -> Result<Self, RepairError> {
        let opened = match filesystem.open(path) {
            Ok(opened) => opened,
            Err(fault) => return Ok(Self::Unusable(fault.at(path))),
        };
        let identity = match opened.directory.identity() {
            Ok(identity) => identity,
            Err(fault) => return Ok(Self::Unusable(fault.at(path))),
        };
        if opened.directory.repairable().is_none() {
            return Err(RepairError::NoLocks);
        }
        if !opened.missing.is_empty() {
            return Ok(Self::Absent {
                ancestor: Folder {
                    handle: opened.directory,
                    path: opened.path,
                },
                missing: opened.missing,
            });
        }
        // If a directory is given twice, findings refer to its first path only.
        if !seen.insert(identity) {
            let busy = Fault::new(Operation::Lock, ErrorKind::Busy);
            return Ok(Self::Unusable(busy.at(path)));
        }
        Ok(Self::Open(OpenDisk::unlocked(Folder {
            handle: opened.directory,
            path: path.into(),
        })))
    }
}

impl OpenDisk {
    const fn unlocked(folder: Folder) -> Self {
        Self {
            folder,
            holds_node_lock: false,
            lock_error: None,
        }
    }

    /// Takes the lock of the formatter, and that of the node if its file exists.
    fn lock(&mut self) -> Result<(), RepairError> {
        let Folder { handle, path } = &self.folder;
        match handle.lock() {
            Ok(_) => {}
            Err(fault) if fault.kind == ErrorKind::Busy => {
                let path = path.clone();
                let holder = handle.locked_by();
                let holder = holder.unwrap_or(Holder::Unknown);
                return Err(RepairError::InUse { path, holder });
            }
            Err(fault) => return Err(fault.at(path).into()),
        }
        match self.folder.kind(BROKER_LOCK)? {
            // If `.lock` is a directory, Kafka cannot lock it, and does not start.
            None | Some(EntryKind::Directory) => Ok(()),
            Some(_) => self.take_node_lock(),
        }
    }

    fn take_node_lock(&mut self) -> Result<(), RepairError> {
        match self.folder.repairable()?.lock_file(BROKER_LOCK) {
            Ok(()) => self.holds_node_lock = true,
            Err(fault) if fault.kind == ErrorKind::Busy => return Err(running_error(&self.folder)),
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
            disks.all.push(Disk::open(filesystem, path, &mut seen)?);
        }
        disks.require_stopped()?;
        let handles: Vec<_> = disks
            .folders()
            .map(|folder| folder.handle.as_ref())
            .collect();
        disks.owner = node_user(&handles).map(|user| user.owner);
        Ok(disks)
    }

    /// Takes the owner from the nearest existing ancestor, if no log directory shows the node's
    /// user.
    pub(super) fn inherit_owner(&mut self) {
        if self.owner.is_none()
            && let Some(Disk::Absent { ancestor, .. }) = self.all.first()
        {
            self.owner = node_user(&[ancestor.handle.as_ref()]).map(|user| user.owner);
        }
    }

    pub(super) fn require_stopped(&self) -> Result<(), RepairError> {
        let is_locked = |folder: &&Folder| folder.handle.file_locked_by(BROKER_LOCK).is_some();
        match self.folders().find(is_locked) {
            Some(folder) => Err(running_error(folder)),
            None => Ok(()),
        }
    }

    /// Takes the locks that need no new file.
    pub(super) fn lock(&mut self) -> Result<(), RepairError> {
        for disk in &mut self.all {
            if let Disk::Open(disk) = disk {
                match disk.lock() {
                    Err(RepairError::File(error)) => disk.lock_error = Some(error),
                    locked => locked?,
                }
            }
        }
        Ok(())
    }

    /// Creates and takes the missing locks: in the directories that change, and in the metadata log
    /// directory, which is the only one that a controller locks. Returns whether any was missing.
    pub(super) fn take_missing_locks(
        &mut self,
        work: &Work,
        has_changed: &mut bool,
    ) -> Result<bool, RepairError> {
        let changed = affected_disks(work);
        let mut was_missing = false;
        for (index, disk) in self.all.iter_mut().enumerate() {
            let Disk::Open(disk) = disk else { continue };
            if index != 0 && !changed.contains(&index) {
                continue;
            }
            let folder = &disk.folder;
            // An unformatted directory needs no lock, because no node starts on it. A `.lock` file
            // would also make it look used.
            if folder.kind(BROKER_LOCK)?.is_none() && folder.kind(FILE_NAME)?.is_some() {
                was_missing = true;
                *has_changed = true;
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
                    folder.set_owner(Some(BROKER_LOCK), self.owner)?;
                }
                folder.share(BROKER_LOCK, Readers::Everybody)?;
                folder.sync()?;
            }
        }
        Ok(was_missing)
    }

    /// Checks that each locked file is still the `.lock` of its directory. A node that was shutting
    /// down may have removed it during the diagnosis.
    pub(super) fn confirm_locks(&mut self) -> Result<(), RepairError> {
        for disk in &mut self.all {
            match disk {
                Disk::Open(disk) if disk.holds_node_lock => disk.take_node_lock()?,
                Disk::Open(_) | Disk::Absent { .. } | Disk::Unusable(_) => {}
            }
        }
        Ok(())
    }

    /// Refuses work in a directory that is not locked, or may not be written.
    pub(super) fn require_writable(&self, work: &Work) -> Result<(), FsError> {
        for index in affected_disks(work) {
            let folder = match self.all.get(index) {
                Some(Disk::Absent { ancestor, .. }) => ancestor,
                Some(Disk::Open(OpenDisk {
                    lock_error: Some(error),
                    ..
                })) => return Err(error.clone()),
                _ => self.folder(index)?,
            };
            folder
                .handle
                .room()
                .map_err(|fault| fault.at(&folder.path))?;
        }
        Ok(())
    }

    /// Refuses new segments that would fill a disk, since a node stops on a full one.
    pub(super) fn require_free_space(&self, work: &Work) -> Result<(), RepairError> {
        for index in affected_disks(work) {
            let mut needed = 0_u64;
            for change in work
                .changes()
                .filter(|change| change.entry_path.disk == index)
            {
                if let size @ 1.. = change.edit.new_bytes() {
                    needed = needed.saturating_add(Room::blocks_of(size));
                }
            }
            if needed == 0 {
                continue;
            }
            let blocks = needed.saturating_add(SPARE_BLOCKS);
            self.require_room(index, Room { blocks, entries: 0 })?;
        }
        Ok(())
    }

    pub(super) fn require_room(&self, index: usize, needed: Room) -> Result<(), RepairError> {
        let folder = match self.all.get(index) {
            Some(Disk::Absent { ancestor, .. }) => ancestor,
            _ => self.folder(index)?,
        };
        let path = folder.path.clone();
        match folder.handle.room().map_err(|fault| fault.at(&path))? {
            Some(room) if room.blocks < needed.blocks => {
                let mebibytes = needed.blocks.div_ceil(Room::blocks_of(1 << 20));
                Err(RepairError::NoRoom { path, mebibytes })
            }
            Some(room) if room.entries < needed.entries => Err(RepairError::Blocked {
                path,
                blocker: Blocker::NoInodes,
            }),
            _ => Ok(()),
        }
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

    pub(super) fn is_absent(&self, index: usize) -> bool {
        matches!(self.all.get(index), Some(Disk::Absent { .. }))
    }

    pub(super) fn folder(&self, index: usize) -> Result<&Folder, FsError> {
        let not_found = Fault::new(Operation::Open, ErrorKind::NotFound);
        match self.all.get(index) {
            Some(Disk::Open(disk)) => Ok(&disk.folder),
            Some(Disk::Unusable(error)) => Err(error.clone()),
            Some(Disk::Absent { ancestor, missing }) => {
                Err(not_found.at(join(&ancestor.path, &missing.join("/"))))
            }
            None => Err(not_found.at("")),
        }
    }

    /// Creates and locks a log directory, if it is absent.
    pub(super) fn create(&mut self, index: usize) -> Result<(), RepairError> {
        let Some(disk) = self.all.get_mut(index) else {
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
            innermost = Some(create::folder(
                parent,
                name,
                self.owner,
                Readers::Everybody,
            )?);
        }
        if let Some(folder) = innermost {
            let mut open = OpenDisk::unlocked(folder);
            open.lock()?;
            *disk = Disk::Open(open);
        }
        Ok(())
    }
}

/// Returns the indexes of the log directories that `work` writes to. The source of a copy is only
/// read, and the source of a rename is in the log directory of its destination.
pub(super) fn affected_disks(work: &Work) -> BTreeSet<usize> {
    work.changes()
        .map(|change| &change.entry_path)
        .chain(&work.copies)
        .map(|entry_path| entry_path.disk)
        .collect()
}

/// Tolerates an existing file, because a starting node may create it first.
fn create_lock_file(folder: &Folder, owner: Option<Owner>) -> Result<(), FsError> {
    match create::file(folder, BROKER_LOCK, &[], owner) {
        Err(error) if error.fault.kind == ErrorKind::AlreadyExists => Ok(()),
        created => created,
    }
}

fn running_error(folder: &Folder) -> RepairError {
    let holder = folder.handle.file_locked_by(BROKER_LOCK);
    RepairError::Running {
        path: join(&folder.path, BROKER_LOCK),
        holder: holder.unwrap_or(Holder::Unknown),
    }
}
