//! Finishes a command: prints its error, reports a failed standard output, and returns the exit
//! code.

use std::fmt::Display;

use krabka_format_formatter::filesystem::{Fault, Operation};
use krabka_format_formatter::format::Report;
use krabka_format_formatter::internal::format::FormatError;
use krabka_format_formatter::{Code, ExitCode};

use crate::console::{Console, Stdout};
use crate::render::{self, Line};
use crate::usage::Usage;

/// The result of a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ended {
    /// The exit code of the program.
    pub exit_code: ExitCode,
    /// The report of a run that formats, if the run got as far as reading the log directories.
    pub report: Option<Report>,
}

impl Ended {
    /// Creates the result of a run.
    pub const fn new(exit_code: ExitCode, report: Option<Report>) -> Self {
        Self { exit_code, report }
    }
}

impl From<ExitCode> for Ended {
    fn from(exit_code: ExitCode) -> Self {
        Self::new(exit_code, None)
    }
}

/// Prints the help, the version or a usage error, and returns the exit code.
pub fn print_usage(usage: &Usage, console: &mut dyn Console) -> ExitCode {
    if usage.json && usage.exit_code != ExitCode::Success {
        console.print(&render::refused_json(Code::Usage, usage.text.clone()));
    }
    console.print(&render::usage(usage));
    finish(usage.exit_code, console)
}

/// Prints the error that ends a run, and returns its exit code.
pub fn finish_with_format_error(error: &FormatError, console: &mut dyn Console) -> ExitCode {
    finish_with_error(error.code(), error, console)
}

/// Prints the error that ends a run, and returns its exit code.
pub fn finish_with_error(code: Code, error: &dyn Display, console: &mut dyn Console) -> ExitCode {
    finish_with_lines(code, &render::ending(code, error), console)
}

/// Prints the lines of the error that ends a run, and returns its exit code. A failure of standard
/// output is reported first, so that the error stays last.
pub fn finish_with_lines(code: Code, lines: &[Line], console: &mut dyn Console) -> ExitCode {
    if let Stdout::Failed(kind) = console.stdout() {
        console.print(&render::stdout_error(&kind));
    }
    console.print_all(lines);
    code.exit_code()
}

/// Returns the final exit code. If standard output has failed, reports that and turns success into
/// failure.
pub fn finish(code: ExitCode, console: &mut dyn Console) -> ExitCode {
    match console.stdout() {
        Stdout::Failed(kind) if code == ExitCode::Success => {
            console.print_all(&render::stdout_error_with_advice(&kind, false));
            Fault::new(Operation::Write, kind).code().exit_code()
        }
        Stdout::Failed(kind) => {
            console.print(&render::stdout_error(&kind));
            code
        }
        Stdout::Open | Stdout::Closed => code,
    }
}
