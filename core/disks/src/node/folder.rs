//! A directory as Kafka sees it: symbolic links stand for their targets.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::cell::RefCell;
use core::ops::Deref;

use krabka_format_formatter::diagnostics::ParserException;
use krabka_format_formatter::filesystem::ErrorKind::{
    self, DanglingLink, NotADirectory, NotFound, TooManyLinks,
};
use krabka_format_formatter::filesystem::{
    Access, Directory, EntryKind, Fault, Filesystem, FsError, NodeUser, Operation, ReadFile, fill,
    join,
};
use krabka_format_formatter::layout::{HIGH_WATERMARKS, METADATA_PARTITION};
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::listing::Listing;
use crate::metadata_log::order::{list_at_most, no_directory};

/// The maximum number of entries in a log directory or a partition.
const MAX_ENTRIES: usize = 1_000_000;

/// The maximum size of a file that is read into memory.
const MAX_BYTES: u64 = 64 << 20;

/// A function that opens a regular file by its path, and follows symbolic links.
pub type OpenLinked<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, Fault>;

/// The access to a node's files by their paths.
#[derive(Clone, Copy)]
pub(crate) struct Files<'a> {
    pub(crate) filesystem: &'a dyn Filesystem,
    pub(crate) open_linked: OpenLinked<'a>,
    /// True if this user stands for the node's, and so has to be able to read and write its files.
    pub(crate) checks_access: bool,
    /// The user who has to, if this one is root.
    pub(crate) node_user: Option<NodeUser>,
}

/// Returns the owner of a node's disks, if root asks. A node seldom runs as root, and a mount point
/// often belongs to root. The file that a broker writes anew every few seconds shows its user best.
#[doc(hidden)]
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
            .find_map(|it| NodeUser::of(*it, name))
    };
    names.into_iter().find_map(owner)
}

/// What kept a directory from being read, or would keep a node from using it.
#[derive(Debug, Default)]
pub(crate) struct Obstacles {
    /// The first fault that is not a missing permission.
    pub(crate) fault: Option<FsError>,
    /// The first path that this user may not use.
    pub(crate) denied: Option<String>,
    /// The first path that root has read, but the node's user may not use.
    pub(crate) denied_to_owner: Option<String>,
}

impl Obstacles {
    pub(crate) const fn hide_something(&self) -> bool {
        self.fault.is_some() || self.denied.is_some()
    }

    fn add(&mut self, error: FsError, files: Files<'_>) {
        match error.fault.kind {
            // A running node removes files. A name that is not UTF-8 cannot be opened.
            NotFound if !error.path.contains(char::REPLACEMENT_CHARACTER) => {}
            ErrorKind::PermissionDenied if files.checks_access => {
                self.denied.get_or_insert(error.path);
            }
            _ => _ = self.fault.get_or_insert(error),
        }
    }
}

/// A listed directory. It keeps the faults of its operations, which then return `None`.
pub(crate) struct Folder<'a> {
    files: Files<'a>,
    pub(super) handle: Box<dyn Directory>,
    pub(crate) path: String,
    pub(super) listing: Rc<Listing>,
    pub(crate) obstacles: RefCell<Obstacles>,
}

impl Deref for Folder<'_> {
    type Target = Listing;

    fn deref(&self) -> &Listing {
        &self.listing
    }
}

impl<'a> Folder<'a> {
    pub(crate) fn open(files: Files<'a>, path: &str) -> Result<Self, Fault> {
        let opened = files.filesystem.open(path)?;
        if !opened.missing.is_empty() {
            return Err(Fault::new(Operation::Open, NotFound));
        }
        Self::list(files, opened.directory, path.into())
    }

    fn list(files: Files<'a>, handle: Box<dyn Directory>, path: String) -> Result<Self, Fault> {
        let mut entries = list_at_most(handle.as_ref(), MAX_ENTRIES)?;
        let (mut linked, mut obstacles) = (Vec::new(), Obstacles::default());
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
                Err(_) => obstacles.add(no_directory(entry.kind).at(path), files),
            }
            true
        });
        Ok(Self {
            files,
            handle,
            path,
            listing: Rc::new(Listing { entries, linked }),
            obstacles: obstacles.into(),
        })
    }

    pub(super) fn enter(&self, name: &str) -> Result<Self, Obstacles> {
        let path = join(&self.path, name);
        let entered = if self.is_linked(name) {
            Self::open(self.files, &path)
        } else {
            let handle = self.handle.open_directory(name);
            handle.and_then(|handle| Self::list(self.files, handle, path.clone()))
        };
        entered.map_err(|fault| {
            let mut obstacles = Obstacles::default();
            obstacles.add(fault.at(path), self.files);
            obstacles
        })
    }

    /// Notes dangling links in place of files that Kafka creates. Whether it can create their
    /// targets is not seen.
    pub(super) fn doubt_links(&self, is_created: impl Fn(&str) -> bool) {
        for name in self
            .linked
            .iter()
            .filter(|name| is_created(name) && self.dangles(name))
        {
            let error = Fault::new(Operation::Open, DanglingLink).at(join(&self.path, name));
            self.obstacles.borrow_mut().add(error, self.files);
        }
    }

    pub(super) fn file(&self, name: &str) -> Result<Box<dyn ReadFile>, Fault> {
        if self.is_linked(name) {
            (self.files.open_linked)(&join(&self.path, name))
        } else {
            self.handle.open_file(name)
        }
    }

    /// Opens a regular file, if there is one, and hands it to `read`.
    pub(crate) fn with<T>(
        &self,
        name: &str,
        read: impl FnOnce(&mut dyn ReadFile) -> Result<T, Fault>,
    ) -> Option<T> {
        self.kind(name).filter(|kind| *kind == EntryKind::File)?;
        let opened = self.file(name);
        let note = |fault: Fault| {
            let error = fault.at(join(&self.path, name));
            self.obstacles.borrow_mut().add(error, self.files);
        };
        let result = opened.and_then(|mut file| read(file.as_mut()));
        result.map_err(note).ok()
    }

    /// Parses a small file, if there is an entry with its name.
    pub(crate) fn parse<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Result<T, ParserException>,
    ) -> Option<Result<T, ParserException>> {
        if self.kind(name)? == EntryKind::Directory {
            return Some(Err(ParserException::DIRECTORY));
        }
        // Any other user than root learns this by reading.
        if self.files.node_user.is_some() {
            self.check_access(Some(name), false);
        }
        self.with(name, whole).map(|bytes| parse(&bytes))
    }

    /// Parses a checkpoint. Kafka creates a missing one, but not through a link.
    pub(super) fn checkpoint<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Result<T, ParserException>,
    ) -> Option<Result<T, ParserException>> {
        let dangling = self
            .dangles(name)
            .then_some(Err(ParserException::DANGLING_LINK));
        dangling.or_else(|| self.parse(name, parse))
    }

    /// Checks that the user may read an entry, or the directory itself, and perhaps write it.
    /// Returns false if the platform does not show this.
    pub(super) fn check_access(&self, name: Option<&str>, is_written: bool) -> bool {
        let Some(access) = self
            .files
            .checks_access
            .then(|| self.handle.access(name))
            .flatten()
        else {
            return false;
        };
        let path = || name.map_or_else(|| self.path.clone(), |name| join(&self.path, name));
        let mut obstacles = self.obstacles.borrow_mut();
        let lacks = |access: Access| !access.may_read || is_written && !access.may_write;
        if lacks(access) {
            obstacles.denied.get_or_insert_with(path);
        } else if lacks(access.of(self.files.node_user)) {
            obstacles.denied_to_owner.get_or_insert_with(path);
        }
        true
    }
}

/// Reads the bytes that a file had when it was opened.
pub(super) fn whole(file: &mut dyn ReadFile) -> Result<Vec<u8>, Fault> {
    let size = usize::try_from(file.size()).ok();
    let size = size.filter(|_| file.size() <= MAX_BYTES);
    let mut bytes = vec![0; size.ok_or(Fault::new(Operation::Read, ErrorKind::FileTooLarge))?];
    let length = fill(file, &mut bytes)?;
    bytes.truncate(length);
    Ok(bytes)
}
