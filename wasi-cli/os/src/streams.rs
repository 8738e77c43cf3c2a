//! Reads standard input and other streams without leaving a copy of a secret in memory.

use std::io::{self, Read};

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation};
use zeroize::Zeroizing;

use crate::errno::fault;

/// The size of the first read buffer. The buffer doubles whenever it is full.
const FIRST_READ_BYTES: usize = 8 << 10;

/// Unbuffered standard input. The input may be a secret, and std never zeroes its buffer.
pub(crate) struct StandardInput;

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
