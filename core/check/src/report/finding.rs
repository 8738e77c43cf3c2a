//! One finding of a check, and its effect on the exit code.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::sync::Arc;
use alloc::vec::Vec;

use krabka_format_config::mask::known::is_known;
use krabka_format_formatter::internal::diagnostics::{
    CheckEffect, Diagnostic, MarkedMessage, Omission, Place, declare_rules,
};
use krabka_format_formatter::{Code, ExitCode};
use serde::{Deserialize, Serialize};

declare_rules! {
    fn behind_ignored_fault() {
        name: "inputs/behind-ignored-fault",
        code: NotChecked,
        check: Note,
        message: "not checked: the rest of a node, because the ignored error in this line stops \
                  its check.",
        advice: "Fix the ignored error, so that the rest of the node can be checked.",
    }
}

/// Whether a finding is an error. One code may have findings of both kinds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Severity {
    /// Something certainly does not work, or a node is left open.
    Error,
    /// Something may not work, was not checked, or is only worth knowing.
    Note,
}

/// What a check lacks for a verdict. A note with this cause fails the check, unless it is ignored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Unjudged {
    /// A node was found, but no part of it could be checked.
    Node,
    /// A node starts only with some Kafka versions, and none was given.
    KafkaVersion,
    /// Git's index could not be read for `--tracked`.
    TrackedFiles,
}

/// An error or a note about one line, or about lines that contradict each other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate property")]
pub struct Finding {
    /// The line number, from 1. If several lines contradict each other, this is one of them.
    pub line: usize,
    /// The code of the cause.
    pub code: Code,
    /// Whether this is an error or a note.
    pub severity: Severity,
    /// Set for a note that fails the check with exit code 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unjudged: Option<Unjudged>,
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
    /// The services or pods that the finding applies to.
    #[serde(skip)]
    pub(crate) services: Vec<Arc<str>>,
    /// True for an error that prevented the remaining rules from running on a node.
    #[serde(skip)]
    pub(crate) blocks_other_rules: bool,
    /// True for a warning that would refuse `format --strict`.
    #[serde(skip)]
    pub(crate) is_format_warning: bool,
    /// True for an error with which the node does not start.
    #[serde(skip)]
    pub(crate) is_fatal: bool,
    /// For a warning that refuses a format command: the code with which that command ends.
    #[serde(skip)]
    refusal_code: Option<Code>,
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
            severity: if code.is_note() {
                Severity::Note
            } else {
                Severity::Error
            },
            unjudged: None,
            message,
            file: None,
            ignored: false,
            key: None,
            other: None,
            hides_no_node: false,
            quoting: None,
            prefix_length: 0,
            services: Vec::new(),
            blocks_other_rules: false,
            is_format_warning: false,
            is_fatal: !code.is_note(),
            refusal_code: None,
            rule: None,
        }
    }

    /// Converts a finding about a configuration. If its place is not in a file, such as a variable,
    /// the name of the place serves as the file name.
    pub(crate) fn from_diagnostic(found: &Diagnostic) -> Self {
        let mut plain = Self::new(1, found.code(), found.text());
        plain.is_format_warning =
            found.rule_name().is_none() && found.check_effect() == CheckEffect::Strict;
        plain.is_fatal = found.is_fatal();
        plain.refusal_code = found.refusal_code();
        plain.severity = Severity::Note;
        if found.is_check_error() {
            plain.severity = Severity::Error;
        } else if found.check_effect() == CheckEffect::NeedsVersion {
            plain.unjudged = Some(Unjudged::KafkaVersion);
        } else if found.omission() == Omission::WholeNode {
            plain.unjudged = Some(Unjudged::Node);
        }
        let Some(line) = found.place().in_file() else {
            return plain.in_file(&found.place().to_string());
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
            hides_no_node: found.omission() == Omission::NoNode,
            quoting: Some(found.quoting()),
            rule: found.rule_name().map(String::from),
            line: line.number,
            ..plain.in_file(&line.path)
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
        let redacted = quoting.without_values(|part| is_known(part) || is_other_location(part));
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
        !self.ignored && matches!(self.severity, Severity::Error)
    }

    /// Returns whether this note leaves the check without a verdict, and is not ignored.
    pub(crate) const fn prevents_verdict(&self) -> bool {
        !self.ignored && self.unjudged.is_some()
    }

    /// Returns the exit code of an error. The code of a note has none of its own.
    pub(super) fn exit_code(&self) -> ExitCode {
        match self.refusal_code.unwrap_or(self.code) {
            code if code.is_note() => ExitCode::Directory,
            code => code.exit_code(),
        }
    }

    /// Returns whether `--ignore` with this code accepts the finding.
    pub(crate) fn has_code(&self, code: Code) -> bool {
        self.code == code || self.refusal_code == Some(code)
    }

    /// Returns the name for `--ignore`.
    pub fn selector(&self) -> &str {
        self.rule.as_deref().unwrap_or(self.code.name())
    }

    /// Appends a sentence to the message.
    pub(crate) fn add_help(&mut self, help: &str) {
        let stop = if self.message.ends_with(['.', '?']) {
            ""
        } else {
            "."
        };
        self.message.extend([stop, " ", help]);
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
    pub(super) fn gap_if_ignored(&self) -> Self {
        let place = Place::line(self.file.as_deref().unwrap_or_default(), self.line);
        Self {
            file: self.file.clone(),
            ..Self::from_diagnostic(&behind_ignored_fault().at(&place))
        }
    }

    /// Sets the file of the finding.
    #[must_use]
    pub fn in_file(mut self, path: &str) -> Self {
        self.file = Some(path.into());
        self
    }
}
