//! Warnings about likely mistakes in a format that is otherwise valid.
//!
//! A warning is a note whose code satisfies [`Code::is_warning`]. It changes nothing by itself, but
//! a strict run refuses it before the first write. The checks here apply only to what a run writes,
//! so a restart costs nothing and is never refused.

mod arguments;
mod directories;

use alloc::string::String;
use alloc::vec::Vec;

use super::error::FormatError;
use super::notes::{ClusterIdNote, Note, has_other_nodes};
use super::options::RunOptions;
use super::plan::Plan;
use super::remark::Remark;
use super::request::Request;
use crate::Code;
use crate::log_directories::Survey;

/// Returns the warnings about a plan, in the order in which they are printed.
pub(super) fn on_plan(
    request: &Request,
    options: &RunOptions,
    survey: &Survey,
    plan: &Plan,
) -> Vec<Note> {
    let mut warnings = Vec::new();
    if plan.directories.is_empty() {
        return warnings;
    }
    // An added directory has to repeat the id of the others, however odd that is.
    if survey.formatted().next().is_none() {
        warnings.extend(arguments::cluster_id(request));
    }
    if plan.formats_metadata() {
        warnings.extend(arguments::bootstrap(request, options, false));
    }
    for directory in &plan.directories {
        warnings.extend(arguments::path(&directory.path));
    }
    warnings.extend(directories::check(request, options, survey));
    warnings
}

/// Returns the warnings that a first format gets from its arguments alone. `has_scram_file` is true
/// if the arguments name a credentials file that was not read.
pub fn on_first_format(request: &Request, options: &RunOptions, has_scram_file: bool) -> Vec<Note> {
    let mut warnings = Vec::from_iter(arguments::cluster_id(request));
    if request.cluster_id().is_none() && has_other_nodes(request) {
        warnings.push(Note::ClusterId(ClusterIdNote::Generated { id: None }));
    }
    warnings.extend(arguments::bootstrap(request, options, has_scram_file));
    for path in request.log_directories() {
        warnings.extend(arguments::path(path));
    }
    warnings
}

/// Refuses a strict run that would write despite a warning that the user has not accepted.
pub(super) fn enforce(
    options: &RunOptions,
    plan: &Plan,
    reported: impl Iterator<Item = Code>,
) -> Result<(), FormatError> {
    let mut codes = Vec::new();
    for code in reported {
        if options.refuses(code) && !codes.contains(&code) {
            codes.push(code);
        }
    }
    if codes.is_empty() || plan.directories.is_empty() {
        return Ok(());
    }
    Err(FormatError::Strict { codes })
}

const fn warning(code: Code, message: String) -> Note {
    Note::Other(Remark::new(code, message))
}
