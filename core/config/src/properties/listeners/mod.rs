//! Reads a node's listeners, and checks them against its roles (`KafkaConfig.validateValues`).

pub(crate) mod parse;
mod partial;
pub(crate) mod releases;

use alloc::string::String;
use alloc::vec::Vec;

use super::identity::Roles;
use super::keys::{
    ADVERTISED, CONTROLLER_NAMES, EARLY_START, INTER_BROKER, INTER_BROKER_PROTOCOL, LISTENERS,
    PROTOCOL_MAP,
};
use super::server_properties::{ServerProperties, not_one_of};
use crate::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use parse::{PLAINTEXT, PROTOCOLS, ProtocolMap};

pub use parse::{Listener, Protocol, controller_names};

declare_rules! {
    fn port_too_large(key: &str, name: &str, port: i32) {
        name: "listeners/port-too-large",
        code: ServerProperties,
        check: Error,
        message: "{key} has the port {port} for {name}, but the highest port is 65535.",
        advice: "Choose a port up to 65535.",
    }

    fn inter_broker_twice() {
        name: "listeners/inter-broker-twice",
        code: ServerProperties,
        check: Error,
        message: "Only one of inter.broker.listener.name and security.inter.broker.protocol \
            should be set.",
        advice: "Keep inter.broker.listener.name, and remove security.inter.broker.protocol.",
    }

    fn inter_broker_without_protocol(name: &str) {
        name: "listeners/inter-broker-without-protocol",
        code: ServerProperties,
        check: Error,
        message: "Listener with name {name} defined in inter.broker.listener.name not found in \
            listener.security.protocol.map.",
        advice: "Correct inter.broker.listener.name, or add it to listener.security.protocol.map.",
    }

    fn inter_broker_of_controller() {
        name: "listeners/inter-broker-of-controller",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: controller.listener.names must not contain an explicitly \
            set inter.broker.listener.name configuration value when process.roles=controller'",
        advice: "Remove inter.broker.listener.name from this controller, or set it to the \
                 brokers' listener.",
    }

    fn inter_broker_not_advertised(advertised: &str) {
        name: "listeners/inter-broker-not-advertised",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: inter.broker.listener.name must be a listener name defined \
            in advertised.listeners. The valid options based on currently configured listeners \
            are {advertised}",
        advice: "Set inter.broker.listener.name to one of the advertised listeners.",
    }

    fn controller_has_others() {
        name: "listeners/controller-has-others",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: The listeners config must only contain KRaft controller \
            listeners from controller.listener.names when process.roles=controller",
        advice: "Remove the broker listeners from this controller's listeners, and write \
                 controller.listener.names in upper case.",
    }

    fn controller_has_none() {
        name: "listeners/controller-has-none",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: controller.listener.names must contain at least one value \
            appearing in the 'listeners' configuration when running the KRaft controller role",
        advice: "Write controller.listener.names in upper case, to which Kafka converts the names in \
                 listeners. Each of its names must be in listeners.",
    }

    fn controller_lacks_one() {
        name: "listeners/controller-lacks-one",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: controller.listener.names must only contain values \
            appearing in the 'listeners' configuration when running the KRaft controller role",
        advice: "Write each name of controller.listener.names in upper case, and define it in \
                 listeners.",
    }

    fn broker_has_controllers() {
        name: "listeners/broker-has-controllers",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: controller.listener.names must not contain a value \
            appearing in the 'listeners' configuration when running KRaft with just the broker \
            role",
        advice: "Remove the controller listener from this broker's listeners. Keep \
                 controller.listener.names.",
    }

    fn controller_without_protocol(name: &str) {
        name: "listeners/controller-without-protocol",
        code: ServerProperties,
        check: Error,
        message: "Controller listener with name {name} defined in controller.listener.names not \
            found in listener.security.protocol.map  (an explicit security mapping for each \
            controller listener is required if listener.security.protocol.map is non-empty, or if \
            there are security protocols other than PLAINTEXT in use)",
        advice: "Add the controller listener to listener.security.protocol.map, as NAME:PROTOCOL.",
    }

    fn not_routable() {
        name: "listeners/not-routable",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: advertised.listeners cannot use the nonroutable \
            meta-address 0.0.0.0.",
        help: "Use a routable IP address.",
    }

    fn none_advertised() {
        name: "listeners/none-advertised",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: There must be at least one broker advertised listener. \
            Perhaps all listeners appear in controller.listener.names?",
        advice: "Give the broker a listener that is not in controller.listener.names, and advertise \
                 it.",
    }

    fn advertised_not_bound(advertised: &str, bound: &str) {
        name: "listeners/advertised-not-bound",
        code: ServerProperties,
        check: Error,
        message: "requirement failed: advertised.listeners listener names must be equal to or a \
            subset of the ones defined in listeners. Found {advertised}. The valid options based \
            on the current configuration are {bound}",
        advice: "Add the listener to listeners, or remove it from advertised.listeners.",
    }

    fn early_not_bound(name: &str) {
        name: "listeners/early-not-bound",
        code: ServerProperties,
        check: Error,
        message: "early.start.listeners contains listener {name}, but this is not contained in \
            listeners or controller.listener.names",
        advice: "Correct the name in early.start.listeners, or remove it.",
    }
}

const DEFAULT_LISTENER: &str = "PLAINTEXT://:9092";
const WILDCARD_HOST: &str = "0.0.0.0";

/// A listener rule. It passes if a key that it needs is unknown.
type ListenerCheck = fn(&Listeners, &ServerProperties<'_>, Roles) -> Result<(), Diagnostic>;

/// The rules that Kafka applies before it looks for the node among the voters.
pub(crate) const CHECKS_BEFORE_VOTERS: [ListenerCheck; 2] = [
    Listeners::check_only_controller,
    Listeners::check_inter_broker_is_distinct,
];

/// The rules that Kafka applies afterwards, in Kafka's order.
pub(crate) const CHECKS_AFTER_VOTERS: [ListenerCheck; 5] = [
    Listeners::check_controller_names,
    Listeners::check_any_advertised,
    Listeners::check_inter_broker_advertised,
    Listeners::check_advertised_bound,
    Listeners::check_routable,
];

/// The listeners of a node. In a partly known configuration, an unknown list is empty.
#[derive(Debug, Clone)]
pub struct Listeners {
    /// `listeners`.
    pub bound: Vec<Listener>,
    /// `advertised.listeners`, if it is set.
    pub advertised: Option<Vec<Listener>>,
    /// `controller.listener.names`, as typed. The node connects to the quorum with the first.
    pub controller_names: Vec<String>,
    protocols: Option<ProtocolMap>,
    knows_bound: bool,
    /// True if `advertised.listeners` is known, or is certainly not set.
    knows_advertised: bool,
}

impl Listeners {
    pub(crate) fn read(
        file: &ServerProperties<'_>,
        controller_names: Vec<String>,
    ) -> Result<Self, Diagnostic> {
        let bound = bound_entries(file)?;
        let advertised = file.non_empty_list(ADVERTISED)?;
        let protocols = Some(parse::protocol_map(file, &controller_names, &bound)?);
        let parse =
            |key, entries: &[String]| parse::listeners(file, key, entries, protocols.as_ref());
        Ok(Self {
            bound: parse(LISTENERS, &bound)?,
            advertised: advertised
                .map(|entries| parse(ADVERTISED, &entries))
                .transpose()?,
            controller_names,
            protocols,
            knows_bound: true,
            knows_advertised: true,
        })
    }

    /// Runs the checks in order, and returns the first error.
    pub(crate) fn check(
        &self,
        checks: &[ListenerCheck],
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        checks.iter().try_for_each(|rule| rule(self, file, roles))
    }

    pub(crate) fn protocol(&self, name: &str) -> Option<Protocol> {
        self.protocols.as_ref()?.get(name).copied()
    }

    fn lacks_protocol(&self, name: &str) -> bool {
        self.protocols.is_some() && self.protocol(name).is_none()
    }

    pub(crate) const fn knows_bound_and_controller_names(&self) -> bool {
        self.knows_bound && !self.controller_names.is_empty()
    }

    /// Returns whether all of the broker's advertised listeners are known.
    pub const fn knows_broker_endpoints(&self) -> bool {
        self.knows_advertised
            && (self.advertised.is_some() || self.knows_bound_and_controller_names())
    }

    /// Returns the name of the listener with which the node connects to the controllers.
    pub fn quorum_listener_name(&self) -> Option<String> {
        Some(self.controller_names.first()?.to_uppercase())
    }

    fn is_controller_listener(&self, listener: &Listener) -> bool {
        self.controller_names.contains(&listener.name)
    }

    pub(crate) fn is_bound(&self, name: &str) -> bool {
        self.bound.iter().any(|listener| listener.name == name)
    }

    /// Returns the controller's advertised listeners, with the quorum's listener first
    /// (`KafkaConfig.effectiveAdvertisedControllerListeners`).
    pub fn controller_endpoints(&self) -> Vec<Listener> {
        let endpoint_for = |name: &String| {
            let has_name = |listener: &&Listener| {
                self.is_controller_listener(listener) && listener.name == name.to_uppercase()
            };
            let advertised = self.advertised.iter().flatten().find(has_name).cloned();
            advertised.or_else(|| {
                let mut bound = self.bound.iter().find(has_name)?.clone();
                // Kafka advertises the machine's own name instead.
                if bound.host == WILDCARD_HOST {
                    bound.host.clear();
                }
                Some(bound)
            })
        };
        self.controller_names
            .iter()
            .filter_map(endpoint_for)
            .collect()
    }

    /// Returns the listeners at which the broker is reached
    /// (`KafkaConfig.effectiveAdvertisedBrokerListeners`).
    pub fn broker_endpoints(&self) -> impl Iterator<Item = &Listener> {
        let all = self.advertised.as_ref().unwrap_or(&self.bound).iter();
        all.filter(|listener| !self.is_controller_listener(listener))
    }

    /// Returns the name of the listener that brokers use among each other
    /// (`KafkaConfig.getInterBrokerListenerNameAndSecurityProtocol`).
    pub(crate) fn inter_broker(&self, file: &ServerProperties<'_>) -> Result<String, Diagnostic> {
        let name = file.text(INTER_BROKER)?.map(|name| name.to_uppercase());
        match (name, file.text(INTER_BROKER_PROTOCOL)?) {
            (Some(_), Some(_)) => Err(file.finding(INTER_BROKER, inter_broker_twice())),
            (Some(name), None) if !self.lacks_protocol(&name) => Ok(name),
            (Some(name), None) => {
                Err(file.finding(INTER_BROKER, inter_broker_without_protocol(&name)))
            }
            (None, Some(protocol)) if !PROTOCOLS.contains(&protocol.as_str()) => {
                let allowed = StaticText("PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL");
                let problem = not_one_of(INTER_BROKER_PROTOCOL, &protocol, allowed);
                Err(file.finding(INTER_BROKER_PROTOCOL, problem))
            }
            (None, protocol) => Ok(protocol.unwrap_or_else(|| PLAINTEXT.into())),
        }
    }

    /// Checks that a controller-only node has no broker listener.
    fn check_only_controller(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        let has_others = roles.is_only_controller()
            && self.knows_bound_and_controller_names()
            && self.controller_endpoints().len() != self.bound.len();
        file.require(LISTENERS, !has_others, controller_has_others)
    }

    /// Checks that a controller-only node does not use a controller listener as the inter-broker
    /// listener.
    fn check_inter_broker_is_distinct(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        let is_distinct = !roles.is_only_controller()
            || !file.dialect.config().checks_inter_broker_on_controller
            || !file.has(INTER_BROKER)
            || !self.controller_names.contains(&self.inter_broker(file)?);
        file.require(INTER_BROKER, is_distinct, inter_broker_of_controller)
    }

    /// Checks that a controller listens on each controller listener. A broker only connects to
    /// them, so it needs just their security protocols.
    fn check_controller_names(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        let mut are_bound = self.controller_names.iter().map(|name| self.is_bound(name));
        if roles.is_controller && self.knows_bound_and_controller_names() {
            let has_one = !self.controller_endpoints().is_empty();
            file.require(CONTROLLER_NAMES, has_one, controller_has_none)?;
            let has_all = are_bound.all(|is_bound| is_bound);
            return file.require(CONTROLLER_NAMES, has_all, controller_lacks_one);
        }
        let has_one = roles.is_only_broker() && are_bound.any(|is_bound| is_bound);
        file.require(LISTENERS, !has_one, broker_has_controllers)?;
        let mut names = self.controller_names.iter().map(|name| name.to_uppercase());
        match names.find(|name| self.lacks_protocol(name)) {
            Some(name) => Err(file.finding(PROTOCOL_MAP, controller_without_protocol(&name))),
            None => Ok(()),
        }
    }

    fn check_any_advertised(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        let has_none = roles.is_broker
            && self.knows_broker_endpoints()
            && self.broker_endpoints().next().is_none();
        file.require(ADVERTISED, !has_none, none_advertised)
    }

    /// Checks that a broker advertises its inter-broker listener.
    fn check_inter_broker_advertised(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        if !roles.is_broker || !self.knows_broker_endpoints() || !is_inter_broker_final(file) {
            return Ok(());
        }
        let advertised = names(self.broker_endpoints());
        let is_advertised = advertised.contains(&self.inter_broker(file)?.as_str());
        let not_advertised = || inter_broker_not_advertised(&advertised.join(","));
        file.require(INTER_BROKER, is_advertised, not_advertised)
    }

    /// Checks that a broker advertises only listeners that it has.
    fn check_advertised_bound(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        if !roles.is_broker || !self.knows_bound_and_controller_names() {
            return Ok(());
        }
        let advertised = names(self.broker_endpoints());
        let are_bound = advertised.iter().all(|name| self.is_bound(name));
        file.require(ADVERTISED, are_bound, || {
            let bound = names(self.bound.iter());
            advertised_not_bound(&advertised.join(","), &bound.join(","))
        })
    }

    /// Checks that others can connect to what the node advertises.
    fn check_routable(&self, file: &ServerProperties<'_>, _: Roles) -> Result<(), Diagnostic> {
        let controller_endpoints = self.controller_endpoints();
        let mut advertised = self.broker_endpoints().chain(&controller_endpoints);
        let is_routable = !self.knows_broker_endpoints()
            || advertised.all(|listener| listener.host != WILDCARD_HOST);
        file.require(ADVERTISED, is_routable, not_routable)
    }

    /// Checks the port range, which `KafkaConfig` does not. A node stops when it binds or registers
    /// a port that is too large (`BrokerRegistrationRequest`).
    pub(crate) fn check_port_range(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), Diagnostic> {
        let check = |key, Listener { name, port, .. }: &Listener| {
            let is_in_range = *port <= i32::from(u16::MAX);
            file.require(key, is_in_range, || port_too_large(key, name, *port))
        };
        for listener in &self.bound {
            check(LISTENERS, listener)?;
        }
        if roles.is_broker && !self.controller_names.is_empty() {
            for listener in self.broker_endpoints() {
                check(ADVERTISED, listener)?;
            }
        }
        Ok(())
    }

    /// Checks that the listeners that start early exist (`KafkaConfig.earlyStartListeners`).
    pub(crate) fn check_early_start(&self, file: &ServerProperties<'_>) -> Result<(), Diagnostic> {
        let mut names = file.list(EARLY_START)?.into_iter().flatten();
        let is_absent = |name: &String| self.knows_bound && !self.is_bound(name);
        let Some(name) = names.find(|name| !name.is_empty() && is_absent(name)) else {
            return Ok(());
        };
        Err(file.finding(EARLY_START, early_not_bound(&name)))
    }
}

fn bound_entries(file: &ServerProperties<'_>) -> Result<Vec<String>, Diagnostic> {
    let entries = file.non_empty_list(LISTENERS)?;
    Ok(entries.unwrap_or_else(|| Vec::from([DEFAULT_LISTENER.into()])))
}

/// Returns whether no unread source can change the inter-broker listener. Either key is enough,
/// because Kafka refuses both together.
fn is_inter_broker_final(file: &ServerProperties<'_>) -> bool {
    file.is_final(INTER_BROKER) || file.has(INTER_BROKER_PROTOCOL)
}

fn names<'a>(listeners: impl Iterator<Item = &'a Listener>) -> Vec<&'a str> {
    listeners.map(|listener| listener.name.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use crate::properties::testing::{accepted, assert_refused};

    #[test]
    fn accepts_the_listeners_of_each_role() {
        let config = accepted(&[
            "advertised.listeners",
            "inter.broker.listener.name",
            "process.roles=controller",
            "listeners=CONTROLLER://localhost:23093",
        ]);
        assert_eq!(config.listeners.controller_endpoints()[0].port, 23093);
        let config = accepted(&["advertised.listeners"]);
        assert_eq!(config.listeners.controller_endpoints()[0].port, 23093);
        let config = accepted(&[
            "advertised.listeners=PLAINTEXT://localhost:23092,CONTROLLER://localhost:23093",
        ]);
        assert_eq!(config.listeners.controller_endpoints()[0].port, 23093);
    }

    #[test]
    fn refuses_to_advertise_every_interface() {
        assert_refused(
            &[
                "advertised.listeners",
                "listeners=PLAINTEXT://0.0.0.0:23092,CONTROLLER://localhost:23093",
            ],
            "requirement failed: advertised.listeners cannot use the nonroutable meta-address \
             0.0.0.0. Use a routable IP address.",
        );
        assert_refused(
            &["advertised.listeners=PLAINTEXT://localhost:23092,CONTROLLER://0.0.0.0:23093"],
            "requirement failed: advertised.listeners cannot use the nonroutable meta-address \
             0.0.0.0. Use a routable IP address.",
        );
    }

    #[test]
    fn refuses_to_advertise_a_listener_that_is_not_bound() {
        assert_refused(
            &[
                "advertised.listeners=PLAINTEXT://localhost:23092,HOST://localhost:23094",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,\
                 CONTROLLER:PLAINTEXT,HOST:PLAINTEXT",
            ],
            "requirement failed: advertised.listeners listener names must be equal to or a \
             subset of the ones defined in listeners. Found PLAINTEXT,HOST. The valid options \
             based on the current configuration are PLAINTEXT,CONTROLLER",
        );
    }

    #[test]
    fn refuses_a_wrong_listener_between_brokers() {
        assert_refused(
            &[
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,\
                 CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT",
                "inter.broker.listener.name=INTERNAL",
            ],
            "requirement failed: inter.broker.listener.name must be a listener name defined in \
             advertised.listeners. The valid options based on currently configured listeners \
             are PLAINTEXT",
        );
        assert_refused(
            &["inter.broker.listener.name=CONTROLLER"],
            "requirement failed: inter.broker.listener.name must be a listener name defined in \
             advertised.listeners. The valid options based on currently configured listeners \
             are PLAINTEXT",
        );
        assert_refused(
            &["security.inter.broker.protocol=PLAINTEXT"],
            "Only one of inter.broker.listener.name and security.inter.broker.protocol should \
             be set.",
        );
    }

    #[test]
    fn refuses_listeners_that_do_not_fit_the_roles() {
        assert_refused(
            &[
                "advertised.listeners",
                "listeners=CONTROLLER://localhost:23093",
            ],
            "requirement failed: There must be at least one broker advertised listener. Perhaps \
             all listeners appear in controller.listener.names?",
        );
        assert_refused(
            &["advertised.listeners", "process.roles=controller"],
            "requirement failed: The listeners config must only contain KRaft controller \
             listeners from controller.listener.names when process.roles=controller",
        );
    }

    #[test]
    fn refuses_an_early_listener_that_is_not_bound() {
        assert_refused(
            &["early.start.listeners=NOPE"],
            "early.start.listeners contains listener NOPE, but this is not contained in \
             listeners or controller.listener.names",
        );
    }
}
