//! The result of `doctor`: a verdict, the findings behind it, and the assumptions made.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, DoctorEffect, Remedy};
use krabka_format_formatter::internal::json::encoded;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode, Note};
use serde::Serialize;

use crate::remedy::command;

/// The verdict on a node, and its reasons. As JSON, it is one object with the names of these fields
/// in `camelCase`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Examination {
    /// The version of the JSON schema.
    pub schema: u32,
    /// The predicted outcome of the node's next start.
    pub verdict: Verdict,
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The node that the verdict is about, if the directories could be opened.
    pub assumed: Option<Assumed>,
    /// The findings, the worst first.
    pub findings: Vec<Entry>,
    /// One `repair` command for all remedies that need no confirmation and lose no data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// Descriptions of everything that was not checked.
    pub not_read: Vec<String>,
}

/// The predicted outcome of a node's next start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Verdict {
    /// The node starts, and serves its data.
    Starts,
    /// The node starts, but loses or cannot serve data.
    Degraded,
    /// The node stops, or never serves.
    Fails,
    /// The outcome depends on something that could not be checked.
    Unknown,
}

/// The consequence of one finding for the node, from worst to mildest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Effect {
    /// The node stops, or never serves.
    Fails,
    /// The consequence could not be determined.
    Unknown,
    /// The node loses or cannot serve data.
    Degraded,
    /// The node fixes the problem itself, or is not affected.
    Note,
}

impl Effect {
    pub(super) const fn of(consequence: DoctorEffect) -> Self {
        match consequence {
            DoctorEffect::Note => Self::Note,
            DoctorEffect::Degraded => Self::Degraded,
            DoctorEffect::Unknown | DoctorEffect::MayNotStart => Self::Unknown,
            DoctorEffect::NeedsFormat | DoctorEffect::Fails => Self::Fails,
        }
    }
}

/// The configuration that a verdict assumes, whether given by the user or inferred from the disks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Assumed {
    /// The broker whose startup is predicted: Apache Kafka or krabka.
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
    /// Without a version, the oldest Apache Kafka that supports the feature levels and the records
    /// on the disks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest_kafka_version: Option<String>,
    /// Without a version, the newest Apache Kafka that accepts the stored settings, if a later one
    /// does not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub newest_kafka_version: Option<String>,
    /// Whether a node runs on the directories, if the platform shows it.
    pub running: Option<bool>,
    /// The uid whose permissions were checked, if `doctor` ran as root.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<u32>,
    /// The fields that the user gave. The others were inferred.
    pub given: Vec<String>,
}

/// A group of findings with the same code, consequence and remedy. The texts describe the first
/// one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Entry {
    /// The code of the cause.
    pub code: Code,
    /// The consequence for the node.
    pub consequence: Effect,
    /// The file or the directory.
    pub path: Option<String>,
    /// The number of findings.
    pub count: u64,
    /// The paths of the first 1,000 findings.
    pub paths: Vec<String>,
    /// The problem, and how the node will react to it.
    pub message: String,
    /// Part of the line that Kafka will log, if any. If a server log was examined, the line that
    /// shows the cause.
    pub kafka_logs: Option<String>,
    /// The number of that line in the server log, starting at 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<u64>,
    /// The services, pods or files with this finding, if a log has several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<String>,
    /// Other codes that produce the same log line as `code`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub other_codes: Vec<Code>,
    /// The advice, including what following it costs.
    pub remedy: Option<String>,
    /// The remedy as shell commands: one `repair` command, or one line for each path.
    pub command: Option<String>,
    /// A `repair` command that moves aside the node's only copy of some records. No script should
    /// run it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss_command: Option<String>,
    /// A `repair` command after which the node may serve deleted or foreign records. No script
    /// should run it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub old_records_command: Option<String>,
    /// True if the user accepts these findings, so that they do not count for the exit code.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub ignored: bool,
    /// Differing messages of further findings about the same `path`.
    #[serde(skip)]
    pub messages_of_path: Vec<String>,
    #[serde(skip)]
    pub(super) needs_only_a_format: bool,
    #[serde(skip)]
    pub(super) source: Option<Box<Source>>,
    /// The finding about the configuration, if the entry has one.
    #[serde(skip)]
    pub(super) config_finding: Option<Diagnostic>,
}

/// The parts of a message about a line of the configuration, for a terminal that shows the line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Source {
    /// The message, without the file name and line number.
    pub text: String,
    /// The line to change.
    pub line: SourceLine,
    /// The key whose value the message refers to.
    pub key: Option<String>,
    /// The line that contradicts it.
    pub other: Option<SourceLine>,
}

/// A line of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceLine {
    /// The path, as it was given.
    pub path: String,
    /// The number of the line, from 1.
    pub number: usize,
}

impl Examination {
    /// Returns the result as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }
}

impl Entry {
    /// Returns the message as a note, followed by the sentence `advice`.
    pub fn to_note(&self, advice: &str) -> Note {
        let message = alloc::format!("{}. {advice}", self.message.trim_end_matches('.'));
        let code = self.code;
        Note::new(code, message)
    }

    /// Returns the configuration line that the finding refers to, if any.
    pub fn source(&self) -> Option<&Source> {
        self.source.as_deref()
    }

    /// Creates the entry of a finding without a path.
    pub(super) const fn without_path(code: Code, consequence: Effect, message: String) -> Self {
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
            config_finding: None,
        }
    }

    /// Returns whether `--ignore` covers this entry. A failure to start cannot be ignored.
    pub(super) fn is_ignored(&self, ignored: &[Code]) -> bool {
        matches!(self.consequence, Effect::Degraded | Effect::Unknown)
            && ignored.contains(&self.code)
    }

    /// Appends a line to the command, unless the line is already there.
    pub(super) fn add_command(&mut self, line: String) {
        match &mut self.command {
            None => self.command = Some(line),
            Some(script) if script.lines().any(|existing| existing == line) => {}
            Some(script) => script.extend(["\n", &line]),
        }
    }

    /// Replaces the path placeholder in the remedy. A remedy spells out its path, because the
    /// message may mention several.
    pub(crate) fn name_path_in_remedy(&mut self) {
        let path = self.path.as_ref().map(|path| {
            let has_others = self.paths.iter().any(|other| other != path);
            let others = if has_others {
                " (and each of the others)"
            } else {
                ""
            };
            format!("{}{others}", Shown(path))
        });
        if let Some(remedy) = &mut self.remedy {
            *remedy = Remedy::fill_path(remedy, path.as_deref());
        }
    }

    /// Converts a finding. The entry gets only read-only commands: repairs are added later.
    pub(crate) fn from_finding(finding: &Diagnostic) -> Self {
        let path = finding.path().map(String::from);
        let remedy = finding.remedy();
        Self {
            code: finding.code(),
            consequence: Effect::of(finding.doctor_effect()),
            paths: path.iter().cloned().collect(),
            path,
            count: 1,
            messages_of_path: Vec::new(),
            message: finding.message(),
            kafka_logs: finding.log_line().map(Into::into),
            remedy: remedy.map(|remedy| remedy.advice().into()),
            command: remedy.and_then(|remedy| command(remedy.actions())),
            line: None,
            nodes: Vec::new(),
            other_codes: Vec::new(),
            loss_command: None,
            old_records_command: None,
            ignored: false,
            needs_only_a_format: finding.doctor_effect() == DoctorEffect::NeedsFormat,
            source: None,
            config_finding: None,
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
