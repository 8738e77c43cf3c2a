//! The survey that the host of the sandbox makes for the guest. It leaves out directories with a
//! `meta.properties`: the guest reads this file itself.

use crate::filesystem::Filesystem;
use crate::layout::Layout;
use alloc::string::String;

use super::error::SurveyError;
use super::{Nesting, Survey, SurveyedDirectory, nesting, open_each_once, refuse_unreachable};

/// Surveys log directories as [`observe`](super::observe) does, but leaves out the directories that
/// have a `meta.properties`. So no such file is parsed, unless it appears during the survey.
///
/// # Errors
/// The same as [`observe`](super::observe).
pub fn observe_unmarked(
    filesystem: &dyn Filesystem,
    paths: &[String],
    layout: Layout,
) -> Result<Survey, SurveyError> {
    observe_unmarked_nested(filesystem, paths, layout, Nesting::default())
}

/// Surveys log directories as [`observe_unmarked`] does, but accepts some that are inside others.
///
/// # Errors
/// The same as [`observe_unmarked`].
pub(crate) fn observe_unmarked_nested(
    filesystem: &dyn Filesystem,
    paths: &[String],
    layout: Layout,
    nesting: Nesting,
) -> Result<Survey, SurveyError> {
    let found = open_each_once(filesystem, paths);
    nesting::check(&found, nesting)?;
    let unmarked = found.into_iter().filter(|found| !found.is_marked());
    let mut survey = Survey::of(unmarked, layout);
    refuse_unreachable(&survey)?;
    survey
        .directories
        .iter_mut()
        .for_each(SurveyedDirectory::look_for_a_broker);
    Ok(survey)
}
