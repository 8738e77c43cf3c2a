//! Renders the result of `restore`. In a pipe, lines fit 80 columns unless a name or a command is
//! longer.

use krabka_format_command::render::Screen;
use krabka_format_disks::restore::Answer;
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::shown::Shown;

use super::Line;
use super::wrap::{fill, wrap_escaped};

const WIDTH: usize = 80;

/// The width that remains beside the label of a note or an error.
const LABELLED_WIDTH: usize = 73;

pub(crate) fn restore_result(answer: &Answer, screen: Option<Screen>) -> Vec<Line> {
    let paragraph = |text: &String| {
        Line::stdout(match screen {
            Some(screen) => wrap_escaped(text, screen.width),
            None => wrap_for_pipe(text, WIDTH),
        })
    };
    let mut lines: Vec<Line> = answer.summary.iter().map(paragraph).collect();
    for note in answer.shown_notes() {
        let text = message_text(&note.message, screen).replace('\n', "\n      ");
        lines.push(Line::stdout_note(note.code, &text));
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

pub(crate) fn restore_error(failure: &Failure, screen: Option<Screen>) -> String {
    message_text(&failure.message, screen)
}

/// Escapes a message, and wraps it for a pipe. On a terminal, the console wraps it later.
fn message_text(message: &str, screen: Option<Screen>) -> String {
    match screen {
        Some(_) => Shown(message).to_string(),
        None => wrap_for_pipe(message, LABELLED_WIDTH),
    }
}

fn wrap_for_pipe(text: &str, width: usize) -> String {
    let text = Shown(text).to_string();
    fill(&text.split(' ').collect::<Vec<_>>(), width, 0, "")
}
