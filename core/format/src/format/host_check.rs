//! The checks that the host process makes before it runs a format in the WASI sandbox (the
//! *guest*).
//!
//! The guest's handles show neither the directories above and below a log directory, nor the
//! processes that hold a lock. If any of these is a reason to refuse the run, the host performs the
//! first steps of the run itself, so that the output is the same as without the sandbox (INV-7).

use alloc::boxed::Box;

use super::error::FormatError;
use super::options::RunOptions;
use super::platform::{Event, Platform};
use super::report::FailedRun;
use super::request::CheckedRequest;
use super::run::{Run, lock};
use crate::log_directories::observe_unmarked;

/// What the guest may read in its log directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GuestAccess {
    /// Only the files that a format writes.
    OwnFiles,
    /// Everything, so it finds a node's data one level below by itself.
    Everything,
}

/// Checks what a run in a sandbox cannot see from its handles. These are the directories above and
/// below the log directories, and the processes that have locked a log directory.
///
/// If a log directory is locked, or is one level above data that the guest cannot see, this function makes the same
/// checks as the run itself, up to the first error. Otherwise, it parses no `meta.properties`.
///
/// # Errors
/// [`FailedRun`], if the run is refused.
pub fn check_outside(
    request: &CheckedRequest,
    options: &RunOptions,
    access: GuestAccess,
    platform: &mut dyn Platform,
    emit: &mut dyn FnMut(Event<'_>),
) -> Result<(), Box<FailedRun>> {
    for note in &options.notes {
        emit(Event::Note(&note.into()));
    }
    if guest_can_decide(request, options, access, platform) {
        return Ok(());
    }
    check_on_host(request, options, platform, emit)
}

/// Makes the checks of a run on the host, for a caller that knows of a cause that the guest cannot see.
///
/// # Errors
/// [`FailedRun`], if the run is refused.
pub fn check_on_host(
    request: &CheckedRequest,
    options: &RunOptions,
    platform: &mut dyn Platform,
    emit: &mut dyn FnMut(Event<'_>),
) -> Result<(), Box<FailedRun>> {
    let mut run = Run::after_input_notes(request, options, platform, emit);
    let result = first_steps(&mut run, platform);
    run.finish(result).map(drop)
}

/// Runs the steps of a format that change nothing.
fn first_steps(run: &mut Run<'_>, platform: &mut dyn Platform) -> Result<(), FormatError> {
    let survey = run.survey(platform)?;
    let plan = run.plan(&survey, platform)?;
    let notes = run.notes_on_plan(&plan, &survey, platform);
    run.review(&plan, &survey, notes, platform)
}

/// Returns false if the run has a reason to fail that only the host can see.
fn guest_can_decide(
    request: &CheckedRequest,
    options: &RunOptions,
    access: GuestAccess,
    platform: &dyn Platform,
) -> bool {
    let Ok(mut survey) = observe_unmarked(
        platform.filesystem(),
        request.log_directories(),
        request.layout(),
        request.nesting,
    ) else {
        return false;
    };
    let is_hidden_from_guest = survey.foreign().is_some_and(|foreign| {
        let hides_data = access == GuestAccess::OwnFiles && foreign.log_directory_below().is_some();
        foreign.in_use.is_some() || hides_data
    });
    !is_hidden_from_guest && lock(&mut survey, options).is_ok()
}
