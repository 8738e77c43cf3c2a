//! Access to the files that a command line names.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::fault::Fault;
use super::read_file::ReadFile;

/// The maximum size of a credentials file, an argument file or a `server.properties`. It is enough
/// for thousands of entries.
pub const MAX_INPUT_BYTES: usize = 1 << 20;

/// Access to the files that the command line names. It is separate from the access to log
/// directories, because a sandbox may grant different rights for each.
pub trait InputFiles {
    /// Reads a whole file, following symbolic links, or standard input for `-`.
    ///
    /// # Errors
    /// [`ErrorKind::FileTooLarge`](crate::filesystem::ErrorKind::FileTooLarge)
    /// if it has more than `max_bytes`, and the errors of the platform.
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault>;

    /// Reads a whole file for `check`, which runs unattended and must not hang on a named pipe.
    ///
    /// # Errors
    /// The same as [`read_input_file`](Self::read_input_file), and `TimedOut` for a named pipe
    /// without a writer, if the platform can detect that.
    fn read_checked_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        self.read_input_file(path, max_bytes)
    }

    /// Returns whether every user of the machine can read a file. Returns false if the
    /// permissions of the file cannot be changed, as on a read-only mount, or if the platform
    /// does not show them.
    fn is_input_file_exposed(&self, path: &str) -> bool;

    /// Returns the absolute path without symbolic links, or `None` if the platform cannot tell.
    fn real_path(&self, _path: &str) -> Option<Result<String, Fault>> {
        None
    }

    /// Opens a regular file, following symbolic links, to read it in parts.
    ///
    /// # Errors
    /// [`ErrorKind::IsADirectory`](crate::filesystem::ErrorKind::IsADirectory),
    /// [`ErrorKind::NotARegularFile`](crate::filesystem::ErrorKind::NotARegularFile),
    /// and the errors of the platform.
    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault>;

    /// Opens a regular file, standard input for `-`, or a pipe if the platform supports pipes.
    ///
    /// # Errors
    /// The same as [`open_input_file`](Self::open_input_file).
    fn open_stream(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.open_input_file(path)
    }
}
