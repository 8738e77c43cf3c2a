//! Whether the nodes agree on the names and the security protocols of their listeners.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::node::{Node, brokers, controllers};
use super::problem::{Found, Problem, Protocols};
use crate::config::keys::{CONTROLLER_NAMES, INTER_BROKER, LISTENERS, PROTOCOL_MAP};

pub(super) fn compare(nodes: &[Node]) -> Vec<Found> {
    let mut found = missing_controller_listeners(nodes);
    found.extend(missing_inter_broker_listeners(nodes));
    found.extend(protocols_of_controllers(nodes));
    found.extend(protocols_of_brokers(nodes));
    found
}

/// A node looks up the leader's endpoint by the name of its own first controller listener
/// (`KafkaRaftClient`), and each controller may become the leader.
fn missing_controller_listeners(nodes: &[Node]) -> Vec<Found> {
    let controllers: Vec<&Node> = controllers(nodes).collect();
    let mut lacking = BTreeMap::new();
    let missing = |node: &Node| {
        let name = node.config.listeners.of_quorum()?;
        let lacks_it = |other: &&&Node| !other.config.listeners.controller_names.contains(&name);
        let search = || controllers.iter().find(lacks_it);
        let other = (*lacking.entry(name.clone()).or_insert_with(search))?.place(CONTROLLER_NAMES);
        let problem = Problem::ControllerListenerMissing { name, other };
        Some(node.found(CONTROLLER_NAMES, problem))
    };
    nodes.iter().filter_map(missing).collect()
}

/// A follower looks up the leader's endpoint by the name of its own listener between brokers
/// (`ReplicaManager`), and each broker may lead a partition.
fn missing_inter_broker_listeners(nodes: &[Node]) -> Vec<Found> {
    let brokers: Vec<&Node> = brokers(nodes).collect();
    let mut lacking = BTreeMap::new();
    let missing = |node: &&Node| {
        let name = node.config.inter_broker_listener.clone();
        let lacks_it = |other: &&&Node| {
            let mut listeners = other.config.listeners.of_broker();
            listeners.all(|listener| listener.name != name)
        };
        let search = || brokers.iter().find(lacks_it);
        let other = (*lacking.entry(name.clone()).or_insert_with(search))?.place(LISTENERS);
        let problem = Problem::InterBrokerListenerMissing { name, other };
        Some(node.found(INTER_BROKER, problem))
    };
    brokers.iter().filter_map(missing).collect()
}

/// Returns the protocols that two nodes have for a listener, if they differ.
fn differing(name: &str, node: &Node, first: &Node) -> Option<Protocols> {
    let [own, others] = [node, first].map(|node| node.config.listeners.protocol(name));
    let (own, others) = own.zip(others).filter(|(own, others)| own != others)?;
    Some(Protocols {
        name: name.into(),
        own,
        others,
        other: first.place(PROTOCOL_MAP),
    })
}

/// A node connects with the protocol of its own map, whatever the controller speaks
/// (`KafkaRaftManager.buildNetworkClient`). Only the first controller listener of a node is used.
fn protocols_of_controllers(nodes: &[Node]) -> Vec<Found> {
    let of_quorum = |node: &Node| node.config.listeners.of_quorum();
    let used: BTreeSet<String> = nodes.iter().filter_map(of_quorum).collect();
    let (mut first_with, mut found) = (BTreeMap::new(), Vec::new());
    for node in controllers(nodes) {
        let names = node.config.listeners.controller_names.iter();
        for name in names.filter(|name| used.contains(*name)) {
            let protocols = differing(name, node, first_with.entry(name).or_insert(node));
            found.extend(protocols.map(|both| node.found(PROTOCOL_MAP, Problem::Protocols(both))));
        }
    }
    let of_broker = |node: &Node| {
        let name = of_quorum(node).filter(|_| !node.config.roles.is_controller)?;
        let protocols = differing(&name, node, first_with.get(&name)?)?;
        Some(node.found(PROTOCOL_MAP, Problem::Protocols(protocols)))
    };
    found.extend(nodes.iter().filter_map(of_broker));
    found
}

/// A follower does the same towards a leader (`BrokerBlockingSender`), and a client has one protocol
/// for all brokers.
fn protocols_of_brokers(nodes: &[Node]) -> Vec<Found> {
    let used = brokers(nodes).map(|node| &node.config.inter_broker_listener);
    let used: BTreeSet<&String> = used.collect();
    let (mut first_with, mut found) = (BTreeMap::new(), Vec::new());
    for node in brokers(nodes) {
        for listener in node.config.listeners.of_broker() {
            let name = &listener.name;
            let problem = if used.contains(name) {
                Problem::Protocols
            } else {
                Problem::ProtocolsForClients
            };
            let protocols = differing(name, node, first_with.entry(name).or_insert(node));
            found.extend(protocols.map(|both| node.found(PROTOCOL_MAP, problem(both))));
        }
    }
    found
}
