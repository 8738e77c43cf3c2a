//! Surveys only the *unmarked* log directories: those without a `meta.properties`.
//!
//! The host of the sandbox uses this, so that parsing that file is left to the sandboxed guest.

use crate::filesystem::Filesystem;
use crate::layout::Layout;
use alloc::string::String;

use super::error::SurveyError;
use super::{Nesting, Survey, SurveyedDirectory, nesting, open_distinct, refuse_unreachable};

/// Surveys log directories as [`observe`](super::observe) does, but leaves out the directories that
/// have a `meta.properties`. So no such file is parsed, unless it appears during the survey.
///
/// # Errors
/// The same as [`observe`](super::observe).
pub fn observe_unmarked(
    filesystem: &dyn Filesystem,
    paths: &[String],
    layout: Layout,
    nesting: Nesting,
) -> Result<Survey, SurveyError> {
    let opened = open_distinct(filesystem, paths);
    nesting::check(&opened, nesting)?;
    let unmarked = opened.into_iter().filter(|path| !path.is_marked());
    let mut survey = Survey::new(unmarked, layout);
    refuse_unreachable(&survey)?;
    survey
        .directories
        .iter_mut()
        .for_each(SurveyedDirectory::detect_running_broker);
    Ok(survey)
}
