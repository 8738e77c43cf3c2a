//! Checks that each directory is formatted, and that all belong to one node of one cluster.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::ids::NodeId;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{
    Fails, MayNotStart, NeedsFormat, Unknown,
};
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, DirectoryFacts, DoctorEffect, NodeFacts, Remedy, declare_rules,
    id_conflicts,
};
use krabka_format_formatter::internal::log_directories::{
    EnsembleError, State, Survey, SurveyError, Unreadable, node_id_mismatch,
};
use krabka_format_formatter::internal::shown::Shown;

declare_rules! {
    // `kafka-storage info` prints some of the first four texts too.
    pub(crate) fn absent() {
        code: NotFormatted,
        doctor: ByState,
        message: "does not exist",
    }

    pub(crate) fn empty() {
        code: NotFormatted,
        doctor: ByState,
        message: "is not formatted.",
    }

    pub(crate) fn interrupted() {
        code: NotFormatted,
        doctor: ByState,
        message: "is not formatted: it holds the files of an interrupted run",
    }

    fn restore_unfinished() {
        code: RestoreUnfinished,
        doctor: Fails,
        message: "holds the files of an interrupted restore, so the metadata log may be incomplete",
        meaning: "`--restore-from` of 0.9.0 or earlier was interrupted, so the directory may have \
                  only a part of the log. No node has run on it.",
        advice: "Keep all nodes stopped. Move its contents out of the log directories, and run \
                 `restore` on all nodes.",
    }

    pub(crate) fn no_directory() {
        code: NotADirectory,
        doctor: ByState,
        message: "is not a directory",
        logs: "Not a directory",
    }

    fn marker_not_loaded(path: Shown<'_>, cause: Detail<'_>) {
        code: MetaProperties,
        doctor: ByState,
        message: "Error loading {path}: {cause}",
    }

    fn clusters_mismatched() {
        code: ClusterIdMismatch,
        doctor: Fails,
        message: "Mismatched cluster IDs between storage directories.",
    }

    fn nodes_mismatched() {
        code: NodeIdMismatch,
        doctor: Fails,
        message: "Mismatched node IDs between storage directories.",
    }

    fn other_cluster(cause: Detail<'_>) {
        code: ClusterIdMismatch,
        doctor: Fails,
        message: "{cause}",
        logs: "Invalid cluster.id in",
    }

    pub(crate) fn other_node(cause: Detail<'_>) {
        code: NodeIdMismatch,
        doctor: Fails,
        message: "{cause}",
        logs: "doesn't match previous node id",
    }

    fn reserved_id(cause: Detail<'_>) {
        code: ReservedDirectoryId,
        doctor: Fails,
        message: "{cause}",
        logs: "Invalid reserved directory ID",
    }

    fn repeated_id(cause: Detail<'_>) {
        code: DuplicateDirectoryId,
        doctor: Fails,
        message: "{cause}",
        logs: "Duplicate directory ID",
    }

    fn inside_log_directory() {
        code: InsideLogDirectory,
        doctor: Note,
        message: "is inside another log directory. A Kafka broker does not start if the outer one \
                  is in log.dirs.",
    }
}

/// Reports a directory that is not formatted, with the message of `kafka-storage info` if there is
/// one. Whether the node starts depends on the broker and on the other directories.
pub(crate) fn check_formatted(directory: &DirectoryFacts) -> Option<Diagnostic> {
    let path = &directory.path;
    Some(match &directory.state {
        State::Formatted(_) => return None,
        State::Absent => absent().at_path(path).with_effect(NeedsFormat),
        State::Empty => empty().at_path(path).with_effect(NeedsFormat),
        State::Interrupted(_) => interrupted()
            .at_path(path)
            .with_effect(NeedsFormat)
            .with(finish_the_run()),
        State::Unreadable(Unreadable::File(error)) => match error.fault.kind {
            ErrorKind::NotADirectory => no_directory()
                .not_logged()
                .at_path(&error.path)
                .with_effect(Unknown),
            _ => Diagnostic::unread(error),
        },
        State::Foreign { .. } | State::Unreadable(_) => meta_properties_problem(directory)?
            .about(path)
            .with_effect(MayNotStart),
    })
}

/// Describes a non-empty directory whose `meta.properties` is missing or invalid.
pub(crate) fn meta_properties_problem(directory: &DirectoryFacts) -> Option<Diagnostic> {
    match &directory.state {
        State::Foreign { .. } => {
            let foreign = directory.foreign()?;
            Some(Diagnostic::new(foreign.code(), &foreign))
        }
        State::Unreadable(Unreadable::MetaProperties { path, cause }) => {
            Some(marker_not_loaded(Shown(path), cause))
        }
        _ => None,
    }
}

/// Reports an interrupted restore. This finding must replace all others: their remedies would put
/// an incomplete metadata log into service, or replace it with an empty one.
pub(crate) fn unfinished_restore(survey: &Survey) -> Option<Diagnostic> {
    let finding = restore_unfinished().at_path(survey.unfinished_restore()?);
    Some(finding.with(restore_again()))
}

/// Reports directories that could not be inspected. Nested directories stop Kafka.
pub(crate) fn survey_failure(error: &SurveyError) -> Diagnostic {
    let is_nested = matches!(error, SurveyError::Nested { .. });
    let consequence: DoctorEffect = if is_nested { Fails } else { Unknown };
    Diagnostic::new(error.code(), error)
        .about(error.path())
        .with_effect(consequence)
}

/// Reports a formatted directory inside another. This is a note, since only the configuration shows
/// whether Kafka starts.
pub(crate) fn nested_directory_note(path: &str) -> Diagnostic {
    inside_log_directory().at_path(path)
}

/// Reports each kind of id conflict between the formatted directories once, with the message of
/// `kafka-storage info` if there is one.
pub(crate) fn check_ids(node: &NodeFacts) -> Vec<Diagnostic> {
    let first = node.formatted().next();
    let errors = match first.map(|(_, first)| NodeId::new(first.node_id())) {
        Some(Ok(node_id)) => id_conflicts(node.broker, node.formatted().collect(), None, node_id),
        Some(Err(error)) => {
            return [Diagnostic::new(Code::NodeIdMismatch, error).with_effect(Fails)].into();
        }
        None => Vec::new(),
    };
    let mut findings = BTreeMap::new();
    for error in errors {
        let problem = match error {
            EnsembleError::ClusterId { .. } => clusters_mismatched(),
            EnsembleError::NodeId { .. } => nodes_mismatched(),
            _ => Diagnostic::new(error.code(), &error),
        };
        findings
            .entry(error.code())
            .or_insert(problem.with_effect(Fails));
    }
    findings.into_values().collect()
}

/// Describes an id conflict that stops a node, without Kafka's advice to remove all data.
pub(crate) fn id_conflict_problem(error: &EnsembleError) -> Diagnostic {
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
        assert_eq!(finding.doctor_effect(), NeedsFormat);
        assert_eq!(finding.message(), "d1 does not exist");
    }
}
