//! The command line of `kafka-storage repair`.

use std::ffi::OsString;

use clap::{Arg, ArgAction, CommandFactory as _, FromArgMatches as _};
use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_command::usage::Usage;

use crate::commands::repair::RepairArguments;
use crate::operands::CommandLine;

/// Parses the command line of `kafka-storage`, if it is for `repair`. Kafka's tool has no such
/// command, so the flags and the exit codes are those of `krabka-format`.
pub(super) fn parse(
    inputs: &Inputs,
    system: &dyn System,
) -> Option<Result<RepairArguments, Usage>> {
    let (before, rest) = inputs.arguments.split_at_checked(inputs.command_index()?)?;
    let flags_before = before.iter().skip(1);
    // clap takes the first word for the name of the program.
    let words: Vec<OsString> = match rest {
        [first, second, ..] if first == names::HELP && second == names::REPAIR => {
            vec![names::REPAIR.into(), "--help".into()]
        }
        [first, after @ ..] if first == names::REPAIR => {
            let words = [first].into_iter().chain(flags_before).chain(after);
            words.cloned().collect()
        }
        _ => return None,
    };
    // The caller applies this flag.
    let codes = Arg::new("codes").long("codes").action(ArgAction::Count);
    let mut command = RepairArguments::command()
        .arg(codes.hide(true))
        .bin_name("kafka-storage repair")
        .override_usage("kafka-storage repair --finding <ID> [OPTIONS] <DIR>...");
    let mut line = CommandLine::new(&words, &mut command);
    line.split_lists(system);
    let matches = command.try_get_matches_from(line.arguments());
    let arguments = matches.and_then(|matches| RepairArguments::from_arg_matches(&matches));
    Some(arguments.map_err(|error| Usage::from_clap(error, inputs)))
}
