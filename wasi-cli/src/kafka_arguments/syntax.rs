//! Hands the flags of `kafka-storage format` to the core's binder, and words its errors as Kafka's tool does.

use krabka_format_command::system::Inputs;
use krabka_format_formatter::internal::binder::{Cause, Syntax, parse_arguments};
use krabka_format_formatter::internal::flags::{Command, Flag, FormatArguments};
use krabka_format_formatter::internal::shown::Shown;

use super::Arguments;

/// Returns the arguments of a format.
pub(crate) fn format_arguments(arguments: &Arguments, inputs: &Inputs) -> FormatArguments {
    parse_arguments(&KafkaSyntax { arguments, inputs })
}

struct KafkaSyntax<'a> {
    arguments: &'a Arguments,
    inputs: &'a Inputs,
}

impl Syntax for KafkaSyntax<'_> {
    fn command(&self) -> Command {
        Command::DropInFormat
    }

    fn flags(&self) -> Vec<(Flag, &str)> {
        let given = self.arguments.given.iter();
        given
            .map(|given| (given.flag, given.value.as_str()))
            .collect()
    }

    fn variable(&self, name: &str) -> Option<String> {
        self.inputs.variable(name)
    }

    fn dash_mistakes(&self) -> Vec<String> {
        self.arguments.dash_mistakes()
    }

    /// The program adds each mistake to any error, as a note.
    fn likely_mistake(&self) -> Option<String> {
        None
    }

    fn invalid_value(&self, flag: Flag, value: &str, cause: Cause) -> String {
        match flag {
            // The message has to say which item of the list it is.
            Flag::Ignore => self
                .arguments
                .hide_secrets(&format!("--ignore {}: {cause}", Shown(value))),
            _ => format!("argument {}: {cause}", flag.long()),
        }
    }

    fn usage_error(&self, message: String) -> String {
        message
    }
}
