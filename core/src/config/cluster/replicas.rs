//! Whether a cluster has enough brokers for its internal topics.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::node::{Node, brokers};
use super::problem::{Found, Problem};

/// The controller creates no topic with more replicas than brokers (`StripedReplicaPlacer`). The nodes
/// start nevertheless, and more brokers may come, so this is a note.
pub(super) fn compare(nodes: &[Node], is_whole_cluster: bool) -> Vec<Found> {
    if !is_whole_cluster && !matches!(nodes, [node] if seems_alone(node)) {
        return Vec::new();
    }
    let count = brokers(nodes).count();
    let (mut seen, mut found) = (BTreeSet::new(), Vec::new());
    for node in brokers(nodes) {
        for replication in node.config.internal_topics.iter().copied() {
            if replication.replicas > count && seen.insert(replication) {
                let problem = Problem::TooFewBrokers { replication, count };
                found.push(node.found(replication.key, problem));
            }
        }
    }
    found
}

/// Returns whether a node is the only controller that it names.
fn seems_alone(node: &Node) -> bool {
    node.config.roles.is_controller && !node.config.quorum.names_several()
}
