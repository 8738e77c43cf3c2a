//! Enforces the two invariants of a repair on the remedies of all rules.
//!
//! - INV-11: without `--accept-loss`, no readable record that the log in service lacks is set aside.
//! - INV-13: without `--accept-old-records`, no record that may be deleted or foreign is served.
//!   Another node's log directory is never moved.
//!
//! Rules may propose any action, but only a [`Guarded`] finding gets a repair command, and only
//! this module constructs that type.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{
    Action, Condition, Diagnostic, Remedy, Target, Transfer,
};
use krabka_format_formatter::internal::layout::LOST_AND_FOUND;

use super::logs::LiveLogs;
use super::losses::{Impact, Simulation, Step};
use super::nested::other_node;
use super::old_records;
use super::remedies::{self as remedy, Doubt};
use crate::node::search::{NotRead, Tree};

/// A finding whose remedy satisfies INV-11 and INV-13.
pub(crate) struct Guarded(Diagnostic);

impl Guarded {
    /// Strips the actions from a finding, for a node that was not searched.
    pub(crate) fn without_actions(finding: Diagnostic) -> Self {
        let remedy = finding.remedy().map(Remedy::without_actions);
        Self(finding.with(remedy))
    }

    pub(crate) const fn finding(&self) -> &Diagnostic {
        &self.0
    }
}

struct Guard<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    simulation: Simulation<'a, 'b>,
    /// The entries, and their ancestors, with records that the node lacks or may lack. They are not
    /// mere backups.
    needed: BTreeSet<Target>,
    /// The entries, and their ancestors, with records that `--accept-old-records` would copy back.
    offered: BTreeSet<Target>,
    /// True if a file in service was not read. It may be a symbolic link into any folder.
    has_unread_files: bool,
}

/// Checks every remedy. Remedies that put records back are checked first, because `repair` applies
/// them first.
pub(super) fn check_all(logs: &LiveLogs<'_>, mut findings: Vec<Diagnostic>) -> Vec<Guarded> {
    let mut guard = Guard::new(logs, &findings);
    for puts_back in [true, false] {
        let checked = findings.into_iter().map(|finding| match finding.remedy() {
            Some(remedy)
                if remedy.returns_records() == puts_back && !remedy.actions().is_empty() =>
            {
                let remedy = guard.check_remedy(finding.code(), remedy.clone());
                finding.with(remedy)
            }
            _ => finding,
        });
        findings = checked.collect();
    }
    findings.into_iter().map(Guarded).collect()
}

impl<'a, 'b> Guard<'a, 'b> {
    fn new(logs: &'b LiveLogs<'a>, findings: &[Diagnostic]) -> Self {
        let mut guard = Self {
            logs,
            simulation: Simulation::new(logs),
            needed: BTreeSet::new(),
            offered: BTreeSet::new(),
            has_unread_files: findings
                .iter()
                .any(|finding| finding.doctor_effect() == Unknown && finding.remedy().is_none()),
        };
        for finding in findings {
            if finding.code() == Code::RecordsElsewhere
                && finding.doctor_effect() != Note
                && let Some(entry) = finding.path().and_then(|path| logs.startup.target_at(path))
            {
                guard.needed.extend(entry.ancestors());
                if finding.remedy().is_some_and(needs_consent) {
                    guard.offered.extend(entry.ancestors());
                }
            }
        }
        guard
    }

    /// Returns the proposed remedy if it keeps both invariants. Otherwise, returns a remedy that
    /// needs consent or has no actions.
    fn check_remedy(&mut self, code: Code, proposed: Remedy) -> Remedy {
        let step = self.simulation.apply(proposed.actions());
        let impact = self.impact(&proposed, &step);
        let doubt = old_records::check(self.logs, proposed.actions()).err();
        if let Ok(impact) = &impact
            && impact.losses.is_empty()
            && doubt.is_none()
            && !needs_consent(&proposed)
        {
            let relies_on_returns = impact.moves_records && self.simulation.has_arrivals();
            return proposed.after_returns(relies_on_returns);
        }
        // No plain repair applies this remedy, so no other remedy may rely on it.
        self.simulation.roll_back(&step);
        match (impact, doubt) {
            (Err(refusal), _) => refusal,
            (Ok(impact), doubt) if !impact.losses.is_empty() => {
                self.refuse_loss(code, proposed, &step, &impact, doubt)
            }
            (Ok(_), Some(doubt)) if moved_sources(&proposed).next().is_some() => {
                remedy::undecided(&doubt)
            }
            (Ok(_), Some(doubt)) if !needs_consent(&proposed) => {
                remedy::with_consent(proposed, &doubt)
            }
            (Ok(_), _) => proposed,
        }
    }

    /// Returns the impact of a remedy. The error is the advice for an entry that no flag may move.
    fn impact(&self, proposed: &Remedy, step: &Step) -> Result<Impact, Remedy> {
        for source in moved_sources(proposed) {
            self.require_own(source, &self.logs.tree(source))?;
        }
        let mut impact = Impact::default();
        for entry in &step.leaving {
            let tree = self.logs.tree(entry);
            self.require_own(entry, &tree)?;
            let is_link = self
                .logs
                .disk(entry)
                .is_some_and(|log_dir| log_dir.disk.listing.is_linked(entry.first_component()));
            if !is_link && self.logs.search.is_on_other_mount(entry) {
                return Err(remedy::hide_mount());
            }
            impact.merge(self.simulation.impact(entry, tree));
        }
        Ok(impact)
    }

    /// Refuses an entry that is, contains or lies within another node's log directory.
    fn require_own(&self, entry: &Target, tree: &Tree) -> Result<(), Remedy> {
        let outer = entry
            .parent()
            .ancestors()
            .filter_map(|outer| self.logs.directory(&outer).ok());
        let outer: Vec<_> = outer.collect();
        for directory in outer.iter().map(|outer| &**outer).chain(&tree.directories) {
            if let Some(owner) = other_node(self.logs, directory) {
                return Err(remedy::separate_nodes(&directory.target, &owner));
            }
        }
        // A directory that cannot be listed may belong to a node that runs as another user. Only
        // `lost+found` is known to belong to the file system.
        let mut unlisted = tree
            .unread
            .iter()
            .filter(|unread| matches!(unread.why, NotRead::Denied | NotRead::TooManyEntries));
        match unlisted.find(|unread| unread.entry.entry != LOST_AND_FOUND) {
            Some(unread) => Err(remedy::inspect_first(&unread.entry, &unread.why)),
            None => Ok(()),
        }
    }

    /// Chooses the advice for a remedy that would set records aside. Moving a backup out of the log
    /// directory loses nothing, so a backup gets no `--accept-loss`.
    fn refuse_loss(
        &self,
        code: Code,
        proposed: Remedy,
        step: &Step,
        impact: &Impact,
        doubt: Option<Doubt>,
    ) -> Remedy {
        let losses = &impact.losses;
        if proposed.returns_records() || needs_consent(&proposed) {
            return remedy::refused(losses, None);
        }
        // `--accept-loss` covers the offsets that a lower end takes away, but no old records.
        if let Some(doubt) = doubt.filter(|doubt| *doubt != Doubt::LowerEnd) {
            return remedy::undecided(&doubt);
        }
        if step
            .leaving
            .iter()
            .any(|entry| self.offered.contains(entry))
        {
            return remedy::decide_then_move_out();
        }
        // Only root can move a `lost+found` of root, but `--accept-loss` can rename it.
        let is_needed = |entry: &Target| {
            self.needed.contains(entry)
                || entry.entry == LOST_AND_FOUND && !self.logs.search.may_write(entry)
        };
        #[expect(clippy::wildcard_enum_match_arm, reason = "any other loss is refused")]
        let is_backup = match code {
            Code::ForeignName => !step.leaving.iter().any(is_needed),
            Code::DuplicatePartition => losses.iter().all(|loss| loss.is_outdated),
            _ => false,
        };
        if is_backup && !impact.may_be_linked && !self.has_unread_files {
            return remedy::move_backup_out();
        }
        // Nobody should be asked to accept a loss while records are still to come back.
        remedy::refused(
            losses,
            (!self.simulation.has_arrivals()).then_some(proposed),
        )
    }
}

fn needs_consent(remedy: &Remedy) -> bool {
    *remedy.condition() == Condition::OldRecordsAccepted
}

/// Lists the entries whose records the remedy returns without leaving a copy.
fn moved_sources(remedy: &Remedy) -> impl Iterator<Item = &Target> {
    let returns = remedy.actions().iter().filter_map(Action::returned_records);
    returns
        .filter(|records| records.by == Transfer::Rename)
        .map(|records| records.from)
}
