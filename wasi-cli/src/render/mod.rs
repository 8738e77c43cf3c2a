//! The renderers, which convert values to lines.
//!
//! Only this module creates a [`Line`], so that all output is in one place. The texts of
//! errors, notes and verdicts come from their own types.

mod annotations;
mod check;
mod diagnostic;
mod doctor;
mod dry_run;
mod explain;
mod features;
mod format;
mod info;
mod narrow_help;
mod note_groups;
mod quorum;
mod repair;
mod restore;
mod screen;
mod server_log;
mod terminal;
mod wrap;

pub(crate) use annotations::annotations;
pub(crate) use check::{CheckLayout, check_result, check_result_on_screen, finding_at};
pub(crate) use diagnostic::SourceFiles;
pub(crate) use doctor::{examination, examination_on_screen};
pub(crate) use explain::{code_explanation, rule_explanation};
pub(crate) use features::dependency;
pub(crate) use format::summary as format_summary;
pub(crate) use info::{info, meta_properties};
pub(crate) use narrow_help::with_narrow_help;
pub(crate) use quorum::quorum_result;
pub(crate) use repair::{repair_error, repair_result};
pub(crate) use restore::{restore_error, restore_result};
pub use screen::Screen;
pub(crate) use server_log::server_log_diagnosis;
pub(crate) use terminal::on_terminal;

use std::borrow::Cow;
use std::fmt::Display;

use krabka_format_disks::dump::Diagnosis;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::format::{Event, Failure, Note, Refusal, Remark, Report};
use krabka_format_formatter::shown::{Shown, noun};
use krabka_format_formatter::{Code, ExitCode};

use crate::usage::Usage;
use crate::usage::overview::OVERVIEW;

/// A line that the program prints, or several lines of one stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// The stream that this line belongs to.
    pub stream: Stream,
    /// The text without the newline at its end.
    pub text: String,
    /// True if `text` already ends with a newline. Dump output does, so it is printed without a
    /// copy.
    has_newline: bool,
    /// The code of the cause, for a note or an error.
    code: Option<Code>,
    label: Option<Label>,
    is_error: bool,
    /// True for data and for commands to paste, which are never wrapped.
    pub(crate) is_verbatim: bool,
}

/// The first word of a note or a warning.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Label {
    Note,
    Warning,
}

impl Label {
    const fn new(is_warning: bool) -> Self {
        if is_warning {
            Self::Warning
        } else {
            Self::Note
        }
    }

    const fn text(self) -> &'static str {
        match self {
            Self::Note => "Note:",
            Self::Warning => "Warning:",
        }
    }
}

/// The two output streams of a program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stream {
    /// Standard output: what was done.
    Stdout,
    /// Standard error: errors and notes.
    Stderr,
}

impl Line {
    /// Creates a line.
    #[deprecated(since = "0.1.0", note = "only runs create lines")]
    pub fn new(stream: Stream, text: impl Into<String>) -> Self {
        Self::on_stream(stream, text)
    }

    fn on_stream(stream: Stream, text: impl Into<String>) -> Self {
        Self {
            stream,
            text: text.into(),
            has_newline: false,
            code: None,
            label: None,
            is_error: false,
            is_verbatim: false,
        }
    }

    /// Creates a note or an error for standard error.
    fn with_code(code: Code, text: impl Display) -> Self {
        Self {
            code: Some(code),
            is_error: !code.is_note(),
            ..Self::stderr(text)
        }
    }

    fn labelled(label: Label, code: Code, text: impl Display) -> Self {
        Self {
            label: Some(label),
            ..Self::with_code(code, format_args!("{} {text}", label.text()))
        }
    }

    fn note_or_error(code: Code, text: impl Display) -> Self {
        if code.is_note() {
            Self::labelled(Label::Note, code, text)
        } else {
            Self::with_code(code, text)
        }
    }

    /// Creates a note that is part of a command's result.
    fn stdout_note(code: Code, text: &str) -> Self {
        Self {
            code: Some(code),
            label: Some(Label::Note),
            ..Self::stdout(format!("note: {text}"))
        }
    }

    /// Adds the code at the end of the first line.
    pub(crate) fn with_code_shown(mut self) -> Self {
        if let Some(code) = self.code.take() {
            let end = self.text.find('\n').unwrap_or(self.text.len());
            self.text.insert_str(end, &format!(" [{code}]"));
        }
        self
    }

    fn stdout(text: impl Into<String>) -> Self {
        Self::on_stream(Stream::Stdout, text)
    }

    fn verbatim(text: impl Into<String>) -> Self {
        let mut line = Self::stdout(text);
        line.is_verbatim = true;
        line
    }

    /// Creates an indented command, which stays on one line so that it can be pasted.
    fn command(command: &str) -> Self {
        Self::verbatim(format!("    {command}"))
    }

    fn stderr(text: impl Display) -> Self {
        Self::on_stream(Stream::Stderr, text.to_string())
    }

    /// Returns the stream that this line belongs to.
    pub const fn stream(&self) -> Stream {
        self.stream
    }

    /// Returns the text without the newline at its end. The help and a usage message have
    /// several lines in one [`Line`].
    pub fn text(&self) -> &str {
        let stripped = self.text.strip_suffix('\n').filter(|_| self.has_newline);
        stripped.unwrap_or(&self.text)
    }

    pub(crate) fn with_newline(&self) -> Cow<'_, str> {
        if self.has_newline {
            Cow::Borrowed(&self.text)
        } else {
            Cow::Owned(format!("{}\n", self.text))
        }
    }

    /// Returns the coloured text with its newline. An error's first line is bold and red. In a note
    /// or a warning, only the label is coloured.
    pub(crate) fn coloured(&self) -> String {
        let text = self.with_newline();
        // A guest's lines arrive as plain text, without `self.label`.
        for (label, colour) in [(Label::Note.text(), 36), (Label::Warning.text(), 33)] {
            if let Some(rest) = text.strip_prefix(label) {
                return format!("\x1b[{colour}m{label}\x1b[0m{rest}");
            }
        }
        match text.split_once('\n') {
            Some((first, rest)) if self.is_error => format!("\x1b[1;31m{first}\x1b[0m\n{rest}"),
            _ => text.into_owned(),
        }
    }

    /// Returns a copy for a caller of the library.
    pub(crate) fn copy_for_caller(&self) -> Self {
        Self {
            code: self.code,
            label: self.label,
            is_error: self.is_error,
            ..Self::on_stream(self.stream, self.text())
        }
    }

    /// Returns the emptied text buffer for reuse.
    pub(crate) fn into_buffer(self) -> String {
        let mut text = self.text;
        text.clear();
        text
    }
}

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
    Line::labelled(Label::new(note.is_warning()), note.code(), note)
}

/// Returns the line that names the command which the user may have meant.
pub(crate) fn tip(text: &str) -> Line {
    Line::stderr(format_args!("tip: {text}"))
}

/// Returns the line for a note that is plain text.
pub(crate) fn remark(remark: &Remark) -> Line {
    let Remark { code, message, .. } = remark;
    // The message may come from a guest.
    let message = Shown(message);
    match code {
        Code::LogDirectoryUnreadable => Line::with_code(*code, message),
        _ => Line::labelled(Label::new(remark.warning), *code, message),
    }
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

/// Returns the list of the flags that a format lacks.
pub(crate) fn missing_flags(flags: &[&str]) -> Vec<Line> {
    let title = flags.first().map(|_| Line::stderr("This format needs:"));
    let items = flags.iter().map(|flag| Line::stderr(format!("  {flag}")));
    title.into_iter().chain(items).collect()
}

/// Reconstructs all lines of a format from its report, in the original order within each stream.
///
/// A failed run's report does not say which directories were started. So the lines name all planned
/// directories if the run changed anything, and otherwise none.
pub fn whole(report: &Report) -> Vec<Line> {
    let mut lines: Vec<Line> = report.notes.iter().map(remark).collect();
    if report.dry_run {
        lines.extend(dry_run::lines(report));
    } else {
        lines.extend(format::begin(report));
        if report.error.is_none() {
            lines.extend(format::end(report));
        }
    }
    if let Some(failure) = &report.error {
        lines.extend(ending(failure.code, &Shown(&failure.message)));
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
    Line::verbatim(Refusal::new(failure).to_json())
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

/// Returns a line of data, such as JSON, which is never wrapped.
pub(crate) fn data(text: impl Into<String>) -> Line {
    Line::verbatim(text)
}

/// Returns text for standard output that is wrapped on a terminal.
pub(crate) fn prose(text: impl Into<String>) -> Line {
    Line::stdout(text)
}

/// Wraps complete lines of a dump, which the core has rendered.
pub(crate) fn dumped(lines: String) -> Line {
    Line {
        has_newline: true,
        ..Line::verbatim(lines)
    }
}

/// Returns the line for a diagnosis of a dump.
pub fn diagnosis(diagnosis: &Diagnosis) -> Line {
    Line::note_or_error(diagnosis.code, &diagnosis.text)
}

/// Returns the lines of a guest's output. The guest has rendered them with this module.
pub fn printed(stream: Stream, text: &str) -> Vec<Line> {
    let line = |text| Line {
        stream,
        ..Line::verbatim(text)
    };
    text.lines().map(line).collect()
}
