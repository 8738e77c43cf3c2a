//! Read-only access to a directory that follows symbolic links, as Kafka does.
//!
//! I/O errors and missing permissions are collected instead of returned, so one bad file does not
//! stop the inspection of the others.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::cell::RefCell;
use core::ops::Deref;

use krabka_format_formatter::filesystem::ErrorKind::{
    self, DanglingLink, NotADirectory, NotFound, TooManyLinks,
};
use krabka_format_formatter::filesystem::{
    Access, Directory, EntryKind, Fault, Filesystem, FsError, Operation, ReadFile,
};
use krabka_format_formatter::internal::filesystem::{NodeUser, fill, join};
use krabka_format_formatter::internal::layout::{HIGH_WATERMARKS, METADATA_PARTITION};
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::listing::Listing;
use crate::diagnostics::ParserException;
use crate::metadata_log::order::{list_at_most, not_a_directory};

/// The maximum number of entries in a log directory or a partition.
const MAX_ENTRIES: usize = 1_000_000;

/// The maximum size of a file that is read into memory.
const MAX_BYTES: u64 = 64 << 20;

/// A function that opens a regular file by its path, and follows symbolic links.
pub type OpenLinked<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, Fault>;

/// The file system of a node, and the settings for checking its permissions.
#[derive(Clone, Copy)]
pub(crate) struct NodeFiles<'a> {
    pub(crate) filesystem: &'a dyn Filesystem,
    pub(crate) open_linked: OpenLinked<'a>,
    /// True if permissions are checked, on the assumption that the node runs as the current user.
    pub(crate) checks_access: bool,
    /// If the current user is root, the user whose permissions are checked too.
    pub(crate) node_user: Option<NodeUser>,
}

/// Guesses the node's user from the owners of its files, if the current user is root.
///
/// A node seldom runs as root, but a mount point often belongs to root. The best evidence is the
/// high watermark checkpoint, which a broker rewrites every few seconds.
pub fn node_user(log_directories: &[&dyn Directory]) -> Option<NodeUser> {
    let names = [
        Some(HIGH_WATERMARKS),
        Some(FILE_NAME),
        Some(METADATA_PARTITION),
        None,
    ];
    let owner = |name| {
        log_directories
            .iter()
            .find_map(|directory| NodeUser::from_owner(*directory, name))
    };
    names.into_iter().find_map(owner)
}

/// The errors that kept a directory from being read, or would keep a node from using it.
#[derive(Debug, Default)]
pub(crate) struct AccessProblems {
    /// The first I/O error that does not count as a missing permission.
    pub(crate) fault: Option<FsError>,
    /// The first path for which the current user lacks permission.
    pub(crate) denied: Option<String>,
    /// The first path that root can access, but the node's user cannot.
    pub(crate) denied_to_owner: Option<String>,
}

impl AccessProblems {
    pub(crate) const fn has_unread_files(&self) -> bool {
        self.fault.is_some() || self.denied.is_some()
    }

    fn add(&mut self, error: FsError, files: NodeFiles<'_>) {
        match error.fault.kind {
            // A running node deletes files, so a missing one is no error. The exception is a name
            // that is not UTF-8: that file exists, but cannot be opened.
            NotFound if !error.path.contains(char::REPLACEMENT_CHARACTER) => {}
            ErrorKind::PermissionDenied if files.checks_access => {
                self.denied.get_or_insert(error.path);
            }
            _ => _ = self.fault.get_or_insert(error),
        }
    }
}

/// An open directory and its listing. A failed read is recorded here, and returns `None`.
pub(crate) struct Folder<'a> {
    pub(super) files: NodeFiles<'a>,
    pub(super) handle: Box<dyn Directory>,
    pub(crate) path: String,
    pub(super) listing: Rc<Listing>,
    pub(crate) access_problems: RefCell<AccessProblems>,
}

impl Deref for Folder<'_> {
    type Target = Listing;

    fn deref(&self) -> &Listing {
        &self.listing
    }
}

impl<'a> Folder<'a> {
    pub(crate) fn open(files: NodeFiles<'a>, path: &str) -> Result<Self, Fault> {
        let opened = files.filesystem.open(path)?;
        if !opened.missing.is_empty() {
            return Err(Fault::new(Operation::Open, NotFound));
        }
        Self::list(files, opened.directory, path.into())
    }

    /// Lists a directory. Each symbolic link takes the kind of its target.
    fn list(files: NodeFiles<'a>, handle: Box<dyn Directory>, path: String) -> Result<Self, Fault> {
        let mut entries = list_at_most(handle.as_ref(), MAX_ENTRIES)?;
        let mut linked = Vec::new();
        let mut obstacles = AccessProblems::default();
        entries.retain_mut(|entry| {
            if entry.kind != EntryKind::SymbolicLink {
                return true;
            }
            let path = join(&path, &entry.name);
            linked.push(entry.name.clone());
            match (files.open_linked)(&path).map_err(|fault| fault.kind) {
                Ok(_) => entry.kind = EntryKind::File,
                Err(ErrorKind::IsADirectory) => entry.kind = EntryKind::Directory,
                Err(NotFound | DanglingLink | TooManyLinks | NotADirectory) => return false,
                Err(_) => obstacles.add(not_a_directory(entry.kind).at(path), files),
            }
            true
        });
        Ok(Self {
            files,
            handle,
            path,
            listing: Rc::new(Listing { entries, linked }),
            access_problems: obstacles.into(),
        })
    }

    /// Opens and lists a subdirectory.
    pub(super) fn enter(&self, name: &str) -> Result<Self, AccessProblems> {
        let path = join(&self.path, name);
        let entered = if self.is_linked(name) {
            Self::open(self.files, &path)
        } else {
            let handle = self.handle.open_directory(name);
            handle.and_then(|handle| Self::list(self.files, handle, path.clone()))
        };
        entered.map_err(|fault| {
            let mut obstacles = AccessProblems::default();
            obstacles.add(fault.at(path), self.files);
            obstacles
        })
    }

    /// Records an error for each dangling link in place of a file that Kafka creates. There is no
    /// way to tell whether Kafka could create the link's target.
    pub(super) fn record_dangling_links(&self, is_created_by_kafka: impl Fn(&str) -> bool) {
        for name in self
            .linked
            .iter()
            .filter(|name| is_created_by_kafka(name) && self.dangles(name))
        {
            let error = Fault::new(Operation::Open, DanglingLink).at(join(&self.path, name));
            self.access_problems.borrow_mut().add(error, self.files);
        }
    }

    pub(super) fn open_file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        if self.is_linked(name) {
            (self.files.open_linked)(&join(&self.path, name))
        } else {
            self.handle.open_file(name)
        }
    }

    /// Opens a regular file, if there is one, and hands it to `read`.
    pub(crate) fn with_file<T>(
        &self,
        name: &str,
        read: impl FnOnce(&mut dyn ReadFile) -> Result<T, Fault>,
    ) -> Option<T> {
        self.kind(name).filter(|kind| *kind == EntryKind::File)?;
        let opened = self.open_file(name);
        let record_error = |fault: Fault| {
            let error = fault.at(join(&self.path, name));
            self.access_problems.borrow_mut().add(error, self.files);
        };
        let result = opened.and_then(|mut file| read(file.as_mut()));
        result.map_err(record_error).ok()
    }

    /// Parses a small file. Returns `None` if it is missing or unreadable.
    pub(crate) fn parse<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Result<T, ParserException>,
    ) -> Option<Result<T, ParserException>> {
        if self.kind(name)? == EntryKind::Directory {
            return Some(Err(ParserException::DIRECTORY));
        }
        // Root can read every file, so a successful read says nothing about the node's user.
        if self.files.node_user.is_some() {
            self.check_access(Some(name), false);
        }
        self.with_file(name, read_all).map(|bytes| parse(&bytes))
    }

    /// Parses a checkpoint file. Kafka creates a missing checkpoint, but fails on a dangling link.
    pub(super) fn parse_checkpoint<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Result<T, ParserException>,
    ) -> Option<Result<T, ParserException>> {
        let dangling = self
            .dangles(name)
            .then_some(Err(ParserException::DANGLING_LINK));
        dangling.or_else(|| self.parse(name, parse))
    }

    /// Records missing permissions on the entry `name`, or on the directory itself if `name` is
    /// `None`. Returns false if permissions are not checked, or the platform does not report them.
    pub(super) fn check_access(&self, name: Option<&str>, needs_write: bool) -> bool {
        let Some(access) = self
            .files
            .checks_access
            .then(|| self.handle.access(name))
            .flatten()
        else {
            return false;
        };
        let path = || name.map_or_else(|| self.path.clone(), |name| join(&self.path, name));
        let mut obstacles = self.access_problems.borrow_mut();
        let is_denied = |access: Access| !access.may_read || needs_write && !access.may_write;
        if is_denied(access) {
            obstacles.denied.get_or_insert_with(path);
        } else if is_denied(access.of(self.files.node_user)) {
            obstacles.denied_to_owner.get_or_insert_with(path);
        }
        true
    }
}

/// Reads the bytes that a file had when it was opened.
pub(super) fn read_all(file: &mut dyn ReadFile) -> Result<Vec<u8>, Fault> {
    let size = usize::try_from(file.size()).ok();
    let size = size.filter(|_| file.size() <= MAX_BYTES);
    let mut bytes = vec![0; size.ok_or(Fault::new(Operation::Read, ErrorKind::FileTooLarge))?];
    let length = fill(file, &mut bytes)?;
    bytes.truncate(length);
    Ok(bytes)
}
