//! What the first start of an old cluster has written to its metadata log, as far as the files show.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::address::Address;
use krabka_format_formatter::internal::features::FinalizedFeatures;
use krabka_format_formatter::internal::format::Quorum;
use krabka_format_formatter::internal::records::VoterEndpoint;

use super::format::{self, UNKNOWN_CLUSTER_ID};
use super::version::Node;

pub(super) struct FoundedCluster<'a> {
    pub(super) nodes: BTreeMap<i32, &'a Node>,
    pub(super) cluster_id: &'a str,
    /// The node whose format has given the cluster its levels and users.
    pub(super) founder: &'a Node,
    pub(super) levels: FinalizedFeatures,
    pub(super) is_dynamic: bool,
    /// The voters that the files list.
    pub(super) stated_voters: BTreeSet<i32>,
    /// Those voters, and the other controllers. Only a dynamic quorum records their endpoints.
    pub(super) voters: BTreeMap<i32, Vec<VoterEndpoint>>,
}

impl<'a> FoundedCluster<'a> {
    /// Returns `None` if the files do not show how any node is formatted.
    pub(super) fn new(nodes: &'a [Node]) -> Option<Self> {
        let rank = |node: &&Node| {
            (
                !node.initial_voters.contains_key(&node.id),
                !node.may_vote(),
            )
        };
        let founder = nodes.iter().min_by_key(rank)?;
        let mut ids = [founder]
            .into_iter()
            .chain(nodes)
            .filter_map(|it| it.cluster_id.as_ref());
        let cluster_id = ids.next().map_or(UNKNOWN_CLUSTER_ID, |id| &id.value);
        let request = format::request(founder, cluster_id, false)?;
        let is_dynamic = !founder.initial_voters.is_empty()
            || founder.static_voters.is_empty() && *request.quorum() != Quorum::Static;
        let mut cluster = Self {
            nodes: nodes.iter().map(|node| (node.id, node)).collect(),
            cluster_id,
            founder,
            levels: request.features().clone(),
            is_dynamic,
            stated_voters: if is_dynamic {
                founder.initial_voters.keys().copied().collect()
            } else {
                founder.static_voters.iter().copied().collect()
            },
            voters: BTreeMap::new(),
        };
        let controllers = nodes.iter().filter(|it| it.may_vote()).map(|it| it.id);
        let ids: BTreeSet<i32> = controllers.chain(cluster.stated_voters.clone()).collect();
        cluster.voters = ids
            .into_iter()
            .map(|id| (id, cluster.endpoints(id)))
            .collect();
        cluster.add_unseen_voters();
        Some(cluster)
    }

    /// A running voter replaces the endpoint of its format with those of its configuration.
    fn endpoints(&self, id: i32) -> Vec<VoterEndpoint> {
        let listed = self.founder.initial_voters.get(&id);
        let config = self.nodes.get(&id).and_then(|node| node.config.as_ref());
        let Some(config) = config else {
            return Vec::from_iter(listed.map(|address| self.endpoint_at(address)));
        };
        let listeners = config.listeners.controller_endpoints().into_iter();
        let endpoints = listeners.filter_map(|listener| {
            let host = match listed {
                Some(listed) if listener.host.is_empty() => listed.host.clone(),
                Some(_) | None => listener.host,
            };
            Some(VoterEndpoint {
                name: listener.name,
                host,
                port: listener.port.try_into().ok()?,
            })
        });
        endpoints.collect()
    }

    fn endpoint_at(&self, address: &Address) -> VoterEndpoint {
        let name = listener_name(self.founder).unwrap_or_default();
        VoterEndpoint {
            name,
            host: address.host.clone(),
            port: address.port,
        }
    }

    /// The files may have only some controllers. The bootstrap servers then stand for the others.
    fn add_unseen_voters(&mut self) {
        let Some(config) = self.founder.config.as_ref() else {
            return;
        };
        if !self.is_dynamic || !self.stated_voters.is_empty() {
            return;
        }
        let servers = &config.quorum.bootstrap_servers;
        let is_seen = |server: &&Address| {
            let mut endpoints = self.voters.values().flatten();
            endpoints.any(|it| it.host == server.host && it.port == server.port)
        };
        let unseen = servers.iter().filter(|server| !is_seen(server));
        let unseen = unseen.take(servers.len().saturating_sub(self.voters.len()));
        let endpoints: Vec<_> = unseen.map(|it| Vec::from([self.endpoint_at(it)])).collect();
        let unused_ids = (0..=i32::MAX)
            .rev()
            .filter(|id| !self.nodes.contains_key(id));
        self.voters.extend(unused_ids.zip(endpoints));
    }
}

/// Returns the name of the listener at which a node connects to the voters.
pub(super) fn listener_name(node: &Node) -> Option<String> {
    if let Some(config) = &node.config {
        return config.listeners.quorum_listener_name();
    }
    match node.format.as_ref()?.command.request.quorum() {
        Quorum::Standalone(own) => Some(own.listener.clone()),
        Quorum::InitialControllers(voters) => Some(voters.iter().next()?.endpoint.listener.clone()),
        Quorum::Static | Quorum::NoInitialControllers => None,
    }
}
