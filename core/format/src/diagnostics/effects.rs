//! Adapts a [`Problem`] to its context: appends the effect on the node, or sets the line that Kafka
//! logs for it. The problem's code never changes.

use alloc::format;

use super::parser_exception::ParserException;
use super::problem::Problem;
use crate::shown::Shown;

/// The line that Kafka logs when it takes a log directory offline.
const OFFLINE_LOG_LINE: &str = "Stopping serving replicas in dir";

/// The role of a log directory that goes offline, which decides whether the node keeps running.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfflineRole {
    /// It holds the metadata log, so the node stops.
    MetadataLog,
    /// No other directory can hold partitions, so the node stops.
    OnlyDirectory,
    /// The node keeps running on its other directories.
    OneOfSeveral,
}

impl Problem {
    fn append(mut self, suffix: &str) -> Self {
        self.text.push_str(suffix);
        self
    }

    /// Prefixes the text with a path, if the finding itself is about a different path.
    #[must_use]
    pub fn prefixed_with_path(mut self, path: &str) -> Self {
        self.text = format!("{} {}", Shown(path), self.text);
        self
    }

    /// Sets the log line to that of the exception with which Kafka refuses the file.
    #[must_use]
    pub fn with_parser_exception(mut self, exception: ParserException) -> Self {
        self.log_line = exception.line.map(Into::into);
        self
    }

    /// Uses the path as the log line. Kafka logs the path, but the words around it vary.
    #[must_use]
    pub fn logged_with_path(mut self, path: &str) -> Self {
        self.log_line = Some(format!("{}", Shown(path)));
        self
    }

    /// Clears the log line, for a node that is not Kafka or that never reaches this problem.
    #[must_use]
    pub fn not_logged(mut self) -> Self {
        self.log_line = None;
        self
    }

    /// Describes a refused file as newer than this Kafka, and not as damaged.
    #[must_use]
    pub fn newer_than(mut self, kafka: &str) -> Self {
        self.text = format!("has a newer format version than Kafka {kafka} reads");
        self
    }

    #[must_use]
    pub fn stopping_the_node(self) -> Self {
        self.append(", so the node stops")
    }

    #[must_use]
    pub fn taking_offline(mut self, directory: &str, offline: OfflineRole) -> Self {
        let effect = match offline {
            OfflineRole::MetadataLog => "and stops, since it has the metadata log",
            OfflineRole::OnlyDirectory => "and stops, since no other can hold partitions",
            OfflineRole::OneOfSeveral => "and serves none of its partitions",
        };
        let directory = Shown(directory);
        self.log_line.get_or_insert_with(|| OFFLINE_LOG_LINE.into());
        self.append(&format!(
            ". Kafka takes the log directory {directory} offline, {effect}"
        ))
    }

    pub(crate) fn once_online(self) -> Self {
        self.not_logged()
            .append(". This applies once the directory is online again")
    }

    #[must_use]
    pub fn with_replicas_in_sync(self) -> Self {
        self.append(
            ". The other replicas were not inspected. If this one becomes the leader, they drop \
             the records that it lacks",
        )
    }

    #[must_use]
    pub fn without_replicas_in_sync(self) -> Self {
        self.append(". No other replica is in sync")
    }

    #[must_use]
    pub fn fetched_from_the_leader(self) -> Self {
        self.append(". The node fetches them again from the leader, if another controller has them")
    }

    #[must_use]
    pub fn continuing_without_records(self) -> Self {
        self.append(". The node continues without them")
    }

    #[must_use]
    pub fn unless_others_lead(self) -> Self {
        self.append(
            ". It stops or never serves, unless other controllers have a leader or its configuration \
             has controller.quorum.voters",
        )
    }

    /// Sets the log line to that of a start that finds no `meta.properties`.
    #[must_use]
    pub fn logged_as_unformatted(mut self) -> Self {
        self.log_line = Some("meta.properties".into());
        self
    }
}
