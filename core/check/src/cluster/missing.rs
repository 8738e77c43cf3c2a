//! Whether a set of `server.properties` may lack a controller that its nodes name.

use alloc::collections::BTreeSet;

use krabka_format_disks::config_finding::ConfigFinding;

use super::node::{ClusterNode, controllers};
use crate::cluster::outside::OutsideNames;
use crate::properties::address::Address;
use crate::properties::keys::{BOOTSTRAP_SERVERS, VOTERS};
use crate::rule::declare_rules;

declare_rules! {
    pub(crate) fn voter_not_given(id: i32, host: &str) {
        name: "cluster/voter-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: voter {id}, which is not defined in these files.",
        help: "Pass its file too, or --outside-name {host}.",
    }

    fn more_servers_than_controllers(servers: usize, controllers: usize) {
        name: "cluster/more-servers-than-controllers",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the cluster has all its nodes. The number of bootstrap \
                  servers ({servers}) exceeds the number of controller ids in these files \
                  ({controllers}).",
        help: "Pass all files, or --outside-name for each other host.",
    }
}

/// Returns whether the user has declared a controller that the nodes name, and that is no file.
pub(super) fn any_declared(nodes: &[ClusterNode], outside: &OutsideNames) -> bool {
    let ids = ids(nodes);
    nodes.iter().any(|node| {
        let quorum = &node.config.quorum;
        let (mut voters, mut servers) = (quorum.voters.iter(), quorum.bootstrap_servers.iter());
        voters.any(|(id, address)| !ids.contains(id) && outside.has(&address.host))
            || servers.any(|server| outside.has(&server.host))
    })
}

fn ids(nodes: &[ClusterNode]) -> BTreeSet<i32> {
    let ids = controllers(nodes).map(|node| node.config.node_id.get());
    ids.collect()
}

/// Returns the gap of the first controller that is named, but is neither a file nor declared.
/// `are_voters_counted` is true if the rule about static voters has been applied.
pub(super) fn controller(
    nodes: &[ClusterNode],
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
            return Some(node.finding(VOTERS, voter_not_given(*id, &address.host)));
        }
        // A file does not show the names of its machine, so only the number tells.
        let servers = quorum.bootstrap_servers.iter();
        let servers = servers.filter(|server| !outside.has(&server.host));
        let servers: BTreeSet<_> = servers.map(Address::destination).collect();
        let problem = || more_servers_than_controllers(servers.len(), ids.len());
        (servers.len() > ids.len()).then(|| node.finding(BOOTSTRAP_SERVERS, problem()))
    })
}
