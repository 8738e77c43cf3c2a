//! The result of `quorum`. `docs/schema/quorum.schema.json` describes its JSON form.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::layout::Layout;
use serde::Serialize;

use crate::cluster::leader_risks::Risk;
use crate::doctor::Entry;
use crate::node::ReplicaKey;
use crate::quorum::report_file::Sealed;

/// A quorum, as far as the given disks show it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Description {
    /// The version of the JSON schema.
    pub schema: u32,
    /// The broker that the nodes run. It decides what advice is printed.
    #[serde(skip)]
    pub broker: Layout,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The most common cluster id among the directories.
    pub cluster_id: Option<String>,
    /// One row for each formatted directory, and for each voter without one. Leaders come first,
    /// and observers last.
    pub nodes: Vec<Row>,
    /// Whether the quorum is dynamic (KIP-853). `None` if the voters are unknown.
    pub dynamic: Option<bool>,
    /// The latest voters.
    pub voters: Vec<Voter>,
    /// The file or record from which the voters were read.
    pub voters_from: Option<String>,
    /// The latest leader and voter changes in the most up-to-date log.
    pub changes: Vec<Changed>,
    /// Whether the given disks can elect a leader. `None` if that is unknown.
    pub can_elect: Option<bool>,
    /// The findings, the worst first.
    pub findings: Vec<Entry>,
    /// The stopped brokers whose partitions were read.
    pub brokers: Vec<Broker>,
    /// The partitions on which a shorter, damaged or empty replica could lead.
    pub risks: Vec<Risk>,
    /// The best survivor, if the cluster needs a restore.
    pub recovery: Option<Recovery>,
    /// The directories whose log was too long for a full replay. Only its batches and the records
    /// about nodes were checked.
    pub not_replayed: Vec<String>,
    /// The reports whose logs were compared with the other nodes by epoch only, not batch by batch.
    pub not_compared: Vec<String>,
    /// The report that another run accepts in place of the directories. Present only if the
    /// directories of exactly one node were given.
    pub(super) report: Option<Sealed>,
}

/// The replication state of one node, as in `kafka-metadata-quorum describe --replication`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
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
    /// The node's last Raft state, such as `Leader` or `Observer`. `NotGiven` for a voter without a
    /// disk.
    pub status: &'static str,
    /// The epoch of that status.
    pub status_epoch: Option<i32>,
    /// True if the node is among the latest voters.
    pub voter: bool,
    /// The directory or the report, if one was given.
    pub path: Option<String>,
}

/// The log directories of a broker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Broker {
    /// The node id.
    pub node_id: i32,
    /// The number of directories that were read.
    pub directories: usize,
    /// The number of replicas in them.
    pub replicas: usize,
    /// True if the broker is known to have no other replica.
    pub complete: bool,
    /// The findings of `doctor` that do not stop the node.
    pub findings: Vec<Entry>,
}

/// A voter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Voter {
    /// The node id.
    pub node_id: i32,
    /// The directory id, in a dynamic quorum.
    pub directory_id: Option<Uuid>,
    /// The listeners, in a dynamic quorum.
    pub endpoints: Vec<String>,
}

/// A control record that announces a new leader or a new voter set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Changed {
    /// The offset of the record.
    pub offset: i64,
    /// Its epoch.
    pub epoch: i32,
    /// Its time, in the format of RFC 3339.
    pub time: String,
    /// The new leader. `None` if the record changes the voter set.
    pub leader: Option<i32>,
    /// The voters from then on.
    pub voters: Vec<i32>,
}

/// The survivor from which a restore would start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Recovery {
    /// The source: the given voter or broker with the most up-to-date log.
    pub survivor: i32,
    /// The end of its log. If the lost voters had later records, those are lost.
    pub at_risk_from: i64,
    /// The time of its last record, in the format of RFC 3339.
    pub source_ends_at: Option<String>,
}

impl Description {
    /// Returns the description as JSON, on one line and without control characters.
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
