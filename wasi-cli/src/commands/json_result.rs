//! Builds the JSON object of a successful command that has no report type.

use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::json::{object, with_exit_code};

use crate::render;

/// The members other than `schema` and `exitCode`. Each value is JSON already.
pub(crate) struct JsonResult(pub(super) Vec<(&'static str, String)>);

impl JsonResult {
    /// Prints the object, and returns the exit code.
    pub(crate) fn print(mut self, console: &mut dyn Console) -> ExitCode {
        self.0.insert(0, ("schema", "1".into()));
        let json = with_exit_code(object(&self.0), ExitCode::Success);
        console.print(&render::data(json));
        finish(ExitCode::Success, console)
    }
}
