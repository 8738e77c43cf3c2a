//! Checks that each advertised address reaches its node: no two nodes share an address, and nodes
//! on different machines do not use `localhost` to reach each other.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ptr;

use krabka_format_config::cluster::node::{ClusterNode, brokers};
use krabka_format_config::properties::address::is_unknown_host;
use krabka_format_config::properties::keys::{ADVERTISED, BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use krabka_format_config::properties::listeners::Listener;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::{
    Destination, is_own_machine, is_wildcard,
};

declare_rules! {
    fn localhost_among_hosts(key: &str, host: &str, other: Detail<'_>, other_host: &str) {
        name: "cluster/localhost-among-hosts",
        code: LocalhostAmongHosts,
        check: Error,
        message: "{key} has the host {host}, which is a different machine on each node, but \
                  {other} has {other_host}.",
        help: "Use a host name that all nodes can resolve.",
    }

    fn localhost_in_container(key: &str, host: &str) {
        name: "cluster/localhost-in-container",
        code: LocalhostAmongHosts,
        check: Error,
        message: "{key} has the host {host}, which each node resolves to its own container.",
        help: "Use a service name.",
    }

    fn address_twice(name: &str, host: &str, port: i32, other: Detail<'_>) {
        name: "cluster/address-twice",
        code: AddressAdvertisedTwice,
        check: Error,
        message: "the listener {name} advertises {host}:{port}, as {other} does, so only one of \
                  the nodes is reachable.",
        help: "Give each node its own address.",
    }

    fn local_address_twice(name: &str, host: &str, port: i32, other: Detail<'_>) {
        name: "cluster/local-address-twice",
        code: ClientsMissBrokers,
        format: Silent,
        check: Defect,
        doctor: Note,
        message: "the listener {name} advertises {host}:{port}, as {other} does. A client of this \
            listener reaches only one of the brokers.",
        advice: "Advertise a different host or port on each broker.",
    }
}

pub(super) fn compare(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let mut findings = check_duplicate_addresses(nodes);
    findings.extend(check_localhost_use(nodes));
    findings
}

/// Returns the key from which Kafka takes the node's advertised addresses.
fn advertising_key(node: &ClusterNode) -> &'static str {
    if node.config.listeners.advertised.is_some() {
        ADVERTISED
    } else {
        LISTENERS
    }
}

fn is_inter_broker(node: &ClusterNode, listener: &Listener) -> bool {
    node.config.roles.is_broker && listener.name == node.config.inter_broker_listener
}

/// Returns the listeners that the node advertises. A static voter's controller listener is not
/// included, because other nodes take its address from `controller.quorum.voters`.
fn advertised_listeners(node: &ClusterNode) -> Vec<Listener> {
    let config = &node.config;
    let mut listeners = Vec::new();
    if config.roles.is_broker {
        listeners.extend(config.listeners.broker_endpoints().cloned());
    }
    if config.roles.is_controller && !config.quorum.is_static() {
        listeners.extend(config.listeners.controller_endpoints().into_iter().take(1));
    }
    listeners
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
    // For a wildcard host, Kafka advertises the machine's name, or refuses the configuration.
    let host = if is_wildcard(&listener.host) {
        node.machine()?
    } else {
        &listener.host
    };
    Some(Destination::new(host, port))
}

/// Finds nodes that advertise the same address. The controller registers both
/// (`ClusterControlManager`), but only one is reachable.
fn check_duplicate_addresses(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let mut first_by_address = BTreeMap::new();
    let mut findings = Vec::new();
    for node in nodes {
        for listener in advertised_listeners(node) {
            let Some(destination) = destination(node, &listener) else {
                continue;
            };
            let first = *first_by_address.entry(destination).or_insert(node);
            // A duplicate node id is reported by another rule.
            if first.config.node_id == node.config.node_id {
                continue;
            }
            let other = first.place(advertising_key(first));
            let is_inter_node = is_inter_broker(node, &listener)
                || node
                    .config
                    .listeners
                    .controller_names
                    .contains(&listener.name);
            let is_same_machine = node.machine().is_some() && node.machine() == first.machine();
            let may_be_local = is_own_machine(&listener.host) && !is_same_machine;
            // A Kubernetes Service sends each connection to any of its pods, and clients retry.
            let may_be_load_balanced = node
                .node_environment
                .container
                .as_ref()
                .is_some_and(|container| container.runner.has_pods());
            let Listener { name, host, port } = &listener;
            let problem = if (may_be_local || may_be_load_balanced) && !is_inter_node {
                local_address_twice(name, host, *port, &other)
            } else {
                address_twice(name, host, *port, &other)
            };
            findings.push(
                node.finding(advertising_key(node), problem)
                    .contradicted_by(other),
            );
        }
    }
    findings
}

/// A host that nodes connect to, with the node and key that configure it.
struct HostReference<'a> {
    node: &'a ClusterNode,
    key: &'static str,
    host: &'a str,
}

/// Returns the hosts of the controllers, and those at which other nodes reach this node.
fn inter_node_hosts(node: &ClusterNode, has_other_brokers: bool) -> Vec<HostReference<'_>> {
    let quorum = &node.config.quorum;
    let listeners = &node.config.listeners;
    let reference = |key, host| HostReference { node, key, host };
    let mut hosts = Vec::new();
    for voter in quorum.voters.values() {
        hosts.push(reference(VOTERS, voter.host.as_str()));
    }
    for server in &quorum.bootstrap_servers {
        hosts.push(reference(BOOTSTRAP_SERVERS, server.host.as_str()));
    }
    let key = advertising_key(node);
    let endpoints = listeners.advertised.as_ref().unwrap_or(&listeners.bound);
    for listener in endpoints {
        // Client listeners are skipped: `localhost` is valid for clients on the same machine.
        let is_inter_node = if listeners.controller_names.contains(&listener.name) {
            node.config.roles.is_controller
        } else {
            has_other_brokers && is_inter_broker(node, listener)
        };
        if is_inter_node && !is_wildcard(&listener.host) {
            hosts.push(reference(key, &listener.host));
        }
    }
    hosts
}

/// Finds `localhost` addresses between nodes on different machines. Each node resolves `localhost`
/// to itself (`NetworkClient`). If the machines are unknown, a remote host anywhere in the files
/// shows that there are several.
fn check_localhost_use(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let machines: Option<BTreeSet<&str>> = nodes.iter().map(ClusterNode::machine).collect();
    if machines.as_ref().map_or(nodes.len(), BTreeSet::len) < 2 {
        return Vec::new();
    }
    // Properties files may cover only part of a cluster. Containers are assumed to cover all of it.
    let has_other_brokers = machines.is_none() || brokers(nodes).nth(1).is_some();
    let hosts = nodes
        .iter()
        .flat_map(|node| inter_node_hosts(node, has_other_brokers));
    let (mut local, remote): (Vec<_>, Vec<_>) =
        hosts.partition(|reference| is_own_machine(reference.host));
    local.dedup_by(|a, b| ptr::eq(a.node, b.node) && a.key == b.key);
    let to_finding = |reference: &HostReference<'_>| {
        let HostReference { node, key, host } = *reference;
        if machines.is_some() {
            let problem = || localhost_in_container(key, host);
            return reaches_wrong_container(reference).then(|| node.finding(key, problem()));
        }
        let remote = remote.first()?;
        let other = remote.node.place(remote.key);
        let problem = localhost_among_hosts(key, host, &other, remote.host);
        Some(node.finding(key, problem).contradicted_by(other))
    };
    local.iter().filter_map(to_finding).collect()
}

/// Returns whether `localhost` misses the intended container. It does, unless a sole controller
/// uses it as the quorum address.
fn reaches_wrong_container(reference: &HostReference<'_>) -> bool {
    let config = &reference.node.config;
    let is_sole_controller =
        config.roles.is_controller && !config.quorum.lists_several_controllers();
    let is_quorum_key = matches!(reference.key, VOTERS | BOOTSTRAP_SERVERS);
    !(is_quorum_key && is_sole_controller)
}
