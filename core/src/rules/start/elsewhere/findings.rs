//! The findings of the search. Other findings about the same entries get their remedies: advice to
//! fetch a backup, or to move the entry away, is wrong once the records are found.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::comparison::{Outcome, has_peers};
use super::found_files::Piece;
use super::logs::{LogName, Logs, METADATA, is_loss};
use super::owner::Owner;
use super::recovery::Plan;
use crate::Code;
use crate::layout::{ASIDE, is_aside};
use crate::node::names::from_offset;
use crate::node::search::{NotRead, UnreadEntry};
use crate::partition_name::PartitionName;
use crate::problems::elsewhere as problem;
use crate::remedy::elsewhere::{self as remedy, Obstacle};
use crate::remedy::{Action, Remedy, Target};
use crate::rules::Consequence::{self, Degraded, Note, Unknown};
use crate::rules::Finding;

pub(super) struct Answer<'a, 'b> {
    logs: &'b Logs<'a>,
    /// The findings of the other rules.
    earlier: Vec<Finding>,
    found: Vec<Finding>,
    /// What unmatched or unread entries mean. Beside a known loss, they leave the verdict as it is.
    doubt: Consequence,
    /// The remedies that put records back, by the entries that they move or create.
    changed: BTreeMap<Target, usize>,
    /// The same, by the directories that their logs could have.
    mended: BTreeMap<Target, usize>,
    remedies: Vec<Remedy>,
    /// The directories that hold an entry of `changed`.
    holders: BTreeSet<Target>,
    nested: Vec<Target>,
}

impl<'a, 'b> Answer<'a, 'b> {
    pub(super) fn new(logs: &'b Logs<'a>, earlier: Vec<Finding>) -> Self {
        let is_degraded = earlier.iter().any(|it| it.consequence() == Degraded);
        Self {
            logs,
            earlier,
            found: Vec::new(),
            doubt: if is_degraded { Degraded } else { Unknown },
            changed: BTreeMap::new(),
            mended: BTreeMap::new(),
            remedies: Vec::new(),
            holders: BTreeSet::new(),
            nested: Vec::new(),
        }
    }

    pub(super) fn nested(&mut self, inner: &Target) {
        let finding = Degraded.at(&inner.path(), problem::log_directory_below());
        self.found
            .push(finding.with(remedy::name_the_directory(inner)));
        self.nested.push(inner.clone());
    }

    pub(super) const fn has_nested(&self) -> bool {
        !self.nested.is_empty()
    }

    pub(super) fn of_log(&mut self, log: LogName<'a>, outcome: Outcome) {
        let Outcome {
            lacking,
            outdated,
            plan,
        } = outcome;
        for place in outdated {
            if !lacking.contains_key(&place) && !is_aside(place.top()) {
                self.found
                    .push(Note.at(&place.path(), problem::outdated_copy(&log)));
            }
        }
        let Some(plan) = plan else { return };
        let plan = plan.and_then(|plan| self.unless_entangled(plan));
        let is_certain =
            !has_peers(self.logs, log) && !matches!(plan, Err(Obstacle::MayBeCompacted));
        let consequence = if is_certain { Degraded } else { self.doubt };
        let finding = |place: &Target| {
            let problem = match lacking.get(place) {
                Some(offsets) => problem::records_of(*offsets.start(), *offsets.end(), &log),
                None => problem::files_of(&log),
            };
            consequence.at(&place.path(), problem)
        };
        match plan {
            Err(obstacle) => {
                let named = lacking.keys().map(finding);
                self.found
                    .extend(named.map(|it| it.with(remedy::keep(obstacle))));
            }
            Ok(plan) => {
                let mut remedy = if log == METADATA {
                    remedy::put_metadata_back(plan.actions)
                } else {
                    remedy::put_back(plan.actions, plan.revives_deleted)
                };
                self.note_changes(log, &remedy);
                for source in &plan.sources {
                    // The first finding has the actions for all.
                    let words = remedy.in_words();
                    self.found
                        .push(finding(source).with(core::mem::replace(&mut remedy, words)));
                }
            }
        }
    }

    /// If one directory is nested in another that moves too, its turn comes in the next answer.
    fn unless_entangled(&self, plan: Plan) -> Result<Plan, Obstacle> {
        let is_entangled = plan.actions.iter().flat_map(moved_by).any(|entry| {
            let mut above = entry.ancestors();
            self.holders.contains(entry) || above.any(|it| self.changed.contains_key(&it))
        });
        if is_entangled {
            return Err(Obstacle::OtherFault);
        }
        Ok(plan)
    }

    fn note_changes(&mut self, log: LogName<'_>, remedy: &Remedy) {
        let number = self.remedies.len();
        for entry in remedy.actions().iter().flat_map(moved_by) {
            self.holders.extend(entry.ancestors());
            self.changed.insert(entry.clone(), number);
        }
        for on in self.logs.start.listed() {
            self.mended.insert(on.target(&log.key()), number);
        }
        self.remedies.push(remedy.clone());
    }

    pub(super) fn unowned(&mut self, pieces: &[Piece<'_>]) {
        let (logs, start) = (self.logs, self.logs.start);
        let strays = self
            .earlier
            .iter()
            .filter(|it| it.code() == Code::StrayPartition && it.consequence() != Note);
        let mut named: BTreeSet<Target> = strays
            .filter_map(|it| start.target_at(it.path()?))
            .collect();
        for piece in pieces {
            // Kafka leaves strays when a topic is deleted while a broker is down. But the only voter
            // is never away.
            let is_stray = PartitionName::parse(&piece.directory.target.entry).is_some()
                && !piece.directory.target.entry.contains('/')
                && !piece.is_aside();
            let is_routine =
                is_stray && logs.topics().is_some() && !start.is_only_voter() && !logs.has_losses();
            let place = if is_stray {
                &piece.directory.target
            } else {
                piece.place()
            };
            if is_routine || named.contains(place) || logs.is_copy(piece) == Ok(true) {
                continue;
            }
            named.insert(place.clone());
            let finding = self.doubt.at(&place.path(), problem::records_of_no_log());
            self.found.push(finding.with(remedy::find_the_owner()));
        }
    }

    pub(super) fn unread(&mut self, UnreadEntry { entry, why }: &UnreadEntry) {
        let is_at_limit = matches!(why, NotRead::TooManyBytes | NotRead::TooManyEntries);
        let is_named =
            from_offset(entry.name()).is_some() || self.logs.owner_by_name(entry) != Owner::Unknown;
        // What is in that folder has passed INV-11, and a directory in service has its own finding.
        let is_partition = PartitionName::parse(&entry.entry).is_some()
            && matches!(why, NotRead::Denied | NotRead::File(_));
        if entry.top() == ASIDE && !self.logs.has_losses()
            || is_partition && entry.top() == entry.entry
        {
            return;
        }
        let consequence = if is_at_limit || is_named || self.logs.has_losses() {
            self.doubt
        } else {
            Note
        };
        let finding = consequence.at(&entry.path(), problem::not_searched(why));
        self.found.push(finding.with(remedy::make_it_readable()));
    }

    pub(super) fn finish(mut self) -> Vec<Finding> {
        let alarms = self.found.iter().filter(|it| it.consequence() != Note);
        let named: BTreeSet<&str> = alarms.filter_map(Finding::path).collect();
        let mut all = Vec::new();
        for finding in core::mem::take(&mut self.earlier) {
            // A note would call the same directory harmless.
            if finding.consequence() == Note && finding.path().is_some_and(|it| named.contains(it))
            {
                continue;
            }
            all.push(match self.better_remedy(&finding) {
                Some(remedy) => finding.with(remedy),
                None => finding,
            });
        }
        all.append(&mut self.found);
        all
    }

    fn better_remedy(&self, finding: &Finding) -> Option<Remedy> {
        if matches!(
            finding.code(),
            Code::NoAccess | Code::OwnedByRoot | Code::NodeRunning
        ) {
            return None;
        }
        let start = self.logs.start;
        let entry = start.target_at(finding.path()?);
        let is_around = |inner: &&Target| {
            entry
                .as_ref()
                .map_or(is_loss(finding), |it| it.directory == inner.directory)
        };
        if let Some(inner) = self.nested.iter().find(is_around) {
            return Some(remedy::name_the_directory(inner));
        }
        let entry = entry?;
        let home = Target::new(&entry.directory, entry.top());
        let is_of_segments = is_loss(finding)
            || matches!(
                finding.code(),
                Code::WrongIndex | Code::AbortedRecordsServed | Code::MetadataLogCut
            );
        let moving = entry.ancestors().find_map(|above| self.changed.get(&above));
        if let Some(number) = moving.or(self.mended.get(&home).filter(|_| is_of_segments)) {
            return self.remedies.get(*number).cloned();
        }
        // These remedies rest on metadata that is about to change, or on files that are about to move.
        let needs_metadata = matches!(
            finding.code(),
            Code::StrayPartition
                | Code::PartitionMetadata
                | Code::BrokerDirectory
                | Code::MetaProperties
        );
        let awaits_metadata = needs_metadata
            && self
                .mended
                .contains_key(&Target::new(start.path(0), &METADATA.key()));
        let is_source = is_of_segments && self.holders.contains(&home);
        (awaits_metadata || is_source).then(remedy::records_first)
    }
}

/// Lists the entries that an action of a plan takes away or creates.
fn moved_by(action: &Action) -> Vec<&Target> {
    match action {
        Action::Replace(entry) | Action::Write { target: entry, .. } => [entry].into(),
        Action::Return { from, to, .. } => [from, to].into(),
        _ => Vec::new(),
    }
}
