//! Standard output of a WASI 0.2 component, which preserves the cause of a failed write.
//!
//! The C library reports every failure of a stream as an input/output error. So a full disk would
//! look like a broken one.

use std::io::{self, Write};

use rustix::io::Errno;
use wasip2::filesystem::types::{ErrorCode, filesystem_error_code};
use wasip2::io::streams::StreamError;

/// The largest blocking write that WASI accepts.
const MAX_WRITE_BYTES: usize = 4096;

/// Standard output, without a buffer.
pub(crate) struct ComponentStdout;

impl Write for ComponentStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let part = bytes.get(..MAX_WRITE_BYTES).unwrap_or(bytes);
        let written = wasip2::cli::stdout::get_stdout().blocking_write_and_flush(part);
        written.map_err(|error| errno(&error))?;
        Ok(part.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn errno(error: &StreamError) -> Errno {
    let StreamError::LastOperationFailed(cause) = error else {
        return Errno::PIPE;
    };
    match filesystem_error_code(cause) {
        Some(ErrorCode::Pipe) => Errno::PIPE,
        Some(ErrorCode::InsufficientSpace) => Errno::NOSPC,
        Some(ErrorCode::Quota) => Errno::DQUOT,
        Some(ErrorCode::FileTooLarge) => Errno::FBIG,
        _ => Errno::IO,
    }
}
