//! Compares the addresses on which a node listens with those that its configuration gives to others.

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::is_loopback;

use super::address::is_unknown_host;
use super::keys::{ADVERTISED, VOTERS};
use super::listeners::Listener;
use super::node::NodeConfig;
use super::server_properties::ServerProperties;

declare_rules! {
    fn address_of_other_voter(other: i32, id: i32) {
        name: "node/address-of-other-voter",
        code: AddressOfOtherVoter,
        format: Warn,
        check: Defect,
        doctor: Note,
        message: "voter {other} of controller.quorum.voters has the address of this node, which is \
                  node {id}.",
        help: "Give each voter the node id of the controller at its address.",
    }

    fn advertised_port_not_bound(name: &str, advertised: i32, bound: i32) {
        name: "listeners/advertised-port-not-bound",
        code: ListenerUnusable,
        format: Note,
        check: Note,
        doctor: Note,
        message: "the inter-broker listener {name} advertises port {advertised} of this machine, but \
                  listens on port {bound}.",
        help: "Unless a proxy forwards the port, use the same port in both keys.",
    }
}

/// Finds the node's address under another id in `controller.quorum.voters`.
pub(super) fn check_static_voters(
    file: &ServerProperties<'_>,
    config: &NodeConfig,
) -> Option<Diagnostic> {
    let own = config
        .controller_address()
        .filter(|own| !is_unknown_host(&own.host))?;
    let node_id = config.node_id.get();
    let voters = &config.quorum.voters;
    if voters.get(&node_id)?.destination() == own {
        return None;
    }
    let (other, _) = voters
        .iter()
        .find(|(_, address)| address.destination() == own)?;
    Some(file.finding(VOTERS, address_of_other_voter(*other, node_id)))
}

/// Finds an inter-broker listener that advertises a port of its own machine on which it does not
/// listen. Another host in `advertised.listeners` may forward any port.
pub(super) fn check_advertised_port(
    file: &ServerProperties<'_>,
    config: &NodeConfig,
) -> Option<Diagnostic> {
    let is_inter_broker = |listener: &&Listener| {
        config.roles.is_broker && listener.name == config.inter_broker_listener
    };
    let advertised = config.listeners.broker_endpoints().find(is_inter_broker)?;
    let bound = config.listeners.bound.iter().find(is_inter_broker)?;
    let is_this_machine = is_loopback(&advertised.host) || advertised.host == bound.host;
    // For port 0, the system chooses a free one. A port out of range has its own error.
    let is_fixed = |port: i32| u16::try_from(port).is_ok_and(|port| port != 0);
    let differs =
        advertised.port != bound.port && is_fixed(advertised.port) && is_fixed(bound.port);
    let problem = || advertised_port_not_bound(&bound.name, advertised.port, bound.port);
    (is_this_machine && differs).then(|| file.finding(ADVERTISED, problem()))
}
