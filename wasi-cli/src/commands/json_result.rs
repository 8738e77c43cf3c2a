//! Prints the JSON object of a successful command that has no report type.

use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::format::SCHEMA;
use krabka_format_formatter::internal::json::with_exit_code;
use serde::Serialize;

use crate::render;

#[derive(Serialize)]
struct JsonResult<'a, T> {
    schema: u32,
    #[serde(flatten)]
    members: &'a T,
}

/// Prints `members` between `schema` and `exitCode`, and returns the exit code.
pub(crate) fn print_json(members: &impl Serialize, console: &mut dyn Console) -> ExitCode {
    let result = JsonResult {
        schema: SCHEMA,
        members,
    };
    console.print(&render::data(with_exit_code(&result, ExitCode::Success)));
    finish(ExitCode::Success, console)
}
