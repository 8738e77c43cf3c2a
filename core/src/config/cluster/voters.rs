//! Whether the nodes agree on a static quorum.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::node::{Node, controllers};
use super::problem::{Found, Problem};
use crate::config::address::Address;
use crate::config::keys::{BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use crate::config::listeners::Listener;
use crate::voters::reach::{Destination, is_own_machine};

pub(super) fn compare(nodes: &[Node], is_whole_cluster: bool) -> Vec<Found> {
    let Some(reference) = with_static_voters(nodes) else {
        return Vec::new();
    };
    let other_quorum = |node| other_quorum(node, reference);
    let mut found: Vec<Found> = nodes.iter().filter_map(other_quorum).collect();
    let mut by_id = BTreeMap::new();
    for node in controllers(nodes) {
        by_id.entry(node.config.node_id.get()).or_insert(node);
    }
    let mut destinations = BTreeSet::new();
    for (id, address) in &reference.config.quorum.voters {
        if !destinations.insert(address.destination()) {
            found.push(repeated_address(reference, *id, address));
        }
        match by_id.get(id) {
            Some(voter) => found.extend(other_port(voter, address, reference)),
            None if is_whole_cluster => found.push(voter_without_node(reference, *id)),
            None => {}
        }
    }
    found
}

fn voters(node: &Node) -> impl Iterator<Item = (&i32, Destination)> {
    let voters = node.config.quorum.voters.iter();
    voters.map(|(id, address)| (id, address.destination()))
}

/// Returns the node whose voters the others are compared with. A controller's list counts more than
/// a broker's, since it decides the elections.
fn with_static_voters(nodes: &[Node]) -> Option<&Node> {
    controllers(nodes)
        .chain(nodes)
        .find(|node| node.config.quorum.is_static())
}

/// Each node of a static quorum counts a majority among its own voters (`QuorumState`). A broker may
/// find a static quorum through bootstrap servers, but a controller would only observe it.
fn other_quorum(node: &Node, reference: &Node) -> Option<Found> {
    let (quorum, other) = (&node.config.quorum, reference.place(VOTERS));
    if quorum.is_static() {
        let differs = voters(node).ne(voters(reference));
        return differs.then(|| node.found(VOTERS, Problem::VoterSetsDiffer { other }));
    }
    let is_controller = node.config.roles.is_controller;
    is_controller.then(|| node.found(BOOTSTRAP_SERVERS, Problem::QuorumModesMixed { other }))
}

/// Only one node answers at an address, so the other voter is never reached
/// (`KafkaNetworkChannel`). `QuorumConfig` does not check this.
fn repeated_address(reference: &Node, id: i32, address: &Address) -> Found {
    let address = address.clone();
    reference.found(VOTERS, Problem::VoterAddressRepeated { id, address })
}

/// A voter that never runs still counts for the size of the majority (`VoterSet`).
fn voter_without_node(reference: &Node, id: i32) -> Found {
    reference.found(VOTERS, Problem::VoterWithoutNode { id })
}

/// The other nodes connect to the port in the voter set, with the first controller listener
/// (`KafkaRaftManager`). The advertised port counts too, since a port may be forwarded.
fn other_port(voter: &Node, listed: &Address, reference: &Node) -> Option<Found> {
    // Such a host is no name of a container, so the port may be a published one.
    let is_outside = listed.host.contains(['.', ':']) && !is_own_machine(&listed.host);
    if voter.machine().is_some() && is_outside {
        return None;
    }
    let listeners = &voter.config.listeners;
    let name = listeners.controller_names.first()?;
    let advertised = listeners.advertised.iter().flatten();
    let all = listeners.bound.iter().chain(advertised);
    let own: Vec<&Listener> = all.filter(|listener| listener.name == *name).collect();
    if own
        .iter()
        .any(|listener| listener.port == i32::from(listed.port))
    {
        return None;
    }
    let problem = Problem::VoterPortDiffers {
        id: voter.config.node_id.get(),
        listener: (*own.first()?).clone(),
        listed_port: listed.port,
        other: reference.place(VOTERS),
    };
    Some(voter.found(LISTENERS, problem))
}
