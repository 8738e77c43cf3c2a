//! What the caller of a check gives: the options, and the access to files.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{Fault, Filesystem};

use super::file_kind::FileKind;
use super::selector::Selector;
use crate::cluster::outside::OutsideNames;
use crate::deployment::format::Formatter;
use crate::properties::providers::Sources;
use crate::report::result::Checked;

/// The maximum size of a file, and of standard input.
pub const MOST_FILE_BYTES: usize = 64 << 20;

/// What to check, and what counts as a success.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Request {
    /// The files and directories. `-` is standard input.
    pub paths: Vec<String>,
    /// The compose files of one project, in the order of Compose's `-f`.
    pub compose_files: Vec<String>,
    /// True if each `server.properties` is checked by itself.
    pub is_each_alone: bool,
    /// True if a gap is no success, nor a note that something does not work.
    pub is_strict: bool,
    /// The findings that the user accepts.
    pub ignored: Vec<Selector>,
    /// The hosts that the user declares to be outside the files.
    pub outside: OutsideNames,
    /// The paths to leave out, as lines of a `.gitignore`.
    pub excluded: Vec<String>,
    /// The program whose habits apply.
    pub program: Program,
}

/// The two programs differ in what scripts already rely on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Program {
    /// A check without a node fails, and a single file of no known kind has flags.
    #[default]
    KrabkaFormat,
    /// A check without a node succeeds, and a file of no known kind has properties.
    KafkaStorage,
}

impl Request {
    /// Returns whether `krabka-format` was given one path. If its file has flags, no finding names it.
    pub(crate) fn has_one_path(&self) -> bool {
        self.program == Program::KrabkaFormat
            && self.paths.len() == 1
            && self.compose_files.is_empty()
    }

    /// Returns the kind of a named file that shows none.
    pub(crate) fn default_kind(&self) -> FileKind {
        if self.has_one_path() {
            FileKind::Flags
        } else {
            FileKind::Properties
        }
    }
}

/// The I/O of a check, and the parser of this program's command line. [`Sources`] has the files and
/// variables that other files name.
pub trait Inputs: Sources + Formatter {
    /// Reads a file of [`Request::paths`], which may be a pipe.
    ///
    /// # Errors
    /// Those of the platform. `FileTooLarge` beyond [`MOST_FILE_BYTES`].
    fn named_file(&self, path: &str) -> Result<Vec<u8>, Fault>;

    /// Reads a regular file below such a path. Never waits for a pipe.
    ///
    /// # Errors
    /// The same, and `NotARegularFile`.
    fn found_file(&self, path: &str) -> Result<Vec<u8>, Fault>;

    /// Returns the file system of the directories.
    fn filesystem(&self) -> &dyn Filesystem;

    /// Checks a file with the flags of one node in each line.
    fn check_flags(&self, path: &str, bytes: &[u8]) -> Checked;
}
