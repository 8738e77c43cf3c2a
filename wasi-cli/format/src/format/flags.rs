//! Builds clap's parser for the flags of `format`, which are at the top level of the command line.
//! The core parses their values.

use std::convert::Infallible;

use clap::{Arg, ArgAction, ArgGroup, Command};
use krabka_format_formatter::internal::flags::{Flag, Value};
use zeroize::Zeroizing;

use super::help;

/// The group of the flags that exclude each other.
const QUORUM_GROUP: &str = "quorum";

/// Builds the parser of a format.
pub(super) fn command() -> Command {
    let mut command = Command::new("krabka-format")
        .bin_name("krabka-format")
        .version(env!("CARGO_PKG_VERSION"))
        .override_usage(help::USAGE)
        .about(help::ABOUT)
        .after_help(help::AFTER_HELP)
        .after_long_help(help::AFTER_LONG_HELP)
        .group(ArgGroup::new(QUORUM_GROUP));
    // clap adds `--help` and `--version` itself.
    for flag in Flag::ALL {
        if let Some((heading, help)) = flag.help() {
            command = command.arg(to_arg(flag).help_heading(heading).help(help));
        }
    }
    command
}

fn to_arg(flag: Flag) -> Arg {
    let arg = Arg::new(flag.id()).long(flag.id()).short(flag.short());
    let arg = match flag.value() {
        Value::Switch => arg.action(ArgAction::SetTrue),
        Value::Single(name, _) => arg.action(ArgAction::Set).value_name(name),
        Value::Repeated(name, _) => arg.action(ArgAction::Append).value_name(name),
    };
    let arg = arg.allow_hyphen_values(flag.allows_leading_hyphen());
    match flag {
        Flag::KafkaVersion => arg.conflicts_with(Flag::KrabkaVersion.id()),
        Flag::LogDir | Flag::NodeId => arg.required(true),
        Flag::Standalone => arg
            .group(QUORUM_GROUP)
            .requires(Flag::ControllerListener.id()),
        Flag::InitialControllers | Flag::NoInitialControllers => arg.group(QUORUM_GROUP),
        // The copy that clap keeps of a credential is overwritten when it is dropped.
        Flag::AddScram => {
            arg.value_parser(|text: &str| Ok::<_, Infallible>(Zeroizing::new(text.to_owned())))
        }
        Flag::Sandbox | Flag::Codes => arg.global(true),
        _ => arg,
    }
}
