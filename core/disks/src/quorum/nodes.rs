//! Groups the paths on the command line by the node that they belong to.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Depth, DirectoryFacts};

use crate::node::{NodeFiles, observe_directory};

/// The paths of one node.
pub(super) struct NodePaths {
    /// The metadata log directory, or a report.
    pub(super) primary: String,
    /// The node's other log directories, without duplicates.
    pub(super) others: Vec<String>,
}

/// Adds each directory without a metadata log to the directory that has the log and the same node
/// and cluster ids. Any other path is a node by itself. With `is_one_node`, all paths form one
/// group.
pub(super) fn group_by_node(
    paths: &[String],
    is_one_node: bool,
    files: NodeFiles<'_>,
) -> Vec<NodePaths> {
    let inspect = |path: &String| observe_directory(files, path, Depth::Names);
    let given: Vec<DirectoryFacts> = paths.iter().map(inspect).collect();
    let has_log =
        |facts: &DirectoryFacts| facts.properties().is_some() && facts.holds_metadata_log();
    let primary_index = |index: usize, facts: &DirectoryFacts| {
        let primary = if is_one_node {
            Some(given.iter().position(has_log).unwrap_or(0))
        } else if has_log(facts) {
            None
        } else {
            let mut candidates = given.iter();
            candidates.position(|candidate| has_log(candidate) && is_same_node(candidate, facts))
        };
        primary.unwrap_or(index)
    };
    let primaries = given.iter().enumerate();
    let primaries: Vec<usize> = primaries
        .map(|(index, facts)| primary_index(index, facts))
        .collect();
    let mut nodes = Vec::new();
    for (index, path) in paths.iter().enumerate() {
        if primaries.get(index) != Some(&index) {
            continue;
        }
        let mut others: Vec<String> = Vec::new();
        for (other, primary) in paths.iter().zip(&primaries) {
            if *primary == index && other != path && !others.contains(other) {
                others.push(other.clone());
            }
        }
        let primary = path.clone();
        nodes.push(NodePaths { primary, others });
    }
    nodes
}

fn is_same_node(first: &DirectoryFacts, second: &DirectoryFacts) -> bool {
    let both = first.properties().zip(second.properties());
    both.is_some_and(|(first, second)| {
        first.node_id() == second.node_id() && first.cluster_id_text() == second.cluster_id_text()
    })
}
