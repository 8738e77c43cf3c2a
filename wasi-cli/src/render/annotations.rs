//! The findings of `check` as workflow commands of GitHub Actions, which shows them beside the lines
//! of a pull request.

use krabka_format_core::check::{Checked, Finding};
use krabka_format_core::shown::Shown;

use super::Line;

/// Returns a command for each finding that the user does not accept.
pub(crate) fn annotations(checked: &Checked) -> Vec<Line> {
    let findings = checked.findings.iter().filter(|finding| !finding.ignored);
    findings.map(annotation).map(Line::stdout).collect()
}

fn annotation(finding: &Finding) -> String {
    let level = if finding.counts() { "error" } else { "warning" };
    let file = finding.file.as_deref().unwrap_or_default();
    // GitHub finds a file only by its path from the root of the repository.
    let file = data(file.trim_start_matches("./"));
    let file = file.replace(':', "%3A").replace(',', "%2C");
    let Finding { line, code, .. } = finding;
    let message = data(&finding.message);
    format!("::{level} file={file},line={line},title={code}::{message}")
}

/// Escapes a text, so that it neither ends the command nor begins another one.
fn data(text: &str) -> String {
    Shown(text).to_string().replace('%', "%25")
}
