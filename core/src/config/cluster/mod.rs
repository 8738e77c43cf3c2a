//! `kafka-storage check`: whether the configurations of several nodes form one cluster. Kafka checks
//! each by itself, and shows these faults only once the nodes run.

mod addresses;
mod listeners;
mod node;
mod problem;
mod replicas;
mod report;
mod rules;
mod voters;

use alloc::vec::Vec;
use core::mem;

use super::node::NodeConfig;
use super::origin::Origin;
use super::properties::ServerProperties;
use super::refusal::{Refusal, RefusedLine};
use super::review::Review;
use super::surroundings::Surroundings;
use crate::check::Checked;
pub(super) use node::Node;
use problem::{Found, Problem};
use report::Report;

/// The files of a cluster, or the services of a compose file.
#[derive(Debug, Default)]
pub struct Cluster {
    /// The number of files.
    files: usize,
    /// The files that Kafka accepts.
    nodes: Vec<Node>,
    report: Report,
}

impl Cluster {
    /// Adds the file of a node, or the reason why it cannot be read.
    pub fn add(&mut self, path: &str, file: Result<ServerProperties<'_>, RefusedLine>) {
        self.files = self.files.saturating_add(1);
        self.report.name_file(path);
        let (origin, surroundings) = (Origin::File(path.into()), Surroundings::default());
        match file {
            Ok(file) => {
                let review = Review::of(file, &surroundings);
                let node = self.add_review(origin, review, surroundings);
                self.nodes.extend(node);
            }
            Err(refused) => self.add_found(&origin, refused),
        }
    }

    /// Compares the files. The findings are in the order of the files and their lines.
    pub fn check(mut self) -> Checked {
        let nodes = mem::take(&mut self.nodes);
        // A refused file may be that of a voter, and a single file is checked by itself.
        self.compare(&nodes, nodes.len() == self.files && nodes.len() > 1);
        self.report.finish()
    }

    /// Adds what the rules say about one node. Returns the node if it can be compared with others.
    pub(super) fn add_review(
        &mut self,
        origin: Origin,
        review: Review,
        surroundings: Surroundings,
    ) -> Option<Node> {
        for found in review.found {
            self.add_found(&origin, found);
        }
        self.report.not_checked.extend(review.not_checked);
        self.report.releases.insert(review.dialect.in_words());
        Some(Node {
            origin,
            config: review.config?,
            surroundings,
        })
    }

    pub(super) fn add_found(&mut self, origin: &Origin, found: RefusedLine) {
        self.report.add(Found {
            place: origin.place(found.line),
            problem: Problem::Refused(found.refusal),
        });
    }

    /// Adds a phrase to the verdict's list of what was not checked.
    pub(super) fn leave_out(&mut self, what: &str) {
        self.report.not_checked.insert(what.into());
    }

    /// Applies the rules between the nodes of one cluster. `is_whole` is true if it has no others.
    pub(super) fn compare(&mut self, nodes: &[Node], is_whole: bool) {
        self.report.nodes = self.report.nodes.saturating_add(nodes.len());
        for found in rules::all(nodes, is_whole) {
            self.report.add(found);
        }
    }
}

/// Returns what these rules find in one node whose directories are read too. `source` names its keys.
pub(super) fn alone(source: &str, config: &NodeConfig) -> Vec<RefusedLine> {
    let node = Node {
        origin: Origin::File(source.into()),
        config: config.clone(),
        surroundings: Surroundings::default(),
    };
    let line = |Found { place, problem }| Refusal::new(problem.code(), problem).in_line(place.line);
    let found = rules::without_directories(&[node], false);
    found.into_iter().map(line).collect()
}

#[cfg(test)]
mod tests;
