//! Whether the other services can use the listener at which they bootstrap.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::placement::Networks;
use super::service::{Service, Written};
use crate::config::address::Address;
use crate::config::keys::ADVERTISED;
use crate::containers::files::Files;
use crate::containers::member::Member;
use crate::problems::configuration::deployment as problem;
use crate::rules::configuration::ConfigFinding;
use crate::voters::reach::is_own_machine;

/// The parts of the names of the variables in which clients get their brokers.
const OF_CLIENTS: [&str; 2] = ["BOOTSTRAP", "BROKER"];

/// The first service that names each port, by the machine that has the port.
pub(super) struct Clients<'a>(BTreeMap<Arc<str>, BTreeMap<u16, &'a str>>);

/// Returns the value of a variable, or its item in a list, if it is one of a client and is known.
fn of_client(name: Option<&str>, value: &Written, files: &Files<'_>) -> Option<String> {
    let name = name.or_else(|| value.yaml.text()?.split('=').next())?;
    let name = name.to_ascii_uppercase();
    let is_of_client = OF_CLIENTS.iter().any(|part| name.contains(part));
    (is_of_client && !name.contains("QUORUM") && !name.contains("CONTROLLER"))
        .then(|| value.known(files))?
}

impl<'a> Clients<'a> {
    /// `services` are in the order in which `networks` has them.
    pub(super) fn of(services: &[&'a Service], networks: &Networks, files: &Files<'_>) -> Self {
        let mut by_machine = BTreeMap::<_, BTreeMap<_, _>>::new();
        for (number, service) in services.iter().enumerate() {
            let mut values = Vec::new();
            for list in service.merged("environment") {
                let items = list.yaml.items().iter().map(|item| (None, item));
                let all = items.chain(list.yaml.pairs().map(|(name, value)| (Some(name), value)));
                values.extend(
                    all.filter_map(|(name, value)| of_client(name, &list.scope.with(value), files)),
                );
            }
            let words = values
                .iter()
                .flat_map(|value| value.split(['=', ',', '/', ' ']));
            for Address { host, port } in words.filter_map(Address::<u16>::parse) {
                if let Some(machine) = networks.other_machine(number, &host) {
                    let ports = by_machine.entry(machine).or_default();
                    ports.entry(port).or_insert(service.name.as_str());
                }
            }
        }
        Self(by_machine)
    }

    /// A client bootstraps at one address, and then connects to the advertised one.
    pub(super) fn judge(&self, member: &Member, networks: &Networks) -> Option<ConfigFinding> {
        let listeners = &member.config().listeners;
        if !member.config().roles.is_broker || !networks.is_alone(&member.placement) {
            return None;
        }
        let mut ports = self.0.get(&member.placement.machine)?.iter();
        let problem = ports.find_map(|(port, client)| {
            let port = i32::from(*port);
            if !member.broker_listens_on(port) {
                return (!member.may_open(port)).then(|| problem::client_port_closed(client, port));
            }
            let bound = listeners.bound.iter().find(|bound| bound.port == port)?;
            let advertised = listeners.of_broker().find(|own| own.name == bound.name)?;
            is_own_machine(&advertised.host)
                .then(|| problem::client_sent_to_itself(client, &bound.name, &advertised.host))
        })?;
        Some(member.node.finding(ADVERTISED, problem))
    }
}
