//! Checks that each directory is formatted, and that all belong to one node of one cluster.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::Consequence::{
    self, Fails, MayNotStart, NeedsFormat, Note, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{
    Detail, DirectoryFacts, Finding, NodeFacts, Problem, Remedy, id_conflicts, problems,
};
use krabka_format_formatter::internal::log_directories::{
    EnsembleError, State, Survey, SurveyError, Unreadable, node_id_mismatch,
};
use krabka_format_formatter::internal::shown::Shown;

problems! {
    // `kafka-storage info` prints some of the first four texts too.
    absent() => NotFormatted, "does not exist";
    empty() => NotFormatted, "is not formatted.";
    interrupted() => NotFormatted, "is not formatted: it holds the files of an interrupted run";
    restore_unfinished() => RestoreUnfinished,
        "holds the files of an interrupted restore, so the metadata log may be incomplete";
    no_directory() => NotADirectory, "is not a directory", logs "Not a directory";
    marker_not_loaded(path: Shown<'_>, cause: Detail<'_>) => MetaProperties,
        "Error loading {path}: {cause}";
    clusters_mismatched() => ClusterIdMismatch, "Mismatched cluster IDs between storage directories.";
    nodes_mismatched() => NodeIdMismatch, "Mismatched node IDs between storage directories.";
    other_cluster(cause: Detail<'_>) => ClusterIdMismatch, "{cause}", logs "Invalid cluster.id in";
    other_node(cause: Detail<'_>) => NodeIdMismatch, "{cause}", logs "doesn't match previous node id";
    reserved_id(cause: Detail<'_>) => ReservedDirectoryId, "{cause}",
        logs "Invalid reserved directory ID";
    repeated_id(cause: Detail<'_>) => DuplicateDirectoryId, "{cause}", logs "Duplicate directory ID";
    inside_log_directory() => InsideLogDirectory,
        "is inside another log directory. A Kafka broker does not start if the outer one is in \
         log.dirs.";
}

/// Reports a directory that is not formatted, with the message of `kafka-storage info` if there is
/// one. Whether the node starts depends on the broker and on the other directories.
pub(crate) fn check_formatted(directory: &DirectoryFacts) -> Option<Finding> {
    let path = &directory.path;
    Some(match &directory.state {
        State::Formatted(_) => return None,
        State::Absent => NeedsFormat.at(path, absent()),
        State::Empty => NeedsFormat.at(path, empty()),
        State::Interrupted(_) => NeedsFormat.at(path, interrupted()).with(finish_the_run()),
        State::Unreadable(Unreadable::File(error)) => match error.fault.kind {
            ErrorKind::NotADirectory => Unknown.at(&error.path, no_directory().not_logged()),
            _ => Finding::unread(error),
        },
        State::Foreign { .. } | State::Unreadable(_) => {
            MayNotStart.about(path, meta_properties_problem(directory)?)
        }
    })
}

/// Describes a non-empty directory whose `meta.properties` is missing or invalid.
pub(crate) fn meta_properties_problem(directory: &DirectoryFacts) -> Option<Problem> {
    match &directory.state {
        State::Foreign { .. } => {
            let foreign = directory.foreign()?;
            Some(Problem::from_error(foreign.code(), &foreign))
        }
        State::Unreadable(Unreadable::MetaProperties { path, cause }) => {
            Some(marker_not_loaded(Shown(path), cause))
        }
        _ => None,
    }
}

/// Reports an interrupted restore. This finding must replace all others: their remedies would put
/// an incomplete metadata log into service, or replace it with an empty one.
pub(crate) fn unfinished_restore(survey: &Survey) -> Option<Finding> {
    let finding = Fails.at(survey.unfinished_restore()?, restore_unfinished());
    Some(finding.with(restore_again()))
}

/// Reports directories that could not be inspected. Nested directories stop Kafka.
pub(crate) fn survey_failure(error: &SurveyError) -> Finding {
    let is_nested = matches!(error, SurveyError::Nested { .. });
    let consequence: Consequence = if is_nested { Fails } else { Unknown };
    consequence.about(error.path(), Problem::from_error(error.code(), error))
}

/// Reports a formatted directory inside another. This is a note, since only the configuration shows
/// whether Kafka starts.
pub(crate) fn nested_directory_note(path: &str) -> Finding {
    Note.at(path, inside_log_directory())
}

/// Reports each kind of id conflict between the formatted directories once, with the message of
/// `kafka-storage info` if there is one.
pub(crate) fn check_ids(node: &NodeFacts) -> Vec<Finding> {
    let first = node.formatted().next();
    let errors = match first.map(|(_, first)| NodeId::new(first.node_id())) {
        Some(Ok(node_id)) => id_conflicts(node.broker, node.formatted().collect(), None, node_id),
        Some(Err(error)) => {
            return [Fails.without_path(Problem::from_error(Code::NodeIdMismatch, &error))].into();
        }
        None => Vec::new(),
    };
    let mut findings = BTreeMap::new();
    for error in errors {
        let problem = match error {
            EnsembleError::ClusterId { .. } => clusters_mismatched(),
            EnsembleError::NodeId { .. } => nodes_mismatched(),
            _ => Problem::from_error(error.code(), &error),
        };
        findings
            .entry(error.code())
            .or_insert(Fails.without_path(problem));
    }
    findings.into_values().collect()
}

/// Describes an id conflict that stops a node, without Kafka's advice to remove all data.
pub(crate) fn id_conflict_problem(error: &EnsembleError) -> Problem {
    match error {
        EnsembleError::ClusterId { .. } => other_cluster(error),
        EnsembleError::NodeId {
            path,
            expected,
            stored,
        } => other_node(&node_id_mismatch(path, *expected, *stored)),
        EnsembleError::ReservedDirectoryId { .. } => reserved_id(error),
        EnsembleError::DuplicateDirectoryId { .. } => repeated_id(error),
    }
}

pub(crate) fn finish_the_run() -> Remedy {
    Remedy::new("To finish that run, repeat its command with --ignore-formatted.")
}

fn restore_again() -> Remedy {
    Remedy::new(
        "Keep all nodes stopped. No node has run on this directory: move its contents out of the \
         log directories. Then restore all nodes with krabka-format restore.",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The text is that of `kafka-storage info`.
    #[test]
    fn a_missing_directory_needs_only_a_format() {
        let finding = check_formatted(&DirectoryFacts::absent("d1")).unwrap();
        assert_eq!(finding.consequence(), NeedsFormat);
        assert_eq!(finding.message(), "d1 does not exist");
    }
}
