//! Tests the command `info`.
#![expect(
    clippy::disallowed_methods,
    reason = "the tests read and change real files themselves"
)]

mod consistency;
mod output;

use std::process::ExitCode;

use krabka_format_tests::forms::Form;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    Suite::new()
        .group("consistency", &Form::THIRD_PARTY, consistency::cases)
        .group("output", &Form::THIRD_PARTY, output::cases)
        .run()
}
