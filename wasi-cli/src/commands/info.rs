//! `krabka-format info`: the state of log directories.

use clap::Parser;
use krabka_format_disks::info::Info;
use krabka_format_formatter::ExitCode;

use super::configuration::{ConfigurationArguments, NodeOptions};
use super::directories::DirectoryArguments;
use crate::console::Console;
use crate::ending::close;
use crate::form::Form;
use crate::render;
use crate::usage::Usage;

/// The arguments of `info`.
#[derive(Debug, Clone, Parser)]
#[command(
    name = "info",
    bin_name = "krabka-format info",
    override_usage = "krabka-format info [OPTIONS] <DIR>...\n       krabka-format info [OPTIONS] -c <FILE>",
    about = "Shows the state of log directories, and the problems that keep a node from starting",
    long_about = None,
    after_long_help = LONG_END,
    disable_version_flag = true,
)]
pub(crate) struct InfoArguments {
    #[command(flatten)]
    directories: DirectoryArguments,

    #[command(flatten)]
    configuration: ConfigurationArguments,

    /// Print one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

impl InfoArguments {
    /// Returns the node, if a configuration names the log directories.
    pub(crate) fn configured(&self) -> Option<NodeOptions> {
        self.configuration.node()
    }
}

const LONG_END: &str = "\
This command changes nothing. A node that has run since the formatting may have
changed features, voters, users and access control entries: dump --state shows
their current state, and doctor says whether the node will start.

Examples:
  krabka-format info /data/1 /data/2
  krabka-format info -c server.properties

Exit codes:
  0  all log directories are formatted, and agree with each other
  1  a log directory is not formatted yet, and a run could format it
  2  the command line does not parse
  3  somebody has to look at the directories
  4  something cannot be read";

/// The log directories that `info` reads, and the form of its answer.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct InfoInvocation {
    /// The paths, with the metadata log directory first.
    pub paths: Vec<String>,
    /// True if the answer is JSON.
    pub json: bool,
}

impl InfoInvocation {
    pub(crate) fn new(arguments: &InfoArguments) -> Result<Self, Usage> {
        let ((paths, _), json) = (arguments.directories.paths()?, arguments.json);
        Ok(Self { paths, json })
    }
}

/// Prints the state of the log directories, and returns the exit code.
pub(crate) fn run(
    invocation: &InfoInvocation,
    form: &dyn Form,
    console: &mut dyn Console,
) -> ExitCode {
    let info = Info::look(form.filesystem(), &invocation.paths);
    for note in &info.notes {
        console.print(&render::remark(note));
    }
    if invocation.json {
        console.print(&render::answer(info.to_json()));
    } else {
        console.print_all(&render::info(&info));
    }
    close(info.exit_code, console)
}
