//! This process as a platform, natively or under WASI.

use std::ffi::OsString;

use krabka_format_formatter::filesystem::{Fault, Filesystem, ReadFile};
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use krabka_format_formatter::internal::filesystem::InputFiles;

use crate::clock;
use crate::entropy::SystemEntropy;
use crate::environment::Environment;
use crate::read_file::OpenStream;
use crate::streams::{StandardInput, read_bounded};

/// A [`Platform`] with the given file system, and the clock, the entropy and the standard input of
/// this process.
#[derive(Debug, Clone, Copy, Default)]
pub struct ThisProcess<F> {
    filesystem: F,
}

impl<F> ThisProcess<F> {
    /// Creates the platform with this file system.
    pub const fn new(filesystem: F) -> Self {
        Self { filesystem }
    }
}

impl<F: Filesystem> Platform for ThisProcess<F> {
    fn filesystem(&self) -> &dyn Filesystem {
        &self.filesystem
    }

    fn now_ms(&self) -> i64 {
        clock::now_ms()
    }

    fn is_clock_set(&self) -> bool {
        clock::is_set()
    }

    #[cfg(not(target_os = "wasi"))]
    fn job_runner(&self) -> krabka_format_formatter::format::JobRunner {
        crate::jobs::run_on_all_cores
    }
}

impl<F> Entropy for ThisProcess<F> {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        SystemEntropy.draw()
    }
}

impl<F: InputFiles> InputFiles for ThisProcess<F> {
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        match path {
            "-" => read_bounded(StandardInput, max_bytes),
            path => self.filesystem.read_input_file(path, max_bytes),
        }
    }

    fn read_checked_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        match path {
            "-" => read_bounded(StandardInput, max_bytes),
            path => self.filesystem.read_checked_file(path, max_bytes),
        }
    }

    fn is_input_file_exposed(&self, path: &str) -> bool {
        path != "-" && self.filesystem.is_input_file_exposed(path)
    }

    fn real_path(&self, path: &str) -> Option<Result<String, Fault>> {
        self.filesystem.real_path(path)
    }

    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        self.filesystem.open_input_file(path)
    }

    fn open_stream(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        match path {
            "-" => Ok(Box::new(OpenStream::new(StandardInput))),
            path => self.filesystem.open_stream(path),
        }
    }
}

impl<F> Environment for ThisProcess<F> {
    fn variables(&self) -> Vec<(OsString, OsString)> {
        std::env::vars_os().collect()
    }
}
