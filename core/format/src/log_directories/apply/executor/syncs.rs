//! Syncs the files and directories of a plan, and lets syncs overlap where their order does not matter.

use alloc::string::String;

use super::Executor;
use crate::filesystem::{Durability, ErrorKind, Fault, PendingSync, SyncStart, join};
use crate::log_directories::apply::confirm::ignore_read_only;
use crate::log_directories::apply::error::{StepError, file_error};
use crate::log_directories::steps::{Place, Step};
use crate::log_directories::survey::Survey;

/// The most syncs that are pending at once. Each has an open descriptor, and may have a thread.
const MAX_PENDING_SYNCS: usize = 16;

/// A file that was written, and still has to be synced.
#[derive(derive_more::Debug)]
pub(super) struct UnsyncedFile {
    pub(super) path: String,
    #[debug(skip)]
    pub(super) sync: PendingSync,
}

/// Chooses background syncs if the log directories are on several file systems. On a single one, the
/// syncs wait for the same disk, and threads save little or nothing.
pub(super) fn sync_start(survey: &Survey) -> SyncStart {
    let opened = survey
        .directories
        .iter()
        .flat_map(|directory| &directory.opened);
    let mut devices = opened.map(|(identity, _)| identity.device);
    let first = devices.next();
    if devices.any(|device| Some(device) != first) {
        SyncStart::Background
    } else {
        SyncStart::Deferred
    }
}

impl Executor<'_> {
    /// Syncs the written files, unless the step only stages more. So no directory is synced, and
    /// nothing is renamed or removed, before they are on stable storage.
    pub(super) fn sync_files_before(&mut self, step: &Step) -> Result<(), StepError> {
        let can_wait = match step {
            Step::Announce(_)
            | Step::CreateDirectory { .. }
            | Step::RestrictMetadataLog { .. }
            | Step::WriteFile { .. }
            | Step::Lock { .. } => self.unsynced.len() < MAX_PENDING_SYNCS,
            Step::Rename { .. }
            | Step::Publish { .. }
            | Step::RemoveFile { .. }
            | Step::RemoveLeftover { .. }
            | Step::RemoveDirectory { .. }
            | Step::SyncDirectory { .. }
            | Step::SyncParent { .. } => false,
        };
        if !can_wait {
            for UnsyncedFile { path, sync } in core::mem::take(&mut self.unsynced) {
                sync().map_err(|fault| file_error(fault, path))?;
            }
        }
        Ok(())
    }

    /// Syncs the parent of a place. Two errors are ignored. A read-only file system has no changes
    /// that a sync could write. A user who may not open the parent is unlikely to have created an
    /// entry in it.
    pub(super) fn sync_parent(&mut self, place: Place) -> Result<(), StepError> {
        let path = join(&self.path(place), "..");
        match ignore_read_only(self.handle(place)?.sync_parent()) {
            Ok(Some(Durability::BestEffort)) => self.durability = Durability::BestEffort,
            Ok(Some(Durability::Durable) | None)
            | Err(Fault {
                kind: ErrorKind::PermissionDenied,
                ..
            }) => {}
            Err(fault) => return Err(file_error(fault, path)),
        }
        Ok(())
    }

    /// Starts the syncs of directories with which `steps` begins. Nothing changes between them, so
    /// their order does not matter. Each step still waits for its own result.
    pub(super) fn start_directory_syncs(&mut self, steps: &[Step]) {
        // WebAssembly has no threads, and its programs should be small.
        if cfg!(target_family = "wasm") || self.sync_start == SyncStart::Deferred {
            return;
        }
        for step in steps.iter().take(MAX_PENDING_SYNCS) {
            if let Step::SyncDirectory { directory, .. } = step
                && let Ok(handle) = self.handle(*directory)
                && let Some(started) = handle.begin_sync()
            {
                self.started_syncs.push_back(started);
            } else {
                return;
            }
        }
    }

    pub(in crate::log_directories::apply) fn sync(
        &mut self,
        place: Place,
    ) -> Result<(), StepError> {
        self.complete_sync(place, None, None)
    }

    /// Syncs a directory, or waits for the sync that has `started`. If the platform cannot sync a
    /// directory, syncs the file `witness` in it.
    pub(super) fn complete_sync(
        &mut self,
        place: Place,
        witness: Option<&str>,
        started: Option<PendingSync<Durability>>,
    ) -> Result<(), StepError> {
        let synced = match started {
            Some(wait) => wait(),
            None => self.handle(place)?.sync(),
        };
        let durability = match synced {
            // A user may create entries in a directory that they may not open. An error would not
            // help: the next run would find the new entry and continue.
            Err(fault) if fault.kind == ErrorKind::PermissionDenied && self.is_ancestor(place) => {
                Durability::BestEffort
            }
            synced => synced.map_err(|fault| file_error(fault, self.path(place)))?,
        };
        if durability == Durability::BestEffort {
            self.durability = durability;
            if let Some(name) = witness {
                self.with_handle(place, name, |handle| handle.sync_file(name))?;
            }
        }
        Ok(())
    }
}
