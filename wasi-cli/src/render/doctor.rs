//! Renders the result of `doctor` for log directories.

use std::collections::BTreeSet;

use krabka_format_command::render::Screen;
use krabka_format_disks::doctor::{Assumed, Effect, Entry, Examination, SourceLine, Verdict};
use krabka_format_formatter::Code;
use krabka_format_formatter::internal::layout::Layout;
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::diagnostic::{Annotated, Colour, Detail, SourceFiles};
use super::explain::explain_hint;
use super::wrap::wrap_escaped;
use super::{Label, Line};

/// The maximum number of further paths that a finding lists.
const MAX_PATHS: usize = 3;
/// The maximum number of commands that a finding lists.
const MAX_COMMANDS: usize = 20;

/// Returns the verdict, the findings, and the limits of the verdict.
pub(crate) fn examination(answer: &Examination, is_verbose: bool) -> Vec<Line> {
    let mut lines = vec![Line::stdout(answer.verdict.name()), Line::stdout("")];
    lines.extend(sorted_findings(answer).into_iter().flat_map(entry));
    lines.extend(combined_remedy(answer));
    if is_brief(answer, is_verbose) {
        lines.push(Line::stdout(not_read(answer)));
        return lines;
    }
    lines.extend(answer.assumed.iter().map(assumed).map(Line::stdout));
    lines.push(Line::stdout("Not read:"));
    let not_read = answer.not_read.iter();
    lines.extend(not_read.map(|what| Line::stdout(format!("  {what}"))));
    lines
}

/// A clean verdict omits its assumptions, unless it does not hold for later Kafka versions.
fn is_brief(answer: &Examination, is_verbose: bool) -> bool {
    let is_bounded = (answer.assumed.iter()).any(|node| node.newest_kafka_version.is_some());
    answer.verdict == Verdict::Starts && !is_verbose && !is_bounded
}

pub(super) fn not_read(answer: &Examination) -> String {
    format!("Not read: {}.", answer.not_read.join("; "))
}

/// Returns the command that applies all safe remedies, unless a finding already shows it.
fn combined_remedy(answer: &Examination) -> Vec<Line> {
    match &answer.command {
        Some(line)
            if answer
                .findings
                .iter()
                .all(|it| it.command != answer.command) =>
        {
            vec![
                Line::stdout("All safe remedies in one command:"),
                Line::command(line),
                Line::stdout(""),
            ]
        }
        _ => Vec::new(),
    }
}

/// Puts the warning that the node is running first, so that it is read before any remedy.
fn sorted_findings(answer: &Examination) -> Vec<&Entry> {
    let mut findings: Vec<&Entry> = answer.findings.iter().collect();
    findings.sort_by_key(|finding| finding.code != Code::NodeRunning);
    findings
}

/// Like [`examination`], laid out for a terminal. The last line repeats the verdict, because the
/// first may have scrolled away.
pub(crate) fn examination_on_screen(
    answer: &Examination,
    is_verbose: bool,
    files: &SourceFiles,
    screen: Screen,
) -> Vec<Line> {
    let verdict = coloured_verdict(answer.verdict, screen);
    let paragraph = |text: String| Line::stdout(wrap_escaped(&text, screen.width));
    let mut lines = vec![Line::stdout(&verdict), Line::stdout("")];
    for entry in sorted_findings(answer) {
        lines.extend(entry_on_screen(entry, files, screen));
    }
    lines.extend(combined_remedy(answer));
    if !is_brief(answer, is_verbose) {
        lines.extend(answer.assumed.iter().map(assumed).map(paragraph));
    }
    lines.push(paragraph(not_read(answer)));
    lines.extend(explain_hint(answer.findings.iter().map(|entry| entry.code)).map(Line::stdout));
    lines.push(Line::stdout(""));
    lines.push(Line::stdout(format!("{verdict}: {}", summary(answer))));
    lines
}

pub(super) fn coloured_verdict(verdict: Verdict, screen: Screen) -> String {
    match verdict {
        Verdict::Starts => verdict.name().into(),
        Verdict::Unknown => Colour::Warning.paint(verdict.name(), screen),
        _ => Colour::Error.paint(verdict.name(), screen),
    }
}

fn summary(answer: &Examination) -> String {
    let all = answer.findings.iter();
    let notes = all
        .filter(|entry| entry.consequence == Effect::Note)
        .count();
    let errors = counted(answer.findings.len() - notes, "error", "errors");
    let counts = format!("{errors} and {}.", counted(notes, "note", "notes"));
    let Some(node) = &answer.assumed else {
        return counts;
    };
    let broker = node.broker.owner();
    match &node.kafka_version {
        Some(version) => format!("{counts} Checked for {broker} {version}."),
        None if node.broker == Layout::Krabka => format!("{counts} Checked for {broker}."),
        None => format!("{counts} The Kafka version is unknown."),
    }
}

/// Returns a finding without its details.
pub(super) fn headline(entry: &Entry) -> Annotated<'_> {
    if entry.ignored {
        return Annotated::new(Colour::Note, "ignored", entry.code, &entry.message);
    }
    let severity = match entry.consequence {
        Effect::Note => Colour::Note,
        Effect::Unknown => Colour::Warning,
        _ => Colour::Error,
    };
    Annotated::new(
        severity,
        entry.consequence.name(),
        entry.code,
        &entry.message,
    )
}

/// Returns the same parts as [`entry`], laid out for a terminal.
pub(super) fn entry_on_screen(entry: &Entry, files: &SourceFiles, screen: Screen) -> Vec<Line> {
    let mut diagnostic = headline(entry);
    // A finding about the configuration has its own advice.
    let locate = |line: &SourceLine| files.location(&line.path, line.number);
    if let Some(source) = entry.source()
        && let Some(location) = locate(&source.line)
    {
        diagnostic.title = &source.text;
        diagnostic.location = Some(location);
        diagnostic.key = source.key.as_deref();
        diagnostic.other = source.other.as_ref().and_then(locate);
        diagnostic.split_off_advice();
    }
    let also = |text: &String| Detail {
        label: "also",
        text: text.clone(),
    };
    (diagnostic.details).extend(entry.messages_of_path.iter().map(also));
    let logged = entry.kafka_logs.as_ref().map(|line| line.trim().into());
    for (label, text) in [
        ("note", others(entry)),
        (log_label(entry), logged),
        ("remedy", entry.remedy.clone()),
    ] {
        diagnostic
            .details
            .extend(text.map(|text| Detail { label, text }));
    }
    let mut lines = vec![Line::stdout(diagnostic.render(files, screen))];
    lines.extend(commands(entry));
    lines.push(Line::stdout(""));
    lines
}

/// Returns the lines of a finding, and an empty line.
pub(super) fn entry(entry: &Entry) -> Vec<Line> {
    let ignored = if entry.ignored { " (ignored)" } else { "" };
    let consequence = entry.consequence.name();
    let mut first = Line::stdout(format!("{consequence}{ignored}: {}", entry.message));
    first.code = Some(entry.code);
    first.label = (entry.consequence == Effect::Note && !entry.ignored).then_some(Label::Note);
    let details = details(entry).into_iter().map(Line::stdout);
    [first]
        .into_iter()
        .chain(details)
        .chain(commands(entry))
        .chain([Line::stdout("")])
        .collect()
}

fn details(entry: &Entry) -> Vec<String> {
    let messages = entry.messages_of_path.iter();
    let mut lines: Vec<String> = messages.map(|text| format!("  Also: {text}")).collect();
    if let Some(others) = others(entry) {
        lines.push(format!("  {others}"));
    }
    if let Some(line) = &entry.kafka_logs {
        lines.push(format!("  {}: {}", log_label(entry), line.trim()));
    }
    if let Some(remedy) = &entry.remedy {
        lines.push(format!("  Remedy: {remedy}"));
    }
    lines
}

/// Labels Kafka's log text. A finding from a server log quotes a whole line, while a finding from a
/// disk has only words to search for.
const fn log_label(entry: &Entry) -> &'static str {
    if entry.line.is_some() {
        "Kafka logs"
    } else {
        "Search Kafka's log for"
    }
}

/// Summarises the occurrences of a finding whose messages are not printed.
fn others(entry: &Entry) -> Option<String> {
    let printed = 1 + entry.messages_of_path.len() as u64;
    let more = entry.count.checked_sub(printed).filter(|more| *more > 0)?;
    let mut seen = BTreeSet::from_iter(&entry.path);
    let mut paths = entry.paths.iter().filter(|path| seen.insert(path));
    let listed = paths.by_ref().take(MAX_PATHS);
    let mut others: Vec<String> = listed.map(|path| Shown(path).to_string()).collect();
    others.extend(paths.next().map(|_| "…".into()));
    Some(if others.is_empty() {
        format!("And {more} more of this kind.")
    } else {
        format!("And {more} more of this kind: {}", others.join(", "))
    })
}

fn commands(entry: &Entry) -> Vec<Line> {
    let mut commands = entry.command.iter().flat_map(|all| all.lines());
    let listed = commands.by_ref().take(MAX_COMMANDS);
    let mut lines: Vec<Line> = listed.map(Line::command).collect();
    if commands.next().is_some() {
        lines.push(Line::stdout(
            "  --json has the commands for up to 1000 paths.",
        ));
    }
    if let Some(line) = &entry.old_records_command {
        lines.push(Line::stdout("  Only if you want those records served:"));
        lines.push(Line::command(line));
    }
    if let Some(line) = &entry.loss_command {
        lines.push(Line::verbatim(format!(
            "  Only if you can do without those records: {line}"
        )));
    }
    lines
}

/// Describes the assumptions about the node, and marks the values that the user gave.
fn assumed(node: &Assumed) -> String {
    let marked = |field: &str, text: String| {
        if node.given.iter().any(|given| given == field) {
            format!("{text} (given)")
        } else {
            text
        }
    };
    let voters: Vec<String> = node.voters.iter().map(i32::to_string).collect();
    let broker = node.broker.owner();
    let parts = [
        Some(match &node.oldest_kafka_version {
            Some(oldest) => match &node.newest_kafka_version {
                Some(newest) if newest == oldest => {
                    format!("{broker} {oldest} (later versions refuse a stored setting)")
                }
                Some(newest) => format!(
                    "{broker} {oldest} to {newest} (later versions refuse a stored setting)"
                ),
                None => format!("{broker} {oldest} or later"),
            },
            None => marked("broker", broker.into()),
        }),
        (node.kafka_version.as_ref()).map(|version| format!("version {version}")),
        Some(marked("roles", node.roles.join(" and "))),
        node.node_id
            .map(|id| marked("nodeId", format!("node {id}"))),
        (node.cluster_id.as_ref()).map(|id| marked("clusterId", format!("cluster {}", Shown(id)))),
        Some(if voters.is_empty() {
            "voters not known".into()
        } else {
            format!("voters {}", voters.join(","))
        }),
        (node.dedicated_metadata_directory).then(|| "metadata.log.dir not among log.dirs".into()),
        node.running.map(|_| match node.user {
            Some(user) => format!("run by user {user}"),
            None => "run by this user".into(),
        }),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    format!("Assumed: {}.", parts.join(", "))
}
