//! The lines of `doctor`.

use krabka_format_core::Code;
use krabka_format_core::doctor::{Assumed, Entry, Examination};
use krabka_format_core::shown::Shown;

use super::Line;

/// The maximum number of further paths, and of commands, that an entry prints.
const MOST_PATHS: usize = 3;
const MOST_COMMANDS: usize = 20;

/// Returns the verdict, the findings, and the limits of the verdict.
pub(crate) fn examination(answer: &Examination) -> Vec<Line> {
    let mut lines = vec![Line::stdout(answer.verdict.name()), Line::stdout("")];
    // No remedy may be read before the warning that the node runs.
    let mut findings: Vec<&Entry> = answer.findings.iter().collect();
    findings.sort_by_key(|finding| finding.code != Code::NodeRunning);
    lines.extend(findings.into_iter().flat_map(entry));
    lines.extend(answer.assumed.iter().map(assumed).map(Line::stdout));
    lines.push(Line::stdout("Not read:"));
    let not_read = answer.not_read.iter();
    lines.extend(not_read.map(|what| Line::stdout(format!("  {what}"))));
    lines
}

/// Returns the lines of a finding, and an empty line.
pub(super) fn entry(entry: &Entry) -> Vec<Line> {
    let ignored = if entry.ignored { " (ignored)" } else { "" };
    let consequence = entry.consequence.name();
    let mut first = Line::stdout(format!("{consequence}{ignored}: {}", entry.message));
    first.code = Some(entry.code);
    let details = details(entry).into_iter().map(Line::stdout);
    [first]
        .into_iter()
        .chain(details)
        .chain([Line::stdout("")])
        .collect()
}

fn details(entry: &Entry) -> Vec<String> {
    let mut lines = Vec::new();
    if entry.count > 1 {
        let others = entry.paths.iter().skip(1).take(MOST_PATHS);
        let mut others: Vec<String> = others.map(|path| Shown(path).to_string()).collect();
        others.extend((entry.paths.len() > MOST_PATHS + 1).then(|| "…".into()));
        let more = entry.count - 1;
        lines.push(if others.is_empty() {
            format!("  And {more} more of this kind.")
        } else {
            format!("  And {more} more of this kind: {}", others.join(", "))
        });
    }
    lines.extend(
        entry
            .kafka_logs
            .iter()
            .map(|line| format!("  Kafka logs: {}", line.trim())),
    );
    lines.extend(
        entry
            .remedy
            .iter()
            .map(|remedy| format!("  Remedy: {remedy}")),
    );
    let mut commands = entry.command.iter().flat_map(|all| all.lines());
    lines.extend(
        commands
            .by_ref()
            .take(MOST_COMMANDS)
            .map(|command| format!("    {command}")),
    );
    if commands.next().is_some() {
        lines.push("  --json has the commands for up to 1000 paths.".into());
    }
    lines
}

fn assumed(node: &Assumed) -> String {
    let marked = |field: &str, text: String| {
        if node.given.iter().any(|given| given == field) {
            format!("{text} (given)")
        } else {
            text
        }
    };
    let voters: Vec<String> = node.voters.iter().map(i32::to_string).collect();
    let parts = [
        Some(marked("broker", node.broker.owner().into())),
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
        node.running.map(|_| "run by this user".into()),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    format!("Assumed: {}.", parts.join(", "))
}
