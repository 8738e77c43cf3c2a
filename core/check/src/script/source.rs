//! The input of the walk through a script.

use alloc::string::String;

use krabka_format_config::properties::Dialect;

use crate::format_command::{CommandFiles, FormatVariables};

/// A script, and where it runs.
pub(crate) struct Script<'a> {
    pub(crate) text: &'a str,
    pub(crate) origin: Origin<'a>,
    /// The environment in which the script begins.
    pub(crate) variables: &'a FormatVariables,
    /// The files as they are when the script begins.
    pub(crate) files: &'a dyn CommandFiles,
}

#[derive(Clone, Copy)]
pub(crate) enum Origin<'a> {
    /// A container runs the script as it is, with the Kafka of its image.
    Container(Dialect),
    /// A file that is assumed to run in its own directory. It may be a template.
    File {
        /// False if the check was given no Kafka version.
        has_version: bool,
        /// The names of the nodes' configurations in that directory.
        configs: &'a [String],
    },
}
