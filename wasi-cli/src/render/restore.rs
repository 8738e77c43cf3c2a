//! The lines of `restore`. They fit 80 columns, unless a name or a command is longer.

use krabka_format_disks::restore::Answer;
use krabka_format_formatter::format::Failure;

use super::Line;
use super::screen::wrapped;

const WIDTH: usize = 80;

/// It leaves room for the label of a note or an error.
const LABELLED_WIDTH: usize = 73;

pub(crate) fn kit_answer(answer: &Answer) -> Vec<Line> {
    let paragraph = |text: &String| Line::stdout(wrapped(text, WIDTH));
    let mut lines: Vec<Line> = answer.summary.iter().map(paragraph).collect();
    for note in answer.shown_notes() {
        let text = wrapped(&note.message, LABELLED_WIDTH).replace('\n', "\n      ");
        let mut line = Line::stdout(format!("note: {text}"));
        line.code = Some(note.code);
        lines.push(line);
    }
    for next in &answer.next {
        if !lines.is_empty() {
            lines.push(Line::stdout(""));
        }
        lines.push(paragraph(&next.text));
        lines.extend(
            next.command
                .iter()
                .map(|it| Line::stdout(format!("    {it}"))),
        );
    }
    lines
}

pub(crate) fn kit_refusal(failure: &Failure) -> String {
    wrapped(&failure.message, LABELLED_WIDTH)
}
