//! Checks that the configurations of several nodes form one cluster. Kafka validates each node in
//! isolation, so these errors otherwise appear only once the nodes run.

pub(crate) mod addresses;
pub(crate) mod authorizers;
pub(crate) mod flags;
pub(crate) mod initial_controllers;
pub(crate) mod logins;
pub(crate) mod missing_controllers;
pub(crate) mod outside;
mod report;
pub(crate) mod rules;
pub(crate) mod servers;
#[cfg(test)]
mod tests;

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;

use krabka_format_config::finding::ClusterFacts;
use krabka_format_config::mask::InService as _;
use krabka_format_formatter::internal::diagnostics::Diagnostic;

use crate::cluster::outside::OutsideNames;
use crate::report::result::Checked;
pub use initial_controllers::InitialControllers;
pub(crate) use krabka_format_config::cluster::node::ClusterNode;
use krabka_format_config::properties::node_environment::NodeEnvironment;
use krabka_format_config::properties::review::Review;
use krabka_format_config::properties::server_properties::ServerProperties;
pub use outside::OutsideName;
use report::ClusterReport;

/// Collects the nodes of a cluster, from files or containers, and the findings about them.
#[derive(Debug, Default)]
pub struct Cluster {
    /// The number of added files, including invalid ones.
    file_count: usize,
    /// The nodes of the files that Kafka accepts.
    nodes: Vec<ClusterNode>,
    report: ClusterReport,
}

impl Cluster {
    /// Adds the file of a node, or the reason why it cannot be read.
    pub fn add_file(&mut self, path: &str, file: Result<ServerProperties<'_>, Diagnostic>) {
        self.file_count = self.file_count.saturating_add(1);
        self.report.register_file(path);
        match file {
            Ok(file) => {
                let node_environment = NodeEnvironment {
                    is_complete: file.is_complete,
                    ..NodeEnvironment::default()
                };
                let review = Review::of(file, &node_environment);
                let node = self.add_review(None, review, node_environment);
                self.nodes.extend(node);
            }
            Err(refused) => self.report.add(&refused),
        }
    }

    /// Returns the nodes of the files that Kafka accepts.
    pub(crate) fn nodes(&self) -> &[ClusterNode] {
        &self.nodes
    }

    /// Compares the files. The findings are in the order of the files and their lines.
    pub fn check(self) -> Checked {
        self.check_with(&OutsideNames::default(), true)
    }

    /// Compares the files. `outside` has the hosts of controllers that are defined elsewhere.
    /// `may_be_whole` is false if some nodes of the cluster are checked apart from these.
    pub(crate) fn check_with(mut self, outside: &OutsideNames, may_be_whole: bool) -> Checked {
        let nodes = mem::take(&mut self.nodes);
        // An invalid file may belong to a voter, which must not also be reported as missing.
        let has_all_files = nodes.len() == self.file_count;
        let is_whole_cluster = may_be_whole
            && has_all_files
            && nodes.len() > 1
            && !missing_controllers::has_outside_controller(&nodes, outside);
        self.compare(&nodes, is_whole_cluster);
        if has_all_files {
            // For a whole cluster, `compare` has already reported missing static voters as errors.
            let unchecked =
                missing_controllers::find_unchecked_controller(&nodes, outside, is_whole_cluster);
            let port_findings = servers::compare(&nodes, &|host| outside.has(host));
            for finding in unchecked.into_iter().chain(port_findings) {
                self.report.add(&finding);
            }
        }
        self.report.finish()
    }

    /// Checks one file, without reporting the other nodes as missing.
    pub(crate) fn check_alone(mut self) -> Checked {
        let nodes = mem::take(&mut self.nodes);
        self.compare(&nodes, false);
        self.report.finish()
    }

    /// Adds the findings about one node. Returns the node if it can be compared with others.
    pub(crate) fn add_review(
        &mut self,
        service: Option<Arc<str>>,
        review: Review,
        node_environment: NodeEnvironment,
    ) -> Option<ClusterNode> {
        let has_error = review.findings.iter().any(Diagnostic::is_fatal);
        let suspicions = review.suspicions.into_iter();
        let at_first_start =
            suspicions.filter_map(|conditional| conditional.resolve(&ClusterFacts::default()));
        for finding in review.findings.into_iter().chain(at_first_start) {
            self.report.add(&finding.in_service(service.as_ref()));
        }
        self.report.not_checked.extend(review.not_checked);
        self.report.releases.insert(review.dialect.display_name());
        if review.config.is_some() || !has_error {
            self.report
                .record_checked_node(service.as_ref(), review.config.as_ref());
        }
        let Some(config) = review.config else {
            if !has_error {
                self.count_partial_node();
            }
            return None;
        };
        self.count_node();
        Some(ClusterNode {
            service,
            node_environment,
            ..ClusterNode::from_config(config)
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

    const fn count_partial_node(&mut self) {
        self.report.nodes_in_part = self.report.nodes_in_part.saturating_add(1);
    }

    /// Registers a file. Findings are sorted in the order in which their files were registered.
    pub(crate) fn register_file(&mut self, path: &str) {
        self.report.register_file(path);
    }

    pub(crate) fn add_finding(&mut self, finding: &Diagnostic) {
        self.report.add(finding);
    }

    /// Adds each finding unless its line already has a finding with the same code.
    pub(crate) fn add_new_findings(&mut self, findings: &[Diagnostic]) {
        self.report.add_new(findings);
    }

    /// Adds a phrase to the verdict's list of what was not checked.
    pub(crate) fn mark_unchecked(&mut self, what: &str) {
        self.report.not_checked.insert(what.into());
    }

    /// Applies the cross-node rules. `is_whole_cluster` is true if the cluster has no other nodes.
    pub(crate) fn compare(&mut self, nodes: &[ClusterNode], is_whole_cluster: bool) {
        self.report.add_group(nodes);
        for finding in rules::check_all(nodes, is_whole_cluster) {
            self.report.add(&finding);
        }
        // One node's file may be enough to show the same fault.
        self.report
            .add_new(&authorizers::compare(nodes, is_whole_cluster));
    }
}
