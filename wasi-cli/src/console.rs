//! Writes rendered lines to the process's streams, or collects them for a library caller.

use std::io::{self, IsTerminal, Write};

use krabka_format_formatter::filesystem::{ErrorKind, Operation};

use crate::fault;
use crate::render::{self, Line, Screen, Stream};

/// The variable that the sandbox host sets if the guest can trust `isatty`.
const HOST_KNOWS_TERMINALS: &str = "KRABKA_FORMAT_HOST_KNOWS_TERMINALS";

/// The variable by which the sandbox's host passes the width of its terminal, which WASI lacks.
#[doc(hidden)]
pub const HOST_COLUMNS: &str = "KRABKA_FORMAT_HOST_COLUMNS";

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
    #[doc(hidden)]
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

    /// Returns the state of standard output.
    fn stdout(&self) -> Stdout;

    /// Shows the progress of a long run in place of the previous text. An empty text
    /// removes the previous text. Returns whether a terminal shows the progress.
    fn show_progress(&mut self, text: &str) -> bool;
}

/// Returns `None` if the stream is not a terminal.
fn detect_screen(stream: &impl IsTerminal) -> Option<Screen> {
    if !is_known_terminal(stream) {
        return None;
    }
    let columns = terminal_columns().unwrap_or(80).into();
    Some(Screen {
        // Longer lines of prose are hard to read.
        width: usize::clamp(columns, 40, 100),
        has_colours: are_colours_wanted(),
        columns,
    })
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

/// The two output streams of this process.
#[derive(Debug, Default)]
pub struct ProcessStreams {
    stdout: Stdout,
    terminals: Option<Terminals>,
}

/// The terminals for which lines are laid out.
#[derive(Debug)]
struct Terminals {
    stdout: Option<Screen>,
    stderr: Option<Screen>,
    /// A function pointer, so that `krabka-format-init` does not link the code that wraps text.
    print: fn(&mut ProcessStreams, &Line),
}

impl Console for ProcessStreams {
    /// Writes the line in one piece, so that other processes' lines don't mix in.
    /// `println!` would panic if the stream is closed.
    fn print(&mut self, line: &Line) {
        match &self.terminals {
            Some(terminals) => (terminals.print)(self, line),
            None => self.print_plain(line),
        }
    }

    fn print_dumped(&mut self, text: &str) {
        #[cfg(all(target_os = "wasi", target_env = "p2"))]
        let stdout = crate::component_stdout::ComponentStdout;
        #[cfg(not(all(target_os = "wasi", target_env = "p2")))]
        let stdout = io::stdout().lock();
        if let Err(error) = write(stdout, text) {
            self.record_stdout_error(&error);
        }
    }

    fn stdout(&self) -> Stdout {
        self.stdout.clone()
    }

    fn takes_parts(&self) -> bool {
        true
    }

    fn is_terminal(&self) -> bool {
        is_known_terminal(&io::stderr())
    }

    fn screen(&self) -> Option<Screen> {
        match &self.terminals {
            Some(terminals) => terminals.stderr.and(terminals.stdout),
            None if cfg!(target_os = "wasi") => None,
            None => detect_screen(&io::stderr()).and(detect_screen(&io::stdout())),
        }
    }

    /// Writes the text at the beginning of the current line, and clears the rest of the line. Does
    /// nothing if standard error is not a terminal, or in the sandbox, where a guest may
    /// not control a terminal.
    fn show_progress(&mut self, text: &str) -> bool {
        let mut stderr = io::stderr().lock();
        let is_terminal = !cfg!(target_os = "wasi") && stderr.is_terminal();
        if is_terminal {
            let shown = stderr.write_all(format!("\r{text}\x1b[K").as_bytes());
            shown.and_then(|()| stderr.flush()).ok();
        }
        is_terminal
    }
}

impl ProcessStreams {
    /// Creates streams that wrap and colour their lines when they are terminals.
    #[doc(hidden)]
    pub fn with_terminal_layout() -> Self {
        Self {
            stdout: Stdout::Open,
            terminals: Some(Terminals {
                stdout: detect_screen(&io::stdout()),
                stderr: detect_screen(&io::stderr()),
                print: Self::print_wrapped,
            }),
        }
    }

    fn print_plain(&mut self, line: &Line) {
        match line.stream() {
            Stream::Stderr => {
                write_stderr(line).ok();
            }
            Stream::Stdout => self.print_dumped(&line.with_newline()),
        }
    }

    fn print_wrapped(&mut self, line: &Line) {
        let terminals = self.terminals.as_ref().filter(|_| !line.is_verbatim);
        let screen = terminals.and_then(|terminals| match line.stream() {
            Stream::Stdout => terminals.stdout,
            Stream::Stderr => terminals.stderr,
        });
        let Some(screen) = screen else {
            return self.print_plain(line);
        };
        let text = render::on_terminal(line, screen);
        match line.stream() {
            Stream::Stderr => {
                write(io::stderr().lock(), &text).ok();
            }
            Stream::Stdout => self.print_dumped(&text),
        }
    }

    /// Keeps the first failure. A broken pipe only means that the reader has left.
    fn record_stdout_error(&mut self, error: &io::Error) {
        if error.kind() != io::ErrorKind::BrokenPipe {
            if !matches!(self.stdout, Stdout::Failed(_)) {
                self.stdout = Stdout::Failed(fault(Operation::Write, error).kind);
            }
        } else if self.stdout == Stdout::Open {
            self.stdout = Stdout::Closed;
        }
    }
}

fn write(mut stream: impl Write, text: &str) -> io::Result<()> {
    stream.write_all(text.as_bytes())?;
    stream.flush()
}

/// Returns whether the stream is known to be a terminal.
///
/// Bun, Deno and other WASI runtimes report a pipe as a terminal, but scripts need the plain
/// layout. So a guest trusts only the sandbox host.
pub(crate) fn is_known_terminal(stream: &impl IsTerminal) -> bool {
    if cfg!(target_os = "wasi") && std::env::var_os(HOST_KNOWS_TERMINALS).is_none() {
        return false;
    }
    stream.is_terminal()
}

/// Returns the width of the terminal that shows standard output or standard error.
#[doc(hidden)]
pub fn terminal_columns() -> Option<u16> {
    if cfg!(target_os = "wasi") {
        return std::env::var(HOST_COLUMNS).ok()?.parse().ok();
    }
    if !io::stdout().is_terminal() && !io::stderr().is_terminal() {
        return None;
    }
    terminal_size::terminal_size().map(|(width, _)| width.0)
}

/// Fits the help texts of a command to the terminal, if one shows standard output.
pub(crate) fn fitted_to_terminal(command: clap::Command) -> clap::Command {
    match detect_screen(&io::stdout()) {
        Some(screen) => render::with_narrow_help(command, screen.width),
        None => command,
    }
}

/// Honours `NO_COLOR`. A guest never uses colours, because it may not send escape sequences.
fn are_colours_wanted() -> bool {
    let is_disabled = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    !cfg!(target_os = "wasi") && !is_disabled
}

/// Writes a line to standard error, with colours on a terminal.
fn write_stderr(line: &Line) -> io::Result<()> {
    let mut stderr = io::stderr().lock();
    if stderr.is_terminal() && are_colours_wanted() {
        stderr.write_all(line.coloured().as_bytes())?;
        stderr.flush()
    } else {
        write(stderr, &line.with_newline())
    }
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
