//! A directory as Kafka sees it: symbolic links stand for their targets.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::small_files::Refusal;
use crate::filesystem::ErrorKind::{DanglingLink, NotADirectory, NotFound, TooManyLinks};
use crate::filesystem::{
    Directory, Entry, EntryKind, ErrorKind, Fault, Filesystem, FsError, Operation, ReadFile, fill,
    join,
};
use crate::log::order::{list_at_most, no_directory};

/// The maximum number of entries in a log directory or a partition.
const MOST_ENTRIES: usize = 1_000_000;

/// The maximum size of a file that is read into memory.
const MOST_BYTES: u64 = 64 << 20;

/// A function that opens a regular file by its path, and follows symbolic links.
pub type OpenLinked<'a> = &'a dyn Fn(&str) -> Result<Box<dyn ReadFile>, Fault>;

/// The access to a node's files by their paths.
#[derive(Clone, Copy)]
pub(crate) struct Files<'a> {
    pub(crate) filesystem: &'a dyn Filesystem,
    pub(crate) open_linked: OpenLinked<'a>,
}

/// What kept a directory from being read, or would keep a node from using it.
#[derive(Debug, Default)]
pub(crate) struct Obstacles {
    /// The first fault that is not a missing permission.
    pub(crate) fault: Option<FsError>,
    /// The first path that this user may not use, and the user's id.
    pub(crate) denied: Option<(String, Option<u32>)>,
    /// The first path that belongs to root, if root runs this process.
    pub(crate) of_root: Option<String>,
}

impl Obstacles {
    pub(crate) const fn hide_something(&self) -> bool {
        self.fault.is_some() || self.denied.is_some()
    }

    pub(crate) fn of(error: FsError, user: Option<u32>) -> Self {
        let mut obstacles = Self::default();
        obstacles.add(error, user);
        obstacles
    }

    fn add(&mut self, error: FsError, user: Option<u32>) {
        match error.fault.kind {
            // A running node removes files. A name that is not UTF-8 cannot be opened.
            NotFound if !error.path.contains(char::REPLACEMENT_CHARACTER) => {}
            ErrorKind::PermissionDenied => _ = self.denied.get_or_insert((error.path, user)),
            _ => _ = self.fault.get_or_insert(error),
        }
    }
}

/// A listed directory. It keeps the faults of its operations, which then return `None`.
pub(crate) struct Folder<'a> {
    files: Files<'a>,
    pub(super) handle: Box<dyn Directory>,
    pub(crate) path: String,
    /// The entries in the order of their names, without dangling links.
    pub(crate) entries: Vec<Entry>,
    linked: Vec<String>,
    pub(crate) obstacles: RefCell<Obstacles>,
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
        let mut entries = list_at_most(handle.as_ref(), MOST_ENTRIES)?;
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
                Err(_) => obstacles.add(no_directory(entry.kind).at(path), None),
            }
            true
        });
        Ok(Self {
            files,
            handle,
            path,
            entries,
            linked,
            obstacles: obstacles.into(),
        })
    }

    pub(crate) fn enter(&self, name: &str) -> Result<Self, FsError> {
        let path = join(&self.path, name);
        let entered = if self.is_linked(name) {
            Self::open(self.files, &path)
        } else {
            let handle = self.handle.open_directory(name);
            handle.and_then(|handle| Self::list(self.files, handle, path.clone()))
        };
        entered.map_err(|fault| fault.at(path))
    }

    pub(crate) fn is_linked(&self, name: &str) -> bool {
        self.linked
            .binary_search_by(|one| (**one).cmp(name))
            .is_ok()
    }

    /// Returns whether an entry is a link that leads nowhere.
    pub(crate) fn dangles(&self, name: &str) -> bool {
        self.is_linked(name) && self.kind(name).is_none()
    }

    /// Returns whether an entry has this name, even if it is a link that leads nowhere.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.kind(name).is_some() || self.is_linked(name)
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
            self.obstacles.borrow_mut().add(error, None);
        }
    }

    pub(crate) fn kind(&self, name: &str) -> Option<EntryKind> {
        let found = self.entries.binary_search_by(|one| (*one.name).cmp(name));
        Some(self.entries.get(found.ok()?)?.kind)
    }

    /// Lists the names of the entries of one kind.
    pub(crate) fn names(&self, kind: EntryKind) -> impl Iterator<Item = &str> {
        let entries = self.entries.iter().filter(move |one| one.kind == kind);
        entries.map(|one| one.name.as_str())
    }

    /// Returns the id of the user, if the platform shows it.
    pub(crate) fn user(&self) -> Option<u32> {
        self.handle.access(None)?.user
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
            self.obstacles.borrow_mut().add(error, self.user());
        };
        let result = opened.and_then(|mut file| read(file.as_mut()));
        result.map_err(note).ok()
    }

    /// Parses a small file, if there is an entry with its name.
    pub(crate) fn parse<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Result<T, Refusal>,
    ) -> Option<Result<T, Refusal>> {
        if self.kind(name)? == EntryKind::Directory {
            return Some(Err(Refusal::Io("Is a directory")));
        }
        self.with(name, whole).map(|bytes| parse(&bytes))
    }

    /// Parses a checkpoint. Kafka creates a missing one, but not through a link.
    pub(super) fn checkpoint<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Result<T, Refusal>,
    ) -> Option<Result<T, Refusal>> {
        let dangling = self
            .dangles(name)
            .then_some(Err(Refusal::Io("NoSuchFileException")));
        dangling.or_else(|| self.parse(name, parse))
    }

    /// Checks that the user may read an entry, or the directory itself, and perhaps write it.
    /// Returns false if the platform does not show this.
    pub(super) fn check_access(&self, name: Option<&str>, is_written: bool) -> bool {
        let Some(access) = self.handle.access(name) else {
            return false;
        };
        let path = || name.map_or_else(|| self.path.clone(), |name| join(&self.path, name));
        let mut obstacles = self.obstacles.borrow_mut();
        if !access.may_read || is_written && !access.may_write {
            let denied = || (path(), access.user);
            obstacles.denied.get_or_insert_with(denied);
        } else if is_written && access.owner == Some(0) {
            obstacles.of_root.get_or_insert_with(path);
        }
        true
    }
}

/// Reads the bytes that a file had when it was opened.
pub(super) fn whole(file: &mut dyn ReadFile) -> Result<Vec<u8>, Fault> {
    let size = usize::try_from(file.size()).ok();
    let size = size.filter(|_| file.size() <= MOST_BYTES);
    let mut bytes = vec![0; size.ok_or(Fault::new(Operation::Read, ErrorKind::FileTooLarge))?];
    let length = fill(file, &mut bytes)?;
    bytes.truncate(length);
    Ok(bytes)
}
