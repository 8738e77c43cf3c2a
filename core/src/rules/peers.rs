//! All advice that involves other nodes (INV-8).
//!
//! The suite `cluster` follows these sentences word for word on real clusters, and fails on one that
//! it does not know. So a new sentence needs a trial there.
//!
//! The order of starts alone protects nothing. After a cold start, the controller fences the stale
//! brokers one by one, and the last one stays in the ISR (`ReplicationControlManager`). If that one
//! lacks records, it leads as soon as it is back, and the other replicas truncate to it. So a damaged
//! node stays down until another one leads, or until it has the records again.

use alloc::string::String;

use crate::image::{List, Partition};

/// The other replicas of a partition, as one copy of the metadata has them. Their disks may differ.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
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
    /// Looks at the replicas of a partition besides that of `node_id`.
    pub(crate) fn of(partition: &Partition, node_id: i32) -> Self {
        let replicas = partition.list(List::Replicas).iter();
        let others = replicas.filter(|replica| **replica != node_id);
        let is_in_sync = |replica: &&i32| partition.list(List::Isr).contains(replica);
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

const OTHERS_FIRST: &str = "Keep this node down, and start all nodes whose disks are whole. Wait \
    until they serve, and kafka-topics --describe shows this node as the leader of no partition.";

/// An unclean election takes the first live replica, not the longest. So all must have been in sync.
const ELECT: &str = "If a damaged partition then has no leader, run kafka-leader-election \
    --election-type unclean for it.";

const COPY_PARTITION: &str = "If a damaged partition then has no leader, hold no unclean election: \
    it may choose a replica that is behind. Instead, compare the last batches of its replicas with \
    kafka-dump-log, by leader epoch and then by offset. If another replica is ahead, move this \
    node's directory of the partition away, and copy the latest one in its place.";

/// Empty voters elect each other, and their logs then look as sound as the true one.
const SAME_CLUSTER: &str = "Go on only if it shows every topic that the cluster had: other voters \
    may have founded a new one.";

const DROP_LOG: &str = "Then move __cluster_metadata-0 out of the log directory.";

/// A broker without a log may begin with the controllers' last snapshot, and publish that.
const COPY_LOG: &str = "Unless another node leads each partition of this node, give it a copy of \
    another node's __cluster_metadata-0, without quorum-state: a broker without the log may rename \
    partitions to -stray.";

const FORMAT: &str = "Format the new disk with --ignore-formatted, in a dynamic quorum also with \
    --no-initial-controllers, and never with --standalone or --initial-controllers.";

const LAST: &str = "Start this node last.";

/// The controller learns that a copy is in another directory only after the node has started, and
/// elects nobody then (`ReplicationControlManager.handleAssignReplicasToDirs`).
const LAST_WITH_COPIES: &str =
    "Start this node last. If a partition then still has no leader, start the node a second time.";

/// For a voter of a dynamic quorum that has another directory id.
pub(crate) const REPLACE_VOTER: &str = "If it is a new disk, wait until the node runs and the other \
    voters have a leader. Then replace the voter with kafka-metadata-quorum: remove-controller, then \
    add-controller.";

/// For a partition whose topic this node's metadata does not have.
pub(crate) const COPY_TOPIC_ID: &str =
    "Before the start, copy the file from another replica of the topic.";

/// Returns the last steps for a node that lacks records.
fn find_leaders(peers: Peers) -> String {
    match peers {
        Peers::None | Peers::InSync => [ELECT, LAST].join(" "),
        Peers::Mixed | Peers::Behind => [COPY_PARTITION, LAST_WITH_COPIES].join(" "),
    }
}

/// Returns the advice for a replica that lacks its last records, or all of them.
pub(crate) fn refill(peers: Peers) -> String {
    [OTHERS_FIRST, &find_leaders(peers)].join(" ")
}

/// Returns the advice for a replica with damage that Kafka does not mend.
pub(crate) fn refetch(peers: Peers) -> String {
    let drop = "Go on only if another node leads it, and krabka-format dump --verify finds that \
                replica sound. Then move the partition out of this node's log directory.";
    match peers {
        Peers::InSync => [OTHERS_FIRST, ELECT, drop, LAST].join(" "),
        _ => [OTHERS_FIRST, drop, LAST].join(" "),
    }
}

/// Returns the advice for a broker that has lost all its disks.
pub(crate) fn replace_broker(peers: Peers) -> String {
    [OTHERS_FIRST, SAME_CLUSTER, FORMAT, &find_leaders(peers)].join(" ")
}

/// Returns the advice for a node that has lost the disk with its metadata log. Nothing on the other
/// disks says which replicas were in sync.
pub(crate) fn replace_metadata_disk() -> String {
    let lost = "If the disk is lost, go on as follows.";
    let steps = [
        SAME_CLUSTER,
        FORMAT,
        COPY_PARTITION,
        COPY_LOG,
        LAST_WITH_COPIES,
    ];
    [lost, OTHERS_FIRST, &steps.join(" ")].join(" ")
}

/// Returns the advice for a damaged metadata log of which other nodes have a copy.
pub(crate) fn replace_metadata_log() -> String {
    [OTHERS_FIRST, SAME_CLUSTER, DROP_LOG, COPY_LOG, LAST].join(" ")
}

/// Returns the advice for a node with partitions, but without a metadata log.
pub(crate) fn fetch_metadata_log() -> String {
    let lost = "If it is lost, and the cluster has other controllers, go on as follows.";
    [lost, OTHERS_FIRST, SAME_CLUSTER, COPY_LOG, LAST].join(" ")
}

/// Returns the advice for a voter whose `quorum-state` is damaged. Once the others have a leader,
/// no election depends on the lost vote.
pub(crate) fn forget_vote() -> String {
    let why = "Without the file, the node could vote twice in one epoch.";
    [why, OTHERS_FIRST, "Then move the file away.", LAST].join(" ")
}

/// Returns the advice for a voter that must not take part in the next election.
pub(crate) fn start_last() -> String {
    [OTHERS_FIRST, LAST].join(" ")
}
