//! Decides which repair is offered for records that the search has found.
//!
//! There are two decisions. Each is an enum whose variants stand in order of precedence, and one
//! function that returns the first variant that applies:
//!
//! | Question | Answer | Function |
//! |---|---|---|
//! | What happens to the found records of a log? | [`Offer`] | `choose_offer` |
//! | Is the remedy of another rule still right, now that they are found? | [`Advice`] | `choose_advice` |
//!
//! Afterwards, `guard` checks every remedy again.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, DoctorEffect, Remedy, Target};
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, is_aside};

use super::comparison::ComparisonResult;
use super::log_start::{self, MissingStart, MissingStarts};
use super::logs::{LiveLogs, LogName, is_loss};
use super::plain_repairs::{PlainRepair, PlainRepairs};
use super::problems as problem;
use super::recovery::{PlanError, RecoveryPlan};
use super::remedies::{self as remedy, Obstacle};

/// What is offered for the found records of one log.
enum Offer {
    /// 1. No command: something prevents the return, so the user keeps the files.
    Keep(Obstacle),
    /// 2. A plain repair: the disks prove that the log has lost these records.
    Plain(RecoveryPlan),
    /// 3. A repair with `--accept-old-records`: the records may be deleted or foreign.
    WithConsent {
        plan: RecoveryPlan,
        /// The log start offset to write, so that records known to be deleted stay deleted.
        missing_start: Option<MissingStart>,
    },
}

/// The advice for a finding of another rule. That rule knew nothing of the search, and may advise
/// fetching a backup of the found records, or moving their folder away.
enum Advice<'a> {
    /// 1. The rule's own remedy: no repair can run until this finding is resolved.
    UnblockRepairs,
    /// 2. The real log directory is this one, below the configured one. All else is a symptom.
    ConfigureNested(&'a Target),
    /// 3. A stray directory has the name that the found log needs.
    FreeTheName,
    /// 4. This repair resolves the finding too.
    SameRepair(PlainRepair<'a>),
    /// 5. A repair will change the facts on which the rule's remedy rests.
    PutRecordsBackFirst,
    /// 6. The rule's own remedy: the search changes nothing for it.
    Unaffected,
}

/// Collects the findings of the search, and merges them with those of the other rules.
pub(super) struct FindingsBuilder<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    uncertain_consequence: DoctorEffect,
    search_findings: Vec<Diagnostic>,
    plain_repairs: PlainRepairs,
    /// The log directories that were found below a configured one.
    nested: Vec<Target>,
    /// The names of the logs whose place a directory of another topic has taken.
    taken_names: BTreeSet<String>,
    missing_starts: MissingStarts,
}

/// Returns the consequence of records that the node may need. Such a doubt must not turn a known
/// loss into an unknown verdict.
pub(super) fn uncertain_consequence(other_findings: &[Diagnostic]) -> DoctorEffect {
    let mut consequences = other_findings.iter().map(Diagnostic::doctor_effect);
    if consequences.any(|consequence| consequence == Degraded) {
        Degraded
    } else {
        Unknown
    }
}

// The two decisions.
impl FindingsBuilder<'_, '_> {
    fn choose_offer(&self, log: LogName<'_>, plan: Result<RecoveryPlan, Obstacle>) -> Offer {
        let plan = match plan {
            Ok(plan) => plan,
            Err(obstacle) => return Offer::Keep(obstacle),
        };
        // The earlier repair goes first. The next run of `doctor` then offers this one.
        if self.plain_repairs.overlap(&plan.actions) {
            return Offer::Keep(Obstacle::OtherError);
        }
        if plan.doubt.is_none() {
            return Offer::Plain(plan);
        }
        // Consent does not cover records that are known to be deleted. If their log start offset
        // cannot be written, nothing is offered.
        match log_start::needed(self.logs, log, &plan.actions) {
            Ok(missing_start) => Offer::WithConsent {
                plan,
                missing_start,
            },
            Err(PlanError::Obstacle(obstacle)) => Offer::Keep(obstacle),
            Err(PlanError::NotRead(_)) => Offer::Keep(Obstacle::OtherError),
        }
    }

    fn choose_advice(&self, finding: &Diagnostic) -> Advice<'_> {
        if blocks_repairs(finding) {
            return Advice::UnblockRepairs;
        }
        if let Some(inner) = self.nested_directory_behind(finding) {
            return Advice::ConfigureNested(inner);
        }
        // The remaining cases are about an entry of a log directory.
        let startup = self.logs.startup;
        let Some(entry) = finding.path().and_then(|path| startup.target_at(path)) else {
            return Advice::Unaffected;
        };
        let log_name = entry.first_component();
        if finding.code() == Code::StrayPartition && self.taken_names.contains(log_name) {
            return Advice::FreeTheName;
        }
        // A repair moves the very entry, or refills the log whose segments are at fault.
        let repairs = &self.plain_repairs;
        let refill = repairs
            .of_log(log_name)
            .filter(|_| concerns_segments(finding));
        if let Some(repair) = repairs.moving(&entry).or(refill) {
            return Advice::SameRepair(repair);
        }
        // A repair brings the metadata back, or takes another log's segments out of this folder.
        let folder = Target::new(&entry.directory, log_name);
        let awaits_metadata =
            rests_on_metadata(finding) && repairs.of_log(METADATA_PARTITION).is_some();
        let awaits_move = concerns_segments(finding) && repairs.change_within(&folder);
        if awaits_metadata || awaits_move {
            return Advice::PutRecordsBackFirst;
        }
        Advice::Unaffected
    }

    /// Returns the nested log directory that explains a finding.
    fn nested_directory_behind(&self, finding: &Diagnostic) -> Option<&Target> {
        let mut nested = self.nested.iter();
        match self.logs.startup.target_at(finding.path()?) {
            Some(entry) => nested.find(|inner| inner.directory == entry.directory),
            // A partition that is on none of the disks may be in any nested directory.
            None => nested.next().filter(|_| is_loss(finding)),
        }
    }
}

fn blocks_repairs(finding: &Diagnostic) -> bool {
    matches!(
        finding.code(),
        Code::NoAccess | Code::OwnedByRoot | Code::NodeRunning
    )
}

/// Returns whether missing or foreign segments can cause the finding.
fn concerns_segments(finding: &Diagnostic) -> bool {
    is_loss(finding)
        || matches!(
            finding.code(),
            Code::WrongIndex | Code::AbortedRecordsServed | Code::MetadataLogCut
        )
}

/// Returns whether the finding's remedy takes an id from the metadata log.
fn rests_on_metadata(finding: &Diagnostic) -> bool {
    matches!(
        finding.code(),
        Code::StrayPartition
            | Code::PartitionMetadata
            | Code::BrokerDirectory
            | Code::MetaProperties
    )
}

// The findings that follow from the decisions.
impl<'a, 'b> FindingsBuilder<'a, 'b> {
    pub(super) fn new(logs: &'b LiveLogs<'a>, uncertain_consequence: DoctorEffect) -> Self {
        Self {
            logs,
            uncertain_consequence,
            search_findings: Vec::new(),
            plain_repairs: PlainRepairs::default(),
            nested: Vec::new(),
            taken_names: BTreeSet::new(),
            missing_starts: MissingStarts::default(),
        }
    }

    /// Adds findings that offer no repair.
    pub(super) fn extend(&mut self, findings: impl IntoIterator<Item = Diagnostic>) {
        self.search_findings.extend(findings);
    }

    pub(super) fn add_nested_directory(&mut self, inner: &Target) {
        let finding = problem::log_directory_below().at_path(&inner.path());
        self.search_findings
            .push(finding.with(remedy::configure_nested_directory(inner)));
        self.nested.push(inner.clone());
    }

    pub(super) const fn has_nested(&self) -> bool {
        !self.nested.is_empty()
    }

    /// Reports the found files of one log.
    pub(super) fn add_comparison(&mut self, log: LogName<'_>, mut result: ComparisonResult) {
        for entry in &result.outdated {
            if !result.lacking.contains_key(entry) && !is_aside(entry.first_component()) {
                self.search_findings
                    .push(problem::outdated_copy(&log).at_path(&entry.path()));
            }
        }
        let Some(plan) = result.plan.take() else {
            return;
        };
        match self.choose_offer(log, plan) {
            Offer::Keep(obstacle) => {
                if obstacle == Obstacle::NameTaken {
                    self.taken_names.insert(log.directory_name());
                }
                self.report(log, &result, result.lacking.keys(), remedy::keep(obstacle));
            }
            Offer::Plain(plan) => {
                let remedy = remedy::put_back(plan.actions, None);
                self.plain_repairs.add(log, &remedy);
                self.report(log, &result, &plan.sources, remedy);
            }
            // The user may decline, so this repair replaces the remedy of no other finding.
            Offer::WithConsent {
                plan,
                missing_start,
            } => {
                let remedy = remedy::put_back(plan.actions, plan.doubt.as_ref());
                if let Some(start) = missing_start {
                    self.missing_starts.add(&remedy, start);
                }
                self.report(log, &result, &plan.sources, remedy);
            }
        }
    }

    /// Adds a finding for each entry. Only the first carries the actions, so that they run once.
    fn report<'e>(
        &mut self,
        log: LogName<'_>,
        result: &ComparisonResult,
        entries: impl IntoIterator<Item = &'e Target>,
        mut remedy: Remedy,
    ) {
        for entry in entries {
            let problem = match result.lacking.get(entry) {
                Some(offsets) => problem::misplaced_records(*offsets.start(), *offsets.end(), &log),
                None => problem::misplaced_files(&log),
            };
            let consequence = if result.backups.contains(entry) {
                Note
            } else if self.logs.has_peers(log) {
                self.uncertain_consequence
            } else {
                Degraded
            };
            let advice_only = remedy.without_actions();
            self.search_findings.push(
                problem
                    .at_path(&entry.path())
                    .with_effect(consequence)
                    .with(remedy),
            );
            remedy = advice_only;
        }
    }

    /// Returns the findings of the other rules with their final advice, then those of the search.
    pub(super) fn finish(mut self, mut other_findings: Vec<Diagnostic>) -> Vec<Diagnostic> {
        self.drop_contradicted_notes(&mut other_findings);
        let mut printed = BTreeSet::new();
        let mut all: Vec<Diagnostic> = other_findings
            .into_iter()
            .map(|finding| self.advise(finding, &mut printed))
            .collect();
        // Repairs on one disk share a checkpoint, whose content is known only now.
        for finding in self.search_findings {
            let repair = finding
                .remedy()
                .filter(|remedy| !remedy.actions().is_empty());
            let completed =
                repair.and_then(|repair| self.missing_starts.complete(self.logs, repair));
            all.push(match completed {
                Some(remedy) => finding.with(remedy),
                None => finding,
            });
        }
        all
    }

    /// Drops the notes that would call an entry harmless although the search reports it.
    fn drop_contradicted_notes(&self, other_findings: &mut Vec<Diagnostic>) {
        let is_error = |finding: &Diagnostic| finding.doctor_effect() != Note;
        let errors = self.search_findings.iter().filter(|found| is_error(found));
        let reported: BTreeSet<&str> = errors.filter_map(Diagnostic::path).collect();
        other_findings.retain(|finding| {
            is_error(finding) || finding.path().is_none_or(|path| !reported.contains(path))
        });
    }

    fn advise<'s>(
        &'s self,
        finding: Diagnostic,
        printed: &mut BTreeSet<PrintedRepair<'s>>,
    ) -> Diagnostic {
        match self.choose_advice(&finding) {
            Advice::UnblockRepairs | Advice::Unaffected => finding,
            Advice::ConfigureNested(inner) => {
                finding.with(remedy::configure_nested_directory(inner))
            }
            Advice::FreeTheName => finding.with(remedy::free_the_name()),
            Advice::SameRepair(PlainRepair { log, remedy }) => {
                let code = finding.code().name();
                if printed.insert(PrintedRepair { log, code }) {
                    finding.with(remedy.clone())
                } else {
                    finding.with(remedy.without_actions())
                }
            }
            Advice::PutRecordsBackFirst => finding.with(remedy::put_records_back_first()),
        }
    }
}

/// A repair whose command a finding with this code already has. A log may have thousands of
/// findings, so the later ones get only the advice.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PrintedRepair<'a> {
    log: &'a str,
    code: &'static str,
}
