//! The program `kafka-storage`. It maps Kafka's command line and a `server.properties` to the
//! requests of `krabka-format`, and prints the answers in Kafka's words. It has no plan of its own.

mod arguments;
mod check;
mod environment;
mod files;
mod format;
mod help;
mod java;
mod marker;
mod properties;
mod questions;
mod release;
mod surroundings;

use std::ffi::OsString;

use krabka_format_core::config::Refusal;
use krabka_format_core::shown::Shown;
use krabka_format_core::{Code, ExitCode};

use crate::commands::doctor::ignored_code;
use crate::commands::{random_uuid, repair};
use crate::console::Console;
use crate::ending::close;
use crate::form::{Form, Inputs};
use crate::render;
use arguments::{Arguments, Command, Flag, Parsed};

/// A function that returns an environment variable.
pub type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

/// One run of a command.
struct Call<'a> {
    inputs: &'a Inputs,
    arguments: Arguments,
    variables: Variables<'a>,
    /// All variables, if the caller has listed them.
    environment: Option<&'a [(OsString, OsString)]>,
    form: &'a mut dyn Form,
    console: &'a mut dyn Console,
}

impl Call<'_> {
    /// Returns the codes of `--ignore`.
    fn ignored_codes(&self) -> Result<Vec<Code>, Refusal> {
        let code = |name| {
            let refusal = |why| format!("--ignore {}: {why}", Shown(name));
            ignored_code(name).map_err(|why| Refusal::new(Code::Usage, refusal(why)))
        };
        let lists = self.arguments.all(Flag::Ignore);
        lists.flat_map(|list| list.split(',')).map(code).collect()
    }

    fn say(&mut self, line: impl Into<String>) {
        self.console.print(&render::answer(line.into()));
    }
}

/// Prints the help or the version, and returns the exit code.
fn answer(text: String, console: &mut dyn Console) -> u8 {
    console.print(&render::answer(text));
    close(ExitCode::Success, console).number().min(1)
}

/// Runs the program, and returns its exit code. Kafka's commands end with 0 or 1, as in Kafka.
///
/// `--from-environment` is refused, since it needs all names: see [`run_in`].
pub fn run(
    inputs: &Inputs,
    variables: Variables<'_>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    run_with(inputs, variables, None, form, console)
}

/// Does what [`run`] does, with the names and values of all environment variables.
pub fn run_in(
    inputs: &Inputs,
    environment: &[(OsString, OsString)],
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    let variables = |wanted: &str| {
        let (_, value) = environment.iter().find(|(name, _)| name == wanted)?;
        value.to_str().map(String::from)
    };
    run_with(inputs, &variables, Some(environment), form, console)
}

fn run_with(
    inputs: &Inputs,
    variables: Variables<'_>,
    environment: Option<&[(OsString, OsString)]>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    if let Some(code) = repair::run_for_kafka_storage(inputs, form, console) {
        return code.number();
    }
    let arguments = match arguments::parse(&inputs.arguments, form) {
        Parsed::Command(arguments) => arguments,
        Parsed::Help(command) => return answer(help::help(command), console),
        Parsed::Version => return answer(help::VERSION.into(), console),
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
        environment,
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
        Command::Properties => properties::run(&mut call),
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
