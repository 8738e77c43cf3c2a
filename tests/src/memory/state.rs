//! The state of a file system, and the operations that change it.

use std::collections::{BTreeMap, BTreeSet};

use krabka_format_formatter::filesystem::{Durability, EntryKind, ErrorKind, Fault, Operation};
use krabka_format_formatter::internal::filesystem::join;

use super::image::{Body, Image, Inode, ROOT};
use super::injection::{Injection, crashed};
use super::pending::{Change, Edit, Pending};
use super::walk::check_name;
use super::{Interference, Process};

#[derive(Debug, Clone)]
pub(super) struct State {
    /// The image that calls see.
    pub(super) live: Image,
    /// The image with everything that is certain to survive a power failure.
    pub(super) durable: Image,
    /// The changes of entries that are in the live image, but not in the durable image.
    pub(super) pending: Pending,
    /// The files whose bytes differ between the two images.
    pub(super) unsynced: BTreeSet<Inode>,
    pub(super) working_directory: Inode,
    /// True if a directory can be synced at all.
    pub(super) syncs_directories: bool,
    /// True if a directory can be locked at all.
    pub(super) locks_directories: bool,
    /// The locked directories, each with the process that holds the lock.
    pub(super) locked: BTreeMap<Inode, Process>,
    /// The injected faults, each with its step.
    pub(super) injections: Vec<(usize, Injection)>,
    /// A change that another process makes right before the next operation of this kind.
    pub(super) interference: Option<(Operation, Interference)>,
    pub(super) operations: Vec<String>,
    pub(super) steps: Vec<String>,
    has_crashed: bool,
    change_count: u64,
}

/// The effect of a rename on an existing file with the new name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Existing {
    Replaced,
    Refused,
}

/// The way in which a step continues, if it doesn't fail at once.
enum StepAction {
    Proceed,
    Skip,
    Halfway(ErrorKind),
}

impl Default for State {
    fn default() -> Self {
        Self::new(Image::default(), ROOT)
    }
}

impl State {
    /// Creates a state in which `image` is durable.
    pub(super) fn new(image: Image, working_directory: Inode) -> Self {
        Self {
            durable: image.clone(),
            live: image,
            pending: Pending::default(),
            unsynced: BTreeSet::new(),
            working_directory,
            syncs_directories: true,
            locks_directories: true,
            locked: BTreeMap::new(),
            injections: Vec::new(),
            interference: None,
            operations: Vec::new(),
            steps: Vec::new(),
            has_crashed: false,
            change_count: 0,
        }
    }

    /// Continues after a crash of the program, but not of the machine.
    pub(super) fn restart_process(&mut self) {
        self.has_crashed = false;
        self.injections.clear();
        self.operations.clear();
        self.steps.clear();
    }

    /// Makes the live image durable.
    pub(super) fn make_durable(&mut self) {
        self.durable = self.live.clone();
        self.pending = Pending::default();
        self.unsynced.clear();
    }

    pub(super) fn create_directory(&mut self, directory: Inode, name: &str) -> Result<(), Fault> {
        let operation = Operation::Create;
        self.begin_step(
            operation,
            format!("create_directory {}", self.path(directory, name)),
        )?;
        if let StepAction::Skip = self.step_action(operation)? {
            return Ok(());
        }
        self.add(directory, name, Body::empty_directory(directory))
            .map_err(|kind| Fault::new(operation, kind))?;
        Ok(())
    }

    /// Creates a file in three steps: create, write and sync. `read` is the result of reading the
    /// source of a copy. If it is an error, the file is left unsynced.
    pub(super) fn create_file(
        &mut self,
        directory: Inode,
        name: &str,
        bytes: &[u8],
        read: Result<(), Fault>,
    ) -> Result<(), Fault> {
        let Some(inode) = self.write_new_file(directory, name, bytes)? else {
            return Ok(());
        };
        read?;
        self.sync_new_file(directory, name, inode)
    }

    /// Returns the file, unless its creation is skipped.
    pub(super) fn write_new_file(
        &mut self,
        directory: Inode,
        name: &str,
        bytes: &[u8],
    ) -> Result<Option<Inode>, Fault> {
        let path = self.path(directory, name);
        let size = bytes.len();
        self.begin(Operation::Create, format!("create_file {path} {size}"))?;

        self.steps.push(format!("create {path}"));
        if let StepAction::Skip = self.step_action(Operation::Create)? {
            return Ok(None);
        }
        let inode = self
            .add(directory, name, Body::File(Vec::new()))
            .map_err(|kind| Fault::new(Operation::Create, kind))?;

        self.steps.push(format!("write {path} {size}"));
        match self.step_action(Operation::Write)? {
            StepAction::Proceed => self.write(inode, bytes),
            StepAction::Skip => {}
            StepAction::Halfway(kind) => {
                self.write(inode, &bytes[..size / 2]);
                return Err(Fault::new(Operation::Write, kind));
            }
        }
        Ok(Some(inode))
    }

    pub(super) fn sync_new_file(
        &mut self,
        directory: Inode,
        name: &str,
        inode: Inode,
    ) -> Result<(), Fault> {
        self.check_not_crashed(Operation::Sync)?;
        self.steps
            .push(format!("sync {}", self.path(directory, name)));
        if let StepAction::Proceed = self.step_action(Operation::Sync)? {
            self.persist_file(directory, inode);
        }
        Ok(())
    }

    pub(super) fn rename(
        &mut self,
        directory: Inode,
        from: &str,
        to: &str,
        existing: Existing,
    ) -> Result<(), Fault> {
        let operation = Operation::Rename;
        let old = self.path(directory, from);
        let new = self.path(directory, to);
        self.begin_step(operation, format!("rename {old} {new}"))?;
        if let StepAction::Skip = self.step_action(operation)? {
            return Ok(());
        }
        let inode = self
            .check_rename(directory, from, to, existing)
            .map_err(|kind| Fault::new(operation, kind))?;
        if from != to {
            let from = from.to_owned();
            let to = to.to_owned();
            self.edit(directory, Edit::Rename { from, to, inode });
        }
        Ok(())
    }

    /// Moves an entry into another directory, unless `to` exists there.
    pub(super) fn move_between(
        &mut self,
        directory: Inode,
        from: &str,
        target: Inode,
        to: &str,
    ) -> Result<(), Fault> {
        let operation = Operation::Rename;
        let old = self.path(directory, from);
        let new = self.path(target, to);
        self.begin_step(operation, format!("rename {old} {new}"))?;
        if let StepAction::Skip = self.step_action(operation)? {
            return Ok(());
        }
        let check_move = || {
            self.check_writable(directory)?;
            self.check_writable(target)?;
            if self.entry(target, to)?.is_some() {
                return Err(ErrorKind::AlreadyExists);
            }
            self.entry(directory, from)?.ok_or(ErrorKind::NotFound)
        };
        let edit = Edit::Move {
            inode: check_move().map_err(|kind| Fault::new(operation, kind))?,
            from: from.to_owned(),
            target,
            to: to.to_owned(),
            synced: None,
        };
        self.edit(directory, edit);
        self.touch(target);
        Ok(())
    }

    pub(super) fn remove_file(&mut self, directory: Inode, name: &str) -> Result<(), Fault> {
        self.remove("remove_file", directory, name, |live, inode| {
            match live.kind(inode) {
                EntryKind::Directory => Err(ErrorKind::IsADirectory),
                EntryKind::File | EntryKind::SymbolicLink | EntryKind::Other => Ok(()),
            }
        })
    }

    pub(super) fn remove_directory(&mut self, directory: Inode, name: &str) -> Result<(), Fault> {
        self.remove("remove_directory", directory, name, |live, inode| {
            if live.kind(inode) != EntryKind::Directory {
                Err(ErrorKind::NotADirectory)
            } else if live.entries(inode).is_empty() {
                Ok(())
            } else {
                Err(ErrorKind::DirectoryNotEmpty)
            }
        })
    }

    pub(super) fn sync_file(&mut self, directory: Inode, name: &str) -> Result<(), Fault> {
        let operation = Operation::Sync;
        self.begin_step(
            operation,
            format!("sync_file {}", self.path(directory, name)),
        )?;
        if let StepAction::Skip = self.step_action(operation)? {
            return Ok(());
        }
        let inode = self
            .regular_file(directory, name)
            .map_err(|kind| Fault::new(operation, kind))?;
        self.persist_file(directory, inode);
        Ok(())
    }

    pub(super) fn sync(&mut self, directory: Inode, line: String) -> Result<Durability, Fault> {
        let operation = Operation::Sync;
        self.begin_step(operation, line)?;
        let step_action = self.step_action(operation)?;
        self.check_accessible(directory)
            .map_err(|kind| Fault::new(operation, kind))?;
        if !self.syncs_directories {
            return Ok(Durability::BestEffort);
        }
        if let StepAction::Proceed = step_action {
            self.pending.persist_directory(directory, &mut self.durable);
        }
        Ok(Durability::Durable)
    }

    /// Returns the inode of the regular file `name`.
    pub(super) fn regular_file(&self, directory: Inode, name: &str) -> Result<Inode, ErrorKind> {
        let inode = self.entry(directory, name)?.ok_or(ErrorKind::NotFound)?;
        if self.live.kind(inode) != EntryKind::File {
            return Err(ErrorKind::NotARegularFile);
        }
        self.check_accessible(inode)?;
        Ok(inode)
    }

    /// Returns the inode of the entry `name`, if it exists.
    pub(super) fn entry(&self, directory: Inode, name: &str) -> Result<Option<Inode>, ErrorKind> {
        assert_component(name);
        self.check_accessible(directory)?;
        check_name(name)?;
        Ok(self.live.entries(directory).get(name).copied())
    }

    pub(super) fn check_accessible(&self, inode: Inode) -> Result<(), ErrorKind> {
        match &self.live.get(inode).inaccessible {
            Some(kind) => Err(kind.clone()),
            None => Ok(()),
        }
    }

    /// Refuses every call after a crash.
    pub(super) fn check_not_crashed(&self, operation: Operation) -> Result<(), Fault> {
        if self.has_crashed {
            return Err(Fault::new(operation, crashed()));
        }
        Ok(())
    }

    fn begin(&mut self, operation: Operation, line: String) -> Result<(), Fault> {
        self.check_not_crashed(operation)?;
        self.operations.push(line);
        Ok(())
    }

    /// Begins an operation of a single step.
    fn begin_step(&mut self, operation: Operation, line: String) -> Result<(), Fault> {
        self.begin(operation, line.clone())?;
        self.steps.push(line);
        Ok(())
    }

    /// Applies the injected faults to the step that was begun last.
    fn step_action(&mut self, operation: Operation) -> Result<StepAction, Fault> {
        let step = self.steps.len() - 1;
        let injected = self.injections.iter().find(|(at, _)| *at == step);
        let Some((_, injection)) = injected else {
            return Ok(StepAction::Proceed);
        };
        match injection.clone() {
            Injection::Skip => Ok(StepAction::Skip),
            Injection::FailHalfway(kind) if operation == Operation::Write => {
                Ok(StepAction::Halfway(kind))
            }
            Injection::Fail(kind) | Injection::FailHalfway(kind) => {
                Err(Fault::new(operation, kind))
            }
            Injection::Crash => {
                self.has_crashed = true;
                Err(Fault::new(operation, crashed()))
            }
        }
    }

    fn remove(
        &mut self,
        verb: &str,
        directory: Inode,
        name: &str,
        check: impl FnOnce(&Image, Inode) -> Result<(), ErrorKind>,
    ) -> Result<(), Fault> {
        let operation = Operation::Remove;
        self.begin_step(operation, format!("{verb} {}", self.path(directory, name)))?;
        if let StepAction::Skip = self.step_action(operation)? {
            return Ok(());
        }
        self.check_writable(directory)
            .and_then(|()| self.entry(directory, name)?.ok_or(ErrorKind::NotFound))
            .and_then(|inode| check(&self.live, inode))
            .map_err(|kind| Fault::new(operation, kind))?;
        let name = name.to_owned();
        self.edit(directory, Edit::Remove { name });
        Ok(())
    }

    fn check_rename(
        &self,
        directory: Inode,
        from: &str,
        to: &str,
        existing: Existing,
    ) -> Result<Inode, ErrorKind> {
        self.check_writable(directory)?;
        let inode = self.entry(directory, from)?.ok_or(ErrorKind::NotFound)?;
        let Some(replaced) = self.entry(directory, to)? else {
            return Ok(inode);
        };
        if existing == Existing::Refused {
            return Err(ErrorKind::AlreadyExists);
        }
        match (self.live.kind(inode), self.live.kind(replaced)) {
            (_, EntryKind::Directory) if from != to => Err(ErrorKind::IsADirectory),
            (EntryKind::Directory, _) if from != to => Err(ErrorKind::NotADirectory),
            _ => Ok(inode),
        }
    }

    /// Adds a new inode under a new name.
    fn add(&mut self, directory: Inode, name: &str, body: Body) -> Result<Inode, ErrorKind> {
        self.check_writable(directory)?;
        if self.entry(directory, name)?.is_some() {
            return Err(ErrorKind::AlreadyExists);
        }
        let inode = self.live.next();
        let device = self.live.get(directory).device;
        // The durable image holds the inode too, empty and without a name.
        self.durable.put(inode, body.clone(), device, 0);
        self.live.put(inode, body, device, 0);
        self.touch(inode);
        let name = name.to_owned();
        self.edit(directory, Edit::Add { name, inode });
        Ok(inode)
    }

    fn edit(&mut self, directory: Inode, edit: Edit) {
        let change = Change { directory, edit };
        change.apply(&mut self.live);
        self.pending.push(change);
        self.touch(directory);
    }

    fn write(&mut self, inode: Inode, bytes: &[u8]) {
        self.live.get_mut(inode).body = Body::File(bytes.to_vec());
        self.unsynced.insert(inode);
        self.touch(inode);
    }

    fn persist_file(&mut self, directory: Inode, inode: Inode) {
        self.durable.get_mut(inode).body = self.live.get(inode).body.clone();
        self.unsynced.remove(&inode);
        if !self.syncs_directories {
            self.pending
                .persist_names(directory, inode, &mut self.durable);
        }
    }

    fn touch(&mut self, inode: Inode) {
        self.change_count += 1;
        self.live.get_mut(inode).changed = self.change_count;
    }

    pub(super) fn check_writable(&self, directory: Inode) -> Result<(), ErrorKind> {
        self.check_accessible(directory)?;
        if let Some(kind) = &self.live.get(directory).unchangeable {
            return Err(kind.clone());
        }
        let parent = self.live.parent(directory);
        let is_linked = self
            .live
            .entries(parent)
            .values()
            .any(|entry| *entry == directory);
        if is_linked || directory == ROOT {
            Ok(())
        } else {
            Err(ErrorKind::NotFound)
        }
    }

    fn path(&self, directory: Inode, name: &str) -> String {
        join(&self.live.path(directory), name)
    }
}

/// Asserts the contract of the traits: a name is a single component.
fn assert_component(name: &str) {
    assert!(
        !matches!(name, "" | "." | "..") && !name.contains('/'),
        "not the name of an entry: {name:?}"
    );
}
