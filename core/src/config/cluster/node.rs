//! A node whose configuration Kafka accepts, as the rules between nodes see it.

use alloc::sync::Arc;

use crate::config::node::NodeConfig;
use crate::config::surroundings::Surroundings;
use crate::problems::Problem;
use crate::rules::configuration::{ConfigFinding, Place};

/// A node, and where it runs.
#[derive(Debug)]
pub(in crate::config) struct Node {
    /// Its service, if it is one of a compose file.
    pub(in crate::config) service: Option<Arc<str>>,
    pub(in crate::config) config: NodeConfig,
    pub(super) surroundings: Surroundings,
}

impl Node {
    pub(in crate::config) fn alone(config: NodeConfig) -> Self {
        Self {
            service: None,
            config,
            surroundings: Surroundings::default(),
        }
    }

    pub(super) fn place(&self, key: &str) -> Place {
        self.config.places.of(key).in_service(self.service.as_ref())
    }

    pub(super) fn finding(&self, key: &str, problem: Problem) -> ConfigFinding {
        ConfigFinding::new(&self.place(key), problem)
    }

    pub(super) fn machine(&self) -> Option<&str> {
        self.surroundings.machine.as_deref()
    }
}

pub(super) fn controllers(nodes: &[Node]) -> impl Iterator<Item = &Node> + Clone {
    nodes.iter().filter(|node| node.config.roles.is_controller)
}

pub(super) fn brokers(nodes: &[Node]) -> impl Iterator<Item = &Node> + Clone {
    nodes.iter().filter(|node| node.config.roles.is_broker)
}
