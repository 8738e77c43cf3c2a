//! The clusters that the nodes of one compose file form. Nodes belong together if they name the same
//! controller, and start together.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::placement::Placement;
use crate::config::address::Address;
use crate::config::cluster::Node;
use crate::config::environment::Variable;
use crate::voters::reach::is_own_machine;

/// A service whose keys Kafka accepts.
pub(super) struct Member {
    pub(super) node: Node,
    pub(super) placement: Placement,
    pub(super) cluster_id: Option<Variable>,
}

impl Member {
    pub(super) fn cluster_id(&self) -> Option<&str> {
        Some(self.cluster_id.as_ref()?.value.as_ref()?.trim())
    }

    fn controllers(&self) -> impl Iterator<Item = &Address> {
        let quorum = &self.node.config.quorum;
        quorum.voters.values().chain(&quorum.bootstrap_servers)
    }
}

/// The nodes that are compared with each other.
pub(super) struct Group {
    pub(super) members: Vec<Member>,
    /// True if nothing points to further nodes of their cluster.
    pub(super) is_whole: bool,
}

/// What the nodes of one cluster have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Link<'a> {
    /// The controller is this member.
    Member(usize),
    /// The controller is at `localhost`, which containers share in the network of the host.
    Local { machine: &'a str, port: u16 },
    /// The controller is not exactly one member, so that only the cluster id tells clusters apart.
    Address {
        host: String,
        port: u16,
        cluster_id: Option<&'a str>,
    },
}

/// The member that each host names, or `None` if several have the name.
type Hosts = BTreeMap<String, Option<usize>>;

/// Splits the members into clusters. `has_external_network` is true if other projects are reachable.
pub(super) fn groups(members: Vec<Member>, has_external_network: bool) -> Vec<Group> {
    let mut hosts = Hosts::new();
    for (index, member) in members.iter().enumerate() {
        for name in &member.placement.names {
            let named = hosts.entry(name.clone());
            named
                .and_modify(|named| *named = None)
                .or_insert(Some(index));
        }
    }
    let mut clusters = BTreeMap::<usize, Vec<Member>>::new();
    for (first, member) in first_members(&members, &hosts).into_iter().zip(members) {
        clusters.entry(first).or_default().push(member);
    }
    // A host outside the file may lead back into it, through a published port.
    let mut all = clusters.values();
    let is_closed = all.all(|cluster| is_closed(cluster, &hosts, has_external_network));
    let mut groups = Vec::new();
    for cluster in clusters.into_values() {
        let parts = by_profiles(cluster);
        let is_whole = is_closed && parts.len() == 1;
        groups.extend(parts.into_iter().map(|members| Group { members, is_whole }));
    }
    groups
}

fn links<'a>(index: usize, member: &'a Member, hosts: &Hosts) -> Vec<Link<'a>> {
    let is_alone = member.node.config.roles.is_controller && member.controllers().count() == 1;
    let link = |address: &Address| {
        let host = address.host.to_lowercase();
        let is_itself = is_own_machine(&host) || member.placement.names.contains(&host);
        match hosts.get(&host) {
            _ if is_alone && is_itself => Link::Member(index),
            Some(Some(other)) => Link::Member(*other),
            _ => Link::Address {
                host,
                port: address.port,
                cluster_id: member.cluster_id(),
            },
        }
    };
    let local = |address: &Address| {
        is_own_machine(&address.host).then_some(Link::Local {
            machine: &member.placement.machine,
            port: address.port,
        })
    };
    let mut links: Vec<Link<'_>> = member.controllers().map(link).collect();
    links.extend(member.controllers().filter_map(local));
    links.push(Link::Member(index));
    links
}

/// Returns for each member the first one that a chain of links joins it with.
fn first_members(members: &[Member], hosts: &Hosts) -> Vec<usize> {
    let of_member = |(index, member)| links(index, member, hosts);
    let links: Vec<Vec<Link<'_>>> = members.iter().enumerate().map(of_member).collect();
    let mut sharing = BTreeMap::<&Link<'_>, Vec<usize>>::new();
    for (index, own) in links.iter().enumerate() {
        for link in own {
            sharing.entry(link).or_default().push(index);
        }
    }
    let mut first_of = BTreeMap::new();
    for first in 0..members.len() {
        let mut waiting = Vec::from([first]);
        while let Some(index) = waiting.pop() {
            first_of.entry(index).or_insert(first);
            for link in links.get(index).into_iter().flatten() {
                waiting.extend(sharing.remove(link).into_iter().flatten());
            }
        }
    }
    first_of.into_values().collect()
}

/// Returns whether a cluster can have no controller outside the file. Many a cluster has one compose
/// file on each machine.
fn is_closed(cluster: &[Member], hosts: &Hosts, has_external_network: bool) -> bool {
    let is_inside = |member: &Member| {
        let knows_other_hosts = member.placement.knows_other_hosts;
        // Only Compose resolves a name without a dot.
        let is_isolated = cluster.len() > 1 && !has_external_network && !knows_other_hosts;
        member.controllers().all(|Address { host, .. }| {
            hosts.contains_key(&host.to_lowercase())
                || (is_own_machine(host) && (!knows_other_hosts || cluster.len() > 1))
                || (is_isolated && !host.contains(['.', ':']))
        })
    };
    let mut members = cluster.iter();
    members.all(|member| member.placement.replicas == Some(1) && is_inside(member))
}

/// Splits a cluster by the profiles, since services with different ones may be alternatives. The
/// services without a profile go with the first ones.
fn by_profiles(cluster: Vec<Member>) -> Vec<Vec<Member>> {
    let mut all = cluster.iter().map(|member| &member.placement.profiles);
    let first = all.find(|own| !own.is_empty()).cloned().unwrap_or_default();
    let mut parts = BTreeMap::<Option<BTreeSet<String>>, Vec<Member>>::new();
    for member in cluster {
        let own = &member.placement.profiles;
        let other = (!own.is_empty() && *own != first).then(|| own.clone());
        parts.entry(other).or_default().push(member);
    }
    parts.into_values().collect()
}
