//! The help, the usage errors and the version of `kafka-storage`.

use std::fmt::Write as _;

use krabka_format_command::names;
use krabka_format_formatter::{Code, ExitCode};

use crate::commands::configuration::{CommandContext, Syntax};
use crate::kafka_arguments::{Command, CommandFlags, Flag, FlagNames};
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

const fn flag_help(command: Option<Command>, flag: Flag) -> &'static str {
    let is_format = matches!(command, Some(Command::Format));
    match flag {
        Flag::Strict if is_format => "Refuse every warning, not only the unsafe ones",
        Flag::Ignore if is_format => {
            "Format despite this warning; repeatable. Adds to KRABKA_FORMAT_IGNORE"
        }
        Flag::ClusterId if is_format => {
            "The cluster id, used exactly as typed. With --kafka-version, a sole voter needs none"
        }
        Flag::Help => "Print this help",
        Flag::Config => "The node's server.properties",
        Flag::ClusterId => "The cluster id, used exactly as typed",
        Flag::AddScram => "Create a SCRAM user: 'SCRAM-SHA-256=[name=NAME,password=SECRET]'",
        Flag::IgnoreFormatted => "Skip directories that are already formatted",
        Flag::Release => "The metadata.version; by default that of the Kafka version",
        Flag::Feature => "A feature level, as NAME=LEVEL; repeatable",
        Flag::Standalone => "This controller is the only voter of a dynamic quorum",
        Flag::NoInitialControllers => "This broker or controller joins a dynamic quorum later",
        Flag::InitialControllers => "The initial controllers: ID@HOST:PORT:DIRECTORY_ID,…",
        Flag::AddScramFile => "A file of credentials, one per line; - for standard input",
        Flag::AddAcl => {
            "Create an ACL, with the keys principal, host, operation, permission and resource: \
             'principal=User:NAME,host=*,…,resource=Topic:NAME'; repeatable"
        }
        Flag::FoundUntil => {
            "Deadline for bootstrapping the cluster. After it, a node with an \
                             empty disk joins the existing quorum"
        }
        Flag::ReplacedNodes => {
            "The nodes that may replace a lost disk, or be new after --found-until. ID@TIME expires"
        }
        Flag::FromEnvironment => {
            "Read the configuration and the cluster id from environment variables"
        }
        Flag::Image => {
            "The container image that defines the variables: apache (the default), cp-kafka, \
             cp-server, confluent-local or bitnami"
        }
        Flag::Override => "Override a configuration key; repeatable",
        Flag::Output => {
            "Replace this file, with mode 0600. Only - prints secrets; by default standard output"
        }
        Flag::DryRun => "Print what would be written, and change nothing",
        Flag::Json => "Print one JSON object",
        Flag::Deep => "Read every batch and index",
        Flag::Ignore => {
            "Accept the findings with this code; repeatable. For doctor, a node that fails still counts"
        }
        Flag::Exclude => "Skip paths that match this .gitignore pattern; repeatable",
        Flag::ComposeFile => "Merge these compose files as docker compose -f does; repeatable",
        Flag::Tracked => "Read only the files that Git would commit",
        Flag::Each => "Check each server.properties separately, not as part of one cluster",
        Flag::Strict => {
            "Also exit with 4 if a node was checked only in part, or a note says that something may not work"
        }
        Flag::OutsideName => {
            "Assume that this host, or *.DOMAIN, resolves to a node, although no file defines \
             it; repeatable"
        }
        Flag::Verbose => "Print each note and each cluster, instead of grouping them",
        Flag::GitHub => "Also print the findings as GitHub Actions annotations",
        Flag::KafkaVersion => {
            "The Kafka version; by default that of the installed jars, or KAFKA_VERSION"
        }
        Flag::Codes => "End each note and error with its code in brackets",
        Flag::Version => "Print the version",
    }
}

fn flag_syntax(flag: Flag) -> String {
    let FlagNames { long, value, .. } = flag.names();
    format!("{long} {value}").trim_end().into()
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
    for flag in Command::flags(command).required {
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
    let CommandFlags { required, optional } = Command::flags(command);
    for flag in required.iter().chain(optional).chain(&[Flag::Codes]) {
        let names = [flag.names().short, &flag_syntax(*flag)].join(", ");
        write!(
            text,
            "\n  {}\n      {}",
            names.trim_start_matches(", "),
            flag_help(command, *flag)
        )
        .ok();
    }
    if let Some(example) = command.and_then(example) {
        text.extend(["\n\n", example]);
    }
    text
}
