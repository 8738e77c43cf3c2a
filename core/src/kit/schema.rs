//! What the files of a kit have. `docs/FORMAT.md` describes them.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::offsets::Offsets;
use crate::format::Remark;
use crate::ids::Uuid;
use crate::node::{EpochStart, Holdings};
use crate::remedy::{ByteRange, LogFile};

/// What `collect` has seen on one survivor.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Report {
    pub(super) node_id: i32,
    pub(super) cluster_id: String,
    pub(super) stamp: Stamp,
    /// The copies beside the report, by their paths.
    pub(super) files: Vec<LogFile>,
    pub(super) is_quick: bool,
    pub(super) is_clean: bool,
    /// True if the metadata log was longer. Its copy may not show that.
    pub(super) is_log_short: bool,
    pub(super) holdings: Holdings,
    /// By the name of the partition's directory.
    pub(super) details: BTreeMap<String, Details>,
    /// What the plan has to pass on.
    pub(super) notes: Vec<Remark>,
}

/// By this, `apply` knows the disks again.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Stamp {
    /// The id of each log directory, or `None` for an empty one.
    pub(super) directories: Vec<Option<Uuid>>,
    /// The digest of all that a start changes.
    pub(super) digest: String,
}

/// What a plan needs of a replica besides its end.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Details {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) epochs: Vec<EpochStart>,
    /// The first offset of each open transaction, by its producer.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) open_transactions: BTreeMap<i64, i64>,
    /// The last offset of each. By this, the script knows that it has saved all records.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) open_until: BTreeMap<i64, i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) flaw: Option<Flaw>,
}

/// The damage of a replica. Its end in the holdings is that after the salvage.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Flaw {
    /// The offsets before its end that it has lost.
    pub(super) holes: Offsets,
    /// The number of batches with the right checksum, but an offset or an epoch that does not fit.
    pub(super) misfits: u64,
    pub(super) salvage: Salvage,
}

/// What makes a damaged replica one that Kafka loads whole, and that others can fetch.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Salvage {
    /// The sound bytes of each damaged segment, or `None` if it has no further use.
    pub(super) segments: BTreeMap<String, Option<Vec<ByteRange>>>,
    pub(super) rebuilds_indexes: bool,
    pub(super) rebuilds_epochs: bool,
    /// The first lost offset. What Kafka has noted of transactions since then may rest on lost batches.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) replays_from: Option<i64>,
}

/// All that `apply` and `verify` need. Its digest is the id of the plan.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Plan {
    pub(super) cluster_id: String,
    /// The id of each survivor's report.
    pub(super) reports: BTreeMap<i32, String>,
    pub(super) source: i32,
    /// The time of its last record, for the comment in `meta.properties`.
    pub(super) time_ms: i64,
    /// The files of the source that each node gets.
    pub(super) copies: Vec<LogFile>,
    pub(super) segment: LogFile,
    pub(super) script: LogFile,
    pub(super) parts: BTreeMap<i32, Part>,
    pub(super) clients_wait: bool,
    /// What to change in the configurations, if an address changes.
    pub(super) configuration: Option<String>,
}

/// The part of one node.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Part {
    /// That of its metadata log directory.
    pub(super) directory_id: Uuid,
    /// `None` if the node is lost.
    pub(super) stamp: Option<Stamp>,
    /// By the name of the partition's directory.
    pub(super) mends: BTreeMap<String, Mend>,
}

/// What happens to a replica.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Mend {
    SetAside,
    Salvage(Salvage),
    /// Kafka will cut it at this offset, so the segments from there on are copied aside.
    SaveFrom(i64),
}

/// What `apply` has found last on a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Receipt {
    pub(super) node_id: i32,
    pub(super) plan: String,
    pub(super) state: State,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum State {
    Applied,
    Undone,
    /// A later run has not found the disks as the earlier one had left them.
    Doubted,
}
