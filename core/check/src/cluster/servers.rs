//! Checks that a controller listens on the port of each entry in
//! `controller.quorum.bootstrap.servers`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::cluster::node::{ClusterNode, controllers};
use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::keys::BOOTSTRAP_SERVERS;
use krabka_format_config::properties::listeners::Listener;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::Destination;

declare_rules! {
    fn no_server_listens(host: &str, port: u16) {
        name: "cluster/no-server-listens",
        code: ListenerMismatch,
        check: Error,
        message: "no controller listens on {host}:{port} or on another bootstrap server, so the \
            broker cannot register.",
        help: "Use the port of a controller listener.",
    }

    fn server_may_not_listen(host: &str, port: u16) {
        name: "cluster/server-may-not-listen",
        code: NotChecked,
        check: Note,
        message: "not checked: the bootstrap server {host}:{port}, because that host has no \
                  controller listener on this port.",
        help: "Use the port of a controller listener.",
    }
}

/// What is known about the port of a bootstrap server.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ServerPort {
    /// A controller listens on it, or nothing shows otherwise.
    MayBeOpen,
    /// No controller has this port, but the host may be a proxy that forwards it.
    MayBeForwarded,
    /// The host is a known node without a controller listener on this port.
    Closed,
}

/// Checks the bootstrap servers of one node. A broker exits if none of them answers, because it
/// cannot register (`RequestManager`). A controller only gets a note, because it may know the
/// voters from its log.
pub(crate) fn check_bootstrap_ports(
    node: &ClusterNode,
    port_state: &dyn Fn(&Address) -> ServerPort,
) -> Option<Diagnostic> {
    let config = &node.config;
    // `controller.quorum.voters` takes precedence.
    if config.quorum.is_static() {
        return None;
    }
    let mut servers = config.quorum.bootstrap_servers.iter();
    let all_are_closed = servers
        .clone()
        .all(|server| port_state(server) == ServerPort::Closed);
    let Address { host, port } =
        servers.find(|server| port_state(server) != ServerPort::MayBeOpen)?;
    let problem = if all_are_closed && !config.roles.is_controller {
        no_server_listens(host, *port)
    } else {
        server_may_not_listen(host, *port)
    };
    Some(node.finding(BOOTSTRAP_SERVERS, problem))
}

/// Applies the rule to properties files, where a controller's hosts are known only from its
/// listeners. `is_outside` matches the hosts of `--outside-name`.
pub(super) fn compare(nodes: &[ClusterNode], is_outside: &dyn Fn(&str) -> bool) -> Vec<Diagnostic> {
    let mut ports_by_host = BTreeMap::<String, BTreeSet<i32>>::new();
    for node in controllers(nodes) {
        let listeners = &node.config.listeners;
        let endpoints = listeners
            .bound
            .iter()
            .chain(listeners.advertised.iter().flatten());
        let is_controller_listener =
            |listener: &&Listener| listeners.controller_names.contains(&listener.name);
        // The advertised port counts too, since a port may be forwarded.
        let ports = endpoints.clone().filter(is_controller_listener);
        let ports: Vec<i32> = ports.map(|listener| listener.port).collect();
        for listener in endpoints {
            let host = Destination::new(&listener.host, 0).host;
            ports_by_host.entry(host).or_default().extend(&ports);
        }
    }
    let all_ports: BTreeSet<i32> = ports_by_host.values().flatten().copied().collect();
    let controller_count = controllers(nodes).count();
    let check_node = |node: &ClusterNode| {
        // A controller whose file is missing may use another port on a known host.
        let has_all_controllers = node.config.quorum.bootstrap_servers.len() <= controller_count;
        check_bootstrap_ports(node, &|server| {
            let port = i32::from(server.port);
            match ports_by_host.get(&server.destination().host) {
                _ if !has_all_controllers || is_outside(&server.host) => ServerPort::MayBeOpen,
                _ if all_ports.contains(&port) => ServerPort::MayBeOpen,
                Some(_) => ServerPort::Closed,
                None => ServerPort::MayBeForwarded,
            }
        })
    };
    nodes.iter().filter_map(check_node).collect()
}
