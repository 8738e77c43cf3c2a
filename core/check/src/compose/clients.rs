//! Whether the other services can use the address at which they bootstrap. The trap `clients` in
//! `tests/platforms` shows each fault with Docker and a real client.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::diagnostics::Problem;
use krabka_format_formatter::voters::reach::is_own_machine;

use super::placement::Networks;
use super::service::Service;
use super::variables::{Environment, env_file_paths};
use crate::container::files::{FileCache, split_path};
use crate::container::text::Assigned;
use crate::deployment::advertised::{clients_may_fail, not_advertised};
use crate::deployment::member::Member;
use crate::deployment::network::HostTarget;
use crate::properties::address::Address;
use crate::properties::keys::ADVERTISED;
use crate::rule::declare_rules;

declare_rules! {
    fn client_port_closed(client: &str, port: i32) {
        name: "deployment/client-port-closed",
        code: ListenerMismatch,
        severity: Error,
        message: "{client} bootstraps from port {port}, which no client listener uses.",
        help: "Use the port of a client listener.",
    }

    fn client_sent_to_itself(client: &str, name: &str, host: &str) {
        name: "deployment/client-sent-to-itself",
        code: LocalhostAmongHosts,
        severity: Error,
        message: "{client} bootstraps from the listener {name}, which advertises {host}, the \
                  client's own container.",
        help: "Use a listener that advertises the broker's service name.",
    }

    fn client_asks_itself(client: &str) {
        name: "deployment/client-asks-itself",
        code: LocalhostAmongHosts,
        severity: Error,
        message: "{client} bootstraps from localhost, which is its own container.",
        help: "Use the broker's service name, with the port of a listener that advertises that \
               name.",
    }

    fn client_host_unknown(client: &str) {
        name: "deployment/client-host-unknown",
        code: HostUnknown,
        severity: Error,
        message: "{client} bootstraps from a host that is not a service name.",
        help: "Use the broker's service name.",
    }

    fn client_in_other_network(client: &str) {
        name: "deployment/client-in-other-network",
        code: NoCommonNetwork,
        severity: Error,
        message: "{client} shares no network with its bootstrap broker.",
        help: "Attach both services to the same network.",
    }
}

/// The parts of the names of the variables in which clients get their brokers.
const OF_CLIENTS: [&str; 2] = ["BOOTSTRAP", "BROKER"];

/// The parts of the names of variables that a service may only show, wait for, or use elsewhere.
const OF_OTHER_USES: [&str; 6] = ["ADVERTISED", "EXTERNAL", "HOST", "LOCAL", "PUBLIC", "WAIT"];

/// An address in a variable of a service.
struct Server<'a> {
    client: &'a str,
    address: Address,
    place: Place,
    /// True if a client of Kafka begins here, in the network that the file shows.
    is_used: bool,
    /// True if that client has no other address.
    is_only_one: bool,
}

/// The first service that names each port.
type ByPort<'a> = BTreeMap<u16, Server<'a>>;

/// The addresses of all clients, by what their hosts lead to.
#[derive(Default)]
pub(super) struct Clients<'a> {
    near: BTreeMap<Arc<str>, ByPort<'a>>,
    in_other_network: BTreeMap<Arc<str>, ByPort<'a>>,
    /// Those with `localhost`, or with a name that nothing has.
    astray: ByPort<'a>,
}

/// Returns the addresses in a variable, if it is one of a client.
fn servers_in<'a>(
    client: &'a str,
    name: &str,
    assigned: &Assigned,
    is_literal: bool,
) -> Vec<Server<'a>> {
    let name = name.to_ascii_uppercase();
    let has_part = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
    // The environment may replace the default of a variable.
    let is_used = has_part(&["BOOTSTRAP", "KAFKA"]) && !has_part(&OF_OTHER_USES) && is_literal;
    let text = assigned.value.known().unwrap_or_default();
    let addresses = text.split(['=', ',', '/', ' ']).filter_map(Address::parse);
    let server = |address| Server {
        client,
        address,
        place: assigned.place.clone(),
        is_used,
        is_only_one: false,
    };
    addresses.map(server).collect()
}

fn is_client_variable(name: &str) -> bool {
    let name = name.to_ascii_uppercase();
    let has_part = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
    has_part(&OF_CLIENTS) && !has_part(&["QUORUM", "CONTROLLER", "INTER_BROKER"])
}

/// Returns the client variables under `environment`, each with whether its value is a literal.
fn written_variables(service: &Service) -> BTreeMap<String, bool> {
    let mut is_literal = BTreeMap::new();
    for list in service.merged("environment") {
        let items = list.yaml.items().iter().filter_map(|item| item.text());
        // A name without a value passes a variable of the environment on.
        let items = items.map(|item| item.split_once('=').unwrap_or((item, "$")));
        let pairs = list
            .yaml
            .pairs()
            .map(|(name, value)| (name, value.text().unwrap_or("$")));
        for (name, value) in items
            .chain(pairs)
            .filter(|(name, _)| is_client_variable(name))
        {
            is_literal.insert(name.into(), !value.contains('$'));
        }
    }
    is_literal
}

/// Returns the env files that may also configure another service, or a program on the host.
fn shared_env_files(services: &[&Service], files: &FileCache<'_>) -> BTreeSet<String> {
    let mut seen = BTreeSet::new();
    let paths = services
        .iter()
        .flat_map(|service| env_file_paths(service, files));
    paths
        .filter(|path| split_path(path).1 == ".env" || !seen.insert(path.clone()))
        .collect()
}

fn servers_of<'a>(service: &'a Service, files: &mut FileCache<'_>) -> Vec<Server<'a>> {
    let written = written_variables(service);
    if written.is_empty() && service.last("env_file").is_none() {
        return Vec::new();
    }
    let variables = Environment::readable_variables(service, files);
    let mut servers = Vec::new();
    for (name, assigned) in variables
        .iter()
        .filter(|(name, _)| is_client_variable(name))
    {
        let is_literal = written.get(name) != Some(&false);
        servers.extend(servers_in(&service.name, name, assigned, is_literal));
    }
    let all = servers.iter().map(|server| &server.address);
    let hosts: BTreeSet<&str> = all.clone().map(|address| address.host.as_str()).collect();
    let addresses: BTreeSet<_> = all.map(Address::destination).collect();
    // Of two ports of one broker, the client may use either.
    let has_choice = hosts.len() < addresses.len() || hosts.iter().any(|host| is_own_machine(host));
    let is_only_one = addresses.len() == 1;
    for server in &mut servers {
        server.is_used &= is_only_one || !has_choice;
        server.is_only_one = is_only_one;
    }
    servers
}

impl<'a> Clients<'a> {
    /// `services` are in the order in which `networks` has them. `nodes` may run a node.
    pub(super) fn of(
        services: &[&'a Service],
        nodes: &BTreeSet<String>,
        networks: &Networks,
        files: &mut FileCache<'_>,
    ) -> Self {
        let shared_files = shared_env_files(services, files);
        let mut clients = Self::default();
        for (number, service) in services.iter().enumerate() {
            for mut server in servers_of(service, files) {
                server.is_used &= networks.shows_all_names(number);
                // A database that loads the same file as a client never connects to the address.
                let file = server.place.in_file();
                let is_shared = file.is_some_and(|line| shared_files.contains(&*line.path));
                let is_certain = server.is_used && server.is_only_one && !is_shared;
                let may_stray = is_certain && !nodes.contains(&service.name);
                let Address { host, port } = &server.address;
                let ports = match networks.other_machine(number, host) {
                    Some(machine) => clients.near.entry(machine).or_default(),
                    None if may_stray && is_own_machine(host) => &mut clients.astray,
                    None => match networks.find_from(number, host, None) {
                        HostTarget::OtherNetwork(machine) if is_certain => {
                            clients.in_other_network.entry(machine).or_default()
                        }
                        HostTarget::Nothing if may_stray => &mut clients.astray,
                        _ => continue,
                    },
                };
                if ports.get(port).is_none_or(|first| !first.is_used) {
                    ports.insert(*port, server);
                }
            }
        }
        clients
    }

    /// Returns the ports of each machine at which a client certainly begins.
    pub(super) fn used_ports(&self) -> BTreeMap<Arc<str>, BTreeSet<u16>> {
        let used = |ports: &ByPort<'_>| {
            let servers = ports.values().filter(|server| server.is_used);
            servers.map(|server| server.address.port).collect()
        };
        let near = self.near.iter();
        near.map(|(machine, ports)| (Arc::clone(machine), used(ports)))
            .collect()
    }

    /// Returns the gravest finding about the clients of a node.
    pub(super) fn judge(&self, member: &Member, networks: &Networks) -> Option<ConfigFinding> {
        if !member.config().roles.is_broker || !networks.is_alone(&member.placement) {
            return None;
        }
        let machine = &member.placement.machine;
        let at_variable = |server: &Server<'_>, problem| {
            let place = server.place.clone();
            ConfigFinding::new(&place.in_service(member.node.service.as_ref()), problem)
        };
        let mut found = Vec::new();
        for server in self.near.get(machine).into_iter().flat_map(ByPort::values) {
            let port = i32::from(server.address.port);
            if member.broker_listens_on(port) {
                let problem = sent_on(server, member).map(|fault| weigh(fault, server.is_used));
                found.extend(problem.map(|problem| member.node.finding(ADVERTISED, problem)));
            } else if !member.may_open(port) {
                let fault = client_port_closed(server.client, port);
                let is_certain = server.is_used && server.is_only_one;
                found.push(at_variable(server, weigh(fault, is_certain)));
            }
        }
        let elsewhere = self.in_other_network.get(machine);
        if let Some(server) = elsewhere.and_then(|ports| ports.values().next()) {
            let fault = client_in_other_network(server.client);
            found.push(at_variable(server, fault));
        }
        // The port shows that this broker is meant.
        let listeners = &member.config().listeners;
        for listener in listeners.of_broker().chain(&listeners.bound) {
            let port = u16::try_from(listener.port).ok();
            if let Some(server) = port.and_then(|port| self.astray.get(&port)) {
                let fault = if is_own_machine(&server.address.host) {
                    client_asks_itself(server.client)
                } else {
                    client_host_unknown(server.client)
                };
                found.push(at_variable(server, fault));
            }
        }
        found
            .into_iter()
            .min_by_key(|found| found.severity().is_note())
    }
}

/// A client bootstraps at one address, and then connects to the advertised one.
fn sent_on(server: &Server<'_>, member: &Member) -> Option<Problem> {
    let (listeners, port) = (&member.config().listeners, i32::from(server.address.port));
    let bound = listeners.bound.iter().find(|bound| bound.port == port)?;
    let Some(advertised) = member.advertised_at(port) else {
        return Some(not_advertised(&bound.name));
    };
    is_own_machine(&advertised.host)
        .then(|| client_sent_to_itself(server.client, &bound.name, &advertised.host))
}

fn weigh(fault: Problem, is_certain: bool) -> Problem {
    if is_certain {
        return fault;
    }
    clients_may_fail(&fault)
}
