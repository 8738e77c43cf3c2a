//! Checks that a cluster has enough brokers for the replication factors of its internal topics.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::shown::counted;

use super::node::{ClusterNode, brokers};
use crate::finding::Suspicion;
use crate::properties::internal_topics::ReplicaRequirement;
use crate::rule::StaticText;

declare_rules! {
    /// `doctor` omits this note if the metadata log shows other brokers.
    fn too_few_brokers(key: &str, replicas: usize, source: StaticText, users: StaticText, brokers: &str) {
        name: "cluster/too-few-brokers",
        code: TooFewBrokers,
        format: Note,
        check: Strict,
        doctor: Note,
        message: "{key} is {replicas}{source}, so {users} do not work with the {brokers} seen \
            here.",
        help: "Lower the value, unless the cluster has more brokers.",
    }

    fn too_few_for_transactions(fault: &Diagnostic) {
        name: "cluster/too-few-for-transactions",
        code: TooFewBrokers,
        check: Note,
        message: "{fault}",
        meaning: "an internal topic, such as the transaction log, needs more brokers than these files \
                  define.",
        advice: "If clients use the feature that the finding names, lower the named setting or add \
                 brokers.",
    }
}

/// The controller cannot create a topic with more replicas than brokers (`StripedReplicaPlacer`).
/// This is only a note, because the nodes still start and more brokers may be added.
pub fn compare(nodes: &[ClusterNode], is_whole_cluster: bool) -> Vec<Suspicion> {
    if !is_whole_cluster && !matches!(nodes, [node] if is_sole_controller(node)) {
        return Vec::new();
    }
    let broker_count = brokers(nodes).count();
    let mut seen = BTreeSet::new();
    let mut findings = Vec::new();
    for node in brokers(nodes) {
        for replication in node.config.internal_topics.iter().copied() {
            if replication.replicas > broker_count && seen.insert(replication) {
                findings.push(Suspicion::TooFewBrokers {
                    place: node.place(replication.key),
                    problem: describe_shortage(replication, broker_count),
                });
            }
        }
    }
    findings
}

fn describe_shortage(replication: ReplicaRequirement, broker_count: usize) -> Diagnostic {
    let ReplicaRequirement {
        key,
        replicas,
        is_default,
        needed_by,
    } = replication;
    let source = StaticText(if is_default { " by default" } else { "" });
    let brokers = counted(broker_count, "broker", "brokers");
    let problem = too_few_brokers(key, replicas, source, StaticText(needed_by), &brokers);
    // Many clusters use no transactions, so a default transaction setting must not fail `--strict`.
    if is_default && key.starts_with("transaction.") {
        return too_few_for_transactions(&problem);
    }
    problem
}

/// Returns whether the node is a controller whose quorum settings list at most one address.
fn is_sole_controller(node: &ClusterNode) -> bool {
    node.config.roles.is_controller && !node.config.quorum.lists_several_controllers()
}
