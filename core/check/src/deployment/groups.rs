//! Groups the nodes of a deployment into clusters.
//!
//! Nodes belong to one cluster if they are replicas of one workload, or refer to the same
//! controller. A cluster is then split by profile, because different profiles may never run
//! together.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::address::is_unknown_host;
use krabka_format_formatter::internal::voters::reachability::is_own_machine;

use super::member::{ControllerAddress, Member};
use super::network::{HOST_MACHINE, HostTarget, Network};
use crate::deployed::DeployedCluster;

/// The maximum number of profiles checked per cluster. Nodes without a profile are part of each.
pub(super) const MAX_PROFILES: usize = 32;

/// The nodes that are compared with each other.
pub(super) struct NodeGroup {
    pub(super) members: Vec<Member>,
    /// True if nothing suggests that the cluster has more nodes.
    pub(super) is_complete: bool,
}

impl NodeGroup {
    /// Removes the descriptions of the nodes for `check --against`, if they have any.
    pub(super) fn take_deployed(&mut self) -> Option<DeployedCluster> {
        let members = self.members.iter_mut();
        let nodes: DeployedCluster = members
            .filter_map(|it| Some(*it.deployed.take()?))
            .collect();
        (!nodes.is_empty()).then_some(nodes)
    }
}

/// All groups of a deployment.
#[derive(Default)]
pub(super) struct Groups {
    pub(super) groups: Vec<NodeGroup>,
    /// True if a cluster has more profiles than were compared.
    pub(super) has_skipped_profiles: bool,
}

/// A property that puts all nodes that share it into one cluster.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Link<'a> {
    /// The node is a replica of this workload, or refers to a controller in it.
    Workload(&'a str),
    /// The controller is at `localhost`, which containers on the host network share.
    Local { machine: &'a str, port: u16 },
    /// The controller does not resolve to exactly one workload, so only the cluster id can
    /// distinguish clusters that use the same address.
    Address {
        dns_scope: &'a str,
        host: String,
        port: u16,
        cluster_id: Option<&'a str>,
    },
}

/// The workload of the member on each machine, or `None` if several share the machine.
type WorkloadByMachine<'a> = BTreeMap<&'a str, Option<&'a str>>;

/// What identifies a static voter, apart from its host.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct VoterKey<'a> {
    dns_scope: &'a str,
    cluster_id: &'a str,
    id: i32,
    port: u16,
}

impl<'a> VoterKey<'a> {
    fn new(
        member: &'a Member,
        voter: ControllerAddress<'_>,
        network: &'a dyn Network,
    ) -> Option<Self> {
        Some(Self {
            dns_scope: network.dns_scope(&member.placement),
            cluster_id: member.cluster_id()?,
            id: voter.id?,
            port: voter.address.port,
        })
    }
}

/// The workload of each voter that these files define, or `None` if several match.
type WorkloadByVoter<'a> = BTreeMap<VoterKey<'a>, Option<&'a str>>;

fn defined_voters<'a>(members: &'a [Member], network: &'a dyn Network) -> WorkloadByVoter<'a> {
    let mut voters = WorkloadByVoter::new();
    for member in members.iter().filter(|it| it.config().roles.is_controller) {
        let id = Some(member.config().node_id.get());
        let own = member.controllers().find(|voter| voter.id == id);
        if let Some(key) = own.and_then(|own| VoterKey::new(member, own, network)) {
            let workload = member.node.workload();
            voters
                .entry(key)
                .or_insert(Some(workload))
                .take_if(|other| *other != workload);
        }
    }
    voters
}

pub(super) fn group_into_clusters(members: Vec<Member>, network: &dyn Network) -> Groups {
    let mut machines = WorkloadByMachine::new();
    for member in &members {
        let workload = member.node.workload();
        let on_machine = machines.entry(&member.placement.machine);
        on_machine
            .or_insert(Some(workload))
            .take_if(|other| *other != workload);
    }
    let roots = component_roots(&members, &machines, network);
    let mut clusters = BTreeMap::<usize, Vec<&Member>>::new();
    for (root, member) in roots.iter().zip(&members) {
        clusters.entry(*root).or_default().push(member);
    }
    let is_closed = |cluster: Vec<&Member>| {
        let is_alone = cluster.len() == 1;
        cluster
            .into_iter()
            .all(|member| has_only_known_controllers(member, is_alone, &machines, network))
    };
    let are_closed: Vec<bool> = clusters.into_values().map(is_closed).collect();
    let mut clusters = BTreeMap::<usize, Vec<Member>>::new();
    for (root, member) in roots.into_iter().zip(members) {
        clusters.entry(root).or_default().push(member);
    }
    let mut all = Groups::default();
    for (cluster, is_closed) in clusters.into_values().zip(are_closed) {
        all.add_by_profiles(cluster, is_closed);
    }
    all
}

fn links<'a>(
    member: &'a Member,
    machines: &WorkloadByMachine<'a>,
    voters: &WorkloadByVoter<'a>,
    network: &'a dyn Network,
) -> Vec<Link<'a>> {
    let config = member.config();
    let machine = &*member.placement.machine;
    let is_sole_controller =
        config.roles.is_controller && !config.quorum.lists_several_controllers();
    let mut links = Vec::from([Link::Workload(member.node.workload())]);
    for controller in member.controllers() {
        let address = controller.address;
        let host = address.host.to_lowercase();
        let port = address.port;
        let target = member.resolve(address, network);
        let is_local = is_own_machine(&host);
        if is_local {
            links.push(Link::Local { machine, port });
        }
        // Separate single-controller clusters may each use the same host name for themselves.
        let may_be_itself = is_local || is_unknown_host(&host) || target == HostTarget::Several;
        if is_sole_controller && (may_be_itself || target.machine() == Some(machine)) {
            continue;
        }
        // A host that nothing defines is a mistyped name of the voter that matches otherwise.
        let workload = match target.machine() {
            Some(machine) => machines.get(machine),
            None if matches!(
                target,
                HostTarget::Undefined | HostTarget::ProbablyUndefined
            ) =>
            {
                VoterKey::new(member, controller, network).and_then(|key| voters.get(&key))
            }
            None => None,
        };
        links.push(match workload.copied().flatten() {
            Some(workload) => Link::Workload(workload),
            None => Link::Address {
                dns_scope: network.dns_scope(&member.placement),
                host,
                port,
                cluster_id: member.cluster_id(),
            },
        });
    }
    links
}

/// Finds the connected components. Returns, for each member, the lowest index in its component.
fn component_roots<'a>(
    members: &'a [Member],
    machines: &WorkloadByMachine<'a>,
    network: &'a dyn Network,
) -> Vec<usize> {
    let voters = defined_voters(members, network);
    let links_of = |member| links(member, machines, &voters, network);
    let links: Vec<Vec<Link<'_>>> = members.iter().map(links_of).collect();
    let mut members_by_link = BTreeMap::<&Link<'_>, Vec<usize>>::new();
    for (index, own) in links.iter().enumerate() {
        for link in own {
            members_by_link.entry(link).or_default().push(index);
        }
    }
    let mut root_of = BTreeMap::new();
    for root in 0..members.len() {
        let mut pending = Vec::from([root]);
        while let Some(index) = pending.pop() {
            root_of.entry(index).or_insert(root);
            for link in links.get(index).into_iter().flatten() {
                pending.extend(members_by_link.remove(link).into_iter().flatten());
            }
        }
    }
    root_of.into_values().collect()
}

/// Returns whether all controllers of a node are within the input files. Many clusters have one
/// compose file per node, so a lone node may well refer to outside controllers.
fn has_only_known_controllers(
    member: &Member,
    is_alone: bool,
    machines: &WorkloadByMachine<'_>,
    network: &dyn Network,
) -> bool {
    let is_inside = |ControllerAddress { address, .. }| match member.resolve(address, network) {
        _ if is_own_machine(&address.host) => {
            !is_alone || &*member.placement.machine != HOST_MACHINE
        }
        HostTarget::NoSuchReplica => true,
        HostTarget::Undefined => !is_alone,
        target => target
            .machine()
            .is_some_and(|machine| machines.contains_key(machine)),
    };
    member.placement.has_all_replicas && member.controllers().all(is_inside)
}

impl Groups {
    /// Adds a cluster as one group, or as one group per profile if no profile starts all its nodes.
    fn add_by_profiles(&mut self, members: Vec<Member>, is_complete: bool) {
        let names = members
            .iter()
            .flat_map(|member| &member.placement.profiles.0);
        let names: BTreeSet<&String> = names.collect();
        let starts = |name: &String, member: &Member| {
            let own = &member.placement.profiles.0;
            own.is_empty() || own.contains(name)
        };
        self.has_skipped_profiles |= names.len() > MAX_PROFILES;
        let names = names.iter().copied().take(MAX_PROFILES);
        let starts_all = |name| members.iter().all(|member| starts(name, member));
        if names.len() == 0 || names.clone().any(starts_all) {
            return self.groups.push(NodeGroup {
                members,
                is_complete,
            });
        }
        self.groups.extend(names.map(|name| {
            let started = members.iter().filter(|member| starts(name, member));
            NodeGroup {
                members: started.cloned().collect(),
                is_complete: false,
            }
        }));
    }
}
