//! Matches a command line against the flags of `format`, and those of the other commands.

use clap::{Arg, ArgMatches, Command};
use krabka_format_formatter::internal::binder::check_values;
use krabka_format_formatter::internal::flags::Flag;

use super::syntax::{OwnSyntax, describe_mistake};
use super::{flags, help};
use crate::names;
use crate::system::Inputs;
use crate::usage::Usage;
use crate::usage::tips::{self, Program};

/// The width of the help if no terminal shows it.
pub const PIPE_HELP_WIDTH: usize = 80;

/// The flags that every command has.
#[derive(Debug, Clone, Copy, Default)]
pub struct GlobalFlags {
    /// True for `--sandbox`.
    pub sandbox: bool,
    /// True for `--codes`.
    pub codes: bool,
}

impl GlobalFlags {
    /// Reads the flags, whether they stand before or after a subcommand.
    pub fn from_matches(matches: &ArgMatches) -> Self {
        Self {
            sandbox: matches.get_flag(Flag::Sandbox.id()),
            codes: matches.get_flag(Flag::Codes.id()),
        }
    }
}

/// Returns whether any word is the name of another command. It may also be the value of a flag.
pub fn may_name_another_command(inputs: &Inputs) -> bool {
    let mut words = inputs.arguments.iter().skip(1);
    words.any(|word| names::SUBCOMMANDS.iter().any(|name| word == name))
}

/// Builds the top level of the command line. With a subcommand, no flag of `format` is required.
pub fn command() -> Command {
    // Without `term_width`, clap uses the width of the terminal, up to the maximum.
    flags::command()
        .max_term_width(100)
        .subcommand_negates_reqs(true)
        .disable_help_subcommand(true)
}

/// Builds a parser for `format` only. The other commands are hidden stubs that accept any
/// arguments, so their code is not linked.
pub fn format_only_command() -> Command {
    let any = Arg::new("any").num_args(0..).allow_hyphen_values(true);
    let other = |name| Command::new(name).hide(true).disable_help_flag(true);
    let others = names::SUBCOMMANDS.map(|name| other(name).arg(&any));
    let usage = help::USAGE.lines().next().unwrap_or_default();
    command()
        .term_width(PIPE_HELP_WIDTH)
        .override_usage(usage)
        .subcommands(others)
}

/// Matches the arguments against `command`. After the verb `format`, no other command may follow.
///
/// # Errors
/// The help, the version, or an argument that clap rejects.
pub fn matches(
    mut command: Command,
    program: Program,
    inputs: &Inputs,
) -> Result<ArgMatches, Usage> {
    let verb = inputs
        .command_index()
        .filter(|_| inputs.command() == Some(names::FORMAT));
    if verb.is_some() {
        // The caller has fitted the examples to its program and its terminal.
        let examples = command.get_after_long_help().cloned().unwrap_or_default();
        command = match program {
            Program::Full => flags::command().after_long_help(examples),
            Program::Init => for_init(flags::command()),
        };
    }
    let words = inputs.arguments.iter().enumerate();
    let words: Vec<_> = words
        .filter(|(at, _)| Some(*at) != verb)
        .map(|(_, word)| word)
        .collect();
    let matches = command.try_get_matches_from_mut(&words);
    matches.map_err(|error| {
        // An invalid value may be the flag that clap misses, as after `--cluster-id $UNSET`.
        if error.use_stderr()
            && let Ok(partial) = flags::command()
                .ignore_errors(true)
                .try_get_matches_from(&words)
            && let Err(text) = check_values(&OwnSyntax {
                matches: &partial,
                inputs,
            })
        {
            return Usage::bare(text);
        }
        let mistake = || describe_mistake(inputs);
        let mistake = (!may_name_another_command(inputs)).then(mistake).flatten();
        match mistake {
            Some(text) if error.use_stderr() => Usage::new(text),
            _ => {
                let advice = tips::for_error(&error, inputs, program);
                Usage::with_advice(error, advice, inputs)
            }
        }
    })
}

/// Removes from the help what the program for init containers lacks. Its flags still parse.
pub(crate) fn for_init(command: Command) -> Command {
    let voters = "Bootstrap a dynamic quorum with these controllers, each as \
                  `ID@HOST:PORT:DIRECTORY_ID`; repeatable or comma-separated";
    let (without_drop_in, _) = help::AFTER_LONG_HELP.rsplit_once('\n').unwrap_or_default();
    command
        .override_usage(help::USAGE.lines().next().unwrap_or_default())
        .after_long_help(without_drop_in)
        .mut_args(|flag| match flag.get_id().as_str() {
            "sandbox" => flag.hide(true),
            "codes" => flag.help("Append its code to each note, warning and error"),
            "initial-controllers" => flag.help(voters),
            _ => flag,
        })
}
