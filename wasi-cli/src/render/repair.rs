//! The lines of `repair`.

use krabka_format_disks::repair::{Outcome, RepairStep, RepairStepKind, Report};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::shown::Shown;

use super::Line;

/// Returns what a run has done or would do, and how to undo it.
pub(crate) fn repaired(report: &Report) -> Vec<Line> {
    let mut lines = Vec::new();
    match report.result {
        Outcome::Planned => {
            lines.extend(report.steps.iter().map(planned));
            lines.push("Dry run: nothing was changed.".into());
        }
        Outcome::Repaired => {
            lines.extend(report.steps.iter().map(done));
            lines.extend(undo(report));
            lines.push("Run doctor again: one fault can hide another.".into());
        }
        Outcome::DoneBefore => {
            lines.push("An earlier run has done this repair. Nothing was changed now.".into());
            lines.extend(report.steps.iter().map(done));
            lines.extend(undo(report));
        }
        _ => {}
    }
    lines.into_iter().map(Line::stdout).collect()
}

/// Returns the text of the error that has ended a run.
pub(crate) fn unrepaired(report: &Report, failure: &Failure) -> String {
    let message = &failure.message;
    // A node that has started needs a new judgement.
    if report.result == Outcome::Failed && failure.code != Code::Locked {
        format!("{message}\nThe repair is not finished. The same command finishes it.")
    } else {
        message.clone()
    }
}

fn planned(step: &RepairStep) -> String {
    let verb = match step.action {
        RepairStepKind::Copy => "Would copy",
        RepairStepKind::Move => "Would move",
        RepairStepKind::Write => "Would write",
    };
    sentence(verb, step)
}

fn done(step: &RepairStep) -> String {
    let verb = match step.action {
        RepairStepKind::Copy => "Copied",
        RepairStepKind::Move => "Moved",
        RepairStepKind::Write => "Wrote",
    };
    sentence(verb, step)
}

fn sentence(verb: &str, step: &RepairStep) -> String {
    match &step.to {
        Some(to) => format!("{verb} {} to {}", Shown(&step.path), Shown(to)),
        None => format!("{verb} {}", Shown(&step.path)),
    }
}

fn undo(report: &Report) -> Vec<String> {
    if report.undo.is_empty() {
        return vec!["A copy needs no undoing.".into()];
    }
    let mut lines = vec!["To undo it, before the node starts:".into()];
    lines.extend(report.undo.iter().map(|line| format!("    {line}")));
    lines
}
