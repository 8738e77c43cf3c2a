//! The notes that need only the request.

use alloc::vec::Vec;

use super::{Note, cluster_id, lists, seed, voters};
use crate::format::request::Request;

/// Returns the notes on a valid request, in the order in which they are printed.
pub fn notes_on_request(request: &Request) -> Vec<Note> {
    let mut notes = Vec::new();
    notes.extend(cluster_id::respelled(request));
    notes.extend(cluster_id::mere_text(request));
    notes.extend(voters::on_voters(request));
    notes.extend(controller_listener_unused(request));
    notes.extend(seed::on_seed(request));
    notes.extend(lists::on_lists(request));
    notes
}

/// Returns a note if the given address or name of the controller listener has no effect. An
/// address that `--initial-controllers` also has for this node needs no note.
fn controller_listener_unused(request: &Request) -> Option<Note> {
    let Some(endpoint) = &request.unrecorded_endpoint else {
        let name = request.unrecorded_listener_name.clone()?;
        return Some(Note::ControllerListenerNameUnused { name });
    };
    let recorded = request.listed_voter().map(|voter| voter.endpoint.address());
    (recorded != Some(endpoint.address())).then(|| Note::ControllerListenerUnused {
        endpoint: endpoint.clone(),
    })
}
