//! The program `kafka-storage`. It maps Kafka's command line and a `server.properties` to the
//! requests of `krabka-format`, and prints the answers in Kafka's words. It has no plan of its own.
//!
//! Every command that reads a configuration is here, whichever program it was typed to.

mod arguments;
mod check;
mod delegated;
mod doctor;
mod environment;
mod features;
mod file_kind;
mod files;
mod format;
mod help;
mod info;
mod java;
mod marker;
mod properties;
mod release;
mod surroundings;
mod walk;

use std::ffi::OsString;

use krabka_format_core::config::Refusal;
use krabka_format_core::shown::Shown;
use krabka_format_core::{Code, ExitCode};

use crate::commands::doctor::ignored_code;
use crate::commands::random_uuid;
use crate::commands::repair::{self, RepairArguments, RepairInvocation};
use crate::console::{Console, Styled};
use crate::ending::{close, print_usage};
use crate::form::{Form, Inputs};
use crate::render;
use arguments::Parsed;

pub(crate) use arguments::{Arguments, Command, Flag};
pub use delegated::Delegated;
pub(crate) use doctor::Task;
pub(crate) use file_kind::FileKind;

/// The name of the program, and of the command of `krabka-format` that does the same.
pub(crate) const NAME: &str = "kafka-storage";

/// A function that returns an environment variable.
pub type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

/// One run of a command.
struct Call<'a> {
    inputs: &'a Inputs,
    arguments: Arguments,
    task: Option<&'a Task>,
    /// True for a command line of `kafka-storage`, and false for one of `krabka-format`.
    is_drop_in: bool,
    /// The name of the program in the commands that it prints.
    program: String,
    variables: Variables<'a>,
    /// All variables, if the caller has listed them.
    environment: Option<&'a [(OsString, OsString)]>,
    form: &'a mut dyn Form,
    console: &'a mut dyn Console,
}

impl Call<'_> {
    /// Returns whether the output and the exit code are those of Kafka's tool.
    const fn is_kafkas(&self) -> bool {
        self.is_drop_in && self.arguments.command.is_kafkas()
    }

    /// Runs the command, and returns its exit code.
    fn run(mut self) -> ExitCode {
        let call = &mut self;
        let ended = match call.arguments.command {
            Command::Format => format::run(call),
            Command::Info => info::run(call),
            Command::VersionMapping => features::version_mapping(call),
            Command::FeatureDependencies => features::dependencies(call),
            Command::RandomUuid => Ok(random_uuid::run(1, call.form, call.console)),
            Command::Doctor => doctor::run(call),
            Command::Properties => properties::run(call),
            Command::Check => check::run(call),
        };
        let exit_code = ended.unwrap_or_else(|Refusal { code, text, .. }| {
            if call.arguments.has(Flag::Json) {
                let json = render::refused_json(code, text.clone());
                call.console.print(&json);
            }
            call.console.print_all(&render::ending(code, &text));
            code.exit_code()
        });
        if call.is_kafkas() && exit_code != ExitCode::Success {
            ExitCode::NotFormatted
        } else {
            exit_code
        }
    }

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
    run_with(inputs, own_name(inputs), variables, None, form, console)
}

/// Does what [`run`] does, with the names and values of all environment variables.
pub fn run_in(
    inputs: &Inputs,
    environment: &[(OsString, OsString)],
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    let variables = |name: &str| variable(environment, name);
    run_with(
        inputs,
        own_name(inputs),
        &variables,
        Some(environment),
        form,
        console,
    )
}

/// The program often lies outside `PATH`, or has the name of Kafka's script. A `.wasm` names the
/// native program, since only that can repair.
fn own_name(inputs: &Inputs) -> String {
    match inputs.arguments.first().and_then(|name| name.to_str()) {
        Some(name) if !cfg!(target_family = "wasm") => name.into(),
        _ => NAME.into(),
    }
}

fn variable(environment: &[(OsString, OsString)], wanted: &str) -> Option<String> {
    let (_, value) = environment.iter().find(|(name, _)| name == wanted)?;
    value.to_str().map(String::from)
}

fn run_with(
    inputs: &Inputs,
    program: String,
    variables: Variables<'_>,
    environment: Option<&[(OsString, OsString)]>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    let console = &mut Styled::new(console, inputs.has("--codes"));
    let mut configured_repair = None;
    let parsed = match repair::parse_for_kafka_storage(inputs, form) {
        None => arguments::parse(&inputs.arguments, form),
        Some(parsed) => {
            let node = parsed.as_ref().ok().and_then(RepairArguments::configured);
            match (parsed.and_then(|it| RepairInvocation::new(it, false)), node) {
                (Err(usage), _) => return print_usage(&usage.styled(inputs), console).number(),
                (Ok(invocation), None) => return repair::run(&invocation, form, console).number(),
                (Ok(invocation), Some(node)) => {
                    configured_repair = Some(Task::Repair(invocation));
                    Parsed::Command(node)
                }
            }
        }
    };
    let arguments = match parsed {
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
    let call = Call {
        inputs,
        arguments,
        task: configured_repair.as_ref(),
        is_drop_in: true,
        program,
        variables,
        environment,
        form,
        console,
    };
    call.run().number()
}
