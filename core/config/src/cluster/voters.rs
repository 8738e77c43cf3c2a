//! Checks that the nodes agree on a static quorum: they have the same `controller.quorum.voters`,
//! and each entry matches a controller.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::node::{ClusterNode, controllers};
use crate::finding::Suspicion;
use crate::properties::address::{Address, is_unknown_host};
use crate::properties::keys::{BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use crate::properties::listeners::Listener;

declare_rules! {
    fn voter_sets_differ(other: Detail<'_>) {
        name: "cluster/voter-sets-differ",
        code: VoterSetsDiffer,
        check: Error,
        message: "controller.quorum.voters differs from {other}.",
        help: "Give all nodes the same list.",
    }

    fn quorum_modes_mixed(other: Detail<'_>) {
        name: "cluster/quorum-modes-mixed",
        code: QuorumModesMixed,
        check: Error,
        message: "this controller has a dynamic quorum, but {other} has a static one. These nodes \
            would not form one quorum.",
        advice: "Set controller.quorum.voters on all controllers or on none. If the cluster has run, \
                 keep the mode that it was formatted with.",
    }

    fn voter_address_repeated(id: i32, host: &str, port: u16) {
        name: "cluster/voter-address-repeated",
        code: VoterAddressRepeated,
        check: Error,
        message: "voter {id} has the address {host}:{port} of another voter.",
        advice: "Give each voter its own host and port in controller.quorum.voters.",
    }

    fn voter_has_no_node(id: i32) {
        name: "cluster/voter-without-node",
        code: VoterWithoutNode,
        check: Error,
        message: "controller.quorum.voters names node {id}, but no file or service defines this \
                  controller.",
        advice: "Check node.id and process.roles of each controller, and pass the files of all \
                 controllers.",
    }

    /// If the disks show other voters, they may reach this voter through a forwarded port.
    fn voter_port_differs(id: i32, listener: &str, port: i32, other: Detail<'_>, listed: u16) {
        name: "cluster/voter-port-differs",
        code: ListenerMismatch,
        format: Warn,
        check: Error,
        doctor: ByState,
        message: "the listener {listener} has port {port}, but {other} has port {listed} for node \
            {id}.",
        advice: "Use the same port in the controller's listeners and in controller.quorum.voters.",
    }
}

pub fn compare(nodes: &[ClusterNode], is_whole_cluster: bool) -> Vec<Diagnostic> {
    let Some(reference) = reference_node(nodes) else {
        return Vec::new();
    };
    let quorum_mismatch = |node| quorum_mismatch(node, reference);
    let mut findings: Vec<Diagnostic> = nodes.iter().filter_map(quorum_mismatch).collect();
    let by_id = controllers_by_id(nodes);
    let mut destinations = BTreeSet::new();
    for (id, address) in &reference.config.quorum.voters {
        if !is_unknown_host(&address.host) && !destinations.insert(address.destination()) {
            findings.push(repeated_address(reference, *id, address));
        }
        if is_whole_cluster && !by_id.contains_key(id) {
            findings.push(voter_without_node(reference, *id));
        }
    }
    findings
}

/// Compares each voter's listener port with its entry in `controller.quorum.voters`.
pub fn compare_ports(nodes: &[ClusterNode]) -> Vec<Suspicion> {
    let Some(reference) = reference_node(nodes) else {
        return Vec::new();
    };
    let by_id = controllers_by_id(nodes);
    let listed = reference.config.quorum.voters.iter();
    listed
        .filter_map(|(id, address)| port_mismatch(by_id.get(id)?, address, reference))
        .collect()
}

fn controllers_by_id(nodes: &[ClusterNode]) -> BTreeMap<i32, &ClusterNode> {
    let mut by_id = BTreeMap::new();
    for node in controllers(nodes) {
        by_id.entry(node.config.node_id.get()).or_insert(node);
    }
    by_id
}

fn voters_differ(node: &ClusterNode, other: &ClusterNode) -> bool {
    let own = &node.config.quorum.voters;
    let others = &other.config.quorum.voters;
    let mut addresses = own.values().zip(others.values());
    own.keys().ne(others.keys()) || addresses.any(|(own, other)| own.differs_from(other))
}

/// Returns the node whose voter list the others are compared with. A controller is preferred,
/// because its list decides the elections.
fn reference_node(nodes: &[ClusterNode]) -> Option<&ClusterNode> {
    controllers(nodes)
        .chain(nodes)
        .find(|node| node.config.quorum.is_static())
}

/// Each node of a static quorum counts a majority among its own voters (`QuorumState`). A broker
/// may find a static quorum through bootstrap servers, but a controller would only observe it.
fn quorum_mismatch(node: &ClusterNode, reference: &ClusterNode) -> Option<Diagnostic> {
    let quorum = &node.config.quorum;
    let other = reference.place(VOTERS);
    let finding = if quorum.is_static() && voters_differ(node, reference) {
        node.finding(VOTERS, voter_sets_differ(&other))
    } else if !quorum.is_static() && node.config.roles.is_controller {
        node.finding(BOOTSTRAP_SERVERS, quorum_modes_mixed(&other))
    } else {
        return None;
    };
    Some(finding.contradicted_by(other))
}

/// Only one node answers at an address, so the other voter is never reached
/// (`KafkaNetworkChannel`). `QuorumConfig` does not check this.
fn repeated_address(reference: &ClusterNode, id: i32, address: &Address) -> Diagnostic {
    let problem = voter_address_repeated(id, &address.host, address.port);
    reference.finding(VOTERS, problem)
}

/// A voter that never runs still counts for the size of the majority (`VoterSet`).
fn voter_without_node(reference: &ClusterNode, id: i32) -> Diagnostic {
    reference.finding(VOTERS, voter_has_no_node(id))
}

/// The other nodes connect to the port in the voter set, with the first controller listener
/// (`KafkaRaftManager`). The advertised port counts too, since a port may be forwarded.
fn port_mismatch(
    voter: &ClusterNode,
    listed: &Address,
    reference: &ClusterNode,
) -> Option<Suspicion> {
    if voter.may_have_forwarded_port {
        return None;
    }
    let listeners = &voter.config.listeners;
    let name = listeners.controller_names.first()?;
    let advertised = listeners.advertised.iter().flatten();
    let all = listeners.bound.iter().chain(advertised);
    let quorum_listeners: Vec<&Listener> = all.filter(|listener| listener.name == *name).collect();
    if quorum_listeners
        .iter()
        .any(|listener| listener.port == i32::from(listed.port))
    {
        return None;
    }
    let id = voter.config.node_id.get();
    let port = quorum_listeners.first()?.port;
    let other = reference.place(VOTERS);
    Some(Suspicion::VoterPort {
        place: voter.place(LISTENERS),
        problem: voter_port_differs(id, name, port, &other, listed.port),
        other,
    })
}
