//! The platform traits of 0.1.0, which also read input and print.

use std::io::{self, IsTerminal as _};

use krabka_format_cli::{
    self as cli, Console as _, Line, ProcessStreams, Stdout, Stream, SystemEntropy,
};
use krabka_format_core::filesystem::{ErrorKind, Fault, Filesystem, FsError, Operation, ReadFile};
use krabka_format_core::format;
use krabka_format_core::ids::{Entropy, EntropyError};
use krabka_format_native::NativeFilesystem;

const MAX_INPUT_BYTES: usize = 1 << 20;

/// The trait that 0.1.0 calls `Platform`.
#[deprecated(since = "0.1.0", note = "use `Platform` and `format_on`")]
pub trait LegacyPlatform {
    /// The file system that the log directories are on.
    fn filesystem(&self) -> &dyn Filesystem;

    /// The time, in milliseconds since the epoch.
    fn now_ms(&self) -> i64;

    /// Returns 16 unpredictable bytes.
    ///
    /// # Errors
    /// The platform's message, if no entropy is available.
    fn entropy(&mut self) -> Result<[u8; 16], String>;

    /// Reads at most 1 MiB from a file on the command line, or from standard input for `-`. Follows
    /// symbolic links.
    ///
    /// # Errors
    /// [`ErrorKind::FileTooLarge`], or the platform's error.
    fn read_input(&mut self, path: &str) -> Result<Vec<u8>, FsError>;

    /// Opens a regular file on the command line for incremental reads. Follows symbolic links.
    ///
    /// # Errors
    /// [`ErrorKind::IsADirectory`], [`ErrorKind::NotARegularFile`], [`ErrorKind::Unsupported`] if
    /// the platform has no input files, or the platform's error.
    fn open_input(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let _: &str = path;
        Err(Fault::new(Operation::Open, ErrorKind::Unsupported))
    }

    /// Prints one line to standard output, without buffering.
    fn stdout(&mut self, line: &str);

    /// Prints one line to standard error. Ignores errors, because there is nowhere to report them.
    fn stderr(&mut self, line: &str);

    /// Prints several whole lines to standard output, with their line ends.
    fn stdout_block(&mut self, lines: &str) {
        for line in lines.lines() {
            self.stdout(line);
        }
    }

    /// Returns the error of a failed write to standard output. A closed pipe is not an error.
    fn stdout_fault(&self) -> Option<ErrorKind>;

    /// Returns whether standard output is closed or has failed.
    fn is_stdout_closed(&self) -> bool {
        self.stdout_fault().is_some()
    }

    /// Returns whether standard error is a terminal, which can show progress.
    fn is_stderr_watched(&self) -> bool {
        false
    }

    /// Replaces the progress text on standard error. An empty text clears it.
    fn progress(&mut self, text: &str) {
        let _: &str = text;
    }
}

/// Access to the files on the command line. It is separate from the log directories, because a
/// platform may grant different access to each.
#[deprecated(since = "0.1.0", note = "use `Platform` and `format_on`")]
pub trait InputFiles {
    /// Reads a whole file, following symbolic links.
    ///
    /// # Errors
    /// [`ErrorKind::FileTooLarge`] if the file has more than `max_bytes`, or the platform's error.
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault>;

    /// Opens a regular file, as [`LegacyPlatform::open_input`] does.
    ///
    /// # Errors
    /// The errors of [`LegacyPlatform::open_input`].
    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let _: &str = path;
        Err(Fault::new(Operation::Open, ErrorKind::Unsupported))
    }
}

impl InputFiles for NativeFilesystem {
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        cli::InputFiles::read_input_file(self, path, max_bytes)
    }

    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        cli::InputFiles::open_input_file(self, path)
    }
}

/// A file system, with the clock, the entropy and the streams of this process.
#[derive(Debug)]
#[deprecated(since = "0.1.0", note = "use `format`, or implement `Platform`")]
pub struct ThisProcess<F> {
    filesystem: F,
    streams: Option<ProcessStreams>,
}

impl<F: Filesystem> ThisProcess<F> {
    /// Creates the platform with this file system.
    pub const fn new(filesystem: F) -> Self {
        Self {
            filesystem,
            streams: None,
        }
    }

    fn streams(&mut self) -> &mut ProcessStreams {
        self.streams.get_or_insert_default()
    }
}

impl<F> Entropy for ThisProcess<F> {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        SystemEntropy.draw()
    }
}

impl<F: Filesystem> format::Platform for ThisProcess<F> {
    fn filesystem(&self) -> &dyn Filesystem {
        &self.filesystem
    }

    fn now_ms(&self) -> i64 {
        cli::ThisProcess::new(NativeFilesystem).now_ms()
    }
}

impl<F: Filesystem + InputFiles> LegacyPlatform for ThisProcess<F> {
    fn filesystem(&self) -> &dyn Filesystem {
        &self.filesystem
    }

    fn now_ms(&self) -> i64 {
        format::Platform::now_ms(self)
    }

    fn entropy(&mut self) -> Result<[u8; 16], String> {
        self.draw().map_err(|error| match error {
            EntropyError::Unavailable(text) => text,
            other => other.to_string(),
        })
    }

    fn read_input(&mut self, path: &str) -> Result<Vec<u8>, FsError> {
        let (read, shown) = match path {
            "-" => (
                cli::read_bounded(io::stdin(), MAX_INPUT_BYTES),
                "standard input",
            ),
            _ => (self.filesystem.read_input_file(path, MAX_INPUT_BYTES), path),
        };
        read.map_err(|fault| fault.at(shown))
    }

    fn open_input(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.filesystem.open_input_file(path)
    }

    fn stdout(&mut self, line: &str) {
        self.streams().print(&Line::new(Stream::Stdout, line));
    }

    fn stderr(&mut self, line: &str) {
        self.streams().print(&Line::new(Stream::Stderr, line));
    }

    fn stdout_fault(&self) -> Option<ErrorKind> {
        match self.streams.as_ref()?.stdout() {
            Stdout::Failed(kind) => Some(kind),
            Stdout::Open | Stdout::Closed => None,
        }
    }

    fn is_stdout_closed(&self) -> bool {
        self.streams
            .as_ref()
            .is_some_and(|streams| streams.stdout() != Stdout::Open)
    }

    fn is_stderr_watched(&self) -> bool {
        io::stderr().is_terminal()
    }

    fn progress(&mut self, text: &str) {
        self.streams().show_progress(text);
    }
}
