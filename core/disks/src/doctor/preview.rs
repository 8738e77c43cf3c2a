//! The file system as a plan would leave it, so that `doctor` can examine a format before it
//! writes.
//!
//! The planned files are overlaid on the real directories. Every write to a planned directory
//! fails.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{
    Access, Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Filesystem, Holder,
    Identity, Lock, Opened, Operation, ReadFile, Readers, Room,
};
use krabka_format_formatter::internal::filesystem::clean;
use krabka_format_formatter::internal::format::Plan;
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, ZERO_CHECKPOINT};
use krabka_format_formatter::internal::log_directories::{Progress, Step};
use krabka_format_formatter::internal::memory::MemoryFile;
use krabka_format_formatter::internal::meta_properties::TEMPORARY_FILE_NAME;
use krabka_format_formatter::meta_properties::FILE_NAME;

/// An overlay of a format plan on the real file system.
#[derive(derive_more::Debug)]
#[debug("Preview {{ .. }}")]
pub(super) struct Preview<'a> {
    real: &'a dyn Filesystem,
    /// The changes of each planned log directory, by its cleaned path.
    changes: BTreeMap<String, Rc<Changes>>,
}

/// The changes that a plan makes in one directory.
#[derive(Debug, Default)]
struct Changes {
    /// A made-up inode number, used if the plan creates the directory.
    inode: u64,
    files: BTreeMap<String, Rc<[u8]>>,
    removed: BTreeSet<String>,
    metadata_log: Option<Rc<Self>>,
}

impl<'a> Preview<'a> {
    /// Returns `None` if the plan has a step whose result cannot be shown.
    pub(super) fn new(plan: &Plan, real: &'a dyn Filesystem) -> Option<Self> {
        // The steps for each directory follow the `Announce` step that names it.
        let groups = plan
            .steps
            .chunk_by(|_, next| !matches!(next, Step::Announce(_)));
        let mut changes = BTreeMap::new();
        // No real file system uses the highest inode numbers. Each log directory takes two: one for
        // itself, and one for its metadata partition.
        let inodes = (0..=u64::MAX).rev().step_by(2);
        for (steps, inode) in groups.zip(inodes) {
            if let [
                Step::Announce(Progress::Formatting { path, .. }),
                staging @ ..,
            ] = steps
            {
                changes.insert(clean(path), Rc::new(Changes::from_steps(staging, inode)?));
            }
        }
        // The empty log of an earlier format is in a directory that the plan does not format.
        for step in &plan.steps {
            if let Step::RemoveDirectory { parent, name } = step {
                let removal = || Changes {
                    removed: [name.clone()].into(),
                    ..Changes::default()
                };
                let path = clean(plan.path(*parent));
                changes.entry(path).or_insert_with(|| removal().into());
            }
        }
        Some(Self { real, changes })
    }
}

impl Changes {
    fn from_steps(staging: &[Step], inode: u64) -> Option<Self> {
        let mut changes = Self {
            inode,
            ..Self::default()
        };
        let mut zero_checkpoint = BTreeMap::new();
        let mut removes_metadata_log = false;
        let mut has_private_log = false;
        for step in staging {
            match step {
                Step::WriteFile { name, bytes, .. } => {
                    let (files, name) = match name.as_str() {
                        ZERO_CHECKPOINT => (&mut zero_checkpoint, ZERO_CHECKPOINT),
                        TEMPORARY_FILE_NAME => (&mut changes.files, FILE_NAME),
                        other => (&mut changes.files, other),
                    };
                    files.insert(name.into(), bytes.as_slice().into());
                }
                Step::RemoveFile { name, .. } => drop(changes.removed.insert(name.clone())),
                Step::RemoveDirectory { .. } => removes_metadata_log = true,
                Step::RestrictMetadataLog { .. } => has_private_log = true,
                // The written files imply their directories and their final names, and `doctor` ignores
                // leftovers.
                Step::Announce(_)
                | Step::CreateDirectory { .. }
                | Step::Publish { .. }
                | Step::RemoveLeftover { .. }
                | Step::SyncDirectory { .. }
                | Step::SyncParent { .. }
                | Step::Lock { .. } => {}
                // Only a broker's boot renames.
                Step::Rename { .. } => return None,
            }
        }
        if has_private_log || !zero_checkpoint.is_empty() {
            changes.metadata_log = Some(Rc::new(Self {
                inode: inode.saturating_sub(1),
                files: zero_checkpoint,
                removed: BTreeSet::new(),
                metadata_log: None,
            }));
        } else if removes_metadata_log {
            changes.removed.insert(METADATA_PARTITION.into());
        }
        Some(changes)
    }

    fn kind_of(&self, name: &str) -> Option<EntryKind> {
        if name == METADATA_PARTITION && self.metadata_log.is_some() {
            return Some(EntryKind::Directory);
        }
        self.files.contains_key(name).then_some(EntryKind::File)
    }
}

impl Filesystem for Preview<'_> {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        let mut opened = self.real.open(path)?;
        let Some(changes) = self.changes.get(&clean(path)) else {
            return Ok(opened);
        };
        let nearest = opened.directory.identity()?;
        let exists = opened.missing.is_empty();
        if !exists {
            opened.above.push(nearest);
        }
        let directory = PlannedDirectory {
            real: exists.then_some(opened.directory),
            device: nearest.device,
            changes: Rc::clone(changes),
        };
        Ok(Opened::new(
            Box::new(directory),
            path,
            Vec::new(),
            opened.above,
        ))
    }

    fn sets_modes(&self) -> bool {
        self.real.sets_modes()
    }
}

#[derive(Debug)]
struct PlannedDirectory {
    /// `None` if the plan creates the directory.
    real: Option<Box<dyn Directory>>,
    device: u64,
    changes: Rc<Changes>,
}

impl PlannedDirectory {
    /// Returns the real directory, unless the plan creates it, or removes or writes this entry.
    fn real_if_unchanged(&self, name: &str) -> Option<&dyn Directory> {
        let is_kept = !self.changes.removed.contains(name) && self.changes.kind_of(name).is_none();
        self.real.as_deref().filter(|_| is_kept)
    }

    fn existing(&self, name: &str) -> Result<&dyn Directory, Fault> {
        let not_found = || Fault::new(Operation::Open, ErrorKind::NotFound);
        self.real_if_unchanged(name).ok_or_else(not_found)
    }
}

fn read_only<T>(operation: Operation) -> Result<T, Fault> {
    Err(Fault::new(operation, ErrorKind::ReadOnly))
}

impl Directory for PlannedDirectory {
    fn is_restricted(&self, name: &str) -> bool {
        match self.real_if_unchanged(name) {
            Some(real) => real.is_restricted(name),
            // A plan creates an empty metadata log only to restrict it.
            None => self.changes.metadata_log.is_some(),
        }
    }

    fn identity(&self) -> Result<Identity, Fault> {
        let made_up = Identity {
            device: self.device,
            inode: self.changes.inode,
        };
        self.real
            .as_ref()
            .map_or(Ok(made_up), |real| real.identity())
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        match self.real_if_unchanged(name) {
            Some(real) => real.lookup(name),
            None => Ok(self.changes.kind_of(name)),
        }
    }

    fn list(&self, max_entries: usize) -> Result<Vec<Entry>, Fault> {
        let names = self.changes.files.keys().map(String::as_str);
        let planned = names.chain([METADATA_PARTITION]).filter_map(|name| {
            let kind = self.changes.kind_of(name)?;
            let name = name.into();
            Some(Entry { name, kind })
        });
        let mut entries: Vec<Entry> = planned.collect();
        if let Some(real) = &self.real {
            let listed = real.list(max_entries.saturating_add(self.changes.removed.len()))?;
            entries.extend(
                listed
                    .into_iter()
                    .filter(|entry| self.real_if_unchanged(&entry.name).is_some()),
            );
        }
        entries.truncate(max_entries);
        Ok(entries)
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        match &self.changes.metadata_log {
            Some(changes) if name == METADATA_PARTITION => Ok(Box::new(Self {
                // Whatever an interrupted run has left here is replaced, and so is the owner.
                real: None,
                device: self.device,
                changes: Rc::clone(changes),
            })),
            _ => self.existing(name)?.open_directory(name),
        }
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        self.real.as_ref()?.open_parent()
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        match self.changes.files.get(name) {
            Some(bytes) => Ok(Box::new(MemoryFile::new(Rc::clone(bytes)))),
            None => self.existing(name)?.open_file(name),
        }
    }

    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        match self.changes.files.get(name) {
            Some(bytes) if bytes.len() > max_bytes => {
                Err(Fault::new(Operation::Read, ErrorKind::FileTooLarge))
            }
            Some(bytes) => Ok(bytes.to_vec()),
            None => self.existing(name)?.read(name, max_bytes),
        }
    }

    fn create_directory(&self, _: &str) -> Result<(), Fault> {
        read_only(Operation::Create)
    }

    fn create_file(&self, _: &str, _: &[u8], _: Readers) -> Result<(), Fault> {
        read_only(Operation::Create)
    }

    fn rename_replacing(&self, _: &str, _: &str) -> Result<(), Fault> {
        read_only(Operation::Rename)
    }

    fn rename_exclusively(&self, _: &str, _: &str) -> Result<(), Fault> {
        read_only(Operation::Rename)
    }

    fn remove_file(&self, _: &str) -> Result<(), Fault> {
        read_only(Operation::Remove)
    }

    fn remove_directory(&self, _: &str) -> Result<(), Fault> {
        read_only(Operation::Remove)
    }

    fn sync_file(&self, _: &str) -> Result<(), Fault> {
        read_only(Operation::Sync)
    }

    fn sync(&self) -> Result<Durability, Fault> {
        read_only(Operation::Sync)
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        read_only(Operation::Sync)
    }

    fn lock(&self) -> Result<Lock, Fault> {
        Ok(Lock::Unsupported)
    }

    /// The format itself holds this lock, and releases it before the node starts.
    fn locked_by(&self) -> Option<Holder> {
        None
    }

    fn file_locked_by(&self, name: &str) -> Option<Holder> {
        self.real_if_unchanged(name)?.file_locked_by(name)
    }

    fn room(&self) -> Result<Option<Room>, Fault> {
        self.real.as_ref().map_or(Ok(None), |real| real.room())
    }

    fn access(&self, name: Option<&str>) -> Option<Access> {
        match name {
            Some(name) => self.real_if_unchanged(name)?.access(Some(name)),
            None => self.real.as_ref()?.access(None),
        }
    }
}
