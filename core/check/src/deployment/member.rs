//! A node in a container, as the rules between containers see it.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::Place;
use krabka_format_formatter::voters::reach::is_own_machine;
use krabka_format_formatter::voters::{ListenerName, Voter, parse_initial_controllers};

use super::network::{HostTarget, Network, Placement};
use crate::cluster::ClusterNode;
use crate::images::Variable;
use crate::properties::address::{Address, is_unknown_host};
use crate::properties::dialect::Dialect;
use crate::properties::keys::{BOOTSTRAP_SERVERS, VOTERS};
use crate::properties::listeners::Listener;
use crate::properties::node::NodeConfig;

/// The voters with which an init container formats a node of a dynamic quorum.
#[derive(Clone)]
pub(crate) struct FirstVoters {
    pub(crate) voters: BTreeMap<i32, Address>,
    pub(crate) place: Place,
}

impl FirstVoters {
    /// Reads the value of `--initial-controllers`.
    pub(crate) fn parse(list: &str, place: &Place) -> Option<Self> {
        let listener = ListenerName::parse("CONTROLLER").ok()?;
        let voters = parse_initial_controllers(list, &listener).ok()?;
        let address = |voter: &Voter| {
            let (host, port) = (voter.endpoint.host.clone(), voter.endpoint.port);
            (voter.node_id, Address { host, port })
        };
        Some(Self {
            voters: voters.iter().map(address).collect(),
            place: place.clone(),
        })
    }
}

/// A log directory on storage that another container may have too.
#[derive(Clone)]
pub(super) struct StoredDirectory {
    pub(super) storage: String,
    pub(super) path: String,
    pub(super) key: &'static str,
}

/// A container whose keys Kafka accepts.
#[derive(Clone)]
pub(crate) struct Member {
    pub(crate) node: ClusterNode,
    pub(crate) dialect: Dialect,
    pub(crate) placement: Placement,
    pub(super) cluster_id: Option<Variable>,
    pub(super) generates_cluster_id: bool,
    pub(super) first_voters: Option<FirstVoters>,
    pub(super) directories: Vec<StoredDirectory>,
    /// The ports that it may open beside its listeners, if they are known.
    pub(super) other_ports: Option<BTreeSet<i32>>,
}

/// The address of a controller, and what names it.
#[derive(Clone, Copy)]
pub(crate) struct NamedController<'a> {
    /// The id, unless it is a bootstrap server.
    pub(crate) id: Option<i32>,
    pub(crate) address: &'a Address,
    pub(crate) key: &'static str,
}

const INITIAL_CONTROLLERS: &str = "--initial-controllers";

impl Member {
    pub(crate) const fn config(&self) -> &NodeConfig {
        &self.node.config
    }

    pub(super) fn cluster_id(&self) -> Option<&str> {
        Some(self.cluster_id.as_ref()?.value.as_ref()?.trim())
    }

    pub(crate) fn controllers(&self) -> impl Iterator<Item = NamedController<'_>> {
        let quorum = &self.config().quorum;
        let voter = |key| {
            move |(id, address): (&i32, _)| NamedController {
                id: Some(*id),
                address,
                key,
            }
        };
        let first = self.first_voters.iter().flat_map(|first| &first.voters);
        let servers = quorum.bootstrap_servers.iter();
        let servers = servers.map(|address| NamedController {
            id: None,
            address,
            key: BOOTSTRAP_SERVERS,
        });
        let voters = quorum.voters.iter().map(voter(VOTERS));
        voters
            .chain(first.map(voter(INITIAL_CONTROLLERS)))
            .chain(servers)
    }

    /// Returns the place of a key, or of the flag with the first voters.
    pub(crate) fn place(&self, key: &str) -> Place {
        match &self.first_voters {
            Some(first) if key == INITIAL_CONTROLLERS => {
                (first.place.clone()).in_service(self.node.service.as_ref())
            }
            _ => self.node.place(key),
        }
    }

    /// Resolves a host in this container.
    pub(crate) fn find(&self, host: &str, port: Option<u16>, network: &dyn Network) -> HostTarget {
        if host.is_empty() || is_own_machine(host) || is_unknown_host(host) {
            return HostTarget::Elsewhere;
        }
        match network.find(&self.placement, &host.to_lowercase(), port) {
            found @ (HostTarget::Direct(_) | HostTarget::Forwarded(_) | HostTarget::Several) => {
                found
            }
            _ if network.outside().has(host) => HostTarget::Elsewhere,
            found => found,
        }
    }

    /// Returns the listener with this name, as the node opens it.
    pub(crate) fn bound(&self, name: &str) -> Option<&Listener> {
        let mut bound = self.config().listeners.bound.iter();
        bound.find(|listener| listener.name == name)
    }

    pub(crate) fn bound_port(&self, name: &str) -> Option<i32> {
        Some(self.bound(name)?.port)
    }

    pub(crate) fn listens_on(&self, port: i32) -> bool {
        let mut bound = self.config().listeners.bound.iter();
        bound.any(|listener| listener.port == port)
    }

    pub(crate) fn controller_listens_on(&self, port: i32) -> bool {
        let listeners = &self.config().listeners;
        let mut bound = listeners.bound.iter();
        bound.any(|own| own.port == port && listeners.controller_names.contains(&own.name))
    }

    pub(crate) fn broker_listens_on(&self, port: i32) -> bool {
        self.listens_on(port) && !self.controller_listens_on(port)
    }

    /// Returns what the broker advertises to a client that asks at this port of the container.
    pub(crate) fn advertised_at(&self, port: i32) -> Option<&Listener> {
        let listeners = &self.config().listeners;
        let bound = listeners.bound.iter().find(|bound| bound.port == port)?;
        listeners.of_broker().find(|own| own.name == bound.name)
    }

    /// Returns whether a client that asks at this port is sent to its own machine.
    pub(crate) fn sends_to_localhost(&self, port: i32) -> bool {
        (self.advertised_at(port)).is_some_and(|listener| is_own_machine(&listener.host))
    }

    /// Returns whether JMX, an agent or the like may listen on a port.
    pub(crate) fn may_open(&self, port: i32) -> bool {
        (self.other_ports.as_ref()).is_none_or(|ports| ports.contains(&port))
    }

    pub(crate) fn reach(&self, address: &Address, network: &dyn Network) -> HostTarget {
        self.find(&address.host, Some(address.port), network)
    }
}
