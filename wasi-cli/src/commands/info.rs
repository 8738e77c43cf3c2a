//! `krabka-format info`: the state of log directories.

use clap::Parser;
use krabka_format_command::console::Console;
use krabka_format_command::exit::finish;
use krabka_format_command::names;
use krabka_format_command::system::System;
use krabka_format_command::usage::Usage;
use krabka_format_disks::info::Info;
use krabka_format_formatter::ExitCode;

use super::configuration::{ConfigurationArguments, NodeOptions};
use super::directories::DirectoryArguments;
use crate::render;

/// The arguments of `info`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = names::INFO,
    bin_name = "krabka-format info",
    override_usage = "krabka-format info [OPTIONS] <DIR>...\n       krabka-format info [OPTIONS] -c <FILE>",
    about = "Show whether and how log directories are formatted",
    long_about = None,
    after_long_help = AFTER_LONG_HELP,
    disable_version_flag = true,
)]
pub(crate) struct InfoArguments {
    #[command(flatten)]
    directories: DirectoryArguments,

    #[command(flatten)]
    configuration: ConfigurationArguments,

    /// The Kafka version whose rules apply to --config or --from-environment
    #[arg(long, value_name = "VERSION", conflicts_with_all = ["directories", "log_dir"])]
    kafka_version: Option<String>,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

impl InfoArguments {
    /// Returns the node's options, if `--config` or `--from-environment` was passed.
    pub(crate) fn node_options(&self) -> Option<NodeOptions> {
        Some(NodeOptions {
            kafka_version: self.kafka_version.clone(),
            ..self.configuration.node()?
        })
    }
}

const AFTER_LONG_HELP: &str = "\
Shows the ids and the settings that the node was formatted with, and changes \
nothing. Use dump --state for the current features, voters, users and ACLs, and \
doctor to find out whether the node will start.

Examples:
  krabka-format info /data/1 /data/2
  krabka-format info -c server.properties

Exit codes:
  0  all log directories are formatted, and agree with each other
  1  a log directory is not formatted yet, and can be formatted
  2  invalid command line
  3  corrupt files, mismatched ids, or an unformatted directory with other files
  4  something cannot be read";

/// One invocation of `info`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InfoInvocation {
    /// The paths, with the metadata log directory first.
    pub paths: Vec<String>,
    /// True if the answer is JSON.
    pub json: bool,
}

impl InfoInvocation {
    pub(crate) fn new(arguments: &InfoArguments) -> Result<Self, Usage> {
        let paths = arguments.directories.resolve()?.paths;
        let json = arguments.json;
        Ok(Self { paths, json })
    }
}

/// Prints the state of the log directories, and returns the exit code.
pub(crate) fn run(
    invocation: &InfoInvocation,
    system: &dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    let info = Info::look(system.filesystem(), &invocation.paths);
    for note in &info.notes {
        console.print(&render::note(note));
    }
    if invocation.json {
        console.print(&render::data(info.to_json()));
    } else {
        console.print_all(&render::info(&info));
    }
    finish(info.exit_code, console)
}
