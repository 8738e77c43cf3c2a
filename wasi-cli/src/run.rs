//! The entry points: parse a command line, execute its command, and return the exit code.

use krabka_format_command::console::{Console, Styled};
use krabka_format_command::exit::{Ended, print_usage};
use krabka_format_command::format;
use krabka_format_command::system::{Inputs, System};
use krabka_format_command::usage::Usage;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::records::MetadataRecord;

use crate::command_line::resolve_path_arguments;
use crate::commands::{check, doctor, dump, info, quorum, repair, restore};
use crate::invocation::{Invocation, Typed};

/// Runs the program, and returns its exit code.
pub fn run(inputs: &Inputs, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
    match resolve_path_arguments(inputs, system).and_then(|inputs| Typed::parse(&inputs)) {
        Ok(typed) => {
            let console = &mut Styled::new(console, typed.codes);
            execute(&typed.invocation, Vec::new(), system, console).exit_code
        }
        Err(usage) => print_usage(&usage, &mut Styled::new(console, usage.codes)),
    }
}

/// Executes an invocation. A run that formats also writes `records`, such as restored topics
/// and their partitions. They come after the feature levels and before the credentials.
pub fn execute(
    invocation: &Invocation,
    records: Vec<MetadataRecord>,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> Ended {
    match invocation {
        Invocation::Format(parsed) => format::run(parsed, records, system, console),
        Invocation::Delegated(invocation) if records.is_empty() => {
            invocation.run(system, console).into()
        }
        Invocation::Configured(invocation) if records.is_empty() => {
            invocation.run(system, console).into()
        }
        Invocation::Delegated(_) | Invocation::Configured(_) => {
            let usage = Usage::new("this command takes no records from the caller");
            print_usage(&usage, console).into()
        }
        Invocation::Dump(invocation) => dump::run(invocation, system, console).into(),
        Invocation::Info(invocation) => info::run(invocation, system, console).into(),
        Invocation::Doctor(invocation) => doctor::run(invocation, system, console).into(),
        Invocation::Repair(invocation) => repair::run(invocation, system, console).into(),
        Invocation::Restore(invocation) => restore::run(invocation, system, console).into(),
        Invocation::Quorum(invocation) => quorum::run(invocation, system, console).into(),
        Invocation::Check(invocation) => check::run(invocation, system, console).into(),
        Invocation::Query(query) => query.run(system, console).into(),
        Invocation::InitialControllers(invocation) => invocation.run(system, console).into(),
    }
}
