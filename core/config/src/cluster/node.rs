//! A node with a valid configuration: the input of the cross-node rules.

use alloc::sync::Arc;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

use crate::mask::InService as _;
use crate::properties::node::NodeConfig;
use crate::properties::node_environment::NodeEnvironment;

/// A node, and where it runs.
#[derive(Debug, Clone)]
pub struct ClusterNode {
    /// The Compose service or Kubernetes pod, if the node runs in a container.
    pub service: Option<Arc<str>>,
    /// The name that all replicas of the container share.
    pub workload: Option<Arc<str>>,
    /// True if other nodes may reach the container through a port mapping.
    pub may_have_forwarded_port: bool,
    pub config: NodeConfig,
    pub node_environment: NodeEnvironment,
}

impl ClusterNode {
    /// Creates a node that has no container.
    pub fn from_config(config: NodeConfig) -> Self {
        Self {
            service: None,
            workload: None,
            may_have_forwarded_port: false,
            config,
            node_environment: NodeEnvironment::default(),
        }
    }

    pub fn name(&self) -> &str {
        self.service.as_deref().unwrap_or_default()
    }

    pub fn workload(&self) -> &str {
        self.workload.as_deref().unwrap_or_default()
    }

    pub fn place(&self, key: &str) -> Place {
        self.config
            .places
            .for_key(key)
            .in_service(self.service.as_ref())
    }

    pub fn finding(&self, key: &str, problem: Diagnostic) -> Diagnostic {
        problem.at(&self.place(key))
    }

    pub fn machine(&self) -> Option<&str> {
        self.node_environment.machine.as_deref()
    }
}

pub fn controllers(nodes: &[ClusterNode]) -> impl Iterator<Item = &ClusterNode> + Clone {
    nodes.iter().filter(|node| node.config.roles.is_controller)
}

pub fn brokers(nodes: &[ClusterNode]) -> impl Iterator<Item = &ClusterNode> + Clone {
    nodes.iter().filter(|node| node.config.roles.is_broker)
}
