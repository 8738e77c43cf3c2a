//! The parts of a run that differ if it restores a metadata log. They are behind a trait, so that
//! the program for init containers lacks their code.

use alloc::vec::Vec;

use super::error::FormatError;
use super::planned_file::PlannedFile;
use super::remark::Remark;
use crate::filesystem::Filesystem;
use crate::log_directories::{Place, Steps, Survey};

/// A metadata log that takes the place of the first records.
#[doc(hidden)]
pub trait Restoration {
    /// Prepares the survey, before its directories are locked.
    fn enter(&mut self, survey: &mut Survey);

    /// Refuses a metadata log directory that is formatted, but not by this restore.
    fn refuse_other_format(&self, survey: &Survey) -> Result<(), FormatError>;

    /// Adds the steps that stage the metadata log directory with this `meta.properties`, and returns
    /// its files.
    fn stage(
        &mut self,
        survey: &Survey,
        steps: &mut Steps,
        place: Place,
        marker: &[u8],
    ) -> Result<Vec<PlannedFile>, FormatError>;

    /// Returns the notes of a run that has a plan.
    fn notes(&self) -> Vec<Remark>;

    /// Checks the staged log, before any directory is published.
    fn check(&mut self, filesystem: &dyn Filesystem) -> Result<(), FormatError>;
}
