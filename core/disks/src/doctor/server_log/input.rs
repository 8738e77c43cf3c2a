//! Reads a server log in blocks, after peeking at its first bytes to detect the format.

use alloc::string::{String, ToString as _};
use alloc::vec;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation, ReadFile};
use krabka_format_formatter::internal::filesystem::fill;
use zeroize::Zeroizing;

/// The size of a read, and of the prefix that decides whether a file is a log.
pub const HEAD_BYTES: usize = 64 << 10;

/// Limits decompression, because a small gzip file can expand a thousandfold.
pub(super) const MAX_DECOMPRESSED_BYTES: u64 = 1 << 30;

/// Limits a Loki export, because it is sorted in memory.
pub(super) const MAX_EXPORT_BYTES: usize = 32 << 20;

/// The reason why a log is not read. No message quotes the log, which may hold secrets.
#[derive(Debug, thiserror::Error)]
pub(super) enum InputError {
    #[error("it is an archive, or is not compressed with gzip. Extract the log first")]
    Archive,
    #[error("it expands to more than {} GiB. Pipe it through zcat", MAX_DECOMPRESSED_BYTES >> 30)]
    GzipTooLarge,
    #[error("the Loki export exceeds {} MiB. Export a shorter time range", MAX_EXPORT_BYTES >> 20)]
    ExportTooLarge,
    #[error(
        "the Loki export is truncated or invalid at line {line}, column {column}. Export the log again"
    )]
    InvalidExport { line: usize, column: usize },
}

impl From<InputError> for Fault {
    fn from(error: InputError) -> Self {
        let message: String = error.to_string();
        Self::new(Operation::Read, ErrorKind::Other(message))
    }
}

/// A file whose first bytes can be inspected before it is read. A pipe cannot be opened twice.
#[derive(derive_more::Debug)]
#[debug("Input {{ .. }}")]
pub(super) struct Input<'a> {
    file: &'a mut dyn ReadFile,
    head: Zeroizing<Vec<u8>>,
    /// The number of bytes of `head` that have been read.
    position: usize,
}

impl<'a> Input<'a> {
    pub(super) fn new(file: &'a mut dyn ReadFile) -> Result<Self, Fault> {
        let mut head = Zeroizing::new(vec![0; HEAD_BYTES]);
        let length = fill(file, &mut head)?;
        head.truncate(length);
        Ok(Self {
            file,
            head,
            position: 0,
        })
    }

    pub(super) fn head(&self) -> &[u8] {
        &self.head
    }

    /// Visits all bytes, a block at a time.
    pub(super) fn each_block(
        mut self,
        visit: &mut dyn FnMut(&[u8]) -> Result<(), InputError>,
    ) -> Result<(), Fault> {
        let mut buffer = Zeroizing::new(vec![0; HEAD_BYTES]);
        loop {
            match self.read(&mut buffer)? {
                0 => return Ok(()),
                length => visit(buffer.get(..length).unwrap_or_default())?,
            }
        }
    }
}

impl ReadFile for Input<'_> {
    fn size(&self) -> u64 {
        self.file.size()
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        let mut unread = self.head.get(self.position..).unwrap_or_default();
        if unread.is_empty() && self.head.len() == HEAD_BYTES {
            return self.file.read(buffer);
        }
        let length = unread.read(buffer)?;
        self.position = self.position.saturating_add(length);
        Ok(length)
    }
}
