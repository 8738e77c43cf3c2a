//! Whether the address that a broker advertises for a listener leads to that listener.

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::{is_address, is_loopback};

use super::member::Member;
use super::network::{HOST_MACHINE, HostTarget};
use super::reach::{Reach, host_not_given, listener_on_loopback};
use crate::properties::keys::ADVERTISED;
use crate::properties::listeners::Listener;
use crate::rule::declare_rules;

declare_rules! {
    fn host_maybe_outside(key: &str, host: &str) {
        name: "deployment/host-maybe-outside",
        code: HostUnlikely,
        severity: Note,
        message: "{key} has the host {host}, which is not a service name. That works only if it \
                  resolves to the machine that publishes the port.",
        advice: "Use the service's name, or declare the host with --outside-name.",
    }

    pub(crate) fn clients_may_fail(cause: &Problem) {
        name: "deployment/clients-may-fail",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether clients reach the broker, since {cause}",
        advice: "Advertise a host and a port that the clients of this listener can reach.",
    }

    pub(crate) fn advertised_port_differs(name: &str, advertised: i32, bound: i32) {
        name: "deployment/advertised-port-differs",
        code: ListenerMismatch,
        severity: Error,
        message: "the listener {name} advertises port {advertised} of its own container, but \
            listens on port {bound}.",
        help: "Use the same port in listeners and advertised.listeners.",
    }

    pub(crate) fn not_advertised(name: &str) {
        name: "deployment/not-advertised",
        code: ListenerMismatch,
        severity: Error,
        message: "the listener {name} is not advertised, so its clients get no address for the \
                  broker.",
        help: "Add it to advertised.listeners.",
    }
}

/// Who depends on an advertised address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AddressUsers {
    /// The other brokers, which fetch from it (`ReplicaFetcherManager`).
    Followers,
    /// Another container, which bootstraps at this listener.
    Container,
    /// All clients, since the broker has no other listener.
    AllClients,
    /// Some clients, and the sole broker itself for the markers of transactions.
    OwnBroker,
    /// Some clients, if there are any.
    SomeClients,
}

impl AddressUsers {
    pub(crate) fn of(member: &Member, listener: &Listener, has_other_brokers: bool) -> Self {
        let config = member.config();
        if listener.name != config.inter_broker_listener {
            Self::SomeClients
        } else if has_other_brokers {
            Self::Followers
        } else if config.listeners.of_broker().nth(1).is_none() {
            Self::AllClients
        } else {
            Self::OwnBroker
        }
    }

    /// Turns the fault of an address into a gap, if nothing shows that the address is used.
    pub(crate) fn weigh(self, fault: Problem) -> Problem {
        if self == Self::SomeClients {
            return clients_may_fail(&fault);
        }
        fault
    }
}

/// Returns the first finding about the addresses of a broker. `follower` is another broker.
pub(super) fn judge(
    reach: &Reach<'_>,
    member: &Member,
    follower: Option<&Member>,
) -> Option<ConfigFinding> {
    let listeners = &member.config().listeners;
    // Without this key, the rules about the bound hosts apply.
    listeners.advertised.as_ref()?;
    let problems = listeners.of_broker().filter_map(|listener| {
        let mut users = AddressUsers::of(member, listener, follower.is_some());
        let has_client = |port| reach.network.has_client(&member.placement, port);
        if users != AddressUsers::Followers
            && member.bound_port(&listener.name).is_some_and(has_client)
        {
            users = AddressUsers::Container;
        }
        let user = follower.filter(|_| users == AddressUsers::Followers);
        let port = u16::try_from(listener.port).ok();
        let found = (user.unwrap_or(member)).find(&listener.host, port, reach.network);
        match found.machine() {
            Some(machine) if machine == &*member.placement.machine => match found {
                HostTarget::Direct(_) => other_port(reach, member, listener, users)
                    .or_else(|| other_interface(member, listener, users)),
                HostTarget::OtherNetwork(_) => {
                    reach.misleads(ADVERTISED, &listener.host, &found, member)
                }
                _ => None,
            },
            _ => other_host(reach, member, listener, &found, users),
        }
    });
    let gravest = problems.min_by_key(|problem| problem.severity().is_note())?;
    Some(member.node.finding(ADVERTISED, gravest))
}

fn other_host(
    reach: &Reach<'_>,
    member: &Member,
    listener: &Listener,
    found: &HostTarget,
    users: AddressUsers,
) -> Option<Problem> {
    let host = listener.host.as_str();
    let other = found.machine().and_then(|machine| reach.on(machine));
    // Two nodes with one address have a finding of their own.
    if other.is_some_and(|other| advertises(other, listener)) {
        return None;
    }
    let misleads = || reach.misleads(ADVERTISED, host, found, member);
    let not_given = || host_not_given(ADVERTISED, host);
    if users == AddressUsers::Followers {
        return misleads().or_else(|| reach.unproven(ADVERTISED, host, found));
    }
    match found {
        HostTarget::Nothing | HostTarget::Unlikely
            if matches!(users, AddressUsers::AllClients | AddressUsers::Container) =>
        {
            misleads()
        }
        HostTarget::Unlikely
            if users == AddressUsers::SomeClients && reach.network.publishes(listener.port) =>
        {
            Some(host_maybe_outside(ADVERTISED, host))
        }
        HostTarget::Nothing | HostTarget::Unlikely | HostTarget::NoSuchReplica => Some(not_given()),
        // Clients may know a public name, or one of the machine.
        HostTarget::Outside => {
            let is_public = host.contains('.') || is_address(host);
            let is_on_host = &*member.placement.machine == HOST_MACHINE;
            (users != AddressUsers::SomeClients && !is_public && !is_on_host).then(not_given)
        }
        _ => Some(clients_may_fail(&misleads()?)),
    }
}

/// A client bootstraps at any port, and then connects to the advertised one.
fn other_port(
    reach: &Reach<'_>,
    member: &Member,
    listener: &Listener,
    users: AddressUsers,
) -> Option<Problem> {
    let bound = member.bound_port(&listener.name)?;
    // For port 0, the system chooses a free one.
    if bound == listener.port || bound == 0 || listener.port == 0 {
        return None;
    }
    let differs = advertised_port_differs(&listener.name, listener.port, bound);
    // The machine's `/etc/hosts` may lead the same name to a published port.
    let has_containers = matches!(users, AddressUsers::Followers | AddressUsers::Container);
    if !has_containers && reach.network.publishes(listener.port) {
        return (users != AddressUsers::SomeClients).then(|| clients_may_fail(&differs));
    }
    // Another listener answers there, and may speak the same protocol.
    if member.broker_listens_on(listener.port) {
        return Some(clients_may_fail(&differs));
    }
    Some(users.weigh(differs))
}

/// The name of a container does not lead to its loopback interface. `reach` judges that for followers.
fn other_interface(member: &Member, listener: &Listener, users: AddressUsers) -> Option<Problem> {
    let bound = member.bound(&listener.name)?;
    (is_loopback(&bound.host) && users != AddressUsers::Followers)
        .then(|| users.weigh(listener_on_loopback(&bound.name, &bound.host)))
}

fn advertises(member: &Member, listener: &Listener) -> bool {
    let mut own = member.config().listeners.of_broker();
    own.any(|own| own.host == listener.host && own.port == listener.port)
}
