//! The findings of `check` as workflow commands of GitHub Actions, which shows them beside the
//! lines of a pull request.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use krabka_format_check::report::{Checked, Finding};
use krabka_format_formatter::internal::shown::Shown;

use super::Line;

/// The number of related findings that an annotation quotes. The rest are only counted.
const MAX_RELATED: usize = 3;

/// A key that findings about the same mistake share. They get a single annotation.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum GroupKey<'a> {
    /// The file and line of the findings. For example, a line may have one finding per replica.
    Line(Option<&'a str>, usize),
    /// A rule, and the file and line that all its findings contradict.
    Contradicted(&'a str, Option<&'a str>, usize),
}

/// Returns one workflow command per group of findings that are not ignored.
pub(crate) fn annotations(checked: &Checked) -> Vec<Line> {
    let mut groups: Vec<Vec<&Finding>> = Vec::new();
    let mut group_by_key = BTreeMap::new();
    for finding in checked.findings.iter().filter(|finding| !finding.ignored) {
        let group_keys = group_keys(finding);
        let earlier = group_keys
            .iter()
            .find_map(|key| group_by_key.get(key).copied());
        let position = earlier.unwrap_or(groups.len());
        group_by_key.extend(group_keys.into_iter().map(|key| (key, position)));
        match groups.get_mut(position) {
            Some(findings) => findings.push(finding),
            None => groups.push(vec![finding]),
        }
    }
    let commands = groups.into_iter().filter_map(annotation);
    commands.map(Line::verbatim).collect()
}

fn group_keys(finding: &Finding) -> Vec<GroupKey<'_>> {
    let mut group_keys = vec![GroupKey::Line(finding.file.as_deref(), finding.line)];
    if let Some(other) = &finding.other {
        let rule = finding.selector();
        let file = other.file.as_deref().or(finding.file.as_deref());
        group_keys.push(GroupKey::Contradicted(rule, file, other.line));
    }
    group_keys
}

fn annotation(mut findings: Vec<&Finding>) -> Option<String> {
    findings.sort_by_key(|finding| (!finding.counts(), finding.unjudged.is_none()));
    let (first, related) = findings.split_first()?;
    let level = if first.counts() || first.unjudged.is_some() {
        "error"
    } else {
        "warning"
    };
    let file = first.file.as_deref().unwrap_or_default();
    // GitHub finds a file only by its path from the root of the repository.
    let file = escape_data(file.trim_start_matches("./"));
    let file = file.replace(':', "%3A").replace(',', "%2C");
    let mut message = escape_data(&first.message);
    if let Some(rule) = &first.rule {
        write!(message, " [{rule}]").ok();
    }
    for finding in related.iter().take(MAX_RELATED) {
        let file = escape_data(finding.file.as_deref().unwrap_or_default());
        write!(
            message,
            "%0A{file}:{}: {}",
            finding.line,
            escape_data(&finding.message)
        )
        .ok();
    }
    if related.len() > MAX_RELATED {
        write!(message, "%0Aand {} more", related.len() - MAX_RELATED).ok();
    }
    let Finding { line, code, .. } = first;
    Some(format!(
        "::{level} file={file},line={line},title={code}::{message}"
    ))
}

/// Prevents a file name from injecting a workflow command. On both streams, the runner looks for
/// `::` at the start of a line, where findings have their path, and for `##[` anywhere.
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
fn escape_data(text: &str) -> String {
    Shown(text).to_string().replace('%', "%25")
}
