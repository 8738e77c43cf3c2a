//! The endings that several problems share. Each keeps the code of its cause.

use alloc::format;

use super::parser_exception::ParserException;
use super::problem::Problem;
use crate::shown::Shown;

/// The line with which Kafka gives up a log directory.
const STOPS_SERVING: &str = "Stopping serving replicas in dir";

/// What a node does without one of its log directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Offline {
    MetadataLog,
    OnlyDirectory,
    OneOfSeveral,
}

impl Problem {
    fn followed_by(mut self, ending: &str) -> Self {
        self.text.push_str(ending);
        self
    }

    /// Begins the text with another path than that of the finding.
    #[must_use]
    pub fn of_path(mut self, path: &str) -> Self {
        self.text = format!("{} {}", Shown(path), self.text);
        self
    }

    /// Takes the line with which Kafka's parser refuses the file.
    #[must_use]
    pub fn refused_with(mut self, refusal: ParserException) -> Self {
        self.log_line = refusal.line.map(Into::into);
        self
    }

    /// Takes the path for the line: Kafka names the file, but in words that depend on the call.
    #[must_use]
    pub fn logged_with_path(mut self, path: &str) -> Self {
        self.log_line = Some(format!("{}", Shown(path)));
        self
    }

    /// Leaves the line out, since the node is not Kafka, or does not come as far.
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
        self.followed_by(", so the node stops")
    }

    #[must_use]
    pub fn taking_offline(mut self, directory: &str, offline: Offline) -> Self {
        let then = match offline {
            Offline::MetadataLog => "and stops, since it has the metadata log",
            Offline::OnlyDirectory => "and stops, since no other can hold partitions",
            Offline::OneOfSeveral => "and serves none of its partitions",
        };
        let directory = Shown(directory);
        self.log_line.get_or_insert_with(|| STOPS_SERVING.into());
        self.followed_by(&format!(
            ". Kafka takes the log directory {directory} offline, {then}"
        ))
    }

    pub(crate) fn once_online(self) -> Self {
        self.not_logged()
            .followed_by(". This applies once the directory is online again")
    }

    #[must_use]
    pub fn with_replicas_in_sync(self) -> Self {
        self.followed_by(
            ". The other replicas were not inspected. If this one becomes the leader, they drop \
             the records that it lacks",
        )
    }

    #[must_use]
    pub fn without_replicas_in_sync(self) -> Self {
        self.followed_by(". No other replica is in sync")
    }

    #[must_use]
    pub fn fetched_from_the_leader(self) -> Self {
        self.followed_by(
            ". The node fetches them again from the leader, if another controller has them",
        )
    }

    #[must_use]
    pub fn going_on_without_them(self) -> Self {
        self.followed_by(". The node continues without them")
    }

    #[must_use]
    pub fn unless_others_lead(self) -> Self {
        self.followed_by(
            ". It stops or never serves, unless other controllers have a leader or its configuration \
             has controller.quorum.voters",
        )
    }

    /// Takes the line of a start that finds no `meta.properties`.
    #[must_use]
    pub fn found_unformatted(mut self) -> Self {
        self.log_line = Some("meta.properties".into());
        self
    }
}
