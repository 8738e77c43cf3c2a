//! The types of control records, and the schema of each.

use super::control_records::{
    KRAFT_VERSION, KRAFT_VOTERS, LEADER_CHANGE, SNAPSHOT_FOOTER, SNAPSHOT_HEADER,
};
use super::table::Schema;

/// A type of control record in a KRaft log. The types 0 and 1 are left out, because they
/// mark the end of a transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ControlType {
    /// A new leader. Only logs have this record, not snapshots.
    LeaderChange,
    /// The first record of a snapshot.
    SnapshotHeader,
    /// The last record of a snapshot.
    SnapshotFooter,
    /// The finalized `kraft.version`.
    KRaftVersion,
    /// The set of voters (KIP-853).
    KRaftVoters,
}

impl ControlType {
    /// Returns the text that Kafka's tool prints before a control record of `KRaft`.
    pub const fn dump_label(self) -> &'static str {
        match self {
            Self::LeaderChange => "LeaderChange:",
            Self::SnapshotHeader => "SnapshotHeader",
            Self::SnapshotFooter => "SnapshotFooter",
            Self::KRaftVersion => "KRaftVersion",
            Self::KRaftVoters => "KRaftVoters",
        }
    }

    /// Returns the schema of the record's value.
    pub const fn schema(self) -> &'static Schema {
        match self {
            Self::LeaderChange => &LEADER_CHANGE,
            Self::SnapshotHeader => &SNAPSHOT_HEADER,
            Self::SnapshotFooter => &SNAPSHOT_FOOTER,
            Self::KRaftVersion => &KRAFT_VERSION,
            Self::KRaftVoters => &KRAFT_VOTERS,
        }
    }

    /// Returns Kafka's `ControlRecordType.type`, which is in the key of the record.
    pub const fn code(self) -> i16 {
        match self {
            Self::LeaderChange => 2,
            Self::SnapshotHeader => 3,
            Self::SnapshotFooter => 4,
            Self::KRaftVersion => 5,
            Self::KRaftVoters => 6,
        }
    }

    /// Returns the type with Kafka's `code`.
    pub const fn from_code(code: i16) -> Option<Self> {
        match code {
            2 => Some(Self::LeaderChange),
            3 => Some(Self::SnapshotHeader),
            4 => Some(Self::SnapshotFooter),
            5 => Some(Self::KRaftVersion),
            6 => Some(Self::KRaftVoters),
            _ => None,
        }
    }
}
