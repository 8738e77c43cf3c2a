//! One run of `kafka-storage`, from the command line to the exit code.

use std::ffi::OsString;

use krabka_format_command::console::{Console, Styled};
use krabka_format_command::exit::{finish, print_usage};
use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::flags::Flag;

use super::{features, format, help, info, options, properties};
use crate::commands::configuration::{CommandContext, NodeOptions, Syntax, Variables, variable};
use crate::commands::configured::{self, Task};
use crate::commands::repair::{self, RepairArguments, RepairInvocation};
use crate::commands::{check, doctor, random_uuid};
use crate::kafka_arguments::parser::{self, Parsed};
use crate::kafka_arguments::{Arguments, Command};
use crate::render;

/// Prints the help or the version, and returns the exit code.
fn print_help(text: &str, console: &mut dyn Console) -> ExitCode {
    console.print(&render::help_text(text, console.screen()));
    Syntax::Kafka.exit_code(finish(ExitCode::Success, console))
}

/// Runs the program, and returns its exit code. Kafka's commands end with 0 or 1, as in Kafka.
/// `environment` has the names and values of all variables.
pub fn run(
    inputs: &Inputs,
    environment: &[(OsString, OsString)],
    system: &mut dyn System,
    console: &mut dyn Console,
) -> u8 {
    let variables = |name: &str| variable(environment, name);
    run_with(
        inputs,
        program_name(inputs),
        &variables,
        Some(environment),
        system,
        console,
    )
}

/// Returns the program name for suggested commands.
///
/// The native program uses `argv[0]`, because it is often outside `PATH` or named like Kafka's
/// script. A `.wasm` names the native program, because only that can run `repair`.
fn program_name(inputs: &Inputs) -> String {
    match inputs.arguments.first().and_then(|name| name.to_str()) {
        Some(name) if !cfg!(target_family = "wasm") => name.into(),
        _ => names::KAFKA_STORAGE.into(),
    }
}

pub(super) fn run_with(
    inputs: &Inputs,
    program: String,
    variables: Variables<'_>,
    environment: Option<&[(OsString, OsString)]>,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> u8 {
    let console = &mut Styled::new(console, inputs.has_switch("--codes"));
    let mut context = CommandContext {
        inputs,
        node: NodeOptions::default(),
        syntax: Syntax::KafkaStorage,
        is_json: false,
        program,
        variables,
        environment,
        system,
        console,
    };
    if let Some(parsed) = super::repair::parse(inputs, context.system) {
        let node = parsed.as_ref().ok().and_then(RepairArguments::node_options);
        let parsed = parsed.and_then(|parsed| RepairInvocation::new(parsed, false));
        let exit_code = match (parsed, node) {
            (Err(usage), _) => print_usage(&usage.with_output_flags(inputs), context.console),
            (Ok(invocation), None) => repair::run(&invocation, context.system, context.console),
            (Ok(invocation), Some(node)) => {
                context.node = node;
                context.is_json = invocation.json;
                context.run(|context| configured::run(&Task::Repair(invocation.into()), context))
            }
        };
        return exit_code.number();
    }
    parse_and_run(context, execute).number()
}

/// Parses the command line, and passes a complete one to `execute`. Otherwise prints the help or the
/// usage error.
pub(super) fn parse_and_run(
    mut context: CommandContext<'_>,
    execute: impl FnOnce(&Arguments, &mut CommandContext<'_>) -> Result<ExitCode, Diagnostic>,
) -> ExitCode {
    let inputs = context.inputs;
    let arguments = match parser::parse(&inputs.arguments, context.system) {
        Parsed::Command(arguments) => arguments,
        Parsed::Help(command) => return print_help(&help::help(command), context.console),
        Parsed::Version => return print_help(help::VERSION, context.console),
        Parsed::Incomplete(arguments, text) => {
            context.node = options::node(&arguments);
            format::print_missing_flags(&arguments, &mut context);
            return help::print_usage_error(Some(arguments.command), &text, &mut context);
        }
        Parsed::Refused(command, text) => {
            return help::print_usage_error(command, &text, &mut context);
        }
    };
    context.node = options::node(&arguments);
    context.is_json = arguments.has(Flag::Json);
    if arguments.command.exists_in_kafka() {
        context.syntax = Syntax::Kafka;
    }
    let without_secrets = |mut refusal: Diagnostic| {
        refusal.set_text(arguments.hide_secrets(refusal.text()));
        // A swallowed flag makes a value invalid, or a required flag absent, before it is reported.
        for mistake in arguments.mistakes() {
            let text = mistake.to_string();
            if !refusal.text().contains(&text) {
                refusal.set_text(format!("{}\nNote: {text}", refusal.text()));
            }
        }
        refusal
    };
    context.run(|context| execute(&arguments, context).map_err(without_secrets))
}

fn execute(
    arguments: &Arguments,
    context: &mut CommandContext<'_>,
) -> Result<ExitCode, Diagnostic> {
    match arguments.command {
        Command::Format => format::run(arguments, context),
        Command::Info if context.is_json => configured::run(&Task::Info, context),
        Command::Info => info::run(context),
        Command::VersionMapping => features::version_mapping(arguments, context),
        Command::FeatureDependencies => features::dependencies(arguments, context),
        Command::RandomUuid if context.is_json => {
            random_uuid::run_json(1, context.system, context.console)
        }
        Command::RandomUuid => Ok(random_uuid::run(1, context.system, context.console)),
        Command::Doctor => {
            context.node.ignored = arguments.ignored(doctor::parse_ignored_code)?;
            let is_verbose = arguments.has(Flag::Verbose);
            configured::run(&Task::Doctor { is_verbose }, context)
        }
        Command::Properties => properties::run(arguments, context),
        Command::Check => {
            let output = check::OutputFlags {
                prints_annotations: arguments.has(Flag::GitHub),
                is_verbose: arguments.has(Flag::Verbose),
                names_rules: arguments.has(Flag::Codes),
            };
            check::check_and_print(&options::check(arguments)?, output, context)
        }
    }
}
