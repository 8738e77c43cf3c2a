//! `kafka-storage check`: whether the configurations of several nodes form one cluster. Kafka checks
//! each by itself, and shows these faults only once the nodes run.

pub(crate) mod addresses;
pub(crate) mod flags;
pub(crate) mod initial_controllers;
pub(crate) mod listeners;
pub(crate) mod logins;
pub(crate) mod missing;
mod node;
pub(crate) mod outside;
mod question;
pub(crate) mod replicas;
mod report;
pub(crate) mod rules;
pub(crate) mod servers;
#[cfg(test)]
mod tests;
pub(crate) mod voters;

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;

use krabka_format_disks::config_finding::{ConfigFinding, History};

use crate::cluster::outside::OutsideNames;
use crate::properties::fragment;
use crate::properties::review::Review;
use crate::properties::server_properties::ServerProperties;
use crate::properties::surroundings::Surroundings;
use crate::report::result::Checked;
pub use flags::CheckedNode;
pub use initial_controllers::{InitialControllers, VoterList};
pub(crate) use node::ClusterNode;
pub use outside::OutsideName;
use report::ClusterReport;

/// The files of a cluster, or its containers.
#[derive(Debug, Default)]
pub struct Cluster {
    /// The number of files.
    files: usize,
    /// The files that Kafka accepts.
    nodes: Vec<ClusterNode>,
    report: ClusterReport,
}

impl Cluster {
    /// Adds the file of a node, or the reason why it cannot be read.
    pub fn add_file(&mut self, path: &str, file: Result<ServerProperties<'_>, ConfigFinding>) {
        self.files = self.files.saturating_add(1);
        self.report.name_file(path);
        match file {
            Ok(file) => {
                let surroundings = Surroundings::default();
                let review = Review::of(file, &surroundings);
                let node = self.add_review(None, review, surroundings);
                self.nodes.extend(node);
            }
            Err(refused) => self.report.add(&refused),
        }
    }

    /// Adds a file that was found in a directory, and so may have only some keys of its node.
    pub(crate) fn add_discovered_file(&mut self, path: &str, mut file: ServerProperties<'_>) {
        self.files = self.files.saturating_add(1);
        self.report.name_file(path);
        let node = self.add_review(None, fragment::review(&mut file), Surroundings::default());
        self.nodes.extend(node);
    }

    /// Compares the files. The findings are in the order of the files and their lines.
    pub fn check(self) -> Checked {
        self.check_with(&OutsideNames::default())
    }

    /// Compares the files of a cluster whose other controllers have these names.
    pub(crate) fn check_with(mut self, outside: &OutsideNames) -> Checked {
        let nodes = mem::take(&mut self.nodes);
        // A refused file may be that of a voter, and has a finding of its own.
        let has_all_files = nodes.len() == self.files;
        let is_whole = has_all_files && nodes.len() > 1 && !missing::any_declared(&nodes, outside);
        self.compare(&nodes, is_whole);
        if has_all_files {
            // A voter that a whole cluster lacks is a fault.
            let gap = missing::controller(&nodes, outside, is_whole);
            let ports = servers::compare(&nodes, &|host| outside.has(host));
            for found in gap.into_iter().chain(ports) {
                self.report.add(&found);
            }
        }
        self.report.finish()
    }

    /// Checks one file, and asks for no other node.
    pub(crate) fn check_alone(mut self) -> Checked {
        let nodes = mem::take(&mut self.nodes);
        self.compare(&nodes, false);
        self.report.finish()
    }

    /// Adds what the rules say about one node. Returns the node if it can be compared with others.
    pub(crate) fn add_review(
        &mut self,
        service: Option<Arc<str>>,
        review: Review,
        surroundings: Surroundings,
    ) -> Option<ClusterNode> {
        let has_fault = review
            .findings
            .iter()
            .any(|found| !found.severity().is_note());
        let suspicions = review.suspicions.into_iter();
        let at_first_start = suspicions.filter_map(|one| one.judge(&History::default()));
        for found in review.findings.into_iter().chain(at_first_start) {
            self.report.add(&found.in_service(service.as_ref()));
        }
        self.report.not_checked.extend(review.not_checked);
        self.report.releases.insert(review.dialect.in_words());
        if review.config.is_some() || !has_fault {
            (self.report).add_counted(service.as_ref(), review.config.as_ref());
        }
        let Some(config) = review.config else {
            if !has_fault {
                self.count_node_in_part();
            }
            return None;
        };
        self.count_node();
        Some(ClusterNode {
            service,
            surroundings,
            ..ClusterNode::alone(config)
        })
    }

    /// Returns a cluster with the findings so far, and without nodes.
    pub(crate) fn with_same_findings(&self) -> Self {
        let report = self.report.clone();
        Self {
            report,
            ..Self::default()
        }
    }

    pub(crate) const fn count_node(&mut self) {
        self.report.nodes = self.report.nodes.saturating_add(1);
    }

    const fn count_node_in_part(&mut self) {
        self.report.nodes_in_part = self.report.nodes_in_part.saturating_add(1);
    }

    /// Gives a file its position among the others, by which the findings are sorted.
    pub(crate) fn name_file(&mut self, path: &str) {
        self.report.name_file(path);
    }

    pub(crate) fn add_found(&mut self, found: &ConfigFinding) {
        self.report.add(found);
    }

    /// Adds a phrase to the verdict's list of what was not checked.
    pub(crate) fn leave_out(&mut self, what: &str) {
        self.report.not_checked.insert(what.into());
    }

    /// Applies the rules between the nodes of one cluster. `is_whole` is true if it has no others.
    pub(crate) fn compare(&mut self, nodes: &[ClusterNode], is_whole: bool) {
        self.report.add_group(nodes);
        for found in rules::all(nodes, is_whole) {
            self.report.add(&found);
        }
    }
}
