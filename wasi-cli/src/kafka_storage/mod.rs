//! The program `kafka-storage`. It maps Kafka's command line and a `server.properties` to the
//! requests of `krabka-format`, and prints the answers in Kafka's words. It has no plan of its own.

mod arguments;
mod check;
mod config;
mod dialect;
mod format;
mod help;
mod java;
mod marker;
mod questions;
mod release;
mod restart;
mod settings;

use std::fmt::Display;

use krabka_format_core::format::Remark;
use krabka_format_core::{Code, ExitCode};

use crate::commands::random_uuid;
use crate::console::Console;
use crate::ending::close;
use crate::form::{Form, Inputs};
use crate::render;
use arguments::{Arguments, Command, Flag, Parsed};
use dialect::Dialect;

/// A function that returns an environment variable.
pub type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

/// The reason why a command ends.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Refusal {
    code: Code,
    text: String,
    /// False if Kafka's tool may accept what is refused.
    is_kafkas: bool,
}

impl Refusal {
    fn new(code: Code, text: impl Display) -> Self {
        let text = text.to_string();
        Self {
            code,
            text,
            is_kafkas: true,
        }
    }

    fn only_ours(mut self) -> Self {
        self.is_kafkas = false;
        self
    }

    /// Returns whether this version of Kafka's tool is known to refuse too.
    fn is_certain_of(&self, dialect: Dialect) -> bool {
        // Kafka 3.x also has the versions from 3.3-IV0 to 3.3-IV2.
        let is_of_version = matches!(
            self.code,
            Code::UnknownRelease | Code::UnknownMetadataVersion
        );
        self.is_kafkas && dialect.is_compared() && (!is_of_version || dialect.is_since("4.0"))
    }

    /// Returns the note of a command that continues nevertheless.
    fn waived(&self, why: &str) -> Remark {
        let text = self.text.trim_end_matches('.');
        Remark::new(
            Code::RefusalWaived,
            format!("{text}. The command continues, since {why}."),
        )
    }
}

/// One run of a command.
struct Call<'a> {
    inputs: &'a Inputs,
    arguments: Arguments,
    variables: Variables<'a>,
    form: &'a mut dyn Form,
    console: &'a mut dyn Console,
}

impl Call<'_> {
    fn say(&mut self, line: impl Into<String>) {
        self.console.print(&render::answer(line.into()));
    }
}

/// Runs the program, and returns its exit code. Kafka's commands end with 0 or 1, as in Kafka.
pub fn run(
    inputs: &Inputs,
    variables: Variables<'_>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    let arguments = match arguments::parse(&inputs.arguments, form) {
        Parsed::Command(arguments) => arguments,
        Parsed::Text(text) => {
            console.print(&render::answer(text));
            return close(ExitCode::Success, console).number().min(1);
        }
        Parsed::Refused(command, text) => {
            let text = format!("{}\nkafka-storage: error: {text}", help::usage(command));
            console.print_all(&render::ending(Code::Usage, &text));
            return if command.is_none_or(Command::is_kafkas) {
                1
            } else {
                2
            };
        }
    };
    let command = arguments.command;
    let mut call = Call {
        inputs,
        arguments,
        variables,
        form,
        console,
    };
    let ended = match command {
        Command::Format => format::run(&mut call),
        Command::Info => questions::info(&mut call),
        Command::VersionMapping => questions::version_mapping(&mut call),
        Command::FeatureDependencies => questions::feature_dependencies(&mut call),
        Command::RandomUuid => Ok(random_uuid::run(1, call.form, call.console)),
        Command::Doctor => questions::doctor(&mut call),
        Command::Check => check::run(&mut call),
    };
    let code = ended.unwrap_or_else(|Refusal { code, text, .. }| {
        if call.arguments.has(Flag::Json) {
            call.console
                .print(&render::refused_json(code, text.clone()));
        }
        call.console.print_all(&render::ending(code, &text));
        code.exit_code()
    });
    code.number()
        .min(if command.is_kafkas() { 1 } else { u8::MAX })
}
