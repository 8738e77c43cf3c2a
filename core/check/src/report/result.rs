//! The result of a check: its findings, and the exit code and verdicts that follow from them.
//!
//! A *gap* is a note that a node was not fully checked. It makes a verdict incomplete.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_config::finding::{ConfigFinding, Place};
use krabka_format_config::mask::MarkedMessage;
use krabka_format_formatter::internal::format::{FormatError, SCHEMA};
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::{Code, ExitCode};
use serde::{Deserialize, Serialize};

use super::verdict::{ClusterVerdict, Verdict};
use crate::rule::declare_rules;

declare_rules! {
    fn behind_ignored_fault() {
        name: "inputs/behind-ignored-fault",
        code: NotChecked,
        severity: Note,
        message: "not checked: the rest of a node, because the ignored error in this line stops \
                  its check.",
        advice: "Fix the ignored error, so that the rest of the node can be checked.",
    }
}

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
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
const fn is_zero(number: &usize) -> bool {
    *number == 0
}

/// An error or a note about one line, or about lines that contradict each other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Finding {
    /// The line number, from 1. If several lines contradict each other, this is one of them.
    pub line: usize,
    /// The code of the cause.
    pub code: Code,
    /// The name of the rule that produced the finding, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// The message, including advice.
    pub message: String,
    /// The file, if several files are checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// True if the user has ignored the finding, so that it does not affect the exit code.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub ignored: bool,
    /// The key or variable that the finding is about. It may be absent from the line if the value
    /// is an image's default.
    #[serde(skip)]
    pub key: Option<String>,
    /// The line of another node that contradicts this one.
    #[serde(skip)]
    pub other: Option<Box<OtherLine>>,
    /// True for a note that a file has no node to check. Such a note is not a gap.
    #[serde(skip)]
    hides_no_node: bool,
    /// The message without its prefix of service names, with the quoted values marked for
    /// redaction.
    #[serde(skip)]
    quoting: Option<MarkedMessage>,
    /// The length of the prefix of service names in the message, in bytes.
    #[serde(skip)]
    prefix_length: usize,
    /// True for an error that prevented the remaining rules from running on a node.
    #[serde(skip)]
    pub(crate) blocks_other_rules: bool,
}

/// The second line of a [`Finding`] about two nodes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherLine {
    /// The file, or `None` if both lines are in the same file of command lines.
    pub file: Option<String>,
    /// The number of the line, from 1.
    pub line: usize,
    /// The key or variable that the finding is about.
    pub key: Option<String>,
}

impl Finding {
    /// Creates a finding about a line.
    pub fn new(line: usize, code: Code, message: impl Into<String>) -> Self {
        let message = message.into();
        Self {
            line,
            code,
            message,
            file: None,
            ignored: false,
            key: None,
            other: None,
            hides_no_node: false,
            quoting: None,
            prefix_length: 0,
            blocks_other_rules: false,
            rule: None,
        }
    }

    /// Converts a finding about a configuration. If its place is not in a file, such as a variable,
    /// the name of the place serves as the file name.
    pub(crate) fn from_config_finding(found: &ConfigFinding) -> Self {
        let Some(line) = found.place().in_file() else {
            return Self::new(1, found.code(), found.text()).in_file(&found.place().to_string());
        };
        let other = found
            .other()
            .and_then(Place::in_file)
            .map(|other| OtherLine {
                file: Some(other.path.as_ref().into()),
                line: other.number,
                key: other.key.as_deref().map(String::from),
            });
        Self {
            key: line.key.as_deref().map(String::from),
            other: other.map(Box::new),
            hides_no_node: found.is_about_nodeless_file(),
            quoting: Some(found.quoting()),
            rule: found.rule().map(|rule| rule.name.into()),
            ..Self::new(line.number, found.code(), found.text()).in_file(&line.path)
        }
    }

    /// Puts the names of the affected services before the message.
    pub(crate) fn add_prefix(&mut self, prefix: &str) {
        self.message.insert_str(0, prefix);
        self.prefix_length = self.prefix_length.saturating_add(prefix.len());
    }

    /// Redacts every quoted value, for a finding that depends on a Kubernetes Secret.
    pub(crate) fn hide_values(&mut self) {
        const EXPLANATION: &str = "The values depend on a Secret, and are not shown.";
        // Redacted messages may hide different values, so their services stay part of the reason.
        let prefix_length = core::mem::take(&mut self.prefix_length);
        let Some(quoting) = self.quoting.take() else {
            self.message = EXPLANATION.into();
            return;
        };
        let other = self.other.as_ref().map(|other| {
            let file = other.file.as_deref().unwrap_or_default();
            format!("{file}:{}", other.line)
        });
        let is_other_location =
            |part: &str| other.as_ref().is_some_and(|other| part.starts_with(other));
        let redacted = quoting.without_values(is_other_location);
        if redacted != quoting.text() {
            let services = self.message.get(..prefix_length).unwrap_or_default();
            self.message = format!(
                "{services}{}. {EXPLANATION}",
                redacted.trim_end_matches('.')
            );
        }
    }

    /// Returns the message without its prefix of service names.
    pub fn reason(&self) -> &str {
        self.message
            .get(self.prefix_length..)
            .unwrap_or(&self.message)
    }

    /// Records the line of the same file that contradicts this one.
    pub(crate) fn against(mut self, line: usize) -> Self {
        self.other = Some(Box::new(OtherLine {
            file: None,
            line,
            key: None,
        }));
        self
    }

    /// Returns whether this is an error that is not ignored, and so fails the check.
    pub const fn counts(&self) -> bool {
        !self.ignored && !self.code.is_note()
    }

    /// Returns whether this is a note that a node was not fully checked, and is not ignored.
    pub const fn is_gap(&self) -> bool {
        matches!(self.code, Code::NotChecked) && !self.ignored && !self.hides_no_node
    }

    /// Returns whether this is a note that a file has no node to check.
    pub(crate) const fn hides_no_node(&self) -> bool {
        self.hides_no_node
    }

    /// Returns the note that the rest of the node is unchecked, for when this error is ignored.
    fn gap_if_ignored(&self) -> Self {
        let place = Place::line(self.file.as_deref().unwrap_or_default(), self.line);
        Self {
            file: self.file.clone(),
            ..Self::from_config_finding(&ConfigFinding::new(&place, behind_ignored_fault()))
        }
    }

    /// Sets the file of the finding.
    #[must_use]
    pub fn in_file(mut self, path: &str) -> Self {
        self.file = Some(path.into());
        self
    }

    /// Creates a finding about a line that a run of the formatter would refuse.
    pub fn refused(line: usize, error: &FormatError) -> Self {
        Self::new(line, error.code(), error.to_string())
    }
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
        self.ignore_matching(&mut |finding| codes.contains(&finding.code));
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
            } else if findings().any(Finding::is_gap) || !has_nodes {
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
    first_error.map_or(ExitCode::Success, |finding| finding.code.exit_code())
}
