//! The command line of `kafka-storage repair`.

use std::ffi::OsString;

use clap::{CommandFactory as _, FromArgMatches as _};
use krabka_format_command::form::{Form, Inputs};
use krabka_format_command::names;
use krabka_format_command::usage::Usage;

use crate::commands::repair::RepairArguments;
use crate::operands::split_lists;
use crate::terminal::fitted_to_terminal;

/// Parses the command line of `kafka-storage`, if it is for `repair`. Kafka's tool has no such
/// command, so the flags and the exit codes are those of `krabka-format`.
pub(super) fn parse(inputs: &Inputs, form: &dyn Form) -> Option<Result<RepairArguments, Usage>> {
    // The caller applies `--codes`.
    let words = inputs
        .arguments
        .iter()
        .skip(1)
        .filter(|word| *word != "--codes");
    let mut words: Vec<OsString> = words.cloned().collect();
    if matches!(words.as_slice(), [first, second, ..] if first == names::HELP && second == names::REPAIR)
    {
        words = vec![names::REPAIR.into(), "--help".into()];
    } else if inputs.command() != Some(names::REPAIR) {
        return None;
    }
    let command = fitted_to_terminal(RepairArguments::command())
        .bin_name("kafka-storage repair")
        .override_usage("kafka-storage repair --finding <ID> [OPTIONS] <DIR>...");
    if let Ok(matches) = command.clone().try_get_matches_from(&words) {
        split_lists(&mut words, &matches, form);
    }
    let matches = command.try_get_matches_from(words);
    let arguments = matches.and_then(|matches| RepairArguments::from_arg_matches(&matches));
    Some(arguments.map_err(|error| Usage::from_clap(error, inputs)))
}
