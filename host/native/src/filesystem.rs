//! Implements [`Filesystem`] and [`InputFiles`] on the operating system's file system.

use krabka_format_formatter::filesystem::{
    Fault, Filesystem, Opened, ReadFile, UnmountedVolume, Volume,
};
use krabka_format_formatter::internal::filesystem::InputFiles;
use krabka_format_os::{OpenFile, OpenStream};

use crate::ambient::path_owners::PathOwners;
use crate::directory::NativeDirectory;
use crate::{ambient, permissions};

/// The file system of the operating system. Relative paths start in the current directory of
/// this process.
#[derive(Debug, Clone, Copy, Default)]
pub struct NativeFilesystem;

impl Filesystem for NativeFilesystem {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        let found = ambient::open(path)?;
        let directory = Box::new(NativeDirectory::new(found.directory));
        Ok(Opened::new(
            directory,
            found.path,
            found.missing,
            found.above,
        ))
    }

    fn volume(&self, _path: &str, found: &str) -> Option<Volume> {
        permissions::volume(&ambient::open_directory(found).ok()?, found)
    }

    fn unmounted_volumes(&self, log_directories: &[String]) -> Vec<UnmountedVolume> {
        ambient::mounts::unmounted_volumes(log_directories)
    }

    fn could_be_planted(&self, path: &str) -> bool {
        PathOwners::of(path).could_be_planted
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

    fn real_path(&self, path: &str) -> Option<Result<String, Fault>> {
        ambient::real_path(path)
    }

    fn open_stream(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        Ok(Box::new(OpenStream::new(ambient::open_stream(path)?)))
    }

    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let file = ambient::open_input_file(path)?;
        Ok(Box::new(OpenFile::new(file)?))
    }
}
