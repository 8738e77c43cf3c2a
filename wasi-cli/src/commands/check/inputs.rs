//! What the core's check gets from a form.

use std::cell::RefCell;
use std::collections::BTreeSet;

use krabka_format_check::cluster::CheckedNode;
use krabka_format_check::deployment::format::Formatter;
use krabka_format_check::discovery::{Inputs, MOST_FILE_BYTES};
use krabka_format_check::properties::{Kafka, Sources};
use krabka_format_check::report::{Checked, Finding};
use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem};
use zeroize::Zeroizing;

use super::flags;
use super::format_command;
use crate::commands::configuration::Call;
use crate::commands::shared::WITHHELD_VARIABLES;
use crate::form::MOST_INPUT_BYTES;
use crate::kafka_storage::format_line::{LineContext, check_line};
use crate::render::SourceFiles;

pub(super) struct CheckInputs<'a, 'c> {
    call: &'a Call<'c>,
    kafka: &'a Kafka,
    /// The named files, for a terminal. A pipe cannot be read again.
    sources: RefCell<SourceFiles>,
    /// The variables that the host of the sandbox has, but does not share.
    withheld: BTreeSet<String>,
}

impl<'a, 'c> CheckInputs<'a, 'c> {
    pub(super) fn new(call: &'a Call<'c>, kafka: &'a Kafka) -> Self {
        let sources = RefCell::default();
        let names = call.variable(WITHHELD_VARIABLES).unwrap_or_default();
        let withheld = names.split_whitespace().map(String::from).collect();
        Self {
            call,
            kafka,
            sources,
            withheld,
        }
    }

    fn line_context<'l>(&'l self, config: &'l dyn Fn(&str) -> Option<Vec<u8>>) -> LineContext<'l> {
        LineContext {
            kafka: self.kafka,
            config,
            sources: self,
            files: self.call.form,
        }
    }

    /// Reads a file that the user has not named. A pipe or a device might never end.
    fn regular_file(&self, path: &str, most_bytes: usize) -> Result<Vec<u8>, Fault> {
        let path = if path == "-" { "./-" } else { path };
        match self.call.form.open_input_file(path) {
            Err(fault) if fault.kind == ErrorKind::NotARegularFile => Err(fault),
            _ => self.call.form.read_input_file(path, most_bytes),
        }
    }

    /// Returns whether the user of a terminal has named a file, and not only directories.
    pub(super) fn has_named_sources(&self) -> bool {
        self.sources.borrow().first_path().is_some()
    }

    /// Returns the files whose lines a terminal shows.
    pub(super) fn into_sources(self, checked: &Checked) -> SourceFiles {
        let mut sources = self.sources.take();
        if self.call.console.screen().is_some() {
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
        let bytes = self.call.form.read_checked_file(path, MOST_FILE_BYTES)?;
        if self.call.console.screen().is_some() {
            self.sources.borrow_mut().add(path, &bytes);
        }
        Ok(bytes)
    }

    fn found_file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        self.regular_file(path, MOST_FILE_BYTES)
    }

    fn filesystem(&self) -> &dyn Filesystem {
        self.call.form.filesystem()
    }

    fn check_flags(&self, path: &str, bytes: &[u8]) -> Checked {
        let config = |name: &str| self.file(&flags::beside(path, name)).ok();
        flags::checked(bytes, &self.line_context(&config))
    }
}

impl Sources for CheckInputs<'_, '_> {
    fn variable(&self, name: &str) -> Option<String> {
        self.call.variable(name)
    }

    fn is_withheld(&self, name: &str) -> bool {
        self.withheld.contains(name)
    }

    fn file(&self, path: &str) -> Result<Vec<u8>, Fault> {
        // Compose files name it to have no variables.
        if path == "/dev/null" {
            return Ok(Vec::new());
        }
        self.regular_file(path, MOST_INPUT_BYTES)
    }
}

impl Formatter for CheckInputs<'_, '_> {
    fn parse(&self, arguments: &[String]) -> Option<Result<CheckedNode, Finding>> {
        let mut words = Zeroizing::new(arguments.to_vec());
        words.retain(|word| word != "--sandbox");
        let is_format = |first: &String| first.starts_with('-') || first == "format";
        if !words.first().is_none_or(is_format) {
            return None;
        }
        Some(format_command::check(&words, 1, self.call.form).map_err(|finding| *finding))
    }

    fn parse_drop_in(
        &self,
        arguments: &[String],
        config: &dyn Fn(&str) -> Option<Vec<u8>>,
    ) -> Option<Result<CheckedNode, Finding>> {
        match check_line(arguments, 1, &self.line_context(config)) {
            Err(finding) if finding.code == Code::NotChecked => None,
            checked => Some(checked.map_err(|finding| *finding)),
        }
    }
}
