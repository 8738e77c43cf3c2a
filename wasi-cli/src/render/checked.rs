//! The result of `check`.

use krabka_format_core::Code;
use krabka_format_core::check::{Checked, Finding};
use krabka_format_core::shown::{Shown, counted};

use super::Line;

/// Returns a line for each finding. If nothing is wrong, the last line says so.
pub(crate) fn checked(checked: &Checked) -> Vec<Line> {
    let mut lines: Vec<Line> = checked.findings.iter().map(finding).collect();
    if checked
        .findings
        .iter()
        .all(|finding| finding.code.is_note())
    {
        let nodes = counted(checked.nodes, "node", "nodes");
        let unread = match checked.unread_files {
            0 => "",
            _ => " No file of credentials was read.",
        };
        lines.push(Line::stdout(if checked.not_checked.is_empty() {
            format!("{nodes} checked: nothing is wrong.{unread}")
        } else {
            let left_out = checked.not_checked.join("; ");
            format!(
                "{nodes} checked: no fault found. Not checked: {}.",
                Shown(&left_out)
            )
        }));
    }
    lines
}

fn finding(finding: &Finding) -> Line {
    let Finding {
        line,
        code,
        message,
        ..
    } = finding;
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
