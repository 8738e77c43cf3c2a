//! Checks that the nodes agree on the names and security protocols of their listeners.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::node::{ClusterNode, brokers, controllers};
use crate::properties::keys::{CONTROLLER_NAMES, INTER_BROKER, LISTENERS, PROTOCOL_MAP};
use crate::rule::StaticText;

declare_rules! {
    fn controller_listener_missing(name: &str, other: Detail<'_>) {
        name: "cluster/controller-listener-missing",
        code: ListenerNamesDiffer,
        check: Error,
        message: "the controller listener name is {name}, which {other} lacks.",
        help: "Give all nodes the same listener name.",
    }

    fn inter_broker_listener_missing(name: &str, other: Detail<'_>) {
        name: "cluster/inter-broker-listener-missing",
        code: ListenerNamesDiffer,
        check: Error,
        message: "the inter-broker listener is {name}, which {other} lacks.",
        advice: "Give all brokers a listener with the name in inter.broker.listener.name.",
    }

    fn protocols_of_nodes(name: &str, own: StaticText, other: Detail<'_>, others: StaticText) {
        name: "cluster/protocols-of-nodes",
        code: ListenerProtocolsDiffer,
        check: Error,
        message: "the listener {name} has the protocol {own}, but {other} has {others}. These \
            nodes cannot talk to each other.",
        help: "Give all nodes the same protocol.",
    }

    fn protocols_for_clients(name: &str, own: StaticText, other: Detail<'_>, others: StaticText) {
        name: "cluster/protocols-for-clients",
        code: ClientsMissBrokers,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the listener {name} has the protocol {own}, but {other} has {others}. A client \
            of this listener reaches only some of the brokers.",
        advice: "Map this listener to the same protocol on all brokers, in \
                 listener.security.protocol.map.",
    }
}

pub fn compare(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let mut findings = missing_controller_listeners(nodes);
    findings.extend(missing_inter_broker_listeners(nodes));
    findings.extend(compare_controller_protocols(nodes));
    findings.extend(compare_broker_protocols(nodes));
    findings
}

/// A node looks up the leader's endpoint by the name of its own first controller listener
/// (`KafkaRaftClient`), and each controller may become the leader.
fn missing_controller_listeners(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let controllers: Vec<&ClusterNode> = controllers(nodes).collect();
    let mut first_lacking_by_name = BTreeMap::new();
    let missing = |node: &ClusterNode| {
        let name = node.config.listeners.quorum_listener_name()?;
        let lacks_listener =
            |other: &&&ClusterNode| !other.config.listeners.controller_names.contains(&name);
        let search = || controllers.iter().find(lacks_listener);
        let other = (*first_lacking_by_name
            .entry(name.clone())
            .or_insert_with(search))?
        .place(CONTROLLER_NAMES);
        let problem = controller_listener_missing(&name, &other);
        Some(
            node.finding(CONTROLLER_NAMES, problem)
                .contradicted_by(other),
        )
    };
    nodes.iter().filter_map(missing).collect()
}

/// A follower looks up the leader's endpoint by the name of its own inter-broker listener
/// (`ReplicaManager`), and each broker may lead a partition.
fn missing_inter_broker_listeners(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let brokers: Vec<&ClusterNode> = brokers(nodes)
        .filter(|node| node.config.listeners.knows_broker_endpoints())
        .collect();
    let mut first_lacking_by_name = BTreeMap::new();
    let missing = |node: &&ClusterNode| {
        let name = node.config.inter_broker_listener.clone();
        // The name is unknown in a partly known configuration.
        if name.is_empty() {
            return None;
        }
        let lacks_listener = |other: &&&ClusterNode| {
            let mut listeners = other.config.listeners.broker_endpoints();
            listeners.all(|listener| listener.name != name)
        };
        let search = || brokers.iter().find(lacks_listener);
        let other = (*first_lacking_by_name
            .entry(name.clone())
            .or_insert_with(search))?
        .place(LISTENERS);
        let problem = inter_broker_listener_missing(&name, &other);
        Some(node.finding(INTER_BROKER, problem).contradicted_by(other))
    };
    brokers.iter().filter_map(missing).collect()
}

/// The side that connects to a listener.
#[derive(Clone, Copy)]
enum ConnectingSide {
    Nodes,
    Clients,
}

/// Returns a finding if `node` and `first` map the listener to different protocols.
fn protocol_mismatch(
    name: &str,
    side: ConnectingSide,
    node: &ClusterNode,
    first: &ClusterNode,
) -> Option<Diagnostic> {
    let [protocol, expected] = [node, first].map(|node| node.config.listeners.protocol(name));
    let (protocol, expected) = protocol
        .zip(expected)
        .filter(|(protocol, expected)| protocol != expected)?;
    let other = first.place(PROTOCOL_MAP);
    let problem = match side {
        ConnectingSide::Nodes => protocols_of_nodes(name, protocol.name(), &other, expected.name()),
        ConnectingSide::Clients => {
            protocols_for_clients(name, protocol.name(), &other, expected.name())
        }
    };
    Some(node.finding(PROTOCOL_MAP, problem).contradicted_by(other))
}

/// A node connects with the protocol from its own map, regardless of the controller's
/// (`KafkaRaftManager.buildNetworkClient`). It uses only its first controller listener.
fn compare_controller_protocols(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let of_quorum = |node: &ClusterNode| node.config.listeners.quorum_listener_name();
    let used: BTreeSet<String> = nodes.iter().filter_map(of_quorum).collect();
    let mut first_by_name = BTreeMap::new();
    let mut findings = Vec::new();
    for node in controllers(nodes) {
        let names = node.config.listeners.controller_names.iter();
        for name in names.filter(|name| used.contains(*name)) {
            let first = first_by_name.entry(name).or_insert(node);
            findings.extend(protocol_mismatch(name, ConnectingSide::Nodes, node, first));
        }
    }
    for node in nodes.iter().filter(|node| !node.config.roles.is_controller) {
        if let Some(name) = of_quorum(node)
            && let Some(first) = first_by_name.get(&name)
        {
            findings.extend(protocol_mismatch(&name, ConnectingSide::Nodes, node, first));
        }
    }
    findings
}

/// A follower connects with the protocol from its own map (`BrokerBlockingSender`), and a client
/// uses one protocol for all brokers.
fn compare_broker_protocols(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let used = brokers(nodes).map(|node| &node.config.inter_broker_listener);
    let used: BTreeSet<&String> = used.collect();
    let mut first_by_name = BTreeMap::new();
    let mut findings = Vec::new();
    for node in brokers(nodes) {
        for listener in node.config.listeners.broker_endpoints() {
            let name = &listener.name;
            let side = if used.contains(name) {
                ConnectingSide::Nodes
            } else {
                ConnectingSide::Clients
            };
            let first = first_by_name.entry(name).or_insert(node);
            findings.extend(protocol_mismatch(name, side, node, first));
        }
    }
    findings
}
