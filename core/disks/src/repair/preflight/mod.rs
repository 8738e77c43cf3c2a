//! Checks that every remaining step can work, before the first one runs. A repair that stops halfway
//! may leave the node with fewer records in service than it had.
//!
//! The steps are simulated in order, because a step may use a path that an earlier step fills.

mod access;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{EntryKind, Room};
use krabka_format_formatter::internal::diagnostics::Transfer;
use krabka_format_formatter::internal::filesystem::{join, join_all};
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::layout::BROKER_LOCK;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::blocker::Blocker;
use super::disks::{Disks, SPARE_BLOCKS, affected_disks};
use super::error::RepairError;
use super::folder::Folder;
use super::plan::Plan;
use super::progress::is_copied;
use super::record::{Attempt, components, parents};
use crate::remedy::{Change, Edit, EntryPath};
use access::{Mount, Scope, blocked, mount_of, room_for_file, sum};

/// `pending` lists the changes that no earlier run has applied.
pub(super) fn check(disks: &Disks, plan: &Plan, pending: &[&Change]) -> Result<(), RepairError> {
    let work = &plan.record.work;
    let mut simulation = Simulation {
        disks,
        attempt: &plan.attempt,
        changed: BTreeMap::new(),
        step: 0,
        new_folders: BTreeSet::new(),
        needed: BTreeMap::new(),
        receives_records: BTreeSet::new(),
    };
    let record_disk = plan.record.disk_index();
    for disk in affected_disks(work).into_iter().chain([record_disk]) {
        if !disks.is_absent(disk) {
            access::require_writable(disks.folder(disk)?)?;
            require_lockable(disks.folder(disk)?)?;
            simulation.own_folder(disk, &plan.attempt.folder())?;
        }
    }
    if let Ok(metadata_dir) = disks.folder(0) {
        require_lockable(metadata_dir)?;
    }
    if plan.is_new {
        simulation.reserve(record_disk, room_for_text(&encoded(&plan.record)));
    }
    if let Some(script) = plan.undo_script.as_ref().filter(|it| !it.exists) {
        simulation.reserve(record_disk, room_for_text(&script.text));
    }
    for entry in &work.copies {
        if !is_copied(disks.folder(entry.disk)?, &plan.attempt, entry)? {
            simulation.own_folder(entry.disk, parents(&plan.attempt.copied_path(entry)))?;
            let room = simulation.measure(entry, Scope::Tree)?;
            simulation.reserve_records(entry.disk, room);
        }
    }
    for change in pending {
        if !disks.is_absent(change.entry_path.disk) {
            simulation.apply(change)?;
        }
    }
    simulation.require_room()
}

/// A dry run takes no lock, so it would not notice otherwise that the real run cannot take one.
fn require_lockable(disk: &Folder) -> Result<(), RepairError> {
    match disk.kind(BROKER_LOCK)? {
        None if disk.kind(FILE_NAME)?.is_some() => access::require_writable(disk),
        Some(EntryKind::File) if access::is_write_protected(disk, BROKER_LOCK) => {
            Err(blocked(join(&disk.path, BROKER_LOCK), Blocker::NotWritable))
        }
        _ => Ok(()),
    }
}

fn room_for_text(text: &str) -> Room {
    room_for_file(u64::try_from(text.len()).unwrap_or(u64::MAX))
}

/// What a path will hold after the steps so far.
#[derive(Clone)]
enum Content {
    /// Whatever is at this path of the same log directory now.
    Existing(String),
    /// An entry that the repair creates, and can therefore change.
    Created,
    Nothing,
}

struct ChangedPath {
    step: usize,
    content: Content,
}

/// A directory that an entry is moved into or out of.
struct MoveEnd {
    path: String,
    mount: Option<Mount>,
}

impl MoveEnd {
    fn writable(folder: &Folder) -> Result<Self, RepairError> {
        access::require_writable(folder)?;
        Ok(Self {
            path: folder.path.clone(),
            mount: mount_of(folder),
        })
    }
}

struct Simulation<'a> {
    disks: &'a Disks,
    attempt: &'a Attempt,
    changed: BTreeMap<EntryPath, ChangedPath>,
    step: usize,
    new_folders: BTreeSet<String>,
    /// The space that each log directory needs.
    needed: BTreeMap<usize, Room>,
    receives_records: BTreeSet<usize>,
}

impl Simulation<'_> {
    fn apply(&mut self, change: &Change) -> Result<(), RepairError> {
        let entry = &change.entry_path;
        let disk = entry.disk;
        let new_room = room_for_file(change.edit.new_bytes());
        match &change.edit {
            Edit::MoveAside | Edit::Replace => {
                let aside = self.own_folder(disk, parents(&self.attempt.moved_path(change)))?;
                return self.move_out(entry, &aside, true).map(drop);
            }
            Edit::Rename(name) => {
                return self.rename(
                    entry,
                    &EntryPath {
                        disk,
                        entry: name.clone(),
                    },
                );
            }
            Edit::Return {
                from,
                by: Transfer::Rename,
                ..
            } => return self.rename(from, entry),
            Edit::Return { from, .. } => {
                let source = self.measure(from, Scope::TopLevelFiles)?;
                let is_directory = source.entries > 1;
                self.reserve_records(disk, if is_directory { source } else { new_room });
            }
            Edit::Salvage(_) | Edit::Restore(_) => self.reserve_records(disk, new_room),
            Edit::Write(text) => self.reserve(disk, room_for_text(text)),
            Edit::AddDirectory { .. } => self.reserve(disk, room_for_file(1)),
        }
        // A new entry is staged in the folder of the repair, and then renamed.
        let staging = self.own_folder(disk, &self.attempt.folder())?;
        self.require_same_mount(disk, &staging, &self.destination(entry)?)?;
        self.set(entry, Content::Created);
        Ok(())
    }

    fn rename(&mut self, from: &EntryPath, to: &EntryPath) -> Result<(), RepairError> {
        let changes_parent = parents(&components(from)) != parents(&components(to));
        let content = self.move_out(from, &self.destination(to)?, changes_parent)?;
        self.set(to, content);
        Ok(())
    }

    fn move_out(
        &mut self,
        entry: &EntryPath,
        to: &MoveEnd,
        changes_parent: bool,
    ) -> Result<Content, RepairError> {
        let source = self.with_source(entry, |parent, name| {
            access::require_movable(parent, name, changes_parent)?;
            Ok(MoveEnd {
                path: parent.path.clone(),
                mount: mount_of(parent),
            })
        })?;
        if let Some(source) = source {
            self.require_same_mount(entry.disk, &source, to)?;
        }
        let content = self.content(entry.disk, &entry.entry);
        self.set(entry, Content::Nothing);
        Ok(content)
    }

    fn measure(&self, entry: &EntryPath, scope: Scope) -> Result<Room, RepairError> {
        let room = self.with_source(entry, |parent, name| access::measure(parent, name, scope))?;
        Ok(room.unwrap_or_else(|| room_for_file(0)))
    }

    /// Calls `inspect` with the present parent and name of an entry, unless the repair creates it.
    fn with_source<T>(
        &self,
        entry: &EntryPath,
        inspect: impl FnOnce(&Folder, &str) -> Result<T, RepairError>,
    ) -> Result<Option<T>, RepairError> {
        let disk = self.disks.folder(entry.disk)?;
        match self.content(entry.disk, &entry.entry) {
            Content::Created => Ok(None),
            Content::Existing(path) if disk.kind_below(&split(&path))?.is_some() => {
                let names = split(&path);
                let name = names.last().copied().unwrap_or_default();
                disk.within(parents(&names), |parent| Ok(inspect(parent, name)))?
                    .map(Some)
            }
            Content::Existing(_) | Content::Nothing => {
                Err(blocked(join(&disk.path, &entry.entry), Blocker::Missing))
            }
        }
    }

    /// Requires a free name in a writable directory.
    fn destination(&self, entry: &EntryPath) -> Result<MoveEnd, RepairError> {
        let disk = self.disks.folder(entry.disk)?;
        if let Content::Existing(path) = self.content(entry.disk, &entry.entry)
            && disk.kind_below(&split(&path))?.is_some()
        {
            return Err(blocked(join(&disk.path, &path), Blocker::Occupied));
        }
        let Some((parent, _)) = entry.entry.rsplit_once('/') else {
            return MoveEnd::writable(disk);
        };
        let parent = EntryPath {
            disk: entry.disk,
            entry: parent.into(),
        };
        let existing = self.with_source(&parent, |above, name| {
            MoveEnd::writable(&above.enter(name)?)
        })?;
        existing.map_or_else(|| MoveEnd::writable(disk), Ok)
    }

    /// Checks a folder of the repair by its nearest existing ancestor, and reserves the missing ones.
    fn own_folder(&mut self, index: usize, mut names: &[&str]) -> Result<MoveEnd, RepairError> {
        let disk = self.disks.folder(index)?;
        while disk.kind_below(names)?.is_none() {
            if self.new_folders.insert(join_all(&disk.path, names)) {
                self.reserve(index, room_for_file(1));
            }
            names = parents(names);
        }
        disk.within(names, |folder| Ok(MoveEnd::writable(folder)))?
    }

    fn require_same_mount(
        &self,
        disk: usize,
        from: &MoveEnd,
        to: &MoveEnd,
    ) -> Result<(), RepairError> {
        if from.mount == to.mount {
            return Ok(());
        }
        let own_mount = mount_of(self.disks.folder(disk)?);
        let foreign = if from.mount == own_mount { to } else { from };
        Err(blocked(&foreign.path, Blocker::OtherMount))
    }

    /// The latest change of the path, or of a directory above it, decides.
    fn content(&self, disk: usize, path: &str) -> Content {
        let ends = path
            .match_indices('/')
            .map(|(end, _)| end)
            .chain([path.len()]);
        let changes = ends.filter_map(|end| {
            let (prefix, rest) = path.split_at_checked(end)?;
            Some((
                self.changed.get(&EntryPath {
                    disk,
                    entry: prefix.into(),
                })?,
                rest,
            ))
        });
        let Some((latest, rest)) = changes.max_by_key(|(change, _)| change.step) else {
            return Content::Existing(path.into());
        };
        match &latest.content {
            Content::Existing(origin) => Content::Existing([origin, rest].concat()),
            other @ (Content::Created | Content::Nothing) => other.clone(),
        }
    }

    fn set(&mut self, entry: &EntryPath, content: Content) {
        self.step = self.step.saturating_add(1);
        self.changed.insert(
            entry.clone(),
            ChangedPath {
                step: self.step,
                content,
            },
        );
    }

    fn reserve(&mut self, disk: usize, room: Room) {
        self.needed
            .entry(disk)
            .and_modify(|total| *total = sum(*total, room))
            .or_insert(room);
    }

    /// Records must not fill a disk, since a node stops on a full one.
    fn reserve_records(&mut self, disk: usize, mut room: Room) {
        if self.receives_records.insert(disk) {
            room.blocks = room.blocks.saturating_add(SPARE_BLOCKS);
        }
        self.reserve(disk, room);
    }

    /// Log directories on one device share its free space.
    fn require_room(&self) -> Result<(), RepairError> {
        let device = |disk: usize| Some(mount_of(self.disks.folder(disk).ok()?)?.device);
        for (&disk, &own) in &self.needed {
            let shares_device = |other: usize| {
                other != disk && device(disk).is_some() && device(other) == device(disk)
            };
            let others = self
                .needed
                .iter()
                .filter(|(other, _)| shares_device(**other));
            self.disks
                .require_room(disk, others.map(|(_, room)| *room).fold(own, sum))?;
        }
        Ok(())
    }
}

fn split(path: &str) -> Vec<&str> {
    path.split('/').collect()
}
