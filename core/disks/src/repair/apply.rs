//! Executes a plan: writes the record, makes the copies, applies the changes, and marks the record
//! as done.
//!
//! Each step ends with one rename that never replaces an entry, and is synced before the next step
//! starts. After a crash, the completed steps are therefore a prefix of the plan. A completed step
//! is synced again on resume, because the crash may have come between its rename and its sync.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    EntryKind, ErrorKind, FsError, Owner, ReadFile, Readers,
};
use krabka_format_formatter::ids::{DirectoryId, NodeId};
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::filesystem::join_all;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::layout::ASIDE;
use krabka_format_formatter::internal::records::kafka::compression::GzipFile;
use krabka_format_formatter::meta_properties::MetaProperties;

use super::create::{self, FolderEntry};
use super::disks::Disks;
use super::folder::Folder;
use super::plan::Plan;
use super::progress::{is_copied, is_done};
use super::record::{Attempt, BEGUN, DONE, STAGED_COPY, components, parents};
use super::salvage_reader::SalvageReader;
use super::{Machine, RepairError};
use crate::remedy::{Change, Edit, EntryPath, LogFile};

/// A function that opens a file of a restored log by its name.
pub(crate) type OpenSource<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, FsError>;

pub(super) fn apply(
    plan: &Plan,
    disks: &mut Disks,
    source: Option<OpenSource<'_>>,
    machine: &mut Machine<'_>,
) -> Result<(), RepairError> {
    let attempt = &plan.attempt;
    let record = &plan.record;
    let mut executor = Executor {
        attempt,
        source,
        owner: disks.owner,
        durable_folders: BTreeSet::new(),
        displaced: (record.work.changes())
            .filter(|change| matches!(change.edit, Edit::MoveAside | Edit::Replace))
            .map(|change| ((change.entry_path.disk, &*change.entry_path.entry), change))
            .collect(),
    };
    let record_dir = disks.folder(record.disk_index())?;
    let begun = &attempt.file(BEGUN);
    if record_dir.kind_below(begun)?.is_none() {
        executor.write(record_dir, begun, encoded(record).as_bytes())?;
    }
    executor.sync_attempt_folder(record_dir)?;
    if let Some(script) = plan.undo_script.as_ref().filter(|script| !script.exists) {
        executor.write(
            record_dir,
            &attempt.file(&script.name),
            script.text.as_bytes(),
        )?;
        executor.sync_attempt_folder(record_dir)?;
    }
    for entry_path in &record.work.copies {
        executor.copy(disks.folder(entry_path.disk)?, entry_path)?;
    }
    for change in record.work.changes() {
        if matches!(change.edit, Edit::AddDirectory { .. }) {
            disks.create(change.entry_path.disk)?;
        }
        executor.apply_change(disks, change, machine)?;
    }
    let record_dir = disks.folder(record.disk_index())?;
    let done = &attempt.file(DONE);
    rename(record_dir, begun, done)?;
    Ok(sync_parent(record_dir, done)?)
}

struct Executor<'a> {
    attempt: &'a Attempt,
    source: Option<OpenSource<'a>>,
    owner: Option<Owner>,
    /// The paths of the folders that this run has made durable.
    durable_folders: BTreeSet<String>,
    /// The changes that move an entry aside, by the entry's disk and path.
    displaced: BTreeMap<(usize, &'a str), &'a Change>,
}

impl Executor<'_> {
    /// Applies one change unless an earlier run has done so, and makes it durable in either case.
    fn apply_change(
        &mut self,
        disks: &Disks,
        change: &Change,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        let disk = disks.folder(change.entry_path.disk)?;
        let attempt = self.attempt;
        let entry = &components(&change.entry_path);
        let is_pending = !is_done(disk, attempt, change)?;
        match &change.edit {
            Edit::Return {
                from,
                by: Transfer::Rename,
                ..
            } => {
                if is_pending {
                    keep_private(disk, &components(from), entry)?;
                    self.inherit_mode(disk, &components(from), &change.entry_path)?;
                    rename(disk, &components(from), entry)?;
                }
                sync_parent(disk, entry)?;
                return Ok(sync_former_parent(disk, &components(from))?);
            }
            Edit::Return { from, except, .. }
                if self.copies_directory(disks, change, from, is_pending)? =>
            {
                return Ok(self.copy_directory(disks, from, &change.entry_path, except)?);
            }
            Edit::Return { from, size, by, .. } => {
                if is_pending {
                    let source = disks.folder(from.disk)?;
                    self.publish(disk, entry, &|partial, owner| {
                        let mut file = source.open_below(&components(from))?;
                        if *by == Transfer::Unpack {
                            file = Box::new(GzipFile::new(file));
                        }
                        let readers = source.readers_below(&components(from))?;
                        create::records(partial, file.as_mut(), *size, owner, readers)
                    })?;
                }
                self.sync_attempt_folder(disk)?;
            }
            Edit::MoveAside | Edit::Replace => {
                let aside = &attempt.moved_path(change);
                self.ensure_folders(disk, parents(aside))?;
                if is_pending {
                    rename(disk, entry, aside)?;
                }
                sync_parent(disk, aside)?;
                return Ok(sync_former_parent(disk, entry)?);
            }
            Edit::Rename(name) if is_pending => self.rename_to(disk, &change.entry_path, name)?,
            Edit::Rename(_) => {}
            Edit::Write(_) | Edit::Salvage(_) | Edit::Restore(_) => {
                if is_pending {
                    self.create(disk, change)?;
                }
                self.sync_attempt_folder(disk)?;
            }
            Edit::AddDirectory {
                node_id,
                cluster_id,
            } => {
                if is_pending {
                    let marker = new_meta_properties(*node_id, cluster_id, disk, machine)?;
                    disk.set_owner(None, self.owner)?;
                    disk.sync_own_entry()?;
                    self.write(disk, entry, &marker)?;
                }
                self.sync_attempt_folder(disk)?;
            }
        }
        Ok(sync_parent(disk, entry)?)
    }

    fn rename_to(&self, disk: &Folder, from: &EntryPath, name: &str) -> Result<(), FsError> {
        let to = EntryPath {
            entry: name.into(),
            ..*from
        };
        self.inherit_mode(disk, &components(from), &to)?;
        rename(disk, &components(from), &[name])
    }

    /// Prepares the directory `new` to take the place `to`. If this repair has moved a directory away
    /// from there, that one's mode may be all that kept the node's later files private (INV-17).
    fn inherit_mode(&self, disk: &Folder, new: &[&str], to: &EntryPath) -> Result<(), FsError> {
        let Some(former) = self.displaced.get(&(to.disk, &*to.entry)) else {
            return Ok(());
        };
        keep_stricter_mode(disk, new, &self.attempt.moved_path(former))
    }

    fn copies_directory(
        &self,
        disks: &Disks,
        change: &Change,
        from: &EntryPath,
        is_pending: bool,
    ) -> Result<bool, FsError> {
        let to = &change.entry_path;
        let kind = if is_pending {
            disks.folder(from.disk)?.kind_below(&components(from))?
        } else {
            // The source may be gone by now.
            disks
                .folder(to.disk)?
                .kind_below(parents(&self.attempt.staged_path(to)))?
        };
        Ok(kind == Some(EntryKind::Directory))
    }

    /// Brings the copy of a directory into service, and only reads the source.
    fn copy_directory(
        &mut self,
        disks: &Disks,
        from: &EntryPath,
        to: &EntryPath,
        except: &[String],
    ) -> Result<(), FsError> {
        let disk = disks.folder(to.disk)?;
        let staged = &self.attempt.staged_path(to);
        let wrapper = parents(staged);
        self.ensure_folders(disk, parents(wrapper))?;
        if disk.kind_below(wrapper)?.is_none() {
            self.publish(disk, wrapper, &|partial, owner| {
                let folder =
                    &create::folder(partial.folder, partial.name, owner, Readers::Everybody)?;
                let copy = FolderEntry {
                    folder,
                    name: STAGED_COPY,
                };
                let source_disk = disks.folder(from.disk)?;
                let readers = source_disk.readers_below(&components(from))?;
                source_disk.within(&components(from), |source| {
                    create::partition(copy, source, except, owner, readers)
                })
            })?;
        }
        self.sync_attempt_folder(disk)?;
        sync_parent(disk, wrapper)?;
        if disk.kind_below(staged)?.is_some() {
            self.inherit_mode(disk, staged, to)?;
            rename(disk, staged, &components(to))?;
        }
        sync_parent(disk, &components(to))?;
        sync_parent(disk, staged)
    }

    fn create(&mut self, disk: &Folder, change: &Change) -> Result<(), RepairError> {
        let entry = &components(&change.entry_path);
        let attempt = self.attempt;
        let damaged = &attempt.moved_path(change);
        let created = match (&change.edit, self.source) {
            (Edit::Write(text), _) => self.write(disk, entry, text.as_bytes()),
            (Edit::Salvage(ranges), _) => self.publish(disk, entry, &|partial, owner| {
                let reader = &mut SalvageReader::new(disk.open_below(damaged)?, ranges);
                // The new segment returns to the directory of the damaged one, so only the mode of
                // that file counts.
                let (name, folders) = damaged.split_last().unwrap_or((&"", &[]));
                let is_open = disk.within(folders, |folder| {
                    Ok(folder.repairable()?.is_open_to_others(Some(name)))
                })?;
                let readers = if is_open {
                    Readers::Everybody
                } else {
                    Readers::Owner
                };
                create::records(partial, reader, change.edit.new_bytes(), owner, readers)
            }),
            (Edit::Restore(log), Some(source)) => self.publish(disk, entry, &|partial, owner| {
                let folder =
                    &create::folder(partial.folder, partial.name, owner, Readers::Everybody)?;
                folder.restrict_to_writers_of(Some(disk))?;
                for LogFile { name, size, .. } in &log.files {
                    create::records(
                        FolderEntry { folder, name },
                        source(name)?.as_mut(),
                        *size,
                        owner,
                        Readers::Everybody,
                    )?;
                }
                keep_stricter_mode(disk, &attempt.file(partial.name), damaged)?;
                folder.sync()
            }),
            _ => return Err(RepairError::InvalidRecord(disk.path.clone())),
        };
        Ok(created?)
    }

    /// Copies an entry aside. The copy gets its final name only when complete, so a partial copy is
    /// never mistaken for a backup.
    fn copy(&mut self, disk: &Folder, entry_path: &EntryPath) -> Result<(), FsError> {
        let attempt = self.attempt;
        let entry = &components(entry_path);
        let copied = &attempt.copied_path(entry_path);
        self.ensure_folders(disk, parents(copied))?;
        if !is_copied(disk, attempt, entry_path)? {
            let name = entry.last().copied().unwrap_or_default();
            self.publish(disk, copied, &|to, owner| {
                disk.within(parents(entry), |folder| {
                    create::copy(FolderEntry { folder, name }, to, owner)
                })
            })?;
        }
        self.sync_attempt_folder(disk)?;
        sync_parent(disk, copied)
    }

    /// Syncs the attempt's folder after a staged entry has been renamed out of it.
    fn sync_attempt_folder(&mut self, disk: &Folder) -> Result<(), FsError> {
        let folder = &self.attempt.folder();
        self.ensure_folders(disk, folder)?;
        disk.within(folder, Folder::sync)
    }

    fn write(&mut self, disk: &Folder, to: &[&str], bytes: &[u8]) -> Result<(), FsError> {
        self.publish(disk, to, &|partial, owner| {
            create::file(partial.folder, partial.name, bytes, owner)
        })
    }

    /// Stages an entry in the attempt's folder with `make`, and renames it to `to`.
    fn publish(
        &mut self,
        disk: &Folder,
        to: &[&str],
        make: CreateEntry<'_>,
    ) -> Result<(), FsError> {
        let attempt = self.attempt;
        self.ensure_folders(disk, &attempt.folder())?;
        disk.within(&attempt.folder(), |folder| {
            let name = &create::partial_name(folder)?;
            make(FolderEntry { folder, name }, self.owner)?;
            folder.sync()?;
            rename(disk, &attempt.file(name), to)
        })
    }

    /// Creates the folders of a path durably. If a crash lost a folder, the entries moved into that
    /// folder would be lost too.
    fn ensure_folders(&mut self, disk: &Folder, path: &[&str]) -> Result<(), FsError> {
        let Some((name, ancestors)) = path.split_last() else {
            return Ok(());
        };
        if self.durable_folders.insert(join_all(&disk.path, path)) {
            self.ensure_folders(disk, ancestors)?;
            // The folders below the attempt's receive entries from directories that may be private.
            let holds_entries = path.len() > self.attempt.folder().len();
            let readers = if holds_entries {
                Readers::Owner
            } else {
                Readers::Everybody
            };
            let folder = disk.within(ancestors, |parent| {
                create::folder(parent, name, self.owner, readers)
            })?;
            if ancestors.is_empty() {
                folder.restrict_to_writers_of(Some(disk))?;
            }
        }
        Ok(())
    }
}

/// A function that creates an entry for an owner.
type CreateEntry<'a> = &'a dyn Fn(FolderEntry<'_>, Option<Owner>) -> Result<(), FsError>;

/// Generates `meta.properties` for a new data directory. The file is the same for all Kafka
/// versions.
fn new_meta_properties(
    node_id: i32,
    cluster_id: &str,
    disk: &Folder,
    machine: &mut Machine<'_>,
) -> Result<Vec<u8>, RepairError> {
    let node_id =
        NodeId::new(node_id).map_err(|_| RepairError::InvalidRecord(disk.path.clone()))?;
    let directory_id = DirectoryId::generate(machine.entropy, &BTreeSet::new())?;
    let marker = MetaProperties::spelled(cluster_id, node_id, directory_id);
    Ok(marker.write_spelled(machine.now_ms.div_euclid(1000), cluster_id))
}

/// Renames an entry within a log directory. Fails if `to` exists.
#[expect(clippy::wildcard_enum_match_arm, reason = "every error is reported")]
pub(super) fn rename(disk: &Folder, from: &[&str], to: &[&str]) -> Result<(), FsError> {
    let moved = disk.repairable()?.move_exclusively(from, to);
    moved.map_err(|fault| match fault.kind {
        ErrorKind::AlreadyExists => fault.at(join_all(&disk.path, to)),
        _ => fault.at(join_all(&disk.path, from)),
    })
}

fn sync_parent(disk: &Folder, entry: &[&str]) -> Result<(), FsError> {
    disk.within(parents(entry), Folder::sync)
}

/// Makes the end of a finished attempt durable. Its run may have been killed between the last
/// rename and its sync.
pub(super) fn sync_finished(disks: &Disks, attempt: &Attempt) -> Result<(), FsError> {
    disks
        .folders()
        .try_for_each(|folder| sync_former_parent(folder, &attempt.file(DONE)))
}

/// Syncs the directory that an entry was moved out of. If an earlier run has since moved that
/// directory too, that run has already synced it.
pub(super) fn sync_former_parent(disk: &Folder, entry: &[&str]) -> Result<(), FsError> {
    if disk.kind_below(parents(entry))?.is_none() {
        return Ok(());
    }
    sync_parent(disk, entry)
}

/// Closes an entry that is about to leave a private directory, since only that directory has kept
/// others from reading it. The repair folder is private whatever its entries were.
fn keep_private(disk: &Folder, from: &[&str], to: &[&str]) -> Result<(), FsError> {
    let Some((name, folders)) = from.split_last() else {
        return Ok(());
    };
    let becomes_reachable = folders.first() != Some(&ASIDE)
        && disk.readers_below(folders)? == Readers::Owner
        && disk.readers_below(parents(to))? == Readers::Everybody;
    disk.within(folders, |folder| {
        if becomes_reachable && folder.repairable()?.is_open_to_others(Some(name)) {
            folder.share(name, Readers::Owner)?;
        }
        Ok(())
    })
}

fn keep_stricter_mode(disk: &Folder, new: &[&str], former: &[&str]) -> Result<(), FsError> {
    let kept = disk.repairable()?.keep_stricter_mode(new, former);
    kept.map_err(|fault| fault.at(join_all(&disk.path, new)))
}
