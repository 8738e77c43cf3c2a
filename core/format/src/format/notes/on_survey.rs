//! The notes about the `meta.properties` that a run finds. A refused run prints them too.

use alloc::vec::Vec;

use crate::diagnostics::partitions::warn_against_removal;
use crate::diagnostics::{Depth, Diagnostic, NodeFacts, declare_rules, never_joined};
use crate::format::request::CheckedRequest;
use crate::log_directories::{EnsembleError, State, Survey, SurveyedDirectory};
use crate::shown::Shown;

declare_rules! {
    /// A newer Kafka has written a `meta.properties`.
    fn newer_version(path: Shown<'_>, outcome: &str) {
        code: NewerFormat,
        format: Note,
        message: "{path} has a newer version of meta.properties than this program knows. {outcome}",
    }

    /// The next step after the refusal of a stored cluster id.
    fn other_cluster_id() {
        code: RefusedValue,
        format: Note,
        message: "check the mounts and --cluster-id. If this is the node's disk, pass the stored \
                  id. Do not edit or delete meta.properties.",
    }

    /// The next step after the refusal of a stored id, on a node that has never joined a cluster.
    fn never_joined_cluster(advice: &str) {
        code: RefusedValue,
        format: Note,
        message: "check the mounts and the ids. {advice}",
    }

    /// The next step after the refusal of a stored node id.
    fn other_node_id() {
        code: RefusedValue,
        format: Note,
        message: "check the mounts and the node id. Do not remove data, although Kafka's message \
                  suggests it: this may be another node's disk.",
    }
}

/// Returns a note for each directory whose `meta.properties` has a newer version.
pub(crate) fn notes_on_newer_versions(
    request: &CheckedRequest,
    survey: &Survey,
) -> Vec<Diagnostic> {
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
pub(crate) fn note_on_id_mismatch(
    error: &EnsembleError,
    request: &CheckedRequest,
    survey: &Survey,
) -> Option<Diagnostic> {
    let node = NodeFacts::observe(survey, Depth::Names);
    // A directory that is not formatted may be the mount point of the disk with the node's data.
    let is_complete = node.formatted().count() == node.directories.len();
    let has_no_data = is_complete && (node.is_unused() || node.has_started_without_data());
    let format_again = never_joined::format_again(error)
        .filter(|_| has_no_data)
        .map(|remedy| never_joined_cluster(remedy.advice()));
    match error {
        // Without `--cluster-id`, two directories disagree, and either may be right.
        EnsembleError::ClusterId { .. } => {
            let format_again = format_again.filter(|_| request.cluster_id.is_some());
            Some(format_again.unwrap_or_else(other_cluster_id))
        }
        EnsembleError::NodeId { .. } => format_again
            .or_else(|| warn_against_removal(&node))
            .or_else(|| Some(other_node_id())),
        EnsembleError::ReservedDirectoryId { .. } | EnsembleError::DuplicateDirectoryId { .. } => {
            None
        }
    }
}
