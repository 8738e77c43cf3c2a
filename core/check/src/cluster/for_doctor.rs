//! Describes a node for `doctor`, from its configuration.

use alloc::format;

use krabka_format_config::node::{Configuration, ConfiguredNode};
use krabka_format_formatter::internal::shown::Shown;

use crate::cluster::ClusterNode;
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
