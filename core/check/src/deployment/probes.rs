//! Checks that a Kubernetes probe or a Compose health check connects to a port that answers.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::image_table::Image;
use krabka_format_config::properties::address::{Address, is_unknown_host};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::voters::reachability::{is_loopback, is_own_machine};

use super::container_spec::ContainerSpec;
use super::member::Member;
use super::network::{HostTarget, Network};

declare_rules! {
    fn probed_host_unknown(host: &str) {
        name: "deployment/probed-host-unknown",
        code: ProbeFails,
        check: Error,
        message: "connects to the host {host}, which is not a service name",
        meaning: "a health check connects to a host that is not the name of a service.",
        advice: "Probe localhost or the service's own name.",
    }

    fn probed_port_closed(port: i32) {
        name: "deployment/probed-port-closed",
        code: ProbeFails,
        check: Error,
        message: "connects to port {port}, which no listener uses",
        meaning: "a health check connects to a port that no listener has.",
        advice: "Probe one of the ports in listeners.",
    }

    fn probed_other_interface(name: &str, host: &str) {
        name: "deployment/probed-other-interface",
        code: ProbeFails,
        check: Error,
        message: "connects to an address other than {host}, which the listener {name} binds to",
        meaning: "a health check connects to an address that the listener is not bound to.",
        advice: "Probe the listener's host, or bind the listener to all interfaces.",
    }

    fn probed_with_http(name: &str) {
        name: "deployment/probed-with-http",
        code: ProbeFails,
        check: Error,
        message: "sends HTTP to the listener {name}",
        meaning: "a health check sends HTTP to a Kafka listener.",
        advice: "Use a TCP probe or one of Kafka's command-line tools.",
    }

    fn probed_controller(name: &str) {
        name: "deployment/probed-controller",
        code: ProbeFails,
        check: Error,
        message: "sends a broker request to the controller listener {name}",
        meaning: "a health check sends a broker request to a controller listener.",
        advice: "Probe a broker listener, or only open a TCP connection.",
    }

    fn probed_for_outside(name: &str, port: i32) {
        name: "deployment/probed-for-outside",
        code: ProbeFails,
        check: Error,
        message: "connects to the listener {name}, whose advertised port {port} is closed inside \
                  the container",
        meaning: "a health check uses a listener whose advertised port is closed inside the container.",
        advice: "Probe a listener whose advertised address works inside the container.",
    }
}

/// Substrings of the names of variables that may open a port other than a Kafka listener.
const PORT_VARIABLE_PARTS: [&str; 6] = ["JMX", "OPTS", "OPTIONS", "EXTRA_ARGS", "HTTP", "REST"];

/// The port of the REST proxy in `confluent-local`, and that of the HTTP server in `cp-server`.
const CONFLUENT_HTTP_PORTS: [i32; 2] = [8082, 8090];

/// Returns the ports that a container may open in addition to Kafka's listeners. Every number in
/// the JVM and agent options counts. Returns `None` if such an option has an unknown value.
pub(crate) fn auxiliary_ports(instance: &ContainerSpec) -> Option<BTreeSet<i32>> {
    let mut ports = BTreeSet::new();
    let image = instance.reference.map(|reference| reference.image);
    if matches!(image, Some(Image::ConfluentServer | Image::ConfluentLocal)) {
        ports.extend(CONFLUENT_HTTP_PORTS);
    }
    for (name, assignment) in &instance.variables {
        if PORT_VARIABLE_PARTS.iter().any(|part| name.contains(part)) && !name.contains("HOSTNAME")
        {
            ports.extend(numbers(assignment.value.known()?));
        }
    }
    for argument in &instance.command {
        let lines = argument.value.text.lines();
        let opening =
            lines.filter(|line| PORT_VARIABLE_PARTS.iter().any(|part| line.contains(part)));
        ports.extend(opening.flat_map(numbers));
    }
    Some(ports)
}

fn numbers(text: &str) -> impl Iterator<Item = i32> {
    let digits = text.split(|next: char| !next.is_ascii_digit());
    digits.filter_map(|number| Some(number.parse::<u16>().ok()?.into()))
}

/// The protocol that a probe uses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProbeProtocol {
    /// Only opens a connection.
    Tcp,
    Http,
    /// Sends a broker request with one of Kafka's tools.
    Kafka,
}

/// The connection that a probe makes.
pub(crate) struct ProbeConnection {
    /// The host, or `None` for the address of the container.
    pub(crate) host: Option<String>,
    pub(crate) port: i32,
    pub(crate) protocol: ProbeProtocol,
    /// True if the probe fails whenever this connection does.
    pub(crate) is_decisive: bool,
}

/// The reason why a probe gets no answer.
pub(crate) struct ProbeFailure {
    pub(crate) cause: Diagnostic,
    /// False if the probe may still pass.
    pub(crate) is_certain: bool,
}

impl ProbeConnection {
    /// Finds the connection in a command: `--bootstrap-server HOST:PORT`, `nc -z HOST PORT`,
    /// `/dev/tcp/HOST/PORT`, or `http://HOST:PORT` for `curl` or `wget`.
    pub(crate) fn from_command(command: &str) -> Option<Self> {
        let command = command.trim();
        let command = command.trim_suffix("|| exit 1");
        if command.contains("|| true") || command.contains("|| exit 0") {
            return None;
        }
        let words = command.split(|next: char| next.is_whitespace() || "'\";=<>".contains(next));
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        let (Address { host, port }, protocol) = find_connection(&words)?;
        Some(Self {
            host: Some(host),
            port: port.into(),
            protocol,
            is_decisive: !command.contains(['|', ';', '!', '\n', '(', '`']),
        })
    }

    /// Returns why the connection fails, if it does. `is_alone` is false if another container
    /// shares the network namespace, and so may answer instead.
    pub(crate) fn failure(
        &self,
        member: &Member,
        is_alone: bool,
        network: &dyn Network,
    ) -> Option<ProbeFailure> {
        let failure = |cause, is_certain| {
            Some(ProbeFailure {
                cause,
                is_certain: is_certain && self.is_decisive,
            })
        };
        let is_local = self.host.as_deref().is_some_and(is_own_machine);
        if let Some(host) = self.host.as_deref().filter(|_| !is_local) {
            match member.resolve_host(host, None, network) {
                HostTarget::Direct(machine) if machine == member.placement.machine => {}
                HostTarget::Undefined => return failure(probed_host_unknown(host), false),
                _ => return None,
            }
        }
        let listeners = &member.config().listeners;
        let Some(listener) = listeners.bound.iter().find(|bound| bound.port == self.port) else {
            let is_kafka_request = self.protocol == ProbeProtocol::Kafka;
            if !is_kafka_request && (!is_alone || member.may_use_auxiliary_port(self.port)) {
                return None;
            }
            return failure(probed_port_closed(self.port), is_alone);
        };
        let name = listener.name.as_str();
        let host = listener.host.as_str();
        let is_on_own_address = !host.is_empty() && !is_own_machine(host) && !is_unknown_host(host);
        if (is_local && is_on_own_address) || (!is_local && is_loopback(host)) {
            return failure(probed_other_interface(name, host), is_alone);
        }
        match self.protocol {
            ProbeProtocol::Tcp => None,
            ProbeProtocol::Http => failure(probed_with_http(name), true),
            ProbeProtocol::Kafka if !member.broker_listens_on(self.port) => {
                failure(probed_controller(name), true)
            }
            // The tool then connects to the advertised address, but not every tool needs an answer.
            ProbeProtocol::Kafka => {
                let advertised = listeners.broker_endpoints().find(|own| own.name == name)?;
                if !is_alone
                    || !is_own_machine(&advertised.host)
                    || member.broker_listens_on(advertised.port)
                {
                    return None;
                }
                failure(probed_for_outside(name, advertised.port), false)
            }
        }
    }
}

fn find_connection(mut words: &[&str]) -> Option<(Address, ProbeProtocol)> {
    let address = |host: &str, port: &str| Address::parse(&[host, ":", port].concat());
    while let [word, rest @ ..] = words {
        if let ("--bootstrap-server", [servers, ..]) = (*word, rest) {
            // Any server of a list may answer, and a list does not parse.
            return Some((Address::parse(servers)?, ProbeProtocol::Kafka));
        }
        if let Some(path) = word.strip_prefix("/dev/tcp/") {
            let (host, port) = path.split_once('/')?;
            return Some((address(host, port)?, ProbeProtocol::Tcp));
        }
        if matches!(*word, "curl" | "wget") {
            let url = rest.iter().find_map(|word| word.strip_prefix("http://"))?;
            return Some((Address::parse(url.split('/').next()?)?, ProbeProtocol::Http));
        }
        if *word == "nc" {
            // `-w` has a number as its value.
            let is_option = |word: &&&str| word.starts_with('-') || word.parse::<u16>().is_ok();
            let mut operands = rest.iter().skip_while(is_option);
            return Some((
                address(operands.next()?, operands.next()?)?,
                ProbeProtocol::Tcp,
            ));
        }
        words = rest;
    }
    None
}
