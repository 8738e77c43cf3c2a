//! Enforces INV-11: no remedy sets aside a readable record that the log in service lacks.
//!
//! Rules may propose any move, but only a [`Guarded`] finding gets a repair command, and only this
//! module constructs that type. The guard reads everything that a remedy would set aside, and does
//! not rely on the proposing rule. An unreadable entry counts as holding records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Finding, Remedy, Target};
use krabka_format_formatter::layout::BOOTSTRAP_CHECKPOINT;

use super::logs::{LiveLogs, LogName};
use super::owner::Owner;
use crate::node::names::{is_leftover, numbered, snapshot_in};
use crate::node::search::{
    Content, FoundDirectory, Kept, Look, NotRead, Search, Segments, Tree, UnreadEntry,
};
use crate::startup::misplaced_records::remedies::{self as remedy, Loss};

/// A finding whose remedy satisfies INV-11.
pub(crate) struct Guarded(Finding);

impl Guarded {
    /// Strips the actions from a finding, for a node that was not searched.
    pub(crate) fn without_actions(finding: Finding) -> Self {
        let remedy = finding.remedy().map(Remedy::in_words);
        Self(finding.with(remedy))
    }

    pub(crate) const fn finding(&self) -> &Finding {
        &self.0
    }
}

/// Simulates the effect of the remedies approved so far on the logs in service.
pub(super) struct Guard<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    /// The entries being set aside. Without this set, two copies could each justify removing the
    /// other.
    leaving: BTreeSet<Target>,
    /// Maps the destination of each entry being put back to its source.
    arriving: BTreeMap<Target, Target>,
    sources: BTreeSet<Target>,
    /// True if the remedy being checked moves records.
    has_seen_records: bool,
}

impl<'a, 'b> Guard<'a, 'b> {
    pub(super) const fn new(logs: &'b LiveLogs<'a>) -> Self {
        Self {
            logs,
            leaving: BTreeSet::new(),
            arriving: BTreeMap::new(),
            sources: BTreeSet::new(),
            has_seen_records: false,
        }
    }

    /// Checks every remedy. Remedies that put records back are checked first, because `repair`
    /// applies them first.
    pub(super) fn check_all(mut self, mut findings: Vec<Finding>) -> Vec<Guarded> {
        for puts_back in [true, false] {
            let checked = findings.into_iter().map(|finding| match finding.remedy() {
                Some(remedy) if remedy.puts_back() == puts_back => {
                    let remedy = self.check_remedy(remedy.clone());
                    finding.with(remedy)
                }
                _ => finding,
            });
            findings = checked.collect();
        }
        findings.into_iter().map(Guarded).collect()
    }

    /// Returns the proposed remedy if it loses nothing, or else a remedy that names the losses.
    fn check_remedy(&mut self, proposed: Remedy) -> Remedy {
        let mut leaving = Vec::new();
        let mut arriving = Vec::new();
        self.has_seen_records = false;
        for action in proposed.actions() {
            match action {
                Action::MoveAside(entry)
                | Action::MoveAsideIfThere(entry)
                | Action::Replace(entry)
                | Action::Rename { target: entry, .. } => {
                    if self.leaving.insert(entry.clone()) {
                        leaving.push(entry);
                    }
                }
                Action::Return { from, to, .. } => {
                    if self.sources.insert(from.clone()) {
                        self.arriving.insert(to.clone(), from.clone());
                        arriving.push(to);
                    }
                }
                Action::CopyAside(_)
                | Action::RenameAside { .. }
                | Action::Write { .. }
                | Action::AddDirectory { .. }
                | Action::Restore { .. }
                | Action::GiveTo { .. }
                | Action::AskCluster(_)
                | Action::Show { .. } => {}
            }
        }
        let losses: Vec<Loss> = leaving
            .iter()
            .flat_map(|entry| self.losses(entry))
            .collect();
        if losses.is_empty() {
            let relies_on_returns = self.has_seen_records && !self.arriving.is_empty();
            return proposed.after_returns(relies_on_returns);
        }
        // The remedy is refused, so roll back its simulated effect.
        for entry in leaving {
            self.leaving.remove(entry);
        }
        for from in arriving
            .into_iter()
            .filter_map(|to| self.arriving.remove(to))
        {
            self.sources.remove(&from);
        }
        // Nobody should be asked to accept a loss while records are still to come back.
        let may_be_accepted = self.arriving.is_empty() && !proposed.puts_back();
        remedy::refused(&losses, may_be_accepted.then_some(proposed))
    }

    /// Lists the records that would go out of service if `entry` were set aside.
    pub(super) fn losses(&mut self, entry: &Target) -> Vec<Loss> {
        let mut tree = Tree::default();
        let mut losses = Vec::new();
        self.logs.search.add_to(&mut tree, entry);
        for directory in core::mem::take(&mut tree.directories) {
            let owner = self
                .logs
                .owner_of_directory(&directory)
                .unwrap_or(Owner::Unknown);
            for name in &directory.files {
                let file = directory.target.file(name);
                // A file inside a directory that is being put back is not lost.
                if file
                    .ancestors()
                    .any(|ancestor| self.sources.contains(&ancestor) && ancestor.is_within(entry))
                {
                    self.has_seen_records = true;
                } else if owner != Owner::Deleted && !is_leftover(name) {
                    match self.loss_of_file(&file, owner) {
                        Ok(loss) => losses.extend(loss),
                        Err(reason) => tree.note(file, reason),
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
            snapshot_in(file.name()).is_some() || file.name() == BOOTSTRAP_CHECKPOINT;
        let first = match self.logs.search.content(file, Look::Whole)? {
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
        let is_segment = numbered(file.name()).is_some() && owner != Owner::Unknown;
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
            let end = self.logs.search.extent(file)?.end().unwrap_or(0);
            let last = end.saturating_sub(1);
            loss = Some(Loss::records(file, &(first.offset..=last)));
        }
        Ok(loss)
    }

    /// A snapshot is redundant if a remaining snapshot, or a log without a gap, reaches its offset.
    fn loss_of_snapshot(&self, file: &Target) -> Option<Loss> {
        let start = self.logs.start;
        let offset = snapshot_in(file.name()).and_then(numbered);
        let offset = offset.map_or(0, |name| name.offset);
        let is_covered = start.log.is_some_and(|log| {
            let mut kept = log.snapshots.iter().rev();
            let kept = kept.find(|snapshot| !self.leaving.contains(&start.in_log(&snapshot.name)));
            let from = kept.map_or(0, |snapshot| snapshot.end.offset);
            from >= offset.max(1) || log.start() <= from && log.records.end >= offset.max(1)
        });
        // Bootstrap records are only used on a voter.
        let is_unused = offset == 0 && start.is_observer();
        (!is_covered && !is_unused).then(|| Loss::snapshot(file))
    }

    /// Returns whether `log` will have every record of `file`. A failed comparison stores the
    /// missing offsets in `loss`.
    fn is_kept_by(
        &self,
        log: LogName<'a>,
        file: &Target,
        loss: &mut Option<Loss>,
    ) -> Result<bool, NotRead> {
        let mut live_dirs = self.logs.live_dirs(log)?;
        live_dirs.retain(|live_dir| !self.leaving.contains(&live_dir.target));
        for log_dir in self.logs.start.listed() {
            if let Some(source) = self.arriving.get(&log_dir.target(&log.directory_name())) {
                live_dirs.push(self.logs.directory(source)?);
            }
        }
        for live_dir in live_dirs {
            let kept = Kept {
                segments: &self.segments_after_remedies(&live_dir),
                from: self.logs.first_needed_offset(log, &live_dir.target),
                counts_unserved: false,
            };
            match self.logs.search.compare(file, kept)?.lacking {
                None => return Ok(true),
                Some(offsets) => *loss = Some(Loss::records(file, &offsets)),
            }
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
        let arriving = self.arriving.range(live_dir.target.file("0")..);
        for (to, from) in arriving.take_while(|(to, _)| to.is_within(&live_dir.target)) {
            if let Some(name) = numbered(to.name()).filter(|name| name.suffix == ".log") {
                segments.insert(name.offset, from.clone());
            }
        }
        segments
    }
}

/// Returns whether `directory` has every record of `other`.
pub(in crate::startup) fn has_all_records(
    search: &Search<'_>,
    directory: &FoundDirectory,
    other: &FoundDirectory,
) -> Result<bool, NotRead> {
    let kept = Kept {
        segments: &directory.segments_without(&|file| directory.linked_files.contains(file.name())),
        from: 0,
        counts_unserved: false,
    };
    for file in other.segments().values() {
        if search.compare(file, kept)?.lacking.is_some() {
            return Ok(false);
        }
    }
    Ok(true)
}
