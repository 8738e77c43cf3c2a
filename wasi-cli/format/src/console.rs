//! The destination of rendered lines, and the flags that apply to each line.

use krabka_format_formatter::filesystem::ErrorKind;

use crate::render::{self, Line, Screen, Stream};

/// The destination of the lines that a command prints.
pub trait Console {
    /// Prints a line at once. Ignores errors of standard error, because there is nowhere to
    /// report them.
    fn print(&mut self, line: &Line);

    /// Prints several lines, in their order.
    fn print_all(&mut self, lines: &[Line]) {
        for line in lines {
            self.print(line);
        }
    }

    /// Prints text of a dump to standard output, as it is.
    fn print_dumped(&mut self, text: &str) {
        self.print(&render::dumped(text.into()));
    }

    /// Returns whether [`print`](Self::print) may get a very long line in several parts.
    fn takes_parts(&self) -> bool {
        false
    }

    /// Returns whether standard error is a terminal.
    fn is_terminal(&self) -> bool {
        false
    }

    /// Returns the terminal's properties, if both streams are terminals. Findings are then laid out
    /// for that terminal.
    fn screen(&self) -> Option<Screen> {
        None
    }

    /// Returns whether [`print`](Self::print) adds the code to a line. A renderer that wraps a line
    /// has to add the code first.
    fn shows_codes(&self) -> bool {
        false
    }

    /// Returns the state of standard output.
    fn stdout(&self) -> Stdout;

    /// Shows the progress of a long run in place of the previous text. An empty text
    /// removes the previous text. Returns whether a terminal shows the progress.
    fn show_progress(&mut self, text: &str) -> bool;
}

/// The state of standard output.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Stdout {
    /// Standard output accepts lines.
    #[default]
    Open,
    /// The reader has closed standard output, which is not an error.
    Closed,
    /// A line could not be written, for this reason.
    Failed(ErrorKind),
}

/// Keeps the lines, for a caller that prints them itself.
impl Console for Vec<Line> {
    fn print(&mut self, line: &Line) {
        self.push(line.copy_for_caller());
    }

    fn stdout(&self) -> Stdout {
        Stdout::Open
    }

    fn show_progress(&mut self, _text: &str) -> bool {
        false
    }
}

/// A console that applies `--codes` and `--quiet` to each line, and passes the line on.
#[derive(derive_more::Debug)]
#[debug("Styled {{ .. }}")]
pub struct Styled<'a> {
    console: &'a mut dyn Console,
    codes: bool,
    quiet: bool,
}

impl<'a> Styled<'a> {
    /// Creates a console. If `codes` is set, it shows the codes of lines that have a code.
    pub fn new(console: &'a mut dyn Console, codes: bool) -> Self {
        Self {
            console,
            codes,
            quiet: false,
        }
    }

    /// Creates a console that drops the lines of standard output, if `quiet` is set.
    pub fn quiet(console: &'a mut dyn Console, quiet: bool) -> Self {
        Self {
            console,
            codes: false,
            quiet,
        }
    }
}

impl Console for Styled<'_> {
    fn print(&mut self, line: &Line) {
        if self.quiet && line.stream() == Stream::Stdout {
            return;
        }
        if self.codes {
            self.console.print(&line.clone().with_code_shown());
        } else {
            self.console.print(line);
        }
    }

    fn print_dumped(&mut self, text: &str) {
        if !self.quiet {
            self.console.print_dumped(text);
        }
    }

    fn stdout(&self) -> Stdout {
        self.console.stdout()
    }

    fn shows_codes(&self) -> bool {
        self.codes || self.console.shows_codes()
    }

    fn takes_parts(&self) -> bool {
        self.console.takes_parts()
    }

    fn is_terminal(&self) -> bool {
        self.console.is_terminal()
    }

    fn screen(&self) -> Option<Screen> {
        self.console.screen()
    }

    fn show_progress(&mut self, text: &str) -> bool {
        self.console.show_progress(text)
    }
}
