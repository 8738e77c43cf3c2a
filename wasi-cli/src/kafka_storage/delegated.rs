//! `krabka-format kafka-storage …`.

use krabka_format_formatter::ExitCode;

use super::program::{NAME, run_with};
use crate::commands::configuration::variable;
use crate::console::Console;
use crate::form::{Form, Inputs};

/// A command line of `kafka-storage` that was typed to `krabka-format`.
#[derive(Clone, derive_more::Debug)]
#[debug("Delegated {{ .. }}")]
pub struct Delegated {
    /// The name of the program, and the words after `kafka-storage`.
    inputs: Inputs,
}

impl Delegated {
    /// Returns the invocation, if the command is `kafka-storage`.
    pub(crate) fn of_drop_in(typed: &Inputs) -> Option<Self> {
        if typed.command() != Some(NAME) {
            return None;
        }
        let mut inputs = typed.without_arguments();
        let words = typed.arguments.iter().skip(typed.place_of_command()? + 1);
        inputs.arguments.extend(words.cloned());
        Some(Self { inputs })
    }

    pub(crate) fn is_json(&self) -> bool {
        self.inputs.has("--json")
    }

    pub(crate) fn run(&self, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
        let environment = form.variables();
        let number = run_with(
            &self.inputs,
            "krabka-format".into(),
            &|name: &str| variable(&environment, name),
            Some(&environment),
            form,
            console,
        );
        ExitCode::from_number(number).unwrap_or(ExitCode::Write)
    }
}

impl Drop for Delegated {
    /// The words may have credentials.
    fn drop(&mut self) {
        std::mem::take(&mut self.inputs).wipe();
    }
}
