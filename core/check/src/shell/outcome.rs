//! The result of interpreting a command: the effects that it had, and why the interpreter stopped.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, Place};

use crate::container::mounts::MountedText;
use crate::container::text::{PartialText, Variables};

/// A run of a start script, or of one of Kafka's tools.
#[derive(Clone)]
pub(crate) struct Invocation {
    pub(crate) arguments: Vec<PartialText>,
    pub(crate) variables: Variables,
    pub(crate) place: Place,
    /// The working directory, if the command has chosen one.
    pub(crate) directory: Option<String>,
    /// True if the program is on a mount, and not in the image.
    pub(crate) is_mounted: bool,
}

impl Invocation {
    /// Returns the arguments and the variables, for a comparison.
    pub(super) fn parameters(&self) -> Vec<&str> {
        let arguments = self.arguments.iter().map(|word| word.text.as_str());
        arguments.chain(names_and_values(&self.variables)).collect()
    }
}

fn names_and_values(variables: &Variables) -> impl Iterator<Item = &str> {
    variables
        .iter()
        .flat_map(|(name, assignment)| [name.as_str(), &assignment.value.text])
}

/// The effects of the start script's steps that a command has called one by one.
#[derive(Default)]
pub(crate) struct StepEffects {
    pub(super) has_defaults: bool,
    /// The variables that the configuration step has read.
    pub(super) configured_with: Option<Variables>,
    /// The generated configuration, which the command may pass to Kafka's tools.
    pub(crate) config_file: Option<&'static str>,
    /// True if the command leaves out the step that formats.
    pub(crate) skips_format: bool,
}

/// The effects of a command so far.
#[derive(Default)]
pub(crate) struct Trace {
    /// Each run of `kafka-storage`.
    pub(crate) storage_calls: Vec<Invocation>,
    /// The directories in which the command tests for `meta.properties`.
    pub(crate) tested_directories: Vec<String>,
    pub(crate) created_directories: Vec<String>,
    /// The mounted files that the command has read.
    pub(crate) scripts: Vec<MountedText>,
    /// The line of the latest command.
    pub(crate) last_place: Option<Place>,
    /// The first error that a shell prints.
    pub(crate) failure: Option<Diagnostic>,
    pub(crate) steps: StepEffects,
    /// The line of each test whose result the input files do not show.
    pub(super) open_conditions: Vec<Place>,
    /// The line of such a test on which the command may exit, or wait forever.
    pub(crate) guard: Option<Place>,
    pub(crate) removes_lost_and_found: bool,
}

/// The reason why the interpreter stopped.
pub(crate) enum Stop {
    /// The start script of the image runs.
    StartScript(Variables),
    /// `kafka-server-start` runs.
    Server(Box<Invocation>),
    /// The shell has ended, with or without success.
    Exited(bool),
    /// The shell would reject the script.
    SyntaxError,
    /// An unsupported construct, with its description for the "not checked" note.
    Unsupported(&'static str),
    /// The image lacks a program, or a size limit was exceeded.
    Error(Diagnostic),
}

impl Stop {
    /// Returns the arguments and the variables of a started node, for a comparison.
    pub(crate) fn start_parameters(&self) -> Option<Vec<&str>> {
        match self {
            Self::StartScript(variables) => Some(names_and_values(variables).collect()),
            Self::Server(call) => Some(call.parameters()),
            Self::Exited(_) | Self::SyntaxError | Self::Unsupported(_) | Self::Error(_) => None,
        }
    }
}

/// `Ok(true)` if a command succeeds, `Ok(false)` if it fails, and `Err` if interpretation ends.
pub(super) type Status = Result<bool, Stop>;

pub(super) const UNSUPPORTED_SYNTAX: Stop = Stop::Unsupported("a shell construct");
pub(super) const UNSUPPORTED_EXPANSION: Stop = Stop::Unsupported("a shell expansion");
pub(super) const UNSUPPORTED_PROGRAM: Stop = Stop::Unsupported("an external program");
pub(super) const SPECIAL_VARIABLE: Stop = Stop::Unsupported("a special shell variable");
pub(super) const UNSET_VARIABLE: Stop = Stop::Unsupported("a variable without a value");
pub(super) const UNSUPPORTED_CONDITION: Stop = Stop::Unsupported("a condition");
