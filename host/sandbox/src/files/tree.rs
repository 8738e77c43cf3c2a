//! Read-only access to a directory tree that the user has passed to `check`.

use std::any::Any;
use std::path::PathBuf;
use std::sync::Arc;

use async_trait::async_trait;
use cap_fs_ext::OpenOptionsSyncExt as _;
use cap_std::fs::{Dir, OpenOptions};
use krabka_format_formatter::filesystem::ErrorKind;
use wasi_common::dir::{OpenResult, ReaddirCursor, WasiDir};
use wasi_common::file::{FdFlags, Filestat, OFlags};
use wasi_common::{Error, ErrorExt};

use crate::files::errno::{errno, error};
use crate::files::file::GuestFile;
use crate::files::filestat::filestat;
use crate::files::listing::{Entities, Listing};
use crate::limits::{Allowances, OpenHandle, PATH_LIMIT};

/// The guest may not open anything in this directory, because a CI checkout stores a token there.
const GIT_DIRECTORY: &str = ".git";

/// A directory below which the guest can list, inspect and read, and change nothing. cap-std
/// follows a link or `..` only as long as it stays below the directory.
pub(crate) struct ReadOnlyTree {
    directory: Dir,
    listing: Listing,
    handle: OpenHandle,
}

impl ReadOnlyTree {
    /// Creates a handle, which counts towards the limit on handles.
    pub(crate) fn new(directory: Dir, allowances: &Arc<Allowances>) -> Result<Self, Error> {
        Ok(Self {
            directory,
            listing: Listing::default(),
            handle: allowances.count_handle()?,
        })
    }

    /// Returns the path without links, if the guest may open it.
    fn resolve(&self, path: &str) -> Result<PathBuf, Error> {
        let resolved = self
            .directory
            .canonicalize(check_path_length(path)?)
            .map_err(error)?;
        if resolved
            .iter()
            .any(|name| name.eq_ignore_ascii_case(GIT_DIRECTORY))
        {
            return Err(errno(&ErrorKind::PermissionDenied).into());
        }
        Ok(resolved)
    }

    /// Opens a regular file. Checks the type first, because opening a pipe or a device may have
    /// side effects.
    fn open_regular(&self, path: &str) -> Result<GuestFile, Error> {
        let not_regular = || Error::from(errno(&ErrorKind::NotARegularFile));
        if !self
            .directory
            .metadata(check_path_length(path)?)
            .map_err(error)?
            .is_file()
        {
            return Err(not_regular());
        }
        let handle = self.handle.allowances().count_handle()?;
        let mut options = OpenOptions::new();
        options.read(true).nonblock(true);
        let file = self.directory.open_with(self.resolve(path)?, &options);
        let file = file.map_err(error)?;
        if !file.metadata().map_err(error)?.is_file() {
            return Err(not_regular());
        }
        Ok(GuestFile::new(file, false, handle))
    }
}

fn check_path_length(path: &str) -> Result<&str, Error> {
    if path.len() > PATH_LIMIT {
        return Err(errno(&ErrorKind::NameTooLong).into());
    }
    Ok(path)
}

#[async_trait]
impl WasiDir for ReadOnlyTree {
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
        flags: FdFlags,
    ) -> Result<OpenResult, Error> {
        if write || !OFlags::DIRECTORY.contains(open_flags) || !FdFlags::NONBLOCK.contains(flags) {
            return Err(Error::perm());
        }
        if open_flags.is_empty() {
            return Ok(OpenResult::File(Box::new(self.open_regular(path)?)));
        }
        let below = self
            .directory
            .open_dir(self.resolve(path)?)
            .map_err(error)?;
        let below = Self::new(below, self.handle.allowances())?;
        Ok(OpenResult::Dir(Box::new(below)))
    }

    async fn readdir(&self, cursor: ReaddirCursor) -> Result<Box<Entities>, Error> {
        self.listing.entities(&self.directory, cursor)
    }

    async fn get_filestat(&self) -> Result<Filestat, Error> {
        Ok(filestat(&self.directory.dir_metadata().map_err(error)?))
    }

    async fn get_path_filestat(&self, path: &str, follow: bool) -> Result<Filestat, Error> {
        let metadata = if follow {
            self.directory.metadata(check_path_length(path)?)
        } else {
            self.directory.symlink_metadata(check_path_length(path)?)
        };
        Ok(filestat(&metadata.map_err(error)?))
    }
}
