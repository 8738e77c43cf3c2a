//! Writes lines to the standard streams of this process, without any layout for a terminal.

use std::io::{self, Write};

use krabka_format_formatter::filesystem::Operation;
use krabka_format_os::fault;

use crate::console::{Console, Stdout};
use crate::render::{Line, Stream};

/// The two output streams of this process, treated as pipes.
#[derive(Debug, Default)]
pub struct PlainStreams {
    stdout: Stdout,
}

impl PlainStreams {
    /// Writes the text in one piece, so that other processes' lines don't mix in. `println!` would
    /// panic if the stream is closed.
    pub fn write(&mut self, stream: Stream, text: &str) {
        match stream {
            Stream::Stderr => {
                write_and_flush(io::stderr().lock(), text).ok();
            }
            Stream::Stdout => {
                #[cfg(all(target_os = "wasi", target_env = "p2"))]
                let stdout = crate::component_stdout::ComponentStdout;
                #[cfg(not(all(target_os = "wasi", target_env = "p2")))]
                let stdout = io::stdout().lock();
                if let Err(error) = write_and_flush(stdout, text) {
                    self.record_stdout_error(&error);
                }
            }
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

impl Console for PlainStreams {
    fn print(&mut self, line: &Line) {
        self.write(line.stream(), &line.with_newline());
    }

    fn stdout(&self) -> Stdout {
        self.stdout.clone()
    }

    fn show_progress(&mut self, _text: &str) -> bool {
        false
    }
}

fn write_and_flush(mut stream: impl Write, text: &str) -> io::Result<()> {
    stream.write_all(text.as_bytes())?;
    stream.flush()
}
