//! The result of `check`.

use std::collections::BTreeSet;

use krabka_format_check::report::{Checked, ClusterVerdict, Finding, Verdict};
use krabka_format_formatter::shown::{Shown, counted};
use krabka_format_formatter::{Code, ExitCode};

use super::Line;
use super::annotations::without_workflow_command;
use super::explained::pointer;
use super::screen::{Detail, Diagnostic, SourceFiles, Spot, Weight, wrapped};
use crate::console::Screen;

/// Returns a line for each finding that the user does not accept. If none is a fault, the last line
/// has the verdict. Scripts compare these lines, so they name the rules only if `names_rules` is true.
pub(crate) fn checked(checked: &Checked, names_rules: bool) -> Vec<Line> {
    let shown = checked.findings.iter().filter(|finding| !finding.ignored);
    let mut lines: Vec<Line> = shown.map(|found| finding(found, names_rules)).collect();
    let ignored = checked.findings.len().saturating_sub(lines.len());
    lines.extend(clusters(checked));
    if !checked.findings.iter().any(Finding::counts) {
        lines.push(Line::stdout(verdict(checked, ignored)));
    }
    lines.into_iter().map(without_workflow_command).collect()
}

/// Returns a line for each cluster, if there are several.
fn clusters(checked: &Checked) -> Vec<Line> {
    let line = |cluster: &ClusterVerdict| {
        let findings = cluster.findings.iter();
        let findings = findings.filter_map(|position| checked.findings.get(*position));
        let faults = findings.filter(|finding| finding.counts()).count();
        let nodes = checked_nodes(cluster.nodes, cluster.nodes_in_part);
        let verdict = match cluster.verdict {
            Verdict::Sound => format!("{nodes}, no fault found"),
            Verdict::Faulty => counted(faults, "fault", "faults"),
            _ if cluster.nodes == 0 && cluster.nodes_in_part == 0 => "not checked".into(),
            _ => format!("{nodes}, but with gaps"),
        };
        Line::stdout(format!("Cluster {}: {verdict}.", Shown(&cluster.name)))
    };
    let several = checked
        .clusters
        .iter()
        .filter(|_| checked.clusters.len() > 1);
    several.map(line).collect()
}

fn checked_nodes(whole: usize, in_part: usize) -> String {
    let nodes = |count| counted(count, "node", "nodes");
    match (whole, in_part) {
        (whole, 0) => format!("{} checked", nodes(whole)),
        (0, in_part) => format!("{} checked in part", nodes(in_part)),
        (whole, in_part) => format!("{} checked, and {in_part} in part", nodes(whole)),
    }
}

/// Returns the findings as a terminal shows them, and a summary. The faults come last, since the end
/// of a long answer is what stays on the screen.
pub(crate) fn checked_on_screen(
    checked: &Checked,
    files: &SourceFiles,
    screen: Screen,
) -> Vec<Line> {
    let shown = checked.findings.iter().filter(|finding| !finding.ignored);
    let (faults, notes): (Vec<&Finding>, Vec<&Finding>) = shown.partition(|found| found.counts());
    let mut lines = Vec::new();
    for finding in notes.iter().chain(&faults) {
        let path = finding.file.as_deref().or(files.first_path());
        let line = finding.line;
        let mut diagnostic = Diagnostic {
            weight: if finding.counts() {
                Weight::Fault
            } else {
                Weight::Note
            },
            label: if finding.counts() { "error" } else { "note" },
            code: finding.code,
            title: &finding.message,
            spot: path.map(|path| Spot { path, line }),
            key: finding.key.as_deref(),
            other: finding.other.as_ref().and_then(|other| {
                let (path, line) = (other.file.as_deref().or(path)?, other.line);
                Some(Spot { path, line })
            }),
            details: Vec::new(),
        };
        diagnostic.split_off_advice();
        let rule = finding.rule.clone();
        (diagnostic.details).extend(rule.map(|text| Detail {
            label: "rule",
            text,
        }));
        lines.push(Line::stderr(diagnostic.render(files, screen) + "\n"));
    }
    let codes = notes.iter().chain(&faults).map(|finding| finding.code);
    lines.extend(pointer(codes).map(Line::stderr));
    lines.extend(clusters(checked));
    let releases: Vec<&str> = checked.releases.iter().map(String::as_str).collect();
    let rules = match &*releases.join(" and ") {
        "" => String::new(),
        releases => format!(" Judged for {releases}."),
    };
    lines.push(Line::stdout(if faults.is_empty() {
        let ignored = checked.findings.len().saturating_sub(notes.len());
        wrapped(&(verdict(checked, ignored) + &rules), screen.width)
    } else {
        let faults = counted(faults.len(), "fault", "faults");
        let notes = counted(notes.len(), "note", "notes");
        let summary = wrapped(&format!("{faults} and {notes}.{rules}"), screen.width);
        Weight::Fault.paint(&summary, screen)
    }));
    lines
}

fn verdict(checked: &Checked, ignored: usize) -> String {
    if !checked.has_looked() {
        return "No node was checked.".into();
    }
    let nodes = checked_nodes(checked.nodes, checked.nodes_in_part);
    let is_all = checked.not_checked.is_empty();
    let is_refused = checked.exit_code != ExitCode::Success;
    let mut sentences = vec![match ignored {
        _ if is_refused && checked.has_gaps() => {
            format!("{nodes}, but --strict needs each node fully checked.")
        }
        _ if is_refused => format!("{nodes}, but --strict does not pass {}.", defects(checked)),
        0 if is_all => format!("{nodes}: nothing is wrong."),
        0 => format!("{nodes}: no fault found."),
        _ => {
            let findings = counted(ignored, "finding is", "findings are");
            format!("{nodes}: no other fault found. {findings} ignored.")
        }
    }];
    if checked.unread_files > 0 {
        sentences.push("No file of credentials was read.".into());
    }
    if !is_all {
        let left_out = checked.not_checked.join("; ");
        sentences.push(format!("Not checked: {}.", Shown(&left_out)));
    }
    sentences.join(" ")
}

/// Lists the rules of the notes that `--strict` does not pass.
fn defects(checked: &Checked) -> String {
    let defects = checked.findings.iter().filter(|found| found.is_defect());
    let rules: BTreeSet<&str> = defects.filter_map(|found| found.rule.as_deref()).collect();
    Vec::from_iter(rules).join(", ")
}

fn finding(finding: &Finding, names_rule: bool) -> Line {
    let Finding {
        line,
        code,
        message,
        ..
    } = finding;
    let message = &match &finding.rule {
        Some(rule) if names_rule => format!("{message} [{rule}]"),
        _ => message.clone(),
    };
    if let Some(path) = &finding.file {
        return located(path, *line, *code, message);
    }
    let message = Shown(message);
    if code.is_note() {
        Line::of(*code, format_args!("Note: line {line}: {message}"))
    } else {
        Line::of(*code, format_args!("line {line}: {message}"))
    }
}

/// Returns the line for an error or a note about a line of a file.
pub(crate) fn located(path: &str, line: usize, code: Code, message: &str) -> Line {
    placed(&format!("{path}:{line}"), code, message)
}

/// Returns the line for an error or a note about a place, such as a variable.
pub(crate) fn placed(place: &str, code: Code, message: &str) -> Line {
    let label = if code.is_note() { "Note: " } else { "" };
    Line::of(
        code,
        format_args!("{label}{}: {}", Shown(place), Shown(message)),
    )
}
