//! `krabka-format explain`: what a code means, and what helps.

use clap::Parser;
use krabka_format_check::registry::code_named;
use krabka_format_disks::explain::explanation;
use krabka_format_formatter::{Code, ExitCode};

use crate::console::Console;
use crate::ending::close;
use crate::render;

/// The arguments of `explain`.
#[derive(Debug, Clone, Copy, Parser)]
#[command(
    name = "explain",
    bin_name = "krabka-format explain",
    about = "Says what the code of a finding or an error means, and what helps",
    after_long_help = "With --codes, each message ends with its code.\n\n\
                       Example:\n  krabka-format explain cluster-id-mismatch",
    disable_version_flag = true
)]
pub(crate) struct ExplainArguments {
    /// A code, or the name of a rule of check
    #[arg(value_name = "CODE", value_parser = code)]
    pub(crate) code: Code,
}

fn code(typed: &str) -> Result<Code, String> {
    // A code is copied with its brackets.
    let name = typed
        .trim_matches(['[', ']', ' '])
        .to_ascii_lowercase()
        .replace('_', "-");
    code_named(&name).map_err(|nearest| match nearest {
        Some(nearest) => format!("there is no such code. Did you mean {nearest}?"),
        None => "there is no such code: --codes shows that of each message".into(),
    })
}

/// Prints the explanation, and returns the exit code.
pub(crate) fn run(code: Code, console: &mut dyn Console) -> ExitCode {
    if let Some(explanation) = explanation(code) {
        let lines = render::explained(code, &explanation, console.screen());
        console.print_all(&lines);
    }
    close(ExitCode::Success, console)
}
