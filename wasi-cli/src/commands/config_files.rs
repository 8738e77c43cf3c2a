//! `-c FILE` for `check`, `dump` and `quorum`, where a configuration stands for paths.

use clap::{ArgMatches, Args, ValueHint};
use krabka_format_command::console::Console;
use krabka_format_command::system::{Inputs, System};
use krabka_format_config::properties::Storage;
use krabka_format_formatter::ExitCode;

use super::configuration::{CommandContext, NodeOptions, load, variable};
use crate::operands::as_operand;

/// The id of the flag, for its help in each command.
pub(crate) const CONFIG_FILES: &str = "config_files";

// Not a doc comment, because clap would print it in the help.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
#[group(skip)]
pub(crate) struct ConfigFiles {
    #[arg(
        id = CONFIG_FILES, short = 'c', long = "config", value_name = "FILE",
        value_hint = ValueHint::FilePath, allow_hyphen_values = true
    )]
    files: Vec<String>,

    /// The number of paths that were typed before the first `-c`.
    #[arg(skip)]
    position: usize,

    /// The program's path, which is used to find Kafka's jars.
    #[arg(skip)]
    program: Inputs,
}

/// The directories of a node that a command needs.
#[derive(Clone, Copy)]
pub(crate) enum Selection {
    MetadataLogDirectory,
    AllDirectories,
}

impl ConfigFiles {
    /// Records where the flag stands among the values of `path_ids`, so that paths keep their order.
    pub(crate) fn locate(&mut self, matches: &ArgMatches, path_ids: &[&str], inputs: &Inputs) {
        let Some(flag_index) = matches.index_of(CONFIG_FILES) else {
            return;
        };
        let indices = path_ids.iter().filter_map(|id| matches.indices_of(id));
        self.position = indices
            .flatten()
            .filter(|index| *index < flag_index)
            .count();
        self.program = inputs.without_arguments();
    }

    pub(crate) fn files(&self) -> &[String] {
        &self.files
    }

    /// Inserts the paths for which the flag stands among the typed paths.
    pub(crate) fn insert(&self, paths: &[String], typed: &mut Vec<String>) {
        let position = self.position.min(typed.len());
        typed.splice(position..position, paths.iter().cloned());
    }

    /// Reads the log directories from the configurations.
    ///
    /// # Errors
    /// The exit code, if a configuration names no log directories. The reason was printed.
    pub(crate) fn read_directories(
        &self,
        selection: Selection,
        is_json: bool,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Result<Vec<String>, ExitCode> {
        let mut directories = Vec::new();
        if self.files.is_empty() {
            return Ok(directories);
        }
        if let Some(directories) = directories_from_host(system) {
            return Ok(directories);
        }
        for file in &self.files {
            let mut paths = self.read_storage(file, is_json, system, console)?.paths();
            match selection {
                // The metadata log directory comes first.
                Selection::MetadataLogDirectory => paths.truncate(1),
                Selection::AllDirectories => {}
            }
            directories.extend(paths.iter().map(|path| as_operand(path)));
        }
        Ok(directories)
    }

    fn read_storage(
        &self,
        file: &str,
        is_json: bool,
        system: &mut dyn System,
        console: &mut dyn Console,
    ) -> Result<Storage, ExitCode> {
        let node = NodeOptions {
            config: Some(file.into()),
            ..NodeOptions::default()
        };
        let mut found = None;
        let read = |context: &mut CommandContext<'_>| {
            found = Some(load::storage(context)?);
            Ok(ExitCode::Success)
        };
        let exit_code =
            CommandContext::run_krabka_format(&self.program, node, is_json, system, console, read);
        found.ok_or(exit_code)
    }
}

/// An invocation in which the directories of `-c` have taken the place of the flag.
#[derive(Debug)]
pub struct WithDirectories<T> {
    /// The invocation, with all of its paths.
    pub invocation: T,
    /// The paths that came from the configurations.
    pub configured: ConfiguredDirectories,
}

/// The directories that the configurations of `-c` name.
#[derive(Debug)]
pub struct ConfiguredDirectories(pub(crate) Vec<String>);

impl ConfiguredDirectories {
    /// The variable in which the sandbox's host passes the directories. The guest may not read the
    /// configurations, which can hold passwords.
    pub const VARIABLE: &str = "KRABKA_FORMAT_HOST_DIRECTORIES";

    /// Returns the value of that variable.
    pub fn to_variable(&self) -> String {
        // No variable can hold a NUL, so the sandbox refuses such a path.
        let quoter = shlex::Quoter::new().allow_nul(true);
        let joined = quoter.join(self.0.iter().map(String::as_str));
        joined.unwrap_or_default()
    }
}

fn directories_from_host(system: &dyn System) -> Option<Vec<String>> {
    if !cfg!(target_os = "wasi") {
        return None;
    }
    shlex::split(&variable(
        &system.variables(),
        ConfiguredDirectories::VARIABLE,
    )?)
}
