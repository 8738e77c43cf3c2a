//! The help and the version.

use std::fmt::Write as _;

use super::arguments::{Command, Flag};

pub(super) const VERSION: &str = concat!(
    "kafka-storage of krabka-format ",
    env!("CARGO_PKG_VERSION"),
    ", a stand-in for the tool of Apache Kafka"
);

const fn purpose(command: Command) -> &'static str {
    match command {
        Command::Info => "Shows whether the log directories are formatted",
        Command::Format => "Formats the log directories",
        Command::VersionMapping => "Prints the feature levels of a release",
        Command::FeatureDependencies => "Prints what a feature level depends on",
        Command::RandomUuid => "Prints a new id",
        Command::Doctor => "Says whether the node will start, and what helps",
        Command::Check => "Checks server.properties, compose files, manifests, or flags",
        Command::Properties => "Writes a server.properties from variables",
    }
}

const fn effect(command: Option<Command>, flag: Flag) -> &'static str {
    let is_format = matches!(command, Some(Command::Format));
    match flag {
        Flag::Strict if is_format => {
            "Refuse a format that has warnings, before anything is written"
        }
        Flag::Ignore if is_format => "Let --strict accept the warning with this code; repeatable",
        Flag::Help => "Print this help",
        Flag::Config => "The node's server.properties",
        Flag::ClusterId => "The cluster id, which is kept as typed",
        Flag::AddScram => "A first user: 'SCRAM-SHA-256=[name=NAME,password=SECRET]'",
        Flag::IgnoreFormatted => "Leave formatted directories as they are",
        Flag::Release => "The release for the feature levels; by default Kafka's own",
        Flag::Feature => "A feature level, as NAME=LEVEL; repeatable",
        Flag::Standalone => "This controller is the only voter of a dynamic quorum",
        Flag::NoInitialControllers => "This controller joins a dynamic quorum later",
        Flag::InitialControllers => "The first voters: ID@HOST:PORT:DIRECTORY_ID,…",
        Flag::AddScramFile => "A file of credentials, one per line; - for standard input",
        Flag::FoundUntil => "After this time, an empty directory joins, and starts no cluster",
        Flag::ReplacedNodes => {
            "The nodes that may get a new disk under --strict, or after --found-until"
        }
        Flag::FromEnvironment => {
            "Take the keys and the cluster id from variables, not from --config"
        }
        Flag::Image => {
            "The image whose variables they are: apache (the default), cp-kafka, cp-server, \
                        confluent-local or bitnami"
        }
        Flag::Override => "Set a key, whatever the file or the variables say; repeatable",
        Flag::Output => "Replace this file, with mode 0600; by default standard output",
        Flag::DryRun => "Print what would be written, and change nothing",
        Flag::Json => "Print one JSON object",
        Flag::Deep => "Read every batch and index",
        Flag::Ignore => {
            "Accept the findings with this code; repeatable. For doctor, a node that fails still counts"
        }
        Flag::Exclude => "Leave out the paths that fit this line of a .gitignore; repeatable",
        Flag::ComposeFile => "Merge these compose files as docker compose -f does; repeatable",
        Flag::Each => "Check each server.properties by itself, not as a node of one cluster",
        Flag::Strict => "Exit with 4 if there is no node, or if one was not fully checked",
        Flag::OutsideName => {
            "Trust that this host, or *.DOMAIN, leads to a node, although no file gives it; repeatable"
        }
        Flag::Verbose => "Print each note and each cluster, instead of grouping them",
        Flag::GitHub => "Also print the findings as annotations of GitHub Actions",
        Flag::KafkaVersion => {
            "The Kafka to stand in for; by default that of the jars, or KAFKA_VERSION"
        }
        Flag::Codes => "End each note and error with its code in brackets",
        Flag::Version => "Print the version",
    }
}

fn spelled(flag: Flag) -> String {
    let (long, _, value) = flag.names();
    format!("{long} {value}").trim_end().into()
}

pub(super) fn usage(command: Option<Command>) -> String {
    let mut line = format!(
        "usage: kafka-storage {}",
        command.map_or("COMMAND", Command::name)
    );
    for flag in Command::flags(command).0 {
        line.extend([" ", &spelled(*flag)]);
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
        command.map_or(VERSION, purpose)
    );
    if command.is_none() {
        text.push_str("\ncommands:\n");
        for command in Command::ALL {
            writeln!(text, "  {:22}{}", command.name(), purpose(command)).ok();
        }
        writeln!(text, "  {:22}Carries out a remedy of doctor", "repair").ok();
    }
    text.push_str("\noptions:");
    let (required, others) = Command::flags(command);
    for flag in required.iter().chain(others).chain(&[Flag::Codes]) {
        let names = [flag.names().1, &spelled(*flag)].join(", ");
        write!(
            text,
            "\n  {}\n      {}",
            names.trim_start_matches(", "),
            effect(command, *flag)
        )
        .ok();
    }
    text
}
