//! The endings that several problems share. Each keeps the code of its cause.

use alloc::format;

use super::{ParserException, Problem};
use crate::shown::Shown;

/// The line with which Kafka gives up a log directory.
const STOPS_SERVING: &str = "Stopping serving replicas in dir";

/// What a node does without one of its log directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Offline {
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
    pub(crate) fn of_path(mut self, path: &str) -> Self {
        self.text = format!("{} {}", Shown(path), self.text);
        self
    }

    /// Takes the line with which Kafka's parser refuses the file.
    pub(crate) fn refused_with(mut self, refusal: ParserException) -> Self {
        self.log_line = refusal.line.map(Into::into);
        self
    }

    /// Takes the path for the line: Kafka names the file, but in words that depend on the call.
    pub(crate) fn logged_with_path(mut self, path: &str) -> Self {
        self.log_line = Some(format!("{}", Shown(path)));
        self
    }

    /// Leaves the line out, since the node is not Kafka, or does not come as far.
    pub(crate) fn not_logged(mut self) -> Self {
        self.log_line = None;
        self
    }

    /// Describes a refused file as newer than this Kafka, and not as damaged.
    pub(crate) fn newer_than(mut self, kafka: &str) -> Self {
        self.text = format!("has a newer format version than Kafka {kafka} reads");
        self
    }

    pub(crate) fn stopping_the_node(self) -> Self {
        self.followed_by(", so the node stops")
    }

    pub(crate) fn taking_offline(mut self, directory: &str, offline: Offline) -> Self {
        let then = match offline {
            Offline::MetadataLog => "and stops, since it has the metadata log",
            Offline::OnlyDirectory => "and stops, since it has no other one for partitions",
            Offline::OneOfSeveral => "and serves none of the partitions in it",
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

    pub(crate) fn with_replicas_in_sync(self) -> Self {
        self.followed_by(
            ". The disks of the other replicas were not seen. If this one becomes the leader, they \
             drop the records that it lacks",
        )
    }

    pub(crate) fn without_replicas_in_sync(self) -> Self {
        self.followed_by(". No other replica is in sync")
    }

    pub(crate) fn fetched_from_the_leader(self) -> Self {
        self.followed_by(
            ". The node fetches them again from the leader, if another controller has them",
        )
    }

    pub(crate) fn going_on_without_them(self) -> Self {
        self.followed_by(". The node goes on without them")
    }

    pub(crate) fn unless_others_lead(self) -> Self {
        self.followed_by(
            ". It stops or never serves, unless other controllers have a leader or its configuration \
             has controller.quorum.voters",
        )
    }

    /// Takes the line of a start that finds no `meta.properties`.
    pub(crate) fn found_unformatted(mut self) -> Self {
        self.log_line = Some("meta.properties".into());
        self
    }
}
