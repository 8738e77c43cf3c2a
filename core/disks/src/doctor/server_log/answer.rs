//! The findings for the nodes of logs. Nodes with the same cause share one.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::Fault;
use krabka_format_formatter::format::SCHEMA;
use krabka_format_formatter::shown::{Shown, counted, joined};
use krabka_format_formatter::{Code, ExitCode};

use super::entry::{Hit, Quote};
use super::node::{Node, Story};
use super::signs::Signs;
use super::start::Outcome;
use crate::doctor::server_log::mask::{Trust, masked_log_line};
use crate::doctor::{Effect, Entry, Examination, Verdict};
use crate::explain::causes::{ASK_CHECK, Cause, CauseKind};

const ASK_ELSEWHERE: &str = "Run krabka-format check on the configuration, and krabka-format doctor on \
    the disks of the stopped node. Delete nothing before that.";
const READ_ON: &str = "Run doctor again with more of the log. kubectl logs --previous shows the \
                       previous start. A killed process logs nothing: check kubectl describe pod \
                       or dmesg.";
const CUT_OFF: &str = "The log does not include the beginning of startup, and the rest shows no \
                       cause.";
const ASK_FOR_MORE: &str = "Run doctor again with more of the log, from the beginning of \
                            startup: use kubectl logs --tail=-1, a longer time range, or the \
                            rotated file before this one. If there is no more, run krabka-format \
                            check on the configuration. Delete nothing.";
const ONLY_FORMAT: &str = "The log shows a format without an error, and no start of the node.";
const ASK_FOR_START: &str = "Start the node. If that fails, pass its log.";
const NOT_UNDERSTOOD: &str = "No line was understood: the input is empty, or is not a Kafka log in a \
    known format.";
const ASK_FOR_FORMAT: &str = "Pass the node's output as text, as JSON lines or as a Loki JSON \
                              export. It may be compressed with gzip.";

pub(super) struct LogAnswer<'a> {
    signs: &'a Signs,
    names_files: bool,
    findings: Vec<Ranked>,
    not_read: Vec<String>,
    earlier_starts: u64,
}

struct Ranked {
    entry: Entry,
    /// True for a node that only waits, perhaps for one that has a cause of its own.
    follows: bool,
}

impl<'a> LogAnswer<'a> {
    pub(super) fn new(signs: &'a Signs, names_files: bool) -> Self {
        Self {
            signs,
            names_files,
            findings: Vec::new(),
            not_read: Vec::from(["the disks and the configuration".into()]),
            earlier_starts: 0,
        }
    }

    pub(super) fn leave_out(&mut self, what: Vec<String>) {
        for what in what {
            if !self.not_read.contains(&what) {
                self.not_read.push(what);
            }
        }
    }

    pub(super) fn add_unread(&mut self, path: &str, fault: Fault) {
        let code = fault.code();
        let name = if path == "-" { "standard input" } else { path };
        let entry = Entry::of_configuration(code, Effect::Unknown, fault.at(name).to_string());
        self.findings.push(Ranked {
            entry,
            follows: false,
        });
    }

    pub(super) fn add(&mut self, path: &str, mut nodes: Vec<Node>) {
        // Without a name, a line among named ones is Compose's own, or the user's command.
        let is_service = |node: &Node| !node.name.is_empty() && node.seems_kafka();
        if nodes.iter().any(is_service) {
            let others = nodes
                .iter()
                .filter(|node| !node.name.is_empty() && !node.seems_kafka());
            if others.count() > 0 {
                self.leave_out(Vec::from([
                    "the services that do not look like Kafka nodes".into(),
                ]));
            }
            nodes.retain(Node::seems_kafka);
        }
        if nodes.is_empty() {
            nodes.push(Node::new(&[]));
        }
        let has_several = nodes.len() > 1;
        for node in nodes {
            let service = String::from_utf8_lossy(&node.name).into_owned();
            let name = match &*service {
                "" if self.names_files => Some(Shown(path).to_string()),
                "" => None,
                _ => (has_several || self.names_files).then_some(service),
            };
            let operator = node.operator;
            let story = node.finish(self.signs);
            self.earlier_starts = self.earlier_starts.saturating_add(story.earlier_starts);
            // An offline directory or a stray partition is logged before the node comes up.
            if !story.has_beginning
                && matches!(
                    story.last,
                    Outcome::Open {
                        started: Some(_),
                        ..
                    }
                )
            {
                self.leave_out(Vec::from(["the beginning of the last start".into()]));
            }
            let note = story
                .note
                .as_ref()
                .map(|hit| self.of_hit(hit, Effect::Note, ""));
            for mut new in self.findings_of(story).into_iter().chain(note) {
                new.entry.path = (path != "-").then(|| path.into());
                if let Some((remedy, operator)) = new.entry.remedy.as_mut().zip(operator) {
                    *remedy = without_check(remedy, operator);
                }
                self.merge(new, name.clone());
            }
        }
    }

    fn merge(&mut self, mut new: Ranked, name: Option<String>) {
        let is_same = |old: &&mut Ranked| {
            let (old, new) = (&old.entry, &new.entry);
            let has_same_line = old.code != Code::NoCauseInLog || old.kafka_logs == new.kafka_logs;
            old.message == new.message && old.consequence == new.consequence && has_same_line
        };
        let Some(Ranked { entry, .. }) = self.findings.iter_mut().find(is_same) else {
            new.entry.paths.extend(new.entry.path.clone());
            new.entry.nodes.extend(name);
            return self.findings.push(new);
        };
        entry.count = entry.count.saturating_add(1);
        entry.nodes.extend(name);
        let path = new.entry.path.filter(|path| !entry.paths.contains(path));
        entry.paths.extend(path);
    }

    fn findings_of(&self, story: Story) -> Vec<Ranked> {
        let finding = match (story.last, story.previous) {
            (
                Outcome::Degraded {
                    hits,
                    directory_error,
                },
                _,
            ) => {
                let finding = |hit| self.of_degradation(hit, directory_error.as_ref());
                return hits.iter().map(finding).collect();
            }
            (
                Outcome::Failed {
                    hit,
                    started,
                    of_script,
                },
                _,
            ) => self.of_failure(hit, started, of_script),
            (
                Outcome::Open {
                    started: None,
                    error: None,
                    ..
                }
                | Outcome::Waiting(_),
                Some(Outcome::Failed { hit, .. }),
            ) => self.of_hit(
                &hit,
                Effect::Unknown,
                "The last start has not finished. The one before it failed. ",
            ),
            (Outcome::Waiting(hit), _) => self.of_hit(
                &hit,
                Effect::Unknown,
                "The log does not show that this stops the node. ",
            ),
            (Outcome::CutOff(hit), _) => {
                let mut finding = unknown(CUT_OFF, Some(ASK_FOR_MORE), None);
                quote(&mut finding.entry, &hit.quote, &[], Trust::Known);
                finding
            }
            (
                Outcome::Open {
                    started,
                    signalled,
                    error,
                },
                previous,
            ) => {
                if error.is_none() && !story.is_understood {
                    unknown(NOT_UNDERSTOOD, Some(ASK_FOR_FORMAT), None)
                } else if started.is_none() && previous.is_none() && !story.has_beginning {
                    if story.has_formatted && error.is_none() {
                        unknown(ONLY_FORMAT, Some(ASK_FOR_START), None)
                    } else {
                        unknown(CUT_OFF, Some(ASK_FOR_MORE), error.as_ref())
                    }
                } else {
                    without_cause(started, signalled, error.as_ref())
                }
            }
        };
        Vec::from([finding])
    }

    fn of_failure(&self, hit: Hit, started: Option<u64>, of_script: Option<Hit>) -> Ranked {
        // A script may go on after its format has failed.
        let lacks_format = self
            .cause(&hit)
            .is_some_and(|it| it.codes.contains(&Code::NotFormatted));
        let hit = of_script.filter(|_| lacks_format).unwrap_or(hit);
        let lead = if started.is_some() {
            "The node started, and stopped later. "
        } else {
            ""
        };
        self.of_hit(&hit, Effect::Fails, lead)
    }

    /// An offline directory gets the codes and the remedy of its error. The quoted line names the
    /// directory, which the error may not.
    fn of_degradation(&self, hit: &Hit, directory_error: Option<&Hit>) -> Ranked {
        let finding = self.of_hit(hit, Effect::Degraded, "");
        let Some(error) = directory_error.filter(|_| hit.kind == CauseKind::Offline) else {
            return finding;
        };
        let lead = format!(
            "{} Line {} has the error: ",
            finding.entry.message, error.quote.number
        );
        let mut explained = self.of_hit(error, Effect::Degraded, &lead);
        explained.entry.line = finding.entry.line;
        explained.entry.kafka_logs = finding.entry.kafka_logs;
        if let Some(remedy) = &mut explained.entry.remedy {
            remedy.push_str(" The directory stays offline until the node restarts.");
        }
        explained
    }

    fn cause(&self, hit: &Hit) -> Option<&Cause> {
        self.signs.causes.get(hit.cause)
    }

    fn of_hit(&self, hit: &Hit, consequence: Effect, lead: &str) -> Ranked {
        let mut entry = Entry::of_configuration(Code::NoCauseInLog, consequence, lead.into());
        if let Some(cause) = self.cause(hit)
            && let Some((code, others)) = cause.codes.split_first()
        {
            (entry.code, entry.other_codes) = (*code, others.into());
            entry.message.push_str(cause.meaning);
            entry.remedy = Some(cause.step.join(" "));
            let texts: Vec<&str> = cause
                .signs
                .iter()
                .flat_map(|sign| sign.split('…'))
                .collect();
            let trust = if hit.kind == CauseKind::Quotes {
                Trust::None
            } else {
                Trust::Known
            };
            quote(&mut entry, &hit.quote, &texts, trust);
        }
        let follows = matches!(hit.kind, CauseKind::Waits | CauseKind::GivesUp);
        Ranked { entry, follows }
    }

    pub(super) fn finish(mut self) -> Examination {
        // A healthy node is `unknown` too, and must not hide a degraded one.
        self.findings.sort_by_key(|it| {
            let effect = it.entry.consequence;
            (
                !matches!(effect, Effect::Fails | Effect::Degraded),
                effect,
                it.follows,
            )
        });
        let mut findings: Vec<Entry> = self.findings.into_iter().map(|it| it.entry).collect();
        for entry in findings.iter_mut().filter(|entry| !entry.nodes.is_empty()) {
            entry.message = format!("{}: {}", listed(&entry.nodes), entry.message);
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

/// `check` does not read an operator's resources.
fn without_check(remedy: &str, operator: &str) -> String {
    let review =
        format!("Review the {operator} resources from which the configuration is generated.");
    if remedy == ASK_ELSEWHERE {
        return format!("{review} Run krabka-format doctor on the disks of the stopped node.");
    }
    remedy.replace(ASK_CHECK, &review)
}

fn quote(entry: &mut Entry, quote: &Quote, texts: &[&str], trust: Trust) {
    let trust = if quote.is_cut { Trust::None } else { trust };
    entry.line = Some(quote.number);
    entry.kafka_logs = Some(masked_log_line(
        &String::from_utf8_lossy(&quote.bytes),
        texts,
        trust,
    ));
}

fn listed(nodes: &[String]) -> String {
    const MOST_NAMED: usize = 3;
    let named = joined(nodes.iter().take(MOST_NAMED));
    match nodes.len().saturating_sub(MOST_NAMED) {
        0 => named,
        more => format!("{named} and {more} more"),
    }
}

/// Says what the last start shows, if no row fits.
fn without_cause(started: Option<u64>, signalled: Option<u64>, error: Option<&Quote>) -> Ranked {
    let (message, remedy) = match (started, signalled, error) {
        (Some(_), _, None) => (
            "The last start succeeded, and the log has no error after it.",
            None,
        ),
        (Some(_), _, Some(_)) => (
            "The last start succeeded. This is the first error after it.",
            None,
        ),
        (None, _, Some(_)) => (
            "No known cause matches. This is the first error of the last start.",
            Some(ASK_ELSEWHERE),
        ),
        (None, Some(_), None) => (
            "A signal stopped the node during its last start, before any error.",
            Some("If a probe or a timeout sent the signal, give the node more time."),
        ),
        (None, None, None) => (
            "The log shows neither an error nor a completed start.",
            Some(READ_ON),
        ),
    };
    unknown(message, remedy, error)
}

fn unknown(message: &str, remedy: Option<&str>, error: Option<&Quote>) -> Ranked {
    let mut entry = Entry::of_configuration(Code::NoCauseInLog, Effect::Unknown, message.into());
    entry.remedy = remedy.map(Into::into);
    if let Some(error) = error {
        quote(&mut entry, error, &[], Trust::Unknown);
    }
    Ranked {
        entry,
        follows: error.is_none(),
    }
}
