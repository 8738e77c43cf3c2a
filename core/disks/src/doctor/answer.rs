//! The answer of `doctor` as a value.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Consequence, Finding};
use krabka_format_formatter::format::Remark;
use krabka_format_formatter::json::encoded;
use krabka_format_formatter::layout::Layout;
use krabka_format_formatter::shown::Shown;
use krabka_format_formatter::{Code, ExitCode};
use serde::Serialize;

use crate::remedy::{PATH, command};

use crate::config_finding::ConfigFinding;

/// The verdict on a node, and its reasons. As JSON, it is one object with the names of these fields
/// in `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Examination {
    /// The version of the layout of the JSON.
    pub schema: u32,
    /// What the node does.
    pub verdict: Verdict,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The node that the verdict is about, if the directories could be opened.
    pub assumed: Option<Assumed>,
    /// The findings, the worst first.
    pub findings: Vec<Entry>,
    /// One call of `repair` for all remedies that need no statement and accept no loss.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// What the verdict does not cover.
    pub not_read: Vec<String>,
}

/// What a node does at its next start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Verdict {
    /// It comes up, and serves its data.
    Starts,
    /// It comes up, but loses or cannot serve data.
    Degraded,
    /// It stops, or never serves.
    Fails,
    /// Something that decides this could not be seen.
    Unknown,
}

/// What one finding means for the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Effect {
    /// The node stops, or never serves.
    Fails,
    /// It is not known.
    Unknown,
    /// The node loses or cannot serve data.
    Degraded,
    /// The node mends it, or does without.
    Note,
}

impl Effect {
    pub(super) const fn of(consequence: Consequence) -> Self {
        match consequence {
            Consequence::Note => Self::Note,
            Consequence::Degraded => Self::Degraded,
            Consequence::Unknown | Consequence::MayNotStart => Self::Unknown,
            Consequence::NeedsFormat | Consequence::Fails => Self::Fails,
        }
    }
}

/// The configuration that a verdict is for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Assumed {
    /// The program whose rules apply.
    pub broker: Layout,
    /// The roles, as in `process.roles`.
    pub roles: Vec<String>,
    /// The node id.
    pub node_id: Option<i32>,
    /// The cluster id.
    pub cluster_id: Option<String>,
    /// The latest voters, if they are known.
    pub voters: Vec<i32>,
    /// True if the metadata log directory is not among `log.dirs`.
    pub dedicated_metadata_directory: bool,
    /// The version of Apache Kafka, if it was given or found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kafka_version: Option<String>,
    /// Whether a node runs on the directories, if the platform shows it.
    pub running: Option<bool>,
    /// The user whose permissions count, if root has asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<u32>,
    /// The fields that the user gave. The others were inferred.
    pub given: Vec<String>,
}

/// All findings of one kind. The texts are those of the first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Entry {
    /// The code of the cause.
    pub code: Code,
    /// What it means for the node.
    pub consequence: Effect,
    /// The file or the directory.
    pub path: Option<String>,
    /// The number of findings.
    pub count: u64,
    /// The paths of the first thousand.
    pub paths: Vec<String>,
    /// What is wrong, and what the node will do.
    pub message: String,
    /// A part of the line that Kafka will log, if it logs one. For a log, the line that shows the cause.
    pub kafka_logs: Option<String>,
    /// The number of that line in a log, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<u64>,
    /// The services, pods or files with this finding, if a log has several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<String>,
    /// Further codes that a log does not tell from `code`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub other_codes: Vec<Code>,
    /// What helps, and what it costs.
    pub remedy: Option<String>,
    /// The remedy for `sh`: one call of `repair`, or one line for each path.
    pub command: Option<String>,
    /// The call of `repair` that sets records aside which the node lacks. No script should run it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss_command: Option<String>,
    /// The call of `repair` that may serve deleted or foreign records. No script should run it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old_records_command: Option<String>,
    /// True if the user accepts these findings, so that they do not count for the exit code.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub ignored: bool,
    /// The messages of some further findings about `path`, which the path alone would not tell apart.
    #[doc(hidden)]
    #[serde(skip)]
    pub messages_of_path: Vec<String>,
    #[serde(skip)]
    pub(super) needs_only_a_format: bool,
    #[serde(skip)]
    pub(super) source: Option<Box<Source>>,
    /// The finding about the configuration, if the entry has one.
    #[serde(skip)]
    pub(super) of_configuration: Option<ConfigFinding>,
}

/// The parts of a message about a line of the configuration, for a terminal that shows the line.
#[doc(hidden)]
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Source {
    /// The message without its place.
    pub text: String,
    /// The line to change.
    pub line: SourceLine,
    /// The key whose value is meant.
    pub key: Option<String>,
    /// The line that contradicts it.
    pub other: Option<SourceLine>,
}

/// A line of a file.
#[doc(hidden)]
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct SourceLine {
    /// The path, as it was given.
    pub path: String,
    /// The number of the line, from 1.
    pub number: usize,
}

impl Examination {
    /// Returns the answer as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }
}

impl Entry {
    /// Returns the message as a note, with a sentence after it.
    #[doc(hidden)]
    pub fn remark(&self, then: &str) -> Remark {
        let message = alloc::format!("{}. {then}", self.message.trim_end_matches('.'));
        let code = self.code;
        Remark::new(code, message)
    }

    /// Returns the place of a finding about a line of the configuration.
    #[doc(hidden)]
    pub fn source(&self) -> Option<&Source> {
        self.source.as_deref()
    }

    /// Creates the entry of a finding without a path.
    pub(super) const fn of_configuration(code: Code, consequence: Effect, message: String) -> Self {
        Self {
            code,
            consequence,
            path: None,
            count: 1,
            messages_of_path: Vec::new(),
            paths: Vec::new(),
            message,
            kafka_logs: None,
            remedy: None,
            command: None,
            line: None,
            nodes: Vec::new(),
            other_codes: Vec::new(),
            loss_command: None,
            old_records_command: None,
            ignored: false,
            needs_only_a_format: false,
            source: None,
            of_configuration: None,
        }
    }

    /// A node that stops is no loss to accept.
    pub(super) fn is_accepted(&self, ignored: &[Code]) -> bool {
        // Released gates accept the records of a newer Kafka with the wider code.
        let is_included = self.code == Code::NewerFormat && ignored.contains(&Code::FilesNotRead);
        matches!(self.consequence, Effect::Degraded | Effect::Unknown)
            && (ignored.contains(&self.code) || is_included)
    }

    /// Adds a line to the command, unless it has that one.
    pub(super) fn add_command(&mut self, line: String) {
        match &mut self.command {
            None => self.command = Some(line),
            Some(all) if all.lines().any(|known| known == line) => {}
            Some(all) => all.extend(["\n", &line]),
        }
    }

    /// Replaces the placeholder in the remedy. A pronoun would be ambiguous, since the message may
    /// have several paths.
    pub(crate) fn name_path_in_remedy(&mut self) {
        let Some((remedy, path)) = self.remedy.as_mut().zip(self.path.as_ref()) else {
            return;
        };
        let has_others = self.paths.iter().any(|other| other != path);
        let others = if has_others {
            " (and each of the others)"
        } else {
            ""
        };
        *remedy = remedy.replace(PATH, &format!("{}{others}", Shown(path)));
    }

    /// The entry has no command that changes a disk.
    pub(crate) fn of(finding: &Finding) -> Self {
        let (path, remedy) = (finding.path().map(String::from), finding.remedy());
        Self {
            code: finding.code(),
            consequence: Effect::of(finding.consequence()),
            paths: path.iter().cloned().collect(),
            path,
            count: 1,
            messages_of_path: Vec::new(),
            message: finding.message(),
            kafka_logs: finding.problem().log_line().map(Into::into),
            remedy: remedy.map(|remedy| remedy.advice().into()),
            command: remedy.and_then(|remedy| command(remedy.actions())),
            line: None,
            nodes: Vec::new(),
            other_codes: Vec::new(),
            loss_command: None,
            old_records_command: None,
            ignored: false,
            needs_only_a_format: finding.consequence() == Consequence::NeedsFormat,
            source: None,
            of_configuration: None,
        }
    }
}

impl Verdict {
    /// Returns the word for the verdict.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Starts => "starts",
            Self::Degraded => "degraded",
            Self::Fails => "fails",
            Self::Unknown => "unknown",
        }
    }
}

impl Effect {
    /// Returns the word for the effect.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Fails => "fails",
            Self::Unknown => "unknown",
            Self::Degraded => "degraded",
            Self::Note => "note",
        }
    }
}
