//! Implements [`Filesystem`] and [`InputFiles`] on the operating system's file system.

use cap_std::fs::MetadataExt as _;
use krabka_format_formatter::filesystem::{
    Fault, Filesystem, Opened, Owner, ReadFile, VolumeOwner,
};
use krabka_format_os::{InputFiles, OpenFile, OpenStream};
use rustix::process::geteuid;

use crate::ambient;
use crate::directory::NativeDirectory;

/// The file system of the operating system. Relative paths start in the current directory of
/// this process.
#[derive(Debug, Clone, Copy, Default)]
pub struct NativeFilesystem;

impl Filesystem for NativeFilesystem {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        let found = ambient::open(path)?;
        let other_owner = found.directory.dir_metadata().ok().and_then(|status| {
            let owner = Owner::new(status.uid(), status.gid());
            VolumeOwner::other_than(geteuid().as_raw(), owner, status.mode())
        });
        let directory = Box::new(NativeDirectory::new(found.directory));
        let mut opened = Opened::new(directory, found.path, found.missing, found.above);
        opened.other_owner = other_owner;
        Ok(opened)
    }
}

impl InputFiles for NativeFilesystem {
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        ambient::read_input_file(path, max_bytes)
    }

    fn read_checked_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        ambient::read_checked_file(path, max_bytes)
    }

    fn is_input_file_exposed(&self, path: &str) -> bool {
        ambient::is_exposed(path).unwrap_or(false)
    }

    fn open_stream(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        Ok(Box::new(OpenStream::new(ambient::open_stream(path)?)))
    }

    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let file = ambient::open_input_file(path)?;
        Ok(Box::new(OpenFile::new(file)?))
    }
}
