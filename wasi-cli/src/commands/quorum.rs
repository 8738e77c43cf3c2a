//! `krabka-format quorum`: compares the disks of several nodes, and reports whether they can elect
//! a leader.

use std::mem;

use clap::Parser;
use clap::builder::NonEmptyStringValueParser;
use krabka_format_command::console::Console;
use krabka_format_command::exit::{finish, print_usage};
use krabka_format_command::names;
use krabka_format_command::system::System;
use krabka_format_command::usage::Usage;
use krabka_format_disks::quorum::describe;
use krabka_format_formatter::ExitCode;
use krabka_format_formatter::internal::binder::log_directories;

use super::config_files::{
    CONFIG_FILES, ConfigFiles, ConfiguredDirectories, Selection, WithDirectories,
};
use crate::render;

/// The arguments of `quorum`.
#[derive(Debug, Clone, PartialEq, Eq, Parser)]
#[command(
    name = names::QUORUM,
    bin_name = "krabka-format quorum",
    about = "Compare the disks of several nodes, and report whether they can elect a leader",
    long_about = None,
    after_long_help = AFTER_LONG_HELP,
    disable_version_flag = true,
    mut_arg(CONFIG_FILES, |flag| flag.help("Read the log directories of this server.properties")),
)]
pub struct QuorumInvocation {
    /// A node's log directory or a copy of it, a report (the --json output for one node), or a
    /// directory of reports; at most 100
    #[arg(value_name = "DIR", required_unless_present_any = ["log_dir", CONFIG_FILES], value_parser = NonEmptyStringValueParser::new())]
    pub directories: Vec<String>,

    /// All remaining log directories of a single node, including metadata.log.dir. A replica in
    /// none of them counts as lost; repeatable or comma-separated
    #[arg(long, value_name = "DIR", conflicts_with = "directories")]
    log_dir: Vec<String>,

    /// Print one JSON object
    #[arg(long)]
    pub json: bool,

    #[command(flatten)]
    pub(crate) configs: ConfigFiles,
}

const AFTER_LONG_HELP: &str = "\
Compares metadata logs and replicas, and reports whether the cluster needs a \
restore. Pass the directories of all surviving controllers and brokers. It \
changes nothing, and opens no network connection.

Examples:
  krabka-format quorum controller-1 controller-2 broker-4

  ssh node-1 krabka-format quorum --json --log-dir /var/lib/kafka > 1.json
  ssh node-4 krabka-format quorum --json --log-dir /disk1,/disk2 > 4.json
  krabka-format quorum 1.json 4.json

Exit codes:
  0  the disks agree, and can elect a leader. The report of one node among
     several needs no majority, and may show lost records
  2  invalid command line
  3  the disks elect no leader or belong to different quorums, one is missing
     or corrupt, the voters are behind, or records would be lost
  4  something could not be read, or a possible leader may lack records";

/// The maximum number of directories. Each has a buffer and two open handles.
const MAX_DIRECTORIES: usize = 100;

impl QuorumInvocation {
    /// Moves the values of `--log-dir` into `directories`, and enforces the limit on their number.
    pub(crate) fn validate(mut self) -> Result<Self, Usage> {
        if !self.log_dir.is_empty() {
            if self.configs.files().len() > 1 {
                return Err(Usage::new(
                    "--log-dir lists the directories of one node, so it takes at most one --config",
                ));
            }
            self.directories = log_directories(&self.log_dir).map_err(Usage::new)?;
        }
        self.check_directory_count()?;
        Ok(self)
    }

    /// Adds the directories of `-c` to the typed ones.
    ///
    /// # Errors
    /// The exit code, if a configuration names no log directories or too many. The reason was
    /// printed.
    pub fn with_directories(
        &self,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Result<WithDirectories<Self>, ExitCode> {
        let mut invocation = self.clone();
        let configs = mem::take(&mut invocation.configs);
        let directories =
            configs.read_directories(Selection::AllDirectories, self.json, system, console)?;
        // A configuration lists all directories of its node, as `--log-dir` does.
        if configs.files().len() == 1 && self.directories.is_empty() {
            invocation.log_dir.clone_from(&directories);
        }
        configs.insert(&directories, &mut invocation.directories);
        if !directories.is_empty() {
            invocation.check_directory_count().map_err(|usage| {
                let json = self.json;
                print_usage(&Usage { json, ..usage }, console)
            })?;
        }
        Ok(WithDirectories {
            invocation,
            configured: ConfiguredDirectories(directories),
        })
    }

    fn check_directory_count(&self) -> Result<(), Usage> {
        let why = "there are more than 100 directories. Leave out some brokers";
        match self.directories.get(MAX_DIRECTORIES) {
            Some(extra) => Err(Usage::invalid_value(extra, "<DIR>", why)),
            None => Ok(()),
        }
    }
}

/// Prints the description, and returns the exit code.
pub(crate) fn run(
    invocation: &QuorumInvocation,
    system: &mut dyn System,
    console: &mut dyn Console,
) -> ExitCode {
    let invocation = &match invocation.with_directories(system, console) {
        Ok(complete) => complete.invocation,
        Err(exit_code) => return exit_code,
    };
    let open = |path: &str| system.open_input_file(path);
    let is_one_node = !invocation.log_dir.is_empty();
    let paths = &invocation.directories;
    let answer = describe(
        paths,
        is_one_node,
        invocation.json,
        system.filesystem(),
        &open,
    );
    if invocation.json {
        console.print(&render::data(answer.to_json()));
    } else {
        console.print_all(&render::quorum_result(&answer, console.screen()));
    }
    finish(answer.exit_code, console)
}
