//! A node whose configuration Kafka accepts, as the rules between nodes see it.

use super::problem::{Found, Place, Problem};
use crate::config::node::NodeConfig;
use crate::config::origin::Origin;
use crate::config::surroundings::Surroundings;

/// A node, and the place of its keys.
#[derive(Debug)]
pub(in crate::config) struct Node {
    pub(in crate::config) origin: Origin,
    pub(in crate::config) config: NodeConfig,
    pub(super) surroundings: Surroundings,
}

impl Node {
    pub(super) fn place(&self, key: &str) -> Place {
        self.origin.place(self.config.lines.of(key))
    }

    pub(super) fn found(&self, key: &str, problem: Problem) -> Found {
        let place = self.place(key);
        Found { place, problem }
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
