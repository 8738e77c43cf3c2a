//! The directory in which one rule is checked, and the assertions of the rules.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use core::fmt::Debug;

use super::CreateLink;
use crate::filesystem::{Directory, ErrorKind, Fault, Filesystem, Opened, Readers, join};

/// The content of the file `file`.
pub(super) const TEXT: &[u8] = b"0123456789";

/// The reason why a rule's check ends early.
pub(super) enum Stop {
    Violated(String),
    Unsupported(&'static str),
}

impl From<Fault> for Stop {
    fn from(fault: Fault) -> Self {
        Self::Violated(format!("cannot {}: {}", fault.operation, fault.kind))
    }
}

/// A directory with the file `file`, the empty directory `empty`, and the file `full/inner`.
pub(super) struct Scratch<'a> {
    pub(super) filesystem: &'a dyn Filesystem,
    pub(super) path: String,
    pub(super) directory: Box<dyn Directory>,
    pub(super) create_link: Option<CreateLink<'a>>,
}

impl Scratch<'_> {
    /// Creates and fills the directory `name`.
    pub(super) fn prepare(parent: &dyn Directory, name: &str) -> Result<Box<dyn Directory>, Stop> {
        parent.create_directory(name)?;
        let directory = parent.open_directory(name)?;
        directory.create_file("file", TEXT, Readers::Everybody)?;
        directory.create_directory("empty")?;
        directory.create_directory("full")?;
        let full = directory.open_directory("full")?;
        full.create_file("inner", b"", Readers::Everybody)?;
        Ok(directory)
    }

    /// Opens a path below this directory through the file system.
    pub(super) fn open(&self, below: &str) -> Result<Opened, Fault> {
        self.filesystem.open(&join(&self.path, below))
    }

    pub(super) fn link(&self, name: &str, target: &str) -> Result<(), Stop> {
        let create = self
            .create_link
            .ok_or(Stop::Unsupported("no function creates a link"))?;
        Ok(create(target, &join(&self.path, name))?)
    }

    pub(super) fn has_bytes(&self, name: &str, expected: &[u8]) -> Result<(), Stop> {
        let bytes = self.directory.read(name, usize::MAX >> 1)?;
        require(bytes == expected, &format!("`{name}` has other bytes"))
    }

    pub(super) fn lacks(&self, name: &str) -> Result<(), Stop> {
        require(
            self.directory.lookup(name)?.is_none(),
            &format!("`{name}` exists"),
        )
    }
}

pub(super) fn require(holds: bool, otherwise: &str) -> Result<(), Stop> {
    if holds {
        return Ok(());
    }
    Err(Stop::Violated(otherwise.into()))
}

pub(super) fn equal<T: Debug + PartialEq<U> + ?Sized, U: Debug + ?Sized>(
    found: &T,
    expected: &U,
) -> Result<(), Stop> {
    require(
        found == expected,
        &format!("expected {expected:?}, but got {found:?}"),
    )
}

pub(super) fn fails<T>(result: Result<T, Fault>, expected: &ErrorKind) -> Result<(), Stop> {
    match result {
        Ok(_) => Err(Stop::Violated(format!(
            "expected {expected:?}, but the call succeeded"
        ))),
        Err(fault) => equal(&fault.kind, expected),
    }
}
