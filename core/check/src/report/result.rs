//! The result of a check: its findings, and what they mean for the exit code.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};
use krabka_format_formatter::format::{FormatError, SCHEMA};
use krabka_format_formatter::json::encoded;
use krabka_format_formatter::mask::Quoting;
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

/// The result of the check of all lines.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Checked {
    /// The version of the layout of the JSON.
    pub schema: u32,
    /// The exit code of the program. The first finding that is not a note decides it.
    pub exit_code: ExitCode,
    /// The number of lines that are valid requests.
    pub nodes: usize,
    /// The number of further nodes, of which only some keys are known and were checked.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub nodes_in_part: usize,
    /// The number of the lines that name a file of credentials. These files are not read.
    pub unread_files: usize,
    /// The number of directories and configuration files that a `.gitignore` excluded. A directory
    /// counts once, and is not searched.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub gitignored_paths: usize,
    /// The files that mention a node in a language that is not read, such as Jsonnet or Terraform.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files_in_other_languages: Vec<String>,
    /// The faults and the notes, in the order of their lines.
    pub findings: Vec<Finding>,
    /// What may still stop a node, but was not looked at. Only configurations have this.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_checked: Vec<String>,
    /// The releases whose rules were applied, in words.
    #[doc(hidden)]
    #[serde(skip)]
    pub releases: BTreeSet<String>,
    /// The verdict on each cluster. A single file of flags has none.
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

/// A fault or a note about one line, or about lines that contradict each other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Finding {
    /// The number of the line, from 1. If several lines contradict each other, the number of one of
    /// them.
    pub line: usize,
    /// The code of the cause.
    pub code: Code,
    /// The name of the one rule that has made the finding, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// The text of the fault or note, with advice.
    pub message: String,
    /// The file, if several files are checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// True if the user accepts the finding, so that it does not count for the exit code.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub ignored: bool,
    /// The key or the variable whose value is meant. The line may lack it, if an image has a default.
    #[doc(hidden)]
    #[serde(skip)]
    pub key: Option<String>,
    /// The line of another node that contradicts this one.
    #[doc(hidden)]
    #[serde(skip)]
    pub other: Option<Box<OtherLine>>,
    #[serde(skip)]
    hides_no_node: bool,
    /// The end of the message, behind the names of services.
    #[serde(skip)]
    quoting: Option<Quoting>,
    /// True for a fault that has kept the other rules from a node.
    #[serde(skip)]
    pub(crate) stops_the_rules: bool,
}

/// The second line of a [`Finding`] about two nodes.
#[doc(hidden)]
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct OtherLine {
    /// The file, unless it is a file of flags, which has both lines.
    pub file: Option<String>,
    /// The number of the line, from 1.
    pub line: usize,
    /// The key or the variable whose value is meant.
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
            stops_the_rules: false,
            rule: None,
        }
    }

    /// Creates the finding as `check` shows it. A place that is no file stands for the file.
    pub(crate) fn of_configuration(found: &ConfigFinding) -> Self {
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
            hides_no_node: found.hides_no_node(),
            quoting: Some(found.quoting()),
            rule: found.rule().map(|rule| rule.name.into()),
            ..Self::new(line.number, found.code(), found.text()).in_file(&line.path)
        }
    }

    /// Takes all out of the message that it quotes, since some of it comes from a Secret.
    pub(crate) fn hide_values(&mut self) {
        const WHY: &str = "The values depend on a Secret, and are not shown.";
        let Some(quoting) = self.quoting.take() else {
            self.message = WHY.into();
            return;
        };
        let other = self.other.as_ref().map(|other| {
            let file = other.file.as_deref().unwrap_or_default();
            format!("{file}:{}", other.line)
        });
        let is_place = |part: &str| other.as_ref().is_some_and(|other| part.starts_with(other));
        let (whole, hidden) = (quoting.text(), quoting.without_values(is_place));
        if hidden != whole {
            let services = self.message.strip_suffix(&whole).unwrap_or_default();
            self.message = format!("{services}{}. {WHY}", hidden.trim_end_matches('.'));
        }
    }

    /// Returns the message without the names of services before it.
    #[doc(hidden)]
    pub fn reason(&self) -> &str {
        let own_text = self.quoting.as_ref().map(Quoting::text);
        let start = own_text.and_then(|text| self.message.find(&text));
        start
            .and_then(|start| self.message.get(start..))
            .unwrap_or(&self.message)
    }

    /// Names the line of the same file that contradicts this one.
    pub(crate) fn against(mut self, line: usize) -> Self {
        let (file, key) = (None, None);
        self.other = Some(Box::new(OtherLine { file, line, key }));
        self
    }

    /// Returns whether this is a fault that the user does not accept.
    pub const fn counts(&self) -> bool {
        !self.ignored && !self.code.is_note()
    }

    /// Returns whether this says that a node was not fully checked, and the user does not accept it.
    pub const fn is_gap(&self) -> bool {
        matches!(self.code, Code::NotChecked) && !self.ignored && !self.hides_no_node
    }

    pub(crate) const fn hides_no_node(&self) -> bool {
        self.hides_no_node
    }

    /// Returns the gap that this fault leaves if the user accepts it.
    fn gap_behind(&self) -> Self {
        let place = Place::line(self.file.as_deref().unwrap_or_default(), self.line);
        Self {
            file: self.file.clone(),
            ..Self::of_configuration(&ConfigFinding::new(&place, behind_ignored_fault()))
        }
    }

    /// Names the file that has the line.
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
    /// Creates the result from its findings. The first one that is no note decides the exit code.
    #[doc(hidden)]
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

    /// Joins the results for files that are checked apart from each other. A finding about a file
    /// that several of them have read is kept once.
    #[doc(hidden)]
    pub fn joined(parts: Vec<Self>) -> Self {
        let mut all = Self::with(0, Vec::new());
        let (mut not_checked, mut earlier) = (BTreeSet::new(), BTreeMap::new());
        for part in parts {
            all.nodes_in_part = all.nodes_in_part.saturating_add(part.nodes_in_part);
            all.unread_files = all.unread_files.saturating_add(part.unread_files);
            all.nodes = all.nodes.saturating_add(part.nodes);
            all.releases.extend(part.releases);
            not_checked.extend(part.not_checked);
            let mut positions = Vec::new();
            for finding in part.findings {
                let wording = (finding.file.clone(), finding.line, finding.message.clone());
                let position = *earlier.entry(wording).or_insert(all.findings.len());
                if position == all.findings.len() {
                    all.findings.push(finding);
                }
                positions.push(position);
            }
            for mut cluster in part.clusters {
                let moved = cluster.findings.iter().filter_map(|at| positions.get(*at));
                cluster.findings = moved.copied().collect();
                all.clusters.push(cluster);
            }
        }
        all.not_checked = not_checked.into_iter().collect();
        all.judge();
        all
    }

    /// Accepts the findings with these codes.
    #[doc(hidden)]
    pub fn ignore(&mut self, codes: &[Code]) {
        self.accept(&mut |finding| codes.contains(&finding.code));
    }

    /// Accepts findings. A fault that has kept the other rules from a node leaves a gap.
    pub(crate) fn accept(&mut self, is_accepted: &mut dyn FnMut(&Finding) -> bool) {
        let (count, mut gaps) = (self.findings.len(), Vec::new());
        let mut gap_of = BTreeMap::new();
        for (position, finding) in self.findings.iter_mut().enumerate() {
            if finding.ignored || !is_accepted(finding) {
                continue;
            }
            finding.ignored = true;
            if finding.stops_the_rules {
                let mut gap = finding.gap_behind();
                gap.ignored = is_accepted(&gap);
                gap_of.insert(position, count.saturating_add(gaps.len()));
                gaps.push(gap);
            }
        }
        self.findings.append(&mut gaps);
        for cluster in &mut self.clusters {
            let gaps = cluster.findings.iter().filter_map(|at| gap_of.get(at));
            let gaps: Vec<usize> = gaps.copied().collect();
            cluster.findings.extend(gaps);
        }
        self.judge();
    }

    /// Sets the exit code and the verdicts by the findings.
    pub(crate) fn judge(&mut self) {
        self.exit_code = exit_code(&self.findings);
        for cluster in &mut self.clusters {
            let own = || {
                cluster
                    .findings
                    .iter()
                    .filter_map(|at| self.findings.get(*at))
            };
            let has_looked = cluster.nodes > 0 || cluster.nodes_in_part > 0;
            cluster.verdict = if own().any(Finding::counts) {
                Verdict::Faulty
            } else if own().any(Finding::is_gap) || !has_looked {
                Verdict::Incomplete
            } else {
                Verdict::Sound
            };
        }
    }

    /// Makes the result for a file of flags one among several.
    pub(crate) fn name_file(&mut self, path: &str) {
        for finding in &mut self.findings {
            finding.file = Some(path.into());
        }
        self.clusters = Vec::from([ClusterVerdict {
            name: path.into(),
            nodes: self.nodes,
            findings: (0..self.findings.len()).collect(),
            ..ClusterVerdict::default()
        }]);
        self.judge();
    }

    /// Names the clusters after these files. A service still tells several apart.
    pub(crate) fn name_clusters(&mut self, files: &str) {
        let has_several = self.clusters.len() > 1;
        for cluster in &mut self.clusters {
            let service = cluster.name.rfind(" (").filter(|_| has_several);
            let service = service.and_then(|at| cluster.name.get(at..));
            cluster.name = [files, service.unwrap_or_default()].concat();
        }
    }

    /// Returns whether nothing was found that is a node, or may hide one.
    pub(crate) fn is_without_node(&self) -> bool {
        !self.has_looked() && self.findings.iter().all(Finding::hides_no_node)
    }

    /// Returns whether any rule was applied to any node.
    pub const fn has_looked(&self) -> bool {
        self.nodes > 0 || self.nodes_in_part > 0
    }

    /// Returns whether a note says that a node was not fully checked, and the user does not accept it.
    pub fn has_gaps(&self) -> bool {
        self.findings.iter().any(Finding::is_gap)
    }

    /// Turns a success into exit code 4, since a verdict is missing.
    #[doc(hidden)]
    pub fn refuse_success(&mut self) {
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
    let wrong = findings.iter().find(|finding| finding.counts());
    wrong.map_or(ExitCode::Success, |finding| finding.code.exit_code())
}
