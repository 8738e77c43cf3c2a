//! What a command is found to do.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::{ConfigFinding, Place};

use crate::container::mounts::MountedText;
use crate::container::text::{Text, Variables};

/// A run of a start script, or of one of Kafka's tools.
#[derive(Clone)]
pub(crate) struct Call {
    pub(crate) arguments: Vec<Text>,
    pub(crate) variables: Variables,
    pub(crate) place: Place,
    /// The working directory, if the command has chosen one.
    pub(crate) directory: Option<String>,
}

/// What a command has done so far.
#[derive(Default)]
pub(crate) struct Trace {
    /// Each run of `kafka-storage`.
    pub(crate) storage_calls: Vec<Call>,
    /// The directories in which it looks for `meta.properties`.
    pub(crate) tested_directories: Vec<String>,
    pub(crate) created_directories: Vec<String>,
    pub(crate) scripts: Vec<MountedText>,
    /// The line of the latest command.
    pub(crate) last_place: Option<Place>,
    /// The first error that a shell prints.
    pub(crate) failure: Option<ConfigFinding>,
}

/// Why no further command runs.
pub(crate) enum Stop {
    /// The start script of the image runs.
    Script(Variables),
    /// `kafka-server-start` runs.
    Server(Box<Call>),
    /// The shell has ended, with or without success.
    Exited(bool),
    /// The shell refuses the text.
    Malformed,
    /// The subject of a gap.
    NotFollowed(&'static str),
    /// A fault, or a limit of the check.
    Refused(ConfigFinding),
}

/// Whether a command succeeds.
pub(super) type Status = Result<bool, Stop>;

pub(super) const SYNTAX: Stop = Stop::NotFollowed("a shell construct");
pub(super) const EXPANSION: Stop = Stop::NotFollowed("a shell expansion");
pub(super) const PROGRAM: Stop = Stop::NotFollowed("an external program");
pub(super) const OWN_VARIABLE: Stop = Stop::NotFollowed("a special shell variable");
pub(super) const UNSET: Stop = Stop::NotFollowed("a variable without a value");
