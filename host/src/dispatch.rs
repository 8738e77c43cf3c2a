//! Runs a command line, either natively or in the sandbox.

use krabka_format_cli::{Invocation, Typed, execute, resolve_path_arguments};
use krabka_format_command::console::{Console, Styled};
use krabka_format_command::exit::{Ended, print_usage};
use krabka_format_command::system::{Inputs, System};
use krabka_format_command::usage::Usage;
use krabka_format_formatter::records::MetadataRecord;
use krabka_format_native::NativeFilesystem;
use krabka_format_os::ThisProcess;

use crate::platform::LibraryPlatform;
pub use crate::sandboxed::Caller;
use crate::{sandboxed, version};

/// Runs the command line in `inputs`, and returns how the run ended. A run that formats
/// also writes `records`, after the feature levels.
pub fn run(
    inputs: &Inputs,
    records: Vec<MetadataRecord>,
    caller: Caller,
    console: &mut dyn Console,
) -> Ended {
    let system: &mut dyn System = match caller {
        Caller::Program => &mut ThisProcess::new(NativeFilesystem),
        Caller::Library => &mut LibraryPlatform::default(),
    };
    let inputs = &match resolve_path_arguments(inputs, system) {
        Ok(inputs) => inputs,
        Err(usage) => return end_with_usage(&usage, console),
    };
    let typed = match Typed::parse(inputs) {
        Ok(typed) => typed,
        Err(usage) => return end_with_usage(&version::with_details(usage, inputs), console),
    };
    let console = &mut Styled::new(console, typed.codes);
    let invocation = &typed.invocation;
    if caller == Caller::Library && is_endless(invocation) {
        let usage = Usage::new(
            "'--follow' works only in the program: the library returns the lines when the run has \
             ended",
        );
        print_usage(&usage, console).into()
    } else if typed.sandbox {
        let has_records = !records.is_empty();
        sandboxed::run(inputs, invocation, has_records, caller, system, console)
    } else {
        execute(invocation, records, system, console)
    }
}

fn end_with_usage(usage: &Usage, console: &mut dyn Console) -> Ended {
    print_usage(usage, &mut Styled::new(console, usage.codes)).into()
}

/// Returns whether the command runs until it is killed.
fn is_endless(invocation: &Invocation) -> bool {
    matches!(invocation, Invocation::Dump(dump) if dump.follow)
}
