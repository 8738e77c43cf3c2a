//! Checks that a voter whose address leads to the Docker host publishes its controller listener.

use krabka_format_config::properties::address::is_unknown_host;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::is_own_machine;

use super::networks::{Networks, PublishedPort};
use super::published::{DOCKER_HOST_NAME, is_published_by_node};
use crate::deployment::member::Member;
use crate::deployment::network::{HOST_MACHINE, HostTarget, Network as _};

declare_rules! {
    fn voter_not_published(key: &str, host: &str, port: i32, bound: i32) {
        name: "deployment/voter-not-published",
        code: ListenerMismatch,
        check: Error,
        message: "{key} has {host}:{port} for this voter, but the container does not publish its \
                  controller listener there, so no node reaches it.",
        help: "Publish {port}:{bound}.",
        advice: "Add a ports entry that maps the voter's port to its controller listener.",
    }
}

/// Reports a voter that the other nodes can reach only through a port that it does not publish.
pub(super) fn check(
    member: &Member,
    members: &[Member],
    networks: &Networks,
) -> Option<Diagnostic> {
    let config = member.config();
    let service = networks.service(member.placement.index)?;
    let published = service.published.as_deref()?;
    let voters = || member.controllers().filter(|it| it.id.is_some());
    let own = voters().find(|it| it.id == Some(config.node_id.get()))?;
    let (host, port) = (own.address.host.as_str(), i32::from(own.address.port));
    let bound = member.bound_port(&config.listeners.quorum_listener_name()?)?;
    let target = member.resolve(own.address, networks);
    let is_behind_ports = matches!(target, HostTarget::External | HostTarget::Exempt)
        && member.knows_endpoints
        && !is_own_machine(host)
        && !is_unknown_host(host)
        && &*service.machine != HOST_MACHINE
        && networks.is_alone(&member.placement);
    // A service that is no node may be a proxy.
    let may_have_proxy = networks.publishes(port) && !is_published_by_node(port, members, networks);
    if !config.roles.is_controller || !is_behind_ports || may_have_proxy {
        return None;
    }
    let to_controller = |mapping: &&PublishedPort| member.controller_listens_on(mapping.target);
    let mut mappings = published.iter().filter(to_controller);
    let is_unreachable = if host == DOCKER_HOST_NAME {
        !mappings.any(|mapping| mapping.host_port == Some(port))
    } else {
        // Any other name may be the container's own, unless several voters share it, or the other
        // voters run elsewhere. A router may forward its port to any published one.
        let others = || voters().filter(|it| it.id != own.id);
        let controllers = members.iter().filter(|it| it.config().roles.is_controller);
        let is_name_of_host = others().any(|it| it.address.host == host)
            || others().next().is_some() && controllers.count() == 1;
        is_name_of_host && !networks.may_reach_containers_directly && mappings.next().is_none()
    };
    is_unreachable
        .then(|| voter_not_published(own.key, host, port, bound).at(&member.place(own.key)))
}
