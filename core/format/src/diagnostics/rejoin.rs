//! The advice for returning a node without its metadata log to a running cluster. Following it must
//! lose no acknowledged record (INV-8).
//!
//! The `cluster` test suite follows these sentences literally on real clusters, so a new sentence
//! needs a test there.

use alloc::format;

use super::remedy::Remedy;
use crate::layout::{Layout, METADATA_PARTITION};

/// Moves leadership away first. An unclean election is no substitute: it picks the first live
/// replica, not the longest. The quorum must have elected another leader too: a node that has lost its
/// vote crashes if the others still take it for the leader.
pub const WAIT_FOR_OTHER_LEADERS: &str = "Keep this node down. If the other nodes run, wait until \
    kafka-metadata-quorum describe --status answers, and kafka-topics \
    --describe shows another leader for each partition that it shares with them. If they do not \
    run, or such a partition gets no leader, stop all nodes, and use krabka-format restore instead.";

/// Guards against empty voters that have elected a leader. Their log looks as valid as the
/// original.
pub const VERIFY_SAME_CLUSTER: &str = "Continue only if the cluster still has all its topics: other \
                                voters may have started a new cluster.";

/// Protects the partitions. A broker without a log may start from the controllers' last snapshot,
/// and act on that outdated metadata.
pub const COPY_LOG: &str = "Unless another node leads each partition of this node, give it a copy of \
    another node's __cluster_metadata-0, without quorum-state: a broker without the log may rename \
    partitions to -stray.";

pub const START_LAST: &str = "Start this node last.";

/// Joins sentences of advice into one remedy.
pub fn steps(sentences: &[&str]) -> Remedy {
    Remedy::new(sentences.join(" "))
}

/// Returns the remedy for a node that has partitions, but no metadata log.
pub(crate) fn fetch_metadata_log(broker: Layout, may_be_only_a_broker: bool) -> Remedy {
    let keep = &format!("Keep the directories, and bring back {METADATA_PARTITION}.");
    let lost = "If it is lost and the cluster has other controllers, follow these steps.";
    let mut remedy = match broker {
        Layout::Kafka => steps(&[
            keep,
            lost,
            WAIT_FOR_OTHER_LEADERS,
            VERIFY_SAME_CLUSTER,
            COPY_LOG,
            START_LAST,
        ]),
        // The further steps have not been tested on a krabka cluster.
        Layout::Krabka => steps(&[keep]),
    };
    if may_be_only_a_broker {
        remedy
            .advice
            .push_str(" If the node is only a broker, pass --roles broker.");
    }
    remedy
}
