//! The answer of `quorum` as a value. `docs/schema/quorum.schema.json` describes it as JSON.

use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use super::report_file::Sealed;
use crate::ExitCode;
use crate::doctor::Entry;
use crate::ids::Uuid;
use crate::json::encoded;
use crate::node::ReplicaKey;

/// A quorum, as far as the given disks show it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Description {
    /// The version of the layout of the JSON.
    pub schema: u32,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The cluster that most directories name.
    pub cluster_id: Option<String>,
    /// Each formatted directory, and each voter without one. Leaders come first, and observers last.
    pub nodes: Vec<Row>,
    /// Whether the log has the voters (KIP-853).
    pub dynamic: Option<bool>,
    /// The latest voters.
    pub voters: Vec<Voter>,
    /// The file or the record that has them.
    pub voters_from: Option<String>,
    /// The latest changes in the most up-to-date log.
    pub changes: Vec<Changed>,
    /// Whether the given disks can elect a leader, if they show it.
    pub can_elect: Option<bool>,
    /// The findings, the worst first.
    pub findings: Vec<Entry>,
    /// How to restore the quorum, if they cannot, or if the circumstances ask for it.
    pub recovery: Option<Recovery>,
    /// The directories with a long log, of which only the batches and the records about nodes were
    /// checked.
    pub not_replayed: Vec<String>,
    /// The reports among several nodes. Their logs were compared by their epochs, and not batch by
    /// batch.
    pub not_compared: Vec<String>,
    /// What another run needs in place of the directory, if exactly one was given.
    pub(super) report: Option<Sealed>,
}

/// A node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Row {
    /// The node id.
    pub node_id: i32,
    /// The directory id. As in Kafka's tool, it is zero for the voters of a static quorum.
    pub directory_id: Uuid,
    /// The offset after the last record.
    pub log_end_offset: Option<i64>,
    /// The number of records of the most up-to-date log that this one lacks.
    pub lag: Option<i64>,
    /// The epoch of the last record.
    pub last_epoch: Option<i32>,
    /// The time of the last record, in the format of RFC 3339.
    pub last_record_time: Option<String>,
    /// The end offset of the latest snapshot.
    pub snapshot: Option<i64>,
    /// The last status that the node has stored.
    pub status: &'static str,
    /// The epoch of that status.
    pub status_epoch: Option<i32>,
    /// True if the node is among the latest voters.
    pub voter: bool,
    /// The directory or the report, if one was given.
    pub path: Option<String>,
}

/// A voter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Voter {
    /// The node id.
    pub node_id: i32,
    /// The directory id, in a dynamic quorum.
    pub directory_id: Option<Uuid>,
    /// The listeners, in a dynamic quorum.
    pub endpoints: Vec<String>,
}

/// A new leader, or a new voter set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Changed {
    /// The offset of the record.
    pub offset: i64,
    /// Its epoch.
    pub epoch: i32,
    /// Its time, in the format of RFC 3339.
    pub time: String,
    /// The new leader, unless the voters changed.
    pub leader: Option<i32>,
    /// The voters from then on.
    pub voters: Vec<i32>,
}

/// The plan of a restore.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Recovery {
    /// The source: the given voter or broker with the most up-to-date log.
    pub survivor: Option<i32>,
    /// The end of its log. If the lost voters had later records, those are lost.
    pub at_risk_from: Option<i64>,
    /// The reason why no restore is safe.
    pub refused: Option<String>,
    /// The steps, in their order.
    pub steps: Vec<Step>,
}

/// A step of a recovery.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Step {
    /// What to do.
    pub text: String,
    /// The nodes on which the command runs, or else those to start.
    pub nodes: Vec<i32>,
    /// The command for `sh`.
    pub command: Option<String>,
}

impl Description {
    /// Returns the answer as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }
}

impl Row {
    /// Returns the row of a node whose disk was not given.
    pub(super) const fn new(
        ReplicaKey {
            node_id,
            directory_id,
        }: ReplicaKey,
        voter: bool,
    ) -> Self {
        Self {
            node_id,
            directory_id,
            log_end_offset: None,
            lag: None,
            last_epoch: None,
            last_record_time: None,
            snapshot: None,
            status: "NotGiven",
            status_epoch: None,
            voter,
            path: None,
        }
    }
}
