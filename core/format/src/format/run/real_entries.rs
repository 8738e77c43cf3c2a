//! Reviews the owners and modes that the file system really gives to new entries.
//!
//! The review before the first write can only predict them. This one comes before any file is staged,
//! and before any leftover is removed. So a refused run has created only empty directories, which it
//! removes again (INV-4), and a retry gets the same answer (INV-2).

use super::Run;
use crate::filesystem::{FsError, join};
use crate::format::error::FormatError;
use crate::format::notes::{NewDirectory, Outcomes};
use crate::format::plan::Plan;
use crate::log_directories::{Place, StepError, Walk, classify_concurrent_change};

impl Run<'_> {
    /// Reviews the owner of a directory that root is about to create in an existing one.
    ///
    /// A later run takes its owner from that directory. If the directory got its name with the wrong
    /// owner, and the run were then interrupted, the retry would see nothing wrong.
    pub(super) fn review_new_owner(
        &mut self,
        walk: &mut Walk<'_>,
        plan: &Plan,
        outcomes: &mut Outcomes<'_>,
        parent: Place,
        name: &str,
    ) -> Result<(), FormatError> {
        let parent_path = plan.path(parent);
        let is_below = |directory: &&mut NewDirectory<'_>| {
            let opened = directory.location.opened;
            directory.accepted_owner().is_some()
                && opened.path == parent_path
                && opened.missing.first().is_some_and(|first| first == name)
        };
        let mut below = outcomes.new.iter_mut().filter(is_below).peekable();
        if below.peek().is_none() {
            return Ok(());
        }
        let tried = walk.handle(parent)?.try_owner(name);
        let tried = tried.map_err(|fault| step_error(fault.at(join(parent_path, name))))?;
        let Some(permissions) = tried else {
            return Ok(());
        };
        below.for_each(|directory| directory.entries.take_owner_of(permissions));
        self.review_outcomes(plan, outcomes)
    }

    /// Corrects the predictions with a trial in each log directory, and reviews the result.
    pub(super) fn review_trials(
        &mut self,
        walk: &mut Walk<'_>,
        plan: &Plan,
        outcomes: &mut Outcomes<'_>,
    ) -> Result<(), FormatError> {
        for directory in &mut outcomes.new {
            let handle = walk.handle(directory.planned.place)?;
            let tried =
                (directory.entries).try_in(directory.planned, handle, self.request().layout);
            tried.map_err(step_error)?;
        }
        self.review_outcomes(plan, outcomes)
    }

    fn review_outcomes(&mut self, plan: &Plan, outcomes: &Outcomes<'_>) -> Result<(), FormatError> {
        // Both lists are in the order of the survey.
        let mut reported = self.report.directories.iter_mut();
        for directory in &outcomes.new {
            if let Some(report) = reported.find(|report| report.path == directory.planned.path) {
                report.owner = directory.accepted_owner();
            }
        }
        if outcomes.shares_credentials() {
            self.report.mark_credentials_shared();
        }
        let mut warnings = outcomes.warnings();
        // An earlier warning with the same code has been printed and accepted.
        warnings.retain(|new| self.diagnostics.iter().all(|old| old.code() != new.code()));
        let verdict = self.require_consent(plan, &warnings, true);
        self.emit_notes(warnings);
        verdict
    }
}

fn step_error(error: FsError) -> StepError {
    classify_concurrent_change(StepError::File(error))
}
