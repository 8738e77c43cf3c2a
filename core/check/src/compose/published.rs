//! Whether the ports that a broker publishes lead the clients of the machine to its listeners.

use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::{is_loopback, is_own_machine};

use super::placement::{Networks, Published};
use crate::container::files::FileCache;
use crate::deployment::advertised::{clients_may_fail, not_advertised};
use crate::deployment::member::Member;
use crate::deployment::network::{HostTarget, Network as _};
use crate::properties::keys::ADVERTISED;
use crate::properties::listeners::Listener;
use crate::rule::declare_rules;

declare_rules! {
    fn published_elsewhere(name: &str, advertised: i32, target: i32, bound: i32) {
        name: "deployment/published-elsewhere",
        code: ListenerMismatch,
        severity: Error,
        message: "the listener {name} advertises host port {advertised}, which maps to container \
                  port {target}.",
        help: "Publish {advertised}:{bound}.",
        advice: "Map the advertised port of the host to this listener's port in the container.",
    }

    fn published_as_other(name: &str, advertised: i32, published: i32) {
        name: "deployment/published-as-other",
        code: ListenerMismatch,
        severity: Error,
        message: "the listener {name} advertises host port {advertised}, but is published on \
                  port {published}.",
        help: "Advertise the published port.",
    }

    fn not_published(name: &str, advertised: i32, bound: i32) {
        name: "deployment/not-published",
        code: ListenerMismatch,
        severity: Error,
        message: "the listener {name} advertises host port {advertised}, which is not published.",
        help: "Publish {advertised}:{bound}.",
        advice: "Add a ports entry that maps the advertised port to the listener's port.",
    }

    fn published_to_loopback(name: &str, host: &str) {
        name: "deployment/published-to-loopback",
        code: ListenerMismatch,
        severity: Error,
        message: "the listener {name} binds to {host}, which published ports cannot reach.",
        help: "Leave the host out of listeners.",
    }

    fn name_of_container(name: &str, host: &str) {
        name: "deployment/name-of-container",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the Docker host resolves {host}, which the published \
                  listener {name} advertises.",
        help: "Advertise localhost there, or declare the name with --outside-name.",
    }

    fn published_to_nothing(port: i32) {
        name: "deployment/published-to-nothing",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether clients reach the broker, since no listener uses port \
                  {port} or any other published port.",
        help: "Publish the port of a listener.",
    }
}

/// The name that Docker gives to the machine.
const MACHINE: &str = "host.docker.internal";

pub(super) fn judge(
    member: &Member,
    members: &[Member],
    networks: &Networks,
    files: &FileCache<'_>,
) -> Option<ConfigFinding> {
    let attached = networks.service(member.placement.number)?;
    let published = attached.published.as_deref()?;
    if !member.config().roles.is_broker || !networks.is_alone(&member.placement) {
        return None;
    }
    let listeners = member.config().listeners.of_broker();
    let findings = listeners.filter_map(|listener| {
        let problem = leads_astray(member, members, listener, published, networks)?;
        let found = member.node.finding(ADVERTISED, problem.clone());
        // If an overlay publishes the port, the line of the overlay is the one to correct.
        let of_overlay = published.iter().find(|port| {
            let is_involved = port.on_host == Some(listener.port)
                || Some(port.target) == member.bound_port(&listener.name);
            is_involved && files.position(&port.place) > files.position(found.place())
        });
        let Some(port) = of_overlay else {
            return Some(found);
        };
        let place = port.place.clone().in_service(member.node.service.as_ref());
        Some(ConfigFinding::new(&place, problem).against(found.place().clone()))
    });
    if let Some(gravest) = findings.min_by_key(|found| found.severity().is_note()) {
        return Some(gravest);
    }
    if let Some(problem) = serves_no_client_of_the_machine(member, published, networks) {
        return Some(member.node.finding(ADVERTISED, problem));
    }
    // Many a file publishes more ports than the node has, which does no harm.
    let is_open = |port: &Published| member.listens_on(port.target) || member.may_open(port.target);
    let first = published
        .first()
        .filter(|_| !published.iter().any(is_open))?;
    let place = first.place.clone().in_service(member.node.service.as_ref());
    let problem = published_to_nothing(first.target);
    Some(ConfigFinding::new(&place, problem))
}

/// Judges a broker whose only published listener is a further one, and so is meant for the machine.
fn serves_no_client_of_the_machine(
    member: &Member,
    published: &[Published],
    networks: &Networks,
) -> Option<Problem> {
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
    (is_inner(member, advertised, networks) && !is_for_containers)
        .then(|| name_of_container(&bound.name, &advertised.host))
}

/// Returns whether a listener advertises a name that only Docker gives.
fn is_inner(member: &Member, listener: &Listener, networks: &Networks) -> bool {
    let found = member.find(&listener.host, None, networks);
    matches!(found, HostTarget::Direct(_))
        && !listener.host.contains(['.', ':'])
        && !networks.outside().has(&listener.host)
}

/// A client bootstraps at any port, and then connects to the advertised one.
fn leads_astray(
    member: &Member,
    members: &[Member],
    listener: &Listener,
    published: &[Published],
    networks: &Networks,
) -> Option<Problem> {
    let Listener { name, host, port } = listener;
    let is_machine = is_own_machine(host) || host == MACHINE;
    let found = member.find(host, None, networks);
    let is_outside =
        !host.is_empty() && !matches!(found, HostTarget::Direct(_) | HostTarget::Several);
    let bound = member.bound(name).filter(|_| is_outside)?;
    let to_listener = published.iter().find(|other| other.target == bound.port);
    let advertised = published
        .iter()
        .filter(|other| other.on_host == Some(*port));
    let advertised: Vec<&Published> = advertised.collect();
    let (fault, is_certain) = match (advertised.first(), to_listener) {
        _ if advertised.iter().any(|other| other.target == bound.port) => {
            if !is_loopback(&bound.host) {
                return None;
            }
            (published_to_loopback(name, &bound.host), true)
        }
        (Some(other), _) => {
            // Another listener answers there, and may send the client to an address that works.
            let is_dead_end = |answering: &Listener| {
                is_inner(member, answering, networks) && !networks.publishes(answering.port)
            };
            (
                published_elsewhere(name, *port, other.target, bound.port),
                member.advertised_at(other.target).is_none_or(is_dead_end),
            )
        }
        // A router may forward the port of a public name.
        (None, _) if !is_machine => return None,
        (None, Some(other)) => match other.on_host {
            // Another service may be a proxy.
            Some(on_host) => (
                published_as_other(name, *port, on_host),
                !networks.publishes(*port) || is_of_a_node(*port, members, networks),
            ),
            None => (not_published(name, *port, bound.port), false),
        },
        (None, None) if networks.publishes(*port) || !may_be_needed(member, published) => {
            return None;
        }
        (None, None) => (not_published(name, *port, bound.port), false),
    };
    if is_certain && is_machine {
        return Some(fault);
    }
    Some(clients_may_fail(&fault))
}

fn is_of_a_node(port: i32, members: &[Member], networks: &Networks) -> bool {
    let services = (members.iter()).filter_map(|member| networks.service(member.placement.number));
    let mut published = services.flat_map(|service| service.published.iter().flatten());
    published.any(|other| other.on_host == Some(port))
}

/// A listener for the machine may be left over in a file whose clients are all containers, or
/// serve only the tools in the node's own container.
fn may_be_needed(member: &Member, published: &[Published]) -> bool {
    let listeners = || member.config().listeners.of_broker();
    let is_reached = |listener: &Listener| {
        let bound = member.bound_port(&listener.name);
        let leads_to_it =
            |port: &Published| port.on_host == Some(listener.port) && Some(port.target) == bound;
        is_own_machine(&listener.host) && published.iter().any(leads_to_it)
    };
    let is_for_machine = |port: &Published| !member.may_open(port.target);
    !listeners().any(is_reached)
        && (listeners().all(|listener| is_own_machine(&listener.host))
            || published.iter().any(is_for_machine))
}
