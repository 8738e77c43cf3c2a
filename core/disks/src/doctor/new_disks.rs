//! Tells an added disk from one that failed to mount, before `kafka-storage format` formats it.
//!
//! Both are empty directories of a node that has run. But the metadata log assigns replicas only to
//! the second, and `doctor` reports those as missing.

use krabka_format_formatter::internal::Severity;
use krabka_format_formatter::{Code, Note};

use super::examination::{Effect, Entry};
use crate::node::LoadedLog;
use crate::startup::Startup;

/// What the disks show about the replicas that a node should have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReplicaEvidence {
    /// Each replica in the metadata log was looked for. A node that is only a controller has none.
    Compared,
    /// The node has no metadata records on its disks.
    None,
    /// The metadata log or a directory could not be read.
    Unread,
}

impl ReplicaEvidence {
    pub(super) fn of(start: &Startup<'_>) -> Self {
        let has_no_records = |log: &LoadedLog| {
            !log.has_had_metadata_records() && !log.access_problems.has_unread_files()
        };
        if start.log.is_none_or(has_no_records) {
            Self::None
        } else if !start.is_broker || (start.can_find_missing_replicas() && start.image().is_some())
        {
            Self::Compared
        } else {
            Self::Unread
        }
    }

    /// Revises the format's refusal of a new directory, which rests on file names alone. `findings` are
    /// those of `doctor`.
    pub(super) fn revise(self, new_directory: Note, findings: &[Entry]) -> Option<Note> {
        match self {
            Self::Compared if !findings.iter().any(is_missing_replica) => None,
            // `loses_records` refuses the format if a missing replica has no copy in sync.
            Self::Compared | Self::None => Some(new_directory.at_most(Severity::Warning)),
            Self::Unread => Some(new_directory),
        }
    }
}

const fn is_missing_replica(finding: &Entry) -> bool {
    matches!(finding.code, Code::DiskMissing | Code::PartitionMissing)
}

/// Returns whether a replica is missing, and no other one is in sync. The node would lead an empty
/// partition, and the other replicas would truncate their logs to match it.
pub(super) fn loses_records(finding: &Entry) -> bool {
    is_missing_replica(finding) && finding.consequence == Effect::Degraded
}
