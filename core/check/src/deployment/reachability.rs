//! Checks that the hosts in a node's configuration resolve to the intended containers.
//!
//! This covers the voters, the bootstrap servers and the bind addresses in `listeners`. A *machine*
//! is a network namespace: a container, a pod, or the host.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::keys::{BOOTSTRAP_SERVERS, LISTENERS, VOTERS};
use krabka_format_config::properties::listeners::Listener;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::{is_loopback, is_own_machine};

use super::member::{ControllerAddress, InitialVoters, Member};
use super::network::{HOST_MACHINE, HostTarget, Network};
use crate::cluster::missing_controllers::voter_not_given;
use crate::cluster::servers::{self, ServerPort};

declare_rules! {
    pub(crate) fn host_not_given(key: &str, host: &str) {
        name: "deployment/host-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: the host {host} in {key}, which these files do not define.",
        help: "Correct the host, or declare it with --outside-name.",
    }

    fn host_of_no_node(key: &str, host: &str) {
        name: "deployment/host-of-no-node",
        code: NotChecked,
        check: Note,
        message: "not checked: the host {host} in {key}, whose container is not a node of this \
                  cluster.",
        help: "Correct the host, or declare a proxy with --outside-name.",
    }

    fn controller_not_given(host: &str) {
        name: "deployment/controller-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: the controllers, since these files define none.",
        help: "Pass their files too, or --outside-name {host}.",
    }

    fn voter_among_containers(key: &str, host: &str) {
        name: "deployment/voter-among-containers",
        code: NotChecked,
        check: Note,
        message: "not checked: the host {host} in {key}, which stands for one voter, but \
                  resolves to several containers.",
        help: "Use a name that resolves only to that voter, such as POD.SERVICE.",
    }

    fn listener_host_not_given(name: &str, host: &str) {
        name: "deployment/listener-host-not-given",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the node can bind the listener {name}, since these files \
                  do not assign the host {host} to this container.",
        help: "Leave the host out of listeners.",
    }

    fn host_unknown(key: &str, host: &str, meant: &str) {
        name: "deployment/host-unknown",
        code: HostUnknown,
        check: Error,
        message: "{key} has the host {host}, which is not a service name.",
        help: "Write {meant}.",
        advice: "Use the name of the node's service as the host.",
    }

    fn host_of_other(key: &str, host: &str, other: &str, meant: &str) {
        name: "deployment/host-of-other",
        code: HostUnknown,
        check: Error,
        message: "{key} has the host {host} for {meant}, but that host resolves to {other}.",
        help: "Use a host that resolves to {meant}.",
    }

    fn listener_host_foreign(name: &str, host: &str) {
        name: "deployment/listener-host-foreign",
        code: HostUnknown,
        check: Error,
        message: "the listener {name} has the host {host}, which is not a name of this \
                  container, so the node cannot bind to it.",
        help: "Leave the host out of listeners.",
    }

    pub(super) fn listener_on_loopback(name: &str, host: &str) {
        name: "deployment/listener-on-loopback",
        code: LocalhostAmongHosts,
        check: Error,
        message: "the listener {name} has the host {host}, so nothing can connect to it by the \
            container's name.",
        help: "Leave the host out of listeners.",
    }

    fn no_common_network(key: &str, host: &str) {
        name: "deployment/no-common-network",
        code: NoCommonNetwork,
        check: Error,
        message: "{key} has the host {host}, but the nodes share no network in which this name \
                  resolves.",
        help: "Attach the nodes to the same network.",
    }

    fn first_port_differs(listed: u16, name: &str, port: i32) {
        name: "deployment/first-port-differs",
        code: FormatDiffers,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the init container records port {listed} for this voter, but its listener \
            {name} has port {port}.",
        help: "Use the same port in the format command and in listeners.",
    }

    fn all_first_ports_differ(first: &Diagnostic) {
        name: "deployment/all-first-ports-differ",
        code: ListenerMismatch,
        check: Error,
        message: "the voters cannot reach each other: {first}",
        advice: "Use the port of each controller's listener in --initial-controllers.",
    }
}

/// A rule that checks a broker, given any other broker of its cluster.
pub(super) type BrokerRule = fn(&Reachability<'_>, &Member, Option<&Member>) -> Option<Diagnostic>;

/// The nodes of one cluster, indexed for the reachability rules.
pub(super) struct Reachability<'a> {
    members: &'a [Member],
    pub(super) network: &'a dyn Network,
    /// True if an unchecked container, which is reported separately, may be a node.
    has_unknown_nodes: bool,
    by_machine: BTreeMap<&'a str, &'a Member>,
    /// The ports of the controller listeners on each machine.
    controller_ports: BTreeMap<&'a str, Vec<i32>>,
    /// The controller with each id, or `None` if several have it.
    controllers: BTreeMap<i32, Option<&'a Member>>,
}

impl<'a> Reachability<'a> {
    pub(super) fn new(
        members: &'a [Member],
        network: &'a dyn Network,
        has_unknown_nodes: bool,
    ) -> Self {
        let mut by_machine = BTreeMap::new();
        let mut controllers = BTreeMap::new();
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

    /// Checks every node. `is_complete` is true if all nodes of the cluster are known, in which
    /// case another rule reports a missing voter.
    pub(super) fn check(&self, is_complete: bool, check_advertised: BrokerRule) -> Vec<Diagnostic> {
        let is_broker = |member: &&Member| member.config().roles.is_broker;
        let brokers: Vec<&Member> = self.members.iter().filter(is_broker).take(2).collect();
        let mut findings = self.check_initial_ports();
        for member in self.members {
            // Report one address only: those of one list usually share a mistake.
            let address_finding = member
                .controllers()
                .filter_map(|controller| self.check_controller(member, controller, is_complete))
                .min_by_key(|finding| !finding.is_fatal());
            let controller_finding = match self.check_bootstrap_servers(member) {
                Some(error) if error.is_fatal() => Some(error),
                note => address_finding.or(note),
            };
            let earlier = controller_finding.as_ref().map(Diagnostic::code);
            findings.extend(controller_finding);
            findings.extend(servers::check_bootstrap_ports(&member.node, &|server| {
                self.server_port(member, server)
            }));
            let mut bound = member.config().listeners.bound.iter();
            findings.extend(bound.find_map(|listener| self.check_bind_host(member, listener)));
            let on_loopback = self.check_loopback_bind(member, &brokers);
            findings.extend(on_loopback.or_else(|| self.check_own_controller(member)));
            if member.config().roles.is_broker {
                let mut others = brokers.iter().copied();
                let follower = others.find(|other| !core::ptr::eq(*other, member));
                // Skip a finding that probably repeats the one about the controllers.
                let is_new =
                    |code: Code| earlier.is_none_or(|other| other != code && !code.is_note());
                let advertised = check_advertised(self, member, follower);
                findings.extend(advertised.filter(|finding| is_new(finding.code())));
            }
        }
        findings
    }

    /// Returns the node on a machine.
    pub(super) fn member_on(&self, machine: &str) -> Option<&'a Member> {
        self.by_machine.get(machine).copied()
    }

    /// Reports a host that resolves to `target`, but should resolve to `intended`.
    pub(super) fn check_target(
        &self,
        key: &str,
        host: &str,
        target: &HostTarget,
        intended: &Member,
    ) -> Option<Diagnostic> {
        match target {
            HostTarget::Undefined => Some(host_unknown(key, host, intended.node.name())),
            HostTarget::ProbablyUndefined => Some(self.network.undefined_host_problem(
                &intended.placement,
                key,
                host,
            )),
            HostTarget::OtherNetwork(_) => Some(no_common_network(key, host)),
            HostTarget::Direct(machine) | HostTarget::Forwarded(machine) => {
                // A container that is not a node may be a proxy.
                let name = intended.node.name();
                let other = self.member_on(machine)?.node.name();
                (*machine != intended.placement.machine)
                    .then(|| host_of_other(key, host, other, name))
            }
            HostTarget::Several
            | HostTarget::NoSuchReplica
            | HostTarget::External
            | HostTarget::Exempt => None,
        }
    }

    /// Returns a "not checked" note unless the input files show that the host leads to a node.
    pub(super) fn note_if_unverified(
        &self,
        key: &str,
        host: &str,
        target: &HostTarget,
    ) -> Option<Diagnostic> {
        match target {
            HostTarget::Direct(machine) | HostTarget::Forwarded(machine) => {
                let is_explained = self.member_on(machine).is_some()
                    || self.has_unknown_nodes
                    || self.network.outside().has(host);
                (!is_explained).then(|| host_of_no_node(key, host))
            }
            HostTarget::Several | HostTarget::Exempt => None,
            _ => Some(host_not_given(key, host)),
        }
    }

    /// Checks one controller address. Each node connects to a voter at the address in its own list
    /// (`KafkaNetworkChannel`), even the broker of a single combined node.
    fn check_controller(
        &self,
        member: &Member,
        controller: ControllerAddress<'_>,
        is_complete: bool,
    ) -> Option<Diagnostic> {
        let ControllerAddress { id, address, key } = controller;
        let host = address.host.as_str();
        let target = member.resolve(address, self.network);
        let may_lack_nodes = !self.has_unknown_nodes && !self.network.outside().has(host);
        let problem = match id {
            Some(id) => match self.controllers.get(&id) {
                Some(Some(_)) if target == HostTarget::Several => voter_among_containers(key, host),
                Some(Some(voter)) => self
                    .check_target(key, host, &target, voter)
                    .or_else(|| self.note_if_unverified(key, host, &target))?,
                None if is_complete && is_reported_as_missing(key, &target) => return None,
                None if may_lack_nodes => voter_not_given(id, host),
                _ => return None,
            },
            // A static quorum ignores the bootstrap servers.
            None if member.config().quorum.is_static() => return None,
            None if self.controllers.is_empty() && may_lack_nodes => controller_not_given(host),
            None => self.note_if_unverified(key, host, &target)?,
        };
        Some(problem.at(&member.place(key)))
    }

    fn server_port(&self, member: &Member, server: &Address) -> ServerPort {
        let node = match member.resolve(server, self.network) {
            HostTarget::Direct(machine) => self.member_on(&machine),
            _ if is_own_machine(&server.host) => Some(member),
            _ => None,
        };
        let port = i32::from(server.port);
        let Some(machine) = node.map(|node| &node.placement.machine) else {
            return ServerPort::MayBeOpen;
        };
        match self.controller_ports.get(&**machine) {
            Some(ports) if ports.contains(&port) => ServerPort::MayBeOpen,
            // Another rule reports `localhost` as the address of another container.
            None if is_own_machine(&server.host) => ServerPort::MayBeOpen,
            _ if self.has_unknown_nodes || &**machine == HOST_MACHINE => ServerPort::MayBeForwarded,
            _ => ServerPort::Closed,
        }
    }

    /// Checks the ports of the initial voters, to which candidates send their vote requests.
    ///
    /// This is an error only if all ports are wrong. A voter with a wrong port can still win the
    /// first election, and the leader then records the right port.
    fn check_initial_ports(&self) -> Vec<Diagnostic> {
        let wrong = self.members.iter().filter_map(|member| {
            let initial = member.initial_voters.as_ref()?;
            Some((initial, self.check_initial_port(member, initial)?))
        });
        let wrong: Vec<(&InitialVoters, Diagnostic)> = wrong.collect();
        let finding = |(initial, problem): &(&InitialVoters, Diagnostic)| {
            if wrong.len() > 1 && wrong.len() >= initial.voters.len() {
                return all_first_ports_differ(problem).at(&initial.place);
            }
            problem.clone().at(&initial.place)
        };
        wrong.iter().map(finding).collect()
    }

    fn check_initial_port(&self, member: &Member, initial: &InitialVoters) -> Option<Diagnostic> {
        let config = member.config();
        let listed = initial.voters.get(&config.node_id.get())?.port;
        let name = config.listeners.quorum_listener_name()?;
        let port = member.bound_port(&name)?;
        (port != i32::from(listed) && self.is_reached_directly(member))
            .then(|| first_port_differs(listed, &name, port))
    }

    /// Reports a broker for which no bootstrap server resolves. It has no other way to find a
    /// dynamic quorum (`RequestManager`).
    fn check_bootstrap_servers(&self, member: &Member) -> Option<Diagnostic> {
        let config = member.config();
        if config.roles.is_controller || config.quorum.is_static() {
            return None;
        }
        let controller = self.controllers.values().flatten().next()?;
        let mut problems = config.quorum.bootstrap_servers.iter().map(|server| {
            let target = member.resolve(server, self.network);
            if matches!(target, HostTarget::Direct(_) | HostTarget::Forwarded(_)) {
                return None;
            }
            self.check_target(BOOTSTRAP_SERVERS, &server.host, &target, controller)
        });
        let first = problems.next()??;
        let place = member.place(BOOTSTRAP_SERVERS);
        (problems.all(|problem| problem.is_some())).then(|| first.at(&place))
    }

    /// A node stops if it cannot resolve the host of a listener, or if the address is not its own
    /// (`Acceptor.openServerSocket`).
    fn check_bind_host(&self, member: &Member, listener: &Listener) -> Option<Diagnostic> {
        let Listener { name, host, .. } = listener;
        let problem = match member.resolve_host(host, None, self.network) {
            HostTarget::Direct(machine) if machine == member.placement.machine => return None,
            HostTarget::Direct(_) | HostTarget::OtherNetwork(_) | HostTarget::Undefined => {
                listener_host_foreign(name, host)
            }
            HostTarget::ProbablyUndefined | HostTarget::NoSuchReplica => self
                .network
                .undefined_host_problem(&member.placement, LISTENERS, host),
            // A container on the host network can bind to the host's names.
            HostTarget::External if &*member.placement.machine != HOST_MACHINE => {
                listener_host_not_given(name, host)
            }
            HostTarget::Forwarded(_)
            | HostTarget::Several
            | HostTarget::External
            | HostTarget::Exempt => {
                return None;
            }
        };
        Some(member.node.finding(LISTENERS, problem))
    }

    /// Reports a listener that other containers need, but that binds to the loopback interface.
    fn check_loopback_bind(&self, member: &Member, brokers: &[&Member]) -> Option<Diagnostic> {
        let config = member.config();
        let machine = &member.placement.machine;
        let is_elsewhere = |other: &&Member| other.placement.machine != *machine;
        let quorum_listener = config.listeners.quorum_listener_name();
        let is_needed = |listener: &&Listener| {
            if config.roles.is_controller && quorum_listener.as_ref() == Some(&listener.name) {
                return self.by_machine.len() > 1 && self.is_reached_directly(member);
            }
            listener.name == config.inter_broker_listener && brokers.iter().any(is_elsewhere)
        };
        let mut bound = config.listeners.bound.iter();
        let listener = bound.find(|it| is_loopback(&it.host) && is_needed(it))?;
        // Another rule reports `localhost` in these lists.
        let mut controllers = member
            .controllers()
            .map(|controller| controller.address.host.as_str());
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

    /// Reports a single combined node whose controller binds to loopback, while its broker connects
    /// to that controller by the container's name.
    fn check_own_controller(&self, member: &Member) -> Option<Diagnostic> {
        let config = member.config();
        let own = config.quorum.voters.get(&config.node_id.get())?;
        let listener = member.bound_listener(&config.listeners.quorum_listener_name()?)?;
        let is_by_name = member.resolve(own, self.network)
            == HostTarget::Direct(member.placement.machine.clone());
        let is_sole = self.by_machine.len() == 1 && config.roles.is_broker;
        let problem = || listener_on_loopback(&listener.name, &listener.host);
        (is_sole && is_by_name && is_loopback(&listener.host))
            .then(|| member.node.finding(LISTENERS, problem()))
    }

    /// Returns whether the other nodes connect to a port of this voter itself, not to a forwarded
    /// one.
    pub(super) fn is_reached_directly(&self, voter: &Member) -> bool {
        let id = Some(voter.config().node_id.get());
        let mut own = voter.controllers().filter(|controller| controller.id == id);
        own.all(|ControllerAddress { address, .. }| {
            let target = voter.resolve(address, self.network);
            is_own_machine(&address.host)
                || target == HostTarget::Direct(voter.placement.machine.clone())
        })
    }
}

/// Returns whether the rule for static voters, or the one for format flags, reports this voter as
/// missing from a complete cluster.
fn is_reported_as_missing(key: &str, target: &HostTarget) -> bool {
    key == VOTERS || *target == HostTarget::NoSuchReplica
}
