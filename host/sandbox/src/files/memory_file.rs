//! Serves the guest a file from the host's memory.
//!
//! The host has already read the file. So it may have been a pipe, and host and guest see the same
//! bytes.

use std::any::Any;
use std::io::{Cursor, IoSliceMut, Read as _};
use std::sync::{Arc, Mutex, PoisonError};

use async_trait::async_trait;
use krabka_format_formatter::filesystem::Identity;
use wasi_common::dir::{OpenResult, WasiDir};
use wasi_common::file::{FdFlags, FileType, Filestat, OFlags};
use wasi_common::{Error, ErrorExt, WasiFile};
use zeroize::Zeroizing;

use crate::files::filestat::filestat_of_directory;
use crate::grant::ITSELF;
use crate::limits::{Allowances, OpenHandle};

/// The bytes of the file, which all its handles share.
#[derive(Clone)]
struct SharedBytes(Arc<Zeroizing<Vec<u8>>>);

/// A handle that looks like a directory whose only entry is the file itself, named `.`.
pub(crate) struct MemoryFile {
    bytes: SharedBytes,
    allowances: Arc<Allowances>,
}

struct OpenMemoryFile {
    status: Filestat,
    position: Mutex<Cursor<SharedBytes>>,
    _handle: OpenHandle,
}

impl AsRef<[u8]> for SharedBytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl MemoryFile {
    pub(crate) fn new(bytes: Zeroizing<Vec<u8>>, allowances: &Arc<Allowances>) -> Self {
        Self {
            bytes: SharedBytes(Arc::new(bytes)),
            allowances: Arc::clone(allowances),
        }
    }

    fn status(&self, path: &str) -> Result<Filestat, Error> {
        if path != ITSELF {
            return Err(Error::not_dir());
        }
        Ok(Filestat {
            filetype: FileType::RegularFile,
            size: u64::try_from(self.bytes.0.len())?,
            ..filestat_of_directory(Identity {
                device: 0,
                inode: 0,
            })
        })
    }
}

#[async_trait]
impl WasiDir for MemoryFile {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn open_file(
        &self,
        _symlink_follow: bool,
        path: &str,
        open_flags: OFlags,
        _read: bool,
        write: bool,
        _flags: FdFlags,
    ) -> Result<OpenResult, Error> {
        if write || !open_flags.is_empty() {
            return Err(Error::perm());
        }
        Ok(OpenResult::File(Box::new(OpenMemoryFile {
            status: self.status(path)?,
            position: Mutex::new(Cursor::new(self.bytes.clone())),
            _handle: self.allowances.count_handle()?,
        })))
    }

    async fn get_filestat(&self) -> Result<Filestat, Error> {
        self.status(ITSELF)
    }

    async fn get_path_filestat(&self, path: &str, _follow: bool) -> Result<Filestat, Error> {
        self.status(path)
    }
}

#[async_trait]
impl WasiFile for OpenMemoryFile {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn get_filetype(&self) -> Result<FileType, Error> {
        Ok(FileType::RegularFile)
    }

    async fn get_filestat(&self) -> Result<Filestat, Error> {
        Ok(self.status.clone())
    }

    async fn read_vectored<'a>(&self, buffers: &mut [IoSliceMut<'a>]) -> Result<u64, Error> {
        let mut position = self.position.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(u64::try_from(position.read_vectored(buffers)?)?)
    }
}
