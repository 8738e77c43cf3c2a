//! The caller's side of a check: its options, and its access to files.

use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_config::properties::providers::Sources;
use krabka_format_formatter::filesystem::{Fault, Filesystem};
use krabka_format_formatter::internal::filesystem::{components, is_absolute, join};
use zeroize::Zeroizing;

use super::selector::Selector;
use crate::cluster::outside::OutsideNames;
use crate::format_command::Formatter;
use crate::restart::{Prediction, RestartingNode};

/// The maximum size of a file, and of standard input.
pub const MAX_FILE_BYTES: usize = 64 << 20;

/// The size of the largest `server.properties` that a format reads.
pub(crate) const MAX_CONFIG_BYTES: usize = 1 << 20;

/// What to check, and what counts as a success.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Request {
    /// The files and directories. `-` is standard input.
    pub paths: Vec<String>,
    /// The compose files of one project, in the order of Compose's `-f`.
    pub compose_files: Vec<String>,
    /// The deployed version of the files: a file, a directory or `-`.
    pub against: Option<String>,
    /// True if each `server.properties` is checked by itself.
    pub is_each_alone: bool,
    /// True if "not checked" notes, and notes that something may not work, fail the check.
    pub is_strict: bool,
    /// The values of `--ignore`.
    pub ignored: Vec<Selector>,
    /// The values of `--outside-name`.
    pub outside: OutsideNames,
    /// The paths to leave out, as lines of a `.gitignore`.
    pub excluded: Vec<String>,
    /// True if the files that Git would not commit count as absent.
    pub is_tracked_only: bool,
    /// The program that was invoked.
    pub program: Program,
}

/// The program that runs the check.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Program {
    /// A check without a node fails. A single unrecognised file is read as command lines.
    #[default]
    KrabkaFormat,
    /// A search that finds no node succeeds, since this is the command of the commit hooks. An
    /// unrecognised file is read as properties.
    KafkaStorage,
}

impl Request {
    /// Returns the request for the deployed version. If that is a directory, it has the files of `-f` at
    /// the same relative paths.
    pub(crate) fn for_deployed(&self, path: &str, inputs: &dyn Inputs) -> Self {
        let layers = self.compose_files.iter().map(|file| join(path, file));
        let compose_files: Vec<String> = layers
            .filter(|file| inputs.found_file(file).map(Zeroizing::new).is_ok())
            .collect();
        let is_searched = !self.paths.is_empty() || compose_files.is_empty();
        let deployed = Self {
            paths: Vec::from_iter(is_searched.then(|| path.into())),
            compose_files,
            // Git has provided these files, but need not track them there.
            is_tracked_only: false,
            ..self.clone()
        };
        self.paths
            .iter()
            .fold(deployed, |request, new| request.excluding(new))
    }

    /// Leaves the other version out of a search, if it is inside one of the paths.
    pub(crate) fn excluding(&self, other: &str) -> Self {
        let names = components(other);
        let pattern = |root: &String| {
            let inner = names.strip_prefix(&*components(root))?;
            let is_inside = is_absolute(root) == is_absolute(other) && *inner.first()? != "..";
            let escaped = inner
                .join("/")
                .chars()
                .fold(String::from("/"), |mut text, next| {
                    text.extend(
                        "*?[\\ "
                            .contains(next)
                            .then_some('\\')
                            .into_iter()
                            .chain([next]),
                    );
                    text
                });
            is_inside.then_some(escaped)
        };
        let mut request = self.clone();
        request
            .excluded
            .extend(self.paths.iter().filter_map(pattern));
        request
    }

    /// Returns whether `krabka-format` was given exactly one path. If that is a file of command
    /// lines, findings omit the file name.
    pub(crate) fn has_one_path(&self) -> bool {
        self.program == Program::KrabkaFormat
            && self.paths.len() == 1
            && self.compose_files.is_empty()
    }
}

/// The I/O of a check, and this program's format commands. [`Sources`] supplies the
/// files and variables that the inputs refer to.
pub trait Inputs: Sources + Formatter {
    /// Reads a file of [`Request::paths`], which may be a pipe.
    ///
    /// # Errors
    /// Any I/O error, or `FileTooLarge` beyond [`MAX_FILE_BYTES`].
    fn named_file(&self, path: &str) -> Result<Vec<u8>, Fault>;

    /// Reads a regular file that a directory search found. Never blocks on a pipe.
    ///
    /// # Errors
    /// As for [`Self::named_file`], and `NotARegularFile`.
    fn found_file(&self, path: &str) -> Result<Vec<u8>, Fault>;

    /// Returns the file system for directory searches.
    fn filesystem(&self) -> &dyn Filesystem;

    /// Returns the [listing](super::list_tracked_files) that the host of a sandbox has made, since its
    /// guest may not read `.git`.
    fn tracked_listing(&self) -> Option<Vec<u8>> {
        None
    }

    /// Applies the startup rules of `doctor` to a node on these disks.
    fn predict_start(&self, node: &RestartingNode, disks: &dyn Filesystem) -> Vec<Prediction>;

    /// Returns whether the first bytes of a file are those of a server log.
    fn is_server_log(&self, head: &[u8]) -> bool;
}
