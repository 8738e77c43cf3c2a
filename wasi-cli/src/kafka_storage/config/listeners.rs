//! The listeners of a node (`AbstractKafkaConfig`, `KafkaConfig.validateValues`).

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use super::{Fault, File, Roles, require};
use crate::kafka_storage::java::trim;

const LISTENERS: &str = "listeners";
const ADVERTISED: &str = "advertised.listeners";
const NAMES: &str = "controller.listener.names";
const MAP: &str = "listener.security.protocol.map";
const INTER_BROKER: &str = "inter.broker.listener.name";
const INTER_BROKER_PROTOCOL: &str = "security.inter.broker.protocol";
const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/// A listener. An empty host stands for every interface.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::kafka_storage) struct Listener {
    pub(in crate::kafka_storage) name: String,
    pub(in crate::kafka_storage) host: String,
    pub(in crate::kafka_storage) port: i32,
}

#[derive(Debug)]
pub(in crate::kafka_storage) struct Listeners {
    pub(in crate::kafka_storage) bound: Vec<Listener>,
    /// `advertised.listeners`, if it is set.
    pub(in crate::kafka_storage) advertised: Option<Vec<Listener>>,
    pub(in crate::kafka_storage) controller_names: Vec<String>,
    /// The names that have a security protocol.
    mapped: BTreeSet<String>,
}

/// Splits `[HOST]:PORT` or `HOST:PORT`, with the characters that Kafka allows in a host.
pub(super) fn host_and_port(address: &str) -> Option<(&str, &str)> {
    let (host, port) = address.rsplit_once(':')?;
    let host = host.strip_prefix('[').unwrap_or(host);
    let host = host.strip_suffix(']').unwrap_or(host);
    let is_host = host
        .chars()
        .all(|one| one.is_ascii_alphanumeric() || "-%._:".contains(one));
    let digits = port.strip_prefix('-').unwrap_or(port);
    let is_port = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    (is_host && is_port).then_some((host, port))
}

/// Returns `controller.listener.names`. Before 4.1, Kafka only cuts the text at its commas.
pub(super) fn controller_names(file: &File<'_>) -> Result<Vec<String>, Fault> {
    let names = if file.dialect.is_since("4.1") {
        file.filled_list(NAMES)?
    } else {
        let cut = |text: String| {
            text.trim_end_matches(',')
                .split(',')
                .map(Into::into)
                .collect()
        };
        file.text(NAMES)?
            .filter(|text| text.contains(|letter| letter != ','))
            .map(cut)
    };
    names
        .filter(|names| !names.is_empty())
        .ok_or_else(|| File::missing(NAMES))
}

impl Listeners {
    pub(super) fn read(file: &File<'_>, controller_names: Vec<String>) -> Result<Self, Fault> {
        let bound = file
            .filled_list(LISTENERS)?
            .unwrap_or_else(|| vec!["PLAINTEXT://:9092".into()]);
        let advertised = file.filled_list(ADVERTISED)?;
        let mapped = protocol_map(file, &controller_names, &bound)?;
        Ok(Self {
            bound: parse(file, LISTENERS, &bound, &mapped)?,
            advertised: advertised
                .map(|list| parse(file, ADVERTISED, &list, &mapped))
                .transpose()?,
            controller_names,
            mapped,
        })
    }

    fn is_of_controller(&self, listener: &Listener) -> bool {
        self.controller_names.contains(&listener.name)
    }

    /// Returns the listeners at which the controller is reached, the one of the quorum first.
    pub(in crate::kafka_storage) fn of_controller(&self) -> Vec<Listener> {
        let named = |name: &String| {
            let is_it =
                |one: &&Listener| self.is_of_controller(one) && one.name == name.to_uppercase();
            let advertised = self.advertised.iter().flatten().find(is_it).cloned();
            advertised.or_else(|| {
                let mut bound = self.bound.iter().find(is_it)?.clone();
                if bound.host == "0.0.0.0" {
                    bound.host.clear();
                }
                Some(bound)
            })
        };
        self.controller_names.iter().filter_map(named).collect()
    }

    /// Returns the listeners at which the broker is reached.
    pub(in crate::kafka_storage) fn of_broker(&self) -> impl Iterator<Item = &Listener> {
        let all = self.advertised.as_ref().unwrap_or(&self.bound).iter();
        all.filter(|one| !self.is_of_controller(one))
    }

    /// Checks that the controller's listeners fit the roles.
    pub(super) fn check_controller(&self, file: &File<'_>, roles: Roles) -> Result<(), Fault> {
        let is_bound = |name: &String| self.bound.iter().any(|one| one.name == *name);
        if roles.is_controller {
            let when = "value appearing in the 'listeners' configuration when running the KRaft controller role";
            require(
                file,
                NAMES,
                !self.of_controller().is_empty(),
                &format!("{NAMES} must contain at least one {when}"),
            )?;
            let text = format!(
                "{NAMES} must only contain {}",
                when.replacen("value", "values", 1)
            );
            return require(
                file,
                NAMES,
                self.controller_names.iter().all(is_bound),
                &text,
            );
        }
        let text = "controller.listener.names must not contain a value appearing in the 'listeners' \
                    configuration when running KRaft with just the broker role";
        require(
            file,
            LISTENERS,
            !self.controller_names.iter().any(is_bound),
            text,
        )?;
        let mut names = self.controller_names.iter().map(|name| name.to_uppercase());
        names
            .find(|name| !self.mapped.contains(name))
            .map_or(Ok(()), |name| {
                Err(file.fault(MAP, format!(
                "Controller listener with name {name} defined in {NAMES} not found in {MAP}  (an \
                 explicit security mapping for each controller listener is required if {MAP} is \
                 non-empty, or if there are security protocols other than PLAINTEXT in use)"
            )))
            })
    }

    /// Checks that a node that is only a controller has no listener of a broker.
    pub(super) fn check_only_controller(&self, file: &File<'_>) -> Result<(), Fault> {
        let text = "The listeners config must only contain KRaft controller listeners from \
                    controller.listener.names when process.roles=controller";
        require(
            file,
            LISTENERS,
            self.of_controller().len() == self.bound.len(),
            text,
        )?;
        let text = "controller.listener.names must not contain an explicitly set \
                    inter.broker.listener.name configuration value when process.roles=controller'";
        let is_apart = !file.dialect.is_since("4.0")
            || !file.has(INTER_BROKER)
            || !self.controller_names.contains(&self.inter_broker(file)?);
        require(file, INTER_BROKER, is_apart, text)
    }

    /// Returns the name of the listener that brokers use among each other.
    pub(in crate::kafka_storage) fn inter_broker(&self, file: &File<'_>) -> Result<String, Fault> {
        match (file.text(INTER_BROKER)?, file.text(INTER_BROKER_PROTOCOL)?) {
            (Some(_), Some(_)) => Err(file.fault(
                INTER_BROKER,
                format!("Only one of {INTER_BROKER} and {INTER_BROKER_PROTOCOL} should be set."),
            )),
            (Some(name), None) if self.mapped.contains(&name.to_uppercase()) => {
                Ok(name.to_uppercase())
            }
            (Some(name), None) => Err(file.fault(
                INTER_BROKER,
                format!(
                    "Listener with name {} defined in {INTER_BROKER} not found in {MAP}.",
                    name.to_uppercase()
                ),
            )),
            (None, Some(name)) if !PROTOCOLS.contains(&&*name) => {
                let why = format!("String must be one of: {}", PROTOCOLS.join(", "));
                Err(file.invalid(INTER_BROKER_PROTOCOL, &name, &why))
            }
            (None, name) => Ok(name.unwrap_or_else(|| "PLAINTEXT".into())),
        }
    }

    /// Checks the listeners that are advertised, and those that start early.
    pub(super) fn check_advertised(&self, file: &File<'_>, roles: Roles) -> Result<(), Fault> {
        let names = |all: &mut dyn Iterator<Item = &Listener>| {
            all.map(|one| one.name.clone()).collect::<Vec<_>>()
        };
        let (advertised, bound) = (names(&mut self.of_broker()), names(&mut self.bound.iter()));
        if roles.is_broker {
            let text = "There must be at least one broker advertised listener. Perhaps all listeners \
                        appear in controller.listener.names?";
            require(file, ADVERTISED, !advertised.is_empty(), text)?;
            let (found, valid) = (advertised.join(","), bound.join(","));
            let text = format!(
                "{INTER_BROKER} must be a listener name defined in {ADVERTISED}. The valid options \
                 based on currently configured listeners are {found}"
            );
            require(
                file,
                INTER_BROKER,
                advertised.contains(&self.inter_broker(file)?),
                &text,
            )?;
            let text = format!(
                "{ADVERTISED} listener names must be equal to or a subset of the ones defined in \
                 listeners. Found {found}. The valid options based on the current configuration \
                 are {valid}"
            );
            require(
                file,
                ADVERTISED,
                advertised.iter().all(|name| bound.contains(name)),
                &text,
            )?;
        }
        let of_controller = self.of_controller();
        let is_routable = self
            .of_broker()
            .chain(&of_controller)
            .all(|one| one.host != "0.0.0.0");
        let text = "advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP address.";
        require(file, ADVERTISED, is_routable, text)?;
        self.inter_broker(file)?;
        let key = "early.start.listeners";
        let mut early = file.list(key)?.into_iter().flatten();
        early.find(|name| !name.is_empty() && !bound.contains(name)).map_or(Ok(()), |name| {
            Err(file.fault(key, format!("{key} contains listener {name}, but this is not contained in listeners or {NAMES}")))
        })
    }
}

fn protocol_map(
    file: &File<'_>,
    controllers: &[String],
    bound: &[String],
) -> Result<BTreeSet<String>, Fault> {
    let Some(text) = file.text(MAP)? else {
        let bound = bound
            .iter()
            .map(|one| one.split(':').next().unwrap_or_default().to_uppercase());
        let is_secured = |name: String| name != "PLAINTEXT" && PROTOCOLS.contains(&&*name);
        let is_plain = !controllers.iter().cloned().chain(bound).any(is_secured);
        let added = controllers.iter().filter(|_| is_plain).cloned();
        return Ok(PROTOCOLS
            .map(String::from)
            .into_iter()
            .chain(added)
            .collect());
    };
    let mut map = BTreeMap::new();
    for pair in text
        .trim_end_matches(|one| one == ',' || one <= ' ')
        .split(',')
        .filter(|_| !text.is_empty())
    {
        let (name, protocol) = pair.rsplit_once(':').ok_or_else(|| {
            file.fault(
                MAP,
                format!(
                    "Error parsing configuration property '{MAP}': '{pair}' is not NAME:PROTOCOL"
                ),
            )
        })?;
        map.insert(trim(name), trim(protocol));
    }
    let mut protocols = map.values();
    if let Some(other) = protocols.find(|protocol| !PROTOCOLS.contains(&&*protocol.to_uppercase()))
    {
        return Err(file.fault(
            MAP,
            format!("Invalid security protocol `{other}` defined in {MAP}"),
        ));
    }
    Ok(map.keys().map(|name| name.to_uppercase()).collect())
}

fn parse(
    file: &File<'_>,
    key: &str,
    list: &[String],
    mapped: &BTreeSet<String>,
) -> Result<Vec<Listener>, Fault> {
    let all = || format!("[{}]", list.join(", "));
    let refused = |why: String| {
        file.fault(
            key,
            format!("Error creating broker listeners from '{}': {why}", all()),
        )
    };
    let mut listeners = Vec::new();
    for entry in list {
        let parts = entry.rsplit_once("://").and_then(|(name, address)| {
            let (host, port) = host_and_port(address)?;
            Some((name.to_uppercase(), host.to_owned(), port.parse().ok()?))
        });
        let (name, host, port) = parts
            .ok_or_else(|| refused(format!("Unable to parse {entry} to a broker endpoint")))?;
        if !mapped.contains(&name) {
            return Err(refused(format!(
                "No security protocol defined for listener {name}"
            )));
        }
        listeners.push(Listener { name, host, port });
    }
    let names: BTreeSet<&str> = listeners.iter().map(|one| &*one.name).collect();
    if names.len() < listeners.len() {
        return Err(refused(format!(
            "Each listener must have a different name, listeners: {}",
            all()
        )));
    }
    let mut by_port: BTreeMap<i32, Vec<Option<bool>>> = BTreeMap::new();
    for one in listeners
        .iter()
        .filter(|one| key == LISTENERS && one.port != 0)
    {
        by_port
            .entry(one.port)
            .or_default()
            .push(one.host.parse::<IpAddr>().ok().map(|ip| ip.is_ipv4()));
    }
    for (port, kinds) in by_port.into_iter().filter(|(_, kinds)| kinds.len() > 1) {
        let addresses: Vec<bool> = kinds.iter().flatten().copied().collect();
        let why = match addresses[..] {
            _ if kinds.len() > addresses.len() + 1 => {
                return Err(refused(format!(
                    "Each listener must have a different port, listeners: {}",
                    all()
                )));
            }
            [one, other] if one != other && kinds.len() == 2 => continue,
            [_, _] => {
                "If you have two listeners on the same port then one needs to be IPv4 and the other IPv6"
            }
            _ => {
                "Each listener must have a different port unless exactly one listener has an IPv4 address and the other IPv6 address"
            }
        };
        return Err(refused(format!(
            "{why}, listeners: {}, port: {port}",
            all()
        )));
    }
    Ok(listeners)
}
