//! The guest's handle on an open file.

use std::any::Any;
use std::io::{IoSlice, IoSliceMut, Read, Seek, SeekFrom, Write};
use std::sync::atomic::{AtomicUsize, Ordering};

use async_trait::async_trait;
use cap_std::fs::File;
use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_native::internal::directory::sync_to_disk;
use wasi_common::file::{FileType, Filestat, WasiFile};
use wasi_common::sync::file::filetype_from;
use wasi_common::{Error, ErrorExt};

use crate::files::errno::{errno, error};
use crate::files::filestat::filestat;
use crate::files::seal::Seal;
use crate::limits::OpenHandle;

/// An open file, which the guest reads or writes from its beginning to its end.
/// The guest can also identify the file, and sync it if the grant allows that.
/// Every other operation is refused. Once the log directory is sealed, the file can
/// no longer be written, because a published file does not change.
///
/// The file may be a directory that was opened as a file. The guest can then sync the
/// entries of that directory.
pub(crate) struct GuestFile {
    file: File,
    may_sync: bool,
    may_seek: bool,
    /// The number of bytes that may still be read.
    readable: AtomicUsize,
    seal: Seal,
    handle: OpenHandle,
}

impl GuestFile {
    pub(crate) fn new(file: File, may_sync: bool, handle: OpenHandle) -> Self {
        Self {
            file,
            may_sync,
            may_seek: false,
            readable: AtomicUsize::new(usize::MAX),
            seal: Seal::default(),
            handle,
        }
    }

    /// Limits reading to the first `bytes` bytes. Further reads fail with EFBIG.
    pub(crate) fn with_read_limit(mut self, bytes: usize) -> Self {
        self.readable = AtomicUsize::new(bytes);
        self
    }

    /// Lets the guest seek forward, to reach the tail of a segment.
    pub(crate) const fn with_forward_seek(mut self, may_seek: bool) -> Self {
        self.may_seek = may_seek;
        self
    }

    /// Refuses writes once the log directory is sealed.
    pub(crate) fn with_seal(mut self, seal: &Seal) -> Self {
        self.seal = seal.clone();
        self
    }

    fn require_sync(&self) -> Result<(), Error> {
        if self.may_sync {
            return Ok(());
        }
        Err(Error::perm())
    }
}

#[async_trait]
impl WasiFile for GuestFile {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn get_filetype(&self) -> Result<FileType, Error> {
        let metadata = self.file.metadata().map_err(error)?;
        Ok(filetype_from(&metadata.file_type()))
    }

    async fn get_filestat(&self) -> Result<Filestat, Error> {
        Ok(filestat(&self.file.metadata().map_err(error)?))
    }

    /// Fills only the first buffer that is not empty. The guest reads the rest with its
    /// next calls.
    async fn read_vectored<'a>(&self, buffers: &mut [IoSliceMut<'a>]) -> Result<u64, Error> {
        let Some(buffer) = buffers.iter_mut().find(|buffer| !buffer.is_empty()) else {
            return Ok(0);
        };
        let readable = self.readable.load(Ordering::Relaxed);
        if readable == 0 {
            return Err(errno(&ErrorKind::FileTooLarge).into());
        }
        let length = buffer.len().min(readable);
        let buffer = buffer.get_mut(..length).unwrap_or_default();
        let read = (&self.file).read(buffer).map_err(error)?;
        self.readable.fetch_sub(read, Ordering::Relaxed);
        u64::try_from(read).map_err(|_| Error::range())
    }

    /// The full length of the buffers counts towards the limit, even if the disk accepts
    /// only a part of the bytes.
    async fn write_vectored<'a>(&self, buffers: &[IoSlice<'a>]) -> Result<u64, Error> {
        self.seal.require_unsealed()?;
        for buffer in buffers {
            let length = u64::try_from(buffer.len()).map_err(|_| Error::range())?;
            self.handle.allowances().written.take(length)?;
        }
        let written = (&self.file).write_vectored(buffers).map_err(error)?;
        u64::try_from(written).map_err(|_| Error::range())
    }

    /// Only steps forward, and only in a file that the guest may read to its end.
    async fn seek(&self, to: SeekFrom) -> Result<u64, Error> {
        match to {
            SeekFrom::Current(0..) if self.may_seek => (&self.file).seek(to).map_err(error),
            _ => Err(Error::badf()),
        }
    }

    async fn datasync(&self) -> Result<(), Error> {
        self.require_sync()?;
        self.file.sync_data().map_err(error)
    }

    async fn sync(&self) -> Result<(), Error> {
        self.require_sync()?;
        sync_to_disk(&self.file).map_err(error)
    }
}
