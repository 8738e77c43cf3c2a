//! The argument handling around clap. A command line passes through these steps in order:
//!
//! | step | module | job |
//! |---|---|---|
//! | 1 | `operands` | expands comma-separated lists and folders of reports |
//! | 2 | `mistaken_paths` | rejects a path that is clearly not a log directory |
//! | 3 | `usage::overview` | handles `-h` and `help` |
//! | 4 | clap | parses the flags |
//! | 5 | `usage::tips` | adds advice to clap's error |
//!
//! Steps 1 and 2 read the file system, and are run by [`resolve_path_arguments`]. Steps 3 to 5 do
//! not, and are run by [`Typed::parse`](crate::Typed::parse).

mod mistaken_paths;

use std::borrow::Cow;

use clap::ArgMatches;
use krabka_format_command::form::{Form, Inputs};
use krabka_format_command::names;
use krabka_format_command::usage::Usage;

use crate::{invocation, operands};

/// Rewrites the command line so that each path is a separate argument, and checks those paths.
///
/// # Errors
/// A path is clearly not what the command needs.
pub fn resolve_path_arguments<'a>(
    inputs: &'a Inputs,
    form: &dyn Form,
) -> Result<Cow<'a, Inputs>, Usage> {
    let mut inputs = Cow::Borrowed(inputs);
    let Some((command, matches)) = parse_directory_command(&inputs) else {
        return Ok(inputs);
    };

    let mut words = inputs.arguments.clone();
    let paths = operands::split_lists(&mut words, &matches, form);
    if command == names::QUORUM {
        operands::expand_report_folders(&mut words, &paths, form);
    }
    if words != inputs.arguments {
        inputs.to_mut().arguments = words;
    }

    mistaken_paths::check_config(&matches, form)
        .and_then(|()| mistaken_paths::check_operands(&command, &paths, &inputs, form))
        .map_err(|usage| usage.with_output_flags(&inputs))?;
    Ok(inputs)
}

/// Returns the name and the flags of a command whose operands are log directories. Returns `None`
/// for other commands, and for a usage error, which step 4 reports.
fn parse_directory_command(inputs: &Inputs) -> Option<(String, ArgMatches)> {
    if !matches!(
        inputs.command()?,
        names::DOCTOR | names::INFO | names::QUORUM | names::REPAIR
    ) {
        return None;
    }
    let matches = invocation::command().try_get_matches_from(&inputs.arguments);
    matches.ok()?.remove_subcommand()
}
