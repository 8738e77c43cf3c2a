//! What the sandbox needs of the format command.

use krabka_format_command::console::Console;
use krabka_format_command::exit::Ended;
use krabka_format_command::format;
use krabka_format_command::format::{ParsedFormat, fail, print_event, report_invalid_arguments};
use krabka_format_command::system::System;
use krabka_format_formatter::format::Event;
use krabka_format_formatter::internal::binder::Prepared;
use krabka_format_formatter::internal::format::{GuestAccess, check_outside};

/// Prepares a sandboxed format, and makes the checks that the guest cannot make through its
/// handles.
///
/// The result has the guest's inputs: the log directories and the SCRAM credentials file.
///
/// # Errors
/// The result of the run, if it is refused. The reason was printed.
pub fn prepare_for_sandbox(
    parsed: &ParsedFormat,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> Result<Prepared, Box<Ended>> {
    let prepared = format::prepare(parsed, system)
        .map_err(|error| Box::new(report_invalid_arguments(parsed, &error, console).into()))?;
    let request = &prepared.request;
    let options = &prepared.options;
    let is_json = parsed.json;
    let on_event = &mut |event: Event<'_>| print_event(&event, is_json, console);
    match check_outside(request, options, GuestAccess::OwnFiles, system, on_event) {
        Ok(()) => Ok(prepared),
        Err(failed) => Err(Box::new(fail(*failed, is_json, console))),
    }
}
