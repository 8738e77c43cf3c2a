//! Applies the rules to all nodes of a compose file, or of a set of manifests.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;
use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Detail;
use krabka_format_formatter::mask::masked;

use super::groups::{MOST_PROFILES, NodeGroup, groups};
use super::instance::Reviewed;
use super::member::{FirstVoters, Member, NamedController};
use super::network::{Network, Placement};
use super::reach::Reach;
use super::{advertised, neighbours, volumes};
use crate::cluster::{Cluster, ClusterNode};
use crate::properties::keys::NODE_ID;
use crate::report::result::Checked;
use crate::rule::declare_rules;

declare_rules! {
    fn cluster_ids_differ(id: &str, other: Detail<'_>, expected: &str) {
        name: "cluster/cluster-ids-differ",
        code: ClusterIdMismatch,
        severity: Error,
        message: "the cluster id is {id}, but {other} has {expected}.",
        help: "Give all nodes of a quorum the same id.",
    }

    fn too_many_profiles(most: usize) {
        name: "deployment/too-many-profiles",
        code: NotChecked,
        severity: Note,
        message: "not checked: the nodes of a cluster beyond its first {most} profiles or \
            variants.",
        advice: "Check each profile separately: docker compose --profile NAME config | krabka-format \
                 check -",
    }

    fn cluster_id_generated() {
        name: "deployment/cluster-id-generated",
        code: ClusterIdMissing,
        severity: Error,
        message: "the node has no fixed cluster id, so it generates one that the other nodes \
                  refuse.",
        help: "Give all nodes the same id (KAFKA_KRAFT_CLUSTER_ID for Bitnami). If a node has run, \
               use the id in its meta.properties.",
    }
}

/// The length of a name in a finding, since each finding repeats it.
const MOST_NAME_CHARACTERS: usize = 128;

/// Returns the name of a service or a pod as a finding has it.
pub(crate) fn shown_name(name: &str) -> Arc<str> {
    let name: String = masked(name).chars().take(MOST_NAME_CHARACTERS).collect();
    name.into()
}

/// A container that runs a node, or may do so.
pub(crate) struct NodeCandidate {
    /// The name of its service or pod.
    pub(crate) name: Arc<str>,
    /// A name that it shares with its replicas, and with no other container.
    pub(crate) workload: Arc<str>,
    pub(crate) placement: Placement,
    pub(crate) reviewed: Result<Reviewed, ConfigFinding>,
    pub(crate) first_voters: Option<FirstVoters>,
    /// The ports that it may open beside its listeners, if they are known.
    pub(crate) other_ports: Option<BTreeSet<i32>>,
}

/// The rules about what only one platform does to the nodes of a cluster.
pub(crate) type PlatformRules<'a> = &'a dyn Fn(&[Member]) -> Vec<ConfigFinding>;

/// The nodes that have been read so far.
#[derive(Default)]
pub(crate) struct Deployment {
    pub(crate) cluster: Cluster,
    members: Vec<Member>,
    /// True if a container without a result may belong to any of the clusters.
    has_unknown_nodes: bool,
}

impl Deployment {
    /// Returns a deployment with the findings so far, and without nodes.
    pub(crate) fn with_same_findings(&self) -> Self {
        Self {
            cluster: self.cluster.with_same_findings(),
            has_unknown_nodes: self.has_unknown_nodes,
            ..Self::default()
        }
    }

    /// Adds a finding about a part that was not read, and that may have nodes.
    pub(crate) fn add_unread(&mut self, found: &ConfigFinding) {
        self.has_unknown_nodes = true;
        self.cluster.add_found(found);
    }

    /// Adds the findings about one container, and keeps it if it can be compared with others.
    pub(crate) fn add(&mut self, candidate: NodeCandidate) {
        let name = Some(candidate.name);
        let reviewed = match candidate.reviewed {
            Ok(reviewed) => reviewed,
            Err(found) => return self.add_unread(&found.in_service(name.as_ref())),
        };
        let (mut review, surroundings) = (reviewed.review, reviewed.surroundings);
        // Only a pod whose init container formats has first voters here.
        let unformatted = reviewed
            .unformatted
            .filter(|_| candidate.first_voters.is_none());
        review.findings.extend(unformatted);
        let dialect = review.dialect;
        let Some(mut node) = self.cluster.add_review(name, review, surroundings) else {
            self.has_unknown_nodes = true;
            return;
        };
        node.workload = Some(candidate.workload);
        self.members.push(Member {
            directories: volumes::stored_directories(&node.config.storage, &reviewed.mounts),
            node,
            dialect,
            placement: candidate.placement,
            cluster_id: reviewed.cluster_id,
            generates_cluster_id: reviewed.generates_cluster_id,
            other_ports: candidate.other_ports,
            first_voters: candidate.first_voters.or(reviewed.first_voters),
        });
    }

    /// Applies the rules between the nodes.
    pub(crate) fn check(self, network: &dyn Network, of_platform: PlatformRules<'_>) -> Checked {
        let (mut cluster, mut members) = (self.cluster, self.members);
        // A rule compares a node with the first one, which must not depend on the order in a file.
        members.sort_by(|one, other| order(&one.node).cmp(&order(&other.node)));
        let shared_ports = neighbours::shared_ports(&members);
        for found in volumes::shared(&members).into_iter().chain(shared_ports) {
            cluster.add_found(&found);
        }
        let all = groups(members, network);
        if all.has_more
            && let Some(member) = all.groups.iter().flat_map(|group| &group.members).next()
        {
            let problem = too_many_profiles(MOST_PROFILES);
            cluster.add_found(&member.node.finding(NODE_ID, problem));
        }
        for group in all.groups {
            compare(
                group,
                self.has_unknown_nodes,
                network,
                of_platform,
                &mut cluster,
            );
        }
        finish(cluster)
    }
}

/// Puts `kafka-2` before `kafka-10`.
fn order(node: &ClusterNode) -> impl Ord {
    (node.name().len(), node.name(), node.workload())
}

fn compare(
    NodeGroup { members, is_whole }: NodeGroup,
    has_unknown_nodes: bool,
    network: &dyn Network,
    of_platform: PlatformRules<'_>,
    cluster: &mut Cluster,
) {
    let is_whole = is_whole && !has_unknown_nodes;
    let reach = Reach::new(&members, network, has_unknown_nodes);
    let mut add = |found: ConfigFinding| cluster.add_found(&found);
    cluster_ids(&members).into_iter().for_each(&mut add);
    (reach.findings(is_whole, advertised::judge).into_iter()).for_each(&mut add);
    of_platform(&members).into_iter().for_each(&mut add);
    let is_declared = |named: NamedController<'_>| network.outside().has(&named.address.host);
    if members
        .iter()
        .flat_map(Member::controllers)
        .any(is_declared)
    {
        cluster.leave_out("the hosts declared with --outside-name");
    }
    let is_direct = members.iter().map(|one| reach.is_reached_directly(one));
    let is_direct: Vec<bool> = is_direct.collect();
    let node = |(member, is_direct): (Member, bool)| ClusterNode {
        may_have_forwarded_port: !is_direct,
        ..member.node
    };
    let nodes: Vec<ClusterNode> = members.into_iter().zip(is_direct).map(node).collect();
    cluster.compare(&nodes, is_whole);
}

pub(crate) fn finish(cluster: Cluster) -> Checked {
    let mut checked = cluster.check_alone();
    let mut codes = checked.findings.iter().map(|finding| finding.code);
    if codes.any(|code| code == Code::NotChecked) {
        checked
            .not_checked
            .push("the items listed in the notes".into());
    }
    checked
}

/// A controller refuses the requests of a node with another cluster id (`KafkaRaftClient`).
fn cluster_ids(members: &[Member]) -> Vec<ConfigFinding> {
    let mut found = Vec::new();
    for member in members {
        if member.generates_cluster_id && members.len() > 1 {
            let place = member.config().places.whole.clone();
            let place = place.in_service(member.node.service.as_ref());
            found.push(ConfigFinding::new(&place, cluster_id_generated()));
        }
    }
    let mut known = members.iter().filter_map(|member| {
        let place = member.cluster_id.as_ref()?.place.clone();
        Some((
            place.in_service(member.node.service.as_ref()),
            member.cluster_id()?,
        ))
    });
    if let Some((first, expected)) = known.next() {
        for (place, id) in known.filter(|(_, id)| *id != expected) {
            let problem = cluster_ids_differ(id, &first, expected);
            found.push(ConfigFinding::new(&place, problem).against(first.clone()));
        }
    }
    found
}
