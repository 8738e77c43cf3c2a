//! The lines of `restore`. In a pipe they fit 80 columns, unless a name or a command is longer.

use krabka_format_disks::restore::Answer;
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::shown::Shown;

use super::Line;
use super::wrap::{fill, wrapped};
use crate::console::Screen;

const WIDTH: usize = 80;

/// It leaves room for the label of a note or an error.
const LABELLED_WIDTH: usize = 73;

pub(crate) fn kit_answer(answer: &Answer, screen: Option<Screen>) -> Vec<Line> {
    let paragraph = |text: &String| {
        Line::stdout(match screen {
            Some(screen) => wrapped(text, screen.width),
            None => piped(text, WIDTH),
        })
    };
    let mut lines: Vec<Line> = answer.summary.iter().map(paragraph).collect();
    for note in answer.shown_notes() {
        let text = labelled(&note.message, screen).replace('\n', "\n      ");
        let mut line = Line::stdout(format!("note: {text}"));
        line.code = Some(note.code);
        lines.push(line);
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

pub(crate) fn kit_refusal(failure: &Failure, screen: Option<Screen>) -> String {
    labelled(&failure.message, screen)
}

/// On a terminal, the console lays out a note or an error as a finding.
fn labelled(message: &str, screen: Option<Screen>) -> String {
    match screen {
        Some(_) => Shown(message).to_string(),
        None => piped(message, LABELLED_WIDTH),
    }
}

fn piped(text: &str, width: usize) -> String {
    let text = Shown(text).to_string();
    fill(&text.split(' ').collect::<Vec<_>>(), width, 0, "")
}
