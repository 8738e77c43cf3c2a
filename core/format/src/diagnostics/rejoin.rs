//! The steps by which a node without its metadata log rejoins a running cluster (INV-8).
//!
//! The suite `cluster` follows these sentences word for word on real clusters, so a new sentence
//! needs a trial there.

use alloc::format;

use super::remedy::Remedy;
use crate::layout::{Layout, METADATA_PARTITION};

/// An unclean election would take the first live replica, not the longest.
pub const OTHERS_FIRST: &str = "Keep this node down. If the other nodes run, wait until kafka-topics \
    --describe shows another leader for each partition that it shares with them. If they do not \
    run, or such a partition gets no leader, stop all nodes, and use krabka-format restore instead.";

/// Empty voters elect each other, and their logs then look as sound as the true one.
pub const SAME_CLUSTER: &str = "Continue only if the cluster still has all its topics: other \
                                voters may have started a new cluster.";

/// A broker without a log may begin with the controllers' last snapshot, and publish that.
pub const COPY_LOG: &str = "Unless another node leads each partition of this node, give it a copy of \
    another node's __cluster_metadata-0, without quorum-state: a broker without the log may rename \
    partitions to -stray.";

pub const LAST: &str = "Start this node last.";

pub fn steps(sentences: &[&str]) -> Remedy {
    Remedy::say(sentences.join(" "))
}

/// For a node with partitions, but without a metadata log.
pub(crate) fn fetch_metadata_log(broker: Layout, may_be_only_a_broker: bool) -> Remedy {
    let keep = &format!("Keep the directories, and bring back {METADATA_PARTITION}.");
    let lost = "If it is lost and the cluster has other controllers, follow these steps.";
    let mut remedy = match broker {
        Layout::Kafka => steps(&[keep, lost, OTHERS_FIRST, SAME_CLUSTER, COPY_LOG, LAST]),
        // No cluster of krabka has tried another way.
        Layout::Krabka => steps(&[keep]),
    };
    if may_be_only_a_broker {
        remedy
            .advice
            .push_str(" If the node is only a broker, pass --roles broker.");
    }
    remedy
}
