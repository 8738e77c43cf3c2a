//! Which of the given paths belong to one node.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Depth, DirectoryFacts};

use crate::node::{Files, directory};

/// The paths of one node.
pub(super) struct Paths {
    /// The metadata log directory, or a report.
    pub(super) first: String,
    pub(super) others: Vec<String>,
}

/// A directory without a metadata log belongs to the directory that has the log of its node.
pub(super) fn group(paths: &[String], is_one_node: bool, files: Files<'_>) -> Vec<Paths> {
    let look = |path: &String| directory(files, path, Depth::Names);
    let given: Vec<DirectoryFacts> = paths.iter().map(look).collect();
    let with_log =
        |facts: &DirectoryFacts| facts.properties().is_some() && facts.holds_metadata_log();
    let head_of = |number: usize, facts: &DirectoryFacts| {
        let head = if is_one_node {
            Some(given.iter().position(with_log).unwrap_or(0))
        } else if with_log(facts) {
            None
        } else {
            let mut heads = given.iter();
            heads.position(|head| with_log(head) && is_same_node(head, facts))
        };
        head.unwrap_or(number)
    };
    let heads = given.iter().enumerate();
    let heads: Vec<usize> = heads
        .map(|(number, facts)| head_of(number, facts))
        .collect();
    let mut nodes = Vec::new();
    for (number, path) in paths.iter().enumerate() {
        if heads.get(number) != Some(&number) {
            continue;
        }
        let mut others: Vec<String> = Vec::new();
        for (other, head) in paths.iter().zip(&heads) {
            if *head == number && other != path && !others.contains(other) {
                others.push(other.clone());
            }
        }
        let first = path.clone();
        nodes.push(Paths { first, others });
    }
    nodes
}

fn is_same_node(first: &DirectoryFacts, second: &DirectoryFacts) -> bool {
    let both = first.properties().zip(second.properties());
    both.is_some_and(|(first, second)| {
        first.node_id() == second.node_id() && first.cluster_id_text() == second.cluster_id_text()
    })
}
