//! Wraps and colours a [`Line`] for a terminal.

use krabka_format_command::render::Screen;
use krabka_format_formatter::Code;

use super::diagnostic::{Annotated, Colour, SourceFiles};
use super::wrap::wrap_long_lines;
use super::{Label, Line, Stream};

/// Returns the text that a terminal shows, with its last newline.
pub(crate) fn on_terminal(line: &Line, screen: Screen) -> String {
    let text = line.with_newline();
    if let Some((first, rest)) = text.split_once('\n')
        && let Some(finding) = finding(line, first)
    {
        let finding = finding.render(&SourceFiles::default(), screen);
        return format!("{finding}\n{}", wrap_long_lines(rest, screen.width));
    }
    if screen.has_colours && line.stream == Stream::Stderr {
        return wrap_long_lines(&coloured(line), screen.width);
    }
    wrap_long_lines(&text, screen.width)
}

/// Returns the coloured text with its newline. An error's first line is bold and red. In a note
/// or a warning, only the label is coloured.
pub(crate) fn coloured(line: &Line) -> String {
    let text = line.with_newline();
    // A guest's lines arrive as plain text, without `line.label`.
    for (label, colour) in [(Label::Note.text(), 36), (Label::Warning.text(), 33)] {
        if let Some(rest) = text.strip_prefix(label) {
            return format!("\x1b[{colour}m{label}\x1b[0m{rest}");
        }
    }
    match text.split_once('\n') {
        Some((first, rest)) if line.is_error => format!("\x1b[1;31m{first}\x1b[0m\n{rest}"),
        _ => text.into_owned(),
    }
}

/// Converts a note, a warning or an error to a finding. A usage error keeps the layout of its
/// parser.
fn finding<'a>(line: &Line, text: &'a str) -> Option<Annotated<'a>> {
    let code = line.code.filter(|code| *code != Code::Usage)?;
    let title = text.split_once(' ').map_or(text, |(_label, title)| title);
    Some(match line.label {
        Some(Label::Note) => Annotated::new(Colour::Note, "note", code, title),
        Some(Label::Warning) => Annotated::new(Colour::Warning, "warning", code, title),
        None if line.is_error => Annotated::new(Colour::Error, "error", code, text),
        None => return None,
    })
}
