//! A node's part of a restore, carried out as a repair (INV-10), and its undoing.
//!
//! The work has one part. It takes `meta.properties` away first, and writes it last, so no node starts
//! on half of it.

use alloc::string::String;
use alloc::vec::Vec;

use super::apply::{self, OpenSource, rename, sync_former_parent};
use super::disks::Disks;
use super::folder::Folder;
use super::plan::Plan;
use super::previous_run::{self, Earlier};
use super::progress::{Progress, Stage, is_done};
use super::record::{Attempt, BEGUN, DONE, Record, names};
use super::start_detector::Watch;
use super::{Machine, RepairError, create};
use crate::filesystem::{Filesystem, FsError, join};
use crate::layout::METADATA_PARTITION;
use crate::meta_properties::FILE_NAME;
use crate::remedy::{Edit, FindingId, RestoredLog, Work};

/// The name of a record that no run goes on with.
const UNDONE: &str = "undone.json";

/// The log directories of a stopped node, locked.
pub(crate) struct Stopped<'a> {
    disks: Disks,
    watch: Option<Watch<'a>>,
}

/// A restore on which the node has not started.
pub(crate) struct Pending {
    attempt: Attempt,
    record: Record,
    pub(crate) log: RestoredLog,
    pub(crate) is_finished: bool,
}

impl Pending {
    /// Looks into a metadata log directory.
    pub(crate) fn find(home: &Folder) -> Result<Option<Self>, RepairError> {
        let has_marker = home.kind(FILE_NAME)?.is_some();
        for restore in Self::all(home)? {
            if restore.is_untouched(home)? || !restore.is_finished && !has_marker {
                return Ok(Some(restore));
            }
        }
        Ok(None)
    }

    /// Returns whether a log directory may still have to get its `meta.properties`.
    pub(crate) fn formats(&self, disk: usize) -> bool {
        let mut spots = self.record.work.spots();
        !self.is_finished && spots.any(|it| it.disk == disk && it.entry == FILE_NAME)
    }

    fn all(home: &Folder) -> Result<Vec<Self>, RepairError> {
        let mut all = Vec::new();
        for attempt in Attempt::all(home)? {
            for name in [BEGUN, DONE] {
                if home.kind_below(&attempt.file(name))?.is_none() {
                    continue;
                }
                let record = Record::read(home, &attempt, name)?;
                if let Some(log) = record.work.restored_log().cloned() {
                    let (attempt, is_finished) = (attempt.clone(), name == DONE);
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
    fn is_untouched(&self, home: &Folder) -> Result<bool, FsError> {
        match self.record.work.changes().last() {
            Some(marker) if is_done(home, &self.attempt, marker)? => has_only(home, &self.log),
            _ => Ok(false),
        }
    }
}

fn has_only(home: &Folder, log: &RestoredLog) -> Result<bool, FsError> {
    for file in &log.files {
        if home.size_below(&[METADATA_PARTITION, &file.name])? != Some(file.size) {
            return Ok(false);
        }
    }
    Ok(home.enter(METADATA_PARTITION)?.list()?.len() == log.files.len())
}

impl<'a> Stopped<'a> {
    pub(crate) fn lock(
        filesystem: &'a dyn Filesystem,
        paths: &[String],
    ) -> Result<Self, RepairError> {
        let mut disks = Disks::open(filesystem, paths)?;
        disks.inherit_owner();
        disks.lock()?;
        let watch = Watch::begin(filesystem, &disks);
        Ok(Self { disks, watch })
    }

    /// Returns whether root runs this, and nothing shows another user to whom the node belongs.
    pub(crate) fn is_roots(&self) -> bool {
        let is_root = |home: &Folder| matches!(home.owner(None), Ok(Some(_)));
        self.disks.owner.is_none() && self.disks.folder(0).is_ok_and(is_root)
    }

    pub(crate) fn begin(
        &mut self,
        id: FindingId,
        work: Work,
        source: OpenSource<'_>,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        self.disks.require_changeable(&work)?;
        self.disks.require_room(&work)?;
        self.hold(&work)?;
        let home = self.disks.folder(0)?;
        // Once `meta.properties` is away, these would look interrupted too.
        for earlier in Pending::all(home)?.iter().filter(|it| !it.is_finished) {
            give_up(home, &earlier.attempt)?;
        }
        let mut attempt = match previous_run::latest(&self.disks, id)? {
            Earlier::Nothing(free) => free,
            Earlier::Unfinished(used) | Earlier::Finished(used) => used.attempt.next(),
        };
        if home.kind_below(&attempt.file(UNDONE))?.is_some() {
            attempt = attempt.next();
        }
        self.carry_out(
            attempt,
            Record {
                last_segment: None,
                work,
            },
            source,
            machine,
        )
    }

    pub(crate) fn finish(
        &mut self,
        pending: Pending,
        source: OpenSource<'_>,
        machine: &mut Machine<'_>,
    ) -> Result<(), RepairError> {
        if pending.is_finished {
            return Ok(self
                .disks
                .folder(0)?
                .within(&pending.attempt.folder(), Folder::sync)?);
        }
        self.take_up(&pending)?;
        self.carry_out(pending.attempt, pending.record, source, machine)
    }

    /// Takes the changes back from the last to the first, so that the done ones stay a prefix.
    pub(crate) fn undo(&mut self, pending: &Pending) -> Result<(), RepairError> {
        self.take_up(pending)?;
        let (attempt, work) = (&pending.attempt, &pending.record.work);
        let home = self.disks.folder(0)?;
        if pending.is_finished {
            rename(home, &attempt.file(DONE), &attempt.file(BEGUN))?;
        }
        home.within(&attempt.folder(), Folder::sync)?;
        let changes: Vec<_> = work.changes().collect();
        let done = match Progress::observe(&self.disks, attempt, work)?.parts.first() {
            Some(Stage::Done) => changes.len(),
            Some(Stage::Begun { done }) => *done,
            Some(Stage::Untouched) | None => 0,
        };
        for (number, change) in changes.into_iter().enumerate().rev() {
            let (disk, entry) = (self.disks.folder(change.spot.disk)?, &names(&change.spot));
            let aside = &attempt.moved(change);
            if number < done && matches!(change.edit, Edit::MoveAside | Edit::Replace) {
                rename(disk, aside, entry)?;
            } else if number < done {
                let free = disk.within(&attempt.folder(), create::partial_name)?;
                rename(disk, entry, &attempt.file(&free))?;
            }
            // A killed run may have left its last rename without a sync.
            for path in [entry.as_slice(), aside, &attempt.file(BEGUN)] {
                sync_former_parent(disk, path)?;
            }
        }
        Ok(give_up(home, attempt)?)
    }

    fn take_up(&mut self, pending: &Pending) -> Result<(), RepairError> {
        if !pending.record.stays_within(&self.disks) {
            let folder = pending.attempt.folder().join("/");
            return Err(RepairError::Record(join(
                &self.disks.folder(0)?.path,
                &folder,
            )));
        }
        self.disks.require_changeable(&pending.record.work)?;
        self.hold(&pending.record.work)
    }

    /// Creates the missing directories and locks, and checks that the node has not run meanwhile.
    fn hold(&mut self, work: &Work) -> Result<(), RepairError> {
        for number in 0..self.disks.count() {
            self.disks.create(number)?;
            self.disks.folder(number)?.sync_own_entry()?;
        }
        self.disks.lock_the_rest(work, &mut false)?;
        self.disks.confirm_locks()?;
        self.watch
            .iter()
            .try_for_each(|it| it.require_quiet(&Work::default()))
    }

    fn carry_out(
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
        };
        apply::apply(&plan, &mut self.disks, Some(source), machine)?;
        let home = self.disks.folder(0)?;
        match plan.record.work.restored_log() {
            Some(log) if !has_only(home, log)? => Err(RepairError::Started(home.path.clone())),
            _ => Ok(()),
        }
    }
}

fn give_up(home: &Folder, attempt: &Attempt) -> Result<(), FsError> {
    // A killed run may not have synced the last rename of its undoing.
    home.sync()?;
    rename(home, &attempt.file(BEGUN), &attempt.file(UNDONE))?;
    home.within(&attempt.folder(), Folder::sync)
}
