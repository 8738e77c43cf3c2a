//! Judges a format command, wherever it stands: in a flag file, an init container or a script.
//!
//! ```text
//! words --words--> flags, with placeholders for unknown values --Formatter--> a first format on empty disks
//! ```
//!
//! No rule of a format is repeated here. The [`Formatter`] runs the real command, and this module
//! decides how much of its answer holds despite the unknown words, and for the program that runs.

mod formatter;
pub(crate) mod judge;
mod tool;
mod variables;
mod words;

pub use formatter::{
    CheckedNode, CommandFiles, FirstFormat, FirstRun, Formatter, KnownVariables, RerunFacts,
};
pub(crate) use judge::{FormatCall, Judged};
pub(crate) use tool::{Tool, program_name};
pub(crate) use variables::FormatVariables;
pub(crate) use words::Words;
