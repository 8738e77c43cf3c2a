//! The result of a check: its findings, and what they mean for the exit code.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::Code;
use crate::exit_code::ExitCode;
use crate::format::{FormatError, SCHEMA};
use crate::json::encoded;
use crate::mask::Quoting;
use crate::rules::configuration::{ConfigFinding, Place};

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
    /// The faults and the notes, in the order of their lines.
    pub findings: Vec<Finding>,
    /// What may still stop a node, but was not looked at. Only configurations have this.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_checked: Vec<String>,
    /// The releases whose rules were applied, in words.
    #[doc(hidden)]
    #[serde(skip)]
    pub releases: BTreeSet<String>,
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
            ..Self::new(line.number, found.code(), found.text()).in_file(&line.path)
        }
    }

    /// Takes all out of the message that it quotes, since some of it comes from a Secret.
    pub(crate) fn hide_values(&mut self) {
        const WHY: &str = "Its values depend on a Secret, and are not shown.";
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

    /// Names the line of the same file that contradicts this one.
    pub(super) fn against(mut self, line: usize) -> Self {
        let (file, key) = (None, None);
        self.other = Some(Box::new(OtherLine { file, line, key }));
        self
    }

    /// Returns whether this is a fault that the user does not accept.
    pub const fn counts(&self) -> bool {
        !self.ignored && !self.code.is_note()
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
            findings,
            not_checked: Vec::new(),
            releases: BTreeSet::new(),
        }
    }

    /// Joins the results for files that are checked apart from each other.
    #[doc(hidden)]
    pub fn joined(parts: Vec<Self>) -> Self {
        let (mut nodes, mut findings, mut not_checked) = (0_usize, Vec::new(), BTreeSet::new());
        let (mut unread_files, mut releases) = (0_usize, BTreeSet::new());
        let mut nodes_in_part = 0_usize;
        for part in parts {
            nodes_in_part = nodes_in_part.saturating_add(part.nodes_in_part);
            unread_files = unread_files.saturating_add(part.unread_files);
            nodes = nodes.saturating_add(part.nodes);
            releases.extend(part.releases);
            findings.extend(part.findings);
            not_checked.extend(part.not_checked);
        }
        Self {
            nodes_in_part,
            unread_files,
            releases,
            not_checked: not_checked.into_iter().collect(),
            ..Self::with(nodes, findings)
        }
    }

    /// Accepts the findings with these codes.
    #[doc(hidden)]
    pub fn ignore(&mut self, codes: &[Code]) {
        for finding in &mut self.findings {
            finding.ignored |= codes.contains(&finding.code);
        }
        self.exit_code = exit_code(&self.findings);
    }

    /// Returns whether any rule was applied to any node.
    pub const fn has_looked(&self) -> bool {
        self.nodes > 0 || self.nodes_in_part > 0
    }

    /// Returns whether a note says that a node was not fully checked, and the user does not accept it.
    pub fn has_gaps(&self) -> bool {
        let mut findings = self.findings.iter();
        findings.any(|finding| {
            finding.code == Code::NotChecked && !finding.ignored && !finding.hides_no_node
        })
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
