//! Reads the settings that tie a `server.properties` to its cluster.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::keys::{
    ADVERTISED, BOOTSTRAP_SERVERS, LISTENERS, NODE_ID, ROLES, VOTERS,
};
use krabka_format_formatter::internal::java::properties::load_with_lines;
use krabka_format_formatter::internal::voters::reachability::is_own_machine;
use zeroize::Zeroizing;

use crate::discovery::input::{Input, folders};

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Address {
    host: String,
    port: String,
}

/// A reference to a controller. A static voter gives both kinds, so that files still match if its
/// id or its port is mistyped.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ControllerRef {
    Address(Address),
    Voter { id: String, host: String },
}

/// The settings that tie a file to its cluster. They are not validated, so that an invalid file is
/// grouped too.
#[derive(Default)]
pub(super) struct Membership<'a> {
    pub(super) folders: Vec<&'a str>,
    /// True if the user passed the file, and false if a search found it.
    pub(super) is_explicit: bool,
    pub(super) id: Option<String>,
    pub(super) is_controller: bool,
    /// The ids of the static voters.
    pub(super) voters: BTreeSet<String>,
    /// The bootstrap servers of a dynamic quorum.
    servers: BTreeSet<Address>,
    /// The addresses of the listeners.
    own_addresses: Vec<Address>,
    pub(super) controller_refs: BTreeSet<ControllerRef>,
}

impl<'a> Membership<'a> {
    pub(super) fn parse(file: &'a Input) -> Self {
        let pairs = load_with_lines(&file.bytes).unwrap_or_default().into_iter();
        let keys: BTreeMap<String, Zeroizing<String>> = pairs
            .map(|(_, key, value)| (key, Zeroizing::new(value)))
            .collect();
        let items = |key: &str| {
            let list = keys.get(key).map_or("", |list| list.as_str());
            let items = list.split(',').map(str::trim);
            items.filter(|item| !item.is_empty())
        };
        let mut membership = Self {
            folders: folders(&file.path),
            is_explicit: file.is_explicit,
            id: items(NODE_ID).next().map(String::from),
            is_controller: items(ROLES).any(|role| role == "controller"),
            servers: items(BOOTSTRAP_SERVERS).map(Address::parse).collect(),
            ..Self::default()
        };
        for (id, address) in items(VOTERS).filter_map(|voter| voter.split_once('@')) {
            let id = String::from(id);
            let address = Address::parse(address);
            if !is_own_machine(&address.host) {
                let id = id.clone();
                let host = address.host.clone();
                membership
                    .controller_refs
                    .insert(ControllerRef::Voter { id, host });
            }
            membership
                .controller_refs
                .insert(ControllerRef::Address(address));
            membership.voters.insert(id);
        }
        let servers = membership.servers.iter().cloned();
        membership
            .controller_refs
            .extend(servers.map(ControllerRef::Address));
        let listeners = items(LISTENERS).chain(items(ADVERTISED));
        let listeners = listeners.filter_map(|listener| listener.split_once("://"));
        membership.own_addresses = listeners
            .map(|(_, address)| Address::parse(address))
            .collect();
        membership
    }

    /// Returns whether `group` has a file for each controller that this file refers to.
    /// `controller_ids` are the ids of the group's controllers.
    pub(super) fn finds_controllers_in(
        &self,
        group: &[&Self],
        controller_ids: &BTreeSet<&String>,
    ) -> bool {
        if !self.voters.is_empty() {
            return self.voters.iter().all(|id| controller_ids.contains(id));
        }
        let Some(first) = self.servers.first() else {
            return false;
        };
        // Bootstrap servers have no ids, so the controllers are counted. A single server may be a
        // load balancer, so a lone controller must listen at its address.
        let has_enough = controller_ids.len() >= self.servers.len().max(2);
        let is_served = || group.iter().any(|member| member.listens_at(first));
        has_enough || (self.servers.len() == 1 && is_served())
    }

    fn listens_at(&self, server: &Address) -> bool {
        let has_host = |own: &Address| own.host == server.host || is_own_machine(&server.host);
        let mut addresses = self.own_addresses.iter();
        self.is_controller && addresses.any(|own| own.port == server.port && has_host(own))
    }

    /// Returns whether two files with one id describe the same node. A copy whose id was forgotten
    /// has other addresses, and the same controllers.
    pub(super) fn is_same_node(&self, other: &Self) -> bool {
        let has_host = |address: &&Address| !matches!(&*address.host, "" | "0.0.0.0" | "localhost");
        let has_hosts = |file: &Self| file.own_addresses.iter().any(|own| has_host(&own));
        let compares_hosts = has_hosts(self) && has_hosts(other);
        let mut compared = self
            .own_addresses
            .iter()
            .filter(|own| !compares_hosts || has_host(own));
        compared.any(|own| other.own_addresses.contains(own))
            || self.own_addresses == other.own_addresses
            || self.controller_refs != other.controller_refs
    }
}

impl Address {
    fn parse(text: &str) -> Self {
        let (host, port) = text.rsplit_once(':').unwrap_or((text, ""));
        let host = if is_own_machine(host) {
            "localhost".into()
        } else {
            host.to_lowercase()
        };
        let port = port.into();
        Self { host, port }
    }
}
