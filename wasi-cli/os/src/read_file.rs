//! Implements the formatter's [`ReadFile`] for regular files and for streams.

use std::fs::File;
use std::io::{self, Read};

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Identity, Operation, ReadFile};

use crate::errno::fault;

/// A regular file that is open for reading.
#[derive(Debug)]
pub struct OpenFile {
    file: File,
    size: u64,
}

impl OpenFile {
    /// Wraps an open file, if it is a regular file.
    ///
    /// # Errors
    /// [`ErrorKind::IsADirectory`], [`ErrorKind::NotARegularFile`], and the
    /// errors of the platform.
    pub fn new(file: File) -> Result<Self, Fault> {
        let metadata = file.metadata();
        let metadata = metadata.map_err(|error| fault(Operation::Open, &error))?;
        if metadata.is_dir() {
            return Err(Fault::new(Operation::Open, ErrorKind::IsADirectory));
        }
        if !metadata.is_file() {
            return Err(Fault::new(Operation::Open, ErrorKind::NotARegularFile));
        }
        let size = metadata.len();
        Ok(Self { file, size })
    }
}

impl ReadFile for OpenFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn linked_identity(&self) -> Option<Identity> {
        let status = rustix::fs::fstat(&self.file).ok()?;
        #[allow(
            clippy::useless_conversion,
            reason = "the types differ between systems"
        )]
        let identity = Identity {
            device: status.st_dev.try_into().ok()?,
            inode: status.st_ino.into(),
        };
        // Some WASI runtimes report inode 0 for every file.
        (status.st_nlink > 1 && identity.inode != 0).then_some(identity)
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        read_retrying(&mut self.file, buffer)
    }

    fn skip(&mut self, bytes: u64) -> Result<(), Fault> {
        let offset = io::SeekFrom::Current(i64::try_from(bytes).unwrap_or(i64::MAX));
        io::Seek::seek(&mut self.file, offset)
            .map(drop)
            .map_err(|error| fault(Operation::Read, &error))
    }
}

/// A stream of unknown length, such as a pipe.
#[derive(derive_more::Debug)]
#[debug("OpenStream {{ .. }}")]
pub struct OpenStream<R>(R);

impl<R: Read> OpenStream<R> {
    /// Wraps a stream.
    pub const fn new(stream: R) -> Self {
        Self(stream)
    }
}

impl<R: Read> ReadFile for OpenStream<R> {
    fn size(&self) -> u64 {
        u64::MAX
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<usize, Fault> {
        read_retrying(&mut self.0, buffer)
    }
}

/// Reads once, and retries if a signal interrupts the call.
fn read_retrying(stream: &mut impl Read, buffer: &mut [u8]) -> Result<usize, Fault> {
    loop {
        match stream.read(buffer) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(fault(Operation::Read, &error)),
            Ok(length) => return Ok(length),
        }
    }
}
