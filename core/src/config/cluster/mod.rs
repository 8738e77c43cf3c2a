//! `kafka-storage check`: whether the `server.properties` of several nodes form one cluster. Kafka
//! checks each file by itself, and shows these faults only once the nodes run.

mod problem;
mod rules;

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::node::NodeConfig;
use super::properties::ServerProperties;
use super::refusal::RefusedLine;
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
}

impl Cluster {
    /// Adds the file of a node, or the reason why it cannot be read.
    pub fn add(&mut self, path: &str, file: Result<ServerProperties<'_>, RefusedLine>) {
        self.paths.push(path.into());
        let found = |line, problem| {
            let path = path.into();
            let place = Place { path, line };
            Found { place, problem }
        };
        let config = file.and_then(|file| {
            let config = NodeConfig::read(&file);
            for note in file.into_notes() {
                self.found.push(found(note.line, Problem::Value(note)));
            }
            config
        });
        match config {
            Ok(config) => self.nodes.push(Node {
                path: path.into(),
                config,
            }),
            Err(RefusedLine { line, refusal }) => {
                self.found.push(found(line, Problem::Refused(refusal)));
            }
        }
    }

    /// Compares the files. The findings are in the order of the files and their lines.
    pub fn check(self) -> Checked {
        let Self {
            paths,
            nodes,
            mut found,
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
        Checked::with(nodes.len(), findings.collect())
    }
}

#[cfg(test)]
mod tests;
