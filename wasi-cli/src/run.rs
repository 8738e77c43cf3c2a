//! The entry points: parse a command line, execute its command, and return the exit code.

use krabka_format_command::console::{Console, Styled};
use krabka_format_command::exit::{Ended, print_usage};
use krabka_format_command::form::{Form, Inputs};
use krabka_format_command::format;
use krabka_format_command::usage::Usage;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::records::MetadataRecord;

use crate::command_line::resolve_path_arguments;
use crate::commands::{check, doctor, dump, info, quorum, repair, restore};
use crate::invocation::{Invocation, Typed};

/// Runs the program, and returns its exit code.
pub fn run(inputs: &Inputs, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
    match resolve_path_arguments(inputs, form).and_then(|inputs| Typed::parse(&inputs)) {
        Ok(typed) => {
            let console = &mut Styled::new(console, typed.codes);
            execute(&typed.invocation, Vec::new(), form, console).exit_code
        }
        Err(usage) => print_usage(&usage, &mut Styled::new(console, usage.codes)),
    }
}

/// Executes an invocation. A run that formats also writes `records`, such as restored topics
/// and their partitions. They come after the feature levels and before the credentials.
pub fn execute(
    invocation: &Invocation,
    records: Vec<MetadataRecord>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> Ended {
    match invocation {
        Invocation::Format(parsed) => format::run(parsed, records, form, console),
        Invocation::Delegated(invocation) if records.is_empty() => {
            invocation.run(form, console).into()
        }
        Invocation::Configured(invocation) if records.is_empty() => {
            invocation.run(form, console).into()
        }
        Invocation::Delegated(_) | Invocation::Configured(_) => {
            let usage = Usage::new("this command takes no records from the caller");
            print_usage(&usage, console).into()
        }
        Invocation::Dump(invocation) => dump::run(invocation, form, console).into(),
        Invocation::Info(invocation) => info::run(invocation, form, console).into(),
        Invocation::Doctor(invocation) => doctor::run(invocation, form, console).into(),
        Invocation::Repair(invocation) => repair::run(invocation, form, console).into(),
        Invocation::Restore(invocation) => restore::run(invocation, form, console).into(),
        Invocation::Quorum(invocation) => quorum::run(invocation, form, console).into(),
        Invocation::Check(invocation) => check::run(invocation, form, console).into(),
        Invocation::Query(query) => query.run(form, console).into(),
        Invocation::InitialControllers(invocation) => invocation.run(form, console).into(),
    }
}
