//! The notes about the `meta.properties` that a run finds. A refused run prints them too.

use alloc::vec::Vec;

use super::Note;
use super::declare::declare_notes;
use crate::diagnostics::partitions::warn_against_removal;
use crate::diagnostics::{Depth, NodeFacts};
use crate::format::request::CheckedRequest;
use crate::log_directories::{EnsembleError, State, Survey, SurveyedDirectory};
use crate::shown::Shown;

declare_notes! {
    /// A newer Kafka has written a `meta.properties`.
    #[note(Note, NewerFormat)]
    fn newer_version(path: Shown<'_>, outcome: &str) =
        "{path} has a newer version of meta.properties than this program knows. {outcome}";

    /// The next step after the refusal of a stored cluster id.
    #[note(Note, RefusedValue)]
    fn other_cluster_id() =
        "check the mounts and --cluster-id. If this is the node's disk, pass the stored id. Do not \
         edit or delete meta.properties.";

    /// The next step after the refusal of a stored node id.
    #[note(Note, RefusedValue)]
    fn other_node_id() =
        "check the mounts and the node id. Do not remove data, although Kafka's message suggests \
         it: this may be another node's disk.";
}

/// Returns a note for each directory whose `meta.properties` has a newer version.
pub(crate) fn notes_on_newer_versions(request: &CheckedRequest, survey: &Survey) -> Vec<Note> {
    let note = |directory: &SurveyedDirectory| {
        let outcome = match directory.state {
            State::Formatted(_) => "Only its ids are checked.",
            _ if request.accepts_newer_kafka() => {
                "Its ids cannot be read: keep the file, and use a newer krabka-format."
            }
            _ => {
                "Keep the file. If a newer Kafka wrote it, pass that --kafka-version and \
                 --ignore-formatted."
            }
        };
        newer_version(Shown(&directory.path), outcome)
    };
    let directories = survey.directories.iter();
    directories
        .filter(|directory| directory.state.is_newer())
        .map(note)
        .collect()
}

/// Returns the next step after a refusal of the stored ids. Kafka's message has none for a cluster
/// id, and advises removing all data for a node id.
pub(crate) fn note_on_id_mismatch(error: &EnsembleError, survey: &Survey) -> Option<Note> {
    match error {
        EnsembleError::ClusterId { .. } => Some(other_cluster_id()),
        EnsembleError::NodeId { .. } => {
            let data_warning = warn_against_removal(&NodeFacts::observe(survey, Depth::Names));
            Some(data_warning.map_or_else(other_node_id, Note::from))
        }
        _ => None,
    }
}
