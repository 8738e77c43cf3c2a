//! `krabka-format [format]`: formats log directories.

mod arguments;
pub(crate) mod found_until;
mod help;
mod invocation;
mod krabka_version;
mod prepare;
mod rerun;
mod secret;

use krabka_format_disks::restore::legacy;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::features::FeatureError;
use krabka_format_formatter::format::{
    self, Event, FailedRun, FormatError, Note, QuorumSettings, Report, note_on_refusal,
};
use krabka_format_formatter::records::MetadataRecord;

use crate::console::{Console, Stdout, Styled};
use crate::ending::{Ended, close, print_usage, refuse};
use crate::form::{Form, MOST_INPUT_BYTES};
use crate::render;
use crate::usage::Usage;

pub(crate) use arguments::{command, command_alone, matches, may_name_another_command};
pub use invocation::FormatInvocation;
pub(crate) use prepare::first_format;
pub use prepare::{Prepared, prepare};
pub(crate) use rerun::parse_without_invalid_values;

pub(crate) fn run(
    invocation: &FormatInvocation,
    records: Vec<MetadataRecord>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Ended {
    let Prepared {
        request, options, ..
    } = match prepare(invocation, records, form) {
        Ok(prepared) => prepared,
        Err(error) => return refuse_invocation(invocation, &error, console).into(),
    };
    let is_json = invocation.json;
    let console = &mut Styled::quiet(console, invocation.is_quiet());
    let mut shows_progress = false;
    let run = format::run(&request, &options, form, &mut |event| {
        let progress = render::progress(&event);
        if shows_progress || !progress.is_empty() {
            shows_progress = console.show_progress(&progress) && !progress.is_empty();
        }
        tell(&event, is_json, console);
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
pub(super) fn tell(event: &Event<'_>, is_json: bool, console: &mut dyn Console) {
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
    }
    let exit_code = match console.stdout() {
        Stdout::Failed(kind) if !report.dry_run => {
            console.print_all(&render::lost_lines(&kind, true));
            ExitCode::Write
        }
        _ => close(ExitCode::Success, console),
    };
    Ended {
        exit_code,
        report: Some(report),
    }
}

pub(super) fn fail(failed: FailedRun, is_json: bool, console: &mut dyn Console) -> Ended {
    if is_json {
        console.print(&render::json(&failed.report));
    } else {
        console.print_all(&render::findings(&failed.report));
    }
    refuse(&failed.error, console);
    Ended {
        exit_code: failed.report.exit_code(),
        report: Some(failed.report),
    }
}

/// Checks everything that a run in the sandbox cannot see from its handles. Returns the
/// inputs of the sandbox: the log directories of the request, and the file of SCRAM
/// credentials.
///
/// # Errors
/// The result of the run, if it is refused. The reason was printed.
pub fn prepare_for_sandbox(
    invocation: &FormatInvocation,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Result<Prepared, Box<Ended>> {
    let prepared = prepare(invocation, Vec::new(), form)
        .map_err(|error| Box::new(refuse_invocation(invocation, &error, console).into()))?;
    let (request, options) = (&prepared.request, &prepared.options);
    let is_json = invocation.json;
    let told = &mut |event: Event<'_>| tell(&event, is_json, console);
    let checked = match &invocation.restore {
        None => format::check_outside(request, options, form, told),
        Some(log) => legacy::check_outside(request, log, options, form, told),
    };
    match checked {
        Ok(()) => Ok(prepared),
        Err(failed) => Err(Box::new(fail(*failed, is_json, console))),
    }
}

/// Refuses an invocation. If the error does not name the wrong flag, a note before the error
/// names the flag. Only the advice to name a later krabka follows the error.
pub(super) fn refuse_invocation(
    invocation: &FormatInvocation,
    error: &FormatError,
    console: &mut dyn Console,
) -> ExitCode {
    if let FormatError::Argument { .. } = error
        && let Some(invalid) = invocation.invalid_arguments.first()
    {
        let json = invocation.json;
        return print_usage(
            &Usage {
                json,
                ..invalid.usage.clone()
            },
            console,
        );
    }
    if invocation.json {
        console.print(&render::refused_json(error.code(), error.to_string()));
    }
    let on_value = note_on_refusal(&invocation.settings, error).into_iter();
    for note in on_value.chain(hint(invocation, error)) {
        console.print(&render::note(&note));
    }
    let exit_code = refuse(error, console);
    if let Some(note) = format::note_after_refusal(&invocation.settings, error) {
        console.print(&render::note(&note));
    }
    exit_code
}

/// Returns a note on what is wrong with a refused value, if the error does not show it.
pub(crate) fn hint(invocation: &FormatInvocation, error: &FormatError) -> Option<Note> {
    let index = |number: &usize| number.saturating_sub(1);
    let settings = &invocation.settings;
    let refused_text = match (error, &settings.quorum) {
        (FormatError::Scram { number, .. }, _) => invocation
            .scram
            .get(index(number))
            .map(secret::SecretText::reveal),
        (FormatError::Acl { number, .. }, _) => {
            invocation.acls.get(index(number)).map(String::as_str)
        }
        (FormatError::Voters(_), QuorumSettings::InitialControllers(list)) => Some(list.as_str()),
        (FormatError::Feature(FeatureError::UnknownRelease { given, .. }), _) => {
            Some(given.as_str())
        }
        _ => None,
    };
    let on_text = refused_text.and_then(format::note_on_refused_text);
    on_text.or_else(|| format::note_on_syntax(error, MOST_INPUT_BYTES))
}
