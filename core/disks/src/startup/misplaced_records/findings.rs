//! Turns the results of the search into findings, and updates the findings of other rules.
//!
//! Once missing records are found, advice to fetch a backup or to move their folder away is wrong.
//! Findings about the same entries therefore get the remedy that puts the records back.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::{self, Degraded, Note, Unknown};
use krabka_format_formatter::diagnostics::{Action, Finding, Remedy, Target};
use krabka_format_formatter::layout::{ASIDE, is_aside};
use krabka_format_formatter::partition_name::{PartitionName, PartitionState};

use super::comparison::ComparisonResult;
use super::found_files::FoundFile;
use super::log_start::{self, MissingStart, MissingStarts};
use super::logs::{LiveLogs, LogName, METADATA, is_loss};
use super::nested::OtherNode;
use super::recovery::{PlanError, RecoveryPlan};
use crate::node::names::{parse_offset_name, trim_before_offset};
use crate::node::search::{NotRead, UnreadEntry};
use crate::startup::misplaced_records::problems as problem;
use crate::startup::misplaced_records::remedies::{self as remedy, Obstacle};

/// A remedy index and a finding code. Only the first finding with each pair carries the remedy's
/// actions.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Carrier {
    remedy: usize,
    code: &'static str,
}

pub(super) struct FindingsBuilder<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    /// The findings of the other rules.
    other_findings: Vec<Finding>,
    new_findings: Vec<Finding>,
    /// The severity of unmatched or unread entries. It does not turn a known loss into an unknown
    /// verdict.
    uncertain_consequence: Consequence,
    /// Indexes into `remedies`, by each entry that the remedy moves or creates.
    remedy_by_entry: BTreeMap<Target, usize>,
    /// Indexes into `remedies`, by each path at which the recovered log could be.
    remedy_by_log: BTreeMap<Target, usize>,
    /// The remedies that put records back.
    remedies: Vec<Remedy>,
    /// The ancestors of all entries that those remedies move or create.
    changed_ancestors: BTreeSet<Target>,
    nested: Vec<Target>,
    /// The names of the logs whose place a directory of another topic has taken.
    taken_names: BTreeSet<String>,
    missing_starts: MissingStarts,
}

impl<'a, 'b> FindingsBuilder<'a, 'b> {
    pub(super) fn new(logs: &'b LiveLogs<'a>, other_findings: Vec<Finding>) -> Self {
        let is_degraded = other_findings
            .iter()
            .any(|finding| finding.consequence() == Degraded);
        Self {
            logs,
            other_findings,
            new_findings: Vec::new(),
            uncertain_consequence: if is_degraded { Degraded } else { Unknown },
            remedy_by_entry: BTreeMap::new(),
            remedy_by_log: BTreeMap::new(),
            remedies: Vec::new(),
            changed_ancestors: BTreeSet::new(),
            nested: Vec::new(),
            taken_names: BTreeSet::new(),
            missing_starts: MissingStarts::default(),
        }
    }

    pub(super) fn add_nested_directory(&mut self, inner: &Target) {
        let finding = Degraded.at(&inner.path(), problem::log_directory_below());
        self.new_findings
            .push(finding.with(remedy::configure_nested_directory(inner)));
        self.nested.push(inner.clone());
    }

    pub(super) fn add_other_node(&mut self, inner: &Target, owner: &OtherNode) {
        // The folders of repairs have a finding of their own.
        if is_aside(inner.first_component()) {
            return;
        }
        // Kafka takes a name such as `broker-2` for a stray partition, and renames the directory.
        let is_loaded = self
            .logs
            .disk(inner)
            .is_some_and(|log_dir| self.logs.startup.is_data_dir(log_dir.number));
        let is_at_risk = is_loaded && PartitionName::parse(inner.first_component()).is_some();
        let consequence = if is_at_risk {
            self.uncertain_consequence
        } else {
            Note
        };
        let finding = consequence.at(&inner.path(), problem::other_log_directory(owner));
        self.new_findings
            .push(finding.with(is_at_risk.then(|| remedy::separate_nodes(inner, owner))));
    }

    pub(super) const fn has_nested(&self) -> bool {
        !self.nested.is_empty()
    }

    pub(super) fn add_comparison(&mut self, log: LogName<'a>, outcome: ComparisonResult) {
        let ComparisonResult {
            lacking,
            outdated,
            backups,
            plan,
        } = outcome;
        for entry in outdated {
            if !lacking.contains_key(&entry) && !is_aside(entry.first_component()) {
                self.new_findings
                    .push(Note.at(&entry.path(), problem::outdated_copy(&log)));
            }
        }
        let Some(plan) = plan else { return };
        let plan = plan.and_then(|plan| self.reject_overlap(plan));
        let plan = plan.and_then(|plan| Ok((self.missing_start(log, &plan)?, plan)));
        let consequence = if self.logs.has_peers(log) {
            self.uncertain_consequence
        } else {
            Degraded
        };
        let finding = |entry: &Target| {
            let problem = match lacking.get(entry) {
                Some(offsets) => problem::misplaced_records(*offsets.start(), *offsets.end(), &log),
                None => problem::misplaced_files(&log),
            };
            let consequence = if backups.contains(entry) {
                Note
            } else {
                consequence
            };
            consequence.at(&entry.path(), problem)
        };
        match plan {
            Err(obstacle) => {
                if obstacle == Obstacle::NameTaken {
                    self.taken_names.insert(log.directory_name());
                }
                let reported = lacking.keys().map(finding);
                self.new_findings
                    .extend(reported.map(|finding| finding.with(remedy::keep(obstacle))));
            }
            Ok((missing_start, plan)) => {
                let mut remedy = remedy::put_back(plan.actions, plan.doubt.as_ref());
                if plan.doubt.is_none() {
                    self.register_remedy(log, &remedy);
                }
                if let Some(start) = missing_start {
                    self.missing_starts.add(&remedy, start);
                }
                // Only the first finding carries the actions, so that they run once.
                for source in &plan.sources {
                    let advice_only = remedy.without_actions();
                    self.new_findings.push(finding(source).with(remedy));
                    remedy = advice_only;
                }
            }
        }
    }

    /// Returns the log start offset that a plan must add to the checkpoint. A plan without a doubt
    /// needs none, because its evidence shows that it returns no deleted record.
    fn missing_start(
        &self,
        log: LogName<'_>,
        plan: &RecoveryPlan,
    ) -> Result<Option<MissingStart>, Obstacle> {
        if plan.doubt.is_none() {
            return Ok(None);
        }
        log_start::needed(self.logs, log, &plan.actions).map_err(|error| match error {
            PlanError::Obstacle(obstacle) => obstacle,
            PlanError::NotRead(_) => Obstacle::OtherError,
        })
    }

    /// Rejects a plan whose entries contain, or lie inside, entries that another plan moves. The
    /// next run of `doctor` offers the rejected plan.
    fn reject_overlap(&self, plan: RecoveryPlan) -> Result<RecoveryPlan, Obstacle> {
        let overlaps = plan.actions.iter().flat_map(affected_entries).any(|entry| {
            let mut ancestors = entry.ancestors();
            self.changed_ancestors.contains(entry)
                || ancestors.any(|parent| self.remedy_by_entry.contains_key(&parent))
        });
        if overlaps {
            return Err(Obstacle::OtherError);
        }
        Ok(plan)
    }

    fn register_remedy(&mut self, log: LogName<'_>, remedy: &Remedy) {
        let index = self.remedies.len();
        for entry in remedy.actions().iter().flat_map(affected_entries) {
            self.changed_ancestors.extend(entry.ancestors());
            self.remedy_by_entry.insert(entry.clone(), index);
        }
        for log_dir in self.logs.startup.log_dirs() {
            self.remedy_by_log
                .insert(log_dir.target(&log.directory_name()), index);
        }
        self.remedies.push(remedy.clone());
    }

    /// Reports files with records that match no log of this node.
    pub(super) fn add_unowned(&mut self, found_files: &[FoundFile<'_>]) {
        let logs = self.logs;
        let startup = self.logs.startup;
        let strays = self.other_findings.iter().filter(|finding| {
            finding.code() == Code::StrayPartition && finding.consequence() != Note
        });
        let mut reported: BTreeSet<Target> = strays
            .filter_map(|finding| startup.target_at(finding.path()?))
            .collect();
        for found_file in found_files {
            // Stray partitions are normal if a topic was deleted while the broker was down. The
            // only voter knows of every deletion, until its metadata log is trimmed.
            let is_stray = PartitionName::parse(&found_file.directory.target.entry).is_some()
                && !found_file.directory.target.entry.contains('/')
                && !found_file.is_aside();
            let knows_all_topics =
                startup.is_only_voter() && startup.log.is_some_and(|log| log.start() == 0);
            let is_routine = is_stray && logs.are_complete() && !knows_all_topics;
            let entry = if is_stray {
                &found_file.directory.target
            } else {
                found_file.reported_entry()
            };
            if is_routine || reported.contains(entry) || logs.is_copy(found_file) == Ok(true) {
                continue;
            }
            reported.insert(entry.clone());
            // On an intact node, other unmatched records are backups or foreign data.
            let consequence = if logs.are_complete() && !is_stray {
                Note
            } else {
                self.uncertain_consequence
            };
            let finding = consequence.at(&entry.path(), problem::unowned_records());
            self.new_findings
                .push(finding.with(remedy::identify_owner()));
        }
    }

    pub(super) fn add_unread(&mut self, UnreadEntry { entry, why: reason }: &UnreadEntry) {
        // Entries in the aside folder have already passed INV-11, and an unreadable partition has a
        // finding of its own.
        let is_partition = PartitionName::parse(&entry.entry).is_some()
            && matches!(reason, NotRead::Denied | NotRead::File(_));
        if entry.first_component() == ASIDE && !self.logs.has_losses()
            || is_partition && entry.first_component() == entry.entry
        {
            return;
        }
        let consequence = if self.logs.has_losses() || self.may_be_forgotten(entry) {
            self.uncertain_consequence
        } else {
            Note
        };
        let finding = consequence.at(&entry.path(), problem::not_searched(reason));
        self.new_findings
            .push(finding.with(remedy::make_readable()));
    }

    /// Returns whether an unread entry may hold records that a start has since forgotten: it is in
    /// a stray partition, or is named like a segment beyond the records of its directory.
    fn may_be_forgotten(&self, entry: &Target) -> bool {
        if PartitionName::parse(entry.first_component())
            .is_some_and(|name| name.state == PartitionState::Stray)
        {
            return true;
        }
        let parent = entry.parent();
        if let Some(name) = trim_before_offset(entry.name()).and_then(parse_offset_name)
            && self.logs.served_by(&parent).is_some()
            && let Ok(live_dir) = self.logs.directory(&parent)
        {
            let last = live_dir.bases_up_to(i64::MAX, ".log").next();
            return last.is_none_or(|base| {
                name.offset > base || name.offset == base && self.logs.is_lost(&live_dir, base)
            });
        }
        false
    }

    pub(super) fn finish(mut self) -> Vec<Finding> {
        let errors = self
            .new_findings
            .iter()
            .filter(|finding| finding.consequence() != Note);
        let reported: BTreeSet<&str> = errors.filter_map(Finding::path).collect();
        let mut all = Vec::new();
        let mut carriers = BTreeSet::new();
        for finding in core::mem::take(&mut self.other_findings) {
            // Drop a note that would call an entry harmless although the search reports it.
            if finding.consequence() == Note
                && finding.path().is_some_and(|path| reported.contains(path))
            {
                continue;
            }
            all.push(match self.replacement_remedy(&finding, &mut carriers) {
                Some(remedy) => finding.with(remedy),
                None => finding,
            });
        }
        for finding in self.new_findings {
            let remedy = finding
                .remedy()
                .filter(|remedy| !remedy.actions().is_empty());
            all.push(
                match remedy.and_then(|remedy| self.missing_starts.complete(self.logs, remedy)) {
                    Some(completed) => finding.with(completed),
                    None => finding,
                },
            );
        }
        all
    }

    /// Returns a replacement for the remedy of another rule's finding, if the search has made that
    /// remedy wrong. A log may have thousands of findings, so only the first with each code gets
    /// the actions; `carriers` tracks those.
    fn replacement_remedy(
        &self,
        finding: &Finding,
        carriers: &mut BTreeSet<Carrier>,
    ) -> Option<Remedy> {
        if matches!(
            finding.code(),
            Code::NoAccess | Code::OwnedByRoot | Code::NodeRunning
        ) {
            return None;
        }
        let startup = self.logs.startup;
        let entry = startup.target_at(finding.path()?);
        let is_on_same_disk = |inner: &&Target| {
            entry
                .as_ref()
                .map_or(is_loss(finding), |entry| entry.directory == inner.directory)
        };
        if let Some(inner) = self.nested.iter().find(is_on_same_disk) {
            return Some(remedy::configure_nested_directory(inner));
        }
        let entry = entry?;
        if finding.code() == Code::StrayPartition
            && self.taken_names.contains(entry.first_component())
        {
            return Some(remedy::free_the_name());
        }
        let live_dir = Target::new(&entry.directory, entry.first_component());
        let concerns_segments = is_loss(finding)
            || matches!(
                finding.code(),
                Code::WrongIndex | Code::AbortedRecordsServed | Code::MetadataLogCut
            );
        let moving = entry
            .ancestors()
            .find_map(|ancestor| self.remedy_by_entry.get(&ancestor));
        if let Some(index) = moving.or(self
            .remedy_by_log
            .get(&live_dir)
            .filter(|_| concerns_segments))
        {
            let remedy = self.remedies.get(*index)?;
            let is_first = carriers.insert(Carrier {
                remedy: *index,
                code: finding.code().name(),
            });
            return Some(if is_first {
                remedy.clone()
            } else {
                remedy.without_actions()
            });
        }
        // These remedies rest on metadata that is about to change, or on files that are about to
        // move.
        let needs_metadata = matches!(
            finding.code(),
            Code::StrayPartition
                | Code::PartitionMetadata
                | Code::BrokerDirectory
                | Code::MetaProperties
        );
        let awaits_metadata = needs_metadata
            && self
                .remedy_by_log
                .contains_key(&Target::new(startup.path(0), &METADATA.directory_name()));
        let is_source = concerns_segments && self.changed_ancestors.contains(&live_dir);
        (awaits_metadata || is_source).then(remedy::put_records_back_first)
    }
}

/// Lists the entries that an action of a plan takes away or creates.
fn affected_entries(action: &Action) -> Vec<&Target> {
    match action {
        Action::Replace(entry) | Action::Write { target: entry, .. } => [entry].into(),
        Action::Return { from, to, .. } => [from, to].into(),
        // A plan moves only a checkpoint aside, which plans may share. It has none of the others.
        Action::MoveAside(_)
        | Action::MoveAsideIfExists(_)
        | Action::CopyAside(_)
        | Action::Rename { .. }
        | Action::RenameAside { .. }
        | Action::AddDirectory { .. }
        | Action::Restore { .. }
        | Action::ChangeOwner { .. }
        | Action::RunKafkaTool(_)
        | Action::DumpRecords { .. } => Vec::new(),
    }
}
