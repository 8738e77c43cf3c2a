//! Whether a cluster has enough brokers for its internal topics.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::Suspicion;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::shown::counted;

use super::node::{ClusterNode, brokers};
use crate::properties::internal_topics::Replication;
use crate::rule::{Words, declare_rules};

declare_rules! {
    /// `doctor` omits this note if the metadata log shows other brokers.
    fn too_few_brokers(key: &str, replicas: usize, source: Words, users: Words, brokers: &str) {
        name: "cluster/too-few-brokers",
        code: TooFewBrokers,
        severity: StrictNote,
        message: "{key} is {replicas}{source}, so {users} do not work with the {brokers} seen \
            here.",
        help: "Lower the value, unless the cluster has more brokers.",
    }

    fn too_few_for_transactions(fault: &Problem) {
        name: "cluster/too-few-for-transactions",
        code: TooFewBrokers,
        severity: Note,
        message: "{fault}",
        meaning: "an internal topic, such as the transaction log, needs more brokers than these files \
                  define.",
        advice: "If clients use the feature that the finding names, lower the named setting or add \
                 brokers.",
    }
}

/// The controller creates no topic with more replicas than brokers (`StripedReplicaPlacer`). The nodes
/// start nevertheless, and more brokers may come, so this is a note.
pub(super) fn compare(nodes: &[ClusterNode], is_whole_cluster: bool) -> Vec<Suspicion> {
    if !is_whole_cluster && !matches!(nodes, [node] if seems_alone(node)) {
        return Vec::new();
    }
    let count = brokers(nodes).count();
    let (mut seen, mut found) = (BTreeSet::new(), Vec::new());
    for node in brokers(nodes) {
        for replication in node.config.internal_topics.iter().copied() {
            if replication.replicas > count && seen.insert(replication) {
                found.push(Suspicion::TooFewBrokers {
                    place: node.place(replication.key),
                    problem: too_few(replication, count),
                });
            }
        }
    }
    found
}

fn too_few(replication: Replication, count: usize) -> Problem {
    let Replication {
        key,
        replicas,
        is_default,
        users,
    } = replication;
    let source = Words(if is_default { " by default" } else { "" });
    let brokers = counted(count, "broker", "brokers");
    let fault = too_few_brokers(key, replicas, source, Words(users), &brokers);
    // Many clusters have no transactions, so `--strict` passes a default that only they need.
    if is_default && key.starts_with("transaction.") {
        return too_few_for_transactions(&fault);
    }
    fault
}

/// Returns whether a node is the only controller that it names.
fn seems_alone(node: &ClusterNode) -> bool {
    node.config.roles.is_controller && !node.config.quorum.names_several()
}
