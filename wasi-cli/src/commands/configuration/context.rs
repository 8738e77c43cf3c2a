//! The options and platform access that every command which reads a configuration needs.

use std::ffi::OsString;

use krabka_format_command::console::Console;
use krabka_format_command::system::{Inputs, System};
use krabka_format_config::properties::Sources;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use krabka_format_formatter::format::Failure;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::filesystem::MAX_INPUT_BYTES;
use krabka_format_formatter::internal::format::RefusedRun;
use krabka_format_formatter::internal::json::with_exit_code;
use krabka_format_formatter::{Code, ExitCode};

use super::arguments::NodeOptions;
use crate::render;

/// The variable in which the sandbox host passes the installed Kafka version, or an empty value if
/// Kafka is not installed. It is set only in the guest.
pub(crate) const HOST_KAFKA_VERSION: &str = "KRABKA_FORMAT_HOST_KAFKA_VERSION";

/// A function that returns an environment variable.
pub type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

/// The command-line interface in use, which decides the wording of errors and the exit codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    KrabkaFormat,
    /// A command of `kafka-storage` that Kafka's tool lacks.
    KafkaStorage,
    /// A command of Kafka's tool, with its output and its exit codes.
    Kafka,
}

impl Syntax {
    /// Returns the exit code of the process. Kafka's tool exits with 1 on every error.
    pub(crate) fn exit_code(self, detailed: ExitCode) -> ExitCode {
        if self == Self::Kafka && detailed != ExitCode::Success {
            ExitCode::NotFormatted
        } else {
            detailed
        }
    }

    /// Encodes a refusal as JSON, with the exit code of the process.
    pub(crate) fn refusal_json(self, code: Code, message: &str) -> String {
        let refusal = RefusedRun::new(Failure::new(code, message.to_owned(), None));
        with_exit_code(&refusal, self.exit_code(code.exit_code()))
    }
}

/// The context of one command: its node, output options, environment, platform and console.
pub(crate) struct CommandContext<'a> {
    pub(crate) inputs: &'a Inputs,
    pub(crate) node: NodeOptions,
    pub(crate) syntax: Syntax,
    pub(crate) is_json: bool,
    /// The name of the program in the commands that it prints.
    pub(crate) program: String,
    pub(crate) variables: Variables<'a>,
    /// All variables, if the caller has listed them.
    pub(crate) environment: Option<&'a [(OsString, OsString)]>,
    pub(crate) system: &'a mut dyn System,
    pub(crate) console: &'a mut dyn Console,
}

impl CommandContext<'_> {
    /// Creates the context of a `krabka-format` command, runs the command, and returns its exit
    /// code.
    pub(crate) fn run_krabka_format(
        inputs: &Inputs,
        node: NodeOptions,
        is_json: bool,
        system: &mut dyn System,
        console: &mut dyn Console,
        command: impl FnOnce(&mut CommandContext<'_>) -> Result<ExitCode, Diagnostic>,
    ) -> ExitCode {
        let environment = system.variables();
        let context = CommandContext {
            inputs,
            node,
            syntax: Syntax::KrabkaFormat,
            is_json,
            program: "krabka-format".into(),
            variables: &|name: &str| variable(&environment, name),
            environment: Some(&environment),
            system,
            console,
        };
        context.run(command)
    }

    /// Runs a command, prints its error if it fails, and returns the exit code.
    pub(crate) fn run(
        mut self,
        command: impl FnOnce(&mut CommandContext<'_>) -> Result<ExitCode, Diagnostic>,
    ) -> ExitCode {
        let exit_code = command(&mut self).unwrap_or_else(|error| {
            let (code, text) = (error.code(), error.text().to_owned());
            // That code is a note's, which would end the process with 0.
            let code = match code {
                Code::NotChecked => Code::NotPreopened,
                other => other,
            };
            if self.is_json {
                self.print_data(self.syntax.refusal_json(code, &text));
            }
            self.console.print_all(&render::ending(code, &text));
            code.exit_code()
        });
        self.syntax.exit_code(exit_code)
    }

    fn is_sandboxed(&self) -> bool {
        (self.variables)(HOST_KAFKA_VERSION).is_some()
    }

    /// Prints a line to standard output, without wrapping it.
    pub(crate) fn print_data(&mut self, line: impl Into<String>) {
        self.console.print(&render::data(line.into()));
    }
}

impl Sources for CommandContext<'_> {
    fn variable(&self, name: &str) -> Option<String> {
        (self.variables)(name)
    }

    /// In the sandbox, a variable that looks unset may be set for the node.
    fn is_withheld(&self, _name: &str) -> bool {
        self.is_sandboxed()
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        // The sandbox shares only the configuration. Any other file would appear to be missing,
        // which would be reported as an error of the node.
        if self.is_sandboxed() && self.node.config.as_deref() != Some(path) {
            let preopened = Vec::from_iter(self.node.config.clone());
            return Err(Fault::new(
                Operation::Read,
                ErrorKind::NotPreopened { preopened },
            ));
        }
        self.system.read_input_file(path, MAX_INPUT_BYTES)
    }

    fn real_path(&self, path: &str) -> Option<Result<String, Fault>> {
        self.system.real_path(path)
    }
}

/// Returns the value of a variable in a list, if it is UTF-8.
pub(crate) fn variable(environment: &[(OsString, OsString)], wanted: &str) -> Option<String> {
    let (_, value) = environment.iter().find(|(name, _)| name == wanted)?;
    value.to_str().map(String::from)
}
