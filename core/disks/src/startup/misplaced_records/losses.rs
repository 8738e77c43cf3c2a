//! Computes which records a remedy would take out of service (INV-11).
//!
//! Everything that a remedy would set aside is read, whatever the proposing rule knows about it. An
//! unreadable entry counts as holding records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::iter;

use krabka_format_formatter::internal::diagnostics::{Action, Target};
use krabka_format_formatter::internal::layout::BOOTSTRAP_CHECKPOINT;

use super::logs::{LiveLogs, LogName};
use super::owner::Owner;
use super::remedies::Loss;
use crate::node::names::{find_snapshot_name, is_leftover, parse_offset_name};
use crate::node::search::{
    Content, Fingerprint, FoundDirectory, NotRead, ReferenceLog, SearchDepth, Segments, Tree,
    UnreadEntry,
};

/// The effect of the remedies approved so far on the logs in service.
pub(super) struct Simulation<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    /// The entries being set aside. Without this set, two copies could each justify removing the
    /// other.
    leaving: BTreeSet<Target>,
    /// Maps the destination of each entry being put back to its source.
    arriving: BTreeMap<Target, Target>,
    sources: BTreeSet<Target>,
}

/// What setting entries aside would do.
#[derive(Default)]
pub(super) struct Impact {
    pub(super) losses: Vec<Loss>,
    /// True if the entries have records, whether or not those are lost.
    pub(super) moves_records: bool,
    /// True if a log may reach those records through a symbolic link.
    pub(super) may_be_linked: bool,
}

impl Impact {
    pub(super) fn merge(&mut self, other: Self) {
        self.losses.extend(other.losses);
        self.moves_records |= other.moves_records;
        self.may_be_linked |= other.may_be_linked;
    }
}

/// What becomes of the content of one file that is set aside.
enum Fate {
    NothingLost,
    Lost(Loss),
    Unread(NotRead),
}

/// One file's part of an [`Impact`].
struct FileImpact {
    fate: Fate,
    moves_records: bool,
    may_be_linked: bool,
}

impl FileImpact {
    const fn of_records(fate: Fate, may_be_linked: bool) -> Self {
        Self {
            fate,
            moves_records: true,
            may_be_linked,
        }
    }

    /// Describes a file that is not known to have records of a log.
    const fn of_other_file(fate: Fate) -> Self {
        Self {
            fate,
            moves_records: false,
            may_be_linked: false,
        }
    }
}

/// The changes that one remedy has made to the simulation, so that they can be rolled back.
#[derive(Default)]
pub(super) struct Step {
    pub(super) leaving: Vec<Target>,
    arriving: Vec<Target>,
}

impl<'a, 'b> Simulation<'a, 'b> {
    pub(super) const fn new(logs: &'b LiveLogs<'a>) -> Self {
        Self {
            logs,
            leaving: BTreeSet::new(),
            arriving: BTreeMap::new(),
            sources: BTreeSet::new(),
        }
    }

    pub(super) fn has_arrivals(&self) -> bool {
        !self.arriving.is_empty()
    }

    pub(super) fn apply(&mut self, actions: &[Action]) -> Step {
        let mut step = Step::default();
        for action in actions {
            match action {
                Action::MoveAside(entry)
                | Action::MoveAsideIfExists(entry)
                | Action::Replace(entry)
                | Action::Rename { target: entry, .. } => {
                    if self.leaving.insert(entry.clone()) {
                        step.leaving.push(entry.clone());
                    }
                }
                Action::Return { from, to, .. } => {
                    if self.sources.insert(from.clone()) {
                        self.arriving.insert(to.clone(), from.clone());
                        step.arriving.push(to.clone());
                    }
                }
                Action::CopyAside(_)
                | Action::RenameAside { .. }
                | Action::Write { .. }
                | Action::AddDirectory { .. }
                | Action::ChangeOwner { .. }
                | Action::RunKafkaTool(_)
                | Action::DumpRecords { .. } => {}
            }
        }
        step
    }

    pub(super) fn roll_back(&mut self, step: &Step) {
        for entry in &step.leaving {
            self.leaving.remove(entry);
        }
        for from in step
            .arriving
            .iter()
            .filter_map(|to| self.arriving.remove(to))
        {
            self.sources.remove(&from);
        }
    }

    /// Returns what would go out of service if `entry` were set aside. `tree` is its listing.
    pub(super) fn impact(&self, entry: &Target, mut tree: Tree) -> Impact {
        let mut impact = Impact::default();
        for directory in core::mem::take(&mut tree.directories) {
            let owner = self
                .logs
                .owner_of_directory(&directory)
                .unwrap_or(Owner::Unknown);
            for name in &directory.files {
                let file = directory.target.child(name);
                let of_file = self.impact_of_file(entry, &file, owner);
                impact.moves_records |= of_file.moves_records;
                impact.may_be_linked |= of_file.may_be_linked;
                match of_file.fate {
                    Fate::NothingLost => {}
                    Fate::Lost(loss) => impact.losses.push(loss),
                    Fate::Unread(reason) => tree.add_unread(file, reason),
                }
            }
        }
        let unread = |UnreadEntry { entry, why: reason }| Loss::unread(&entry, &reason);
        impact.losses.extend(tree.unread.into_iter().map(unread));
        impact
    }

    /// Decides on one file within `entry`.
    fn impact_of_file(&self, entry: &Target, file: &Target, owner: Owner<'a>) -> FileImpact {
        let is_put_back = file
            .ancestors()
            .any(|ancestor| self.sources.contains(&ancestor) && ancestor.is_within(entry));
        if is_put_back {
            return FileImpact::of_records(Fate::NothingLost, false);
        }
        let is_discarded_by_kafka = owner == Owner::Deleted || is_leftover(file.name());
        if is_discarded_by_kafka {
            return FileImpact::of_other_file(Fate::NothingLost);
        }
        // A damaged snapshot may lack its header.
        let is_named_snapshot =
            find_snapshot_name(file.name()).is_some() || file.name() == BOOTSTRAP_CHECKPOINT;
        match self.logs.search.content(file, SearchDepth::Full) {
            Err(reason) => FileImpact::of_other_file(Fate::Unread(reason)),
            Ok(Content::Empty | Content::Other) => FileImpact::of_other_file(Fate::NothingLost),
            Ok(Content::Batches(first)) if !is_named_snapshot => {
                self.impact_of_batches(file, owner, first)
            }
            Ok(Content::Snapshot | Content::Batches(_)) => {
                FileImpact::of_other_file(self.fate_of_snapshot(file))
            }
        }
    }

    /// A file of batches loses nothing if one directory in service will have all its records.
    /// Otherwise, the loss is what the last compared directory lacks, or the whole file.
    fn impact_of_batches(&self, file: &Target, owner: Owner<'a>, first: Fingerprint) -> FileImpact {
        let mut may_be_linked = false;
        let mut last_loss = None;
        for log in self.logs_to_compare(file, owner, first) {
            let live_dirs = match self.directories_after_remedies(log) {
                Ok(live_dirs) => live_dirs,
                Err(reason) => return FileImpact::of_records(Fate::Unread(reason), may_be_linked),
            };
            for live_dir in live_dirs {
                may_be_linked |= !live_dir.linked_files.is_empty();
                match self.fate_beside(file, log, &live_dir) {
                    Fate::Lost(loss) => last_loss = Some(loss),
                    fate @ (Fate::NothingLost | Fate::Unread(_)) => {
                        return FileImpact::of_records(fate, may_be_linked);
                    }
                }
            }
        }
        let fate = last_loss.map_or_else(|| self.fate_without_log(file, first), Fate::Lost);
        FileImpact::of_records(fate, may_be_linked)
    }

    /// Lists the logs that may have the records of `file`: its owner, and then each log with a
    /// segment that begins with the same batch.
    fn logs_to_compare(
        &self,
        file: &Target,
        owner: Owner<'a>,
        first: Fingerprint,
    ) -> impl Iterator<Item = LogName<'a>> {
        let own_log = match owner {
            Owner::Log(log) => Some(log),
            Owner::Deleted | Owner::OtherNodes | Owner::Unknown => None,
        };
        // Two partitions can have identical batches, so a segment with a known owner is compared
        // with that owner only.
        let is_owned_segment = parse_offset_name(file.name()).is_some() && owner != Owner::Unknown;
        // The lookup reads the start of every segment in service, so it waits for the owner's result.
        let with_same_batch = iter::once_with(move || self.logs.logs_with_first_batch(first));
        let other_logs = with_same_batch.flatten().filter(move |_| !is_owned_segment);
        own_log.into_iter().chain(other_logs.copied())
    }

    /// Compares `file` with the records that one directory of `log` will serve.
    fn fate_beside(&self, file: &Target, log: LogName<'a>, live_dir: &FoundDirectory) -> Fate {
        let kept = ReferenceLog {
            segments: &self.segments_after_remedies(live_dir),
            start_offset: self.logs.first_needed_offset(log, &live_dir.target),
            includes_batches_after_damage: false,
        };
        let difference = match self.logs.search.compare(file, kept) {
            Ok(difference) => difference,
            Err(reason) => return Fate::Unread(reason),
        };
        let Some(offsets) = &difference.missing_offsets else {
            return Fate::NothingLost;
        };
        let mut loss = Loss::records(file, offsets);
        loss.is_outdated = self.logs.has_removed(log, live_dir, kept, &difference);
        Fate::Lost(loss)
    }

    /// With no directory in service to compare with, every record of `file` is lost.
    fn fate_without_log(&self, file: &Target, first: Fingerprint) -> Fate {
        match self.logs.extent(file) {
            Ok(extent) => {
                let last = extent.end().unwrap_or(0).saturating_sub(1);
                Fate::Lost(Loss::records(file, &(first.offset..=last)))
            }
            Err(reason) => Fate::Unread(reason),
        }
    }

    fn fate_of_snapshot(&self, file: &Target) -> Fate {
        let name = find_snapshot_name(file.name()).and_then(parse_offset_name);
        let offset = name.map_or(0, |name| name.offset);
        let is_bootstrap = offset == 0;
        // Bootstrap records are only used on a voter.
        let is_unused = is_bootstrap && self.logs.startup.is_observer();
        // Bootstrap records are replaced only by metadata that has at least one record.
        let needed_end = offset.max(1);
        if is_unused || self.will_metadata_reach(needed_end) {
            Fate::NothingLost
        } else {
            Fate::Lost(Loss::snapshot(file))
        }
    }

    /// Returns whether the latest remaining snapshot reaches `end`, alone or with the segments that
    /// follow it without a gap.
    fn will_metadata_reach(&self, end: i64) -> bool {
        let startup = self.logs.startup;
        let Some(log) = startup.log else {
            return false;
        };
        let is_staying = |name: &str| !self.leaving.contains(&startup.metadata_file(name));
        let mut snapshots = log.snapshots.iter();
        let latest = snapshots.rfind(|snapshot| is_staying(&snapshot.name));
        let snapshot_end = latest.map_or(0, |snapshot| snapshot.end.offset);
        let is_reached_by_snapshot = snapshot_end >= end;
        let has_no_gap = log.start() <= snapshot_end;
        let is_reached_by_segments = has_no_gap && log.records.end >= end;
        is_reached_by_snapshot || is_reached_by_segments
    }

    /// Returns the directories that `log` will have after the approved remedies.
    fn directories_after_remedies(
        &self,
        log: LogName<'a>,
    ) -> Result<Vec<Rc<FoundDirectory>>, NotRead> {
        let mut live_dirs = self.logs.live_dirs(log)?;
        live_dirs.retain(|live_dir| !self.leaving.contains(&live_dir.target));
        for log_dir in self.logs.startup.log_dirs() {
            if let Some(source) = self.arriving.get(&log_dir.target(&log.directory_name())) {
                live_dirs.push(self.logs.directory(source)?);
            }
        }
        Ok(live_dirs)
    }

    /// Returns the segments that a directory will have after the approved remedies.
    fn segments_after_remedies(&self, live_dir: &FoundDirectory) -> Segments {
        // Symbolic links do not count, because they may point into the entry being moved.
        let is_link = |file: &Target| live_dir.linked_files.contains(file.name());
        let is_moved = |file: &Target| self.leaving.contains(file) || self.sources.contains(file);
        let is_gone = |file: &Target| is_link(file) || is_moved(file);
        let mut segments = live_dir.segments_without(&is_gone);
        // The name of a segment begins with a digit.
        let arriving = self.arriving.range(live_dir.target.child("0")..);
        for (to, from) in arriving.take_while(|(to, _)| to.is_within(&live_dir.target)) {
            if let Some(name) = parse_offset_name(to.name()).filter(|name| name.suffix == ".log") {
                segments.insert(name.offset, from.clone());
            }
        }
        segments
    }
}
