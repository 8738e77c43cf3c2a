//! The help, the usage errors and the version of `kafka-storage`.

use std::fmt::Write as _;

use krabka_format_command::names;
use krabka_format_formatter::internal::flags::{Flag, Value};
use krabka_format_formatter::{Code, ExitCode};

use crate::commands::configuration::{CommandContext, Syntax};
use crate::kafka_arguments::Command;
use crate::render;

pub(super) const VERSION: &str = concat!(
    "kafka-storage of krabka-format ",
    env!("CARGO_PKG_VERSION"),
    ", a drop-in replacement for Kafka's tool"
);

/// The examples fit 60 columns, since a terminal would break a longer line without a backslash.
const FORMAT_EXAMPLE: &str = "\
Example, for the only controller of a new cluster:
  krabka-format kafka-storage format -t \"$CLUSTER_ID\" \\
    -c server.properties --standalone \\
    --kafka-version 4.3.1";

const PROPERTIES_EXAMPLE: &str = "\
Example:
  krabka-format kafka-storage properties \\
    --from-environment --output server.properties";

const fn example(command: Command) -> Option<&'static str> {
    match command {
        Command::Format => Some(FORMAT_EXAMPLE),
        Command::Properties => Some(PROPERTIES_EXAMPLE),
        Command::Info
        | Command::VersionMapping
        | Command::FeatureDependencies
        | Command::RandomUuid
        | Command::Doctor
        | Command::Check => None,
    }
}

const fn command_help(command: Command) -> &'static str {
    match command {
        Command::Info => "Show whether the log directories are formatted",
        Command::Format => "Format the log directories",
        Command::VersionMapping => "Print the default feature levels of a metadata.version",
        Command::FeatureDependencies => "Print the dependencies of a feature level",
        Command::RandomUuid => "Generate a cluster id or a directory id",
        Command::Doctor => "Report whether the node will start, and how to fix it",
        Command::Check => "Check the configuration of a cluster before it starts",
        Command::Properties => "Write a server.properties from environment variables",
    }
}

fn flag_syntax(flag: Flag) -> String {
    match flag.value() {
        Value::Switch => flag.long().into(),
        Value::Single(name, _) | Value::Repeated(name, _) => format!("{} {name}", flag.long()),
    }
}

/// Prints the usage and what is wrong, and returns the exit code of the process.
pub(super) fn print_usage_error(
    command: Option<Command>,
    text: &str,
    context: &mut CommandContext<'_>,
) -> ExitCode {
    if command.is_none_or(Command::exists_in_kafka) {
        context.syntax = Syntax::Kafka;
    }
    // The output of `properties` is a configuration file.
    if context.inputs.has_switch("--json") && command != Some(Command::Properties) {
        context.print_data(context.syntax.refusal_json(Code::Usage, text));
    }
    let text = format!("{}\nkafka-storage: error: {text}", usage(command));
    context
        .console
        .print_all(&render::ending(Code::Usage, &text));
    context.syntax.exit_code(ExitCode::Usage)
}

fn usage(command: Option<Command>) -> String {
    let mut line = format!(
        "usage: kafka-storage {}",
        command.map_or("COMMAND", Command::name)
    );
    for flag in command.map_or_default(Command::required_flags) {
        let syntax = flag_syntax(*flag);
        if command == Some(Command::Properties) {
            let environment = flag_syntax(Flag::FromEnvironment);
            line.extend([" (", &environment, " | ", &syntax, ")"]);
        } else {
            line.extend([" ", &syntax]);
        }
    }
    line + if command == Some(Command::Check) {
        " [OPTIONS] [FILE]..."
    } else {
        " [OPTIONS]"
    }
}

pub(super) fn help(command: Option<Command>) -> String {
    let mut text = format!(
        "{}\n\n{}.\n",
        usage(command),
        command.map_or(VERSION, command_help)
    );
    if command.is_none() {
        text.push_str("\ncommands:\n");
        for command in Command::ALL {
            writeln!(text, "  {:22}{}", command.name(), command_help(command)).ok();
        }
        writeln!(
            text,
            "  {:22}Apply a fix that doctor suggested",
            names::REPAIR
        )
        .ok();
    }
    text.push_str("\noptions:");
    let in_table = Command::in_table(command);
    for flag in in_table.flags() {
        let short = flag.short().map_or_default(|short| format!("-{short}, "));
        let help = flag.drop_in_help(in_table);
        write!(text, "\n  {short}{}\n      {help}", flag_syntax(flag)).ok();
    }
    if let Some(example) = command.and_then(example) {
        text.extend(["\n\n", example]);
    }
    text
}
