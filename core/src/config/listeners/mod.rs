//! The listeners of a node, and how they have to fit its roles (`KafkaConfig.validateValues`).

mod parse;

use alloc::string::String;
use alloc::vec::Vec;

use super::identity::Roles;
use super::keys::{
    ADVERTISED, CONTROLLER_NAMES, EARLY_START, INTER_BROKER, INTER_BROKER_PROTOCOL, LISTENERS,
    PROTOCOL_MAP,
};
use super::properties::ServerProperties;
use crate::problems::configuration::{Words, listeners as problem, reading};
use crate::rules::configuration::ConfigFinding;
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
    ) -> Result<Self, ConfigFinding> {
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
    pub(super) fn inter_broker(
        &self,
        file: &ServerProperties<'_>,
    ) -> Result<String, ConfigFinding> {
        let name = file.text(INTER_BROKER)?.map(|name| name.to_uppercase());
        match (name, file.text(INTER_BROKER_PROTOCOL)?) {
            (Some(_), Some(_)) => Err(file.finding(INTER_BROKER, problem::inter_broker_twice())),
            (Some(name), None) if self.protocols.contains_key(&name) => Ok(name),
            (Some(name), None) => {
                Err(file.finding(INTER_BROKER, problem::inter_broker_without_protocol(&name)))
            }
            (None, Some(protocol)) if !PROTOCOLS.contains(&protocol.as_str()) => {
                let allowed = Words("PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL");
                let problem = reading::not_one_of(INTER_BROKER_PROTOCOL, &protocol, allowed);
                Err(file.finding(INTER_BROKER_PROTOCOL, problem))
            }
            (None, protocol) => Ok(protocol.unwrap_or_else(|| PLAINTEXT.into())),
        }
    }

    /// Checks that a node that is only a controller has no listener of a broker.
    pub(super) fn check_only_controller(
        &self,
        file: &ServerProperties<'_>,
    ) -> Result<(), ConfigFinding> {
        let has_no_other = self.of_controller().len() == self.bound.len();
        file.require(LISTENERS, has_no_other, problem::controller_has_others)?;
        let is_apart = !file.dialect.is_since("4.0")
            || !file.has(INTER_BROKER)
            || !self.controller_names.contains(&self.inter_broker(file)?);
        file.require(INTER_BROKER, is_apart, problem::inter_broker_of_controller)
    }

    /// Checks that a controller listens on each controller listener. A broker only connects to
    /// them, so it needs just their security protocols.
    pub(super) fn check_controller_names(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), ConfigFinding> {
        let mut are_bound = self.controller_names.iter().map(|name| self.is_bound(name));
        if roles.is_controller {
            let has_one = !self.of_controller().is_empty();
            file.require(CONTROLLER_NAMES, has_one, problem::controller_has_none)?;
            let has_all = are_bound.all(|is_bound| is_bound);
            return file.require(CONTROLLER_NAMES, has_all, problem::controller_lacks_one);
        }
        let has_none = !are_bound.any(|is_bound| is_bound);
        file.require(LISTENERS, has_none, problem::broker_has_controllers)?;
        let mut names = self.controller_names.iter().map(|name| name.to_uppercase());
        match names.find(|name| !self.protocols.contains_key(name)) {
            Some(name) => {
                Err(file.finding(PROTOCOL_MAP, problem::controller_without_protocol(&name)))
            }
            None => Ok(()),
        }
    }

    /// Checks that others can connect to what the node advertises.
    pub(super) fn check_advertised(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), ConfigFinding> {
        if roles.is_broker {
            self.check_advertised_names(file)?;
        }
        let of_controller = self.of_controller();
        let mut advertised = self.of_broker().chain(&of_controller);
        let is_routable = advertised.all(|listener| listener.host != EVERY_INTERFACE);
        file.require(ADVERTISED, is_routable, problem::not_routable)
    }

    /// Checks that a broker advertises the listener between brokers, and only listeners that it has.
    fn check_advertised_names(&self, file: &ServerProperties<'_>) -> Result<(), ConfigFinding> {
        let advertised = names(self.of_broker());
        file.require(ADVERTISED, !advertised.is_empty(), problem::none_advertised)?;
        let found = advertised.join(",");
        let is_advertised = advertised.contains(&self.inter_broker(file)?.as_str());
        let not_advertised = || problem::inter_broker_not_advertised(&found);
        file.require(INTER_BROKER, is_advertised, not_advertised)?;
        let are_bound = advertised.iter().all(|name| self.is_bound(name));
        let not_bound =
            || problem::advertised_not_bound(&found, &names(self.bound.iter()).join(","));
        file.require(ADVERTISED, are_bound, not_bound)
    }

    /// Checks the ports, which `KafkaConfig` takes for any number. A node stops when it binds one that
    /// is too large, or registers it (`BrokerRegistrationRequest`).
    pub(super) fn check_port_range(
        &self,
        file: &ServerProperties<'_>,
        roles: Roles,
    ) -> Result<(), ConfigFinding> {
        let check = |key, Listener { name, port, .. }: &Listener| {
            let is_in_range = *port <= i32::from(u16::MAX);
            file.require(key, is_in_range, || {
                problem::port_too_large(key, name, *port)
            })
        };
        for listener in &self.bound {
            check(LISTENERS, listener)?;
        }
        if roles.is_broker {
            for listener in self.of_broker() {
                check(ADVERTISED, listener)?;
            }
        }
        Ok(())
    }

    /// Checks that the listeners that start early exist (`KafkaConfig.earlyStartListeners`).
    pub(super) fn check_early_start(
        &self,
        file: &ServerProperties<'_>,
    ) -> Result<(), ConfigFinding> {
        let mut names = file.list(EARLY_START)?.into_iter().flatten();
        let Some(name) = names.find(|name| !name.is_empty() && !self.is_bound(name)) else {
            return Ok(());
        };
        Err(file.finding(EARLY_START, problem::early_not_bound(&name)))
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
