//! `krabka-format random-uuid`: new ids.

use clap::Parser;
use krabka_format_command::console::Console;
use krabka_format_command::exit::{finish, finish_with_format_error};
use krabka_format_command::names;
use krabka_format_command::system::System;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::format::FormatError;
use serde::Serialize;

use super::json_result::print_json;
use crate::render;

/// The arguments of `random-uuid`.
#[derive(Debug, Clone, Copy, Parser)]
#[command(
    name = names::RANDOM_UUID,
    bin_name = "krabka-format random-uuid",
    override_usage = "krabka-format random-uuid [OPTIONS]",
    about = "Generate a cluster id or a directory id",
    after_long_help = "Example:\n  CLUSTER_ID=$(krabka-format random-uuid)",
    disable_version_flag = true
)]
pub(crate) struct RandomUuidArguments {
    /// The number of ids to print, one per line
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) count: u16,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

/// Prints `count` new ids, and returns the exit code.
pub(crate) fn run(count: u16, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
    for _ in 0..count {
        match Uuid::generate(system, &|_| false) {
            Ok(id) => console.print(&render::data(id.to_string())),
            Err(error) => return finish_with_format_error(&error.into(), console),
        }
    }
    finish(ExitCode::Success, console)
}

#[derive(Serialize)]
struct Ids {
    ids: Vec<String>,
}

/// Prints `count` ids for `--json`.
pub(crate) fn run_json(
    count: u16,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> Result<ExitCode, Diagnostic> {
    let ids = (0..count)
        .map(|_| Ok(Uuid::generate(system, &|_| false)?.to_string()))
        .collect::<Result<Vec<String>, FormatError>>()
        .map_err(|error| Diagnostic::new(error.code(), error))?;
    Ok(print_json(&Ids { ids }, console))
}
