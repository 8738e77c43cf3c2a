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

use krabka_format_command::names;
use krabka_format_command::system::{Inputs, System};
use krabka_format_command::usage::Usage;

use crate::invocation;
use crate::operands::CommandLine;

/// Rewrites the command line so that each path is a separate argument, and checks those paths.
///
/// # Errors
/// A path is clearly not what the command needs.
pub fn resolve_path_arguments<'a>(
    inputs: &'a Inputs,
    system: &dyn System,
) -> Result<Cow<'a, Inputs>, Usage> {
    let mut inputs = Cow::Borrowed(inputs);
    if !matches!(
        inputs.command(),
        Some(names::DOCTOR | names::INFO | names::QUORUM | names::REPAIR)
    ) {
        return Ok(inputs);
    }
    let mut command = invocation::command();
    let matches = command.try_get_matches_from_mut(&inputs.arguments).ok();
    // Step 4 reports a usage error.
    let Some((name, matches)) = matches.and_then(|mut all| all.remove_subcommand()) else {
        return Ok(inputs);
    };

    let mut line = CommandLine::new(&inputs.arguments, &mut command);
    line.split_lists(system);
    let mut expanded = line.clone();
    if name == names::QUORUM {
        expanded.expand_report_folders(system);
    }
    let arguments = expanded.arguments();
    if arguments != inputs.arguments {
        inputs.to_mut().arguments = arguments;
    }

    mistaken_paths::check_config(&matches, system)
        .and_then(|()| mistaken_paths::check_operands(&name, &line, system))
        .map_err(|usage| usage.with_output_flags(&inputs))?;
    Ok(inputs)
}
