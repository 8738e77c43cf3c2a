//! The rules between the nodes of a cluster. Each takes a time that is linear in the number of nodes.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::node::Node;
use super::problem::{Found, Problem};
use super::{addresses, listeners, replicas, voters};
use crate::config::keys::NODE_ID;
use crate::features::KafkaRelease;
use crate::format::{Request, notes_on_request};
use crate::log_directories::refuse_nested_paths;

/// Applies every rule. `is_whole_cluster` is true if each node of the cluster is among `nodes`.
pub(super) fn all(nodes: &[Node], is_whole_cluster: bool) -> Vec<Found> {
    let mut found: Vec<Found> = nodes.iter().flat_map(directories).collect();
    found.extend(without_directories(nodes, is_whole_cluster));
    found
}

/// Applies the rules that the disks of a node cannot replace.
pub(super) fn without_directories(nodes: &[Node], is_whole_cluster: bool) -> Vec<Found> {
    let mut found = repeated_node_ids(nodes);
    found.extend(voters::compare(nodes, is_whole_cluster));
    found.extend(listeners::compare(nodes));
    found.extend(addresses::compare(nodes));
    found.extend(replicas::compare(nodes, is_whole_cluster));
    found
}

/// Returns the request of a format without flags. The paths do not depend on the release.
fn request(node: &Node) -> Option<Request> {
    let mut settings = node.config.settings();
    settings.features.release = Some(KafkaRelease::LATEST.latest(false).name().into());
    settings.check().ok()
}

/// Returns what a format would say about the paths. A broker takes each directory in a log directory
/// for a partition, and stops on another name (`LogManager.loadLogs`).
fn directories(node: &Node) -> Vec<Found> {
    let Some(request) = request(node) else {
        return Vec::new();
    };
    let nested = refuse_nested_paths(request.log_directories(), request.nesting.outer).err();
    let nested = nested.map(|error| Problem::FormatRefused(error.into()));
    let notes = notes_on_request(&request)
        .into_iter()
        .map(Problem::FormatNote);
    let found = |problem| node.found(node.config.storage.log_dirs_key, problem);
    nested.into_iter().chain(notes).map(found).collect()
}

/// Brokers and controllers share one space of ids. The controller refuses the second broker with an
/// id (`ClusterControlManager.registerBroker`).
fn repeated_node_ids(nodes: &[Node]) -> Vec<Found> {
    let (mut last_with_id, mut found) = (BTreeMap::new(), Vec::new());
    for node in nodes {
        let id = node.config.node_id;
        if let Some(earlier) = last_with_id.insert(id, node) {
            let other = earlier.place(NODE_ID);
            found.push(node.found(NODE_ID, Problem::NodeIdRepeated { id, other }));
        }
    }
    found
}
