//! The JSON files of a kit, as described in `docs/reference/files.md`.
//!
//! The ids of reports, plans and receipts are digests of this JSON. Serialised names and the order
//! of fields must therefore stay the same, or existing kits stop matching their receipts.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Note;
use krabka_format_formatter::ids::Uuid;
use serde::{Deserialize, Serialize};

use super::checksums::Version;
use super::offsets::OffsetSet;
use crate::node::{EpochStart, Holdings};
use crate::remedy::{ByteRange, LogFile};

/// What `collect` has seen on one survivor.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts in a stored format"
)]
pub(super) struct NodeReport {
    pub(super) node_id: i32,
    pub(super) cluster_id: String,
    #[serde(rename = "stamp")]
    pub(super) fingerprint: DiskFingerprint,
    /// The files copied into the report's folder, with relative paths.
    pub(super) files: Vec<LogFile>,
    pub(super) is_quick: bool,
    /// True if every log directory with partitions was shut down cleanly.
    pub(super) is_clean: bool,
    /// True if the metadata log has lost its tail. The copy in the kit may not show this.
    #[serde(rename = "isLogShort")]
    pub(super) is_log_truncated: bool,
    pub(super) holdings: Holdings,
    /// Keyed by partition directory name.
    pub(super) details: BTreeMap<String, ReplicaDetails>,
    /// Warnings that `plan` repeats.
    pub(super) notes: Vec<Note>,
    /// True if the node is known to run as another user than root.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub(super) is_unprivileged: bool,
}

impl NodeReport {
    pub(super) fn version(&self) -> Version {
        let mut all = self.details.values();
        if all.any(|details| details.disk.is_some() || details.trimmed_start.is_some()) {
            Version::ReplicaDetails
        } else {
            Version::Base
        }
    }
}

/// A fingerprint with which `apply` detects changes since `collect`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct DiskFingerprint {
    /// The id of each log directory, or `None` for an empty one.
    pub(super) directories: Vec<Option<Uuid>>,
    /// A digest of the file names, sizes and quorum state that change when the node runs.
    pub(super) digest: String,
}

/// What planning needs to know about a replica besides its end offset.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct ReplicaDetails {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) epochs: Vec<EpochStart>,
    /// The first offset of each open transaction, by its producer.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) open_transactions: BTreeMap<i64, i64>,
    /// The last offset of each open transaction. `finish.sh` uses it to confirm that it has saved
    /// the whole transaction.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) open_until: BTreeMap<i64, i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "flaw")]
    pub(super) damage: Option<Damage>,
    /// The offset of the first leader epoch, if the replica has records before that offset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) trimmed_start: Option<i64>,
    /// The index of the replica's log directory, if another one has an entry of the same name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) disk: Option<usize>,
}

/// The damage of a replica. `Report::holdings` has the replica's end after the salvage.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Damage {
    /// The offsets missing below the end of the log.
    pub(super) holes: OffsetSet,
    /// The number of batches with the right checksum, but an offset or an epoch that does not fit.
    #[serde(rename = "misfits")]
    pub(super) out_of_order_batches: u64,
    pub(super) salvage: Salvage,
}

/// The changes after which Kafka loads a damaged replica in full and followers can fetch it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Salvage {
    /// The valid byte ranges of each damaged segment. `None` sets the whole segment aside.
    pub(super) segments: BTreeMap<String, Option<Vec<ByteRange>>>,
    pub(super) rebuilds_indexes: bool,
    pub(super) rebuilds_epochs: bool,
    /// The first lost offset. Transaction state after this offset may depend on lost batches, and
    /// must be rebuilt.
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
    /// The node whose metadata log is restored.
    pub(super) source: i32,
    /// The time of the source's last record, for the comment in `meta.properties`.
    pub(super) time_ms: i64,
    /// The files of the source that each node gets.
    pub(super) copies: Vec<LogFile>,
    pub(super) segment: LogFile,
    pub(super) script: LogFile,
    /// Absent in a plan of 0.4.0, whose script is self-contained.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) jar: Option<LogFile>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) facts: Option<LogFile>,
    #[serde(rename = "parts")]
    pub(super) node_plans: BTreeMap<i32, NodePlan>,
    /// True if clients must stay away until `finish.sh` allows them.
    pub(super) clients_wait: bool,
    /// What to change in the configurations, if an address changes.
    pub(super) configuration: Option<String>,
    /// `None` in a plan of 0.4.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) availability: Option<Availability>,
    /// True if every survivor is known to run as another user than root.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub(super) is_unprivileged: bool,
    /// True if the kit lists partitions that may serve deleted records again.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub(super) has_probable_starts: bool,
}

impl Plan {
    pub(super) fn version(&self) -> Version {
        let mut nodes = self.node_plans.values();
        if self.has_probable_starts || nodes.any(|node| !node.replica_disks.is_empty()) {
            Version::ReplicaDetails
        } else {
            Version::Base
        }
    }
}

/// Partition numbers in ascending order, by topic name.
pub(super) type PartitionsByTopic = BTreeMap<String, Vec<i32>>;

/// What `verify --absent-nodes` needs to know about the restored cluster.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Availability {
    pub(super) voters: BTreeSet<i32>,
    /// The partitions that only a lost node can lead, by node id.
    pub(super) led_by_lost_nodes: BTreeMap<i32, PartitionsByTopic>,
}

/// What the plan does on one node.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct NodePlan {
    /// The id of the node's metadata log directory.
    pub(super) directory_id: Uuid,
    /// `None` if the node is lost.
    #[serde(rename = "stamp")]
    pub(super) fingerprint: Option<DiskFingerprint>,
    /// Keyed by partition directory name.
    #[serde(rename = "mends")]
    pub(super) replica_actions: BTreeMap<String, ReplicaAction>,
    /// The index of the log directory of each replica whose name is in several log directories.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) replica_disks: BTreeMap<String, usize>,
}

/// What happens to a replica.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum ReplicaAction {
    /// Move the replica aside, so that the broker fetches it again from the leader.
    SetAside,
    /// Rewrite the damaged segments with only their valid batches.
    Salvage(Salvage),
    /// Copy the segments from this offset on aside, because Kafka will truncate the log here.
    #[serde(rename = "saveFrom")]
    CopyTailFrom(i64),
}

/// The result of a run of `apply` on a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Receipt {
    pub(super) node_id: i32,
    pub(super) plan: String,
    pub(super) state: ReceiptState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum ReceiptState {
    Applied,
    Undone,
    /// A later run could not confirm that the disks are still as `apply` left them.
    #[serde(rename = "doubted")]
    Invalidated,
}

#[cfg(test)]
mod tests {
    use super::*;
    use krabka_format_formatter::internal::json::encoded;

    fn assert_round_trip<T: Serialize + serde::de::DeserializeOwned>(json: &str) {
        assert_eq!(encoded(&serde_json::from_str::<T>(json).unwrap()), json);
    }

    #[test]
    fn keeps_the_serialised_names() {
        assert_round_trip::<Vec<ReplicaAction>>(r#"["setAside",{"saveFrom":7}]"#);
        assert_round_trip::<Vec<ReceiptState>>(r#"["applied","undone","doubted"]"#);
        assert_round_trip::<NodePlan>(
            r#"{"directoryId":"AAAAAAAAAAAAAAAAAAAAAA","stamp":null,"mends":{}}"#,
        );
        assert_round_trip::<ReplicaDetails>(concat!(
            r#"{"flaw":{"holes":[],"misfits":1,"salvage":"#,
            r#"{"segments":{},"rebuildsIndexes":false,"rebuildsEpochs":false}}}"#
        ));
    }
}
