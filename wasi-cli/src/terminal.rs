//! Detects terminals, and adapts the output of this process to them.

use std::io::{self, IsTerminal, Write as _};

use krabka_format_command::console::{Console, Stdout};
use krabka_format_command::streams::PlainStreams;

use crate::render::{self, Line, Screen, Stream};

/// The variable that the sandbox host sets if the guest can trust `isatty`.
const HOST_KNOWS_TERMINALS: &str = "KRABKA_FORMAT_HOST_KNOWS_TERMINALS";

/// The variable by which the sandbox's host passes the width of its terminal, which WASI lacks.
pub const HOST_COLUMNS: &str = "KRABKA_FORMAT_HOST_COLUMNS";

/// The two output streams of this process.
#[derive(Debug, Default)]
pub struct ProcessStreams {
    streams: PlainStreams,
    terminals: Option<Terminals>,
}

/// The terminals for which lines are laid out.
#[derive(Debug)]
struct Terminals {
    stdout: Option<Screen>,
    stderr: Option<Screen>,
}

impl ProcessStreams {
    /// Creates streams that wrap and colour their lines when they are terminals.
    pub fn with_terminal_layout() -> Self {
        Self {
            streams: PlainStreams::default(),
            terminals: Some(Terminals {
                stdout: detect_screen(&io::stdout()),
                stderr: detect_screen(&io::stderr()),
            }),
        }
    }

    /// Returns the terminal for which a line is wrapped, if any.
    fn screen_for(&self, line: &Line) -> Option<Screen> {
        let terminals = self.terminals.as_ref().filter(|_| !line.is_verbatim)?;
        match line.stream() {
            Stream::Stdout => terminals.stdout,
            Stream::Stderr => terminals.stderr,
        }
    }
}

impl Console for ProcessStreams {
    fn print(&mut self, line: &Line) {
        let stream = line.stream();
        if let Some(screen) = self.screen_for(line) {
            self.streams
                .write(stream, &render::on_terminal(line, screen));
        } else if stream == Stream::Stderr && io::stderr().is_terminal() && are_colours_wanted() {
            self.streams.write(stream, &render::coloured(line));
        } else {
            self.streams.print(line);
        }
    }

    fn print_dumped(&mut self, text: &str) {
        self.streams.write(Stream::Stdout, text);
    }

    fn stdout(&self) -> Stdout {
        self.streams.stdout()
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

/// Returns `None` if the stream is not a terminal.
pub(crate) fn detect_screen(stream: &impl IsTerminal) -> Option<Screen> {
    if !is_known_terminal(stream) {
        return None;
    }
    let columns = terminal_columns().unwrap_or(80).into();
    // Longer lines of prose are hard to read.
    let mut screen = Screen::plain(usize::clamp(columns, 40, 100));
    screen.has_colours = are_colours_wanted();
    screen.columns = columns;
    Some(screen)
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
pub fn terminal_columns() -> Option<u16> {
    if cfg!(target_os = "wasi") {
        return std::env::var(HOST_COLUMNS).ok()?.parse().ok();
    }
    if !io::stdout().is_terminal() && !io::stderr().is_terminal() {
        return None;
    }
    terminal_size::terminal_size().map(|(width, _)| width.0)
}

/// Honours `NO_COLOR`. A guest never uses colours, because it may not send escape sequences.
fn are_colours_wanted() -> bool {
    let is_disabled = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    !cfg!(target_os = "wasi") && !is_disabled
}
