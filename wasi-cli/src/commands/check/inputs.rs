//! Gives the core's `check` access to files, environment variables and the format commands.

use std::cell::RefCell;
use std::collections::BTreeSet;

use krabka_format_check::discovery::Request;
use krabka_format_check::discovery::{Inputs, MAX_FILE_BYTES};
use krabka_format_check::format_command::{FirstFormat, FirstRun, Formatter};
use krabka_format_check::report::Checked;
use krabka_format_check::restart::{Prediction, RestartingNode};
use krabka_format_check::shell::syntax::ShellParser;
use krabka_format_config::properties::{Kafka, Sources};
use krabka_format_disks::doctor::is_server_log;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem};
use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::filesystem::MAX_INPUT_BYTES;
use krabka_format_formatter::internal::flags::Command;
use krabka_format_formatter::internal::flags::mistakes::KnownFlags;
use krabka_format_os::HOST_WINDOWS_PATHS;

use super::first_format;
use super::rerun;
use super::shell_parser::BashParser;
use crate::commands::configuration::CommandContext;
use crate::commands::sandbox_inputs::{TRACKED_LISTING, WITHHELD_VARIABLES};
use crate::render::SourceFiles;

pub(super) struct CheckInputs<'a, 'c> {
    context: &'a CommandContext<'c>,
    kafka: &'a Kafka,
    /// Copies of the files on the command line, for excerpts on a terminal. A pipe cannot be read
    /// twice.
    sources: RefCell<SourceFiles>,
    /// The variables that the host of the sandbox has, but does not share.
    withheld_variables: BTreeSet<String>,
    compares_versions: bool,
}

impl<'a, 'c> CheckInputs<'a, 'c> {
    pub(super) fn new(
        context: &'a CommandContext<'c>,
        kafka: &'a Kafka,
        request: &Request,
    ) -> Self {
        let sources = RefCell::default();
        let names = context.variable(WITHHELD_VARIABLES).unwrap_or_default();
        let withheld_variables = names.split_whitespace().map(String::from).collect();
        Self {
            context,
            kafka,
            sources,
            withheld_variables,
            compares_versions: request.against.is_some(),
        }
    }

    /// Reads a file that the user has not named. A pipe or a device might never end.
    fn read_regular_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        let path = if path == "-" { "./-" } else { path };
        match self.context.system.open_input_file(path) {
            Err(fault) if fault.kind == ErrorKind::NotARegularFile => Err(fault),
            _ => self.context.system.read_input_file(path, max_bytes),
        }
    }

    /// Returns whether the output is a terminal, and the command line names at least one file.
    pub(super) fn has_named_sources(&self) -> bool {
        self.sources.borrow().first_path().is_some()
    }

    /// Returns the files whose lines a terminal shows.
    pub(super) fn into_sources(self, checked: &Checked) -> SourceFiles {
        let mut sources = self.sources.take();
        if self.context.console.screen().is_some() {
            for finding in &checked.findings {
                let other = finding.other.iter().flat_map(|other| &other.file);
                for path in finding.file.iter().chain(other) {
                    sources.add_missing(path, || self.found_file(path).ok());
                }
            }
        }
        sources
    }
}

impl Inputs for CheckInputs<'_, '_> {
    fn named_file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        let bytes = self
            .context
            .system
            .read_checked_file(path, MAX_FILE_BYTES)?;
        if self.context.console.screen().is_some() {
            self.sources.borrow_mut().add(path, &bytes);
        }
        Ok(bytes)
    }

    fn found_file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.read_regular_file(path, MAX_FILE_BYTES)
    }

    fn filesystem(&self) -> &dyn Filesystem {
        self.context.system.filesystem()
    }

    fn tracked_listing(&self) -> Option<Vec<u8>> {
        self.context.variable(WITHHELD_VARIABLES)?;
        let listing = self
            .context
            .system
            .read_checked_file(TRACKED_LISTING, MAX_FILE_BYTES);
        // Without a list, no path has a readable index.
        Some(listing.unwrap_or_default())
    }

    fn predict_start(&self, node: &RestartingNode, disks: &dyn Filesystem) -> Vec<Prediction> {
        rerun::predict_start(node, disks)
    }

    fn is_server_log(&self, head: &[u8]) -> bool {
        is_server_log(head)
    }
}

impl Sources for CheckInputs<'_, '_> {
    fn variable(&self, name: &str) -> Option<String> {
        self.context.variable(name)
    }

    fn is_withheld(&self, name: &str) -> bool {
        self.withheld_variables.contains(name)
    }

    fn has_windows_paths(&self) -> bool {
        self.context.variable(HOST_WINDOWS_PATHS).is_some()
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        // Compose files use `/dev/null` as an empty `env_file`.
        if path == "/dev/null" {
            return Ok(Vec::new());
        }
        self.read_regular_file(path, MAX_INPUT_BYTES)
    }
}

impl Formatter for CheckInputs<'_, '_> {
    fn first_format(&self, format: &FirstFormat<'_>) -> Result<Option<FirstRun>, Diagnostic> {
        first_format::run(format, self.kafka)
    }

    fn compares_versions(&self) -> bool {
        self.compares_versions
    }

    fn shell_parser(&self) -> &dyn ShellParser {
        &BashParser
    }

    fn joined_flag(&self, argument: &str, command: Command) -> Option<String> {
        Some(format!(
            "{}.",
            KnownFlags(command).describe_joined(argument)?
        ))
    }
}
