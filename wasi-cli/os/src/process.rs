//! Access to the environment variables, the clock, entropy and standard input of this process,
//! natively or under WASI.

use std::ffi::OsString;
use std::io::{self, Read};
use std::time::SystemTime;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Filesystem, Operation, ReadFile};
use krabka_format_formatter::format::Platform;
use krabka_format_formatter::ids::{Entropy, EntropyError};
use zeroize::Zeroizing;

use crate::errno::fault;
use crate::input_files::InputFiles;
use crate::read_file::OpenStream;

/// The size of the first read buffer. The buffer doubles whenever it is full.
const FIRST_READ_BYTES: usize = 8 << 10;

/// 2023-01-01T00:00:00Z. A host without a clock says 1970, or 2022 as wazero does. The limit is the
/// same in every release, so that an upgrade never refuses a clock that was accepted before.
const EARLIEST_TIME_MS: i64 = 1_672_531_200_000;

/// The first bytes that wazero gives to every module, unless its host names a random source. They are
/// those of Go's `math/rand` with the seed 42. The standard library may have taken some of them.
#[cfg(target_os = "wasi")]
const WAZERO_DEFAULT_STREAM: [u128; 4] = [
    0x538c_7f96_b164_bf1b_97bb_9f4b_b472_e89f,
    0x5b14_84f2_5209_c9d9_343e_92ba_09dd_9d52,
    0xdfd7_9b4d_7642_9b61_7a0c_9f9f_0d3b_a55b,
    0x0cc0_d614_4c88_8535_841a_cbe0_709b_0758,
];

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

    /// Returns 0 if the clock shows a time before the epoch.
    fn now_ms(&self) -> i64 {
        #[expect(
            clippy::disallowed_methods,
            reason = "the one place where the clock is read"
        )]
        let now = SystemTime::now();
        let since_epoch = now
            .duration_since(SystemTime::UNIX_EPOCH)
            .unwrap_or_default();
        i64::try_from(since_epoch.as_millis()).unwrap_or(i64::MAX)
    }

    fn is_clock_set(&self) -> bool {
        self.now_ms() >= EARLIEST_TIME_MS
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

    fn variables(&self) -> Vec<(OsString, OsString)> {
        std::env::vars_os().collect()
    }
}

/// The operating system's source of random bytes, for a caller of the core.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemEntropy;

impl Entropy for SystemEntropy {
    fn draw(&mut self) -> Result<[u8; 16], EntropyError> {
        let mut bytes = [0; 16];
        let unavailable = |error: getrandom::Error| match error.raw_os_error() {
            Some(number) => {
                let error = io::Error::from_raw_os_error(number);
                fault(Operation::Read, &error).kind.to_string()
            }
            None => error.to_string(),
        };
        let drawn = getrandom::fill(&mut bytes);
        drawn.map_err(|error| EntropyError::Unavailable(unavailable(error)))?;
        #[cfg(target_os = "wasi")]
        if WAZERO_DEFAULT_STREAM.contains(&u128::from_be_bytes(bytes)) {
            let reason = "the host gives every run the same ones. In wazero, add \
                          WithRandSource(crypto/rand.Reader) and WithSysWalltime() to the module's \
                          configuration";
            return Err(EntropyError::Unavailable(reason.into()));
        }
        Ok(bytes)
    }
}

/// Unbuffered standard input. The input may be a secret, and std never zeroes its buffer.
struct StandardInput;

impl Read for StandardInput {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        Ok(rustix::io::read(io::stdin(), buffer)?)
    }
}

/// Reads to the end, unless there are more than `max_bytes`.
///
/// # Errors
/// [`ErrorKind::FileTooLarge`] if there are more than `max_bytes`, and the errors of the
/// platform.
pub fn read_bounded(mut stream: impl Read, max_bytes: usize) -> Result<Vec<u8>, Fault> {
    let mut bytes = Zeroizing::new(Vec::new());
    loop {
        let remaining = max_bytes.checked_sub(bytes.len());
        let remaining = remaining.ok_or(Fault::new(Operation::Read, ErrorKind::FileTooLarge))?;
        // Reading one byte more shows whether the file is too large.
        let chunk_size = bytes
            .len()
            .max(FIRST_READ_BYTES)
            .min(remaining.saturating_add(1));
        // Grow the buffer manually: reallocation would leave copies of a secret in memory.
        let mut larger = Vec::with_capacity(bytes.len() + chunk_size);
        larger.extend_from_slice(&bytes);
        bytes = Zeroizing::new(larger);
        let mut chunk = stream.by_ref().take(chunk_size as u64);
        let read = chunk.read_to_end(&mut bytes);
        if read.map_err(|error| fault(Operation::Read, &error))? < chunk_size {
            // Drop the spare capacity, since `check` keeps thousands of small files in memory.
            if bytes.len() < FIRST_READ_BYTES {
                return Ok(bytes.to_vec());
            }
            return Ok(std::mem::take(&mut *bytes));
        }
    }
}

#[cfg(test)]
mod tests {
    use krabka_format_formatter::internal::date_time::parse_zoned_time;

    use super::EARLIEST_TIME_MS;

    #[test]
    fn the_limit_of_an_unset_clock_does_not_move_with_a_release() {
        assert_eq!(
            parse_zoned_time("2023-01-01T00:00:00Z"),
            Some(EARLIEST_TIME_MS)
        );
    }
}
