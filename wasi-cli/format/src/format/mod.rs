//! `krabka-format [format]`: formats log directories.

mod arguments;
mod flags;
mod help;
mod parsed;
mod syntax;

use krabka_format_formatter::ExitCode;
use krabka_format_formatter::format::{Event, FailedRun, Report};
use krabka_format_formatter::internal::binder::{PlatformWithFiles, Prepared, bind, hints};
use krabka_format_formatter::internal::format::{
    ConfiguredRole, FormatError, note_on_later_krabka, run_checked,
};
use krabka_format_formatter::records::MetadataRecord;

use crate::console::{Console, Stdout, Styled};
use crate::exit::{Ended, finish, finish_with_format_error, print_usage};
use crate::render;
use crate::system::{Inputs, System};
use crate::usage::Usage;
use crate::usage::tips::Program;
use arguments::for_init;

pub use arguments::{
    GlobalFlags, PIPE_HELP_WIDTH, command, format_only_command, matches, may_name_another_command,
};
pub use parsed::ParsedFormat;

/// Parses a command line without knowing the flags of other commands. Returns `None` if it
/// names another command.
///
/// # Errors
/// The help, the version or a usage error.
pub fn parse(inputs: &Inputs) -> Result<Option<ParsedFormat>, Usage> {
    parse_as(Program::Init, inputs)
}

/// Like [`parse`], with the help and the tips of this program.
///
/// # Errors
/// The help, the version or a usage error.
#[inline]
pub fn parse_as(program: Program, inputs: &Inputs) -> Result<Option<ParsedFormat>, Usage> {
    let command = match program {
        Program::Full => format_only_command(),
        Program::Init => for_init(format_only_command()),
    };
    let matches = matches(command, program, inputs)?;
    let formats = matches.subcommand().is_none();
    formats
        .then(|| ParsedFormat::new(&matches, inputs))
        .transpose()
}

/// Binds the arguments to the node that they describe.
///
/// # Errors
/// The first invalid value that is not deferred.
pub fn prepare(
    parsed: &ParsedFormat,
    platform: &dyn PlatformWithFiles,
) -> Result<Prepared, FormatError> {
    bind(&parsed.arguments, &parsed.settings, platform)
}

/// Validates the arguments, formats the log directories, and prints the result.
pub fn run(
    parsed: &ParsedFormat,
    records: Vec<MetadataRecord>,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> Ended {
    let prepared = prepare(parsed, system).and_then(|mut prepared| {
        if !records.is_empty() {
            prepared.request = prepared.request.with_records(records)?;
        }
        Ok(prepared)
    });
    run_prepared(parsed, prepared, system, console)
}

/// Formats the log directories, or prints why the arguments are invalid.
pub(crate) fn run_prepared(
    parsed: &ParsedFormat,
    prepared: Result<Prepared, FormatError>,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> Ended {
    let Prepared {
        request,
        mut options,
        ..
    } = match prepared {
        Ok(prepared) => prepared,
        Err(error) => return report_invalid_arguments(parsed, &error, console).into(),
    };
    options.is_interactive = console.is_terminal();
    let is_json = parsed.json;
    let console = &mut Styled::quiet(console, parsed.is_quiet());
    let mut shows_progress = false;
    let run = run_checked(&request, &options, system, &mut |event| {
        let progress = render::progress(&event);
        if shows_progress || !progress.is_empty() {
            shows_progress = console.show_progress(&progress) && !progress.is_empty();
        }
        print_event(&event, is_json, console);
    });
    if shows_progress {
        console.show_progress("");
    }
    match run {
        Ok(report) => succeed(report, is_json, console),
        Err(failed) => fail(*failed, is_json, console),
    }
}

/// Prints an event of a run. If the report is printed as JSON, standard output has nothing
/// else.
pub fn print_event(event: &Event<'_>, is_json: bool, console: &mut dyn Console) {
    if let Some(line) = render::event(event)
        && (!is_json || line.stream() == render::Stream::Stderr)
    {
        console.print(&line);
    }
}

/// Prints the last lines of a successful run, or its whole report as JSON.
pub fn succeed(report: Report, is_json: bool, console: &mut dyn Console) -> Ended {
    if is_json {
        console.print(&render::json(&report));
    } else {
        console.print_all(&render::end(&report));
        if console.screen().is_some()
            && let Some(line) = render::format_stored(&report, ConfiguredRole::Unknown)
        {
            console.print(&render::Line::stdout(line));
        }
    }
    Ended {
        exit_code: finish_success(&report, console),
        report: Some(report),
    }
}

/// Returns the exit code of a successful run. If standard output has failed, says that a retry is not
/// needed.
pub fn finish_success(report: &Report, console: &mut dyn Console) -> ExitCode {
    match console.stdout() {
        Stdout::Failed(kind) if !report.dry_run => {
            console.print_all(&render::stdout_error_with_advice(&kind, true));
            ExitCode::Write
        }
        _ => finish(ExitCode::Success, console),
    }
}

/// Prints the report and the error of a failed run.
pub fn fail(failed: FailedRun, is_json: bool, console: &mut dyn Console) -> Ended {
    if is_json {
        console.print(&render::json(&failed.report));
    } else {
        console.print_all(&render::findings(&failed.report));
    }
    finish_with_format_error(&failed.error, console);
    Ended {
        exit_code: failed.report.exit_code(),
        report: Some(failed.report),
    }
}

/// Prints the error for invalid arguments, and returns the exit code.
///
/// Notes that identify the wrong flag come before the error. Only the advice to name a later krabka
/// version comes after it.
pub fn report_invalid_arguments(
    parsed: &ParsedFormat,
    error: &FormatError,
    console: &mut dyn Console,
) -> ExitCode {
    if let FormatError::Argument { .. } = error
        && let Some(invalid) = parsed.arguments.invalid.first()
    {
        let json = parsed.json;
        return print_usage(
            &Usage {
                json,
                ..Usage::bare(&invalid.text)
            },
            console,
        );
    }
    if parsed.json {
        console.print(&render::refused_json(error.code(), error.to_string()));
    }
    for note in hints(&parsed.arguments, &parsed.settings, error) {
        console.print(&render::line_of(&note));
    }
    let exit_code = finish_with_format_error(error, console);
    if let Some(note) = note_on_later_krabka(&parsed.settings, error) {
        console.print(&render::line_of(&note));
    }
    exit_code
}
