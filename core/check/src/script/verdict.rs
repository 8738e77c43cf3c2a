//! Judges the format commands of a script, and decides which failures are certain.

use alloc::collections::BTreeMap;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::{Dialect, ServerProperties};
use krabka_format_config::rule::StaticText;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::flags::Flag;

use super::calls::{Call, Calls, Config, describe_random_ids, is_random_id};
use super::source::{Origin, Script};
use crate::cluster::flags::compare_two_formats;
use crate::container::text::{PartialText, UNKNOWN};
use crate::format_command::Tool;
use crate::format_command::judge::format_needs;
use crate::format_command::{CheckedNode, CommandFiles, FormatCall, Formatter, Words};

declare_rules! {
    fn not_followed(reason: StaticText) {
        name: "script/format-not-followed",
        code: NotChecked,
        check: Note,
        message: "not checked: a format command here, since {reason}.",
        advice: "Run the format as a command of its own, or put its flags into a flag file and check that.",
    }

    fn may_fail(fault: &Diagnostic) {
        name: "script/format-may-fail",
        code: ValueRefused,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "the script may not depend on this format, but the format fails: {fault}",
        meaning: "A format command fails. It may never run, or another one may take its place.",
        advice: "Correct the command, or remove it. If it is a fallback for another Kafka version, accept the note.",
    }

    fn depends_on_version(fault: &Diagnostic) {
        name: "script/format-depends-on-version",
        code: ValueRefused,
        format: Silent,
        check: NeedsVersion,
        doctor: Note,
        message: "the latest Kafka refuses this format, but an older one accepts it: {fault}",
        advice: "Pass --kafka-version, or write a command that all versions accept.",
    }

    fn random_cluster_id() {
        name: "script/random-cluster-id",
        code: ClusterIdGenerated,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "each run formats with another cluster id, so the second run fails despite \
                  --ignore-formatted.",
        help: "Generate the id once, and write it into the script.",
    }
}

/// The name under which each host usually has its own configuration.
const USUAL_CONFIG: &str = "server.properties";

/// The result of one call.
#[derive(Default)]
struct Outcome {
    /// The command, if all of it is known.
    node: Option<CheckedNode>,
    problems: Vec<Diagnostic>,
}

impl Outcome {
    fn with(problem: Diagnostic) -> Self {
        Self {
            node: None,
            problems: Vec::from([problem]),
        }
    }

    fn fails(&self) -> bool {
        self.problems.iter().any(Diagnostic::is_check_error)
    }
}

/// Gives a command the file that the walk has found for its `--config`.
struct ResolvedConfig<'a> {
    files: &'a dyn CommandFiles,
    path: Option<&'a str>,
}

impl CommandFiles for ResolvedConfig<'_> {
    /// The file's own errors are left to its own check, since it may be a template.
    fn config(
        &self,
        _given: Option<&str>,
        dialect: Dialect,
    ) -> Result<Option<ServerProperties<'_>>, Diagnostic> {
        let file = self
            .path
            .and_then(|path| self.files.config(Some(path), dialect).unwrap_or_default());
        Ok(file.filter(ServerProperties::is_valid_node))
    }
}

/// The findings about a script.
pub(crate) struct ScriptResult {
    /// Each problem with its line, from 0, in the order of the lines.
    pub(crate) problems: Vec<(usize, Diagnostic)>,
    /// True if the script has a format command, judged or not.
    pub(crate) has_format: bool,
    /// The commands that are the only format of their node, if the check compares versions.
    pub(crate) commands: Vec<(CheckedNode, Tool)>,
}

pub(super) fn judge(script: &Script<'_>, calls: &Calls, formatter: &dyn Formatter) -> ScriptResult {
    let judge = Judge { script, formatter };
    let reachable = calls.formats.iter().filter(|call| call.is_reachable);
    let reached_lines: BTreeSet<usize> = reachable.map(|call| call.line).collect();
    // A pass of a loop may skip a line that another pass reaches.
    let counts = |call: &Call| call.is_reachable || !reached_lines.contains(&call.line);
    let outcomes = calls
        .formats
        .iter()
        .map(|call| counts(call).then(|| judge.judge_call(call)).flatten());
    let mut outcomes: Vec<Option<Outcome>> = outcomes.collect();
    add_contradictions(&calls.formats, &mut outcomes);

    let targets: Vec<String> = calls.formats.iter().map(target).collect();
    let judged = || {
        let all = calls
            .formats
            .iter()
            .zip(&outcomes)
            .zip(&targets)
            .enumerate();
        all.filter_map(|(index, ((call, outcome), target))| {
            Some((index, call, outcome.as_ref()?, target))
        })
    };
    let mut problems = Vec::new();
    for (index, call, outcome, target) in judged() {
        // Another command is an alternative if it is for the same node, or on another branch.
        let has_alternative = || {
            judged().any(|(other_index, other, other_outcome, other_target)| {
                let runs_too =
                    call.earlier.contains(&other_index) || other.earlier.contains(&index);
                let may_be_same = target == other_target
                    || target.contains(UNKNOWN)
                    || other_target.contains(UNKNOWN);
                other.is_reachable && !other_outcome.fails() && (may_be_same || !runs_too)
            })
        };
        let is_uncertain = outcome.fails() && (!call.is_reachable || has_alternative());
        for mut problem in outcome.problems.iter().cloned() {
            let described = describe_random_ids(problem.text());
            if described != problem.text() {
                problem.set_text(described);
            }
            let is_softened = is_uncertain && problem.is_check_error();
            problems.push((
                call.line,
                if is_softened {
                    problem.restated(may_fail)
                } else {
                    problem
                },
            ));
        }
    }
    problems.extend(
        calls
            .hidden
            .iter()
            .map(|(line, reason)| (*line, not_followed(*reason))),
    );
    problems.sort_by_key(|(line, _)| *line);
    let mut seen = BTreeSet::new();
    problems.retain(|(line, problem)| seen.insert((*line, String::from(problem.text()))));
    ScriptResult {
        problems,
        has_format: !calls.formats.is_empty() || !calls.hidden.is_empty(),
        commands: sole_formats(&calls.formats, outcomes),
    }
}

/// Returns the valid commands, except those that are alternatives for one node.
fn sole_formats(calls: &[Call], outcomes: Vec<Option<Outcome>>) -> Vec<(CheckedNode, Tool)> {
    let mut by_id = BTreeMap::new();
    for (call, outcome) in calls.iter().zip(outcomes) {
        let node = outcome
            .filter(|it| call.is_reachable && !it.fails())
            .and_then(|it| it.node);
        if let Some(node) = node.filter(|node| node.rerun.is_some()) {
            (by_id.entry(node.request.node_id()))
                .and_modify(|sole| *sole = None)
                .or_insert(Some((node, call.tool)));
        }
    }
    by_id.into_values().flatten().collect()
}

/// Returns what tells the node of a command from the other nodes.
fn target(call: &Call) -> String {
    let words = Words::read(call.tool.syntax(), &call.words);
    let given = [Flag::Config, Flag::LogDir]
        .into_iter()
        .find_map(|flag| words.get(flag));
    match (&call.config, given) {
        (Config::Unchanged(path), _) => path.clone(),
        (Config::Unknown, Some(word)) => String::clone(&word.text),
        (Config::Unknown, None) => UNKNOWN.into(),
    }
}

/// Compares each command with the first node of its cluster that was formatted on the same path.
fn add_contradictions(calls: &[Call], outcomes: &mut [Option<Outcome>]) {
    let node_at = |index: usize| outcomes.get(index)?.as_ref()?.node.as_ref();
    let contradictions = |(index, call): (usize, &Call)| {
        let node = node_at(index).filter(|_| call.is_reachable)?;
        let earlier = call.earlier.iter().filter_map(|index| node_at(*index));
        let mut peers = earlier.filter(|other| other.is_peer_of(node)).peekable();
        let first_id = peers.peek()?.request.node_id();
        // The first node may have been formatted in several ways.
        let ways = peers.filter(|other| other.request.node_id() == first_id);
        ways.map(|first| compare_two_formats(first, node))
            .min_by_key(Vec::len)
    };
    let found: Vec<_> = calls.iter().enumerate().map(contradictions).collect();
    for (outcome, problems) in outcomes.iter_mut().zip(found) {
        if let Some((outcome, problems)) = outcome.as_mut().zip(problems) {
            outcome.problems.extend(problems);
        }
    }
}

struct Judge<'a> {
    script: &'a Script<'a>,
    formatter: &'a dyn Formatter,
}

impl Judge<'_> {
    /// Returns `None` if the command is no format.
    fn judge_call(&self, call: &Call) -> Option<Outcome> {
        let path = match &call.config {
            Config::Unchanged(path) => Some(path.as_str()),
            Config::Unknown => None,
        };
        let (has_version, configs) = match self.script.origin {
            Origin::Container(kafka) => return self.run(call, path, Some(kafka)),
            Origin::File {
                has_version,
                configs,
            } => (has_version, configs),
        };
        let mut outcome = self.run(call, path, None)?;
        if call.words.iter().any(|word| word.text.contains("{{")) {
            return Some(Outcome::with(format_needs("the values of its template")));
        }
        if outcome.fails() && !has_version && call.tool.is_kafka_storage() {
            let is_accepted = |kafka| {
                self.run(call, path, Some(kafka))
                    .is_some_and(|it| !it.fails())
            };
            if Dialect::possible_if_unknown().any(is_accepted) {
                let fault = outcome.problems.iter().find(|it| it.is_check_error())?;
                return Some(Outcome::with(fault.restated(depends_on_version)));
            }
        }
        if !outcome.fails()
            && path == Some(USUAL_CONFIG)
            && configs.len() > 1
            && self.script.files.script(USUAL_CONFIG).is_none()
        {
            outcome = self.run_for_each_host(call, configs).unwrap_or(outcome);
        }
        outcome.problems.extend(check_restart(call));
        Some(outcome)
    }

    /// Judges one script for several hosts. Returns `None` unless it works with the file of each.
    fn run_for_each_host(&self, call: &Call, configs: &[String]) -> Option<Outcome> {
        let mut all = Outcome::default();
        for path in configs {
            let outcome = self.run(call, Some(path), None).filter(|it| !it.fails())?;
            all.problems.extend(outcome.problems);
        }
        Some(all)
    }

    fn run(&self, call: &Call, path: Option<&str>, kafka: Option<Dialect>) -> Option<Outcome> {
        let files = ResolvedConfig {
            files: self.script.files,
            path,
        };
        let format = FormatCall {
            variables: &call.variables,
            kafka,
            ..FormatCall::new(call.tool, &call.words, &files)
        };
        Some(match format.judge(self.formatter) {
            Ok(judged) => {
                let judged = judged?;
                let line = call.line.saturating_add(1);
                Outcome {
                    node: judged.node.map(|node| CheckedNode { line, ..node }),
                    problems: judged.problems,
                }
            }
            Err(error) => Outcome::with(error),
        })
    }
}

/// `--ignore-formatted` shows that the script runs at each start, and even it refuses another cluster id.
fn check_restart(call: &Call) -> Option<Diagnostic> {
    let words = Words::read(call.tool.syntax(), &call.words);
    let id = words.get(Flag::ClusterId).and_then(PartialText::known)?;
    (is_random_id(id) && words.has(Flag::IgnoreFormatted) && !call.may_be_guarded)
        .then(random_cluster_id)
}
