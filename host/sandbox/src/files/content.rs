//! A file that the host has read, as the guest sees it. So it may have been a pipe, and it cannot
//! change between the two.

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
struct Bytes(Arc<Zeroizing<Vec<u8>>>);

/// A handle that looks like a directory whose only entry is the file itself, named `.`.
pub(crate) struct Content {
    bytes: Bytes,
    allowances: Arc<Allowances>,
}

struct OpenContent {
    status: Filestat,
    position: Mutex<Cursor<Bytes>>,
    _handle: OpenHandle,
}

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Content {
    pub(crate) fn new(bytes: Zeroizing<Vec<u8>>, allowances: &Arc<Allowances>) -> Self {
        Self {
            bytes: Bytes(Arc::new(bytes)),
            allowances: Arc::clone(allowances),
        }
    }

    fn status(&self, path: &str) -> Result<Filestat, Error> {
        if path != ITSELF {
            return Err(Error::not_dir());
        }
        let (device, inode) = (0, 0);
        Ok(Filestat {
            filetype: FileType::RegularFile,
            size: u64::try_from(self.bytes.0.len())?,
            ..filestat_of_directory(Identity { device, inode })
        })
    }
}

#[async_trait]
impl WasiDir for Content {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn open_file(
        &self,
        _symlink_follow: bool,
        path: &str,
        how: OFlags,
        _read: bool,
        write: bool,
        _flags: FdFlags,
    ) -> Result<OpenResult, Error> {
        if write || !how.is_empty() {
            return Err(Error::perm());
        }
        Ok(OpenResult::File(Box::new(OpenContent {
            status: self.status(path)?,
            position: Mutex::new(Cursor::new(self.bytes.clone())),
            _handle: self.allowances.open()?,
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
impl WasiFile for OpenContent {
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
