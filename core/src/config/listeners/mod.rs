//! The listeners of a node, and how they have to fit its roles (`KafkaConfig.validateValues`).

mod parse;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::identity::Roles;
use super::keys::{
    ADVERTISED, CONTROLLER_NAMES, EARLY_START, INTER_BROKER, INTER_BROKER_PROTOCOL, LISTENERS,
    PROTOCOL_MAP,
};
use super::properties::ServerProperties;
use super::refusal::RefusedLine;
use parse::{PLAINTEXT, PROTOCOLS, ProtocolMap};

pub(super) use parse::{Listener, Protocol, controller_names};

const DEFAULT_LISTENER: &str = "PLAINTEXT://:9092";
const EVERY_INTERFACE: &str = "0.0.0.0";

#[derive(Debug, Clone)]
pub(super) struct Listeners {
    /// `listeners`.
    pub(super) bound: Vec<Listener>,
    /// `advertised.listeners`, if it is set.
    pub(super) advertised: Option<Vec<Listener>>,
    /// `controller.listener.names`, as typed. The node connects to the quorum with the first.
    pub(super) controller_names: Vec<String>,
    protocols: ProtocolMap,
}

impl Listeners {
    pub(super) fn read(
        file: &ServerProperties<'_>,
        controller_names: Vec<String>,
    ) -> Result<Self, RefusedLine> {
        let bound = file.filled_list(LISTENERS)?;
        let bound = bound.unwrap_or_else(|| Vec::from([DEFAULT_LISTENER.into()]));
        let advertised = file.filled_list(ADVERTISED)?;
        let protocols = parse::protocol_map(file, &controller_names, &bound)?;
        let parse = |key, entries: &[String]| parse::listeners(file, key, entries, &protocols);
        Ok(Self {
            bound: parse(LISTENERS, &bound)?,
            advertised: advertised
                .map(|entries| parse(ADVERTISED, &entries))
                .transpose()?,
            controller_names,
            protocols,
        })
    }

    pub(super) fn protocol(&self, name: &str) -> Option<Protocol> {
        self.protocols.get(name).copied()
    }

    /// Returns the name of the listener with which the node connects to the controllers.
    pub(super) fn of_quorum(&self) -> Option<String> {
        Some(self.controller_names.first()?.to_uppercase())
    }

    fn is_of_controller(&self, listener: &Listener) -> bool {
        self.controller_names.contains(&listener.name)
    }

    pub(super) fn is_bound(&self, name: &str) -> bool {
        self.bound.iter().any(|listener| listener.name == name)
    }

    /// Returns the listeners at which the controller is reached, the one of the quorum first
    /// (`KafkaConfig.effectiveAdvertisedControllerListeners`).
    pub(super) fn of_controller(&self) -> Vec<Listener> {
        let named = |name: &String| {
            let has_name = |listener: &&Listener| {
                self.is_of_controller(listener) && listener.name == name.to_uppercase()
            };
            let advertised = self.advertised.iter().flatten().find(has_name).cloned();
            advertised.or_else(|| {
                let mut bound = self.bound.iter().find(has_name)?.clone();
                // Kafka advertises the machine's own name instead.
                if bound.host == EVERY_INTERFACE {
                    bound.host.clear();
                }
                Some(bound)
            })
        };
        self.controller_names.iter().filter_map(named).collect()
    }

    /// Returns the listeners at which the broker is reached
    /// (`KafkaConfig.effectiveAdvertisedBrokerListeners`).
    pub(super) fn of_broker(&self) -> impl Iterator<Item = &Listener> {
        let all = self.advertised.as_ref().unwrap_or(&self.bound).iter();
        all.filter(|listener| !self.is_of_controller(listener))
    }

    /// Returns the name of the listener that brokers use among each other
    /// (`KafkaConfig.getInterBrokerListenerNameAndSecurityProtocol`).
    pub(super) fn inter_broker(&self, file: &ServerProperties<'_>) -> Result<String, RefusedLine> {
        let name = file.text(INTER_BROKER)?.map(|name| name.to_uppercase());
        match (name, file.text(INTER_BROKER_PROTOCOL)?) {
            (Some(_), Some(_)) => {
                let text = format!(
                    "Only one of {INTER_BROKER} and {INTER_BROKER_PROTOCOL} should be set."
                );
                Err(file.refuse(INTER_BROKER, &text))
            }
            (Some(name), None) if self.protocols.contains_key(&name) => Ok(name),
            (Some(name), None) => {
                let text = format!(
                    "Listener with name {name} defined in {INTER_BROKER} not found in \
                     {PROTOCOL_MAP}."
                );
                Err(file.refuse(INTER_BROKER, &text))
            }
            (None, Some(protocol)) if !PROTOCOLS.contains(&protocol.as_str()) => {
                let why = format!("String must be one of: {}", PROTOCOLS.join(", "));
                Err(file.invalid(INTER_BROKER_PROTOCOL, &protocol, &why))
            }
            (None, protocol) => Ok(protocol.unwrap_or_else(|| PLAINTEXT.into())),
        }
    }

    /// Checks that a node that is only a controller has no listener of a broker.
    pub(super) fn check_only_controller(
        &self,
        file: &ServerProperties<'_>,
    ) -> Result<(), RefusedLine> {
        let text = "The listeners config must only contain KRaft controller listeners from \
                    controller.listener.names when process.roles=controller";
        let has_no_other = self.of_controller().len() == self.bound.len();
        file.require(LISTENERS, has_no_other, text)?;
        let text = "controller.listener.names must not contain an explicitly set \
                    inter.broker.listener.name configuration value when process.roles=controller'";
        let is_apart = !file.dialect.is_since("4.0")
            || !file.has(INTER_BROKER)
            || !self.controller_names.contains(&self.inter_broker(file)?);
        file.require(INTER_BROKER, is_apart, text)
    }

    /// Checks that a controller listens on each controller listener. A broker only connects to
    /// them, so it needs just their security protocols.
    pub(super) fn check_controller_names(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), RefusedLine> {
        const APPEARING: &str = "appearing in the 'listeners' configuration when running";
        let mut are_bound = self.controller_names.iter().map(|name| self.is_bound(name));
        if roles.is_controller {
            let text = format!(
                "{CONTROLLER_NAMES} must contain at least one value {APPEARING} the KRaft \
                 controller role"
            );
            file.require(CONTROLLER_NAMES, !self.of_controller().is_empty(), &text)?;
            let text = format!(
                "{CONTROLLER_NAMES} must only contain values {APPEARING} the KRaft controller role"
            );
            return file.require(CONTROLLER_NAMES, are_bound.all(|is_bound| is_bound), &text);
        }
        let text = format!(
            "{CONTROLLER_NAMES} must not contain a value {APPEARING} KRaft with just the broker role"
        );
        file.require(LISTENERS, !are_bound.any(|is_bound| is_bound), &text)?;
        let mut names = self.controller_names.iter().map(|name| name.to_uppercase());
        let Some(name) = names.find(|name| !self.protocols.contains_key(name)) else {
            return Ok(());
        };
        let text = format!(
            "Controller listener with name {name} defined in {CONTROLLER_NAMES} not found in \
             {PROTOCOL_MAP}  (an explicit security mapping for each controller listener is required \
             if {PROTOCOL_MAP} is non-empty, or if there are security protocols other than \
             PLAINTEXT in use)"
        );
        Err(file.refuse(PROTOCOL_MAP, &text))
    }

    /// Checks that others can connect to what the node advertises.
    pub(super) fn check_advertised(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), RefusedLine> {
        if roles.is_broker {
            self.check_advertised_names(file)?;
        }
        let of_controller = self.of_controller();
        let mut advertised = self.of_broker().chain(&of_controller);
        let is_routable = advertised.all(|listener| listener.host != EVERY_INTERFACE);
        let text = "advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a \
                    routable IP address.";
        file.require(ADVERTISED, is_routable, text)
    }

    /// Checks that a broker advertises the listener between brokers, and only listeners that it has.
    fn check_advertised_names(&self, file: &ServerProperties<'_>) -> Result<(), RefusedLine> {
        let advertised = names(self.of_broker());
        let text = "There must be at least one broker advertised listener. Perhaps all listeners \
                    appear in controller.listener.names?";
        file.require(ADVERTISED, !advertised.is_empty(), text)?;
        let found = advertised.join(",");
        let text = format!(
            "{INTER_BROKER} must be a listener name defined in {ADVERTISED}. The valid options \
             based on currently configured listeners are {found}"
        );
        let is_advertised = advertised.contains(&self.inter_broker(file)?.as_str());
        file.require(INTER_BROKER, is_advertised, &text)?;
        let text = format!(
            "{ADVERTISED} listener names must be equal to or a subset of the ones defined in \
             listeners. Found {found}. The valid options based on the current configuration are {}",
            names(self.bound.iter()).join(",")
        );
        let are_bound = advertised.iter().all(|name| self.is_bound(name));
        file.require(ADVERTISED, are_bound, &text)
    }

    /// Checks the ports, which `KafkaConfig` takes for any number. A node stops when it binds one that
    /// is too large, or registers it (`BrokerRegistrationRequest`).
    pub(super) fn check_port_range(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), RefusedLine> {
        let bound = self.bound.iter().map(|listener| (LISTENERS, listener));
        let registered = self.of_broker().filter(|_| roles.is_broker);
        let mut all = bound.chain(registered.map(|listener| (ADVERTISED, listener)));
        match all.find(|(_, listener)| listener.port > i32::from(u16::MAX)) {
            Some((key, Listener { name, port, .. })) => {
                let text = format!("{key} has the port {port} for {name}, but ports end at 65535.");
                Err(file.refuse(key, &text))
            }
            None => Ok(()),
        }
    }

    /// Checks that the listeners that start early exist (`KafkaConfig.earlyStartListeners`).
    pub(super) fn check_early_start(&self, file: &ServerProperties<'_>) -> Result<(), RefusedLine> {
        let mut names = file.list(EARLY_START)?.into_iter().flatten();
        let Some(name) = names.find(|name| !name.is_empty() && !self.is_bound(name)) else {
            return Ok(());
        };
        let text = format!(
            "{EARLY_START} contains listener {name}, but this is not contained in listeners or \
             {CONTROLLER_NAMES}"
        );
        Err(file.refuse(EARLY_START, &text))
    }
}

fn names<'a>(listeners: impl Iterator<Item = &'a Listener>) -> Vec<&'a str> {
    listeners.map(|listener| listener.name.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use crate::config::testing::{accepted, assert_refused};

    #[test]
    fn accepts_the_listeners_of_each_role() {
        let config = accepted(&[
            "advertised.listeners",
            "inter.broker.listener.name",
            "process.roles=controller",
            "listeners=CONTROLLER://localhost:23093",
        ]);
        assert_eq!(config.listeners.of_controller()[0].port, 23093);
        let config = accepted(&["advertised.listeners"]);
        assert_eq!(config.listeners.of_controller()[0].port, 23093);
        let config = accepted(&[
            "advertised.listeners=PLAINTEXT://localhost:23092,CONTROLLER://localhost:23093",
        ]);
        assert_eq!(config.listeners.of_controller()[0].port, 23093);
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
