//! `krabka-format kafka-storage …`: runs the drop-in replacement as a subcommand.

use krabka_format_command::console::Console;
use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_formatter::ExitCode;

use super::program::run_with;
use super::sandbox::{self, SandboxStart};
use crate::commands::configuration::variable;

/// The arguments of the `kafka-storage` subcommand.
#[derive(Clone, derive_more::Debug)]
#[debug("Delegated {{ .. }}")]
pub struct Delegated {
    /// The name of the program, and the words after `kafka-storage`.
    inputs: Inputs,
}

impl Delegated {
    /// Returns the invocation, if the command is `kafka-storage`.
    pub(crate) fn from_inputs(typed: &Inputs) -> Option<Self> {
        if typed.command() != Some(names::KAFKA_STORAGE) {
            return None;
        }
        let mut inputs = typed.without_arguments();
        let words = typed.arguments.iter().skip(typed.command_index()? + 1);
        // Like every global flag, `--sandbox` may also follow the command.
        let is_sandboxed = typed.has_switch("--sandbox");
        let words = words.filter(|word| !is_sandboxed || *word != "--sandbox");
        inputs.arguments.extend(words.cloned());
        Some(Self { inputs })
    }

    pub(crate) fn is_json(&self) -> bool {
        self.inputs.has_switch("--json")
    }

    /// Does the host's part of a run with `--sandbox`.
    pub fn prepare_for_sandbox(
        &self,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> SandboxStart {
        sandbox::prepare(&self.inputs, system, console)
    }

    pub(crate) fn run(&self, system: &mut dyn System, console: &mut dyn Console) -> ExitCode {
        let environment = system.variables();
        let number = run_with(
            &self.inputs,
            "krabka-format".into(),
            &|name: &str| variable(&environment, name),
            Some(&environment),
            system,
            console,
        );
        ExitCode::from_number(number).unwrap_or(ExitCode::Write)
    }
}

impl Drop for Delegated {
    /// Zeroes the arguments, which may contain credentials.
    fn drop(&mut self) {
        std::mem::take(&mut self.inputs).wipe();
    }
}
