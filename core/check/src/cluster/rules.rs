//! The rules between the nodes of a cluster. Each takes a time that is linear in the number of nodes.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::slice;

use krabka_format_disks::config_finding::{ConfigFinding, History, Suspicion};
use krabka_format_formatter::diagnostics::{Detail, Problem};
use krabka_format_formatter::features::KafkaRelease;
use krabka_format_formatter::format::{FormatError, Request, notes_on_request};
use krabka_format_formatter::log_directories::refuse_nested_paths;

use super::node::ClusterNode;
use super::{addresses, listeners, logins, replicas, voters};
use crate::properties::keys::NODE_ID;
use crate::rule::declare_rules;

declare_rules! {
    fn node_id_repeated(id: i32, other: Detail<'_>) {
        name: "cluster/node-id-repeated",
        code: NodeIdRepeated,
        severity: Error,
        message: "{other} has node id {id} too.",
        help: "Give each node a different id.",
    }

    fn replicas_share_id(id: i32) {
        name: "deployment/replicas-share-id",
        code: NodeIdRepeated,
        severity: Error,
        message: "its replicas all have node id {id}.",
        help: "Give each node a different id. In Compose, define one service per node. In \
               Kubernetes, derive the id from the StatefulSet ordinal.",
    }
}

/// Applies every rule, as at the first start of a cluster. `is_whole_cluster` is true if each of its
/// nodes is among `nodes`.
pub(super) fn all(nodes: &[ClusterNode], is_whole_cluster: bool) -> Vec<ConfigFinding> {
    let at_first_start = |suspicions: Vec<Suspicion>| {
        (suspicions.into_iter()).filter_map(|one| one.judge(&History::default()))
    };
    let mut found: Vec<ConfigFinding> = nodes.iter().flat_map(directories).collect();
    found.extend(repeated_node_ids(nodes));
    found.extend(voters::compare(nodes, is_whole_cluster));
    found.extend(at_first_start(voters::compare_ports(nodes)));
    found.extend(listeners::compare(nodes));
    found.extend(logins::compare(nodes));
    found.extend(addresses::compare(nodes));
    found.extend(at_first_start(replicas::compare(nodes, is_whole_cluster)));
    found
}

/// For `doctor`, which has rules of its own about the directories. The others need two nodes.
impl ClusterNode {
    pub(crate) fn findings_alone(&self) -> Vec<ConfigFinding> {
        let nodes = slice::from_ref(self);
        let mut found = voters::compare(nodes, false);
        found.extend(listeners::compare(nodes));
        found
    }

    pub(crate) fn suspicions_alone(&self) -> Vec<Suspicion> {
        let nodes = slice::from_ref(self);
        let mut suspicions = voters::compare_ports(nodes);
        suspicions.extend(replicas::compare(nodes, false));
        suspicions
    }
}

/// Returns the request of a format without flags. The paths do not depend on the release.
fn request(node: &ClusterNode) -> Option<Request> {
    let mut settings = node.config.settings();
    settings.features.release = Some(KafkaRelease::LATEST.latest(false).name().into());
    settings.check().ok()
}

/// Returns what a format would say about the paths. A broker takes each directory in a log directory
/// for a partition, and stops on another name (`LogManager.loadLogs`).
fn directories(node: &ClusterNode) -> Vec<ConfigFinding> {
    // These messages quote whole paths, and a comment may hold a secret. It has a note of its own.
    if node.config.storage.has_comment() {
        return Vec::new();
    }
    let Some(request) = request(node) else {
        return Vec::new();
    };
    let nested = refuse_nested_paths(request.log_directories(), request.nesting.outer).err();
    let nested = nested.map(FormatError::from);
    let nested = nested.map(|error| Problem::of_error(error.code(), &error));
    let notes = notes_on_request(&request).into_iter();
    let notes = notes.map(|note| Problem::of_error(note.code(), &note));
    let found = |problem| node.finding(node.config.storage.log_dirs_key, problem);
    nested.into_iter().chain(notes).map(found).collect()
}

/// Brokers and controllers share one space of ids. The controller refuses the second broker with an
/// id (`ClusterControlManager.registerBroker`).
fn repeated_node_ids(nodes: &[ClusterNode]) -> Vec<ConfigFinding> {
    let (mut last_with_id, mut found) = (BTreeMap::new(), Vec::new());
    for node in nodes {
        let id = node.config.node_id;
        if let Some(earlier) = last_with_id.insert(id, node) {
            let other = earlier.place(NODE_ID);
            let problem = if node.workload.is_some() && node.workload == earlier.workload {
                replicas_share_id(id.get())
            } else {
                node_id_repeated(id.get(), &other)
            };
            found.push(node.finding(NODE_ID, problem).against(other));
        }
    }
    found
}
