//! A node with a valid configuration: the input of the cross-node rules.

use alloc::sync::Arc;

use krabka_format_config::finding::{ConfigFinding, ConfigProblem, Place};

use crate::properties::node::NodeConfig;
use crate::properties::surroundings::Surroundings;

/// A node, and where it runs.
#[derive(Debug, Clone)]
pub(crate) struct ClusterNode {
    /// The Compose service or Kubernetes pod, if the node runs in a container.
    pub(crate) service: Option<Arc<str>>,
    /// The name that all replicas of the container share.
    pub(crate) workload: Option<Arc<str>>,
    /// True if other nodes may reach the container through a port mapping.
    pub(crate) may_have_forwarded_port: bool,
    pub(crate) config: NodeConfig,
    pub(crate) surroundings: Surroundings,
}

impl ClusterNode {
    /// Creates a node that has no container.
    pub(crate) fn from_config(config: NodeConfig) -> Self {
        Self {
            service: None,
            workload: None,
            may_have_forwarded_port: false,
            config,
            surroundings: Surroundings::default(),
        }
    }

    pub(crate) fn name(&self) -> &str {
        self.service.as_deref().unwrap_or_default()
    }

    pub(crate) fn workload(&self) -> &str {
        self.workload.as_deref().unwrap_or_default()
    }

    pub(crate) fn place(&self, key: &str) -> Place {
        self.config
            .places
            .for_key(key)
            .in_service(self.service.as_ref())
    }

    pub(crate) fn finding(&self, key: &str, problem: ConfigProblem) -> ConfigFinding {
        ConfigFinding::new(&self.place(key), problem)
    }

    pub(super) fn machine(&self) -> Option<&str> {
        self.surroundings.machine.as_deref()
    }
}

pub(super) fn controllers(nodes: &[ClusterNode]) -> impl Iterator<Item = &ClusterNode> + Clone {
    nodes.iter().filter(|node| node.config.roles.is_controller)
}

pub(super) fn brokers(nodes: &[ClusterNode]) -> impl Iterator<Item = &ClusterNode> + Clone {
    nodes.iter().filter(|node| node.config.roles.is_broker)
}
