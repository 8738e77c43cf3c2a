//! `kafka-storage check`: whether the `server.properties` of several nodes form one cluster. Kafka
//! checks each file by itself, and shows these faults only once the nodes run.

mod problem;
mod rules;

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::properties::ServerProperties;
use super::refusal::RefusedLine;
use super::review::Review;
use super::surroundings::Surroundings;
use crate::check::{Checked, Finding};
use problem::{Found, Place, Problem};
use rules::Node;

/// The files of a cluster.
#[derive(Debug, Default)]
pub struct Cluster {
    /// The paths of all files, in the order of the findings.
    paths: Vec<String>,
    /// The files that Kafka accepts.
    nodes: Vec<Node>,
    /// The problems that the files have by themselves.
    found: Vec<Found>,
    not_checked: BTreeSet<String>,
}

impl Cluster {
    /// Adds the file of a node, or the reason why it cannot be read.
    pub fn add(&mut self, path: &str, file: Result<ServerProperties<'_>, RefusedLine>) {
        self.paths.push(path.into());
        let found = |RefusedLine { line, refusal }| {
            let path = path.into();
            let (place, problem) = (Place { path, line }, Problem::Refused(refusal));
            Found { place, problem }
        };
        let review = match file {
            Ok(file) => Review::of(file, &Surroundings::default()),
            Err(refused) => return self.found.push(found(refused)),
        };
        self.found.extend(review.found.into_iter().map(found));
        self.not_checked.extend(review.not_checked);
        self.nodes.extend(review.config.map(|config| Node {
            path: path.into(),
            config,
        }));
    }

    /// Compares the files. The findings are in the order of the files and their lines.
    pub fn check(self) -> Checked {
        let Self {
            paths,
            nodes,
            mut found,
            not_checked,
        } = self;
        // A refused file may be that of a voter, and a single file is checked by itself.
        let is_whole_cluster = nodes.len() == paths.len() && nodes.len() > 1;
        found.extend(rules::all(&nodes, is_whole_cluster));
        found.sort_by_cached_key(|Found { place, .. }| {
            let file = paths.iter().position(|path| *path == place.path);
            (file, place.line)
        });
        let findings = found.iter().map(|Found { place, problem }| {
            Finding::new(place.line, problem.code(), problem.to_string()).in_file(&place.path)
        });
        Checked {
            not_checked: not_checked.into_iter().collect(),
            ..Checked::with(nodes.len(), findings.collect())
        }
    }
}

#[cfg(test)]
mod tests;
