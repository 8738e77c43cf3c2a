//! Executes the steps of a plan one by one, and opens each directory ([`Place`]) at its first use.
#![deny(clippy::wildcard_enum_match_arm)]

mod syncs;

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use super::error::{StepError, file_error, missing_handle_error};
use crate::filesystem::{
    Directory, Durability, ErrorKind, Fault, FsError, Operation, PendingSync, Readers, SyncStart,
    join,
};
use crate::layout::METADATA_PARTITION;
use crate::log_directories::progress::ProgressListener;
use crate::log_directories::steps::{HandleSource, Place, PlaceOrigin, Role, Step};
use crate::log_directories::survey::{KeptContent, State, Survey};
use crate::meta_properties::MetaProperties;
use syncs::{UnsyncedFile, sync_start};

/// A file that this run wrote. It is read back before its log directory is published.
#[derive(Debug, Clone, Copy)]
pub(super) struct WrittenFile<'a> {
    pub(super) directory: Place,
    pub(super) name: &'a str,
    pub(super) bytes: &'a [u8],
}

/// A directory that this run has created.
#[derive(Debug, Clone, Copy)]
pub(super) struct CreatedDirectory<'a> {
    pub(super) parent: Place,
    pub(super) name: &'a str,
}

/// The execution of steps on the directories that a survey opened.
#[derive(derive_more::Debug)]
pub(crate) struct Executor<'a> {
    survey: &'a Survey,
    pub(super) places: &'a [PlaceOrigin],
    /// The handles that were opened during the execution, by place.
    opened: Vec<Option<Box<dyn Directory>>>,
    /// The directories that could not be created or made durable, each with the error. Later steps
    /// must not use them.
    failed: Vec<(Place, StepError)>,
    pub(super) written: Vec<WrittenFile<'a>>,
    unsynced: Vec<UnsyncedFile>,
    sync_start: SyncStart,
    /// The syncs that have started for the next steps, which are all [`Step::SyncDirectory`].
    #[debug(skip)]
    started_syncs: VecDeque<PendingSync<Durability>>,
    /// The log directories whose metadata log this run has made private.
    pub(super) with_private_log: Vec<Place>,
    /// The directories that this run has created, in that order.
    pub(super) created: Vec<CreatedDirectory<'a>>,
    durability: Durability,
    /// True if any step so far has changed anything on disk.
    pub(super) has_changed: bool,
}

impl<'a> Executor<'a> {
    /// Begins the execution of steps that refer to these places.
    pub(crate) fn new(survey: &'a Survey, places: &'a [PlaceOrigin]) -> Self {
        Self {
            survey,
            places,
            opened: places.iter().map(|_| None).collect(),
            failed: Vec::new(),
            written: Vec::new(),
            unsynced: Vec::new(),
            sync_start: sync_start(survey),
            started_syncs: VecDeque::new(),
            with_private_log: Vec::new(),
            created: Vec::new(),
            durability: Durability::Durable,
            has_changed: false,
        }
    }

    /// Returns the durability of the directories that were synced so far.
    pub(crate) fn durability(&self) -> Durability {
        self.durability
    }

    /// Executes one step. After an error, the caller may continue with the steps of another log
    /// directory. A step that needs a failed directory returns that directory's error.
    ///
    /// `next_steps` are those that the caller executes directly after this one, unless it fails.
    ///
    /// # Errors
    /// [`StepError`].
    pub(crate) fn execute(
        &mut self,
        step: &'a Step,
        next_steps: &[Step],
        listener: &mut dyn ProgressListener,
    ) -> Result<(), StepError> {
        let result = self
            .sync_files_before(step)
            .and_then(|()| self.dispatch(step, next_steps, listener));
        if result.is_err() {
            // These files stay leftovers, and must not fail the steps of another log directory.
            self.unsynced.clear();
            self.started_syncs.clear();
        }
        self.has_changed |= has_changed_disk(step, result.as_ref().err());
        if let Err(error) = &result
            && let Some(place) = self.created_or_synced_place(step)
        {
            self.failed.push((place, error.clone()));
        }
        result
    }

    /// Returns the directory that a step creates or syncs. For [`Step::SyncParent`], returns the
    /// directory whose parent is synced.
    fn created_or_synced_place(&self, step: &Step) -> Option<Place> {
        match step {
            Step::CreateDirectory { parent, name } => {
                let created = HandleSource::Child {
                    parent: *parent,
                    name: name.clone(),
                };
                let mut handles = self.places.iter().map(|origin| &origin.handle);
                handles.position(|handle| *handle == created).map(Place)
            }
            Step::SyncDirectory { directory, .. } | Step::SyncParent { directory } => {
                Some(*directory)
            }
            Step::Announce(_)
            | Step::RestrictMetadataLog { .. }
            | Step::WriteFile { .. }
            | Step::Rename { .. }
            | Step::Publish { .. }
            | Step::RemoveFile { .. }
            | Step::RemoveLeftover { .. }
            | Step::RemoveDirectory { .. }
            | Step::Lock { .. } => None,
        }
    }

    fn dispatch(
        &mut self,
        step: &'a Step,
        next_steps: &[Step],
        listener: &mut dyn ProgressListener,
    ) -> Result<(), StepError> {
        match step {
            Step::Announce(progress) => {
                listener.begins(progress);
                Ok(())
            }
            Step::CreateDirectory { parent, name } => self.create_directory(step, *parent, name),
            Step::RestrictMetadataLog { parent } => self.restrict_metadata_log(*parent),
            Step::WriteFile {
                directory,
                name,
                bytes,
                readers,
            } => {
                self.require_unchanged_meta_properties(*directory)?;
                self.write_file(*directory, name, bytes, *readers)?;
                self.written.push(WrittenFile {
                    directory: *directory,
                    name,
                    bytes,
                });
                self.inject_failure(*directory, name, listener)
            }
            Step::Rename {
                directory,
                from,
                to,
            } => {
                self.verify_written_files(*directory)?;
                self.require_unchanged_meta_properties(*directory)?;
                self.with_handle(*directory, from, |handle| handle.rename_replacing(from, to))?;
                self.inject_failure(*directory, to, listener)
            }
            Step::Publish {
                directory,
                from,
                to,
            } => {
                self.verify_written_files(*directory)?;
                self.publish(*directory, from, to)?;
                self.inject_failure(*directory, to, listener)
            }
            Step::RemoveFile { directory, name } => {
                self.require_unchanged_meta_properties(*directory)?;
                self.with_handle(*directory, name, |handle| handle.remove_file(name))
            }
            Step::RemoveLeftover { directory, name } => self.remove_leftover(*directory, name),
            Step::RemoveDirectory { parent, name } => {
                self.require_unchanged_meta_properties(*parent)?;
                self.close(*parent, name);
                self.with_handle(*parent, name, |directory| directory.remove_directory(name))
            }
            Step::SyncDirectory { directory, witness } => {
                let started = self.started_syncs.pop_front();
                if started.is_none() {
                    self.start_directory_syncs(next_steps);
                }
                self.complete_sync(*directory, witness.as_deref(), started)
            }
            Step::SyncParent { directory } => self.sync_parent(*directory),
            Step::Lock { directory } => self.lock(*directory),
        }
    }

    fn write_file(
        &mut self,
        directory: Place,
        name: &str,
        bytes: &[u8],
        readers: Readers,
    ) -> Result<(), StepError> {
        let path = join(&self.path(directory), name);
        let start = self.sync_start;
        match self
            .handle(directory)?
            .begin_file(name, bytes, readers, start)
        {
            Ok(Some(sync)) => self.unsynced.push(UnsyncedFile { path, sync }),
            Ok(None) => {}
            Err(fault) => return Err(file_error(fault, path)),
        }
        Ok(())
    }

    /// Creates the directory of a [`Step::CreateDirectory`].
    ///
    /// An ancestor of a log directory may already exist: nodes on one machine may be formatted
    /// concurrently below a shared parent. The next step opens it without following a link.
    fn create_directory(
        &mut self,
        step: &Step,
        parent: Place,
        name: &'a str,
    ) -> Result<(), StepError> {
        self.require_unchanged_meta_properties(parent)?;
        let may_exist = self
            .created_or_synced_place(step)
            .is_some_and(|new| self.is_ancestor(new));
        match self.with_handle(parent, name, |handle| handle.create_directory(name)) {
            Ok(()) => self.created.push(CreatedDirectory { parent, name }),
            Err(StepError::File(FsError { fault, .. }))
                if may_exist && fault.kind == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error),
        }
        Ok(())
    }

    fn restrict_metadata_log(&mut self, parent: Place) -> Result<(), StepError> {
        self.require_unchanged_meta_properties(parent)?;
        self.with_handle(parent, METADATA_PARTITION, |handle| {
            handle.restrict_directory(METADATA_PARTITION)
        })?;
        self.with_private_log.push(parent);
        Ok(())
    }

    fn lock(&mut self, place: Place) -> Result<(), StepError> {
        let path = self.path(place);
        let locked = self.handle(place)?.lock();
        locked.map(drop).map_err(|fault| file_error(fault, path))
    }

    /// Returns the log directory that a place belongs to: the place itself, or the directory that
    /// contains the place. Returns `None` for a place above a log directory.
    pub(super) fn log_directory(&self, place: Place) -> Option<Place> {
        match self.places.get(place.0)?.role {
            Role::Ancestor => None,
            Role::LogDirectory => Some(place),
            Role::MetadataLog(log_directory) => Some(log_directory),
        }
    }

    fn is_ancestor(&self, place: Place) -> bool {
        matches!(self.places.get(place.0), Some(origin) if origin.role == Role::Ancestor)
    }

    /// Returns the `meta.properties` that a log directory had at the time of the survey.
    pub(super) fn surveyed_meta_properties(&self, place: Place) -> Option<&'a MetaProperties> {
        let HandleSource::Surveyed(index) = &self.places.get(place.0)?.handle else {
            return None;
        };
        match &self.survey.directories.get(*index)?.state {
            State::Formatted(properties) => Some(properties),
            State::Absent
            | State::Empty
            | State::Interrupted(_)
            | State::Unreadable(_)
            | State::Foreign { .. } => None,
        }
    }

    /// Returns whether the survey found a metadata log here that the run is to keep.
    pub(super) fn keeps_metadata_log(&self, place: Place) -> bool {
        let surveyed = self
            .places
            .get(place.0)
            .and_then(|origin| match origin.handle {
                HandleSource::Surveyed(index) => self.survey.directories.get(index),
                HandleSource::Child { .. } => None,
            });
        surveyed.is_some_and(|directory| directory.kept == Some(KeptContent::MetadataLog))
    }

    /// Removes a harmless file of an interrupted run, if this user may change its directory.
    fn remove_leftover(&mut self, place: Place, name: &str) -> Result<(), StepError> {
        let removed = self.with_handle(place, name, |handle| handle.remove_file(name));
        match removed.and_then(|()| self.sync(place)) {
            Err(StepError::File(FsError { fault, .. }))
                if matches!(
                    fault.kind,
                    ErrorKind::PermissionDenied | ErrorKind::ReadOnly
                ) =>
            {
                Ok(())
            }
            result => result,
        }
    }

    /// Carries out an operation on an entry of a place, and adds the path to its error.
    pub(super) fn with_handle(
        &mut self,
        place: Place,
        name: &str,
        operation: impl FnOnce(&dyn Directory) -> Result<(), Fault>,
    ) -> Result<(), StepError> {
        let path = join(&self.path(place), name);
        operation(self.handle(place)?).map_err(|fault| file_error(fault, path))
    }

    /// Fails if a test has asked for a failure after this file (`KRABKA_FORMAT_FAIL_AFTER`).
    fn inject_failure(
        &self,
        place: Place,
        name: &str,
        listener: &dyn ProgressListener,
    ) -> Result<(), StepError> {
        if listener.fails_after(name) {
            return Err(StepError::Injected {
                path: join(&self.path(place), name),
            });
        }
        Ok(())
    }

    /// Closes the directory `name` before it is removed. As long as a removed directory is open,
    /// its inode is not free, and the run may need the inode.
    pub(super) fn close(&mut self, parent: Place, name: &str) {
        let removed = HandleSource::Child {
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
        if let Some((_, error)) = self.failed.iter().find(|(failed, _)| *failed == place) {
            return Err(error.clone());
        }
        self.open(place)?;
        match self.places.get(place.0).map(|origin| &origin.handle) {
            Some(HandleSource::Surveyed(index)) => self.surveyed_handle(*index),
            _ => self.opened.get(place.0).and_then(Option::as_deref),
        }
        .ok_or_else(|| missing_handle_error(self.path(place)))
    }

    fn surveyed_handle(&self, index: usize) -> Option<&dyn Directory> {
        let (_, opened) = self.survey.directories.get(index)?.opened.as_ref()?;
        Some(opened.directory.as_ref())
    }

    fn open(&mut self, place: Place) -> Result<(), StepError> {
        let Some(PlaceOrigin {
            path,
            handle: HandleSource::Child { parent, name },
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
            .map_err(|fault| file_error(fault, path.clone()))?;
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
fn has_changed_disk(step: &Step, error: Option<&StepError>) -> bool {
    let has_finished = matches!(error, None | Some(StepError::Injected { .. }));
    match step {
        Step::Announce(_)
        | Step::SyncDirectory { .. }
        | Step::SyncParent { .. }
        | Step::Lock { .. } => false,
        Step::WriteFile { .. } => {
            let Some(StepError::File(error)) = error else {
                return has_finished;
            };
            matches!(error.fault.operation, Operation::Write | Operation::Sync)
        }
        Step::CreateDirectory { .. }
        | Step::RestrictMetadataLog { .. }
        | Step::Rename { .. }
        | Step::Publish { .. }
        | Step::RemoveFile { .. }
        | Step::RemoveLeftover { .. }
        | Step::RemoveDirectory { .. } => has_finished,
    }
}
