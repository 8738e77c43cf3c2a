//! Collects the notes that follow from the arguments alone, without reading any disk.

use alloc::vec::Vec;

use super::{ClusterIdNote, ListNote, Note, arguments, cluster_id, lists, logins, seed, voters};
use crate::format::options::RunOptions;
use crate::format::request::Request;
use crate::log_directories::SurveyedDirectory;

/// Returns the notes on a valid request, in the order in which they are printed.
pub fn notes_on_request(request: &Request) -> Vec<Note> {
    let mut notes = Vec::new();
    notes.extend(cluster_id::check_respelling(request));
    notes.extend(cluster_id::check_is_uuid(request));
    notes.extend(voters::check(request));
    notes.extend(check_controller_listener(request));
    notes.extend(seed::check(request));
    notes.extend(logins::check_principals(request));
    notes.extend(lists::check(request));
    notes
}

/// Lowers a refusal from [`notes_on_request`] to a warning, if the run does not store its value. So an
/// old mistake in a start script keeps no node from getting a disk.
pub(crate) fn limit_to_stored_values(note: Note, directories: &[SurveyedDirectory]) -> Note {
    let directory = match &note {
        Note::List(ListNote::Paths { path }) => directories.iter().find(|it| it.path == *path),
        // Only the metadata log directory stores voters, credentials and ACLs.
        _ => directories.first(),
    };
    note.refusing_only_if(directory.is_some_and(SurveyedDirectory::is_new))
}

/// Returns the further notes that a first format gets from its arguments alone. `has_scram_file` is
/// true if the arguments name a credentials file that was not read.
#[doc(hidden)]
pub fn notes_on_first_format(
    request: &Request,
    options: &RunOptions,
    has_scram_file: bool,
) -> Vec<Note> {
    let mut notes = Vec::from_iter(arguments::check_cluster_id(request));
    if request.cluster_id().is_none() && cluster_id::has_other_nodes(request) {
        notes.push(Note::ClusterId(ClusterIdNote::Generated { id: None }));
    }
    notes.extend(arguments::check_bootstrap_values(
        request,
        options,
        has_scram_file,
    ));
    // With a deadline, the clock decides whether a replaced node becomes a voter.
    if options.found_until_ms.is_none() {
        notes.extend(arguments::check_replaced_nodes(request, options, false));
    }
    for path in request.log_directories() {
        notes.extend(arguments::check_path(path));
    }
    notes
}

/// Returns a note if the given address or name of the controller listener has no effect. An
/// address that `--initial-controllers` also has for this node needs no note.
fn check_controller_listener(request: &Request) -> Option<Note> {
    let Some(endpoint) = &request.unrecorded_endpoint else {
        let name = request.unrecorded_listener_name.clone()?;
        return Some(Note::ControllerListenerNameUnused { name });
    };
    let recorded = request.listed_voter().map(|voter| voter.endpoint.address());
    (recorded != Some(endpoint.address())).then(|| Note::ControllerListenerUnused {
        endpoint: endpoint.clone(),
    })
}
