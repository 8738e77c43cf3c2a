//! Collects the nodes of a Compose project or a set of manifests, and applies the cross-node rules.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::mask::{InService as _, masked};
use krabka_format_config::properties::keys::NODE_ID;
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::container_spec::CheckedContainer;
use super::groups::{MAX_PROFILES, NodeGroup, group_into_clusters};
use super::member::{ControllerAddress, InitialVoters, Member};
use super::network::{Network, Placement};
use super::reachability::Reachability;
use super::{advertised, shared_namespace, volumes};
use crate::cluster::{Cluster, ClusterNode, rules};
use crate::deployed::{DeployedCluster, DeployedNode, DeployedNodes};
use crate::report::result::Checked;

declare_rules! {
    fn cluster_ids_differ(id: &str, other: Detail<'_>, expected: &str) {
        name: "cluster/cluster-ids-differ",
        code: ClusterIdMismatch,
        check: Error,
        message: "the cluster id is {id}, but {other} has {expected}.",
        help: "Give all nodes of a quorum the same id.",
    }

    fn too_many_profiles(most: usize) {
        name: "deployment/too-many-profiles",
        code: NotChecked,
        check: Note,
        message: "not checked: the nodes of a cluster beyond its first {most} profiles or \
            variants.",
        advice: "Check each profile separately: docker compose --profile NAME config | krabka-format \
                 check -",
    }

    fn cluster_id_generated() {
        name: "deployment/cluster-id-generated",
        code: ClusterIdMissing,
        check: Error,
        message: "the node has no fixed cluster id, so it generates one that the other nodes \
                  refuse.",
        help: "Give all nodes the same id (KAFKA_KRAFT_CLUSTER_ID for Bitnami). If a node has run, \
               use the id in its meta.properties.",
    }
}

/// The maximum length of a service or pod name in a finding, since every finding repeats it.
const MAX_NAME_CHARACTERS: usize = 128;

/// Returns the name of a service or pod for findings, masked and truncated.
pub(crate) fn display_name(name: &str) -> Arc<str> {
    let name: String = masked(name).chars().take(MAX_NAME_CHARACTERS).collect();
    name.into()
}

/// A container that runs a node, or may do so.
pub(crate) struct NodeCandidate {
    /// The name of its service or pod.
    pub(crate) name: Arc<str>,
    /// A name that it shares with its replicas, and with no other container.
    pub(crate) workload: Arc<str>,
    pub(crate) placement: Placement,
    pub(crate) reviewed: Result<CheckedContainer, Diagnostic>,
    pub(crate) initial_voters: Option<InitialVoters>,
    /// The ports that it may open in addition to its listeners, if they are known.
    pub(crate) auxiliary_ports: Option<BTreeSet<i32>>,
    /// Set if the check compares versions.
    pub(crate) deployed: Option<DeployedNode>,
}

/// The platform-specific rules, which receive the nodes of one cluster.
pub(crate) type PlatformRules<'a> = &'a dyn Fn(&[Member]) -> Vec<Diagnostic>;

/// The nodes that have been read so far.
#[derive(Default)]
pub(crate) struct Deployment {
    pub(crate) cluster: Cluster,
    members: Vec<Member>,
    /// The nodes of which only some settings are known.
    partial_members: Vec<Member>,
    /// True if an unchecked container may be a node of any of the clusters.
    has_unknown_nodes: bool,
    /// The krabka brokers by their cluster ids, if the check compares versions.
    krabka_clusters: BTreeMap<Option<String>, DeployedCluster>,
    undescribed_krabka_nodes: usize,
}

impl Deployment {
    /// Counts a krabka broker, which is checked apart from the other nodes.
    pub(crate) fn add_krabka(&mut self, deployed: Option<DeployedNode>) {
        self.cluster.count_node();
        if let Some(node) = deployed {
            let id = node.cluster_id.as_ref().map(|id| id.value.clone());
            self.krabka_clusters.entry(id).or_default().push(node);
        } else {
            self.undescribed_krabka_nodes = self.undescribed_krabka_nodes.saturating_add(1);
        }
    }

    /// Returns a deployment with the findings so far, and without nodes.
    pub(crate) fn with_same_findings(&self) -> Self {
        Self {
            cluster: self.cluster.with_same_findings(),
            has_unknown_nodes: self.has_unknown_nodes,
            ..Self::default()
        }
    }

    /// Adds a finding about input that could not be read, and that may define nodes.
    pub(crate) fn add_unread(&mut self, finding: &Diagnostic) {
        self.has_unknown_nodes = true;
        self.cluster.add_finding(finding);
    }

    /// Adds the findings about one container, and keeps it if it can be compared with others.
    pub(crate) fn add(&mut self, candidate: NodeCandidate) {
        let name = Some(candidate.name);
        let reviewed = match candidate.reviewed {
            Ok(reviewed) => reviewed,
            Err(found) => return self.add_unread(&found.omitting_node().in_service(name.as_ref())),
        };
        let mut review = reviewed.review;
        let node_environment = reviewed.node_environment;
        // `initial_voters` is set exactly if a format container runs before this node.
        let unformatted_note = reviewed
            .unformatted_note
            .filter(|_| candidate.initial_voters.is_none());
        review.findings.extend(unformatted_note);
        let dialect = review.dialect;
        let partial = review.partial_config.take();
        let knows_endpoints = partial
            .as_ref()
            .is_none_or(|partial| partial.knows_endpoints);
        // An unread variable may open any port.
        let auxiliary_ports = candidate
            .auxiliary_ports
            .filter(|_| node_environment.is_complete || node_environment.java_options.is_some());
        let partial_node = partial.map(|partial| ClusterNode {
            service: name.clone(),
            node_environment: node_environment.clone(),
            ..ClusterNode::from_config(partial.config)
        });
        let members = if partial_node.is_some() {
            &mut self.partial_members
        } else {
            &mut self.members
        };
        let Some(mut node) = self
            .cluster
            .add_review(name, review, node_environment)
            .or(partial_node)
        else {
            self.has_unknown_nodes = true;
            return;
        };
        node.workload = Some(candidate.workload);
        members.push(Member {
            knows_endpoints,
            directories: volumes::stored_directories(&node.config.storage, &reviewed.mounts),
            node,
            dialect,
            placement: candidate.placement,
            cluster_id: reviewed.cluster_id,
            generates_cluster_id: reviewed.generates_cluster_id,
            auxiliary_ports,
            deployed: candidate.deployed.map(Box::new),
            initial_voters: candidate.initial_voters.or(reviewed.initial_voters),
        });
    }

    /// Applies the rules between the nodes.
    pub(crate) fn check(self, network: &dyn Network, platform_rules: PlatformRules<'_>) -> Checked {
        let mut cluster = self.cluster;
        let mut members = self.members;
        let mut comparison = Comparison {
            network,
            platform_rules,
            has_unknown_nodes: self.has_unknown_nodes,
        };
        let mut partial_errors = Vec::new();
        let mut deployed = Vec::from_iter(self.krabka_clusters.into_values());
        if !self.partial_members.is_empty() {
            let mut all = self.partial_members;
            all.extend_from_slice(&members);
            partial_errors = comparison.errors_in_known_parts(all, &mut deployed);
            for member in &mut members {
                member.deployed = None;
            }
            comparison.has_unknown_nodes = true;
        }
        sort(&mut members);
        for finding in check_shared_resources(&members) {
            cluster.add_finding(&finding);
        }
        let clusters = group_into_clusters(members, network);
        if clusters.has_skipped_profiles
            && let Some(member) = clusters
                .groups
                .iter()
                .flat_map(|group| &group.members)
                .next()
        {
            let problem = too_many_profiles(MAX_PROFILES);
            cluster.add_finding(&member.node.finding(NODE_ID, problem));
        }
        for mut group in clusters.groups {
            deployed.extend(group.take_deployed());
            comparison.check_group(group, &mut cluster);
        }
        cluster.add_new_findings(&partial_errors);
        Checked {
            deployed: DeployedNodes {
                clusters: deployed,
                undescribed: self.undescribed_krabka_nodes,
            },
            ..into_result(cluster)
        }
    }
}

/// Rules compare each node with the first, so sorting makes them independent of the file order.
fn sort(members: &mut [Member]) {
    members.sort_by(|one, other| sort_key(&one.node).cmp(&sort_key(&other.node)));
}

/// Puts `kafka-2` before `kafka-10`.
fn sort_key(node: &ClusterNode) -> impl Ord {
    (node.name().len(), node.name(), node.workload())
}

/// Applies the rules that also hold between the nodes of different clusters.
fn check_shared_resources(members: &[Member]) -> Vec<Diagnostic> {
    let mut findings = volumes::check_shared_directories(members);
    findings.extend(shared_namespace::port_conflicts(members));
    findings
}

/// The context in which the nodes of a deployment are compared.
#[derive(Clone, Copy)]
struct Comparison<'a> {
    network: &'a dyn Network,
    platform_rules: PlatformRules<'a>,
    /// True if a container that is left out may be a node of any of the clusters.
    has_unknown_nodes: bool,
}

impl Comparison<'_> {
    /// Applies the cross-node rules to one cluster of fully known nodes.
    fn check_group(self, group: NodeGroup, cluster: &mut Cluster) {
        let is_complete = group.is_complete && !self.has_unknown_nodes;
        let is_declared = |controller: ControllerAddress<'_>| {
            self.network.outside().has(&controller.address.host)
        };
        if group
            .members
            .iter()
            .flat_map(Member::controllers)
            .any(is_declared)
        {
            cluster.mark_unchecked("the hosts declared with --outside-name");
        }
        let mut findings = check_cluster_ids(&group.members);
        let nodes = self.check_routes(group.members, is_complete, &mut findings);
        for finding in &findings {
            cluster.add_finding(finding);
        }
        cluster.compare(&nodes, is_complete);
    }

    /// Compares the known parts of all nodes. Notes are left out, since a partly known node already
    /// has a note, and an unknown setting often answers the others.
    fn errors_in_known_parts(
        mut self,
        mut members: Vec<Member>,
        deployed: &mut Vec<DeployedCluster>,
    ) -> Vec<Diagnostic> {
        sort(&mut members);
        self.has_unknown_nodes |= members.iter().any(|member| !member.knows_endpoints);
        let mut findings = check_shared_resources(&members);
        for mut group in group_into_clusters(members, self.network).groups {
            deployed.extend(group.take_deployed());
            let nodes: Vec<ClusterNode> = group
                .members
                .iter()
                .map(|member| member.node.clone())
                .collect();
            findings.extend(rules::check_unique_node_ids(&nodes));
            findings.extend(check_cluster_ids(&group.members));
            group.members.retain(|member| member.knows_endpoints);
            let is_complete = group.is_complete && !self.has_unknown_nodes;
            let nodes = self.check_routes(group.members, is_complete, &mut findings);
            findings.extend(rules::check_all(&nodes, is_complete));
        }
        findings.retain(Diagnostic::is_fatal);
        findings
    }

    /// Applies the rules that need the network, and returns the nodes for the remaining rules.
    fn check_routes(
        self,
        members: Vec<Member>,
        is_complete: bool,
        findings: &mut Vec<Diagnostic>,
    ) -> Vec<ClusterNode> {
        let reach = Reachability::new(&members, self.network, self.has_unknown_nodes);
        findings.extend(reach.check(is_complete, advertised::check));
        findings.extend((self.platform_rules)(&members));
        let is_direct = members.iter().map(|one| reach.is_reached_directly(one));
        let is_direct: Vec<bool> = is_direct.collect();
        let node = |(member, is_direct): (Member, bool)| ClusterNode {
            may_have_forwarded_port: !is_direct,
            ..member.node
        };
        members.into_iter().zip(is_direct).map(node).collect()
    }
}

/// Turns the collected findings into the final result.
pub(crate) fn into_result(cluster: Cluster) -> Checked {
    let mut checked = cluster.check_alone();
    let mut codes = checked.findings.iter().map(|finding| finding.code);
    if codes.any(|code| code == Code::NotChecked) {
        checked
            .not_checked
            .push("the items listed in the notes".into());
    }
    checked
}

/// Checks that all nodes have the same cluster id. A controller rejects requests with another id
/// (`KafkaRaftClient`).
fn check_cluster_ids(members: &[Member]) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    for member in members {
        if member.generates_cluster_id && members.len() > 1 {
            let place = member.config().places.whole.clone();
            let place = place.in_service(member.node.service.as_ref());
            findings.push(cluster_id_generated().at(&place));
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
            findings.push(problem.at(&place).contradicted_by(first.clone()));
        }
    }
    findings
}
