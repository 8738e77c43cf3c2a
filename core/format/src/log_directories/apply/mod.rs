//! The execution of steps.
//!
//! | module | owns |
//! |---|---|
//! | `run` | the execution of each step |
//! | `alone` | the checks for another process in the same directories |
//! | `confirm` | the syncs of directories that are formatted already |
//! | `rehearse` | the check of the steps in a dry run |
//! | `error` | the reasons why a step fails |

use core::slice;

use super::progress::Journal;
use super::steps::{PlaceOrigin, Step};
use super::survey::Survey;
use crate::filesystem::Durability;

mod alone;
mod confirm;
mod error;
mod rehearse;
mod run;

pub use confirm::confirm;
pub(crate) use confirm::confirm_directory;
pub use error::StepError;
pub(crate) use error::overtaken;
pub use rehearse::{Foresight, rehearse};
pub(crate) use run::Run;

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
    journal: &mut dyn Journal,
) -> Result<Durability, StepError> {
    let mut walk = Walk::new(steps, places, survey);
    while walk.take_step(journal)? {}
    Ok(walk.durability())
}

/// The execution of steps, one at a time, for a caller that acts between two steps.
/// [`apply()`] carries out all steps at once.
#[derive(Debug)]
pub struct Walk<'a> {
    run: Run<'a>,
    steps: slice::Iter<'a, Step>,
}

impl<'a> Walk<'a> {
    /// Creates a walk that begins at the first step.
    pub fn new(steps: &'a [Step], places: &'a [PlaceOrigin], survey: &'a Survey) -> Self {
        Self {
            run: Run::new(survey, places),
            steps: steps.iter(),
        }
    }

    /// Returns whether any step so far has changed anything on disk.
    pub fn has_changed(&self) -> bool {
        self.run.has_changed
    }

    /// Returns the durability of the directories that were synced so far.
    pub fn durability(&self) -> Durability {
        self.run.durability()
    }

    /// Returns whether the next step publishes a directory.
    pub(crate) fn publishes_next(&self) -> bool {
        matches!(self.steps.as_slice().first(), Some(Step::Publish { .. }))
    }

    /// Carries out the next step. Returns false if no step is left.
    ///
    /// # Errors
    /// [`StepError`]. The caller must not carry out further steps after an error.
    pub fn take_step(&mut self, journal: &mut dyn Journal) -> Result<bool, StepError> {
        let Some(step) = self.steps.next() else {
            return Ok(false);
        };
        self.run.take(step, journal).map_err(overtaken)?;
        Ok(true)
    }
}
