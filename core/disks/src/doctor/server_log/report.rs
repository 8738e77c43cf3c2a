//! Turns the outcome of each node's last start into the result of `doctor`. Nodes with the same
//! cause share one finding.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::mask::HIDDEN;
use krabka_format_formatter::internal::shown::{Shown, counted, joined};
use krabka_format_formatter::{Code, ExitCode};

use super::causes::{Advice, Cause, CauseKind, FormatScript};
use super::entry::{CauseMatch, Quote};
use super::losses::Loss;
use super::matcher::Matcher;
use super::node::{AnnouncedFormat, Node, NodeSummary};
use super::start::Outcome;
use crate::doctor::server_log::mask::{Trust, masked_log_line};
use crate::doctor::{Effect, Entry, Examination, Verdict};

const SEARCH_FOR_ERROR: &str = "doctor does not know this error, and cannot tell whether it \
    matters. If the node misbehaves, search the broker's issue tracker for its text. Delete nothing.";
const PASS_LATER_LINES: &str = "Run doctor again with more of the log. kubectl logs --previous \
    shows the previous start. A killed process logs nothing: check kubectl describe pod or dmesg.";
const BEGINNING_MISSING: &str = "The log does not include the beginning of startup, and the rest \
    shows no cause.";
const PASS_EARLIER_LINES: &str = "Run doctor again with more of the log, from the beginning of \
    startup: use kubectl logs --tail=-1, a longer time range, or the rotated file before this one. \
    If there is no more, run krabka-format check{version} on the configuration. Delete nothing.";
const ONLY_HINT: &str = "The log does not include the beginning of startup, and the rest has only a \
    hint.";
const REASON_MISSING: &str =
    "The log does not include the beginning of startup, which may show why.";
const NOT_ACCEPTED: &str = "The broker has given up waiting for the quorum leader to accept it, and \
    the log does not show why. This is the first error of the last start.";
const KRABKA_EXITED: &str = "krabka has exited with this error.";
const CORRECT_THE_SETTING: &str = "If it names a flag or a setting, correct that.";
const COMMAND_FAILED: &str = "A command has failed after the last start. No known cause matches.";
const ENDS_AT_FORMAT: &str = "The log ends where the image's start script runs the format. If the \
    container has exited, the format has failed, and the script has hidden its error.";
const SHOW_FORMAT_ERROR: &str = "In Confluent 7.9.0, a common cause is a controller listener on \
    0.0.0.0: leave its host empty. Otherwise, run krabka-format check{version} on the container's \
    definition, or run kafka-storage format in the container to see the error.";
const FORMAT_FAILED: &str =
    "The format has failed, and the image's start script has hidden its error.";
const SHOW_BITNAMI_ERROR: &str = "Set BITNAMI_DEBUG=true to see the error, or run krabka-format \
    check{version} on the container's definition.";
const READ_MASKED_LINE: &str = "The masked text may be a secret: read it in the log itself.";
const ONLY_FORMAT: &str = "The log shows a format without an error, and no start of the node.";
const START_THE_NODE: &str = "Start the node. If that fails, pass its log.";
const ONLY_CLIENT: &str = "The log has the output of a client, and none of a node. No known cause \
    matches.";
const PASS_NODE_LOG: &str = "Pass the log of the broker, from the beginning of its startup.";
const NOT_UNDERSTOOD: &str = "No line was understood: the input is empty, or is not a Kafka log in a \
    known format.";
const USE_KNOWN_FORMAT: &str = "Pass the node's output as text, as JSON lines or as a Loki JSON \
                              export. It may be compressed with gzip.";

pub(super) struct ReportBuilder<'a> {
    matcher: &'a Matcher,
    has_several_files: bool,
    findings: Vec<RankedEntry>,
    not_read: Vec<String>,
    earlier_starts: u64,
}

struct RankedEntry {
    entry: Entry,
    /// Becomes the entry's remedy once the node's version and operator are known.
    advice: Vec<Advice>,
    /// True if the node only waits, perhaps for a node that has failed. Such entries sort last.
    is_secondary: bool,
}

impl<'a> ReportBuilder<'a> {
    pub(super) fn new(matcher: &'a Matcher, has_several_files: bool) -> Self {
        Self {
            matcher,
            has_several_files,
            findings: Vec::new(),
            not_read: Vec::from(["the disks and the configuration".into()]),
            earlier_starts: 0,
        }
    }

    pub(super) fn add_not_read(&mut self, descriptions: Vec<String>) {
        for description in descriptions {
            if !self.not_read.contains(&description) {
                self.not_read.push(description);
            }
        }
    }

    pub(super) fn add_read_error(&mut self, path: &str, fault: Fault) {
        let code = fault.code();
        let name = if path == "-" { "standard input" } else { path };
        let entry = Entry::without_path(code, Effect::Unknown, fault.at(name).to_string());
        self.findings.push(RankedEntry {
            entry,
            advice: Vec::new(),
            is_secondary: false,
        });
    }

    /// Adds the findings for all nodes in the log at `path`.
    pub(super) fn add(&mut self, path: &str, mut nodes: Vec<Node>) {
        // If lines carry service names, those without one come from Compose or the user's shell.
        let is_service = |node: &Node| !node.name.is_empty() && node.looks_like_kafka();
        if nodes.iter().any(is_service) {
            let others = nodes
                .iter()
                .filter(|node| !node.name.is_empty() && !node.looks_like_kafka());
            if others.count() > 0 {
                self.add_not_read(Vec::from([
                    "the services that do not look like Kafka nodes".into(),
                ]));
            }
            nodes.retain(Node::looks_like_kafka);
        }
        if nodes.is_empty() {
            nodes.push(Node::new(&[]));
        }
        let has_several = nodes.len() > 1;
        for node in nodes {
            let service = String::from_utf8_lossy(&node.name).into_owned();
            let name = match &*service {
                "" if self.has_several_files => Some(Shown(path).to_string()),
                "" => None,
                _ => (has_several || self.has_several_files).then_some(service),
            };
            let operator = node.operator;
            let summary = node.finish(self.matcher);
            self.earlier_starts = self.earlier_starts.saturating_add(summary.earlier_starts);
            // An offline directory or a stray partition is logged before the node is up, so a log
            // without the beginning may hide one.
            if !summary.has_beginning
                && matches!(
                    summary.last,
                    Outcome::NoKnownCause {
                        started: Some(_),
                        ..
                    }
                )
            {
                self.add_not_read(Vec::from(["the beginning of the last start".into()]));
            }
            let note = summary
                .note
                .as_ref()
                .map(|hit| self.match_finding(hit, Effect::Note, ""));
            let version = summary.version.map(KafkaVersion::name);
            let flag = version.map_or_else(String::new, |name| format!(" --kafka-version {name}"));
            for mut new in self.node_findings(summary).into_iter().chain(note) {
                new.entry.path = (path != "-").then(|| path.into());
                let sentences: Vec<String> = new
                    .advice
                    .iter()
                    .map(|advice| advice.render(&flag, operator))
                    .collect();
                new.entry.remedy = (!sentences.is_empty()).then(|| sentences.join(" "));
                self.merge(new, name.clone());
            }
        }
    }

    /// Adds a finding, or counts it towards an equal one from another node.
    fn merge(&mut self, mut new: RankedEntry, name: Option<String>) {
        let is_same = |old: &&mut RankedEntry| {
            let old = &old.entry;
            let new = &new.entry;
            let has_same_line = ![Code::NoCauseInLog, Code::FatalError].contains(&old.code)
                || old.kafka_logs == new.kafka_logs;
            old.message == new.message && old.consequence == new.consequence && has_same_line
        };
        let Some(RankedEntry { entry, .. }) = self.findings.iter_mut().find(is_same) else {
            new.entry.paths.extend(new.entry.path.clone());
            new.entry.nodes.extend(name);
            return self.findings.push(new);
        };
        entry.count = entry.count.saturating_add(1);
        entry.nodes.extend(name);
        let path = new.entry.path.filter(|path| !entry.paths.contains(path));
        entry.paths.extend(path);
    }

    fn node_findings(&self, summary: NodeSummary) -> Vec<RankedEntry> {
        let losses = summary.losses.iter();
        let mut findings: Vec<_> = losses.map(|loss| self.loss_finding(loss)).collect();
        if let Some(both) = self.unknown_command_findings(&summary) {
            findings.extend(both);
        } else if let Some(finding) = self.client_finding(&summary) {
            findings.push(finding);
        } else {
            findings.extend(self.outcome_findings(summary));
        }
        findings
    }

    fn loss_finding(&self, loss: &Loss) -> RankedEntry {
        let prefix = if loss.is_in_last_start {
            ""
        } else {
            "This happened in an earlier start. "
        };
        let mut finding = self.match_finding(&loss.hit, Effect::Degraded, prefix);
        if !loss.partitions.is_empty() {
            let names = format_names(&loss.partitions);
            finding.entry.message = format!("{} This affects {names}.", finding.entry.message);
        }
        finding
    }

    /// Describes a command with an unknown error, and then the failed start before it, whose cause
    /// may also be that of the command's error.
    fn unknown_command_findings(&self, summary: &NodeSummary) -> Option<[RankedEntry; 2]> {
        let (Outcome::NoKnownCause { error, .. }, Some(Outcome::Failed { hit, .. })) =
            (&summary.last, &summary.previous)
        else {
            return None;
        };
        let error = error.as_ref().filter(|_| summary.is_later_command)?;
        Some([
            unknown_finding(COMMAND_FAILED, Some(Advice::RunCheckAndDoctor), Some(error)),
            self.match_finding(hit, Effect::Unknown, "The start before it failed. "),
        ])
    }

    /// Describes the outcome of a node's last start.
    fn outcome_findings(&self, summary: NodeSummary) -> Vec<RankedEntry> {
        let finding = match (summary.last, summary.previous) {
            (
                Outcome::Degraded {
                    hits,
                    directory_error,
                },
                _,
            ) => {
                let finding = |hit| self.degradation_finding(hit, directory_error.as_ref());
                return hits.iter().map(finding).collect();
            }
            (
                Outcome::Failed {
                    hit,
                    started,
                    script_error,
                },
                _,
            ) => self.failure_finding(hit, started, script_error),
            (
                Outcome::NoKnownCause {
                    started: None,
                    error: None,
                    ..
                }
                | Outcome::Waiting(_),
                Some(Outcome::Failed { hit, .. }),
            ) => self.match_finding(
                &hit,
                Effect::Unknown,
                "The last start has not finished. The one before it failed. ",
            ),
            (Outcome::Waiting(hit), _) => self.match_finding(
                &hit,
                Effect::Unknown,
                "The log does not show that this stops the node. ",
            ),
            (Outcome::BeginningMissing(hit), _) => self.partial_log_finding(&hit),
            (Outcome::Exited(error), _) => exit_finding(&error),
            (Outcome::NotAccepted(error), _) => not_accepted_finding(&error),
            (
                Outcome::NoKnownCause {
                    started,
                    signalled,
                    error,
                },
                previous,
            ) => {
                if error.is_none()
                    && let Some(format) = summary.final_format
                {
                    hidden_error_finding(format)
                } else if error.is_none() && !summary.is_understood {
                    unknown_finding(NOT_UNDERSTOOD, Some(Advice::Text(USE_KNOWN_FORMAT)), None)
                } else if started.is_none() && previous.is_none() && !summary.has_beginning {
                    if summary.has_formatted && error.is_none() {
                        unknown_finding(ONLY_FORMAT, Some(Advice::Text(START_THE_NODE)), None)
                    } else {
                        unknown_finding(
                            BEGINNING_MISSING,
                            Some(Advice::Text(PASS_EARLIER_LINES)),
                            error.as_ref(),
                        )
                    }
                } else {
                    no_cause_finding(started, signalled, error.as_ref())
                }
            }
        };
        Vec::from([finding])
    }

    /// Describes the log of a client that has no fatal error. A client has no startup whose
    /// beginning or end could be missing.
    fn client_finding(&self, summary: &NodeSummary) -> Option<RankedEntry> {
        match &summary.last {
            _ if !summary.is_client => None,
            Outcome::Failed { .. }
            | Outcome::Degraded { .. }
            | Outcome::NotAccepted(_)
            | Outcome::Exited(_) => None,
            Outcome::Waiting(hit) | Outcome::BeginningMissing(hit) => {
                Some(self.match_finding(hit, Effect::Unknown, ""))
            }
            Outcome::NoKnownCause { error, .. } => Some(unknown_finding(
                ONLY_CLIENT,
                Some(Advice::Text(PASS_NODE_LOG)),
                error.as_ref(),
            )),
        }
    }

    /// Says what a symptom means, but gives it no code, because its reason is in the missing part. A
    /// healthy node also waits while a peer is down, so a wait is only a hint.
    fn partial_log_finding(&self, hit: &CauseMatch) -> RankedEntry {
        let mut finding = unknown_finding(
            BEGINNING_MISSING,
            Some(Advice::Text(PASS_EARLIER_LINES)),
            None,
        );
        let Some(cause) = self.cause(hit) else {
            return finding;
        };
        let texts = cause.fragments();
        set_log_line(&mut finding.entry, &hit.quote, &texts, Trust::Known);
        finding.entry.message = if hit.kind == CauseKind::Waiting {
            format!("{ONLY_HINT} {}", cause.meaning)
        } else {
            format!("{} {REASON_MISSING}", cause.meaning)
        };
        if hit.is_routine() {
            finding.advice.splice(..0, cause.advice.first().copied());
        }
        finding
    }

    fn failure_finding(
        &self,
        hit: CauseMatch,
        started: Option<u64>,
        script_error: Option<CauseMatch>,
    ) -> RankedEntry {
        // A script may start the node although its format has failed. The script's error is then
        // the real cause of an unformatted directory.
        let lacks_format = self
            .cause(&hit)
            .is_some_and(|cause| cause.codes.contains(&Code::NotFormatted));
        let hit = script_error.filter(|_| lacks_format).unwrap_or(hit);
        let prefix = if started.is_some() {
            "The node started, and stopped later. "
        } else {
            ""
        };
        self.match_finding(&hit, Effect::Fails, prefix)
    }

    /// An offline directory gets the codes and the remedy of its error. The quoted line names the
    /// directory, which the error may not.
    fn degradation_finding(
        &self,
        hit: &CauseMatch,
        directory_error: Option<&CauseMatch>,
    ) -> RankedEntry {
        let finding = self.match_finding(hit, Effect::Degraded, "");
        let Some(error) = directory_error.filter(|_| hit.kind == CauseKind::Offline) else {
            return finding;
        };
        let prefix = format!(
            "{} Line {} has the error: ",
            finding.entry.message, error.quote.number
        );
        let mut explained = self.match_finding(error, Effect::Degraded, &prefix);
        explained.entry.line = finding.entry.line;
        explained.entry.kafka_logs = finding.entry.kafka_logs;
        explained.advice.push(Advice::Text(
            "The directory stays offline until the node restarts.",
        ));
        explained
    }

    fn cause(&self, hit: &CauseMatch) -> Option<&Cause> {
        self.matcher.causes.get(hit.cause_index)
    }

    fn match_finding(&self, hit: &CauseMatch, consequence: Effect, prefix: &str) -> RankedEntry {
        let mut entry = Entry::without_path(Code::NoCauseInLog, consequence, prefix.into());
        let mut advice = Vec::new();
        if let Some(cause) = self.cause(hit)
            && let Some((code, others)) = cause.codes.split_first()
        {
            entry.code = *code;
            entry.other_codes = others.into();
            entry.message.push_str(cause.meaning);
            advice.extend(cause.advice);
            let texts = cause.fragments();
            let trust = if hit.kind == CauseKind::FatalWithInput {
                Trust::Sensitive
            } else {
                Trust::Known
            };
            set_log_line(&mut entry, &hit.quote, &texts, trust);
            // Some names look like part of a password. The advice must then say where to find them.
            let is_masked = entry
                .kafka_logs
                .as_ref()
                .is_some_and(|line| line.contains(HIDDEN));
            if is_masked && matches!(advice.first(), Some(Advice::AboutLine(_))) {
                advice.insert(1, Advice::Text(READ_MASKED_LINE));
            }
        }
        let is_secondary = matches!(hit.kind, CauseKind::Waiting | CauseKind::GaveUp);
        RankedEntry {
            entry,
            advice,
            is_secondary,
        }
    }

    pub(super) fn finish(mut self) -> Examination {
        // A healthy node is `unknown` too, and must not hide a degraded one.
        self.findings.sort_by_key(|ranked| {
            let effect = ranked.entry.consequence;
            (
                !matches!(effect, Effect::Fails | Effect::Degraded),
                effect,
                ranked.is_secondary,
            )
        });
        let mut findings: Vec<Entry> = self
            .findings
            .into_iter()
            .map(|ranked| ranked.entry)
            .collect();
        for entry in findings.iter_mut().filter(|entry| !entry.nodes.is_empty()) {
            entry.message = format!("{}: {}", format_names(&entry.nodes), entry.message);
        }
        if self.earlier_starts > 0 {
            self.not_read.push(counted(
                self.earlier_starts,
                "earlier start",
                "earlier starts",
            ));
        }
        let verdict = match findings.first().map(|entry| entry.consequence) {
            Some(Effect::Fails) => Verdict::Fails,
            Some(Effect::Degraded) => Verdict::Degraded,
            Some(Effect::Unknown | Effect::Note) | None => Verdict::Unknown,
        };
        Examination {
            schema: SCHEMA,
            verdict,
            exit_code: if verdict == Verdict::Unknown {
                ExitCode::Write
            } else {
                ExitCode::Directory
            },
            assumed: None,
            findings,
            command: None,
            not_read: self.not_read,
        }
    }
}

fn set_log_line(entry: &mut Entry, quote: &Quote, texts: &[&str], trust: Trust) {
    let trust = if quote.is_cut {
        Trust::Sensitive
    } else {
        trust
    };
    entry.line = Some(quote.number);
    entry.kafka_logs = Some(masked_log_line(
        &String::from_utf8_lossy(&quote.bytes),
        texts,
        trust,
    ));
}

fn format_names(names: &[String]) -> String {
    const MAX_NAMES: usize = 3;
    let first = joined(names.iter().take(MAX_NAMES));
    match names.len().saturating_sub(MAX_NAMES) {
        0 => first,
        more => format!("{first} and {more} more"),
    }
}

/// Describes a start whose log ends where a script runs the format.
fn hidden_error_finding(format: AnnouncedFormat) -> RankedEntry {
    let advice = Advice::Text(match format.script {
        FormatScript::ApacheOrConfluent => SHOW_FORMAT_ERROR,
        FormatScript::Bitnami => SHOW_BITNAMI_ERROR,
    });
    if !format.has_failed {
        return unknown_finding(ENDS_AT_FORMAT, Some(advice), None);
    }
    RankedEntry {
        entry: Entry::without_path(Code::StartScript, Effect::Fails, FORMAT_FAILED.into()),
        advice: Vec::from([advice]),
        is_secondary: false,
    }
}

fn exit_finding(error: &Quote) -> RankedEntry {
    let mut entry = Entry::without_path(Code::FatalError, Effect::Fails, KRABKA_EXITED.into());
    set_log_line(&mut entry, error, &[], Trust::Unknown);
    RankedEntry {
        entry,
        advice: Vec::from([Advice::Text(CORRECT_THE_SETTING), Advice::RunCheckAndDoctor]),
        is_secondary: false,
    }
}

fn not_accepted_finding(error: &Quote) -> RankedEntry {
    unknown_finding(NOT_ACCEPTED, Some(Advice::RunCheckAndDoctor), Some(error))
}

/// Describes the last start if no known cause matches.
fn no_cause_finding(
    started: Option<u64>,
    signalled: Option<u64>,
    error: Option<&Quote>,
) -> RankedEntry {
    let (message, remedy) = match (started, signalled, error) {
        (Some(_), _, None) => (
            "The last start succeeded, and the log has no error after it.",
            None,
        ),
        (Some(_), _, Some(_)) => (
            "The last start succeeded. This is the first error after it.",
            Some(Advice::Text(SEARCH_FOR_ERROR)),
        ),
        (None, _, Some(_)) => (
            "No known cause matches. This is the first error of the last start.",
            Some(Advice::RunCheckAndDoctor),
        ),
        (None, Some(_), None) => (
            "A signal stopped the node during its last start, before any error.",
            Some(Advice::Text(
                "If a probe or a timeout sent the signal, give the node more time.",
            )),
        ),
        (None, None, None) => (
            "The log shows neither an error nor a completed start.",
            Some(Advice::Text(PASS_LATER_LINES)),
        ),
    };
    unknown_finding(message, remedy, error)
}

fn unknown_finding(message: &str, remedy: Option<Advice>, error: Option<&Quote>) -> RankedEntry {
    let mut entry = Entry::without_path(Code::NoCauseInLog, Effect::Unknown, message.into());
    if let Some(error) = error {
        set_log_line(&mut entry, error, &[], Trust::Unknown);
    }
    RankedEntry {
        entry,
        advice: Vec::from_iter(remedy),
        is_secondary: error.is_none(),
    }
}
