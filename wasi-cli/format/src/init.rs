//! The entry point of the program for init containers.

use krabka_format_formatter::ExitCode;

use crate::console::{Console, Styled};
use crate::exit::print_usage;
use crate::form::{Form, Inputs};
use crate::format;
use crate::usage::Usage;

/// Runs the program that only formats, and returns its exit code.
pub fn run_init(inputs: &Inputs, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
    let usage = match format::parse(inputs) {
        Ok(Some(parsed)) => {
            let console = &mut Styled::new(console, parsed.global.codes);
            return format::run(&parsed, Vec::new(), form, console).exit_code;
        }
        Err(usage) if !inputs.has_flag("--restore-from") => usage,
        Ok(None) | Err(_) => Usage::new(
            "this program only formats: for other commands and --restore-from, use the .wasm \
             without -init in its name",
        ),
    };
    let usage = usage.with_output_flags(inputs);
    print_usage(&usage, &mut Styled::new(console, usage.codes))
}
