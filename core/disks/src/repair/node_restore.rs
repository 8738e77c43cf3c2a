//! Applies a restore to one node as a repair (INV-10), and undoes it.
//!
//! The work is a single group of changes that moves `meta.properties` aside first and writes the
//! new file last, so Kafka cannot start on a half-restored node. Both applying and undoing can
//! resume after a crash, until the node has started.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Note;
use krabka_format_formatter::filesystem::{Filesystem, FsError};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::apply::{self, OpenSource, rename, sync_former_parent};
use super::disks::Disks;
use super::folder::Folder;
use super::owner_notes;
use super::plan::Plan;
use super::previous_run::{self, PreviousRun};
use super::progress::{Progress, Stage, is_done};
use super::record::{Attempt, BEGUN, DONE, MOVED, Record, VERSION, components};
use super::start_detector::StartDetector;
use super::{Machine, RepairError, create};
use crate::remedy::{Edit, FindingId, RestoredLog, Work};

/// The file name of an abandoned record, which is never resumed.
const UNDONE: &str = "undone.json";

/// The log directories of a stopped node, locked.
pub(crate) struct LockedNode<'a> {
    disks: Disks,
    detector: Option<StartDetector<'a>>,
}

/// A complete or interrupted restore on which the node has not yet started.
pub(crate) struct PendingRestore {
    attempt: Attempt,
    record: Record,
    pub(crate) log: RestoredLog,
    pub(crate) is_finished: bool,
}

impl PendingRestore {
    /// Finds the pending restore in a metadata log directory.
    pub(crate) fn find(metadata_dir: &Folder) -> Result<Option<Self>, RepairError> {
        let is_formatted = metadata_dir.kind(FILE_NAME)?.is_some();
        for restore in Self::all(metadata_dir)? {
            if restore.awaits_first_start(metadata_dir)? || !restore.is_finished && !is_formatted {
                return Ok(Some(restore));
            }
        }
        Ok(None)
    }

    /// Returns whether the restore may still have to write `meta.properties` on this disk.
    pub(crate) fn has_yet_to_format(&self, disk: usize) -> bool {
        let mut entry_paths = self.record.work.entry_paths();
        !self.is_finished && entry_paths.any(|path| path.disk == disk && path.entry == FILE_NAME)
    }

    fn all(metadata_dir: &Folder) -> Result<Vec<Self>, RepairError> {
        let mut all = Vec::new();
        for attempt in Attempt::all(metadata_dir)? {
            for name in [BEGUN, DONE] {
                if metadata_dir.kind_below(&attempt.file(name))?.is_none() {
                    continue;
                }
                let record = Record::read(metadata_dir, &attempt, name)?;
                if let Some(log) = record.work.restored_log().cloned() {
                    let attempt = attempt.clone();
                    let is_finished = name == DONE;
                    all.push(Self {
                        attempt,
                        record,
                        log,
                        is_finished,
                    });
                }
            }
        }
        Ok(all)
    }

    /// Returns whether the last change is done, and no start has added its files to the log.
    fn awaits_first_start(&self, metadata_dir: &Folder) -> Result<bool, FsError> {
        match self.record.work.changes().last() {
            Some(last_change) if is_done(metadata_dir, &self.attempt, last_change)? => {
                is_log_as_restored(metadata_dir, &self.log)
            }
            _ => Ok(false),
        }
    }
}

/// Returns whether the metadata log has exactly the restored files, with their sizes.
fn is_log_as_restored(metadata_dir: &Folder, log: &RestoredLog) -> Result<bool, FsError> {
    for file in &log.files {
        if metadata_dir.size_below(&[METADATA_PARTITION, &file.name])? != Some(file.size) {
            return Ok(false);
        }
    }
    Ok(metadata_dir.enter(METADATA_PARTITION)?.list()?.len() == log.files.len())
}

impl<'a> LockedNode<'a> {
    pub(crate) fn lock(
        filesystem: &'a dyn Filesystem,
        paths: &[String],
    ) -> Result<Self, RepairError> {
        let mut disks = Disks::open(filesystem, paths)?;
        disks.inherit_owner();
        disks.lock()?;
        let detector = StartDetector::begin(filesystem, &disks);
        Ok(Self { disks, detector })
    }

    /// Returns whether new files belong to root, because root is running and the node's user is
    /// unknown.
    pub(crate) fn is_owned_by_root(&self) -> bool {
        let is_root = |metadata_dir: &Folder| matches!(metadata_dir.owner(None), Ok(Some(_)));
        self.disks.owner.is_none() && self.disks.folder(0).is_ok_and(is_root)
    }

    /// Returns the notes and warnings about the owner of the new files.
    pub(crate) fn owner_notes(&self, filesystem: &dyn Filesystem) -> Vec<Note> {
        let mut notes = owner_notes::on_links(&self.disks, filesystem);
        notes.extend(owner_notes::on_new_files(&self.disks));
        notes
    }

    /// Starts a restore in a new attempt.
    pub(crate) fn begin(
        &mut self,
        id: FindingId,
        work: Work,
        source: OpenSource<'_>,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        self.disks.require_writable(&work)?;
        self.disks.require_free_space(&work)?;
        self.complete_locking(&work)?;
        self.sync_undone()?;
        let metadata_dir = self.disks.folder(0)?;
        // Abandon stale records. Without `meta.properties`, they would look pending again.
        for previous in PendingRestore::all(metadata_dir)?
            .iter()
            .filter(|restore| !restore.is_finished)
        {
            abandon(metadata_dir, &previous.attempt)?;
        }
        let mut attempt = match previous_run::latest(&self.disks, id)? {
            PreviousRun::NotFound(free) => free,
            PreviousRun::Unfinished(used) | PreviousRun::Finished(used) => used.attempt.next(),
        };
        if metadata_dir.kind_below(&attempt.file(UNDONE))?.is_some() {
            attempt = attempt.next();
        }
        let record = Record {
            version: VERSION,
            last_segment: None,
            work,
        };
        self.execute(attempt, record, source, machine)
    }

    /// Resumes an interrupted restore. For a complete restore, only the last sync is repeated.
    pub(crate) fn resume(
        &mut self,
        pending: PendingRestore,
        source: OpenSource<'_>,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        if pending.is_finished {
            let metadata_dir = self.disks.folder(0)?;
            return Ok(metadata_dir.within(&pending.attempt.folder(), Folder::sync)?);
        }
        self.prepare_to_resume(&pending)?;
        self.execute(pending.attempt, pending.record, source, machine)
    }

    /// Reverts the changes in reverse order, so that after a crash the applied changes are still a
    /// prefix of the plan.
    pub(crate) fn undo(&mut self, pending: &PendingRestore) -> Result<(), RepairError> {
        self.prepare_to_resume(pending)?;
        let attempt = &pending.attempt;
        let work = &pending.record.work;
        let metadata_dir = self.disks.folder(0)?;
        if pending.is_finished {
            rename(metadata_dir, &attempt.file(DONE), &attempt.file(BEGUN))?;
        }
        metadata_dir.within(&attempt.folder(), Folder::sync)?;
        let changes: Vec<_> = work.changes().collect();
        let done = match Progress::observe(&self.disks, attempt, work)?
            .groups
            .first()
        {
            Some(Stage::Done) => changes.len(),
            Some(Stage::Started { done }) => *done,
            Some(Stage::Untouched) | None => 0,
        };
        for (index, change) in changes.into_iter().enumerate().rev() {
            let disk = self.disks.folder(change.entry_path.disk)?;
            let entry = &components(&change.entry_path);
            let aside = &attempt.moved_path(change);
            if index < done {
                match change.edit {
                    Edit::MoveAside | Edit::Replace => rename(disk, aside, entry)?,
                    Edit::Write(_) | Edit::Salvage(_) | Edit::Restore(_) => {
                        let free = disk.within(&attempt.folder(), create::partial_name)?;
                        rename(disk, entry, &attempt.file(&free))?;
                    }
                    // No restore plans these edits.
                    Edit::Rename(_) | Edit::Return { .. } | Edit::AddDirectory { .. } => {
                        return Err(invalid_record(metadata_dir, attempt));
                    }
                }
            }
            // A killed run may have left its last rename without a sync.
            for path in [entry.as_slice(), aside, &attempt.file(BEGUN)] {
                sync_former_parent(disk, path)?;
            }
        }
        Ok(abandon(metadata_dir, attempt)?)
    }

    /// Makes the end of every earlier undo durable. Its run may have been killed after it had moved
    /// `meta.properties` back, or renamed its record. No restore is pending from then on.
    pub(crate) fn sync_undone(&self) -> Result<(), FsError> {
        if self.disks.is_absent(0) {
            return Ok(());
        }
        let metadata_dir = self.disks.folder(0)?;
        for attempt in Attempt::all(metadata_dir)? {
            if metadata_dir.kind_below(&attempt.file(DONE))?.is_some() {
                continue;
            }
            let moved = [&attempt.file(MOVED)[..], &[FILE_NAME]].concat();
            for path in [&[FILE_NAME][..], &moved, &attempt.file(UNDONE)] {
                sync_former_parent(metadata_dir, path)?;
            }
        }
        Ok(())
    }

    fn prepare_to_resume(&mut self, pending: &PendingRestore) -> Result<(), RepairError> {
        if !pending.record.has_valid_disk_indexes(&self.disks) {
            return Err(invalid_record(self.disks.folder(0)?, &pending.attempt));
        }
        self.disks.require_writable(&pending.record.work)?;
        self.complete_locking(&pending.record.work)
    }

    /// Creates the missing directories and locks, and checks that the node has not run meanwhile.
    fn complete_locking(&mut self, work: &Work) -> Result<(), RepairError> {
        for index in 0..self.disks.count() {
            self.disks.create(index)?;
            self.disks.folder(index)?.sync_own_entry()?;
        }
        self.disks.take_missing_locks(work, &mut false)?;
        self.disks.confirm_locks()?;
        self.detector
            .iter()
            .try_for_each(|detector| detector.require_not_started(&Work::default()))
    }

    fn execute(
        &mut self,
        attempt: Attempt,
        record: Record,
        source: OpenSource<'_>,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        let plan = Plan {
            attempt,
            record,
            is_new: false,
            undo_script: None,
        };
        apply::apply(&plan, &mut self.disks, Some(source), machine)?;
        let metadata_dir = self.disks.folder(0)?;
        match plan.record.work.restored_log() {
            Some(log) if !is_log_as_restored(metadata_dir, log)? => {
                Err(RepairError::Started(metadata_dir.path.clone()))
            }
            _ => Ok(()),
        }
    }
}

fn invalid_record(metadata_dir: &Folder, attempt: &Attempt) -> RepairError {
    RepairError::InvalidRecord(join(&metadata_dir.path, &attempt.folder().join("/")))
}

fn abandon(metadata_dir: &Folder, attempt: &Attempt) -> Result<(), FsError> {
    // An interrupted undo may not have synced its last rename.
    metadata_dir.sync()?;
    rename(metadata_dir, &attempt.file(BEGUN), &attempt.file(UNDONE))?;
    metadata_dir.within(&attempt.folder(), Folder::sync)
}
