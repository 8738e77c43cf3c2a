//! The command line of `repair`, in every form.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod command_line;
mod interrupted;
mod owners;
mod stale_commands;
mod steps;

use std::process::ExitCode;

use krabka_format_tests::command_tables;
use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

const NATIVE_ONLY: &str = "only this form repairs";

fn main() -> ExitCode {
    command_tables::add(Suite::new(), "repair")
        .group("command_line", &Form::THIRD_PARTY, command_line::cases)
        .group("stale_commands", &Form::THIRD_PARTY, stale_commands::cases)
        .group("interrupted", &Form::THIRD_PARTY, interrupted::cases)
        .group("owners", &[], owners::cases)
        .group("steps", &Form::THIRD_PARTY, steps::cases)
        .run()
}
