//! Whether each address that a node advertises leads to that node.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ptr;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::voters::reach::{Destination, is_own_machine};

use super::node::{ClusterNode, brokers};
use crate::properties::address::is_unknown_host;
use crate::properties::keys::{ADVERTISED, BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use crate::properties::listeners::Listener;
use crate::rule::declare_rules;

declare_rules! {
    fn localhost_among_hosts(key: &str, host: &str, other: Detail<'_>, other_host: &str) {
        name: "cluster/localhost-among-hosts",
        code: LocalhostAmongHosts,
        severity: Error,
        message: "{key} has the host {host}, which is a different machine on each node, but \
                  {other} has {other_host}.",
        help: "Use a host name that all nodes can resolve.",
    }

    fn localhost_in_container(key: &str, host: &str) {
        name: "cluster/localhost-in-container",
        code: LocalhostAmongHosts,
        severity: Error,
        message: "{key} has the host {host}, which each node resolves to its own container.",
        help: "Use a service name.",
    }

    fn address_twice(name: &str, host: &str, port: i32, other: Detail<'_>) {
        name: "cluster/address-twice",
        code: AddressAdvertisedTwice,
        severity: Error,
        message: "the listener {name} advertises {host}:{port}, as {other} does, so only one of \
                  the nodes is reachable.",
        help: "Give each node its own address.",
    }

    fn local_address_twice(name: &str, host: &str, port: i32, other: Detail<'_>) {
        name: "cluster/local-address-twice",
        code: ClientsMissBrokers,
        severity: StrictNote,
        message: "the listener {name} advertises {host}:{port}, as {other} does. A client of this \
            listener reaches only one of the brokers.",
        advice: "Advertise a different host or port on each broker.",
    }
}

pub(super) fn compare(nodes: &[ClusterNode]) -> Vec<ConfigFinding> {
    let mut found = advertised_twice(nodes);
    found.extend(localhost_among_machines(nodes));
    found
}

fn advertising_key(node: &ClusterNode) -> &'static str {
    if node.config.listeners.advertised.is_some() {
        ADVERTISED
    } else {
        LISTENERS
    }
}

fn is_between_brokers(node: &ClusterNode, listener: &Listener) -> bool {
    node.config.roles.is_broker && listener.name == node.config.inter_broker_listener
}

/// For such a host, Kafka advertises the name of the machine, or refuses the configuration.
fn is_every_interface(host: &str) -> bool {
    matches!(host, "" | "0.0.0.0" | "::")
}

/// Returns the listeners that others learn from the node itself. A static quorum has its own list.
fn advertised(node: &ClusterNode) -> Vec<Listener> {
    let config = &node.config;
    let mut all = Vec::new();
    if config.roles.is_broker {
        all.extend(config.listeners.of_broker().cloned());
    }
    if config.roles.is_controller && !config.quorum.is_static() {
        all.extend(config.listeners.of_controller().into_iter().take(1));
    }
    all
}

/// Returns where an advertised listener leads, if that is known.
fn destination(node: &ClusterNode, listener: &Listener) -> Option<Destination> {
    // For port 0, the system chooses a free one.
    let port = u16::try_from(listener.port)
        .ok()
        .filter(|port| *port != 0)?;
    if is_unknown_host(&listener.host) {
        return None;
    }
    let host = if is_every_interface(&listener.host) {
        node.machine()?
    } else {
        &listener.host
    };
    Some(Destination::new(host, port))
}

/// Only one node answers at an address, so nobody reaches the other one. The controller registers
/// both nevertheless (`ClusterControlManager`).
fn advertised_twice(nodes: &[ClusterNode]) -> Vec<ConfigFinding> {
    let (mut first_at, mut found) = (BTreeMap::new(), Vec::new());
    for node in nodes {
        for listener in advertised(node) {
            let Some(destination) = destination(node, &listener) else {
                continue;
            };
            let first = *first_at.entry(destination).or_insert(node);
            // Two files with one id have a finding of their own.
            if first.config.node_id == node.config.node_id {
                continue;
            }
            let other = first.place(advertising_key(first));
            let is_between_nodes = is_between_brokers(node, &listener)
                || node
                    .config
                    .listeners
                    .controller_names
                    .contains(&listener.name);
            let is_one_machine = node.machine().is_some() && node.machine() == first.machine();
            let may_be_local = is_own_machine(&listener.host) && !is_one_machine;
            // A Service leads each connection to one of its pods, and a client tries again.
            let may_be_balanced =
                (node.surroundings.container.as_ref()).is_some_and(|it| it.runner.has_pods());
            let Listener { name, host, port } = &listener;
            let problem = if (may_be_local || may_be_balanced) && !is_between_nodes {
                local_address_twice(name, host, *port, &other)
            } else {
                address_twice(name, host, *port, &other)
            };
            found.push(node.finding(advertising_key(node), problem).against(other));
        }
    }
    found
}

/// A host that nodes connect to, and the place that names it.
struct NamedHost<'a> {
    node: &'a ClusterNode,
    key: &'static str,
    host: &'a str,
}

/// Returns the hosts of the controllers, and those at which other nodes reach this node.
fn hosts_between_nodes(node: &ClusterNode, has_other_brokers: bool) -> Vec<NamedHost<'_>> {
    let (quorum, listeners) = (&node.config.quorum, &node.config.listeners);
    let named = |key, host| NamedHost { node, key, host };
    let mut hosts = Vec::new();
    for voter in quorum.voters.values() {
        hosts.push(named(VOTERS, voter.host.as_str()));
    }
    for server in &quorum.bootstrap_servers {
        hosts.push(named(BOOTSTRAP_SERVERS, server.host.as_str()));
    }
    let key = advertising_key(node);
    let own = listeners.advertised.as_ref().unwrap_or(&listeners.bound);
    for listener in own {
        // Clients on the node's machine may have a listener of their own.
        let is_between_nodes = if listeners.controller_names.contains(&listener.name) {
            node.config.roles.is_controller
        } else {
            has_other_brokers && is_between_brokers(node, listener)
        };
        if is_between_nodes && !is_every_interface(&listener.host) {
            hosts.push(named(key, &listener.host));
        }
    }
    hosts
}

/// Each node resolves `localhost` to itself (`NetworkClient`). That is right only if all nodes share
/// one machine. Where the machines are not known, another host in the files shows that they do not.
fn localhost_among_machines(nodes: &[ClusterNode]) -> Vec<ConfigFinding> {
    let machines: Option<BTreeSet<&str>> = nodes.iter().map(ClusterNode::machine).collect();
    if machines.as_ref().map_or(nodes.len(), BTreeSet::len) < 2 {
        return Vec::new();
    }
    // Files may be a part of their cluster. Containers are taken for all of it.
    let has_other_brokers = machines.is_none() || brokers(nodes).nth(1).is_some();
    let hosts = nodes
        .iter()
        .flat_map(|node| hosts_between_nodes(node, has_other_brokers));
    let (mut local, remote): (Vec<_>, Vec<_>) = hosts.partition(|named| is_own_machine(named.host));
    local.dedup_by(|a, b| ptr::eq(a.node, b.node) && a.key == b.key);
    let found = |named: &NamedHost<'_>| {
        let NamedHost { node, key, host } = *named;
        if machines.is_some() {
            let problem = || localhost_in_container(key, host);
            return is_misled(named).then(|| node.finding(key, problem()));
        }
        let remote = remote.first()?;
        let other = remote.node.place(remote.key);
        let problem = localhost_among_hosts(key, host, &other, remote.host);
        Some(node.finding(key, problem).against(other))
    };
    local.iter().filter_map(found).collect()
}

/// Returns whether `localhost` leads to another container than is meant. A controller may find itself
/// there, if it is the only one.
fn is_misled(named: &NamedHost<'_>) -> bool {
    let config = &named.node.config;
    let is_sole_controller = config.roles.is_controller && !config.quorum.names_several();
    let names_the_quorum = matches!(named.key, VOTERS | BOOTSTRAP_SERVERS);
    !(names_the_quorum && is_sole_controller)
}
