//! Builds clap's parser for the flags of `format`, which are at the top level of the command line.
//! `values.rs` parses most values.

use clap::{Arg, ArgAction, ArgGroup, Command, value_parser};
use krabka_format_formatter::ids::{DirectoryId, NodeId};
use krabka_format_formatter::internal::flags::{Flag, Value};

use super::help;
use super::secret::SecretText;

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
        Flag::LogDir => arg.required(true),
        Flag::NodeId => arg.required(true).value_parser(parse_node_id),
        Flag::DirectoryId => arg.value_parser(DirectoryId::parse_given),
        Flag::Standalone => arg
            .group(QUORUM_GROUP)
            .requires(Flag::ControllerListener.id()),
        Flag::InitialControllers | Flag::NoInitialControllers => arg.group(QUORUM_GROUP),
        Flag::AddScram => arg.value_parser(value_parser!(SecretText)),
        Flag::Ignore => arg.value_delimiter(','),
        Flag::Sandbox | Flag::Codes => arg.global(true),
        _ => arg,
    }
}

/// A node id below zero, as it was given.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NegativeNumber(pub(crate) i128);

/// Parses a node id. A negative id is accepted here. It is refused with Kafka's message after
/// the rest of the command line was parsed.
pub(super) fn parse_node_id(text: &str) -> Result<Result<NodeId, NegativeNumber>, String> {
    let range = "it must be a whole number from 0 to 2147483647";
    // krabka's formatter accepts blanks around the id, as a file or a template may leave them.
    let number: i128 = text.trim().parse().map_err(|_| range.to_owned())?;
    if number < 0 {
        return Ok(Err(NegativeNumber(number)));
    }
    let id = i32::try_from(number)
        .ok()
        .and_then(|id| NodeId::new(id).ok());
    id.map(Ok).ok_or_else(|| range.to_owned())
}
