//! The command line of `restore`.

use std::process::ExitCode;

use krabka_format_tests::command_tables;
use krabka_format_tests::suite::Suite;

fn main() -> ExitCode {
    command_tables::add(Suite::new(), "restore").run()
}
