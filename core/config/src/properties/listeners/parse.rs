//! Parses listeners and their security protocol map, as Kafka's `SocketServerConfigs` and
//! `CoreUtils` do.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::net::IpAddr;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::java::text::{is_blank, trim};

use crate::properties::address::Address;
use crate::properties::keys::{CONTROLLER_NAMES, LISTENERS, PROTOCOL_MAP};
use crate::properties::server_properties::ServerProperties;
use crate::rule::StaticText;

declare_rules! {
    fn pair_malformed(pair: &str) {
        name: "listeners/pair-malformed",
        code: ServerProperties,
        check: Error,
        message: "Error parsing configuration property 'listener.security.protocol.map': '{pair}' \
            is not NAME:PROTOCOL",
        advice: "Write each entry as NAME:PROTOCOL, with commas between them.",
    }

    fn protocol_unknown(protocol: &str) {
        name: "listeners/protocol-unknown",
        code: ServerProperties,
        check: Error,
        message: "Invalid security protocol `{protocol}` defined in listener.security.protocol.map",
        advice: "Use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.",
    }

    fn malformed(all: &str, entry: &str) {
        name: "listeners/malformed",
        code: ServerProperties,
        check: Error,
        message: "Error creating broker listeners from '[{all}]': Unable to parse {entry} to a \
            broker endpoint",
        advice: "Write each listener as NAME://HOST:PORT, with commas between them.",
    }

    fn without_protocol(all: &str, name: &str) {
        name: "listeners/without-protocol",
        code: ServerProperties,
        check: Error,
        message: "Error creating broker listeners from '[{all}]': No security protocol defined \
            for listener {name}",
        help: "(Add {name}:PROTOCOL to listener.security.protocol.map.)",
        advice: "Add the listener to listener.security.protocol.map, as NAME:PROTOCOL.",
    }

    fn name_repeated(all: &str) {
        name: "listeners/name-repeated",
        code: ServerProperties,
        check: Error,
        message: "Error creating broker listeners from '[{all}]': Each listener must have a \
            different name, listeners: [{all}]",
        advice: "Rename one listener, and add the new name to listener.security.protocol.map.",
    }

    fn port_repeated(all: &str) {
        name: "listeners/port-repeated",
        code: ServerProperties,
        check: Error,
        message: "Error creating broker listeners from '[{all}]': Each listener must have a \
            different port, listeners: [{all}]",
        advice: "Give each listener its own port.",
    }

    fn port_of_two_addresses(all: &str, port: i32) {
        name: "listeners/port-of-two-addresses",
        code: ServerProperties,
        check: Error,
        message: "Error creating broker listeners from '[{all}]': If you have two listeners on \
            the same port then one needs to be IPv4 and the other IPv6, listeners: [{all}], port: \
            {port}",
        advice: "Give each listener its own port, or bind one to IPv4 and the other to IPv6.",
    }

    fn port_of_more_hosts(all: &str, port: i32) {
        name: "listeners/port-of-more-hosts",
        code: ServerProperties,
        check: Error,
        message: "Error creating broker listeners from '[{all}]': Each listener must have a \
            different port unless exactly one listener has an IPv4 address and the other IPv6 \
            address, listeners: [{all}], port: {port}",
        advice: "Give each listener its own port.",
    }
}

pub(super) const PLAINTEXT: &str = "PLAINTEXT";
pub(super) const PROTOCOLS: [&str; 4] = [PLAINTEXT, "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/// A security protocol: one of `PROTOCOLS`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Protocol(&'static str);

impl Protocol {
    fn from_name(name: &str) -> Option<Self> {
        let name = name.to_uppercase();
        PROTOCOLS.into_iter().find(|known| *known == name).map(Self)
    }

    pub(crate) const fn name(self) -> StaticText {
        StaticText(self.0)
    }

    pub(crate) fn has_sasl(self) -> bool {
        self.0.starts_with("SASL")
    }

    pub(crate) fn has_tls(self) -> bool {
        self.0.ends_with("SSL")
    }
}

/// The security protocol of each listener name.
pub(super) type ProtocolMap = BTreeMap<String, Protocol>;

/// A listener. An empty host stands for every interface.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Listener {
    /// The name, in capitals (`ListenerName.normalised`).
    pub name: String,
    pub host: String,
    pub port: i32,
}

impl Listener {
    /// Parses `NAME://HOST:PORT`.
    fn parse(entry: &str) -> Option<Self> {
        let (name, address) = entry.rsplit_once("://")?;
        let Address { host, port } = Address::parse(address)?;
        let name = name.to_uppercase();
        Some(Self { name, host, port })
    }
}

/// Returns `controller.listener.names`.
pub fn controller_names(file: &ServerProperties<'_>) -> Result<Vec<String>, Diagnostic> {
    let names = if file.dialect.config().trims_controller_names {
        file.non_empty_list(CONTROLLER_NAMES)?.unwrap_or_default()
    } else {
        let text = file.text(CONTROLLER_NAMES)?.unwrap_or_default();
        let names = text.trim_end_matches(',').split_terminator(',');
        names.map(Into::into).collect()
    };
    if names.is_empty() {
        return Err(file.missing(CONTROLLER_NAMES));
    }
    Ok(names)
}

/// Returns the security protocol of each listener name
/// (`KafkaConfig.effectiveListenerSecurityProtocolMap`).
pub(super) fn protocol_map(
    file: &ServerProperties<'_>,
    controller_names: &[String],
    bound: &[String],
) -> Result<ProtocolMap, Diagnostic> {
    let Some(text) = file.text(PROTOCOL_MAP)? else {
        return Ok(default_protocol_map(controller_names, bound));
    };
    let pairs = text.trim_end_matches(|character| character == ',' || is_blank(character));
    if text.is_empty() {
        return Ok(ProtocolMap::new());
    }
    let mut protocols = BTreeMap::new();
    let refuse = |problem| file.finding(PROTOCOL_MAP, problem);
    for pair in pairs.split(',') {
        let parts = pair.rsplit_once(':');
        let (name, protocol) = parts.ok_or_else(|| refuse(pair_malformed(pair)))?;
        protocols.insert(trim(name), trim(protocol));
    }
    let parse = |(name, protocol): (&str, &str)| {
        let unknown = || refuse(protocol_unknown(protocol));
        Ok((
            name.to_uppercase(),
            Protocol::from_name(protocol).ok_or_else(unknown)?,
        ))
    };
    protocols.into_iter().map(parse).collect()
}

/// Returns the default map, in which each protocol name maps to itself. Controller listeners
/// default to `PLAINTEXT` only if no listener is secured, so that none is left open by accident.
fn default_protocol_map(controller_names: &[String], bound: &[String]) -> ProtocolMap {
    let name_of = |entry: &String| entry.split(':').next().unwrap_or_default().to_uppercase();
    let is_secured = |name: String| name != PLAINTEXT && PROTOCOLS.contains(&name.as_str());
    let controllers = controller_names.iter().cloned();
    let mut used = controllers.clone().chain(bound.iter().map(name_of));
    let mut map = ProtocolMap::from(PROTOCOLS.map(|name| (name.into(), Protocol(name))));
    if !used.any(is_secured) {
        map.extend(controllers.map(|name| (name, Protocol(PLAINTEXT))));
    }
    map
}

/// Parses the entries of `listeners` or `advertised.listeners` (`listenerListToEndPoints`).
pub(crate) fn listeners(
    file: &ServerProperties<'_>,
    key: &str,
    entries: &[String],
    protocols: Option<&ProtocolMap>,
) -> Result<Vec<Listener>, Diagnostic> {
    let printed_list = entries.join(", ");
    let refuse = |problem| file.finding(key, problem);
    let mut listeners = Vec::new();
    for entry in entries {
        let listener =
            Listener::parse(entry).ok_or_else(|| refuse(malformed(&printed_list, entry)))?;
        if protocols.is_some_and(|protocols| !protocols.contains_key(&listener.name)) {
            return Err(refuse(without_protocol(&printed_list, &listener.name)));
        }
        listeners.push(listener);
    }
    let names: BTreeSet<&String> = listeners.iter().map(|listener| &listener.name).collect();
    if names.len() < listeners.len() {
        return Err(refuse(name_repeated(&printed_list)));
    }
    // Advertised listeners may share a port, as behind a load balancer.
    if key == LISTENERS {
        check_ports(&listeners, &printed_list).map_err(refuse)?;
    }
    Ok(listeners)
}

/// Checks that listeners share a port only as one IPv4 and one IPv6 address (KIP-797).
/// `printed_list` is the list as Kafka prints it.
fn check_ports(listeners: &[Listener], printed_list: &str) -> Result<(), Diagnostic> {
    let mut hosts_by_port: BTreeMap<i32, Vec<&str>> = BTreeMap::new();
    // For port 0, the system chooses a free one.
    for listener in listeners.iter().filter(|listener| listener.port != 0) {
        let hosts = hosts_by_port.entry(listener.port).or_default();
        hosts.push(&listener.host);
    }
    for (port, hosts) in hosts_by_port {
        let addresses: Vec<IpAddr> = hosts.iter().filter_map(|host| host.parse().ok()).collect();
        let host_names = hosts.len().saturating_sub(addresses.len());
        if host_names > 1 {
            return Err(port_repeated(printed_list));
        }
        match addresses[..] {
            _ if hosts.len() == 1 => {}
            [first, second] if first.is_ipv4() != second.is_ipv4() && host_names == 0 => {}
            [_, _] => return Err(port_of_two_addresses(printed_list, port)),
            _ => return Err(port_of_more_hosts(printed_list, port)),
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::properties::testing::assert_refused;

    #[test]
    fn refuses_a_malformed_listener() {
        assert_refused(
            &["advertised.listeners=localhost:23092"],
            "Error creating broker listeners from '[localhost:23092]': Unable to parse \
             localhost:23092 to a broker endpoint",
        );
        assert_refused(
            &["advertised.listeners=PLAINTEXT://localhost"],
            "Error creating broker listeners from '[PLAINTEXT://localhost]': Unable to parse \
             PLAINTEXT://localhost to a broker endpoint",
        );
        assert_refused(
            &["advertised.listeners=PLAINTEXT://${HOST_IP}:23092"],
            "Error creating broker listeners from '[PLAINTEXT://${HOST_IP}:23092]': Unable to \
             parse PLAINTEXT://${HOST_IP}:23092 to a broker endpoint",
        );
    }

    #[test]
    fn refuses_a_repeated_name_or_port() {
        assert_refused(
            &["advertised.listeners=PLAINTEXT://localhost:23092,PLAINTEXT://localhost:23094"],
            "Error creating broker listeners from '[PLAINTEXT://localhost:23092, \
             PLAINTEXT://localhost:23094]': Each listener must have a different name, \
             listeners: [PLAINTEXT://localhost:23092, PLAINTEXT://localhost:23094]",
        );
        assert_refused(
            &["listeners=PLAINTEXT://0.0.0.0:23093,CONTROLLER://0.0.0.0:23093"],
            "Error creating broker listeners from '[PLAINTEXT://0.0.0.0:23093, \
             CONTROLLER://0.0.0.0:23093]': If you have two listeners on the same port then \
             one needs to be IPv4 and the other IPv6, listeners: [PLAINTEXT://0.0.0.0:23093, \
             CONTROLLER://0.0.0.0:23093], port: 23093",
        );
    }

    #[test]
    fn refuses_a_listener_without_a_protocol() {
        assert_refused(
            &["listeners=PLAINTEXT://localhost:23092,\
                 CONTROLLER://localhost:23093,HOST://localhost:23094"],
            "Error creating broker listeners from '[PLAINTEXT://localhost:23092, \
             CONTROLLER://localhost:23093, HOST://localhost:23094]': No security protocol \
             defined for listener HOST (Add HOST:PROTOCOL to listener.security.protocol.map.)",
        );
        assert_refused(
            &["listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:CONTROLLER"],
            "Invalid security protocol `CONTROLLER` defined in listener.security.protocol.map",
        );
    }

    #[test]
    fn requires_the_controller_listener_names() {
        assert_refused(
            &["controller.listener.names"],
            "Missing required configuration \"controller.listener.names\" which has no default \
             value.",
        );
    }
}
