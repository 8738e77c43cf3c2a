//! Executes the steps of a plan on the log directories.
//!
//! | module | owns |
//! |---|---|
//! | `executor` | the execution of each step |
//! | `concurrent_changes` | the checks for another process in the same directories |
//! | `confirm` | the syncs of directories that are formatted already |
//! | `dry_run` | the check of the steps in a dry run |
//! | `take_back` | the removal of what a refused run has created |
//! | `error` | the reasons why a step fails |

use core::slice;

use super::progress::ProgressListener;
use super::steps::{Place, PlaceOrigin, Step};
use super::survey::Survey;
use crate::filesystem::{Directory, Durability};

mod concurrent_changes;
mod confirm;
mod dry_run;
mod error;
mod executor;
mod take_back;

pub use confirm::confirm;
pub(crate) use confirm::sync_formatted_directory;
pub use dry_run::{Foresight, rehearse};
pub use error::StepError;
pub(crate) use error::classify_concurrent_change;
pub(crate) use executor::Executor;

/// Carries out the steps on the directories that the survey opened. `places` are the directories
/// that the steps refer to. The first error ends the execution. The files that were written by then
/// remain. The next run removes them from unpublished directories, and keeps the published
/// directories (INV-2).
///
/// # Errors
/// [`StepError`].
pub fn apply(
    steps: &[Step],
    places: &[PlaceOrigin],
    survey: &Survey,
    listener: &mut dyn ProgressListener,
) -> Result<Durability, StepError> {
    let mut walk = Walk::new(steps, places, survey);
    while walk.take_step(listener)? {}
    Ok(walk.durability())
}

/// An execution of a plan that advances one step at a time, so that the caller can act between
/// steps. [`apply()`] executes all steps at once.
#[derive(Debug)]
pub struct Walk<'a> {
    executor: Executor<'a>,
    steps: slice::Iter<'a, Step>,
}

impl<'a> Walk<'a> {
    /// Creates a walk that begins at the first step.
    pub fn new(steps: &'a [Step], places: &'a [PlaceOrigin], survey: &'a Survey) -> Self {
        Self {
            executor: Executor::new(survey, places),
            steps: steps.iter(),
        }
    }

    /// Returns whether any step so far has changed anything on disk.
    pub fn has_changed(&self) -> bool {
        self.executor.has_changed
    }

    /// Returns the durability of the directories that were synced so far.
    pub fn durability(&self) -> Durability {
        self.executor.durability()
    }

    /// Returns the step that [`Self::take_step`] would carry out.
    pub(crate) fn next_step(&self) -> Option<&'a Step> {
        self.steps.as_slice().first()
    }

    /// Returns the handle of a directory that exists by now.
    pub(crate) fn handle(&mut self, place: Place) -> Result<&dyn Directory, StepError> {
        self.executor.handle(place)
    }

    /// Removes the directories that the steps so far have created. No file may have been staged.
    pub(crate) fn take_back(&mut self) -> Result<(), StepError> {
        self.executor.take_back()
    }

    /// Carries out the next step. Returns false if no step is left.
    ///
    /// # Errors
    /// [`StepError`]. The caller must not carry out further steps after an error.
    pub fn take_step(&mut self, listener: &mut dyn ProgressListener) -> Result<bool, StepError> {
        let Some(step) = self.steps.next() else {
            return Ok(false);
        };
        self.executor
            .execute(step, self.steps.as_slice(), listener)
            .map_err(classify_concurrent_change)?;
        Ok(true)
    }
}
