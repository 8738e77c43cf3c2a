//! Handles on directories in memory, which implement the core's traits.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::rc::Rc;

use krabka_format_formatter::filesystem::{
    Directory, Durability, Entry, EntryKind, ErrorKind, Fault, Holder, Identity, Lock, Opened,
    Operation, Owner, PendingSync, ReadFile, Readers, Room, SyncStart,
};
use krabka_format_formatter::internal::filesystem::{FinishProgram, Repairable, in_blocks};

use super::image::{Body, Image, Inode, ROOT};
use super::state::{Existing, State};
use super::walk::walk;
use super::{Process, SimulatedFilesystem};
use crate::dumped::MemoryFile;

/// A handle on one directory in memory.
struct Handle {
    state: Rc<RefCell<State>>,
    inode: Inode,
    process: Process,
    /// True if this handle holds the directory's lock.
    locked: Cell<bool>,
}

impl Drop for Handle {
    fn drop(&mut self) {
        if self.locked.get() {
            let locked = &mut self.state.borrow_mut().locked;
            if locked.get(&self.inode) == Some(&self.process) {
                locked.remove(&self.inode);
            }
        }
    }
}

impl fmt::Debug for Handle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Handle({})", self.state.borrow().live.path(self.inode))
    }
}

/// The maximum number of bytes that one read of an open file returns. It is small, to exercise
/// short reads.
const MAX_READ_BYTES: usize = 7;

/// Opens the directory at `path`, or its nearest existing ancestor.
pub(super) fn open(
    state: &Rc<RefCell<State>>,
    process: Process,
    path: &str,
) -> Result<Opened, Fault> {
    let shared = Rc::clone(state);
    let state = state.borrow();
    state.check_not_crashed(Operation::Open)?;
    let resolved = walk(&state.live, state.working_directory, path)
        .map_err(|kind| Fault::new(Operation::Open, kind))?;
    let inode = resolved.directory;
    let directory = Box::new(Handle::new(shared, process, inode));
    let ancestors = ancestors(&state.live, inode);
    Ok(Opened::new(
        directory,
        resolved.path,
        resolved.missing,
        ancestors,
    ))
}

fn ancestors(live: &Image, inode: Inode) -> Vec<Identity> {
    let mut identities = Vec::new();
    let mut current = inode;
    while current != ROOT {
        current = live.parent(current);
        identities.push(identity(live, current));
    }
    identities
}

fn identity(live: &Image, inode: Inode) -> Identity {
    let device = live.get(inode).device;
    Identity { device, inode }
}

impl Handle {
    fn new(state: Rc<RefCell<State>>, process: Process, inode: Inode) -> Self {
        Self {
            state,
            process,
            inode,
            locked: Cell::new(false),
        }
    }

    /// Runs the callback that [`SimulatedFilesystem::before_next`] registered for `operation`.
    fn run_interference(&self, operation: Operation) {
        let mut state = self.state.borrow_mut();
        let callback = state.interference.take_if(|(at, _)| *at == operation);
        drop(state);
        if let Some((_, interfere)) = callback {
            interfere(&SimulatedFilesystem {
                state: Rc::clone(&self.state),
                process: Process::MAX,
            });
        }
    }

    /// Resolves a relative path to its parent directory and its last component.
    fn parent_of<'a>(&self, path: &[&'a str]) -> Result<(Inode, &'a str), Fault> {
        let (name, ancestors) = path.split_last().expect("a path has a name");
        self.read_state(Operation::Open, |state| {
            let mut directory = self.inode;
            for name in ancestors {
                directory = state.entry(directory, name)?.ok_or(ErrorKind::NotFound)?;
                if state.live.kind(directory) != EntryKind::Directory {
                    return Err(ErrorKind::NotADirectory);
                }
            }
            Ok((directory, *name))
        })
    }

    /// Reads the state for `operation`.
    fn read_state<T>(
        &self,
        operation: Operation,
        read: impl FnOnce(&State) -> Result<T, ErrorKind>,
    ) -> Result<T, Fault> {
        self.run_interference(operation);
        let state = self.state.borrow();
        state.check_not_crashed(operation)?;
        read(&state).map_err(|kind| Fault::new(operation, kind))
    }
}

impl Directory for Handle {
    fn identity(&self) -> Result<Identity, Fault> {
        self.read_state(Operation::Inspect, |state| {
            Ok(identity(&state.live, self.inode))
        })
    }

    fn lookup(&self, name: &str) -> Result<Option<EntryKind>, Fault> {
        self.read_state(Operation::Inspect, |state| {
            let entry = state.entry(self.inode, name)?;
            Ok(entry.map(|inode| state.live.kind(inode)))
        })
    }

    fn list(&self, max: usize) -> Result<Vec<Entry>, Fault> {
        self.read_state(Operation::List, |state| {
            state.check_accessible(self.inode)?;
            let mut entries: Vec<Entry> = state
                .live
                .entries(self.inode)
                .iter()
                .map(|(name, inode)| Entry {
                    name: name.clone(),
                    kind: state.live.kind(*inode),
                })
                .collect();
            // Like on a real file system, the order is stable but arbitrary.
            entries.sort_by_key(|entry| entry.name.bytes().rev().collect::<Vec<u8>>());
            entries.truncate(max);
            Ok(entries)
        })
    }

    fn open_directory(&self, name: &str) -> Result<Box<dyn Directory>, Fault> {
        self.read_state(Operation::Open, |state| {
            let inode = state.entry(self.inode, name)?.ok_or(ErrorKind::NotFound)?;
            if state.live.kind(inode) != EntryKind::Directory {
                return Err(ErrorKind::NotADirectory);
            }
            let child = Self::new(Rc::clone(&self.state), self.process, inode);
            Ok(Box::new(child) as Box<dyn Directory>)
        })
    }

    fn read(&self, name: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        self.read_state(Operation::Read, |state| {
            let inode = state.regular_file(self.inode, name)?;
            match &state.live.get(inode).body {
                Body::File(bytes) if bytes.len() <= max_bytes => Ok(bytes.clone()),
                Body::File(_) => Err(ErrorKind::FileTooLarge),
                other => panic!("not a file: {other:?}"),
            }
        })
    }

    fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.read_state(Operation::Open, |state| {
            let inode = state.regular_file(self.inode, name)?;
            match &state.live.get(inode).body {
                Body::File(bytes) => {
                    let file = MemoryFile::new(bytes.clone()).with_max_read(MAX_READ_BYTES);
                    Ok(Box::new(file) as Box<dyn ReadFile>)
                }
                other => panic!("not a file: {other:?}"),
            }
        })
    }

    fn open_parent(&self) -> Option<Box<dyn Directory>> {
        let parent = self.state.borrow().live.parent(self.inode);
        Some(Box::new(Self::new(
            Rc::clone(&self.state),
            self.process,
            parent,
        )))
    }

    fn create_directory(&self, name: &str) -> Result<(), Fault> {
        self.run_interference(Operation::Create);
        self.state.borrow_mut().create_directory(self.inode, name)
    }

    fn create_file(&self, name: &str, bytes: &[u8], _readers: Readers) -> Result<(), Fault> {
        let mut state = self.state.borrow_mut();
        state.create_file(self.inode, name, bytes, Ok(()))
    }

    fn begin_file(
        &self,
        name: &str,
        bytes: &[u8],
        _readers: Readers,
        _start: SyncStart,
    ) -> Result<Option<PendingSync>, Fault> {
        let Some(inode) = self
            .state
            .borrow_mut()
            .write_new_file(self.inode, name, bytes)?
        else {
            return Ok(None);
        };
        let (state, directory, name) = (Rc::clone(&self.state), self.inode, name.to_owned());
        Ok(Some(Box::new(move || {
            state.borrow_mut().sync_new_file(directory, &name, inode)
        })))
    }

    /// Takes the steps of `create_file`. A source that fails leaves a file that is not synced.
    fn copy_file(
        &self,
        name: &str,
        source: &mut dyn ReadFile,
        size: u64,
        _readers: Readers,
    ) -> Result<(), Fault> {
        let mut bytes = Vec::new();
        let read = in_blocks(source, size, &mut |block| {
            bytes.extend_from_slice(block);
            Ok(())
        });
        let mut state = self.state.borrow_mut();
        state.create_file(self.inode, name, &bytes, read)
    }

    fn rename_replacing(&self, from: &str, to: &str) -> Result<(), Fault> {
        let mut state = self.state.borrow_mut();
        state.rename(self.inode, from, to, Existing::Replaced)
    }

    fn rename_exclusively(&self, from: &str, to: &str) -> Result<(), Fault> {
        let mut state = self.state.borrow_mut();
        state.rename(self.inode, from, to, Existing::Refused)
    }

    fn remove_file(&self, name: &str) -> Result<(), Fault> {
        self.state.borrow_mut().remove_file(self.inode, name)
    }

    fn remove_directory(&self, name: &str) -> Result<(), Fault> {
        self.state.borrow_mut().remove_directory(self.inode, name)
    }

    fn sync_file(&self, name: &str) -> Result<(), Fault> {
        self.state.borrow_mut().sync_file(self.inode, name)
    }

    fn sync(&self) -> Result<Durability, Fault> {
        let line = format!("sync {}", self.state.borrow().live.path(self.inode));
        self.state.borrow_mut().sync(self.inode, line)
    }

    fn sync_parent(&self) -> Result<Durability, Fault> {
        let mut state = self.state.borrow_mut();
        let line = format!("sync_parent {}", state.live.path(self.inode));
        let parent = state.live.parent(self.inode);
        state.sync(parent, line)
    }

    /// Locks the directory. Like on a real file system, locking opens the directory, and
    /// fails if the directory may not be read.
    fn lock(&self) -> Result<Lock, Fault> {
        self.run_interference(Operation::Lock);
        let mut state = self.state.borrow_mut();
        state.check_not_crashed(Operation::Lock)?;
        let accessible = state.check_accessible(self.inode);
        accessible.map_err(|kind| Fault::new(Operation::Lock, kind))?;
        if !state.locks_directories {
            return Ok(Lock::Unsupported);
        }
        if !self.locked.get() && state.locked.contains_key(&self.inode) {
            return Err(Fault::new(Operation::Lock, ErrorKind::Busy));
        }
        state.locked.insert(self.inode, self.process);
        self.locked.set(true);
        Ok(Lock::Held)
    }

    fn locked_by(&self) -> Option<Holder> {
        let state = self.state.borrow();
        state
            .locked
            .get(&self.inode)
            .map(|process| holder(*process))
    }

    fn file_locked_by(&self, name: &str) -> Option<Holder> {
        let state = self.state.borrow();
        let inode = state.regular_file(self.inode, name).ok()?;
        state.live.get(inode).is_locked.then_some(Holder::Unknown)
    }

    fn room(&self) -> Result<Option<Room>, Fault> {
        // This creates nothing, so it must not run the interference that waits for a creation.
        let state = self.state.borrow();
        state.check_not_crashed(Operation::Create)?;
        let writable = state.check_writable(self.inode);
        writable.map_err(|kind| Fault::new(Operation::Create, kind))?;
        Ok(Some(state.live.get(self.inode).room))
    }

    fn repairable(&self) -> Option<&dyn Repairable> {
        Some(self)
    }
}

/// The disk has neither owners nor modes, and only other processes have locks on files.
impl Repairable for Handle {
    fn finish_program(&self) -> Option<FinishProgram> {
        Some(FinishProgram {
            launcher: include_bytes!("../../../host/native/finish/finish.sh"),
            jar: include_bytes!("../../../host/native/finish/finish.jar"),
        })
    }

    fn lock_file(&self, name: &str) -> Result<(), Fault> {
        self.read_state(Operation::Lock, |state| {
            let inode = state.regular_file(self.inode, name)?;
            if state.live.get(inode).is_locked {
                return Err(ErrorKind::Busy);
            }
            Ok(())
        })
    }

    fn move_exclusively(&self, from: &[&str], to: &[&str]) -> Result<(), Fault> {
        self.run_interference(Operation::Rename);
        let (source, from) = self.parent_of(from)?;
        let (target, to) = self.parent_of(to)?;
        let mut state = self.state.borrow_mut();
        if source == target {
            state.rename(source, from, to, Existing::Refused)
        } else {
            state.move_between(source, from, target, to)
        }
    }

    fn owner(&self, _name: Option<&str>) -> Result<Option<Owner>, Fault> {
        self.read_state(Operation::Inspect, |_| Ok(None))
    }

    fn set_owner(&self, _name: Option<&str>, _owner: Owner) -> Result<(), Fault> {
        Err(Fault::new(Operation::Write, ErrorKind::PermissionDenied))
    }

    fn set_readers(&self, name: &str, _readers: Readers) -> Result<(), Fault> {
        self.read_state(Operation::Write, |state| {
            state.regular_file(self.inode, name).map(drop)
        })
    }
}

/// Returns the holder that stands for `process`. It has no name.
fn holder(process: Process) -> Holder {
    Holder::Process {
        id: process.into(),
        name: None,
    }
}
