//! Carries out a plan: the record, the copies, the changes, and the record's last name.
//!
//! Each step ends with one rename that replaces nothing, and is synced before the next begins. A step
//! that is done already is synced again, since a killed run may not have come to that.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::create::{self, Named};
use super::disks::Disks;
use super::folder::Folder;
use super::plan::Plan;
use super::progress::{is_copied, is_done};
use super::record::{Attempt, BEGUN, DONE, names};
use super::salvage_reader::Salvaged;
use super::{Machine, RepairError};
use crate::filesystem::{ErrorKind, FsError, Owner, ReadFile, join_all};
use crate::ids::{DirectoryId, NodeId};
use crate::json::encoded;
use crate::meta_properties::MetaProperties;
use crate::records::kafka::compression::GzipFile;
use crate::remedy::{Change, Edit, LogFile, Spot, Transfer};

/// A function that opens a file of a restored log by its name.
pub(crate) type OpenSource<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, FsError>;

pub(super) fn apply(
    plan: &Plan,
    disks: &mut Disks,
    source: Option<OpenSource<'_>>,
    machine: &mut Machine<'_>,
) -> Result<(), RepairError> {
    let (attempt, record) = (&plan.attempt, &plan.record);
    let mut run = Run {
        attempt,
        source,
        owner: disks.owner,
        prepared: BTreeSet::new(),
    };
    let (home, begun) = (disks.folder(record.home())?, &attempt.file(BEGUN));
    if home.kind_below(begun)?.is_none() {
        run.write(home, begun, encoded(record).as_bytes())?;
    }
    run.sync_folder(home)?;
    for spot in &record.work.copies {
        run.copy(disks.folder(spot.disk)?, spot)?;
    }
    for change in record.work.changes() {
        if matches!(change.edit, Edit::AddDirectory { .. }) {
            disks.create(change.spot.disk)?;
        }
        run.change(disks, change, machine)?;
    }
    let (home, done) = (disks.folder(record.home())?, &attempt.file(DONE));
    rename(home, begun, done)?;
    Ok(sync_parent(home, done)?)
}

struct Run<'a> {
    attempt: &'a Attempt,
    source: Option<OpenSource<'a>>,
    owner: Option<Owner>,
    /// The paths of the folders that this run has made durable.
    prepared: BTreeSet<String>,
}

impl Run<'_> {
    fn change(
        &mut self,
        disks: &Disks,
        change: &Change,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        let disk = disks.folder(change.spot.disk)?;
        let (attempt, entry) = (self.attempt, &names(&change.spot));
        let is_due = !is_done(disk, attempt, change)?;
        match &change.edit {
            Edit::Return {
                from,
                by: Transfer::Rename,
                ..
            } => {
                if is_due {
                    rename(disk, &names(from), entry)?;
                }
                sync_parent(disk, entry)?;
                return Ok(sync_former_parent(disk, &names(from))?);
            }
            Edit::Return { from, size, by } => {
                if is_due {
                    let source = disks.folder(from.disk)?;
                    self.publish(disk, entry, &|partial, owner| {
                        let mut file = source.open_below(&names(from))?;
                        if *by == Transfer::Unpack {
                            file = Box::new(GzipFile::new(file));
                        }
                        create::records(partial, file.as_mut(), *size, owner)
                    })?;
                }
                self.sync_folder(disk)?;
            }
            Edit::MoveAside | Edit::Replace => {
                let aside = &attempt.moved(change);
                self.prepare(disk, parents(aside))?;
                if is_due {
                    rename(disk, entry, aside)?;
                }
                sync_parent(disk, aside)?;
                return Ok(sync_former_parent(disk, entry)?);
            }
            Edit::Rename(name) if is_due => rename(disk, entry, &[name])?,
            Edit::Rename(_) => {}
            Edit::Write(_) | Edit::Salvage(_) | Edit::Restore(_) => {
                if is_due {
                    self.create(disk, change)?;
                }
                self.sync_folder(disk)?;
            }
            Edit::AddDirectory {
                node_id,
                cluster_id,
            } => {
                if is_due {
                    let marker = new_marker(*node_id, cluster_id, disk, machine)?;
                    disk.give(None, self.owner)?;
                    disk.sync_own_entry()?;
                    self.write(disk, entry, &marker)?;
                }
                self.sync_folder(disk)?;
            }
        }
        Ok(sync_parent(disk, entry)?)
    }

    fn create(&mut self, disk: &Folder, change: &Change) -> Result<(), RepairError> {
        let (entry, damaged) = (&names(&change.spot), &self.attempt.moved(change));
        Ok(match (&change.edit, self.source) {
            (Edit::Write(text), _) => self.write(disk, entry, text.as_bytes()),
            (Edit::Salvage(ranges), _) => self.publish(disk, entry, &|partial, owner| {
                let sound = &mut Salvaged::new(disk.open_below(damaged)?, ranges);
                create::records(partial, sound, change.edit.new_bytes(), owner)
            }),
            (Edit::Restore(log), Some(source)) => self.publish(disk, entry, &|partial, owner| {
                let folder = &create::folder(partial.folder, partial.name, owner)?;
                folder.make_private()?;
                for LogFile { name, size, .. } in &log.files {
                    create::records(Named { folder, name }, source(name)?.as_mut(), *size, owner)?;
                }
                folder.sync()
            }),
            _ => return Err(RepairError::Record(disk.path.clone())),
        }?)
    }

    /// A copy gets its name only when it is whole, so that one that has failed does not count.
    fn copy(&mut self, disk: &Folder, spot: &Spot) -> Result<(), FsError> {
        let attempt = self.attempt;
        let (entry, copied) = (&names(spot), &attempt.copied(spot));
        self.prepare(disk, parents(copied))?;
        if !is_copied(disk, attempt, spot)? {
            let name = entry.last().copied().unwrap_or_default();
            self.publish(disk, copied, &|to, owner| {
                disk.within(parents(entry), |folder| {
                    create::copy(Named { folder, name }, to, owner)
                })
            })?;
        }
        self.sync_folder(disk)?;
        sync_parent(disk, copied)
    }

    /// Syncs the folder of the repair, out of which something new has moved.
    fn sync_folder(&mut self, disk: &Folder) -> Result<(), FsError> {
        let folder = &self.attempt.folder();
        self.prepare(disk, folder)?;
        disk.within(folder, Folder::sync)
    }

    fn write(&mut self, disk: &Folder, to: &[&str], bytes: &[u8]) -> Result<(), FsError> {
        self.publish(disk, to, &|partial, owner| {
            create::file(partial.folder, partial.name, bytes, owner)
        })
    }

    /// Lets `make` create an entry in the folder of the repair, and moves it to its place.
    fn publish(&mut self, disk: &Folder, to: &[&str], make: Make<'_>) -> Result<(), FsError> {
        let attempt = self.attempt;
        self.prepare(disk, &attempt.folder())?;
        disk.within(&attempt.folder(), |folder| {
            let name = &create::partial_name(folder)?;
            make(Named { folder, name }, self.owner)?;
            folder.sync()?;
            rename(disk, &attempt.file(name), to)
        })
    }

    /// Creates the folders of a path, and makes them durable: what moves into one would be lost with it.
    fn prepare(&mut self, disk: &Folder, path: &[&str]) -> Result<(), FsError> {
        let Some((name, above)) = path.split_last() else {
            return Ok(());
        };
        if self.prepared.insert(join_all(&disk.path, path)) {
            self.prepare(disk, above)?;
            disk.within(above, |parent| create::folder(parent, name, self.owner))?;
        }
        Ok(())
    }
}

/// A function that creates an entry for an owner.
type Make<'a> = &'a dyn Fn(Named<'_>, Option<Owner>) -> Result<(), FsError>;

/// Every release writes the same file into a directory for partitions.
fn new_marker(
    node_id: i32,
    cluster_id: &str,
    disk: &Folder,
    machine: &mut Machine<'_>,
) -> Result<Vec<u8>, RepairError> {
    let node_id = NodeId::new(node_id).map_err(|_| RepairError::Record(disk.path.clone()))?;
    let directory_id = DirectoryId::generate(machine.entropy, &BTreeSet::new())?;
    let marker = MetaProperties::spelled(cluster_id, node_id, directory_id);
    Ok(marker.write_spelled(machine.now_ms.div_euclid(1000), cluster_id))
}

pub(super) fn rename(disk: &Folder, from: &[&str], to: &[&str]) -> Result<(), FsError> {
    let moved = disk.repairable()?.move_exclusively(from, to);
    moved.map_err(|fault| match fault.kind {
        ErrorKind::AlreadyExists => fault.at(join_all(&disk.path, to)),
        _ => fault.at(join_all(&disk.path, from)),
    })
}

fn parents<'a>(path: &'a [&'a str]) -> &'a [&'a str] {
    path.split_last().map_or(&[], |(_, parents)| parents)
}

fn sync_parent(disk: &Folder, entry: &[&str]) -> Result<(), FsError> {
    disk.within(parents(entry), Folder::sync)
}

/// An earlier run may have gone on, and moved that directory too. It has synced it before.
pub(super) fn sync_former_parent(disk: &Folder, entry: &[&str]) -> Result<(), FsError> {
    if disk.kind_below(parents(entry))?.is_none() {
        return Ok(());
    }
    sync_parent(disk, entry)
}
