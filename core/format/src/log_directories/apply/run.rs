//! The execution of single steps.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::confirm::settled;
use super::error::{StepError, closed, file};
use crate::filesystem::{
    Directory, Durability, ErrorKind, Fault, FsError, Operation, Readers, join,
};
use crate::log_directories::progress::Journal;
use crate::log_directories::steps::{Handle, Place, PlaceOrigin, Role, Step};
use crate::log_directories::survey::{State, Survey};
use crate::meta_properties::MetaProperties;

/// The execution of steps on the directories that a survey opened.
#[derive(Debug)]
pub(crate) struct Run<'a> {
    survey: &'a Survey,
    pub(super) places: &'a [PlaceOrigin],
    /// The handles that were opened during the execution, by place.
    opened: Vec<Option<Box<dyn Directory>>>,
    /// The directories that later steps must not use, each with the error of the failed step. This
    /// step should have created the directory, or synced it or its parent.
    lost: Vec<(Place, StepError)>,
    /// The files that were written, by directory and name.
    pub(super) written: Vec<(Place, &'a str, &'a [u8])>,
    /// The directories into which it has copied a file.
    pub(super) copied: Vec<Place>,
    durability: Durability,
    /// True if any step so far has changed anything on disk.
    pub(super) has_changed: bool,
}

impl<'a> Run<'a> {
    /// Begins the execution of steps that refer to these places.
    pub(crate) fn new(survey: &'a Survey, places: &'a [PlaceOrigin]) -> Self {
        Self {
            survey,
            places,
            opened: places.iter().map(|_| None).collect(),
            lost: Vec::new(),
            written: Vec::new(),
            copied: Vec::new(),
            durability: Durability::Durable,
            has_changed: false,
        }
    }

    /// Returns the durability of the directories that were synced so far.
    pub(crate) fn durability(&self) -> Durability {
        self.durability
    }

    /// Carries out one step. After an error, the caller may carry out the steps of another log
    /// directory. If one of them needs a directory that is lost, it fails with the same error.
    ///
    /// # Errors
    /// [`StepError`].
    pub(crate) fn take(
        &mut self,
        step: &'a Step,
        journal: &mut dyn Journal,
    ) -> Result<(), StepError> {
        let taken = self.act(step, journal);
        self.has_changed |= changes(step, taken.as_ref().err());
        if let Err(error) = &taken
            && let Some(place) = self.settled_by(step)
        {
            self.lost.push((place, error.clone()));
        }
        taken
    }

    /// Returns the directory that a step creates or syncs. For [`Step::SyncParent`], returns the
    /// directory whose parent is synced.
    fn settled_by(&self, step: &Step) -> Option<Place> {
        match step {
            Step::CreateDirectory { parent, name } => {
                let created = Handle::Below {
                    parent: *parent,
                    name: name.clone(),
                };
                let mut handles = self.places.iter().map(|origin| &origin.handle);
                handles.position(|handle| *handle == created).map(Place)
            }
            Step::SyncDirectory { directory, .. } | Step::SyncParent { directory } => {
                Some(*directory)
            }
            _ => None,
        }
    }

    fn act(&mut self, step: &'a Step, journal: &mut dyn Journal) -> Result<(), StepError> {
        match step {
            Step::Announce(progress) => {
                journal.begins(progress);
                Ok(())
            }
            Step::CreateDirectory { parent, name } => {
                self.require_same_marker(*parent)?;
                let is_shared = self.settled_by(step).is_some_and(|new| self.is_above(new));
                self.on(*parent, name, |it| create_directory(it, name, is_shared))
            }
            Step::WriteFile {
                directory,
                name,
                bytes,
                readers,
            } => {
                self.require_same_marker(*directory)?;
                self.on(*directory, name, |handle| {
                    handle.create_file(name, bytes, *readers)
                })?;
                self.written.push((*directory, name, bytes));
                self.seam(*directory, name, journal)
            }
            Step::CopyFile {
                directory,
                name,
                size,
                readers,
            } => {
                self.copy(*directory, name, *size, *readers)?;
                self.copied.push(*directory);
                self.seam(*directory, name, journal)
            }
            Step::Rename {
                directory,
                from,
                to,
            } => {
                self.verify(*directory)?;
                self.require_same_marker(*directory)?;
                self.on(*directory, from, |handle| handle.rename_replacing(from, to))?;
                self.seam(*directory, to, journal)
            }
            Step::Publish {
                directory,
                from,
                to,
            } => {
                self.verify(*directory)?;
                self.publish(*directory, from, to)?;
                self.seam(*directory, to, journal)
            }
            Step::RemoveFile { directory, name } => {
                self.require_same_marker(*directory)?;
                self.on(*directory, name, |handle| handle.remove_file(name))
            }
            Step::RemoveLeftover { directory, name } => self.remove_leftover(*directory, name),
            Step::RemoveDirectory { parent, name } => {
                self.require_same_marker(*parent)?;
                self.close(*parent, name);
                self.on(*parent, name, |directory| directory.remove_directory(name))
            }
            Step::SyncDirectory { directory, witness } => self.sync(*directory, witness.as_deref()),
            Step::SyncParent { directory } => self.sync_parent(*directory),
            Step::Lock { directory } => {
                let path = self.path(*directory);
                let locked = self.handle(*directory)?.lock();
                locked.map(drop).map_err(|fault| file(fault, path))
            }
        }
    }

    /// Returns the log directory that a place belongs to: the place itself, or the directory that
    /// contains the place. Returns `None` for a place above a log directory.
    pub(super) fn log_directory(&self, place: Place) -> Option<Place> {
        match self.places.get(place.0)?.role {
            Role::Above => None,
            Role::LogDirectory => Some(place),
            Role::MetadataLog(log_directory) => Some(log_directory),
        }
    }

    fn is_above(&self, place: Place) -> bool {
        matches!(self.places.get(place.0), Some(origin) if origin.role == Role::Above)
    }

    /// Returns the `meta.properties` that a log directory had at the time of the survey.
    pub(super) fn surveyed_marker(&self, place: Place) -> Option<&'a MetaProperties> {
        let Handle::Surveyed(index) = &self.places.get(place.0)?.handle else {
            return None;
        };
        match &self.survey.directories.get(*index)?.state {
            State::Formatted(properties) => Some(properties),
            _ => None,
        }
    }

    /// Returns whether the survey found a metadata log here that the run is to keep.
    pub(super) fn keeps_metadata_log(&self, place: Place) -> bool {
        let surveyed = self
            .places
            .get(place.0)
            .and_then(|origin| match origin.handle {
                Handle::Surveyed(index) => self.survey.directories.get(index),
                Handle::Below { .. } => None,
            });
        surveyed.is_some_and(|one| one.kept == Some(crate::log_directories::Kept::MetadataLog))
    }

    fn copy(
        &mut self,
        to: Place,
        name: &str,
        size: u64,
        readers: Readers,
    ) -> Result<(), StepError> {
        self.require_same_marker(to)?;
        let source = self.survey.source.as_ref();
        let source = source.ok_or_else(|| closed(self.path(to)))?;
        let unread = |fault| file(fault, join(&source.path, name));
        let mut from = if name == source.new_name {
            source.new_file.open()
        } else {
            source.directory.open_file(name).map_err(unread)?
        };
        let copy = |handle: &dyn Directory| handle.copy_file(name, from.as_mut(), size, readers);
        match self.on(to, name, copy) {
            Err(StepError::File(error)) if error.fault.operation == Operation::Read => {
                Err(unread(error.fault))
            }
            copied => copied,
        }
    }

    /// Removes a file that does no harm, if this user may change its directory.
    fn remove_leftover(&mut self, place: Place, name: &str) -> Result<(), StepError> {
        let removed = self.on(place, name, |handle| handle.remove_file(name));
        match removed.and_then(|()| self.sync(place, None)) {
            Err(StepError::File(FsError { fault, .. }))
                if matches!(
                    fault.kind,
                    ErrorKind::PermissionDenied | ErrorKind::ReadOnly
                ) =>
            {
                Ok(())
            }
            ended => ended,
        }
    }

    /// Syncs the parent of a place. Two errors are ignored. A read-only file system has no changes
    /// that a sync could write. A user who may not open the parent is unlikely to have created an
    /// entry in it.
    fn sync_parent(&mut self, place: Place) -> Result<(), StepError> {
        let path = join(&self.path(place), "..");
        match settled(self.handle(place)?.sync_parent()) {
            Ok(Some(Durability::BestEffort)) => self.durability = Durability::BestEffort,
            Ok(Some(Durability::Durable) | None)
            | Err(Fault {
                kind: ErrorKind::PermissionDenied,
                ..
            }) => {}
            Err(fault) => return Err(file(fault, path)),
        }
        Ok(())
    }

    fn sync(&mut self, place: Place, witness: Option<&str>) -> Result<(), StepError> {
        let durability = match self.handle(place)?.sync() {
            // A user may create entries in a directory that they may not open. An error would not
            // help: the next run would find the new entry and continue.
            Err(fault) if fault.kind == ErrorKind::PermissionDenied && self.is_above(place) => {
                Durability::BestEffort
            }
            synced => synced.map_err(|fault| file(fault, self.path(place)))?,
        };
        if durability == Durability::BestEffort {
            self.durability = durability;
            if let Some(name) = witness {
                self.on(place, name, |handle| handle.sync_file(name))?;
            }
        }
        Ok(())
    }

    /// Carries out an operation on an entry of a place, and adds the path to its error.
    fn on(
        &mut self,
        place: Place,
        name: &str,
        act: impl FnOnce(&dyn Directory) -> Result<(), Fault>,
    ) -> Result<(), StepError> {
        let path = join(&self.path(place), name);
        act(self.handle(place)?).map_err(|fault| file(fault, path))
    }

    fn seam(&self, place: Place, name: &str, journal: &dyn Journal) -> Result<(), StepError> {
        if journal.fails_after(name) {
            return Err(StepError::Injected {
                path: join(&self.path(place), name),
            });
        }
        Ok(())
    }

    /// Closes the directory `name` before it is removed. As long as a removed directory is open,
    /// its inode is not free, and the run may need the inode.
    fn close(&mut self, parent: Place, name: &str) {
        let removed = Handle::Below {
            parent,
            name: name.into(),
        };
        for (origin, opened) in self.places.iter().zip(&mut self.opened) {
            if origin.handle == removed {
                *opened = None;
            }
        }
    }

    /// Returns the handle of a place, which is opened at its first use.
    pub(super) fn handle(&mut self, place: Place) -> Result<&dyn Directory, StepError> {
        if let Some((_, error)) = self.lost.iter().find(|(lost, _)| *lost == place) {
            return Err(error.clone());
        }
        self.open(place)?;
        match self.places.get(place.0).map(|origin| &origin.handle) {
            Some(Handle::Surveyed(index)) => self.surveyed(*index),
            _ => self.opened.get(place.0).and_then(Option::as_deref),
        }
        .ok_or_else(|| closed(self.path(place)))
    }

    fn surveyed(&self, index: usize) -> Option<&dyn Directory> {
        let (_, opened) = self.survey.directories.get(index)?.opened.as_ref()?;
        Some(opened.directory.as_ref())
    }

    fn open(&mut self, place: Place) -> Result<(), StepError> {
        let Some(PlaceOrigin {
            path,
            handle: Handle::Below { parent, name },
            ..
        }) = self.places.get(place.0)
        else {
            return Ok(());
        };
        if self.opened.get(place.0).is_some_and(Option::is_some) {
            return Ok(());
        }
        let directory = self
            .handle(*parent)?
            .open_directory(name)
            .map_err(|fault| file(fault, path.clone()))?;
        if let Some(slot) = self.opened.get_mut(place.0) {
            *slot = Some(directory);
        }
        Ok(())
    }

    pub(super) fn path(&self, place: Place) -> String {
        place.path(self.places).into()
    }
}

/// Returns whether a step changed anything on disk. `error` is the error that the step
/// ended with, if any. A file that was created but not fully written counts as a change.
fn changes(step: &Step, error: Option<&StepError>) -> bool {
    match (step, error) {
        (
            Step::Announce(_)
            | Step::SyncDirectory { .. }
            | Step::SyncParent { .. }
            | Step::Lock { .. },
            _,
        ) => false,
        (_, None | Some(StepError::Injected { .. })) => true,
        (Step::WriteFile { .. } | Step::CopyFile { .. }, Some(StepError::File(error))) => {
            // The source is read when the copy exists.
            matches!(
                error.fault.operation,
                Operation::Read | Operation::Write | Operation::Sync
            )
        }
        _ => false,
    }
}

/// Nodes on one machine may be formatted at once, below a shared parent that each of their runs
/// creates. The next step opens that parent, and follows no link.
fn create_directory(parent: &dyn Directory, name: &str, is_shared: bool) -> Result<(), Fault> {
    match parent.create_directory(name) {
        Err(fault) if is_shared && fault.kind == ErrorKind::AlreadyExists => Ok(()),
        created => created,
    }
}
