//! Adapts a [`Diagnostic`] to its context: appends the effect on the node, or sets the line that Kafka
//! logs for it. The problem's code never changes.

use alloc::format;

use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::shown::Shown;

use super::parser_exception::ParserException;

/// The line that Kafka logs when it takes a log directory offline.
const OFFLINE_LOG_LINE: &str = "Stopping serving replicas in dir";

/// The role of a log directory that goes offline, which decides whether the node keeps running.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OfflineRole {
    /// It holds the metadata log, so the node stops.
    MetadataLog,
    /// No other directory can hold partitions, so the node stops.
    OnlyDirectory,
    /// The node keeps running on its other directories.
    OneOfSeveral,
}

/// The adaptations of a [`Diagnostic`].
pub(crate) trait Effects {
    /// Prefixes the text with a path, if the finding itself is about a different path.
    fn prefixed_with_path(self, path: &str) -> Self;

    /// Sets the log line to that of the exception with which Kafka refuses the file.
    fn with_parser_exception(self, exception: ParserException) -> Self;

    /// Uses the path as the log line. Kafka logs the path, but the words around it vary.
    fn logged_with_path(self, path: &str) -> Self;

    /// Describes a refused file as newer than this Kafka, and not as damaged.
    fn newer_than(self, kafka: &str) -> Self;

    fn stopping_the_node(self) -> Self;

    fn taking_offline(self, directory: &str, offline: OfflineRole) -> Self;

    fn with_replicas_in_sync(self) -> Self;

    fn without_replicas_in_sync(self) -> Self;

    fn fetched_from_the_leader(self) -> Self;

    fn continuing_without_records(self) -> Self;

    fn unless_others_lead(self) -> Self;

    /// Sets the log line to that of a start that finds no `meta.properties`.
    fn logged_as_unformatted(self) -> Self;
}

impl Effects for Diagnostic {
    fn prefixed_with_path(mut self, path: &str) -> Self {
        self.set_text(format!("{} {}", Shown(path), self.text()));
        self
    }

    fn with_parser_exception(self, exception: ParserException) -> Self {
        self.with_log_line(exception.line)
    }

    fn logged_with_path(self, path: &str) -> Self {
        self.with_log_line(Some(&format!("{}", Shown(path))))
    }

    fn newer_than(mut self, kafka: &str) -> Self {
        self.set_text(format!(
            "has a newer format version than Kafka {kafka} reads"
        ));
        self
    }

    fn stopping_the_node(self) -> Self {
        append(self, ", so the node stops")
    }

    fn taking_offline(mut self, directory: &str, offline: OfflineRole) -> Self {
        let effect = match offline {
            OfflineRole::MetadataLog => "and stops, since it has the metadata log",
            OfflineRole::OnlyDirectory => "and stops, since no other can hold partitions",
            OfflineRole::OneOfSeveral => "and serves none of its partitions",
        };
        let directory = Shown(directory);
        if self.log_line().is_none() {
            self = self.with_log_line(Some(OFFLINE_LOG_LINE));
        }
        append(
            self,
            &format!(". Kafka takes the log directory {directory} offline, {effect}"),
        )
    }

    fn with_replicas_in_sync(self) -> Self {
        append(
            self,
            ". The other replicas were not inspected. If this one becomes the leader, they drop \
             the records that it lacks",
        )
    }

    fn without_replicas_in_sync(self) -> Self {
        append(self, ". No other replica is in sync")
    }

    fn fetched_from_the_leader(self) -> Self {
        append(
            self,
            ". The node fetches them again from the leader, if another controller has them",
        )
    }

    fn continuing_without_records(self) -> Self {
        append(self, ". The node continues without them")
    }

    fn unless_others_lead(self) -> Self {
        append(
            self,
            ". It stops or never serves, unless other controllers have a leader or its configuration \
             has controller.quorum.voters",
        )
    }

    fn logged_as_unformatted(self) -> Self {
        self.with_log_line(Some("meta.properties"))
    }
}

fn append(mut problem: Diagnostic, suffix: &str) -> Diagnostic {
    problem.append(suffix);
    problem
}
