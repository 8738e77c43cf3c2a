//! All advice that involves other nodes (INV-8).
//!
//! The `cluster` test suite follows these sentences word for word on real clusters, and fails on an
//! unknown sentence. New advice therefore needs a test there.
//!
//! Starting the nodes in the right order is not enough. After a cold start, the controller fences
//! the stale brokers one by one, and the last one stays in the ISR (`ReplicationControlManager`).
//! If that broker lacks records, it leads as soon as it is back, and the other replicas truncate to
//! match it. These steps are therefore only for a running cluster in which other nodes lead. Any
//! other cluster needs a restore.

use krabka_format_formatter::internal::diagnostics::Remedy;
use krabka_format_formatter::internal::diagnostics::rejoin::{
    COPY_LOG, START_LAST, VERIFY_SAME_CLUSTER, WAIT_FOR_OTHER_LEADERS, steps,
};
use serde::{Deserialize, Serialize};

use super::krabka::KafkaOnly;
use crate::metadata_log::image::{Partition, PartitionList};

/// The state of a partition's other replicas, according to this node's metadata. Their disks may
/// differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Peers {
    /// There are none.
    None,
    /// All are in the ISR.
    InSync,
    /// Some are in the ISR.
    Mixed,
    /// None is in the ISR.
    Behind,
}

impl Peers {
    /// Classifies the replicas of a partition other than the one on `node_id`.
    pub(crate) fn from_partition(partition: &Partition, node_id: i32) -> Self {
        let replicas = partition.list(PartitionList::Replicas).iter();
        let others = replicas.filter(|replica| **replica != node_id);
        let is_in_sync = |replica: &&i32| partition.list(PartitionList::Isr).contains(replica);
        match (others.clone().count(), others.filter(is_in_sync).count()) {
            (0, _) => Self::None,
            (_, 0) => Self::Behind,
            (all, in_sync) if all == in_sync => Self::InSync,
            _ => Self::Mixed,
        }
    }

    pub(crate) const fn any_in_sync(self) -> bool {
        matches!(self, Self::InSync | Self::Mixed)
    }
}

const DROP_LOG: &str = "Then move __cluster_metadata-0 out of the log directory.";

const FORMAT: &str = "Format the new disk with --ignore-formatted and the node's id in --replaced-nodes. \
    In a dynamic quorum, add --no-initial-controllers, or use a start script whose --found-until has passed.";

/// A broker can keep forwarding a change of the voters to a former leader, so the tool needs a controller.
const REPLACE_VOTER: &str = "If it is a new disk, wait until the node is running and the other \
                             voters have a leader. Then replace the voter with \
                             kafka-metadata-quorum --bootstrap-controller: remove-controller, \
                             then add-controller.";

/// For a replica with damage that Kafka does not repair.
pub(crate) fn refetch() -> Remedy {
    let drop = "Continue only if another node leads the partition, and krabka-format dump \
                --verify finds no errors in that replica. Then move the partition out of this \
                node's log directory.";
    steps(&[WAIT_FOR_OTHER_LEADERS, drop, START_LAST])
}

/// For a partition whose topic this node's metadata does not have.
pub(crate) fn copy_topic_id() -> Remedy {
    Remedy::new("Before starting the node, copy the file from another replica of the topic.")
}

/// For brokers that have lost all their disks.
pub(crate) fn replace_brokers() -> KafkaOnly {
    let lost = "For each such node that has lost its disks, proceed as follows.";
    KafkaOnly(steps(&[
        lost,
        WAIT_FOR_OTHER_LEADERS,
        VERIFY_SAME_CLUSTER,
        FORMAT,
        START_LAST,
    ]))
}

/// For a node that has lost the disk with its metadata log.
pub(crate) fn replace_metadata_disk() -> Remedy {
    let lost = "It should have __cluster_metadata-0, since the other directories have \
                partitions. Check the mount. If the disk is lost, proceed as follows.";
    steps(&[
        lost,
        WAIT_FOR_OTHER_LEADERS,
        VERIFY_SAME_CLUSTER,
        FORMAT,
        COPY_LOG,
        START_LAST,
    ])
}

/// For a damaged metadata log of which other nodes have a copy.
pub(crate) fn replace_metadata_log() -> Remedy {
    steps(&[
        WAIT_FOR_OTHER_LEADERS,
        VERIFY_SAME_CLUSTER,
        DROP_LOG,
        COPY_LOG,
        START_LAST,
    ])
}

/// For a voter whose `quorum-state` is damaged. Once the others have a leader, no election depends
/// on the lost vote.
pub(crate) fn forget_vote() -> Remedy {
    let why = "Without the file, the node could vote twice in one epoch.";
    steps(&[
        why,
        WAIT_FOR_OTHER_LEADERS,
        "Then move quorum-state aside.",
        START_LAST,
    ])
}

/// For a replica that lacks records, and a voter that must not take part in the next election.
pub(crate) fn start_last() -> Remedy {
    steps(&[WAIT_FOR_OTHER_LEADERS, START_LAST])
}

/// For a voter of a dynamic quorum that has another directory id.
pub(crate) fn replace_voter() -> Remedy {
    let own = "If this is the voter's own disk, and only meta.properties was rewritten, set \
               directory.id in that file to the id in the voter set.";
    steps(&[own, REPLACE_VOTER])
}

// The advice below starts no node, and changes no disk.

pub(crate) fn undo_voter_change() -> Remedy {
    Remedy::new(
        "If the change is a mistake, undo it. Never let a majority of the configured \
         voters run without this log.",
    )
}

pub(crate) fn keep_both() -> Remedy {
    Remedy::new(
        "Check the mounts, and keep both directories. Start only the nodes that belong to the cluster.",
    )
}

pub(crate) fn keep_apart() -> Remedy {
    Remedy::new("Do not start these nodes together, and keep all their directories.")
}

pub(crate) fn keep_the_empty_voters_down() -> Remedy {
    Remedy::new("Do not start these nodes, and keep all directories.")
}

pub(crate) fn keep_the_empty_brokers_down() -> Remedy {
    Remedy::new("Do not start such a node on an empty disk.")
}
