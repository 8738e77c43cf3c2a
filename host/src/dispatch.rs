//! Runs a command line, either natively or in the sandbox.

use krabka_format_cli::{
    Console, Ended, Form, Inputs, Invocation, Styled, ThisProcess, Typed, Usage, execute,
    print_usage, resolve_path_arguments,
};
use krabka_format_core::records::MetadataRecord;
use krabka_format_native::NativeFilesystem;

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
    let form: &mut dyn Form = match caller {
        Caller::Program => &mut ThisProcess::new(NativeFilesystem),
        Caller::Library => &mut LibraryPlatform::default(),
    };
    let console = &mut Styled::new(console, inputs.has("--codes"));
    let inputs = &match resolve_path_arguments(inputs, form, console) {
        Ok(inputs) => inputs,
        Err(exit_code) => return exit_code.into(),
    };
    match Typed::parse(inputs) {
        Err(usage) => print_usage(&version::with_details(usage, inputs), console).into(),
        Ok(typed) if caller == Caller::Library && is_endless(&typed.invocation) => {
            let usage = Usage::new(
                "'--follow' works only in the program: the library returns the lines when the run \
                 has ended",
            );
            print_usage(&usage, console).into()
        }
        Ok(typed) if typed.sandbox => {
            let has_records = !records.is_empty();
            sandboxed::run(
                inputs,
                &typed.invocation,
                has_records,
                caller,
                form,
                console,
            )
        }
        Ok(typed) => execute(&typed.invocation, records, form, console),
    }
}

/// Returns whether the command runs until it is killed.
fn is_endless(invocation: &Invocation) -> bool {
    matches!(invocation, Invocation::Dump(dump) if dump.follow)
}
