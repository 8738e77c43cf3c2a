//! Checks that each address in a broker's `advertised.listeners` leads back to that listener.

use krabka_format_config::properties::keys::ADVERTISED;
use krabka_format_config::properties::listeners::Listener;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::{is_ip_literal, is_loopback};

use super::member::Member;
use super::network::{HOST_MACHINE, HostTarget};
use super::reachability::{Reachability, host_not_given, listener_on_loopback};

declare_rules! {
    fn host_maybe_outside(key: &str, host: &str) {
        name: "deployment/host-maybe-outside",
        code: HostUnlikely,
        check: Note,
        message: "{key} has the host {host}, which is not a service name. That works only if it \
                  resolves to the machine that publishes the port.",
        advice: "Use the service's name, or declare the host with --outside-name.",
    }

    pub(crate) fn clients_may_fail(cause: &Diagnostic) {
        name: "deployment/clients-may-fail",
        code: NotChecked,
        check: Note,
        message: "not checked: whether clients reach the broker, since {cause}",
        advice: "Advertise a host and a port that the clients of this listener can reach.",
    }

    pub(crate) fn advertised_port_differs(name: &str, advertised: i32, bound: i32) {
        name: "deployment/advertised-port-differs",
        code: ListenerMismatch,
        check: Error,
        message: "the listener {name} advertises port {advertised} of its own container, but \
            listens on port {bound}.",
        help: "Use the same port in listeners and advertised.listeners.",
    }

    pub(crate) fn not_advertised(name: &str) {
        name: "deployment/not-advertised",
        code: ListenerMismatch,
        check: Error,
        message: "the listener {name} is not advertised, so its clients get no address for the \
                  broker.",
        help: "Add it to advertised.listeners.",
    }
}

/// The parties that connect to an advertised address. They determine the severity of a finding.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AddressUsers {
    /// The other brokers, which fetch from it (`ReplicaFetcherManager`).
    Followers,
    /// Another container, which bootstraps at this listener.
    Container,
    /// All clients, since the broker has no other listener.
    AllClients,
    /// Some clients, and the only broker itself, which sends its own transaction markers there.
    OwnBroker,
    /// Some clients, if there are any.
    SomeClients,
}

impl AddressUsers {
    pub(crate) fn for_listener(
        member: &Member,
        listener: &Listener,
        has_other_brokers: bool,
    ) -> Self {
        let config = member.config();
        if listener.name != config.inter_broker_listener {
            Self::SomeClients
        } else if has_other_brokers {
            Self::Followers
        } else if config.listeners.broker_endpoints().nth(1).is_none() {
            Self::AllClients
        } else {
            Self::OwnBroker
        }
    }

    /// Downgrades an error to a "not checked" note if nothing shows that the address is used.
    pub(crate) fn downgrade_if_unused(self, error: Diagnostic) -> Diagnostic {
        if self == Self::SomeClients {
            return clients_may_fail(&error);
        }
        error
    }
}

/// Returns the most severe finding about a broker's advertised addresses. `follower` is any other
/// broker of the cluster.
pub(super) fn check(
    reach: &Reachability<'_>,
    member: &Member,
    follower: Option<&Member>,
) -> Option<Diagnostic> {
    let listeners = &member.config().listeners;
    // Without `advertised.listeners`, the rules for `listeners` cover the hosts.
    listeners.advertised.as_ref()?;
    let problems = listeners.broker_endpoints().filter_map(|listener| {
        let mut users = AddressUsers::for_listener(member, listener, follower.is_some());
        let has_client = |port| reach.network.has_client(&member.placement, port);
        if users != AddressUsers::Followers
            && member.bound_port(&listener.name).is_some_and(has_client)
        {
            users = AddressUsers::Container;
        }
        let client = follower.filter(|_| users == AddressUsers::Followers);
        let port = u16::try_from(listener.port).ok();
        let target = client
            .unwrap_or(member)
            .resolve_host(&listener.host, port, reach.network);
        match target.machine() {
            Some(machine) if machine == &*member.placement.machine => match target {
                HostTarget::Direct(_) => check_port(reach, member, listener, users)
                    .or_else(|| check_loopback_bind(member, listener, users)),
                HostTarget::OtherNetwork(_) => {
                    reach.check_target(ADVERTISED, &listener.host, &target, member)
                }
                _ => None,
            },
            _ => check_foreign_host(reach, member, listener, &target, users),
        }
    });
    let most_severe = problems.min_by_key(|problem| !problem.is_fatal())?;
    Some(member.node.finding(ADVERTISED, most_severe))
}

/// Checks an advertised host that does not resolve to the broker's own container.
fn check_foreign_host(
    reach: &Reachability<'_>,
    member: &Member,
    listener: &Listener,
    target: &HostTarget,
    users: AddressUsers,
) -> Option<Diagnostic> {
    let host = listener.host.as_str();
    let other = target
        .machine()
        .and_then(|machine| reach.member_on(machine));
    // Another rule reports two nodes that advertise the same address.
    if other.is_some_and(|other| advertises(other, listener)) {
        return None;
    }
    let wrong_target = || reach.check_target(ADVERTISED, host, target, member);
    let not_given = || host_not_given(ADVERTISED, host);
    if users == AddressUsers::Followers {
        return wrong_target().or_else(|| reach.note_if_unverified(ADVERTISED, host, target));
    }
    match target {
        HostTarget::Undefined | HostTarget::ProbablyUndefined
            if matches!(users, AddressUsers::AllClients | AddressUsers::Container) =>
        {
            wrong_target()
        }
        HostTarget::ProbablyUndefined
            if users == AddressUsers::SomeClients && reach.network.publishes(listener.port) =>
        {
            Some(host_maybe_outside(ADVERTISED, host))
        }
        HostTarget::Undefined | HostTarget::ProbablyUndefined | HostTarget::NoSuchReplica => {
            Some(not_given())
        }
        // Clients may resolve a public name, or a name of the container's host.
        HostTarget::External => {
            let is_public = host.contains('.') || is_ip_literal(host);
            let is_on_host = &*member.placement.machine == HOST_MACHINE;
            (users != AddressUsers::SomeClients && !is_public && !is_on_host).then(not_given)
        }
        _ => Some(clients_may_fail(&wrong_target()?)),
    }
}

/// Checks that the advertised port is the bound port. After bootstrapping, a client connects to the
/// advertised one.
fn check_port(
    reach: &Reachability<'_>,
    member: &Member,
    listener: &Listener,
    users: AddressUsers,
) -> Option<Diagnostic> {
    let bound = member.bound_port(&listener.name)?;
    // For port 0, the system chooses a free one.
    if bound == listener.port || bound == 0 || listener.port == 0 {
        return None;
    }
    let differs = advertised_port_differs(&listener.name, listener.port, bound);
    // The host's `/etc/hosts` may map the same name to a published port.
    let has_containers = matches!(users, AddressUsers::Followers | AddressUsers::Container);
    if !has_containers && reach.network.publishes(listener.port) {
        return (users != AddressUsers::SomeClients).then(|| clients_may_fail(&differs));
    }
    // Another listener answers there, and may speak the same protocol.
    if member.broker_listens_on(listener.port) {
        return Some(clients_may_fail(&differs));
    }
    Some(users.downgrade_if_unused(differs))
}

/// Reports a listener that binds to loopback but advertises the container's name. `Reachability`
/// reports this for the inter-broker listener of a cluster with several brokers.
fn check_loopback_bind(
    member: &Member,
    listener: &Listener,
    users: AddressUsers,
) -> Option<Diagnostic> {
    let bound = member.bound_listener(&listener.name)?;
    (is_loopback(&bound.host) && users != AddressUsers::Followers)
        .then(|| users.downgrade_if_unused(listener_on_loopback(&bound.name, &bound.host)))
}

fn advertises(member: &Member, listener: &Listener) -> bool {
    let mut own = member.config().listeners.broker_endpoints();
    own.any(|own| own.host == listener.host && own.port == listener.port)
}
