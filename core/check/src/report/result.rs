//! The result of a check: its findings, and the exit code and verdicts that follow from them.
//!
//! A *gap* is a note that a node was not fully checked. It makes a verdict incomplete.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::{Code, ExitCode};
use serde::{Deserialize, Serialize};

use super::finding::{Finding, Unjudged};
use super::verdict::{ClusterVerdict, Verdict};
use crate::deployed::DeployedNodes;

/// The result of a check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Checked {
    /// The version of the JSON schema.
    pub schema: u32,
    /// The exit code of the program. The first error that is not ignored decides it.
    pub exit_code: ExitCode,
    /// The number of nodes that were checked with their whole configuration or command line.
    pub nodes: usize,
    /// The number of additional nodes that were checked only partly, because some keys are unknown.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub nodes_in_part: usize,
    /// With `--against`: the number of deployed nodes whose disks were compared with the new files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compared_nodes: Option<usize>,
    /// The number of command lines that name a credentials file. These files are not read.
    pub unread_files: usize,
    /// The number of directories and configuration files that a `.gitignore` excluded. A directory
    /// counts once, and is not searched.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub gitignored_paths: usize,
    /// The files that mention a node in a language that is not read, such as Jsonnet or Terraform.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files_in_other_languages: Vec<String>,
    /// The errors and notes, ordered by line.
    pub findings: Vec<Finding>,
    /// Descriptions of what was not checked and may still stop a node. Command lines add none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_checked: Vec<String>,
    /// The display names of the Kafka or krabka versions whose rules were applied.
    #[serde(skip)]
    pub releases: BTreeSet<String>,
    /// The verdict on each cluster. Empty if the only input is a file of command lines.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub clusters: Vec<ClusterVerdict>,
    /// The services and pods that were counted as nodes.
    #[serde(skip)]
    pub(crate) members: BTreeSet<String>,
    /// The nodes themselves, until `--against` has compared them.
    #[serde(skip)]
    pub(crate) deployed: DeployedNodes,
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
const fn is_zero(number: &usize) -> bool {
    *number == 0
}

impl Checked {
    /// Creates a result. The first error that is not ignored decides the exit code.
    pub fn with(nodes: usize, findings: Vec<Finding>) -> Self {
        Self {
            schema: SCHEMA,
            exit_code: exit_code(&findings),
            nodes,
            nodes_in_part: 0,
            unread_files: 0,
            gitignored_paths: 0,
            files_in_other_languages: Vec::new(),
            findings,
            not_checked: Vec::new(),
            releases: BTreeSet::new(),
            clusters: Vec::new(),
            members: BTreeSet::new(),
            deployed: DeployedNodes::default(),
            compared_nodes: None,
        }
    }

    /// Merges the results of independent checks. A finding that several of them report, because
    /// they read the same file, is kept once.
    pub fn joined(parts: Vec<Self>) -> Self {
        let mut merged = Self::with(0, Vec::new());
        let mut not_checked = BTreeSet::new();
        let mut position_by_key = BTreeMap::new();
        for part in parts {
            merged.nodes_in_part = merged.nodes_in_part.saturating_add(part.nodes_in_part);
            merged.unread_files = merged.unread_files.saturating_add(part.unread_files);
            merged.nodes = merged.nodes.saturating_add(part.nodes);
            merged.releases.extend(part.releases);
            merged.deployed.append(part.deployed);
            not_checked.extend(part.not_checked);
            let mut new_positions = Vec::new();
            for finding in part.findings {
                let key = (finding.file.clone(), finding.line, finding.message.clone());
                let position = *position_by_key.entry(key).or_insert(merged.findings.len());
                if position == merged.findings.len() {
                    merged.findings.push(finding);
                }
                new_positions.push(position);
            }
            for mut cluster in part.clusters {
                let moved = cluster
                    .findings
                    .iter()
                    .filter_map(|index| new_positions.get(*index));
                cluster.findings = moved.copied().collect();
                merged.clusters.push(cluster);
            }
        }
        merged.not_checked = not_checked.into_iter().collect();
        merged.update_verdicts();
        merged
    }

    /// Adds a finding that concerns all clusters of this result.
    pub(crate) fn add_to_each_cluster(&mut self, finding: Finding) {
        for cluster in &mut self.clusters {
            cluster.findings.push(self.findings.len());
        }
        self.findings.push(finding);
        self.update_verdicts();
    }

    /// Marks the findings with these codes as ignored.
    pub fn ignore(&mut self, codes: &[Code]) {
        self.ignore_matching(&mut |finding| codes.iter().any(|code| finding.has_code(*code)));
    }

    /// Marks the matching findings as ignored. An ignored error that blocked other rules adds a
    /// gap, so that its node does not pass as fully checked.
    pub(crate) fn ignore_matching(&mut self, should_ignore: &mut dyn FnMut(&Finding) -> bool) {
        let first_gap_position = self.findings.len();
        let mut gaps = Vec::new();
        let mut gap_by_error = BTreeMap::new();
        for (position, finding) in self.findings.iter_mut().enumerate() {
            if finding.ignored || !should_ignore(finding) {
                continue;
            }
            finding.ignored = true;
            if finding.blocks_other_rules {
                let mut gap = finding.gap_if_ignored();
                gap.ignored = should_ignore(&gap);
                gap_by_error.insert(position, first_gap_position.saturating_add(gaps.len()));
                gaps.push(gap);
            }
        }
        self.findings.append(&mut gaps);
        for cluster in &mut self.clusters {
            let gaps = cluster
                .findings
                .iter()
                .filter_map(|index| gap_by_error.get(index));
            let gaps: Vec<usize> = gaps.copied().collect();
            cluster.findings.extend(gaps);
        }
        self.update_verdicts();
    }

    /// Recomputes the exit code and the verdicts from the findings.
    pub(crate) fn update_verdicts(&mut self) {
        self.exit_code = exit_code(&self.findings);
        for cluster in &mut self.clusters {
            let findings = || {
                cluster
                    .findings
                    .iter()
                    .filter_map(|index| self.findings.get(*index))
            };
            let has_nodes = cluster.nodes > 0 || cluster.nodes_in_part > 0;
            cluster.verdict = if findings().any(Finding::counts) {
                Verdict::Faulty
            } else if !has_nodes
                || findings().any(|finding| finding.is_gap() || finding.prevents_verdict())
            {
                Verdict::Incomplete
            } else {
                Verdict::Sound
            };
        }
    }

    /// Labels the result for a file of command lines with its path, and gives it a cluster verdict,
    /// so that it can be merged with other results.
    pub(crate) fn label_with_path(&mut self, path: &str) {
        for finding in &mut self.findings {
            finding.file = Some(path.into());
        }
        self.clusters = Vec::from([ClusterVerdict {
            name: path.into(),
            nodes: self.nodes,
            findings: (0..self.findings.len()).collect(),
            ..ClusterVerdict::default()
        }]);
        self.update_verdicts();
    }

    /// Names the clusters after `files`. If there are several, each keeps its ` (service)` suffix.
    pub(crate) fn name_clusters(&mut self, files: &str) {
        let has_several = self.clusters.len() > 1;
        for cluster in &mut self.clusters {
            cluster.service.take_if(|_| !has_several);
            cluster.name_after(files);
        }
    }

    /// Returns whether no node was found, and no finding suggests that one was missed.
    pub(crate) fn is_without_node(&self) -> bool {
        !self.has_looked() && self.findings.iter().all(Finding::hides_no_node)
    }

    /// Takes into account that the input has a node. If none was checked, the gaps are the reason.
    pub(crate) fn expect_node(&mut self) {
        if self.has_looked() || self.findings.iter().any(Finding::prevents_verdict) {
            return;
        }
        for gap in self.findings.iter_mut().filter(|finding| finding.is_gap()) {
            gap.unjudged = Some(Unjudged::Node);
        }
        self.update_verdicts();
    }

    /// Returns whether any rule was applied to any node.
    pub const fn has_looked(&self) -> bool {
        self.nodes > 0 || self.nodes_in_part > 0
    }

    /// Returns whether any finding is a [gap](Finding::is_gap).
    pub fn has_gaps(&self) -> bool {
        self.findings.iter().any(Finding::is_gap)
    }

    /// Turns a success into exit code 4, for a check that found no node or fails `--strict`.
    pub(crate) fn refuse_success(&mut self) {
        if self.exit_code == ExitCode::Success {
            self.exit_code = ExitCode::Write;
        }
    }

    /// Returns the findings as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }
}

fn exit_code(findings: &[Finding]) -> ExitCode {
    let first_error = findings.iter().find(|finding| finding.counts());
    match first_error {
        Some(error) => error.exit_code(),
        None if findings.iter().any(Finding::prevents_verdict) => ExitCode::Write,
        None => ExitCode::Success,
    }
}
