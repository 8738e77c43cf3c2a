//! `krabka-format random-uuid`: new ids.

use clap::Parser;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::ids::Uuid;

use crate::console::Console;
use crate::ending::{close, refuse};
use crate::form::Form;
use crate::render;

/// The arguments of `random-uuid`.
#[derive(Debug, Clone, Copy, Parser)]
#[command(
    name = "random-uuid",
    bin_name = "krabka-format random-uuid",
    override_usage = "krabka-format random-uuid [--count <N>]",
    about = "Prints a new id, for --cluster-id or a directory id of --initial-controllers",
    after_long_help = "Example:\n  CLUSTER_ID=$(krabka-format random-uuid)",
    disable_version_flag = true
)]
pub(crate) struct RandomUuidArguments {
    /// The number of ids to print, one per line
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) count: u16,
}

/// Prints `count` new ids, and returns the exit code.
pub(crate) fn run(count: u16, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
    for _ in 0..count {
        match Uuid::generate(form, &|_| false) {
            Ok(id) => console.print(&render::answer(id.to_string())),
            Err(error) => return refuse(&error.into(), console),
        }
    }
    close(ExitCode::Success, console)
}
