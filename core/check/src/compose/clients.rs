//! Checks that the Kafka clients in a compose file can use their bootstrap addresses.
//!
//! Clients are recognised by variables such as `KAFKA_BOOTSTRAP_SERVERS`. The `clients` scenario in
//! `tests/platforms` reproduces each error with Docker and a real client.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::address::Address;
use krabka_format_config::properties::keys::ADVERTISED;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place, declare_rules};
use krabka_format_formatter::internal::voters::reachability::is_own_machine;

use super::networks::Networks;
use super::service::Service;
use super::variables::{Environment, env_file_paths};
use crate::container::files::{FileCache, split_path};
use crate::container::text::Assignment;
use crate::deployment::advertised::{clients_may_fail, not_advertised};
use crate::deployment::member::Member;
use crate::deployment::network::HostTarget;

declare_rules! {
    fn client_port_closed(client: &str, port: i32) {
        name: "deployment/client-port-closed",
        code: ListenerMismatch,
        check: Error,
        message: "{client} bootstraps from port {port}, which no client listener uses.",
        help: "Use the port of a client listener.",
    }

    fn client_sent_to_itself(client: &str, name: &str, host: &str) {
        name: "deployment/client-sent-to-itself",
        code: LocalhostAmongHosts,
        check: Error,
        message: "{client} bootstraps from the listener {name}, which advertises {host}, the \
                  client's own container.",
        help: "Use a listener that advertises the broker's service name.",
    }

    fn client_asks_itself(client: &str) {
        name: "deployment/client-asks-itself",
        code: LocalhostAmongHosts,
        check: Error,
        message: "{client} bootstraps from localhost, which is its own container.",
        help: "Use the broker's service name, with the port of a listener that advertises that \
               name.",
    }

    fn client_host_unknown(client: &str) {
        name: "deployment/client-host-unknown",
        code: HostUnknown,
        check: Error,
        message: "{client} bootstraps from a host that is not a service name.",
        help: "Use the broker's service name.",
    }

    fn client_in_other_network(client: &str) {
        name: "deployment/client-in-other-network",
        code: NoCommonNetwork,
        check: Error,
        message: "{client} shares no network with its bootstrap broker.",
        help: "Attach both services to the same network.",
    }
}

/// Substrings of the names of variables that hold bootstrap servers.
const CLIENT_VARIABLE_PARTS: [&str; 2] = ["BOOTSTRAP", "BROKER"];

/// Substrings that suggest that an address is only displayed, waited for, or used elsewhere.
const NON_CLIENT_VARIABLE_PARTS: [&str; 6] =
    ["ADVERTISED", "EXTERNAL", "HOST", "LOCAL", "PUBLIC", "WAIT"];

/// A bootstrap address in a variable of the service `client`.
struct BootstrapServer<'a> {
    client: &'a str,
    address: Address,
    place: Place,
    /// True if a Kafka client is known to connect to this address, through the project's networks.
    is_used: bool,
    /// True if that client has no other address.
    is_only_address: bool,
}

/// One address per port, preferring the first that is known to be used.
type ByPort<'a> = BTreeMap<u16, BootstrapServer<'a>>;

/// The bootstrap addresses of all clients, grouped by the container that they resolve to.
#[derive(Default)]
pub(super) struct Clients<'a> {
    reachable: BTreeMap<Arc<str>, ByPort<'a>>,
    in_other_network: BTreeMap<Arc<str>, ByPort<'a>>,
    /// The addresses with `localhost` or with an undefined host.
    misdirected: ByPort<'a>,
}

/// Returns the addresses in the value of a client variable.
fn servers_in_variable<'a>(
    client: &'a str,
    name: &str,
    assignment: &Assignment,
    is_literal: bool,
) -> Vec<BootstrapServer<'a>> {
    let name = name.to_ascii_uppercase();
    let has_part = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
    // An interpolated value is uncertain, since the environment may override its default.
    let is_used =
        has_part(&["BOOTSTRAP", "KAFKA"]) && !has_part(&NON_CLIENT_VARIABLE_PARTS) && is_literal;
    let text = assignment.value.known().unwrap_or_default();
    let addresses = text.split(['=', ',', '/', ' ']).filter_map(Address::parse);
    let server = |address| BootstrapServer {
        client,
        address,
        place: assignment.place.clone(),
        is_used,
        is_only_address: false,
    };
    addresses.map(server).collect()
}

fn is_client_variable(name: &str) -> bool {
    let name = name.to_ascii_uppercase();
    let has_part = |parts: &[&str]| parts.iter().any(|part| name.contains(part));
    has_part(&CLIENT_VARIABLE_PARTS) && !has_part(&["QUORUM", "CONTROLLER", "INTER_BROKER"])
}

/// Returns the client variables under `environment`, each with whether its value is a literal.
fn inline_client_variables(service: &Service) -> BTreeMap<String, bool> {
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

fn servers_of_service<'a>(
    service: &'a Service,
    files: &mut FileCache<'_>,
) -> Vec<BootstrapServer<'a>> {
    let inline = inline_client_variables(service);
    if inline.is_empty() && service.last("env_file").is_none() {
        return Vec::new();
    }
    let variables = Environment::readable_variables(service, files);
    let mut servers = Vec::new();
    for (name, assignment) in variables
        .iter()
        .filter(|(name, _)| is_client_variable(name))
    {
        let is_literal = inline.get(name) != Some(&false);
        servers.extend(servers_in_variable(
            &service.name,
            name,
            assignment,
            is_literal,
        ));
    }
    let all = servers.iter().map(|server| &server.address);
    let hosts: BTreeSet<&str> = all.clone().map(|address| address.host.as_str()).collect();
    let addresses: BTreeSet<_> = all.map(Address::destination).collect();
    // With two ports for one host, or with a local address, the client may use only one.
    let has_choice = hosts.len() < addresses.len() || hosts.iter().any(|host| is_own_machine(host));
    let is_only_address = addresses.len() == 1;
    for server in &mut servers {
        server.is_used &= is_only_address || !has_choice;
        server.is_only_address = is_only_address;
    }
    servers
}

impl<'a> Clients<'a> {
    /// Collects the addresses. `services` must be in the same order as in `networks`. `nodes` names
    /// the services that may run a node.
    pub(super) fn collect(
        services: &[&'a Service],
        nodes: &BTreeSet<String>,
        networks: &Networks,
        files: &mut FileCache<'_>,
    ) -> Self {
        let shared_files = shared_env_files(services, files);
        let mut clients = Self::default();
        for (index, service) in services.iter().enumerate() {
            for mut server in servers_of_service(service, files) {
                server.is_used &= networks.uses_only_docker_dns(index);
                // A database that loads the same file as a client never connects to the address.
                let file = server.place.in_file();
                let is_shared = file.is_some_and(|line| shared_files.contains(&*line.path));
                let is_certain = server.is_used && server.is_only_address && !is_shared;
                let may_be_misdirected = is_certain && !nodes.contains(&service.name);
                let Address { host, port } = &server.address;
                let ports = match networks.other_machine(index, host) {
                    Some(machine) => clients.reachable.entry(machine).or_default(),
                    None if may_be_misdirected && is_own_machine(host) => &mut clients.misdirected,
                    None => match networks.resolve_from(index, host, None) {
                        HostTarget::OtherNetwork(machine) if is_certain => {
                            clients.in_other_network.entry(machine).or_default()
                        }
                        HostTarget::Undefined if may_be_misdirected => &mut clients.misdirected,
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

    /// Returns, for each container, the ports at which a client is known to bootstrap.
    pub(super) fn used_ports(&self) -> BTreeMap<Arc<str>, BTreeSet<u16>> {
        let used = |ports: &ByPort<'_>| {
            let servers = ports.values().filter(|server| server.is_used);
            servers.map(|server| server.address.port).collect()
        };
        let reachable = self.reachable.iter();
        reachable
            .map(|(machine, ports)| (Arc::clone(machine), used(ports)))
            .collect()
    }

    /// Returns the most severe finding about the clients of a node.
    pub(super) fn check(&self, member: &Member, networks: &Networks) -> Option<Diagnostic> {
        if !member.config().roles.is_broker || !networks.is_alone(&member.placement) {
            return None;
        }
        let machine = &member.placement.machine;
        let at_variable = |server: &BootstrapServer<'_>, problem: Diagnostic| {
            let place = server.place.clone();
            problem.at(&place.in_service(member.node.service.as_ref()))
        };
        let mut findings = Vec::new();
        for server in self
            .reachable
            .get(machine)
            .into_iter()
            .flat_map(ByPort::values)
        {
            let port = i32::from(server.address.port);
            if member.broker_listens_on(port) {
                let problem = check_advertised(server, member)
                    .map(|error| downgrade_if_uncertain(error, server.is_used));
                findings.extend(problem.map(|problem| member.node.finding(ADVERTISED, problem)));
            } else if !member.may_use_auxiliary_port(port) {
                let error = client_port_closed(server.client, port);
                let is_certain = server.is_used && server.is_only_address;
                findings.push(at_variable(
                    server,
                    downgrade_if_uncertain(error, is_certain),
                ));
            }
        }
        let elsewhere = self.in_other_network.get(machine);
        if let Some(server) = elsewhere.and_then(|ports| ports.values().next()) {
            let error = client_in_other_network(server.client);
            findings.push(at_variable(server, error));
        }
        // A misdirected client is attributed to the broker that has its port.
        let listeners = &member.config().listeners;
        for listener in listeners.broker_endpoints().chain(&listeners.bound) {
            let port = u16::try_from(listener.port).ok();
            if let Some(server) = port.and_then(|port| self.misdirected.get(&port)) {
                let error = if is_own_machine(&server.address.host) {
                    client_asks_itself(server.client)
                } else {
                    client_host_unknown(server.client)
                };
                findings.push(at_variable(server, error));
            }
        }
        findings
            .into_iter()
            .min_by_key(|finding| !finding.is_fatal())
    }
}

/// Checks the advertised address, to which a client connects after bootstrapping at `server`.
fn check_advertised(server: &BootstrapServer<'_>, member: &Member) -> Option<Diagnostic> {
    let listeners = &member.config().listeners;
    let port = i32::from(server.address.port);
    let bound = listeners.bound.iter().find(|bound| bound.port == port)?;
    let Some(advertised) = member.advertised_at(port) else {
        return Some(not_advertised(&bound.name));
    };
    is_own_machine(&advertised.host)
        .then(|| client_sent_to_itself(server.client, &bound.name, &advertised.host))
}

fn downgrade_if_uncertain(error: Diagnostic, is_certain: bool) -> Diagnostic {
    if is_certain {
        return error;
    }
    clients_may_fail(&error)
}
