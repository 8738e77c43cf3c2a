//! A log directory that could not be opened, as the guest sees it.

use std::any::Any;

use async_trait::async_trait;
use krabka_format_formatter::filesystem::ErrorKind;
use wasi_common::Error;
use wasi_common::dir::{OpenResult, WasiDir};
use wasi_common::file::{FdFlags, Filestat, OFlags};

use crate::files::errno::errno;

/// A handle on a log directory that could not be opened. Every operation on the
/// handle fails with the error that prevented the opening. So the guest reports the
/// same fault as a native run.
pub(crate) struct RefusedDirectory(pub(crate) ErrorKind);

#[async_trait]
impl WasiDir for RefusedDirectory {
    fn as_any(&self) -> &dyn Any {
        self
    }

    async fn open_file(
        &self,
        _symlink_follow: bool,
        _path: &str,
        _how: OFlags,
        _read: bool,
        _write: bool,
        _flags: FdFlags,
    ) -> Result<OpenResult, Error> {
        Err(errno(&self.0).into())
    }

    async fn get_filestat(&self) -> Result<Filestat, Error> {
        Err(errno(&self.0).into())
    }

    async fn get_path_filestat(&self, _path: &str, _follow: bool) -> Result<Filestat, Error> {
        Err(errno(&self.0).into())
    }
}
