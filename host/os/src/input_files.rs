//! Access to the files that a command line names.

use std::ffi::OsString;

use krabka_format_formatter::filesystem::{Fault, ReadFile};

/// The access to files that the command line names. They are separate from the log
/// directories, because a form may grant different access to them.
pub trait InputFiles {
    /// Reads a whole file, following symbolic links, or standard input for `-`.
    ///
    /// # Errors
    /// [`ErrorKind::FileTooLarge`](krabka_format_formatter::filesystem::ErrorKind::FileTooLarge)
    /// if it has more than `most_bytes`, and the errors of the platform.
    fn read_input_file(&self, path: &str, most_bytes: usize) -> Result<Vec<u8>, Fault>;

    /// Does the same for `check`, which has to end in a pipeline that nobody watches.
    ///
    /// # Errors
    /// The same, and `TimedOut` for a named pipe that no program writes to, if the platform shows it.
    #[doc(hidden)]
    fn read_checked_file(&self, path: &str, most_bytes: usize) -> Result<Vec<u8>, Fault> {
        self.read_input_file(path, most_bytes)
    }

    /// Returns whether every user of the machine can read a file. Returns false if the
    /// permissions of the file cannot be changed, as on a read-only mount, or if the platform
    /// does not show them.
    fn is_input_file_exposed(&self, path: &str) -> bool;

    /// Opens a regular file, following symbolic links, to read it in parts.
    ///
    /// # Errors
    /// [`ErrorKind::IsADirectory`](krabka_format_formatter::filesystem::ErrorKind::IsADirectory),
    /// [`ErrorKind::NotARegularFile`](krabka_format_formatter::filesystem::ErrorKind::NotARegularFile),
    /// and the errors of the platform.
    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault>;

    /// Does the same, but also for standard input as `-`, and for a pipe if the platform can.
    ///
    /// # Errors
    /// The same.
    #[doc(hidden)]
    fn open_stream(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.open_input_file(path)
    }

    /// Lists the environment variables, for the commands that read a configuration. By default,
    /// there are none.
    fn variables(&self) -> Vec<(OsString, OsString)> {
        Vec::new()
    }
}
