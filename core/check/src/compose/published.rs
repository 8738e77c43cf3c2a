//! Checks that clients on the Docker host can reach a broker through its published ports.

use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::keys::ADVERTISED;
use krabka_format_config::properties::listeners::Listener;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::{is_loopback, is_own_machine};

use super::networks::{Networks, PublishedPort};
use crate::container::files::FileCache;
use crate::deployment::advertised::{clients_may_fail, not_advertised};
use crate::deployment::member::Member;
use crate::deployment::network::{HostTarget, Network as _};

declare_rules! {
    fn published_elsewhere(name: &str, advertised: i32, target: i32, bound: i32) {
        name: "deployment/published-elsewhere",
        code: ListenerMismatch,
        check: Error,
        message: "the listener {name} advertises host port {advertised}, which maps to container \
                  port {target}.",
        help: "Publish {advertised}:{bound}.",
        advice: "Map the advertised port of the host to this listener's port in the container.",
    }

    fn published_as_other(name: &str, advertised: i32, published: i32) {
        name: "deployment/published-as-other",
        code: ListenerMismatch,
        check: Error,
        message: "the listener {name} advertises host port {advertised}, but is published on \
                  port {published}.",
        help: "Advertise the published port.",
    }

    fn not_published(name: &str, advertised: i32, bound: i32) {
        name: "deployment/not-published",
        code: ListenerMismatch,
        check: Error,
        message: "the listener {name} advertises host port {advertised}, which is not published.",
        help: "Publish {advertised}:{bound}.",
        advice: "Add a ports entry that maps the advertised port to the listener's port.",
    }

    fn published_to_loopback(name: &str, host: &str) {
        name: "deployment/published-to-loopback",
        code: ListenerMismatch,
        check: Error,
        message: "the listener {name} binds to {host}, which published ports cannot reach.",
        help: "Leave the host out of listeners.",
    }

    fn name_of_container(name: &str, host: &str) {
        name: "deployment/name-of-container",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the Docker host resolves {host}, which the published \
                  listener {name} advertises.",
        help: "Advertise localhost there, or declare the name with --outside-name.",
    }

    fn published_to_nothing(port: i32) {
        name: "deployment/published-to-nothing",
        code: NotChecked,
        check: Note,
        message: "not checked: whether clients reach the broker, since no listener uses port \
                  {port} or any other published port.",
        help: "Publish the port of a listener.",
    }
}

/// The name of the Docker host inside a container.
pub(super) const DOCKER_HOST_NAME: &str = "host.docker.internal";

/// Returns the most severe finding about the published ports of a broker.
pub(super) fn check(
    member: &Member,
    members: &[Member],
    networks: &Networks,
    files: &FileCache<'_>,
) -> Option<Diagnostic> {
    let service = networks.service(member.placement.index)?;
    let published = service.published.as_deref()?;
    if !member.config().roles.is_broker || !networks.is_alone(&member.placement) {
        return None;
    }
    let listeners = member.config().listeners.broker_endpoints();
    let findings = listeners.filter_map(|listener| {
        let problem = check_port_mapping(member, members, listener, published, networks)?;
        let finding = member.node.finding(ADVERTISED, problem.clone());
        // If an overlay publishes the port, the line of the overlay is the one to correct.
        let overlay_port = published.iter().find(|port| {
            let is_involved = port.host_port == Some(listener.port)
                || Some(port.target) == member.bound_port(&listener.name);
            is_involved && files.position(&port.place) > files.position(finding.place())
        });
        let Some(port) = overlay_port else {
            return Some(finding);
        };
        let place = port.place.clone().in_service(member.node.service.as_ref());
        Some(problem.at(&place).contradicted_by(finding.place().clone()))
    });
    if let Some(most_severe) = findings.min_by_key(|finding| !finding.is_fatal()) {
        return Some(most_severe);
    }
    if let Some(problem) = check_only_published_listener(member, published, networks) {
        return Some(member.node.finding(ADVERTISED, problem));
    }
    // Surplus published ports are common and harmless, so report only if none is open.
    let is_open = |port: &PublishedPort| {
        member.listens_on(port.target) || member.may_use_auxiliary_port(port.target)
    };
    let first = published
        .first()
        .filter(|_| !published.iter().any(is_open))?;
    let place = first.place.clone().in_service(member.node.service.as_ref());
    let problem = published_to_nothing(first.target);
    Some(problem.at(&place))
}

/// Checks a broker that publishes exactly one listener, other than the inter-broker listener. That
/// listener must be meant for clients on the host.
fn check_only_published_listener(
    member: &Member,
    published: &[PublishedPort],
    networks: &Networks,
) -> Option<Diagnostic> {
    let config = member.config();
    let is_published = |listener: &&Listener| {
        member.broker_listens_on(listener.port)
            && published.iter().any(|port| port.target == listener.port)
    };
    let mut listeners = config.listeners.bound.iter().filter(is_published);
    let bound = listeners.next()?;
    if listeners.next().is_some() || bound.name == config.inter_broker_listener {
        return None;
    }
    let Some(advertised) = member.advertised_at(bound.port) else {
        return Some(not_advertised(&bound.name));
    };
    let is_for_containers = networks.has_client(&member.placement, bound.port);
    (advertises_internal_name(member, advertised, networks) && !is_for_containers)
        .then(|| name_of_container(&bound.name, &advertised.host))
}

/// Returns whether a listener advertises a name that only Docker's DNS resolves.
fn advertises_internal_name(member: &Member, listener: &Listener, networks: &Networks) -> bool {
    let target = member.resolve_host(&listener.host, None, networks);
    matches!(target, HostTarget::Direct(_))
        && !listener.host.contains(['.', ':'])
        && !networks.outside().has(&listener.host)
}

/// Checks that the host port which a listener advertises is mapped to that listener. After
/// bootstrapping, a client connects to the advertised port.
fn check_port_mapping(
    member: &Member,
    members: &[Member],
    listener: &Listener,
    published: &[PublishedPort],
    networks: &Networks,
) -> Option<Diagnostic> {
    let Listener { name, host, port } = listener;
    let is_docker_host = is_own_machine(host) || host == DOCKER_HOST_NAME;
    let target = member.resolve_host(host, None, networks);
    let is_outside =
        !host.is_empty() && !matches!(target, HostTarget::Direct(_) | HostTarget::Several);
    let bound = member.bound_listener(name).filter(|_| is_outside)?;
    let to_listener = published
        .iter()
        .find(|mapping| mapping.target == bound.port);
    let advertised = published
        .iter()
        .filter(|mapping| mapping.host_port == Some(*port));
    let advertised: Vec<&PublishedPort> = advertised.collect();
    let (error, is_certain) = match (advertised.first(), to_listener) {
        _ if advertised
            .iter()
            .any(|mapping| mapping.target == bound.port) =>
        {
            if !is_loopback(&bound.host) {
                return None;
            }
            (published_to_loopback(name, &bound.host), true)
        }
        (Some(mapping), _) => {
            // Another listener answers there, and may send the client to an address that works.
            let is_dead_end = |answering: &Listener| {
                advertises_internal_name(member, answering, networks)
                    && !networks.publishes(answering.port)
            };
            (
                published_elsewhere(name, *port, mapping.target, bound.port),
                member.advertised_at(mapping.target).is_none_or(is_dead_end),
            )
        }
        // A router may forward the port of a public name.
        (None, _) if !is_docker_host => return None,
        (None, Some(mapping)) => match mapping.host_port {
            // Another service may be a proxy.
            Some(host_port) => (
                published_as_other(name, *port, host_port),
                !networks.publishes(*port) || is_published_by_node(*port, members, networks),
            ),
            None => (not_published(name, *port, bound.port), false),
        },
        (None, None) if networks.publishes(*port) || !may_be_needed(member, published) => {
            return None;
        }
        (None, None) => (not_published(name, *port, bound.port), false),
    };
    if is_certain && is_docker_host {
        return Some(error);
    }
    Some(clients_may_fail(&error))
}

pub(super) fn is_published_by_node(port: i32, members: &[Member], networks: &Networks) -> bool {
    let services = members
        .iter()
        .filter_map(|member| networks.service(member.placement.index));
    let mut published = services.flat_map(|service| service.published.iter().flatten());
    published.any(|mapping| mapping.host_port == Some(port))
}

/// Returns whether an unpublished listener may be needed by clients on the host. It may instead be
/// a leftover, or serve only the tools in the node's own container.
fn may_be_needed(member: &Member, published: &[PublishedPort]) -> bool {
    let listeners = || member.config().listeners.broker_endpoints();
    let is_reached = |listener: &Listener| {
        let bound = member.bound_port(&listener.name);
        let maps_to_listener = |port: &PublishedPort| {
            port.host_port == Some(listener.port) && Some(port.target) == bound
        };
        is_own_machine(&listener.host) && published.iter().any(maps_to_listener)
    };
    let is_for_host_clients = |port: &PublishedPort| !member.may_use_auxiliary_port(port.target);
    !listeners().any(is_reached)
        && (listeners().all(|listener| is_own_machine(&listener.host))
            || published.iter().any(is_for_host_clients))
}
