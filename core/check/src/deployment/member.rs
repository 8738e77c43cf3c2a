//! A cluster member: a containerised node with the facts that the cross-node rules need.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::images::Variable;
use krabka_format_config::mask::InService as _;
use krabka_format_config::properties::address::{Address, is_unknown_host};
use krabka_format_config::properties::dialect::Dialect;
use krabka_format_config::properties::keys::{BOOTSTRAP_SERVERS, VOTERS};
use krabka_format_config::properties::listeners::Listener;
use krabka_format_config::properties::node::NodeConfig;
use krabka_format_formatter::internal::diagnostics::Place;
use krabka_format_formatter::internal::format::{CheckedRequest, Quorum};
use krabka_format_formatter::internal::voters::reachability::is_own_machine;
use krabka_format_formatter::internal::voters::{Endpoint, parse_initial_controllers};
use krabka_format_formatter::voters::ListenerName;

use super::network::{HostTarget, Network, Placement};
use crate::cluster::ClusterNode;
use crate::deployed::DeployedNode;

/// The voters with which an init container formats a node of a dynamic quorum.
#[derive(Clone)]
pub(crate) struct InitialVoters {
    pub(crate) voters: BTreeMap<i32, Address>,
    pub(crate) place: Place,
}

impl InitialVoters {
    /// Reads the value of `--initial-controllers`.
    pub(crate) fn parse(list: &str, place: &Place) -> Option<Self> {
        let listener = ListenerName::parse("CONTROLLER").ok()?;
        let voters = parse_initial_controllers(list, &listener).ok()?;
        let endpoints = voters.iter().map(|voter| (voter.node_id, &voter.endpoint));
        Some(Self::new(endpoints, place))
    }

    /// Returns the voters that a format records.
    pub(crate) fn of_request(request: &CheckedRequest, place: &Place) -> Self {
        let endpoints = match request.quorum() {
            Quorum::Standalone(own) => Vec::from([(request.node_id().get(), own)]),
            Quorum::InitialControllers(voters) => {
                voters.iter().map(|it| (it.node_id, &it.endpoint)).collect()
            }
            Quorum::Static | Quorum::NoInitialControllers => Vec::new(),
        };
        Self::new(endpoints, place)
    }

    fn new<'a>(endpoints: impl IntoIterator<Item = (i32, &'a Endpoint)>, place: &Place) -> Self {
        let address = |(id, Endpoint { host, port, .. }): (i32, &Endpoint)| {
            (
                id,
                Address {
                    host: host.clone(),
                    port: *port,
                },
            )
        };
        Self {
            voters: endpoints.into_iter().map(address).collect(),
            place: place.clone(),
        }
    }
}

/// A log directory on storage that another container may also mount.
#[derive(Clone)]
pub(super) struct StoredDirectory {
    /// Identifies the directory across containers.
    pub(super) storage: String,
    pub(super) path: String,
    /// The configuration key that lists the directory.
    pub(super) key: &'static str,
}

/// A containerised node whose configuration is valid, as far as it is known.
#[derive(Clone)]
pub(crate) struct Member {
    pub(crate) node: ClusterNode,
    pub(crate) dialect: Dialect,
    pub(crate) placement: Placement,
    pub(super) cluster_id: Option<Variable>,
    pub(super) generates_cluster_id: bool,
    /// False if the roles, the controllers or the bound listeners are unknown.
    pub(crate) knows_endpoints: bool,
    pub(super) initial_voters: Option<InitialVoters>,
    pub(super) directories: Vec<StoredDirectory>,
    /// The ports that it may open in addition to its listeners, if they are known.
    pub(super) auxiliary_ports: Option<BTreeSet<i32>>,
    /// Set if the check compares versions.
    pub(super) deployed: Option<Box<DeployedNode>>,
}

/// A controller address that a node is configured with.
#[derive(Clone, Copy)]
pub(crate) struct ControllerAddress<'a> {
    /// The voter id, or `None` for a bootstrap server.
    pub(crate) id: Option<i32>,
    pub(crate) address: &'a Address,
    /// The configuration key or flag that lists the address.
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

    /// Returns the static voters, the initial voters and the bootstrap servers, in that order.
    pub(crate) fn controllers(&self) -> impl Iterator<Item = ControllerAddress<'_>> {
        let quorum = &self.config().quorum;
        let voter = |key| {
            move |(id, address): (&i32, _)| ControllerAddress {
                id: Some(*id),
                address,
                key,
            }
        };
        let initial = self
            .initial_voters
            .iter()
            .flat_map(|initial| &initial.voters);
        let servers = quorum.bootstrap_servers.iter();
        let servers = servers.map(|address| ControllerAddress {
            id: None,
            address,
            key: BOOTSTRAP_SERVERS,
        });
        let voters = quorum.voters.iter().map(voter(VOTERS));
        voters
            .chain(initial.map(voter(INITIAL_CONTROLLERS)))
            .chain(servers)
    }

    /// Returns the location of a configuration key, or of `--initial-controllers`.
    pub(crate) fn place(&self, key: &str) -> Place {
        match &self.initial_voters {
            Some(initial) if key == INITIAL_CONTROLLERS => {
                initial.place.clone().in_service(self.node.service.as_ref())
            }
            _ => self.node.place(key),
        }
    }

    /// Resolves a host from inside this container.
    pub(crate) fn resolve_host(
        &self,
        host: &str,
        port: Option<u16>,
        network: &dyn Network,
    ) -> HostTarget {
        if host.is_empty() || is_own_machine(host) || is_unknown_host(host) {
            return HostTarget::Exempt;
        }
        match network.resolve(&self.placement, &host.to_lowercase(), port) {
            target @ (HostTarget::Direct(_) | HostTarget::Forwarded(_) | HostTarget::Several) => {
                target
            }
            _ if network.outside().has(host) => HostTarget::Exempt,
            target => target,
        }
    }

    /// Returns the entry of `listeners` with this name.
    pub(crate) fn bound_listener(&self, name: &str) -> Option<&Listener> {
        let mut bound = self.config().listeners.bound.iter();
        bound.find(|listener| listener.name == name)
    }

    pub(crate) fn bound_port(&self, name: &str) -> Option<i32> {
        Some(self.bound_listener(name)?.port)
    }

    pub(crate) fn listens_on(&self, port: i32) -> bool {
        let mut bound = self.config().listeners.bound.iter();
        bound.any(|listener| listener.port == port)
    }

    pub(crate) fn controller_listens_on(&self, port: i32) -> bool {
        let listeners = &self.config().listeners;
        let mut bound = listeners.bound.iter();
        bound.any(|listener| {
            listener.port == port && listeners.controller_names.contains(&listener.name)
        })
    }

    pub(crate) fn broker_listens_on(&self, port: i32) -> bool {
        self.listens_on(port) && !self.controller_listens_on(port)
    }

    /// Returns the advertised address of the listener that is bound to `port`.
    pub(crate) fn advertised_at(&self, port: i32) -> Option<&Listener> {
        let listeners = &self.config().listeners;
        let bound = listeners.bound.iter().find(|bound| bound.port == port)?;
        listeners
            .broker_endpoints()
            .find(|listener| listener.name == bound.name)
    }

    /// Returns whether the listener that is bound to `port` advertises a local address.
    pub(crate) fn advertises_localhost_at(&self, port: i32) -> bool {
        (self.advertised_at(port)).is_some_and(|listener| is_own_machine(&listener.host))
    }

    /// Returns whether JMX, an agent or the like may listen on a port.
    pub(crate) fn may_use_auxiliary_port(&self, port: i32) -> bool {
        self.auxiliary_ports
            .as_ref()
            .is_none_or(|ports| ports.contains(&port))
    }

    pub(crate) fn resolve(&self, address: &Address, network: &dyn Network) -> HostTarget {
        self.resolve_host(&address.host, Some(address.port), network)
    }
}
