//! Runs all cross-node rules, and defines those for node ids and log directory paths. Each rule
//! takes linear time in the number of nodes.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_config::cluster::{listeners, replicas, voters};
use krabka_format_config::finding::{ClusterFacts, Suspicion};
use krabka_format_config::properties::keys::NODE_ID;
use krabka_format_formatter::internal::diagnostics::{
    Detail, Diagnostic, FormatEffect, declare_rules,
};
use krabka_format_formatter::internal::features::KafkaRelease;
use krabka_format_formatter::internal::filesystem::{clean, is_absolute};
use krabka_format_formatter::internal::format::{CheckedRequest, FormatError, notes_on_request};
use krabka_format_formatter::internal::log_directories::refuse_nested_paths;
use krabka_format_formatter::internal::voters::reachability::is_own_machine;

use super::{ClusterNode, addresses, logins};

declare_rules! {
    fn directory_shared(path: &str, other: Detail<'_>) {
        name: "cluster/directory-shared",
        code: DirectoryShared,
        check: Error,
        message: "{path} is also a log directory in {other}. Both nodes find their controllers on \
                  localhost, so they share a machine, and only one of them starts.",
        help: "Give each node its own directory.",
    }

    fn node_id_repeated(id: i32, other: Detail<'_>) {
        name: "cluster/node-id-repeated",
        code: NodeIdRepeated,
        check: Error,
        message: "{other} has node id {id} too.",
        help: "Give each node a different id.",
    }

    fn replicas_share_id(id: i32) {
        name: "deployment/replicas-share-id",
        code: NodeIdRepeated,
        check: Error,
        message: "its replicas all have node id {id}.",
        help: "Give each node a different id. In Compose, define one service per node. In \
               Kubernetes, derive the id from the StatefulSet ordinal.",
    }
}

/// Applies every rule, assuming the cluster's first start. `is_whole_cluster` is true if the
/// cluster has no nodes besides `nodes`.
pub(crate) fn check_all(nodes: &[ClusterNode], is_whole_cluster: bool) -> Vec<Diagnostic> {
    let at_first_start = |suspicions: Vec<Suspicion>| {
        suspicions
            .into_iter()
            .filter_map(|conditional| conditional.resolve(&ClusterFacts::default()))
    };
    let mut findings: Vec<Diagnostic> = nodes.iter().flat_map(check_log_directories).collect();
    findings.extend(check_unique_node_ids(nodes));
    findings.extend(check_local_directories(nodes));
    findings.extend(voters::compare(nodes, is_whole_cluster));
    findings.extend(at_first_start(voters::compare_ports(nodes)));
    findings.extend(listeners::compare(nodes));
    findings.extend(logins::compare(nodes));
    findings.extend(addresses::compare(nodes));
    findings.extend(at_first_start(replicas::compare(nodes, is_whole_cluster)));
    findings
}

/// Returns the request of a format without flags. The paths do not depend on the release.
fn default_format_request(node: &ClusterNode) -> Option<CheckedRequest> {
    let mut settings = node.config.settings();
    settings.features.release = Some(KafkaRelease::LATEST.latest(false).name().into());
    settings.check().ok()
}

/// Returns the findings that a format would report about the paths. Nested log directories are an
/// error, because a broker parses every subdirectory name as a partition (`LogManager.loadLogs`).
fn check_log_directories(node: &ClusterNode) -> Vec<Diagnostic> {
    // These messages quote whole paths, and a trailing comment in a path may hold a secret. The
    // comment is reported by another rule.
    if node.config.storage.has_comment() {
        return Vec::new();
    }
    let Some(request) = default_format_request(node) else {
        return Vec::new();
    };
    let nested = refuse_nested_paths(request.log_directories(), request.nesting.outer).err();
    let nested = nested.map(FormatError::from);
    let nested = nested.map(|error| Diagnostic::new(error.code(), &error));
    let notes = notes_on_request(&request).into_iter();
    let notes = notes.map(|note| note.at_most(FormatEffect::Note));
    let to_finding = |problem| node.finding(node.config.storage.log_dirs_key, problem);
    nested.into_iter().chain(notes).map(to_finding).collect()
}

/// Returns whether a node outside a container has all its controllers on its own machine.
fn is_local(node: &ClusterNode) -> bool {
    let quorum = &node.config.quorum;
    let mut controllers = quorum
        .voters
        .values()
        .chain(&quorum.bootstrap_servers)
        .peekable();
    node.node_environment.container.is_none()
        && controllers.peek().is_some()
        && controllers.all(|controller| is_own_machine(&controller.host))
}

/// The second node in a directory fails on the other's id in `meta.properties`. A relative path depends
/// on where each node is started.
fn check_local_directories(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let mut first_by_path = BTreeMap::new();
    let mut findings = Vec::new();
    for node in nodes
        .iter()
        .filter(|node| is_local(node) && !node.config.storage.has_comment())
    {
        let mut paths = node
            .config
            .storage
            .named_paths()
            .filter(|it| is_absolute(it.path));
        findings.extend(paths.find_map(|named| {
            let (first, key) = *first_by_path
                .entry(clean(named.path))
                .or_insert((node, named.key));
            // Another rule reports a repeated id.
            (first.config.node_id != node.config.node_id).then(|| {
                let other = first.place(key);
                node.finding(named.key, directory_shared(named.path, &other))
                    .contradicted_by(other)
            })
        }));
    }
    findings
}

/// Brokers and controllers share one space of ids. The controller refuses the second broker with an
/// id (`ClusterControlManager.registerBroker`).
pub(crate) fn check_unique_node_ids(nodes: &[ClusterNode]) -> Vec<Diagnostic> {
    let mut last_with_id = BTreeMap::new();
    let mut findings = Vec::new();
    for node in nodes {
        let id = node.config.node_id;
        if let Some(earlier) = last_with_id.insert(id, node) {
            let other = earlier.place(NODE_ID);
            let problem = if node.workload.is_some() && node.workload == earlier.workload {
                replicas_share_id(id.get())
            } else {
                node_id_repeated(id.get(), &other)
            };
            findings.push(node.finding(NODE_ID, problem).contradicted_by(other));
        }
    }
    findings
}
