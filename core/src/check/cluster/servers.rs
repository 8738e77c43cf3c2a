//! Whether a controller listens on the port of each bootstrap server.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::node::{Node, controllers};
use crate::config::address::Address;
use crate::config::keys::BOOTSTRAP_SERVERS;
use crate::config::listeners::Listener;
use crate::problems::configuration::cluster as problem;
use crate::rules::configuration::ConfigFinding;
use crate::voters::reach::Destination;

/// What is known about the port of a bootstrap server.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ServerPort {
    /// A controller listens on it, or nothing shows otherwise.
    MayBeOpen,
    /// No controller has this port, but the host may be one that forwards it.
    OfNoController,
    /// The host is that of a node, which has no controller listener on this port.
    Closed,
}

/// Returns the finding about the bootstrap servers of a node. A broker needs one that answers, or it
/// cannot register and ends (`RequestManager`). A controller may know the voters from its log.
pub(crate) fn judge_ports(
    node: &Node,
    port_of: &dyn Fn(&Address) -> ServerPort,
) -> Option<ConfigFinding> {
    let config = &node.config;
    // The list of voters wins.
    if config.quorum.is_static() {
        return None;
    }
    let mut servers = config.quorum.bootstrap_servers.iter();
    let all_are_closed = (servers.clone()).all(|server| port_of(server) == ServerPort::Closed);
    let Address { host, port } = servers.find(|server| port_of(server) != ServerPort::MayBeOpen)?;
    let problem = if all_are_closed && !config.roles.is_controller {
        problem::no_server_listens(host, *port)
    } else {
        problem::server_may_not_listen(host, *port)
    };
    Some(node.finding(BOOTSTRAP_SERVERS, problem))
}

/// Applies the rule to files, in which only a listener shows the host of a controller.
pub(super) fn compare(nodes: &[Node], is_declared: &dyn Fn(&str) -> bool) -> Vec<ConfigFinding> {
    let mut by_host = BTreeMap::<String, BTreeSet<i32>>::new();
    for node in controllers(nodes) {
        let listeners = &node.config.listeners;
        let all = (listeners.bound.iter()).chain(listeners.advertised.iter().flatten());
        let is_of_controller =
            |listener: &&Listener| listeners.controller_names.contains(&listener.name);
        // The advertised port counts too, since a port may be forwarded.
        let ports = all.clone().filter(is_of_controller);
        let ports: Vec<i32> = ports.map(|listener| listener.port).collect();
        for listener in all {
            let host = Destination::new(&listener.host, 0).host;
            by_host.entry(host).or_default().extend(&ports);
        }
    }
    let all_ports: BTreeSet<i32> = by_host.values().flatten().copied().collect();
    let count = controllers(nodes).count();
    let judge = |node: &Node| {
        // Controllers that the files lack may share a host with those that they have.
        let has_all = node.config.quorum.bootstrap_servers.len() <= count;
        judge_ports(node, &|server| {
            let port = i32::from(server.port);
            match by_host.get(&server.destination().host) {
                _ if !has_all || is_declared(&server.host) => ServerPort::MayBeOpen,
                _ if all_ports.contains(&port) => ServerPort::MayBeOpen,
                Some(_) => ServerPort::Closed,
                None => ServerPort::OfNoController,
            }
        })
    };
    nodes.iter().filter_map(judge).collect()
}
