//! The answer of `doctor` as a value.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use crate::Code;
use crate::exit_code::ExitCode;
use crate::format::{Remark, SCHEMA};
use crate::json::encoded;
use crate::layout::Layout;
use crate::rules::{Consequence, Finding};

/// The maximum number of paths and commands in an entry. A second run has the next ones.
const MOST_LISTED: usize = 1000;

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
    /// What the verdict does not cover.
    pub not_read: Vec<String>,
    #[serde(skip)]
    pub(super) ignored: Vec<Code>,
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
    /// Whether a node runs on the directories, if the platform shows it.
    pub running: Option<bool>,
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
    /// A part of the line that Kafka will log, if it logs one.
    pub kafka_logs: Option<String>,
    /// What helps, and what it costs.
    pub remedy: Option<String>,
    /// The remedy for `sh`, with one line for each path.
    pub command: Option<String>,
    /// True if the user accepts these findings, so that they do not count for the exit code.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub ignored: bool,
    #[serde(skip)]
    needs_only_a_format: bool,
}

impl Examination {
    pub(super) const fn new(ignored: Vec<Code>) -> Self {
        Self {
            schema: SCHEMA,
            verdict: Verdict::Starts,
            exit_code: ExitCode::Success,
            assumed: None,
            findings: Vec::new(),
            not_read: Vec::new(),
            ignored,
        }
    }

    /// Returns the answer as JSON, on one line and without control characters.
    pub fn to_json(&self) -> String {
        encoded(self)
    }

    pub(super) fn extend(&mut self, findings: impl IntoIterator<Item = Finding>) {
        findings.into_iter().for_each(|finding| self.add(finding));
    }

    pub(super) fn add(&mut self, finding: Finding) {
        let new = Entry::of(finding);
        let is_same = |one: &&mut Entry| {
            (one.code, one.consequence, &one.remedy) == (new.code, new.consequence, &new.remedy)
        };
        let Some(entry) = self.findings.iter_mut().find(is_same) else {
            return self.findings.push(new);
        };
        entry.count = entry.count.saturating_add(1);
        if entry.paths.len() >= MOST_LISTED {
            return;
        }
        entry.paths.extend(new.paths);
        match (&mut entry.command, new.command) {
            (Some(all), Some(one)) if all.lines().next() != Some(&one) => all.extend(["\n", &one]),
            (all @ None, one) => *all = one,
            _ => {}
        }
    }

    pub(super) fn finish(mut self) -> Self {
        self.findings.sort_by_key(|entry| entry.consequence);
        // Two findings about one path may have the same command, which works only once.
        let mut seen = BTreeSet::new();
        for entry in &mut self.findings {
            let lines = entry.command.iter().flat_map(|all| all.lines());
            let new: Vec<&str> = lines
                .filter(|line| seen.insert(String::from(*line)))
                .collect();
            entry.command = (!new.is_empty()).then(|| new.join("\n"));
            entry.ignored = matches!(entry.consequence, Effect::Degraded | Effect::Unknown)
                && self.ignored.contains(&entry.code);
        }
        self.verdict = match self.findings.first().map(|entry| entry.consequence) {
            None | Some(Effect::Note) => Verdict::Starts,
            Some(Effect::Degraded) => Verdict::Degraded,
            Some(Effect::Unknown) => Verdict::Unknown,
            Some(Effect::Fails) => Verdict::Fails,
        };
        let is_alarm = |entry: &&Entry| entry.consequence != Effect::Note && !entry.ignored;
        let mut alarms = self.findings.iter().filter(is_alarm);
        self.exit_code = match alarms.clone().next().map(|entry| entry.consequence) {
            None | Some(Effect::Note) => ExitCode::Success,
            Some(Effect::Unknown) => ExitCode::Write,
            Some(Effect::Fails) if alarms.all(|entry| entry.needs_only_a_format) => {
                ExitCode::NotFormatted
            }
            Some(Effect::Degraded | Effect::Fails) => ExitCode::Directory,
        };
        self
    }
}

impl Entry {
    /// Returns the message as a note, with a sentence after it.
    #[doc(hidden)]
    pub fn remark(&self, then: &str) -> Remark {
        let message = alloc::format!("{}. {then}", self.message.trim_end_matches('.'));
        let code = self.code;
        Remark { code, message }
    }

    pub(crate) fn of(finding: Finding) -> Self {
        let (message, details) = (finding.message(), *finding.details);
        let path = details.file.or(finding.place);
        Self {
            code: finding.code,
            consequence: match finding.consequence {
                Consequence::Note => Effect::Note,
                Consequence::Harm => Effect::Degraded,
                Consequence::Unknown => Effect::Unknown,
                Consequence::NeedsFormat | Consequence::Fails => Effect::Fails,
            },
            paths: path.iter().cloned().collect(),
            path,
            count: 1,
            message,
            kafka_logs: details.log_line,
            remedy: finding.remedy,
            command: details.command,
            ignored: false,
            needs_only_a_format: finding.consequence == Consequence::NeedsFormat,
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
