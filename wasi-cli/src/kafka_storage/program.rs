//! One run of `kafka-storage`, from the command line to the exit code.

use std::ffi::OsString;

use krabka_format_check::properties::Refusal;
use krabka_format_formatter::{Code, ExitCode};

use super::arguments::{self, Arguments, Command, Flag, Parsed};
use super::{features, format, help, info, options, properties};
use crate::commands::configuration::{Call, NodeOptions, Syntax, Variables, variable};
use crate::commands::configured::{self, Task};
use crate::commands::repair::{self, RepairArguments, RepairInvocation};
use crate::commands::{check, random_uuid};
use crate::console::{Console, Styled};
use crate::ending::{close, print_usage};
use crate::form::{Form, Inputs};
use crate::render;

/// The name of the program, and of the command of `krabka-format` that does the same.
pub(crate) const NAME: &str = "kafka-storage";

/// Prints the help or the version, and returns the exit code.
fn answer(text: String, console: &mut dyn Console) -> u8 {
    console.print(&render::prose(text));
    close(ExitCode::Success, console).number().min(1)
}

/// Prints the usage and what is wrong, and returns the exit code.
fn refuse(command: Option<Command>, text: &str, call: &mut Call<'_>) -> u8 {
    if command.is_none_or(Command::is_kafkas) {
        call.syntax = Syntax::Kafka;
    }
    // The output of `properties` is a configuration file.
    if call.inputs.has("--json") && command != Some(Command::Properties) {
        call.say(call.syntax.refusal_json(Code::Usage, text));
    }
    let text = format!("{}\nkafka-storage: error: {text}", help::usage(command));
    call.console.print_all(&render::ending(Code::Usage, &text));
    call.syntax.exit_code(ExitCode::Usage).number()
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

pub(super) fn run_with(
    inputs: &Inputs,
    program: String,
    variables: Variables<'_>,
    environment: Option<&[(OsString, OsString)]>,
    form: &mut dyn Form,
    console: &mut dyn Console,
) -> u8 {
    let console = &mut Styled::new(console, inputs.has("--codes"));
    let mut call = Call {
        inputs,
        node: NodeOptions::default(),
        syntax: Syntax::KafkaStorage,
        is_json: false,
        program,
        variables,
        environment,
        form,
        console,
    };
    if let Some(parsed) = super::repair::parse(inputs, call.form) {
        let node = parsed.as_ref().ok().and_then(RepairArguments::configured);
        let parsed = parsed.and_then(|parsed| RepairInvocation::new(parsed, false));
        let exit_code = match (parsed, node) {
            (Err(usage), _) => print_usage(&usage.styled(inputs), call.console),
            (Ok(invocation), None) => repair::run(&invocation, call.form, call.console),
            (Ok(invocation), Some(node)) => {
                (call.node, call.is_json) = (node, invocation.json);
                call.run(|call| configured::run(&Task::Repair(invocation.into()), call))
            }
        };
        return exit_code.number();
    }
    let arguments = match arguments::parse(&inputs.arguments, call.form) {
        Parsed::Command(arguments) => arguments,
        Parsed::Help(command) => return answer(help::help(command), call.console),
        Parsed::Version => return answer(help::VERSION.into(), call.console),
        Parsed::Incomplete(arguments, text) => {
            call.node = options::node(&arguments);
            format::name_missing(&arguments, &mut call);
            return refuse(Some(arguments.command), &text, &mut call);
        }
        Parsed::Refused(command, text) => return refuse(command, &text, &mut call),
    };
    (call.node, call.is_json) = (options::node(&arguments), arguments.has(Flag::Json));
    if arguments.command.is_kafkas() {
        call.syntax = Syntax::Kafka;
    }
    call.run(|call| execute(&arguments, call)).number()
}

fn execute(arguments: &Arguments, call: &mut Call<'_>) -> Result<ExitCode, Refusal> {
    match arguments.command {
        Command::Format => format::run(arguments, call),
        Command::Info if call.is_json => configured::run(&Task::Info, call),
        Command::Info => info::run(call),
        Command::VersionMapping => features::version_mapping(arguments, call),
        Command::FeatureDependencies => features::dependencies(arguments, call),
        Command::RandomUuid if call.is_json => {
            Ok(random_uuid::json(1, call.form)?.print(call.console))
        }
        Command::RandomUuid => Ok(random_uuid::run(1, call.form, call.console)),
        Command::Doctor => {
            call.node.ignored = options::ignored_codes(arguments)?;
            configured::run(&Task::Doctor, call)
        }
        Command::Properties => properties::run(arguments, call),
        Command::Check => {
            let output = check::OutputFlags {
                annotates: arguments.has(Flag::GitHub),
                is_verbose: arguments.has(Flag::Verbose),
            };
            check::answer(&options::check(arguments)?, output, call)
        }
    }
}
