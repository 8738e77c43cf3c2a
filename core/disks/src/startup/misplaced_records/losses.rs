//! Computes which records a remedy would take out of service (INV-11).
//!
//! Everything that a remedy would set aside is read, whatever the proposing rule knows about it. An
//! unreadable entry counts as holding records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Target};
use krabka_format_formatter::layout::BOOTSTRAP_CHECKPOINT;

use super::logs::{LiveLogs, LogName};
use super::owner::Owner;
use super::remedies::Loss;
use crate::node::names::{find_snapshot_name, is_leftover, parse_offset_name};
use crate::node::search::{
    Content, FoundDirectory, NotRead, ReferenceLog, SearchDepth, Segments, Tree, UnreadEntry,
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
    /// True if the latest remedy moves records.
    pub(super) has_seen_records: bool,
    /// True if a log may reach those records through a symbolic link.
    pub(super) has_seen_links: bool,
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
            has_seen_records: false,
            has_seen_links: false,
        }
    }

    pub(super) fn has_arrivals(&self) -> bool {
        !self.arriving.is_empty()
    }

    pub(super) fn apply(&mut self, actions: &[Action]) -> Step {
        let mut step = Step::default();
        self.has_seen_records = false;
        self.has_seen_links = false;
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
                | Action::Restore { .. }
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

    /// Lists the records that would go out of service if `entry` were set aside. `tree` is its
    /// listing.
    pub(super) fn losses(&mut self, entry: &Target, mut tree: Tree) -> Vec<Loss> {
        let mut losses = Vec::new();
        for directory in core::mem::take(&mut tree.directories) {
            let owner = self
                .logs
                .owner_of_directory(&directory)
                .unwrap_or(Owner::Unknown);
            for name in &directory.files {
                let file = directory.target.child(name);
                // A file inside a directory that is being put back is not lost.
                if file
                    .ancestors()
                    .any(|ancestor| self.sources.contains(&ancestor) && ancestor.is_within(entry))
                {
                    self.has_seen_records = true;
                } else if owner != Owner::Deleted && !is_leftover(name) {
                    match self.loss_of_file(&file, owner) {
                        Ok(loss) => losses.extend(loss),
                        Err(reason) => tree.add_unread(file, reason),
                    }
                }
            }
        }
        let unread = |UnreadEntry { entry, why: reason }| Loss::unread(&entry, &reason);
        losses.extend(tree.unread.into_iter().map(unread));
        losses
    }

    fn loss_of_file(&mut self, file: &Target, owner: Owner<'a>) -> Result<Option<Loss>, NotRead> {
        // A damaged snapshot may lack its header.
        let is_named_snapshot =
            find_snapshot_name(file.name()).is_some() || file.name() == BOOTSTRAP_CHECKPOINT;
        let first = match self.logs.search.content(file, SearchDepth::Full)? {
            Content::Empty | Content::Other => return Ok(None),
            Content::Batches(first) if !is_named_snapshot => first,
            Content::Snapshot | Content::Batches(_) => return Ok(self.loss_of_snapshot(file)),
        };
        self.has_seen_records = true;
        let mut loss = None;
        if let Owner::Log(log) = owner
            && self.is_kept_by(log, file, &mut loss)?
        {
            return Ok(None);
        }
        // Two partitions can have identical batches, so a segment with a known owner is compared
        // with that owner only.
        let is_segment = parse_offset_name(file.name()).is_some() && owner != Owner::Unknown;
        for log in self
            .logs
            .logs_with_first_batch(first)
            .iter()
            .filter(|_| !is_segment)
        {
            if self.is_kept_by(*log, file, &mut loss)? {
                return Ok(None);
            }
        }
        if loss.is_none() {
            let end = self.logs.extent(file)?.end().unwrap_or(0);
            let last = end.saturating_sub(1);
            loss = Some(Loss::records(file, &(first.offset..=last)));
        }
        Ok(loss)
    }

    /// A snapshot is redundant if a remaining snapshot, or a log without a gap, reaches its offset.
    fn loss_of_snapshot(&self, file: &Target) -> Option<Loss> {
        let startup = self.logs.startup;
        let offset = find_snapshot_name(file.name()).and_then(parse_offset_name);
        let offset = offset.map_or(0, |name| name.offset);
        let is_covered = startup.log.is_some_and(|log| {
            let mut kept = log.snapshots.iter().rev();
            let kept = kept.find(|snapshot| {
                !self
                    .leaving
                    .contains(&startup.metadata_file(&snapshot.name))
            });
            let from = kept.map_or(0, |snapshot| snapshot.end.offset);
            from >= offset.max(1) || log.start() <= from && log.records.end >= offset.max(1)
        });
        // Bootstrap records are only used on a voter.
        let is_unused = offset == 0 && startup.is_observer();
        (!is_covered && !is_unused).then(|| Loss::snapshot(file))
    }

    /// Returns whether `log` will have every record of `file`. A failed comparison stores the
    /// missing offsets in `loss`.
    fn is_kept_by(
        &mut self,
        log: LogName<'a>,
        file: &Target,
        loss: &mut Option<Loss>,
    ) -> Result<bool, NotRead> {
        let mut live_dirs = self.logs.live_dirs(log)?;
        live_dirs.retain(|live_dir| !self.leaving.contains(&live_dir.target));
        for log_dir in self.logs.startup.log_dirs() {
            if let Some(source) = self.arriving.get(&log_dir.target(&log.directory_name())) {
                live_dirs.push(self.logs.directory(source)?);
            }
        }
        for live_dir in live_dirs {
            let kept = ReferenceLog {
                segments: &self.segments_after_remedies(&live_dir),
                start_offset: self.logs.first_needed_offset(log, &live_dir.target),
                includes_batches_after_damage: false,
            };
            self.has_seen_links |= !live_dir.linked_files.is_empty();
            let difference = self.logs.search.compare(file, kept)?;
            let Some(offsets) = &difference.missing_offsets else {
                return Ok(true);
            };
            loss.insert(Loss::records(file, offsets)).is_outdated =
                self.logs.has_removed(log, &live_dir, kept, &difference);
        }
        Ok(false)
    }

    /// Returns the segments that a directory will have after the approved remedies.
    fn segments_after_remedies(&self, live_dir: &FoundDirectory) -> Segments {
        // Symbolic links do not count, because they may point into the entry being moved.
        let is_gone = |file: &Target| {
            live_dir.linked_files.contains(file.name())
                || self.leaving.contains(file)
                || self.sources.contains(file)
        };
        let mut segments = live_dir.segments_without(&is_gone);
        let arriving = self.arriving.range(live_dir.target.child("0")..);
        for (to, from) in arriving.take_while(|(to, _)| to.is_within(&live_dir.target)) {
            if let Some(name) = parse_offset_name(to.name()).filter(|name| name.suffix == ".log") {
                segments.insert(name.offset, from.clone());
            }
        }
        segments
    }
}
