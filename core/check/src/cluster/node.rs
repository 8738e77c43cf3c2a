//! A node whose configuration Kafka accepts, as the rules between nodes see it.

use alloc::sync::Arc;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::Problem;

use crate::properties::node::NodeConfig;
use crate::properties::surroundings::Surroundings;

/// A node, and where it runs.
#[derive(Debug, Clone)]
pub(crate) struct ClusterNode {
    /// Its service or its pod, if it runs in a container.
    pub(crate) service: Option<Arc<str>>,
    /// A name that it shares with its replicas, if it runs in a container.
    pub(crate) workload: Option<Arc<str>>,
    /// True if other nodes may reach its container through a port that leads to another one.
    pub(crate) may_have_forwarded_port: bool,
    pub(crate) config: NodeConfig,
    pub(crate) surroundings: Surroundings,
}

impl ClusterNode {
    pub(crate) fn alone(config: NodeConfig) -> Self {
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
        self.config.places.of(key).in_service(self.service.as_ref())
    }

    pub(crate) fn finding(&self, key: &str, problem: Problem) -> ConfigFinding {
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
