//! The renderers of a format and of errors, which convert values to lines.
//!
//! Only renderers create a [`Line`]. The texts of errors and notes come from their own types.

mod dry_run;
mod format;
mod line;
mod screen;

pub use format::{stored as format_stored, summary as format_summary};
pub use line::{Label, Line, Stream};
pub use screen::Screen;

use std::fmt::Display;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::format::{Event, Failure, Report};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::RefusedRun;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::{Code, ExitCode, Note};

use crate::usage::Usage;
use crate::usage::overview::OVERVIEW;

/// Returns the line for the help, the version or a usage error.
pub fn usage(usage: &Usage) -> Line {
    if usage.exit_code == ExitCode::Success {
        Line::stdout(&*usage.text)
    } else if usage.text == OVERVIEW {
        Line::stderr(OVERVIEW)
    } else {
        Line::with_code(Code::Usage, format_args!("error: {}", usage.text))
    }
}

/// Returns the line for a note.
pub fn note(note: &Note) -> Line {
    let Note { code, message, .. } = note;
    // The message may come from a guest.
    let message = Shown(message);
    match code {
        Code::LogDirectoryUnreadable => Line::with_code(*code, message),
        _ => Line::labelled(Label::new(note.warning), *code, message),
    }
}

/// Returns the line for a note or a warning that is in no report.
pub fn line_of(diagnostic: &Diagnostic) -> Line {
    note(&diagnostic.into())
}

/// Returns the line for an event of a run, if the event has one.
pub fn event(event: &Event<'_>) -> Option<Line> {
    Some(match event {
        Event::Note(one) => note(one),
        Event::Unreadable(cause) => Line::with_code(Code::LogDirectoryUnreadable, cause),
        Event::Ignored(path) => format::ignored(path),
        Event::Skipped(path) => format::skipped(path),
        Event::Progress(progress) => Line::stdout(progress.to_string()),
        Event::DerivingKeys(_) => return None,
    })
}

/// Returns the progress of a run for a terminal, if the next step may need more than a second.
/// Otherwise, returns an empty text.
pub fn progress(event: &Event<'_>) -> String {
    match event {
        Event::DerivingKeys(count) if *count >= 1000 => {
            format!("deriving the keys of {count} SCRAM credentials")
        }
        _ => String::new(),
    }
}

/// Returns the last lines of a successful run.
pub fn end(report: &Report) -> Vec<Line> {
    if report.dry_run {
        dry_run::lines(report)
    } else {
        format::end(report)
    }
}

/// Returns the state that a failed dry run found. Returns no lines for a real run.
pub fn findings(report: &Report) -> Vec<Line> {
    if report.dry_run {
        dry_run::lines(report)
    } else {
        Vec::new()
    }
}

/// Returns the lines for an error. If the exit code does not say whether a retry can help,
/// the last line does.
pub fn ending(code: Code, error: &dyn Display) -> Vec<Line> {
    let retry = code.retry().filter(|_| code.exit_code() == ExitCode::Write);
    let lines = std::iter::once(Line::with_code(code, error));
    lines.chain(retry.map(Line::stderr)).collect()
}

/// Reconstructs all lines of a format from its report, in the original order within each stream.
///
/// A failed run's report does not say which directories were started. So the lines name all planned
/// directories if the run changed anything, and otherwise none.
pub fn whole(report: &Report) -> Vec<Line> {
    let mut lines: Vec<Line> = report.notes.iter().map(note).collect();
    if report.dry_run {
        lines.extend(dry_run::lines(report));
    } else {
        lines.extend(format::begin(report));
        if report.error.is_none() {
            lines.extend(format::end(report));
        }
    }
    if let Some(failure) = &report.error {
        // A refusal has a line for each cure, and no advice to retry.
        let mut message = failure.message.split('\n').map(Shown);
        lines.extend(ending(failure.code, &message.next().unwrap_or(Shown(""))));
        lines.extend(message.map(|cure| Line::stderr(cure.to_string())));
    }
    lines
}

/// Returns the report as JSON.
pub fn json(report: &Report) -> Line {
    Line::verbatim(report.to_json())
}

/// Returns a refusal as JSON.
pub fn refused_json(code: Code, message: String) -> Line {
    let failure = Failure::new(code, message, None);
    Line::verbatim(RefusedRun::new(failure).to_json())
}

/// Returns the line that says why lines of standard output could not be printed.
pub(crate) fn stdout_error(kind: &ErrorKind) -> Line {
    let fault = Fault::new(Operation::Write, kind.clone());
    Line::with_code(
        fault.code(),
        format_args!("cannot write to standard output: {kind}"),
    )
}

/// Returns the error for lines that could not be printed, in a run that succeeded
/// otherwise.
pub(crate) fn stdout_error_with_advice(kind: &ErrorKind, has_formatted: bool) -> Vec<Line> {
    let fault = Fault::new(Operation::Write, kind.clone());
    let retry = if has_formatted {
        Some(Line::stderr(
            "A retry is not needed: the log directories are formatted.",
        ))
    } else {
        fault.code().retry().map(Line::stderr)
    };
    std::iter::once(stdout_error(kind)).chain(retry).collect()
}

/// Wraps complete lines of a dump, which the core has rendered.
pub fn dumped(lines: String) -> Line {
    let mut line = Line::verbatim(lines);
    line.has_newline = true;
    line
}

/// Returns the lines of a guest's output. The guest has rendered them with this module.
pub fn printed(stream: Stream, text: &str) -> Vec<Line> {
    let line = |text| {
        let mut line = Line::verbatim(text);
        line.stream = stream;
        line
    };
    text.lines().map(line).collect()
}
