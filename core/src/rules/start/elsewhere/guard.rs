//! INV-11: no remedy sets aside a readable record that the copy in service lacks.
//!
//! A rule may propose any move. Only [`Guarded`] findings get a command, and only this file makes
//! them. It reads all that a remedy would set aside, and trusts neither the rule nor a name.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::logs::{LogName, Logs};
use super::owner::Owner;
use crate::layout::BOOTSTRAP_CHECKPOINT;
use crate::node::names::{is_leftover, numbered, snapshot_in};
use crate::node::search::{
    Content, FoundDirectory, Kept, Look, NotRead, Search, Segments, Tree, UnreadEntry,
};
use crate::remedy::elsewhere::{self as remedy, Loss};
use crate::remedy::{Action, Remedy, Target};
use crate::rules::Finding;

/// A finding whose remedy keeps INV-11.
pub(crate) struct Guarded(Finding);

impl Guarded {
    /// Takes a finding of a node that was not searched. Its remedy moves nothing.
    pub(crate) fn without_actions(finding: Finding) -> Self {
        let remedy = finding.remedy().map(Remedy::in_words);
        Self(finding.with(remedy))
    }

    pub(crate) const fn finding(&self) -> &Finding {
        &self.0
    }
}

/// The logs in service, as the remedies so far leave them.
pub(super) struct Guard<'a, 'b> {
    logs: &'b Logs<'a>,
    /// The entries that are set aside. Of two copies, each would otherwise vouch for the other.
    leaving: BTreeSet<Target>,
    /// The entries that come back, by their destinations.
    arriving: BTreeMap<Target, Target>,
    sources: BTreeSet<Target>,
    /// True if the present remedy moves records.
    has_seen_records: bool,
}

impl<'a, 'b> Guard<'a, 'b> {
    pub(super) const fn new(logs: &'b Logs<'a>) -> Self {
        Self {
            logs,
            leaving: BTreeSet::new(),
            arriving: BTreeMap::new(),
            sources: BTreeSet::new(),
            has_seen_records: false,
        }
    }

    /// Checks every remedy. Those that put records back come first, here and in `repair`.
    pub(super) fn pass(mut self, findings: Vec<Finding>) -> Vec<Guarded> {
        let mut findings = findings;
        for puts_back in [true, false] {
            let checked = findings.into_iter().map(|finding| match finding.remedy() {
                Some(remedy) if remedy.puts_back() == puts_back => {
                    let remedy = self.checked(remedy.clone());
                    finding.with(remedy)
                }
                _ => finding,
            });
            findings = checked.collect();
        }
        findings.into_iter().map(Guarded).collect()
    }

    fn checked(&mut self, proposed: Remedy) -> Remedy {
        let (mut leaving, mut arriving) = (Vec::new(), Vec::new());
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
        let losses: Vec<Loss> = leaving.iter().flat_map(|it| self.losses(it)).collect();
        if losses.is_empty() {
            let relies_on_returns = self.has_seen_records && !self.arriving.is_empty();
            return proposed.after_returns(relies_on_returns);
        }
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

    /// Lists what would go out of reach with an entry.
    pub(super) fn losses(&mut self, entry: &Target) -> Vec<Loss> {
        let (mut tree, mut losses) = (Tree::default(), Vec::new());
        self.logs.search.add_to(&mut tree, entry);
        for directory in core::mem::take(&mut tree.directories) {
            let owner = self
                .logs
                .owner_of_directory(&directory)
                .unwrap_or(Owner::Unknown);
            for name in &directory.files {
                let file = directory.target.file(name);
                // What is nested in a directory that comes back stays in sight too.
                if file
                    .ancestors()
                    .any(|above| self.sources.contains(&above) && above.is_within(entry))
                {
                    self.has_seen_records = true;
                } else if owner != Owner::Deleted && !is_leftover(name) {
                    match self.loss(&file, owner) {
                        Ok(loss) => losses.extend(loss),
                        Err(why) => tree.note(file, why),
                    }
                }
            }
        }
        let unread = |UnreadEntry { entry, why }| Loss::unread(&entry, &why);
        losses.extend(tree.unread.into_iter().map(unread));
        losses
    }

    fn loss(&mut self, file: &Target, owner: Owner<'a>) -> Result<Option<Loss>, NotRead> {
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
        // Two partitions can have equal batches, so a segment of a known one counts only there.
        let is_segment = numbered(file.name()).is_some() && owner != Owner::Unknown;
        for log in self
            .logs
            .beginning_with(first)
            .iter()
            .filter(|_| !is_segment)
        {
            if self.is_kept_by(*log, file, &mut loss)? {
                return Ok(None);
            }
        }
        if loss.is_none() {
            let last = self
                .logs
                .search
                .extent(file)?
                .end()
                .unwrap_or(0)
                .saturating_sub(1);
            loss = Some(Loss::records(file, &(first.offset..=last)));
        }
        Ok(loss)
    }

    /// A snapshot has nothing that a log lacks which is whole, and has come as far.
    fn loss_of_snapshot(&self, file: &Target) -> Option<Loss> {
        let start = self.logs.start;
        let offset = snapshot_in(file.name()).and_then(numbered);
        let offset = offset.map_or(0, |name| name.offset);
        let is_covered = start.log.is_some_and(|log| {
            let mut kept = log.snapshots.iter().rev();
            let kept = kept.find(|it| !self.leaving.contains(&start.in_log(&it.name)));
            let from = kept.map_or(0, |snapshot| snapshot.end.offset);
            from >= offset.max(1) || log.start() <= from && log.records.end >= offset.max(1)
        });
        // Only a voter's first records can become those of a cluster.
        let is_unused = offset == 0 && start.is_observer();
        (!is_covered && !is_unused).then(|| Loss::snapshot(file))
    }

    fn is_kept_by(
        &self,
        log: LogName<'a>,
        file: &Target,
        loss: &mut Option<Loss>,
    ) -> Result<bool, NotRead> {
        let mut homes = self.logs.homes(log)?;
        homes.retain(|home| !self.leaving.contains(&home.target));
        for on in self.logs.start.listed() {
            if let Some(source) = self.arriving.get(&on.target(&log.key())) {
                homes.push(self.logs.directory(source)?);
            }
        }
        for home in homes {
            let kept = Kept {
                segments: &self.segments_after(&home),
                from: self.logs.floor(log, &home.target),
                counts_unserved: false,
            };
            match self.logs.search.compare(file, kept)?.lacking {
                None => return Ok(true),
                Some(offsets) => *loss = Some(Loss::records(file, &offsets)),
            }
        }
        Ok(false)
    }

    fn segments_after(&self, home: &FoundDirectory) -> Segments {
        // A link may lead into the very entry that is to move.
        let is_gone = |file: &Target| {
            home.linked_files.contains(file.name())
                || self.leaving.contains(file)
                || self.sources.contains(file)
        };
        let mut segments = home.segments_without(&is_gone);
        let arriving = self.arriving.range(home.target.file("0")..);
        for (to, from) in arriving.take_while(|(to, _)| to.is_within(&home.target)) {
            if let Some(name) = numbered(to.name()).filter(|name| name.suffix == ".log") {
                segments.insert(name.offset, from.clone());
            }
        }
        segments
    }
}

/// Returns whether the segments of one directory have all records of those of another.
pub(in crate::rules::start) fn has_all(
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
