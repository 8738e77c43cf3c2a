//! Renders the result of `restore`. In a pipe, lines fit 80 columns unless a name or a command is
//! longer.

use krabka_format_command::render::Screen;
use krabka_format_disks::restore::Answer;
use krabka_format_formatter::Code;
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::internal::shown::Shown;
use textwrap::WordSeparator;

use super::wrap::{fill_at, wrap_escaped};
use super::{Line, ending};

const WIDTH: usize = 80;

/// The width that remains beside the label of a note or an error.
const LABELLED_WIDTH: usize = 73;

/// The properties of the console that decide how lines are wrapped.
#[derive(Clone, Copy)]
pub(crate) struct RestoreLayout {
    pub(crate) screen: Option<Screen>,
    pub(crate) shows_codes: bool,
}

pub(crate) fn restore_result(answer: &Answer, layout: RestoreLayout) -> Vec<Line> {
    let paragraph = |text: &String| {
        Line::stdout(match layout.screen {
            Some(screen) => wrap_escaped(text, screen.width),
            None => wrap_for_pipe(&Shown(text).to_string(), WIDTH, 0),
        })
    };
    let mut lines: Vec<Line> = answer.summary.iter().map(paragraph).collect();
    for note in answer.shown_notes() {
        // What root says about owners goes to standard error, as in a format.
        if note.warning || note.code == Code::NewOwner {
            lines.push(super::note(note));
            continue;
        }
        let line = Line::stdout_note(note.code, &Shown(&note.message).to_string());
        lines.push(wrapped_message(line, "note: ".len(), layout));
    }
    for next in &answer.next {
        if !lines.is_empty() {
            lines.push(Line::stdout(""));
        }
        lines.push(paragraph(&next.text));
        lines.extend(next.command.as_deref().map(Line::command));
    }
    lines
}

pub(crate) fn restore_error(failure: &Failure, layout: RestoreLayout) -> Vec<Line> {
    let mut lines = ending(failure.code, &Shown(&failure.message)).into_iter();
    let error = lines.next().map(|line| wrapped_message(line, 0, layout));
    error.into_iter().chain(lines).collect()
}

/// Wraps a note or an error for a pipe. On a terminal, the console wraps it later.
fn wrapped_message(mut line: Line, label_width: usize, layout: RestoreLayout) -> Line {
    if layout.screen.is_some() {
        return line;
    }
    // The console would put the code at the first line break, which is inside a sentence.
    if layout.shows_codes {
        line = line.with_code_shown();
    }
    line.text = wrap_for_pipe(&line.text, label_width + LABELLED_WIDTH, label_width);
    line
}

/// Breaks an escaped text at its spaces.
fn wrap_for_pipe(text: &str, width: usize, indent: usize) -> String {
    fill_at(WordSeparator::AsciiSpace, text, width, indent)
}
