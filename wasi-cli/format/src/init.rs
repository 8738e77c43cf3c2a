//! The entry point of the program for init containers.

use krabka_format_formatter::ExitCode;

use crate::console::{Console, Stdout, Styled};
use crate::exit::print_usage;
use crate::render::{Line, Stream};
use crate::system::{Inputs, System};
use crate::usage::Usage;
use crate::{format, names};

const OTHER_PROGRAMS: &str = "the native binary, or the .wasm without -init in its name";

/// Runs the program that only formats, and returns its exit code.
pub fn run_init(inputs: &Inputs, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
    let usage = match format::parse(inputs) {
        Ok(Some(parsed)) => {
            let console = &mut InitConsole(Styled::new(console, parsed.global.codes));
            let prepared = format::prepare(&parsed, system);
            return format::run_prepared(&parsed, prepared, system, console).exit_code;
        }
        Err(usage) => usage,
        Ok(None) => Usage::new(format!(
            "this program only formats: for other commands, use {OTHER_PROGRAMS}"
        )),
    };
    let usage = usage.with_output_flags(inputs);
    print_usage(&usage, &mut Styled::new(console, usage.codes))
}

/// Says where to find a command that a message advises. The messages are shared with the full program.
struct InitConsole<'a>(Styled<'a>);

impl Console for InitConsole<'_> {
    fn print(&mut self, line: &Line) {
        self.0.print(line);
        let is_advised = |name: &&str| line.text().contains(&format!("krabka-format {name}"));
        if line.stream() == Stream::Stderr
            && let Some(name) = names::SUBCOMMANDS.into_iter().find(is_advised)
        {
            let text = format!("This program only formats. For {name}, use {OTHER_PROGRAMS}.");
            self.0.print(&Line::stderr(text));
        }
    }

    fn stdout(&self) -> Stdout {
        self.0.stdout()
    }

    fn show_progress(&mut self, text: &str) -> bool {
        self.0.show_progress(text)
    }
}
