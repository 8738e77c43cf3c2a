//! Whether each host that a node names leads to the container that is meant.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::member::{FirstVoters, Member, NamedController};
use super::network::{Found, Network};
use crate::config::keys::{ADVERTISED, BOOTSTRAP_SERVERS, LISTENERS};
use crate::config::listeners::Listener;
use crate::problems::Problem;
use crate::problems::configuration::deployment as problem;
use crate::rules::configuration::ConfigFinding;
use crate::voters::reach::is_own_machine;

/// The nodes of one cluster.
pub(super) struct Reach<'a> {
    members: &'a [Member],
    network: &'a dyn Network,
    by_machine: BTreeMap<&'a str, &'a Member>,
    /// The controller with each id, or `None` if several have it.
    controllers: BTreeMap<i32, Option<&'a Member>>,
}

impl<'a> Reach<'a> {
    pub(super) fn new(members: &'a [Member], network: &'a dyn Network) -> Self {
        let (mut by_machine, mut controllers) = (BTreeMap::new(), BTreeMap::new());
        for member in members {
            by_machine.insert(&*member.placement.machine, member);
            if member.config().roles.is_controller {
                let with_id = controllers.entry(member.config().node_id.get());
                with_id
                    .and_modify(|other| *other = None)
                    .or_insert(Some(member));
            }
        }
        Self {
            members,
            network,
            by_machine,
            controllers,
        }
    }

    pub(super) fn findings(&self) -> Vec<ConfigFinding> {
        let is_broker = |member: &&Member| member.config().roles.is_broker;
        let brokers: Vec<&Member> = self.members.iter().filter(is_broker).take(2).collect();
        let mut found = self.first_ports();
        for member in self.members {
            // One is enough: the addresses of a list are alike.
            found.extend(member.controllers().find_map(|it| self.voter(member, it)));
            found.extend(self.bootstrap_servers(member));
            let mut bound = member.config().listeners.bound.iter();
            found.extend(bound.find_map(|listener| self.bound(member, listener)));
            found.extend(self.bound_to_loopback(member, &brokers));
            let mut others = brokers.iter();
            if let Some(other) = others.find(|other| !core::ptr::eq(**other, member)) {
                found.extend(self.advertised(member, other));
            }
        }
        found
    }

    /// Returns what is wrong with a host that should lead to `meant`.
    fn misleads(&self, key: &str, host: &str, found: &Found, meant: &Member) -> Option<Problem> {
        match found {
            Found::Nothing => Some(problem::host_unknown(key, host, meant.node.name())),
            Found::Unlikely => Some(self.network.unlikely(&meant.placement, key, host)),
            Found::OtherNetwork(_) => Some(problem::no_common_network(key, host)),
            Found::Direct(machine) | Found::Forwarded(machine) => {
                // Another container than a node may be a proxy.
                let other = self.by_machine.get(&**machine)?;
                let (name, other) = (meant.node.name(), other.node.name());
                (*machine != meant.placement.machine)
                    .then(|| problem::host_of_other(key, host, other, name))
            }
            Found::Several | Found::NoSuchReplica | Found::Outside => None,
        }
    }

    /// Each node connects to a voter at the address in its own list (`KafkaNetworkChannel`). So does
    /// the broker of a sole voter.
    fn voter(&self, member: &Member, named: NamedController<'_>) -> Option<ConfigFinding> {
        let NamedController { id, address, key } = named;
        let voter = (*self.controllers.get(&id?)?)?;
        let found = member.reach(address, self.network);
        let problem = self.misleads(key, &address.host, &found, voter)?;
        Some(ConfigFinding::new(&member.place(key), problem))
    }

    /// A candidate asks a voter at the port with which it was formatted. A voter with a wrong one can
    /// still win the first election, and the leader then records the right port.
    fn first_ports(&self) -> Vec<ConfigFinding> {
        let wrong = self.members.iter().filter_map(|member| {
            let first = member.first_voters.as_ref()?;
            Some((first, self.first_port(member, first)?))
        });
        let wrong: Vec<(&FirstVoters, Problem)> = wrong.collect();
        let finding = |(first, problem): &(&FirstVoters, Problem)| {
            if wrong.len() > 1 && wrong.len() >= first.voters.len() {
                return ConfigFinding::new(&first.place, problem::all_first_ports_differ(problem));
            }
            ConfigFinding::new(&first.place, problem.clone())
        };
        wrong.iter().map(finding).collect()
    }

    fn first_port(&self, member: &Member, first: &FirstVoters) -> Option<Problem> {
        let config = member.config();
        let listed = first.voters.get(&config.node_id.get())?.port;
        let name = config.listeners.of_quorum()?;
        let mut bound = config.listeners.bound.iter();
        let port = bound.find(|listener| listener.name == name)?.port;
        (port != i32::from(listed) && self.is_reached_directly(member))
            .then(|| problem::first_port_differs(listed, &name, port))
    }

    /// A broker finds a dynamic quorum only through a bootstrap server (`RequestManager`).
    fn bootstrap_servers(&self, member: &Member) -> Option<ConfigFinding> {
        let config = member.config();
        if config.roles.is_controller || config.quorum.is_static() {
            return None;
        }
        let controller = self.controllers.values().flatten().next()?;
        let mut problems = config.quorum.bootstrap_servers.iter().map(|server| {
            let found = member.reach(server, self.network);
            if matches!(found, Found::Direct(_) | Found::Forwarded(_)) {
                return None;
            }
            self.misleads(BOOTSTRAP_SERVERS, &server.host, &found, controller)
        });
        let first = problems.next()??;
        let place = member.place(BOOTSTRAP_SERVERS);
        (problems.all(|problem| problem.is_some())).then(|| ConfigFinding::new(&place, first))
    }

    /// A node stops if it cannot resolve the host of a listener, or if the address is not its own
    /// (`Acceptor.openServerSocket`).
    fn bound(&self, member: &Member, listener: &Listener) -> Option<ConfigFinding> {
        let Listener { name, host, .. } = listener;
        let problem = match member.find(host, None, self.network) {
            Found::Direct(machine) if machine == member.placement.machine => return None,
            Found::Direct(_) | Found::OtherNetwork(_) | Found::Nothing => {
                problem::listener_host_foreign(name, host)
            }
            Found::Unlikely | Found::NoSuchReplica => {
                self.network.unlikely(&member.placement, LISTENERS, host)
            }
            Found::Forwarded(_) | Found::Several | Found::Outside => return None,
        };
        Some(member.node.finding(LISTENERS, problem))
    }

    /// No other container reaches a listener on the loopback interface.
    fn bound_to_loopback(&self, member: &Member, brokers: &[&Member]) -> Option<ConfigFinding> {
        let (config, machine) = (member.config(), &member.placement.machine);
        let is_elsewhere = |other: &&Member| other.placement.machine != *machine;
        let of_quorum = config.listeners.of_quorum();
        let is_needed = |listener: &&Listener| {
            if config.roles.is_controller && of_quorum.as_ref() == Some(&listener.name) {
                return self.by_machine.len() > 1 && self.is_reached_directly(member);
            }
            listener.name == config.inter_broker_listener && brokers.iter().any(is_elsewhere)
        };
        let mut bound = config.listeners.bound.iter();
        let listener = bound.find(|it| is_loopback(&it.host) && is_needed(it))?;
        // A list with `localhost` in it has a finding of its own.
        let mut controllers = member
            .controllers()
            .map(|named| named.address.host.as_str());
        let advertised = config
            .listeners
            .advertised
            .as_ref()
            .unwrap_or(&config.listeners.bound);
        let mut advertised = advertised.iter().filter(|it| it.name == listener.name);
        if controllers.any(is_own_machine) || advertised.any(|it| is_own_machine(&it.host)) {
            return None;
        }
        let problem = problem::listener_on_loopback(&listener.name, &listener.host);
        Some(member.node.finding(LISTENERS, problem))
    }

    /// A follower fetches from the address that the leader advertises (`ReplicaFetcherManager`).
    fn advertised(&self, member: &Member, follower: &Member) -> Option<ConfigFinding> {
        let config = member.config();
        let mut listeners = config.listeners.advertised.iter().flatten();
        let listener = listeners.find(|listener| listener.name == config.inter_broker_listener)?;
        if !config.roles.is_broker {
            return None;
        }
        let port = u16::try_from(listener.port).ok();
        let found = follower.find(&listener.host, port, self.network);
        let other = found.machine().and_then(|it| self.by_machine.get(it));
        // Two nodes with one address have a finding of their own.
        if matches!(found, Found::Direct(_) | Found::Forwarded(_))
            && other.is_some_and(|other| advertises(other, listener))
        {
            return None;
        }
        let problem = self.misleads(ADVERTISED, &listener.host, &found, member)?;
        Some(member.node.finding(ADVERTISED, problem))
    }

    /// Returns whether the other nodes connect to a port of this voter itself, not to a forwarded one.
    pub(super) fn is_reached_directly(&self, voter: &Member) -> bool {
        let id = Some(voter.config().node_id.get());
        let mut own = voter.controllers().filter(|named| named.id == id);
        own.all(|NamedController { address, .. }| {
            let found = voter.reach(address, self.network);
            is_own_machine(&address.host) || found == Found::Direct(voter.placement.machine.clone())
        })
    }
}

fn is_loopback(host: &str) -> bool {
    is_own_machine(host) && !matches!(host, "0.0.0.0" | "::")
}

fn advertises(member: &Member, listener: &Listener) -> bool {
    let mut own = member.config().listeners.of_broker();
    own.any(|own| own.host == listener.host && own.port == listener.port)
}
