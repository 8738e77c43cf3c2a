//! Implements the core's `Filesystem` on the directories that the WASI runtime has preopened.

use std::fs::File;
use std::os::fd::OwnedFd;

use krabka_format_formatter::filesystem::{
    ErrorKind, Fault, Filesystem, Identity, Opened, Operation, Owner, ReadFile, UnmountedVolume,
    Volume, nearest,
};
use krabka_format_formatter::internal::filesystem::{InputFiles, clean, join_all};
use krabka_format_os::{HOST_EXPOSED_FILE, HOST_WINDOWS_PATHS, OpenFile, fault, read_bounded};
use rustix::fs::{AtFlags, FileType, Mode, OFlags, fstat, openat, statat};
use rustix::io::Errno;

use super::directory::{GuestDirectory, file_type, identity_of, set_blocking};
use super::preopen_index::{PreopenIndex, PreopenPath};
use super::preopens::Preopen;
use super::{owners, windows_path};

/// The maximum number of ancestors of a log directory that are identified. Real paths have far
/// fewer, but a runtime may never report a root.
const MAX_ANCESTORS: usize = 256;

/// The directories that the runtime preopened. A path outside of them does not
/// exist for the guest.
#[derive(Debug)]
pub(crate) struct PreopenedFilesystem {
    preopens: Vec<Preopen>,
    index: PreopenIndex,
}

impl PreopenedFilesystem {
    /// Asks the runtime which directories it preopened.
    pub(crate) fn new() -> Self {
        let preopens = Preopen::all();
        let index = PreopenIndex::new(preopens.iter().map(|preopen| preopen.name.as_str()));
        Self { preopens, index }
    }

    /// Returns a user's path in the spelling of WASI.
    fn wasi_path(&self, path: &str, operation: Operation) -> Result<String, Fault> {
        refuse_empty(path, operation)?;
        if std::env::var_os(HOST_WINDOWS_PATHS).is_none() {
            return Ok(path.to_owned());
        }
        let is_preopened = |name: &str| self.preopens.iter().any(|preopen| preopen.name == name);
        windows_path::translate(path, is_preopened).map_err(|kind| Fault::new(operation, kind))
    }

    /// Opens `path` as it is spelled, or returns `None` if it is not found.
    fn open_as_spelled(
        &self,
        path: &str,
        new_owner: Option<Owner>,
    ) -> Result<Option<Opened>, Fault> {
        let Some((preopen, location)) = self.locate(path) else {
            return Ok(None);
        };
        let below = join_all(".", &location.below);
        match open_below(preopen, &below) {
            Ok(directory) => Ok(Some(opened(
                preopen,
                &below,
                directory,
                path.to_owned(),
                new_owner,
            ))),
            Err(Errno::NOENT) => Ok(None),
            Err(errno) => Err(cannot_open(errno)),
        }
    }

    /// Opens the deepest existing directory on `path`. The sandbox names each preopened directory
    /// by the beginning of a path, as it was given. In other runtimes, a path such as `/x/../d/new`
    /// may begin with no such name, although `/d` is preopened. Then the cleaned path shows which
    /// preopened directory contains the path.
    ///
    /// Each step is opened from the preopened directory, not from the previous
    /// step. A symbolic link may lead out of the previous step, but not out of
    /// the preopened directory.
    fn open_nearest_existing(&self, path: &str, new_owner: Option<Owner>) -> Result<Opened, Fault> {
        let cleaned = clean(path);
        let (preopen, location) = self
            .locate(path)
            .or_else(|| self.locate(&cleaned))
            .ok_or_else(|| self.not_preopened(Operation::Open))?;
        let itself = ".".to_owned();
        let start = open_below(preopen, &itself).map_err(cannot_open)?;
        let reached = nearest(&location.below, (start, itself), |names| {
            enter(preopen, names)
        })?;
        let (directory, below) = reached.directory;
        for name in &reached.missing {
            refuse_impossible_name(&directory, name)?;
        }
        let root = if path.starts_with('/') { "/" } else { "." };
        let found = join_all(&join_all(root, &location.matched), reached.found);
        let mut opened = opened(preopen, &below, directory, found, new_owner);
        opened.missing = reached.missing;
        Ok(opened)
    }

    fn locate<'a>(&self, path: &'a str) -> Option<(&Preopen, PreopenPath<'a>)> {
        let (number, location) = self.index.choose(path)?;
        Some((self.preopens.get(number)?, location))
    }

    /// Returns the preopened directory of a file, and the path below it.
    fn file(&self, path: &str, operation: Operation) -> Result<(&Preopen, String), Fault> {
        let path = &self.wasi_path(path, operation)?;
        let (preopen, location) = self.locate(path).ok_or(self.not_preopened(operation))?;
        Ok((preopen, join_all(".", &location.below)))
    }

    fn not_preopened(&self, operation: Operation) -> Fault {
        let names = self.preopens.iter().map(|preopen| preopen.name.clone());
        let preopened = names.collect();
        Fault::new(operation, ErrorKind::NotPreopened { preopened })
    }
}

impl Filesystem for PreopenedFilesystem {
    fn open(&self, path: &str) -> Result<Opened, Fault> {
        let path = &self.wasi_path(path, Operation::Open)?;
        let new_owner = owners::new_owner(path);
        match self.open_as_spelled(path, new_owner)? {
            Some(opened) => Ok(opened),
            None => self.open_nearest_existing(path, new_owner),
        }
    }

    fn is_below_relative_preopen(&self, path: &str) -> bool {
        let located = self.locate(path).filter(|_| path.starts_with('/'));
        located.is_some_and(|(preopen, _)| matches!(preopen.name.as_str(), "." | "./"))
    }

    fn volume(&self, path: &str, _found: &str) -> Option<Volume> {
        owners::volume(path)
    }

    fn unmounted_volumes(&self, log_directories: &[String]) -> Vec<UnmountedVolume> {
        owners::unmounted_volumes(log_directories)
    }

    fn sets_modes(&self) -> bool {
        owners::host_sets_modes()
    }
}

impl InputFiles for PreopenedFilesystem {
    fn read_input_file(&self, path: &str, max_bytes: usize) -> Result<Vec<u8>, Fault> {
        let (preopen, below) = self.file(path, Operation::Read)?;
        let cannot_read = |errno: Errno| fault(Operation::Read, &errno.into());
        // Different runtimes return different errors for reading a directory.
        let found = statat(preopen.handle, &below, AtFlags::empty()).map_err(cannot_read)?;
        if file_type(&found) == FileType::Directory {
            return Err(cannot_read(Errno::ISDIR));
        }
        let file = openat(preopen.handle, below, OFlags::RDONLY, Mode::empty());
        read_bounded(File::from(file.map_err(cannot_read)?), max_bytes)
    }

    /// WASI has no permissions, so only the sandbox's host can tell.
    fn is_input_file_exposed(&self, path: &str) -> bool {
        std::env::var_os(HOST_EXPOSED_FILE).is_some_and(|exposed| exposed == path)
    }

    /// Opens only regular files: for a pipe, wasmtime waits for the other end.
    fn open_input_file(&self, path: &str) -> Result<Box<dyn ReadFile>, Fault> {
        let (preopen, below) = self.file(path, Operation::Open)?;
        let found = statat(preopen.handle, &below, AtFlags::empty());
        let found = found.map_err(|errno| match errno {
            // The sandbox opens the file to get its status. With this number, it
            // reports that the file is not a regular file.
            Errno::NOTSUP => Fault::new(Operation::Open, ErrorKind::NotARegularFile),
            errno => cannot_open(errno),
        })?;
        match file_type(&found) {
            // The file exists, but the slash asks for a directory.
            FileType::RegularFile if path.ends_with('/') => return Err(cannot_open(Errno::NOTDIR)),
            FileType::RegularFile => {}
            FileType::Directory => return Err(cannot_open(Errno::ISDIR)),
            _ => return Err(Fault::new(Operation::Open, ErrorKind::NotARegularFile)),
        }
        let flags = OFlags::RDONLY | OFlags::NONBLOCK;
        let file = openat(preopen.handle, below, flags, Mode::empty()).map_err(cannot_open)?;
        set_blocking(&file);
        Ok(Box::new(OpenFile::new(File::from(file))?))
    }
}

/// Refuses an empty path, as an operating system does. Without this check, an empty path would mean
/// the current directory.
fn refuse_empty(path: &str, operation: Operation) -> Result<(), Fault> {
    if path.is_empty() {
        return Err(Fault::new(operation, ErrorKind::NotFound));
    }
    Ok(())
}

fn opened(
    preopen: &Preopen,
    below: &str,
    directory: OwnedFd,
    path: String,
    new_owner: Option<Owner>,
) -> Opened {
    let above = ancestor_identities(preopen, below, &directory);
    let mut directory = GuestDirectory::new(directory).with_location(preopen.handle, below);
    directory.new_owner = new_owner;
    Opened::new(Box::new(directory), path, Vec::new(), above)
}

/// Opens a directory, following symbolic links. A preopened directory is opened again, as `.`. A
/// runtime may list a preopened directory that does not exist. This function then returns the
/// error.
///
/// An entry that is not a directory is refused before it is opened. For a pipe,
/// wasmtime would wait for the other end, although a directory is requested.
fn open_below(preopen: &Preopen, below: &str) -> Result<OwnedFd, Errno> {
    let found = statat(preopen.handle, below, AtFlags::empty())?;
    if file_type(&found) != FileType::Directory {
        return Err(Errno::NOTDIR);
    }
    let flags = OFlags::RDONLY | OFlags::DIRECTORY;
    openat(preopen.handle, below, flags, Mode::empty())
}

/// Opens the directory to which these names lead below a preopened directory, and returns it with
/// its path there. Returns `None` if it does not exist.
fn enter(preopen: &Preopen, names: &[&str]) -> Result<Option<(OwnedFd, String)>, Fault> {
    let below = join_all(".", names);
    match open_below(preopen, &below) {
        Ok(directory) => Ok(Some((directory, below))),
        Err(Errno::NOENT) => refuse_dangling_link(preopen, &below).map(|()| None),
        Err(errno) => Err(cannot_open(errno)),
    }
}

/// Refuses a dangling symbolic link, which the runtime reports as not found.
fn refuse_dangling_link(preopen: &Preopen, below: &str) -> Result<(), Fault> {
    match statat(preopen.handle, below, AtFlags::SYMLINK_NOFOLLOW) {
        Ok(found) if file_type(&found) == FileType::Symlink => {
            Err(Fault::new(Operation::Open, ErrorKind::DanglingLink))
        }
        Ok(_) | Err(Errno::NOENT) => Ok(()),
        Err(errno) => Err(cannot_open(errno)),
    }
}

/// Refuses a name that could not be created later, below the first missing
/// directory. The refusal comes before anything is created. It does not matter
/// whether `directory` has an entry with this name.
fn refuse_impossible_name(directory: &OwnedFd, name: &str) -> Result<(), Fault> {
    match statat(directory, name, AtFlags::SYMLINK_NOFOLLOW) {
        Err(errno @ (Errno::NAMETOOLONG | Errno::INVAL | Errno::ILSEQ)) => Err(cannot_open(errno)),
        _ => Ok(()),
    }
}

/// Identifies the directories above `directory`, nearest first, as far as the
/// runtime allows. Most runtimes show nothing above the preopened directory. The
/// sandbox identifies all directories up to the root, which is its own parent.
///
/// The runtime resolves `..`. So if a directory is reached through a symbolic
/// link, its real parents are identified, and not the parents of the link.
fn ancestor_identities(preopen: &Preopen, below: &str, directory: &OwnedFd) -> Vec<Identity> {
    let Ok(bottom) = fstat(directory) else {
        return Vec::new();
    };
    let mut child = identity_of(&bottom);
    let mut climbed = below.to_owned();
    let mut above = Vec::new();
    while above.len() < MAX_ANCESTORS {
        climbed.push_str("/..");
        let Ok(parent) = statat(preopen.handle, &climbed, AtFlags::empty()) else {
            break;
        };
        let parent = identity_of(&parent);
        if parent == child {
            break;
        }
        above.push(parent);
        child = parent;
    }
    above
}

fn cannot_open(errno: Errno) -> Fault {
    fault(Operation::Open, &errno.into())
}
