//! Describes a node for `doctor`, from its configuration.

use alloc::format;
use alloc::vec::Vec;
use core::slice;

use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::shown::Shown;

use super::node::ClusterNode;
use super::{listeners, replicas, voters};
use crate::finding::Suspicion;
use crate::node::{Configuration, ConfiguredNode};
use crate::properties::node::NodeConfig;
use crate::properties::review::Review;

impl NodeConfig {
    /// Describes this node, including the findings that `check` would report.
    pub fn for_doctor(&self, review: Review) -> ConfiguredNode {
        let mut found = review.findings;
        let mut suspicions = review.suspicions;
        let node = ClusterNode::from_config(self.clone());
        found.extend(node.single_node_findings());
        suspicions.extend(node.single_node_conditional_findings());
        let configuration = Configuration {
            found,
            suspicions,
            not_checked: review
                .not_checked
                .iter()
                .map(|what| format!("{}", Shown(what)))
                .collect(),
            quorum: self.configured_quorum(),
        };
        let storage = &self.storage;
        ConfiguredNode {
            paths: storage.paths(),
            metadata_holds_partitions: storage.log_dirs.contains(&storage.metadata_log_dir),
            is_broker: self.roles.is_broker,
            is_controller: self.roles.is_controller,
            node_id: self.node_id.get(),
            voters: self.quorum.voters.keys().copied().collect(),
            configuration,
        }
    }
}

/// The subset of the rules that `doctor` runs on one node. It checks the directories itself, and
/// the remaining rules need two nodes.
impl ClusterNode {
    fn single_node_findings(&self) -> Vec<Diagnostic> {
        let nodes = slice::from_ref(self);
        let mut findings = voters::compare(nodes, false);
        findings.extend(listeners::compare(nodes));
        findings
    }

    /// Returns the findings that depend on the state of the node's disks.
    fn single_node_conditional_findings(&self) -> Vec<Suspicion> {
        let nodes = slice::from_ref(self);
        let mut suspicions = voters::compare_ports(nodes);
        suspicions.extend(replicas::compare(nodes, false));
        suspicions
    }
}
