//! Lists the commands in `--help` in two tiers. clap has only one heading for all commands.

use clap::Command;
use krabka_format_command::names;

use super::wrap::{WRITTEN_WIDTH, fill, text_column};

/// The commands for an outage. Every other command belongs to the formatter and to `check`.
const OUTAGE_COMMANDS: [&str; 5] = [
    names::DOCTOR,
    names::REPAIR,
    names::QUORUM,
    names::RESTORE,
    names::DUMP,
];

const FORMAT_HEADING: &str = "Commands to format and check:";
const OUTAGE_HEADING: &str = "Tools for an outage, which are less proven than the formatter:";

/// clap's default layout, with the tiers in place of its list of commands.
const TEMPLATE: &str =
    "{about-with-newline}\n{usage-heading} {usage}\n\n{before-help}{all-args}{after-help}";

/// Replaces the list of subcommands in the help. The subcommands are then hidden, so man pages and
/// completions need the original command.
pub(crate) fn with_tiers(command: Command) -> Command {
    let (outage, format): (Vec<&Command>, Vec<&Command>) = command
        .get_subcommands()
        .partition(|subcommand| OUTAGE_COMMANDS.contains(&subcommand.get_name()));
    let tiers = [tier(FORMAT_HEADING, &format), tier(OUTAGE_HEADING, &outage)];
    command
        .before_help(tiers.join("\n\n"))
        .help_template(TEMPLATE)
        .mut_subcommands(|subcommand| subcommand.hide(true))
}

fn tier(heading: &str, commands: &[&Command]) -> String {
    let name_width = names::SUBCOMMANDS.map(str::len).into_iter().max();
    let name_width = name_width.unwrap_or_default();
    let mut lines = vec![heading.to_owned()];
    for command in commands {
        let name = command.get_name();
        let about = command.get_about().cloned().unwrap_or_default();
        let row = format!("  {name:name_width$}  {about}");
        lines.push(fill(&row, WRITTEN_WIDTH, text_column(&row)));
    }
    lines.join("\n")
}
