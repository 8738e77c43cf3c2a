//! Whether a set of `server.properties` may lack a controller that its nodes name.

use alloc::collections::BTreeSet;

use super::node::{Node, controllers};
use crate::check::outside::OutsideNames;
use crate::config::address::Address;
use crate::config::keys::{BOOTSTRAP_SERVERS, VOTERS};
use crate::problems::configuration::cluster as problem;
use crate::rules::configuration::ConfigFinding;

/// Returns whether the user has declared a controller that the nodes name, and that is no file.
pub(super) fn any_declared(nodes: &[Node], outside: &OutsideNames) -> bool {
    let ids = ids(nodes);
    nodes.iter().any(|node| {
        let quorum = &node.config.quorum;
        let (mut voters, mut servers) = (quorum.voters.iter(), quorum.bootstrap_servers.iter());
        voters.any(|(id, address)| !ids.contains(id) && outside.has(&address.host))
            || servers.any(|server| outside.has(&server.host))
    })
}

fn ids(nodes: &[Node]) -> BTreeSet<i32> {
    let ids = controllers(nodes).map(|node| node.config.node_id.get());
    ids.collect()
}

/// Returns the gap of the first controller that is named, but is neither a file nor declared.
/// `are_voters_counted` is true if the rule about static voters has been applied.
pub(super) fn controller(
    nodes: &[Node],
    outside: &OutsideNames,
    are_voters_counted: bool,
) -> Option<ConfigFinding> {
    let ids = ids(nodes);
    nodes.iter().find_map(|node| {
        let quorum = &node.config.quorum;
        if quorum.is_static() {
            let mut voters = quorum.voters.iter().filter(|_| !are_voters_counted);
            let (id, address) =
                voters.find(|(id, address)| !ids.contains(id) && !outside.has(&address.host))?;
            return Some(node.finding(VOTERS, problem::voter_not_given(*id, &address.host)));
        }
        // A file does not show the names of its machine, so only the number tells.
        let servers = quorum.bootstrap_servers.iter();
        let servers = servers.filter(|server| !outside.has(&server.host));
        let servers: BTreeSet<_> = servers.map(Address::destination).collect();
        let problem = || problem::more_servers_than_controllers(servers.len(), ids.len());
        (servers.len() > ids.len()).then(|| node.finding(BOOTSTRAP_SERVERS, problem()))
    })
}
