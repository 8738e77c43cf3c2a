//! The rules between the files of a cluster.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::problem::{Found, Place, Problem};
use crate::config::address::Address;
use crate::config::keys::{
    ADVERTISED, BOOTSTRAP_SERVERS, CONTROLLER_NAMES, INTER_BROKER, LISTENERS, NODE_ID, VOTERS,
};
use crate::config::listeners::Listener;
use crate::config::node::NodeConfig;
use crate::config::origin::Origin;
use crate::config::storage::NamedPath;
use crate::config::surroundings::Surroundings;
use crate::features::KafkaRelease;
use crate::filesystem::components;
use crate::format::{Request, notes_on_request};
use crate::log_directories::refuse_nested_paths;
use crate::voters::reach::is_own_machine;

/// A file that Kafka accepts.
#[derive(Debug)]
pub(in crate::config) struct Node {
    pub(in crate::config) origin: Origin,
    pub(in crate::config) config: NodeConfig,
    pub(super) surroundings: Surroundings,
}

impl Node {
    fn place(&self, key: &str) -> Place {
        self.origin.place(self.config.lines.of(key))
    }

    fn found(&self, key: &str, problem: Problem) -> Found {
        let place = self.place(key);
        Found { place, problem }
    }

    /// Returns the request of a format without flags. The paths do not depend on the release.
    fn request(&self) -> Option<Request> {
        let mut settings = self.config.settings();
        settings.features.release = Some(KafkaRelease::LATEST.latest(false).name().into());
        settings.check().ok()
    }
}

/// Applies every rule. `is_whole_cluster` is true if each node of the cluster is among `nodes`.
pub(super) fn all(nodes: &[Node], is_whole_cluster: bool) -> Vec<Found> {
    let mut found: Vec<Found> = nodes.iter().filter_map(nested_directories).collect();
    // As in `krabka-format check`, the ids are compared only if each node can be formatted.
    if found.is_empty() {
        found.extend(repeated_node_ids(nodes));
    }
    found.extend(nodes.iter().flat_map(notes_of_format));
    if let Some(reference) = with_static_voters(nodes) {
        found.extend(
            nodes
                .iter()
                .filter_map(|node| other_quorum(node, reference)),
        );
        for (id, address) in &reference.config.quorum.voters {
            found.extend(repeated_address(reference, *id, address));
            match controllers(nodes).find(|node| node.config.node_id.get() == *id) {
                Some(voter) => found.extend(other_port(voter, address, reference)),
                None if is_whole_cluster => found.push(voter_without_node(reference, *id)),
                None => {}
            }
        }
    }
    for node in nodes {
        found.extend(missing_controller_listener(node, nodes));
        found.extend(missing_inter_broker_listener(node, nodes));
    }
    found.extend(localhost_among_hosts(nodes));
    found.extend(nodes.iter().filter_map(temporary_directory));
    found
}

fn controllers(nodes: &[Node]) -> impl Iterator<Item = &Node> {
    nodes.iter().filter(|node| node.config.roles.is_controller)
}

/// A broker takes each directory in a log directory for a partition, and stops on another name
/// (`LogManager.loadLogs`).
fn nested_directories(node: &Node) -> Option<Found> {
    let request = node.request()?;
    let error = refuse_nested_paths(request.log_directories(), request.nesting.outer).err()?;
    let problem = Problem::FormatRefused(error.into());
    Some(node.found(node.config.storage.log_dirs_key, problem))
}

/// Returns the notes that a format would print. Without flags, they are all about the paths.
fn notes_of_format(node: &Node) -> Vec<Found> {
    let notes = node.request().as_ref().map(notes_on_request);
    let found = |note| node.found(node.config.storage.log_dirs_key, Problem::FormatNote(note));
    notes.into_iter().flatten().map(found).collect()
}

/// Brokers and controllers share one space of ids. The controller refuses the second broker with an
/// id (`ClusterControlManager.registerBroker`).
fn repeated_node_ids(nodes: &[Node]) -> Vec<Found> {
    let (mut last_with_id, mut found) = (BTreeMap::new(), Vec::new());
    for node in nodes {
        let id = node.config.node_id;
        if let Some(earlier) = last_with_id.insert(id, node) {
            let other = earlier.place(NODE_ID);
            found.push(node.found(NODE_ID, Problem::NodeIdRepeated { id, other }));
        }
    }
    found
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
        let differs = quorum.voters != reference.config.quorum.voters;
        return differs.then(|| node.found(VOTERS, Problem::VoterSetsDiffer { other }));
    }
    let is_controller = node.config.roles.is_controller;
    is_controller.then(|| node.found(BOOTSTRAP_SERVERS, Problem::QuorumModesMixed { other }))
}

/// Only one node answers at an address, so the other voter is never reached
/// (`KafkaNetworkChannel`). `QuorumConfig` does not check this.
fn repeated_address(reference: &Node, id: i32, address: &Address) -> Option<Found> {
    let mut earlier = reference.config.quorum.voters.range(..id);
    earlier.any(|(_, other)| other == address).then(|| {
        let address = address.clone();
        reference.found(VOTERS, Problem::VoterAddressRepeated { id, address })
    })
}

/// A voter that never runs still counts for the size of the majority (`VoterSet`).
fn voter_without_node(reference: &Node, id: i32) -> Found {
    reference.found(VOTERS, Problem::VoterWithoutNode { id })
}

/// The other nodes connect to the port in the voter set, with the first controller listener
/// (`KafkaRaftManager`). The advertised port counts too, since a port may be forwarded.
fn other_port(voter: &Node, listed: &Address, reference: &Node) -> Option<Found> {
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

/// A node looks up the leader's endpoint by the name of its own first controller listener
/// (`KafkaRaftClient`), and each controller may become the leader.
fn missing_controller_listener(node: &Node, nodes: &[Node]) -> Option<Found> {
    let name = node
        .config
        .listeners
        .controller_names
        .first()?
        .to_uppercase();
    let lacks_it = |other: &&Node| !other.config.listeners.controller_names.contains(&name);
    let other = controllers(nodes).find(lacks_it)?.place(CONTROLLER_NAMES);
    let problem = Problem::ControllerListenerMissing { name, other };
    Some(node.found(CONTROLLER_NAMES, problem))
}

/// A follower looks up the leader's endpoint by the name of its own listener between brokers
/// (`ReplicaManager`), and each broker may lead a partition.
fn missing_inter_broker_listener(node: &Node, nodes: &[Node]) -> Option<Found> {
    if !node.config.roles.is_broker {
        return None;
    }
    let name = node.config.inter_broker_listener.clone();
    let lacks_it = |other: &&Node| {
        let mut listeners = other.config.listeners.of_broker();
        other.config.roles.is_broker && listeners.all(|listener| listener.name != name)
    };
    let other = nodes.iter().find(lacks_it)?.place(LISTENERS);
    let problem = Problem::InterBrokerListenerMissing { name, other };
    Some(node.found(INTER_BROKER, problem))
}

/// A host that nodes connect to, and the place that names it.
struct NamedHost<'a> {
    node: &'a Node,
    key: &'static str,
    host: &'a str,
}

/// Returns the hosts of the controllers, and those at which other nodes reach this node.
fn hosts_between_nodes(node: &Node) -> Vec<NamedHost<'_>> {
    let (quorum, listeners) = (&node.config.quorum, &node.config.listeners);
    let named = |key, host| NamedHost { node, key, host };
    let mut hosts = Vec::new();
    for voter in quorum.voters.values() {
        hosts.push(named(VOTERS, voter.host.as_str()));
    }
    for server in &quorum.bootstrap_servers {
        hosts.push(named(BOOTSTRAP_SERVERS, server.host.as_str()));
    }
    let (key, own) = match &listeners.advertised {
        Some(advertised) => (ADVERTISED, advertised),
        None => (LISTENERS, &listeners.bound),
    };
    for host in own.iter().map(|listener| listener.host.as_str()) {
        let is_every_interface = matches!(host, "" | "0.0.0.0" | "::");
        if !is_every_interface && !is_only_for_clients(&node.config, host) {
            hosts.push(named(key, host));
        }
    }
    hosts
}

/// Returns whether no other node uses a listener with this host. Clients on the node's machine may
/// have a listener of their own.
fn is_only_for_clients(config: &NodeConfig, host: &str) -> bool {
    let has_host = |listener: &Listener| listener.host == host;
    let is_between_brokers =
        |listener: &Listener| has_host(listener) && listener.name == config.inter_broker_listener;
    config.listeners.of_broker().any(has_host)
        && !config.listeners.of_broker().any(is_between_brokers)
        && !config.listeners.of_controller().iter().any(has_host)
}

/// Each node resolves `localhost` to itself (`NetworkClient`). That is right only if all nodes share
/// one machine, so the rule applies if the files name another host too.
fn localhost_among_hosts(nodes: &[Node]) -> Vec<Found> {
    let hosts = nodes.iter().flat_map(hosts_between_nodes);
    let (mut local, remote): (Vec<_>, Vec<_>) = hosts.partition(|named| is_own_machine(named.host));
    let Some(remote) = remote.first().filter(|_| nodes.len() > 1) else {
        return Vec::new();
    };
    local.dedup_by(|a, b| core::ptr::eq(a.node, b.node) && a.key == b.key && a.host == b.host);
    let found = |named: &NamedHost<'_>| {
        let problem = Problem::LocalhostAmongHosts {
            key: named.key,
            host: named.host.into(),
            other_host: remote.host.into(),
            other: remote.node.place(remote.key),
        };
        named.node.found(named.key, problem)
    };
    local.iter().map(found).collect()
}

/// Kafka's default is below `/tmp` (`ServerLogConfigs`), where the system removes old files.
fn temporary_directory(node: &Node) -> Option<Found> {
    let is_temporary = |NamedPath { path, .. }: &NamedPath<'_>| {
        path.starts_with('/') && matches!(components(path)[..], ["tmp", ..] | ["var", "tmp", ..])
    };
    let NamedPath { key, path } = node.config.storage.named_paths().find(is_temporary)?;
    let path = path.into();
    Some(node.found(key, Problem::TemporaryLogDirectory { key, path }))
}
