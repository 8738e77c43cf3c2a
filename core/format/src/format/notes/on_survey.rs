//! The notes about the `meta.properties` that a run finds. A refused run prints them too.

use alloc::format;
use alloc::vec::Vec;

use super::Note;
use crate::Code;
use crate::diagnostics::partitions::removal;
use crate::diagnostics::{Depth, NodeFacts};
use crate::format::remark::Remark;
use crate::format::request::Request;
use crate::log_directories::{EnsembleError, State, Survey, SurveyedDirectory};
use crate::shown::Shown;

/// Returns a note for each directory whose `meta.properties` has a newer version.
pub(crate) fn notes_on_newer_versions(request: &Request, survey: &Survey) -> Vec<Note> {
    let note = |directory: &SurveyedDirectory| {
        let outcome = match directory.state {
            State::Formatted(_) => "Only its ids are checked.",
            _ if request.accepts_newer_kafka => {
                "Its ids cannot be read: keep the file, and use a newer krabka-format."
            }
            _ => {
                "Keep the file. If a newer Kafka wrote it, pass that --kafka-version and \
                 --ignore-formatted."
            }
        };
        let message = format!(
            "{} has a newer version of meta.properties than this program knows. {outcome}",
            Shown(&directory.path)
        );
        Note::Other(Remark::new(Code::NewerFormat, message))
    };
    let directories = survey.directories.iter();
    directories
        .filter(|directory| directory.state.is_newer())
        .map(note)
        .collect()
}

/// Returns the next step after a refusal of the stored ids. Kafka's message has none for a cluster
/// id, and advises removing all data for a node id.
pub(crate) fn note_on_other_ids(error: &EnsembleError, survey: &Survey) -> Option<Note> {
    let message = match error {
        EnsembleError::ClusterId { .. } => {
            "check the mounts and --cluster-id. If this is the node's disk, pass the stored id. \
             Do not edit or delete meta.properties."
        }
        EnsembleError::NodeId { .. } => {
            if let Some(finding) = removal(&NodeFacts::observe(survey, Depth::Names)) {
                return Some(Note::Finding(finding));
            }
            "check the mounts and the node id. Do not remove data, although Kafka's message suggests \
             it: this may be another node's disk."
        }
        _ => return None,
    };
    Some(Note::Other(Remark::new(Code::RefusedValue, message.into())))
}
