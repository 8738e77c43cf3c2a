//! The platform on which library calls run.

use std::ffi::OsString;

use krabka_format_formatter::filesystem::{Fault, Filesystem, ReadFile};
use krabka_format_formatter::format::{JobRunner, Platform};
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::filesystem::InputFiles;
use krabka_format_native::NativeFilesystem;
use krabka_format_os::{Environment, ThisProcess};

/// The native platform with an explicit environment. The library must not read the process's
/// variables, which belong to the calling program.
#[derive(Default)]
pub(crate) struct LibraryPlatform {
    process: ThisProcess<NativeFilesystem>,
    pub(crate) variables: Vec<(OsString, OsString)>,
}

impl Platform for LibraryPlatform {
    fn filesystem(&self) -> &dyn Filesystem {
        self.process.filesystem()
    }

    fn now_ms(&self) -> i64 {
        self.process.now_ms()
    }

    fn job_runner(&self) -> JobRunner {
        self.process.job_runner()
    }
}

impl Entropy for LibraryPlatform {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        self.process.draw()
    }
}

impl InputFiles for LibraryPlatform {
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        self.process.read_input_file(path, max_bytes)
    }

    fn read_checked_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        self.process.read_checked_file(path, max_bytes)
    }

    fn is_input_file_exposed(&self, path: &str) -> bool {
        self.process.is_input_file_exposed(path)
    }

    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.process.open_input_file(path)
    }

    fn open_stream(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.process.open_stream(path)
    }
}

impl Environment for LibraryPlatform {
    fn variables(&self) -> Vec<(OsString, OsString)> {
        self.variables.clone()
    }
}
