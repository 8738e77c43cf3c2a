//! Whether each host that a node names leads to the container that is meant.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::{is_loopback, is_own_machine};

use super::member::{FirstVoters, Member, NamedController};
use super::network::{HOST_MACHINE, HostTarget, Network};
use crate::cluster::missing::voter_not_given;
use crate::cluster::servers::{self, ServerPort};
use crate::properties::address::Address;
use crate::properties::keys::{BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use crate::properties::listeners::Listener;
use crate::rule::declare_rules;

declare_rules! {
    pub(crate) fn host_not_given(key: &str, host: &str) {
        name: "deployment/host-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: the host {host} in {key}, which these files do not define.",
        help: "Correct the host, or declare it with --outside-name.",
    }

    fn host_of_no_node(key: &str, host: &str) {
        name: "deployment/host-of-no-node",
        code: NotChecked,
        severity: Note,
        message: "not checked: the host {host} in {key}, whose container is not a node of this \
                  cluster.",
        help: "Correct the host, or declare a proxy with --outside-name.",
    }

    fn controller_not_given(host: &str) {
        name: "deployment/controller-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: the controllers, since these files define none.",
        help: "Pass their files too, or --outside-name {host}.",
    }

    fn voter_among_containers(key: &str, host: &str) {
        name: "deployment/voter-among-containers",
        code: NotChecked,
        severity: Note,
        message: "not checked: the host {host} in {key}, which stands for one voter, but \
                  resolves to several containers.",
        help: "Use a name that resolves only to that voter, such as POD.SERVICE.",
    }

    fn listener_host_not_given(name: &str, host: &str) {
        name: "deployment/listener-host-not-given",
        code: NotChecked,
        severity: Note,
        message: "not checked: whether the node can bind the listener {name}, since these files \
                  do not assign the host {host} to this container.",
        help: "Leave the host out of listeners.",
    }

    fn host_unknown(key: &str, host: &str, meant: &str) {
        name: "deployment/host-unknown",
        code: HostUnknown,
        severity: Error,
        message: "{key} has the host {host}, which is not a service name.",
        help: "Write {meant}.",
        advice: "Use the name of the node's service as the host.",
    }

    fn host_of_other(key: &str, host: &str, other: &str, meant: &str) {
        name: "deployment/host-of-other",
        code: HostUnknown,
        severity: Error,
        message: "{key} has the host {host} for {meant}, but that host resolves to {other}.",
        help: "Use a host that resolves to {meant}.",
    }

    fn listener_host_foreign(name: &str, host: &str) {
        name: "deployment/listener-host-foreign",
        code: HostUnknown,
        severity: Error,
        message: "the listener {name} has the host {host}, which is not a name of this \
                  container, so the node cannot bind to it.",
        help: "Leave the host out of listeners.",
    }

    pub(super) fn listener_on_loopback(name: &str, host: &str) {
        name: "deployment/listener-on-loopback",
        code: LocalhostAmongHosts,
        severity: Error,
        message: "the listener {name} has the host {host}, so nothing can connect to it by the \
            container's name.",
        help: "Leave the host out of listeners.",
    }

    fn no_common_network(key: &str, host: &str) {
        name: "deployment/no-common-network",
        code: NoCommonNetwork,
        severity: Error,
        message: "{key} has the host {host}, but the nodes share no network in which this name \
                  resolves.",
        help: "Attach the nodes to the same network.",
    }

    fn first_port_differs(listed: u16, name: &str, port: i32) {
        name: "deployment/first-port-differs",
        code: FormatDiffers,
        severity: StrictNote,
        message: "the init container records port {listed} for this voter, but its listener \
            {name} has port {port}.",
        help: "Use the same port in the format command and in listeners.",
    }

    fn all_first_ports_differ(first: &Problem) {
        name: "deployment/all-first-ports-differ",
        code: ListenerMismatch,
        severity: Error,
        message: "the voters cannot reach each other: {first}",
        advice: "Use the port of each controller's listener in --initial-controllers.",
    }
}

/// A rule about a broker, which also gets another broker of its cluster.
pub(super) type BrokerRule = fn(&Reach<'_>, &Member, Option<&Member>) -> Option<ConfigFinding>;

/// The nodes of one cluster.
pub(super) struct Reach<'a> {
    members: &'a [Member],
    pub(super) network: &'a dyn Network,
    /// True if a container without a result may be a node. It has a finding of its own.
    has_unknown_nodes: bool,
    by_machine: BTreeMap<&'a str, &'a Member>,
    /// The ports of the controller listeners on each machine.
    controller_ports: BTreeMap<&'a str, Vec<i32>>,
    /// The controller with each id, or `None` if several have it.
    controllers: BTreeMap<i32, Option<&'a Member>>,
}

impl<'a> Reach<'a> {
    pub(super) fn new(
        members: &'a [Member],
        network: &'a dyn Network,
        has_unknown_nodes: bool,
    ) -> Self {
        let (mut by_machine, mut controllers) = (BTreeMap::new(), BTreeMap::new());
        let mut controller_ports = BTreeMap::<_, Vec<i32>>::new();
        for member in members {
            by_machine.insert(&*member.placement.machine, member);
            if member.config().roles.is_controller {
                let ports = member.config().listeners.bound.iter().map(|own| own.port);
                let ports = ports.filter(|port| member.controller_listens_on(*port));
                let on_machine = controller_ports.entry(&*member.placement.machine);
                on_machine.or_default().extend(ports);
                let with_id = controllers.entry(member.config().node_id.get());
                with_id
                    .and_modify(|other| *other = None)
                    .or_insert(Some(member));
            }
        }
        Self {
            members,
            network,
            has_unknown_nodes,
            by_machine,
            controller_ports,
            controllers,
        }
    }

    /// `is_whole` is true if a voter that is no member is a fault, which another rule finds.
    pub(super) fn findings(&self, is_whole: bool, advertised: BrokerRule) -> Vec<ConfigFinding> {
        let is_broker = |member: &&Member| member.config().roles.is_broker;
        let brokers: Vec<&Member> = self.members.iter().filter(is_broker).take(2).collect();
        let mut found = self.first_ports();
        for member in self.members {
            // One is enough: the addresses of a list are alike.
            let named = member.controllers();
            let named = named.filter_map(|named| self.controller(member, named, is_whole));
            let named = named.min_by_key(|found| found.severity().is_note());
            let of_controllers = match self.bootstrap_servers(member) {
                Some(fault) if !fault.severity().is_note() => Some(fault),
                gap => named.or(gap),
            };
            let earlier = of_controllers.as_ref().map(ConfigFinding::code);
            found.extend(of_controllers);
            found.extend(servers::judge_ports(&member.node, &|server| {
                self.server_port(member, server)
            }));
            let mut bound = member.config().listeners.bound.iter();
            found.extend(bound.find_map(|listener| self.bound(member, listener)));
            let on_loopback = self.bound_to_loopback(member, &brokers);
            found.extend(on_loopback.or_else(|| self.misses_own_controller(member)));
            if member.config().roles.is_broker {
                let mut others = brokers.iter().copied();
                let follower = others.find(|other| !core::ptr::eq(*other, member));
                // A wrong name is often wrong for the controllers too.
                let is_new =
                    |code: Code| earlier.is_none_or(|other| other != code && !code.is_note());
                let advertised = advertised(self, member, follower);
                found.extend(advertised.filter(|found| is_new(found.code())));
            }
        }
        found
    }

    /// Returns the node on a machine.
    pub(super) fn on(&self, machine: &str) -> Option<&'a Member> {
        self.by_machine.get(machine).copied()
    }

    /// Returns what is wrong with a host that should lead to `meant`.
    pub(super) fn misleads(
        &self,
        key: &str,
        host: &str,
        found: &HostTarget,
        meant: &Member,
    ) -> Option<Problem> {
        match found {
            HostTarget::Nothing => Some(host_unknown(key, host, meant.node.name())),
            HostTarget::Unlikely => Some(self.network.unlikely(&meant.placement, key, host)),
            HostTarget::OtherNetwork(_) => Some(no_common_network(key, host)),
            HostTarget::Direct(machine) | HostTarget::Forwarded(machine) => {
                // Another container than a node may be a proxy.
                let (name, other) = (meant.node.name(), self.on(machine)?.node.name());
                (*machine != meant.placement.machine).then(|| host_of_other(key, host, other, name))
            }
            HostTarget::Several
            | HostTarget::NoSuchReplica
            | HostTarget::Outside
            | HostTarget::Elsewhere => None,
        }
    }

    /// Returns the gap of a host that should lead to a node, if the files do not show that it does.
    pub(super) fn unproven(&self, key: &str, host: &str, found: &HostTarget) -> Option<Problem> {
        match found {
            HostTarget::Direct(machine) | HostTarget::Forwarded(machine) => {
                let is_explained = self.on(machine).is_some()
                    || self.has_unknown_nodes
                    || self.network.outside().has(host);
                (!is_explained).then(|| host_of_no_node(key, host))
            }
            HostTarget::Several | HostTarget::Elsewhere => None,
            _ => Some(host_not_given(key, host)),
        }
    }

    /// Each node connects to a voter at the address in its own list (`KafkaNetworkChannel`). So does
    /// the broker of a sole voter.
    fn controller(
        &self,
        member: &Member,
        named: NamedController<'_>,
        is_whole: bool,
    ) -> Option<ConfigFinding> {
        let NamedController { id, address, key } = named;
        let (host, found) = (address.host.as_str(), member.reach(address, self.network));
        let may_lack_nodes = !self.has_unknown_nodes && !self.network.outside().has(host);
        let problem = match id.map(|id| (id, self.controllers.get(&id))) {
            Some((_, Some(Some(_)))) if found == HostTarget::Several => {
                voter_among_containers(key, host)
            }
            Some((_, Some(Some(voter)))) => (self.misleads(key, host, &found, voter))
                .or_else(|| self.unproven(key, host, &found))?,
            Some((id, None)) if may_lack_nodes && !(is_whole && is_counted(key, &found)) => {
                voter_not_given(id, host)
            }
            Some(_) => return None,
            // The list of voters wins.
            None if member.config().quorum.is_static() => return None,
            None if self.controllers.is_empty() && may_lack_nodes => controller_not_given(host),
            None => self.unproven(key, host, &found)?,
        };
        Some(ConfigFinding::new(&member.place(key), problem))
    }

    fn server_port(&self, member: &Member, server: &Address) -> ServerPort {
        let node = match member.reach(server, self.network) {
            HostTarget::Direct(machine) => self.on(&machine),
            _ if is_own_machine(&server.host) => Some(member),
            _ => None,
        };
        let port = i32::from(server.port);
        let Some(machine) = node.map(|node| &node.placement.machine) else {
            return ServerPort::MayBeOpen;
        };
        match self.controller_ports.get(&**machine) {
            Some(ports) if ports.contains(&port) => ServerPort::MayBeOpen,
            // `localhost` among containers has a finding of its own.
            None if is_own_machine(&server.host) => ServerPort::MayBeOpen,
            _ if self.has_unknown_nodes || &**machine == HOST_MACHINE => ServerPort::OfNoController,
            _ => ServerPort::Closed,
        }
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
                return ConfigFinding::new(&first.place, all_first_ports_differ(problem));
            }
            ConfigFinding::new(&first.place, problem.clone())
        };
        wrong.iter().map(finding).collect()
    }

    fn first_port(&self, member: &Member, first: &FirstVoters) -> Option<Problem> {
        let config = member.config();
        let listed = first.voters.get(&config.node_id.get())?.port;
        let name = config.listeners.of_quorum()?;
        let port = member.bound_port(&name)?;
        (port != i32::from(listed) && self.is_reached_directly(member))
            .then(|| first_port_differs(listed, &name, port))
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
            if matches!(found, HostTarget::Direct(_) | HostTarget::Forwarded(_)) {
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
            HostTarget::Direct(machine) if machine == member.placement.machine => return None,
            HostTarget::Direct(_) | HostTarget::OtherNetwork(_) | HostTarget::Nothing => {
                listener_host_foreign(name, host)
            }
            HostTarget::Unlikely | HostTarget::NoSuchReplica => {
                self.network.unlikely(&member.placement, LISTENERS, host)
            }
            // A container in the network of the host has the names of the machine.
            HostTarget::Outside if &*member.placement.machine != HOST_MACHINE => {
                listener_host_not_given(name, host)
            }
            HostTarget::Forwarded(_)
            | HostTarget::Several
            | HostTarget::Outside
            | HostTarget::Elsewhere => {
                return None;
            }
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
        let problem = listener_on_loopback(&listener.name, &listener.host);
        Some(member.node.finding(LISTENERS, problem))
    }

    /// The broker of a sole voter connects to the voter's host too, whose name has no loopback address.
    fn misses_own_controller(&self, member: &Member) -> Option<ConfigFinding> {
        let config = member.config();
        let own = config.quorum.voters.get(&config.node_id.get())?;
        let listener = member.bound(&config.listeners.of_quorum()?)?;
        let is_by_name =
            member.reach(own, self.network) == HostTarget::Direct(member.placement.machine.clone());
        let is_sole = self.by_machine.len() == 1 && config.roles.is_broker;
        let problem = || listener_on_loopback(&listener.name, &listener.host);
        (is_sole && is_by_name && is_loopback(&listener.host))
            .then(|| member.node.finding(LISTENERS, problem()))
    }

    /// Returns whether the other nodes connect to a port of this voter itself, not to a forwarded one.
    pub(super) fn is_reached_directly(&self, voter: &Member) -> bool {
        let id = Some(voter.config().node_id.get());
        let mut own = voter.controllers().filter(|named| named.id == id);
        own.all(|NamedController { address, .. }| {
            let found = voter.reach(address, self.network);
            is_own_machine(&address.host)
                || found == HostTarget::Direct(voter.placement.machine.clone())
        })
    }
}

/// Returns whether another rule finds that a whole cluster lacks this voter: that about the static
/// voters, or that about the flags of a format.
fn is_counted(key: &str, found: &HostTarget) -> bool {
    key == VOTERS || *found == HostTarget::NoSuchReplica
}
