//! Renders the result of `check`.

use std::collections::{BTreeMap, BTreeSet};

use krabka_format_check::report::{Checked, ClusterVerdict, Finding, Unjudged, Verdict};
use krabka_format_command::render::Screen;
use krabka_format_formatter::internal::shown::{Shown, counted};
use krabka_format_formatter::{Code, ExitCode};

use super::Line;
use super::annotations::without_workflow_command;
use super::diagnostic::{Annotated, Colour, Detail, Location, SourceFiles};
use super::explain::explain_rule_hint;
use super::note_groups::{NoteGroup, note_groups, short_list};
use super::wrap::wrap_escaped;

/// With more clusters than this, the clusters with the same verdict share a line.
const MAX_CLUSTER_LINES: usize = 3;

/// The options that decide how much of a result is printed.
#[derive(Clone, Copy)]
pub(crate) struct CheckLayout {
    /// True for `--verbose`: each note and each cluster gets its own line.
    pub(crate) is_verbose: bool,
    /// True for `--codes`. Rule names are long, so by default a line names none.
    pub(crate) names_rules: bool,
    /// True if a terminal shows notes with their source lines. Errors always have them.
    pub(crate) quotes_notes: bool,
}

/// Returns the errors, the notes, the clusters and one line of totals.
pub(crate) fn check_result(checked: &Checked, layout: CheckLayout) -> Vec<Line> {
    let errors = errors(checked).map(|error| finding(error, None, layout));
    let mut lines: Vec<Line> = errors.collect();
    let groups = printed_notes(checked, layout);
    lines.extend(
        groups
            .iter()
            .map(|group| finding(group.first, group.repeats(), layout)),
    );
    lines.extend(verbose_hint(checked, &groups));
    lines.extend(clusters(checked, layout));
    lines.extend(summary(checked, layout, "").into_iter().map(Line::stdout));
    lines.into_iter().map(without_workflow_command).collect()
}

fn errors(checked: &Checked) -> impl Iterator<Item = &Finding> {
    checked.findings.iter().filter(|finding| finding.counts())
}

fn notes(checked: &Checked) -> impl Iterator<Item = &Finding> {
    let findings = checked.findings.iter();
    findings.filter(|finding| !finding.ignored && !finding.counts())
}

fn printed_notes(checked: &Checked, layout: CheckLayout) -> Vec<NoteGroup<'_>> {
    if layout.is_verbose {
        return notes(checked).map(NoteGroup::new).collect();
    }
    note_groups(&notes(checked).collect::<Vec<_>>())
}

fn verbose_hint(checked: &Checked, groups: &[NoteGroup<'_>]) -> Option<Line> {
    let hidden = notes(checked).count().saturating_sub(groups.len());
    let more = counted(hidden, "more note", "more notes");
    (hidden > 0).then(|| Line::stderr(format!("--verbose shows {more}.")))
}

/// Returns the verdicts on the clusters, if there are several.
fn clusters(checked: &Checked, layout: CheckLayout) -> Vec<Line> {
    if checked.clusters.len() <= 1 {
        return Vec::new();
    }
    if layout.is_verbose || checked.clusters.len() <= MAX_CLUSTER_LINES {
        let clusters = checked.clusters.iter();
        return clusters
            .map(|cluster| cluster_line(checked, cluster))
            .collect();
    }
    let mut by_verdict = BTreeMap::<&str, Vec<&str>>::new();
    for cluster in &checked.clusters {
        let verdict = match cluster.verdict {
            Verdict::Sound => "with no errors found",
            Verdict::Faulty => "with errors",
            _ if cluster.nodes == 0 && cluster.nodes_in_part == 0 => "not checked",
            _ => "not fully checked",
        };
        let name = other_faulty_files(checked, cluster).first().copied();
        let names = by_verdict.entry(verdict).or_default();
        names.push(name.unwrap_or(&cluster.name));
    }
    let lines = by_verdict.iter().map(|(verdict, names)| {
        let count = counted(names.len(), "cluster", "clusters");
        Line::stdout(format!("{count} {verdict}: {}.", Shown(&short_list(names))))
    });
    lines.collect()
}

fn cluster_errors<'a>(checked: &'a Checked, cluster: &ClusterVerdict) -> Vec<&'a Finding> {
    let findings = cluster.findings.iter();
    let findings = findings.filter_map(|position| checked.findings.get(*position));
    findings.filter(|finding| finding.counts()).collect()
}

/// Returns the files with a cluster's errors, unless the cluster is named after one of them. Its
/// name would otherwise blame a file without an error.
fn other_faulty_files<'a>(checked: &'a Checked, cluster: &ClusterVerdict) -> Vec<&'a str> {
    let errors = cluster_errors(checked, cluster).into_iter();
    let files: BTreeSet<&str> = errors.filter_map(|error| error.file.as_deref()).collect();
    let mut named = cluster.name.split([' ', ',']).chain([&*cluster.name]);
    if named.any(|name| files.contains(name)) {
        return Vec::new();
    }
    files.into_iter().collect()
}

fn cluster_line(checked: &Checked, cluster: &ClusterVerdict) -> Line {
    let errors = counted(cluster_errors(checked, cluster).len(), "error", "errors");
    let nodes = checked_nodes(cluster.nodes, cluster.nodes_in_part);
    let verdict = match cluster.verdict {
        Verdict::Sound => format!("{nodes}, no errors found"),
        Verdict::Faulty => match &*other_faulty_files(checked, cluster) {
            [] => errors,
            files => format!("{errors}, in {}", Shown(&short_list(files))),
        },
        _ if cluster.nodes == 0 && cluster.nodes_in_part == 0 => "not checked".into(),
        _ => format!("{nodes}, but not fully"),
    };
    Line::stdout(format!("Cluster {}: {verdict}.", Shown(&cluster.name)))
}

fn checked_nodes(whole: usize, in_part: usize) -> String {
    let nodes = |count| counted(count, "node", "nodes");
    match (whole, in_part) {
        (whole, 0) => format!("{} checked", nodes(whole)),
        (0, in_part) => format!("{} checked in part", nodes(in_part)),
        (whole, in_part) => format!("{} checked, and {in_part} in part", nodes(whole)),
    }
}

/// Like [`check_result`], laid out for a terminal.
pub(crate) fn check_result_on_screen(
    checked: &Checked,
    layout: CheckLayout,
    files: &SourceFiles,
    screen: Screen,
) -> Vec<Line> {
    let excerpt = |finding: &Finding, repeats: Option<String>| {
        let mut diagnostic = diagnostic(finding, files);
        diagnostic.details.extend(repeats.map(|text| Detail {
            label: "also",
            text,
        }));
        Line::stderr(diagnostic.render(files, screen) + "\n")
    };
    let mut quoted: Vec<&Finding> = errors(checked).collect();
    let mut lines: Vec<Line> = quoted.iter().map(|error| excerpt(error, None)).collect();
    let groups = printed_notes(checked, layout);
    for group in &groups {
        if layout.quotes_notes {
            quoted.push(group.first);
            lines.push(excerpt(group.first, group.repeats()));
        } else {
            let layout = CheckLayout {
                names_rules: true,
                ..layout
            };
            lines.push(finding(group.first, group.repeats(), layout));
        }
    }
    lines.extend(verbose_hint(checked, &groups));
    lines.extend(explain_rule_hint(&quoted).map(Line::stderr));
    lines.extend(clusters(checked, layout));
    let releases: Vec<&str> = checked.releases.iter().map(String::as_str).collect();
    let rules = match &*releases.join(" and ") {
        releases
            if !releases.is_empty()
                && (layout.is_verbose || checked.exit_code != ExitCode::Success) =>
        {
            format!("Checked for {releases}.")
        }
        _ => String::new(),
    };
    let mut texts = summary(checked, layout, &rules);
    for text in &mut texts {
        *text = wrap_escaped(text, screen.width);
    }
    if let Some(last) = texts
        .last_mut()
        .filter(|_| errors(checked).next().is_some())
    {
        *last = Colour::Error.paint(last, screen);
    }
    lines.extend(texts.into_iter().map(Line::stdout));
    lines
}

fn diagnostic<'a>(finding: &'a Finding, files: &'a SourceFiles) -> Annotated<'a> {
    let path = finding.file.as_deref().or(files.first_path());
    let line = finding.line;
    let mut diagnostic = Annotated {
        colour: if finding.counts() {
            Colour::Error
        } else {
            Colour::Note
        },
        label: if finding.counts() { "error" } else { "note" },
        code: finding.code,
        title: &finding.message,
        location: path.map(|path| Location { path, line }),
        key: finding.key.as_deref(),
        other: finding.other.as_ref().and_then(|other| {
            let path = other.file.as_deref().or(path)?;
            let line = other.line;
            Some(Location { path, line })
        }),
        details: Vec::new(),
    };
    diagnostic.split_off_advice();
    let rule = finding.rule.clone();
    diagnostic.details.extend(rule.map(|text| Detail {
        label: "rule",
        text,
    }));
    diagnostic
}

/// Returns the last lines of a run. After a failure, the last one is a single sentence that says what
/// has failed, and what to do.
fn summary(checked: &Checked, layout: CheckLayout, versions: &str) -> Vec<String> {
    let nodes = checked_nodes(checked.nodes, checked.nodes_in_part);
    let mut remarks = remarks(checked, layout);
    remarks.extend((!versions.is_empty()).then(|| versions.into()));
    if let Some(failure) = failure(checked, &nodes) {
        let remarks = (!remarks.is_empty()).then(|| remarks.join(" "));
        return remarks.into_iter().chain([failure]).collect();
    }
    let has_ignored = checked.findings.iter().any(|finding| finding.ignored);
    let result = if !checked.has_looked() {
        "No node was checked.".into()
    } else if has_ignored {
        format!("{nodes}: no other errors found.")
    } else {
        format!("{nodes}: no errors found.")
    };
    remarks.insert(0, result);
    vec![remarks.join(" ")]
}

/// Returns the sentence about a check that has failed.
fn failure(checked: &Checked, nodes: &str) -> Option<String> {
    if let Some(first) = errors(checked).next() {
        let error_count = errors(checked).count();
        let errors = counted(error_count, "error", "errors");
        let note_total = counted(notes(checked).count(), "note", "notes");
        let action = if error_count == 1 {
            "fix"
        } else {
            "begin with"
        };
        let place = match &first.file {
            Some(path) => format!("{}:{}", Shown(path), first.line),
            None => format!("line {}", first.line),
        };
        return Some(format!(
            "{nodes}: {errors} and {note_total}; {action} {place}."
        ));
    }
    let begin = if checked.has_looked() {
        format!("{nodes}, but")
    } else {
        "No node was checked:".into()
    };
    if let Some(obstacle) = obstacle(checked) {
        return Some(format!("{begin} {obstacle}"));
    }
    if checked.exit_code == ExitCode::Success {
        return None;
    }
    if !checked.has_looked() {
        return Some(format!("{begin} pass the files that configure one."));
    }
    let failures = checked
        .findings
        .iter()
        .filter(|it| it.is_gap() || it.is_defect());
    let rules: BTreeSet<&str> = failures.map(Finding::selector).collect();
    Some(format!(
        "{begin} --strict fails on {}: follow the notes, or pass --ignore.",
        short_list(&Vec::from_iter(rules))
    ))
}

/// Returns the sentences about what was ignored, excluded or left out.
fn remarks(checked: &Checked, layout: CheckLayout) -> Vec<String> {
    let mut sentences = Vec::new();
    sentences.extend(checked.compared_nodes.map(|count| match count {
        0 => "No deployed node was compared.".into(),
        count => format!(
            "Compared with {}.",
            counted(count, "deployed node", "deployed nodes")
        ),
    }));
    let ignored = checked.findings.iter().filter(|it| it.ignored).count();
    if ignored > 0 {
        sentences.push(format!(
            "{} ignored.",
            counted(ignored, "finding is", "findings are")
        ));
    }
    if checked.gitignored_paths > 0 {
        let paths = counted(checked.gitignored_paths, "path", "paths");
        sentences.push(format!("{paths} excluded by .gitignore."));
    }
    if let [first, others @ ..] = &*checked.files_in_other_languages {
        let files = counted(
            checked.files_in_other_languages.len(),
            "script or source file mentions a node, and was",
            "scripts or source files mention a node, and were",
        );
        let more = if others.is_empty() { "" } else { " and more" };
        sentences.push(format!("{files} not checked: {}{more}.", Shown(first)));
    }
    if checked.exit_code != ExitCode::Success || !checked.has_looked() {
        return sentences;
    }
    let note_count = notes(checked).count();
    if note_count > 0 {
        sentences.push(format!("{}.", counted(note_count, "note", "notes")));
    }
    let is_complete = checked.not_checked.is_empty();
    if layout.is_verbose && checked.unread_files > 0 {
        sentences.push("Credential files were not read.".into());
    }
    if !layout.is_verbose && (!is_complete || checked.unread_files > 0) {
        sentences.push("--verbose says what was left out.".into());
    } else if !is_complete {
        let left_out = checked.not_checked.join("; ");
        sentences.push(format!("Not checked: {}.", Shown(&left_out)));
    }
    sentences
}

/// Says why the check has no verdict, and how to resolve or accept that.
fn obstacle(checked: &Checked) -> Option<String> {
    let unjudged = || notes(checked).filter(|note| note.unjudged.is_some());
    let rules: BTreeSet<&str> = unjudged().map(Finding::selector).collect();
    let rules = Vec::from_iter(rules).join(",");
    let causes: BTreeSet<Unjudged> = unjudged().filter_map(|note| note.unjudged).collect();
    let describe = |cause: &Unjudged| {
        let notes = unjudged().filter(|note| note.unjudged == Some(*cause));
        let files: BTreeSet<&str> = notes.filter_map(|note| note.file.as_deref()).collect();
        let files = Shown(&short_list(&Vec::from_iter(files))).to_string();
        match cause {
            Unjudged::KafkaVersion => {
                format!("the start of a node in {files} depends on the Kafka version")
            }
            Unjudged::TrackedFiles => "Git's index could not be read".into(),
            _ => format!("a node in {files} could not be judged"),
        }
    };
    let cure = match causes.first()? {
        Unjudged::KafkaVersion if causes.len() == 1 => "pass --kafka-version, or",
        Unjudged::Node => "follow the notes, or pass --exclude PATH or",
        _ => "follow the notes, or pass",
    };
    let causes: Vec<String> = causes.iter().map(describe).collect();
    Some(format!(
        "{}; {cure} --ignore {rules}.",
        causes.join(", and ")
    ))
}

fn finding(finding: &Finding, repeats: Option<String>, layout: CheckLayout) -> Line {
    let Finding {
        line,
        code,
        message,
        ..
    } = finding;
    let repeats = repeats.map_or_default(|text| format!(" ({text})"));
    let message = &match &finding.rule {
        Some(rule) if layout.names_rules => format!("{message}{repeats} [{rule}]"),
        _ => format!("{message}{repeats}"),
    };
    let message = Shown(message);
    let text = match &finding.file {
        Some(path) => format!("{}:{line}: {message}", Shown(path)),
        None => format!("line {line}: {message}"),
    };
    if finding.counts() {
        Line::error(*code, text)
    } else {
        Line::note_or_error(*code, text)
    }
}

/// Returns the line for an error or a note about a place, such as a variable.
pub(crate) fn finding_at(place: &str, code: Code, message: &str) -> Line {
    Line::note_or_error(code, format_args!("{}: {}", Shown(place), Shown(message)))
}
