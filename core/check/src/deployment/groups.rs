//! The clusters that the nodes of a deployment form. Nodes belong together if they name the same
//! controller, and start together.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::voters::reach::is_own_machine;

use super::member::{Member, NamedController};
use super::network::{HOST_MACHINE, HostTarget, Network};
use crate::properties::address::is_unknown_host;

/// The maximum number of profiles of one cluster. The nodes without one are compared with each.
pub(super) const MOST_PROFILES: usize = 32;

/// The nodes that are compared with each other.
pub(super) struct NodeGroup {
    pub(super) members: Vec<Member>,
    /// True if nothing points to further nodes of their cluster.
    pub(super) is_whole: bool,
}

/// All groups of a deployment.
#[derive(Default)]
pub(super) struct Groups {
    pub(super) groups: Vec<NodeGroup>,
    /// True if a cluster has more profiles than were compared.
    pub(super) has_more: bool,
}

/// What the nodes of one cluster have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Link<'a> {
    /// The controller is this member. Its replicas belong to it too.
    Workload(&'a str),
    /// The controller is at `localhost`, which containers share in the network of the host.
    Local { machine: &'a str, port: u16 },
    /// The controller is not exactly one member, so that only the cluster id tells clusters apart.
    Address {
        realm: &'a str,
        host: String,
        port: u16,
        cluster_id: Option<&'a str>,
    },
}

/// The workload of the member on each machine, or `None` if several share the machine.
type Machines<'a> = BTreeMap<&'a str, Option<&'a str>>;

pub(super) fn groups(members: Vec<Member>, network: &dyn Network) -> Groups {
    let mut machines = Machines::new();
    for member in &members {
        let workload = member.node.workload();
        let on_machine = machines.entry(&member.placement.machine);
        on_machine
            .or_insert(Some(workload))
            .take_if(|other| *other != workload);
    }
    let firsts = first_members(&members, &machines, network);
    let mut clusters = BTreeMap::<usize, Vec<&Member>>::new();
    for (first, member) in firsts.iter().zip(&members) {
        clusters.entry(*first).or_default().push(member);
    }
    let is_closed = |cluster: Vec<&Member>| {
        let is_alone = cluster.len() == 1;
        (cluster.into_iter()).all(|member| names_only_members(member, is_alone, &machines, network))
    };
    let are_closed: Vec<bool> = clusters.into_values().map(is_closed).collect();
    let mut clusters = BTreeMap::<usize, Vec<Member>>::new();
    for (first, member) in firsts.into_iter().zip(members) {
        clusters.entry(first).or_default().push(member);
    }
    let mut all = Groups::default();
    for (cluster, is_closed) in clusters.into_values().zip(are_closed) {
        all.add_by_profiles(cluster, is_closed);
    }
    all
}

fn links<'a>(
    member: &'a Member,
    machines: &Machines<'a>,
    network: &'a dyn Network,
) -> Vec<Link<'a>> {
    let (config, machine) = (member.config(), &*member.placement.machine);
    let is_sole_controller = config.roles.is_controller && !config.quorum.names_several();
    let mut links = Vec::from([Link::Workload(member.node.workload())]);
    for NamedController { address, .. } in member.controllers() {
        let (host, port) = (address.host.to_lowercase(), address.port);
        let found = member.reach(address, network);
        let is_local = is_own_machine(&host);
        if is_local {
            links.push(Link::Local { machine, port });
        }
        // Each of several sole controllers may take one name for its own.
        let may_be_itself = is_local || is_unknown_host(&host) || found == HostTarget::Several;
        if is_sole_controller && (may_be_itself || found.machine() == Some(machine)) {
            continue;
        }
        links.push(
            match found.machine().and_then(|found| *machines.get(found)?) {
                Some(workload) => Link::Workload(workload),
                None => Link::Address {
                    realm: network.realm(&member.placement),
                    host,
                    port,
                    cluster_id: member.cluster_id(),
                },
            },
        );
    }
    links
}

/// Returns for each member the first one that a chain of links joins it with.
fn first_members<'a>(
    members: &'a [Member],
    machines: &Machines<'a>,
    network: &'a dyn Network,
) -> Vec<usize> {
    let of_member = |member| links(member, machines, network);
    let links: Vec<Vec<Link<'_>>> = members.iter().map(of_member).collect();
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

/// Returns whether a node can have no controller outside the files. Many a cluster has one compose
/// file for each node, so a node that is alone may name others.
fn names_only_members(
    member: &Member,
    is_alone: bool,
    machines: &Machines<'_>,
    network: &dyn Network,
) -> bool {
    let is_inside = |NamedController { address, .. }| match member.reach(address, network) {
        _ if is_own_machine(&address.host) => {
            !is_alone || &*member.placement.machine != HOST_MACHINE
        }
        HostTarget::NoSuchReplica => true,
        HostTarget::Nothing => !is_alone,
        found => (found.machine()).is_some_and(|machine| machines.contains_key(machine)),
    };
    member.placement.is_counted && member.controllers().all(is_inside)
}

impl Groups {
    /// Adds the nodes that each profile starts, since profiles may be alternatives.
    fn add_by_profiles(&mut self, members: Vec<Member>, is_whole: bool) {
        let names = members.iter().flat_map(|one| &one.placement.profiles.0);
        let names: BTreeSet<&String> = names.collect();
        let starts = |name: &String, member: &Member| {
            let own = &member.placement.profiles.0;
            own.is_empty() || own.contains(name)
        };
        self.has_more |= names.len() > MOST_PROFILES;
        let names = names.iter().copied().take(MOST_PROFILES);
        let starts_all = |name| members.iter().all(|member| starts(name, member));
        if names.len() == 0 || names.clone().any(starts_all) {
            return self.groups.push(NodeGroup { members, is_whole });
        }
        self.groups.extend(names.map(|name| {
            let started = members.iter().filter(|member| starts(name, member));
            NodeGroup {
                members: started.cloned().collect(),
                is_whole: false,
            }
        }));
    }
}
