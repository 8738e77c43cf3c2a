//! The findings of `check` as workflow commands of GitHub Actions, which shows them beside the lines
//! of a pull request.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_check::report::{Checked, Finding};
use krabka_format_formatter::shown::Shown;

use super::Line;

/// The number of further findings that an annotation spells out. It counts the others.
const MOST_FURTHER: usize = 3;

/// What the findings about one mistake have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Cause<'a> {
    /// They are in one line, such as one for each replica.
    Line(Option<&'a str>, usize),
    /// One rule has compared their lines with the same other line.
    Contradicted(&'a str, Option<&'a str>, usize),
}

/// Returns a command for each mistake whose findings the user does not accept.
pub(crate) fn annotations(checked: &Checked) -> Vec<Line> {
    let mut mistakes: Vec<Vec<&Finding>> = Vec::new();
    let mut by_cause = BTreeMap::new();
    for finding in checked.findings.iter().filter(|finding| !finding.ignored) {
        let causes = causes(finding);
        let earlier = causes.iter().find_map(|cause| by_cause.get(cause).copied());
        let position = earlier.unwrap_or(mistakes.len());
        by_cause.extend(causes.into_iter().map(|cause| (cause, position)));
        match mistakes.get_mut(position) {
            Some(findings) => findings.push(finding),
            None => mistakes.push(vec![finding]),
        }
    }
    let commands = mistakes.into_iter().filter_map(annotation);
    commands.map(Line::verbatim).collect()
}

fn causes(finding: &Finding) -> Vec<Cause<'_>> {
    let mut causes = vec![Cause::Line(finding.file.as_deref(), finding.line)];
    if let Some(other) = &finding.other {
        let rule = finding.rule.as_deref().unwrap_or(finding.code.name());
        let file = other.file.as_deref().or(finding.file.as_deref());
        causes.push(Cause::Contradicted(rule, file, other.line));
    }
    causes
}

fn annotation(mut findings: Vec<&Finding>) -> Option<String> {
    findings.sort_by_key(|finding| !finding.counts());
    let (first, further) = findings.split_first()?;
    let level = if first.counts() { "error" } else { "warning" };
    let file = first.file.as_deref().unwrap_or_default();
    // GitHub finds a file only by its path from the root of the repository.
    let file = data(file.trim_start_matches("./"));
    let file = file.replace(':', "%3A").replace(',', "%2C");
    let mut message = data(&first.message);
    if let Some(rule) = &first.rule {
        write!(message, " [{rule}]").ok();
    }
    for finding in further.iter().take(MOST_FURTHER) {
        let file = data(finding.file.as_deref().unwrap_or_default());
        write!(
            message,
            "%0A{file}:{}: {}",
            finding.line,
            data(&finding.message)
        )
        .ok();
    }
    if further.len() > MOST_FURTHER {
        write!(message, "%0Aand {} more", further.len() - MOST_FURTHER).ok();
    }
    let Finding { line, code, .. } = first;
    Some(format!(
        "::{level} file={file},line={line},title={code}::{message}"
    ))
}

/// Keeps a runner from taking a name for a command. It looks for `::` at the beginning of each line of
/// both streams, where a path stands, and for `##[` anywhere.
pub(super) fn without_workflow_command(mut line: Line) -> Line {
    if line.text.trim_start().starts_with("::") {
        line.text.insert_str(0, "./");
    }
    line.text = line.text.replace("##[", "##\\[");
    // Wrapping could move `::` to the beginning of a line.
    line.is_verbatim |= line.text.contains("::");
    line
}

/// Escapes a text, so that it neither ends the command nor begins another one.
fn data(text: &str) -> String {
    Shown(text).to_string().replace('%', "%25")
}
