//! Detects controllers that the nodes refer to, but whose `server.properties` is not among the
//! checked files. The user can declare such a controller with `--outside-name`.

use alloc::collections::BTreeSet;

use krabka_format_config::cluster::node::{ClusterNode, controllers};
use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::keys::{BOOTSTRAP_SERVERS, VOTERS};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use crate::cluster::outside::OutsideNames;

declare_rules! {
    pub(crate) fn voter_not_given(id: i32, host: &str) {
        name: "cluster/voter-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: voter {id}, which is not defined in these files.",
        help: "Pass its file too, or --outside-name {host}.",
    }

    fn more_servers_than_controllers(servers: usize, controllers: usize) {
        name: "cluster/more-servers-than-controllers",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the cluster has all its nodes. The number of bootstrap \
                  servers ({servers}) exceeds the number of controller ids in these files \
                  ({controllers}).",
        help: "Pass all files, or --outside-name for each other host.",
    }
}

/// Returns whether a bootstrap server, or a voter without a file, matches `--outside-name`.
pub(super) fn has_outside_controller(nodes: &[ClusterNode], outside: &OutsideNames) -> bool {
    let controller_ids = controller_ids(nodes);
    nodes.iter().any(|node| {
        let quorum = &node.config.quorum;
        let mut voters = quorum.voters.iter();
        let mut servers = quorum.bootstrap_servers.iter();
        voters.any(|(id, address)| !controller_ids.contains(id) && outside.has(&address.host))
            || servers.any(|server| outside.has(&server.host))
    })
}

fn controller_ids(nodes: &[ClusterNode]) -> BTreeSet<i32> {
    let controller_ids = controllers(nodes).map(|node| node.config.node_id.get());
    controller_ids.collect()
}

/// Returns a "not checked" note for the first controller that has no file and does not match
/// `--outside-name`. `are_static_voters_checked` is true if missing static voters have already been
/// reported as errors.
pub(super) fn find_unchecked_controller(
    nodes: &[ClusterNode],
    outside: &OutsideNames,
    are_static_voters_checked: bool,
) -> Option<Diagnostic> {
    let controller_ids = controller_ids(nodes);
    nodes.iter().find_map(|node| {
        let quorum = &node.config.quorum;
        if quorum.is_static() {
            let mut voters = quorum.voters.iter().filter(|_| !are_static_voters_checked);
            let (id, address) = voters.find(|(id, address)| {
                !controller_ids.contains(id) && !outside.has(&address.host)
            })?;
            return Some(node.finding(VOTERS, voter_not_given(*id, &address.host)));
        }
        // Bootstrap servers have no node ids, and a file does not list its machine's host names, so
        // only the counts can be compared.
        let servers = quorum.bootstrap_servers.iter();
        let servers = servers.filter(|server| !outside.has(&server.host));
        let servers: BTreeSet<_> = servers.map(Address::destination).collect();
        let problem = || more_servers_than_controllers(servers.len(), controller_ids.len());
        (servers.len() > controller_ids.len()).then(|| node.finding(BOOTSTRAP_SERVERS, problem()))
    })
}
