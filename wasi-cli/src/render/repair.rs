//! Renders the result of `repair`.

use krabka_format_disks::repair::{Outcome, RepairStep, RepairStepKind, Report};
use krabka_format_formatter::Code;
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::Line;

/// A repair with more steps is summarized.
const MAX_LISTED_STEPS: usize = 40;
/// The steps that a summary shows as examples.
const EXAMPLE_STEPS: usize = 5;

/// Returns what a run has done or would do, and how to undo it.
pub(crate) fn repair_result(report: &Report) -> Vec<Line> {
    let mut lines = Vec::new();
    match report.result {
        Outcome::Planned => {
            lines.extend(steps(report, planned));
            lines.push(Line::stdout("Dry run: nothing was changed."));
        }
        Outcome::Repaired => {
            lines.extend(steps(report, done));
            lines.extend(undo(report));
            lines.push(Line::stdout(
                "Run doctor again: one error can hide another.",
            ));
        }
        Outcome::DoneBefore => {
            lines.push(Line::stdout(
                "An earlier run completed this repair. Nothing was changed.",
            ));
            lines.extend(steps(report, done));
            lines.extend(undo(report));
        }
        _ => {}
    }
    lines
}

/// Returns the text of the error that has ended a run.
pub(crate) fn repair_error(report: &Report, failure: &Failure) -> String {
    let message = &failure.message;
    // If the node has started meanwhile, it needs a new diagnosis instead of a retry.
    if report.result == Outcome::Failed && failure.code != Code::Locked {
        format!("{message}\nThe repair is not finished. Run the same command again to finish it.")
    } else {
        message.clone()
    }
}

fn steps(report: &Report, describe: fn(&RepairStep) -> String) -> Vec<Line> {
    let all = &report.steps;
    if all.len() <= MAX_LISTED_STEPS {
        return all.iter().map(describe).map(Line::stdout).collect();
    }
    let count = |kind| all.iter().filter(|step| step.action == kind).count();
    let summary = format!(
        "The repair has {} steps: {}, {} and {}. --json lists them all. The first {EXAMPLE_STEPS}:",
        all.len(),
        counted(count(RepairStepKind::Move), "move", "moves"),
        counted(count(RepairStepKind::Copy), "copy", "copies"),
        counted(count(RepairStepKind::Write), "new file", "new files"),
    );
    let examples = all.iter().take(EXAMPLE_STEPS).map(describe);
    [summary]
        .into_iter()
        .chain(examples)
        .map(Line::stdout)
        .collect()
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

fn undo(report: &Report) -> Vec<Line> {
    if report.undo.is_empty() {
        return vec![Line::stdout(
            "There is nothing to undo: the repair only made copies.",
        )];
    }
    if report.steps.len() > MAX_LISTED_STEPS {
        let Some(command) = report.undo_file_command() else {
            return vec![Line::stdout(
                "--json also lists the commands that undo the repair.",
            )];
        };
        return vec![
            Line::stdout(
                "To undo the repair before the node starts, run this in the current directory:",
            ),
            Line::command(&command),
        ];
    }
    let mut lines = vec![Line::stdout("To undo the repair before the node starts:")];
    lines.extend(report.undo.iter().map(|line| Line::command(line)));
    lines
}
