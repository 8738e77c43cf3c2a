//! The commands of `krabka-format` that this module carries out.

use krabka_format_core::ExitCode;

use super::arguments::{Arguments, Flag};
use super::{Call, NAME, Task, run_with, variable};
use crate::console::Console;
use crate::form::{Form, Inputs};

/// `krabka-format kafka-storage …`, or a command that reads a configuration.
#[derive(Clone, derive_more::Debug)]
#[debug("Delegated {{ .. }}")]
pub struct Delegated {
    /// The name of the program, and the words after `kafka-storage`.
    inputs: Inputs,
    /// `None` for the drop-in, which parses its words as Kafka's tool does.
    arguments: Option<Arguments>,
    task: Option<Box<Task>>,
}

impl Delegated {
    pub(crate) fn new(inputs: &Inputs, arguments: Arguments) -> Self {
        Self {
            inputs: inputs.without_arguments(),
            arguments: Some(arguments),
            task: None,
        }
    }

    /// Makes a question to `doctor` a task on its node.
    pub(crate) fn with_task(mut self, task: Task) -> Self {
        self.task = Some(Box::new(task));
        self
    }

    /// Returns the invocation, if the command is `kafka-storage`.
    pub(crate) fn of_drop_in(typed: &Inputs) -> Option<Self> {
        if typed.command() != Some(NAME) {
            return None;
        }
        let mut inputs = typed.without_arguments();
        let words = typed.arguments.iter().skip(typed.place_of_command()? + 1);
        inputs.arguments.extend(words.cloned());
        Some(Self {
            inputs,
            arguments: None,
            task: None,
        })
    }

    pub(crate) fn is_json(&self) -> bool {
        match &self.arguments {
            Some(arguments) => arguments.has(Flag::Json),
            None => self.inputs.has("--json"),
        }
    }

    pub(crate) fn run(&self, form: &mut dyn Form, console: &mut dyn Console) -> ExitCode {
        let environment = form.variables();
        let (variables, program) = (
            &|name: &str| variable(&environment, name),
            "krabka-format".into(),
        );
        let Some(arguments) = self.arguments.clone() else {
            let number = run_with(
                &self.inputs,
                program,
                variables,
                Some(&environment),
                form,
                console,
            );
            return ExitCode::from_number(number).unwrap_or(ExitCode::Write);
        };
        let call = Call {
            inputs: &self.inputs,
            arguments,
            task: self.task.as_deref(),
            is_drop_in: false,
            program,
            variables,
            environment: Some(&environment),
            form,
            console,
        };
        call.run()
    }
}

impl Drop for Delegated {
    /// The words may have credentials.
    fn drop(&mut self) {
        std::mem::take(&mut self.inputs).wipe();
    }
}
