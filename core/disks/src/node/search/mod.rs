//! Searches log directories for records by file content, whatever the files are named. This finds
//! renamed, copied and gzipped segments.
//!
//! Files are read only on demand, so the search costs nothing on a node that has only Kafka's
//! files.
//!
//! | file | job |
//! |---|---|
//! | `tree` | the directories and files below an entry |
//! | `batches` | the valid batches in any file |
//! | `content` | the kind of a file, and its offsets |
//! | `compare` | the batches of a file that a log lacks |
//! | `salvage` | the valid batches of a damaged segment |

mod batches;
mod compare;
mod content;
mod salvage;
mod tree;

use alloc::boxed::Box;
use core::cell::Cell;

use krabka_format_formatter::filesystem::{Directory, ErrorKind, Fault, Operation, ReadFile};
use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::records::kafka::log::to_u64;

use super::folder::Folder;
use super::loaded_log::LoadedLog;
use super::{NodeFiles, OpenNode, ReplayScope};
use crate::metadata_log::Silent;

pub(crate) use compare::{Difference, ReferenceLog, Segments};
pub(crate) use content::{BatchSummary, Content, Fingerprint, SearchDepth};
pub(crate) use salvage::SegmentScan;
pub(crate) use tree::{FoundDirectory, Tree, UnreadEntry};

/// The limits of one search. The texts of [`NotRead`] and docs/reference/doctor.md state them.
const MAX_ENTRIES: usize = 1_000_000;
const MAX_LEVELS: usize = 16;
const MAX_BYTES_UNLESS_DEEP: u64 = 4 << 30;

/// The reason why an entry was not searched. Such an entry is assumed to hold records (INV-11).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NotRead {
    #[error("the search has read 4 GiB, and only --deep reads more")]
    TooManyBytes,
    #[error("the search ends after a million entries, and 16 levels down")]
    TooManyEntries,
    #[error("it seems to have a batch of more than 64 MiB, or 256 MiB of damaged ones")]
    TooLarge,
    #[error("it is an archive, or is encrypted; only a gzipped segment is read")]
    Archive,
    #[error("it is a tar archive")]
    Tar,
    #[error("it has messages of Kafka before 0.11")]
    OldFormat,
    #[error("it is a symbolic link")]
    Link,
    #[error("permission denied, so ask as root")]
    Denied,
    #[error("{0}")]
    File(ErrorKind),
}

impl From<Fault> for NotRead {
    fn from(fault: Fault) -> Self {
        match fault.kind {
            ErrorKind::PermissionDenied => Self::Denied,
            kind => Self::File(kind),
        }
    }
}

/// The number of directory entries and bytes that the search may still read.
struct Budget {
    entries: Cell<usize>,
    bytes: Cell<u64>,
}

impl Budget {
    fn take_bytes(&self, bytes: usize) -> Result<(), NotRead> {
        let left = self.bytes.get().checked_sub(to_u64(bytes));
        self.bytes.set(left.unwrap_or(0));
        left.map(drop).ok_or(NotRead::TooManyBytes)
    }
}

/// A search in the log directories of one node.
pub(crate) struct Search<'a> {
    node: &'a OpenNode<'a>,
    files: NodeFiles<'a>,
    budget: Budget,
    max_bytes: u64,
}

impl<'a> Search<'a> {
    pub(crate) fn new(node: &'a OpenNode<'a>, files: NodeFiles<'a>, is_deep: bool) -> Self {
        let bytes = if is_deep {
            u64::MAX
        } else {
            MAX_BYTES_UNLESS_DEEP
        };
        Self {
            node,
            files,
            budget: Budget {
                entries: MAX_ENTRIES.into(),
                bytes: bytes.into(),
            },
            max_bytes: bytes,
        }
    }

    /// Restores the full limits on entries and bytes.
    pub(crate) fn reset_budget(&self) {
        self.budget.entries.set(MAX_ENTRIES);
        self.budget.bytes.set(self.max_bytes);
    }

    /// Opens `directory`, and passes it to `call`. An empty `entry` means the log directory itself.
    fn with_directory<T>(
        &self,
        directory: &Target,
        call: impl FnOnce(&dyn Directory) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        let not_found = || Fault::new(Operation::Open, ErrorKind::NotFound);
        let log_directory = self.node.folder_at(&directory.directory);
        let log_directory = log_directory.ok_or_else(not_found)?;
        let mut names = directory.entry.split_terminator('/');
        let Some(first) = names.next() else {
            return call(log_directory.handle.as_ref());
        };
        let mut current = if log_directory.is_linked(first) {
            let path = Target::new(&log_directory.path, first).path();
            let opened = self.files.filesystem.open(&path)?;
            if !opened.missing.is_empty() {
                return Err(not_found());
            }
            opened.directory
        } else {
            log_directory.handle.open_directory(first)?
        };
        for name in names {
            current = current.open_directory(name)?;
        }
        call(current.as_ref())
    }

    /// Opens a file, following a symbolic link as Kafka does.
    fn open(&self, file: &Target) -> Result<Box<dyn ReadFile>, Fault> {
        match self.with_directory(&file.parent(), |parent| parent.open_file(file.name())) {
            Err(fault) if fault.kind == ErrorKind::NotARegularFile => {
                (self.files.open_linked)(&file.path())
            }
            opened => opened,
        }
    }

    /// Loads a copy of the metadata log as Kafka would.
    pub(crate) fn metadata_log(&self, directory: &Target) -> Result<LoadedLog, NotRead> {
        let files = NodeFiles {
            checks_access: false,
            ..self.files
        };
        let folder = Folder::open(files, &directory.path())?;
        Ok(LoadedLog::observe(
            &folder,
            ReplayScope::All,
            None,
            &mut Silent::default(),
        ))
    }

    /// Returns whether a directory differs from its log directory in its device or in being
    /// read-only. It is then on another mount, and a rename cannot cross mounts.
    pub(crate) fn is_on_other_mount(&self, directory: &Target) -> bool {
        #[derive(PartialEq)]
        struct Mount {
            device: u64,
            is_read_only: bool,
        }
        let mount_of = |directory: &Target| {
            self.with_directory(directory, |handle| {
                Ok(Mount {
                    device: handle.identity()?.device,
                    is_read_only: handle
                        .room()
                        .is_err_and(|fault| fault.kind == ErrorKind::ReadOnly),
                })
            })
        };
        let outer = mount_of(&Target::new(&directory.directory, ""));
        mount_of(directory).is_ok_and(|inner| outer.is_ok_and(|outer| inner != outer))
    }

    /// Returns whether the user of the node can rename entries out of a directory.
    pub(crate) fn can_move_from(&self, directory: &Target) -> bool {
        directory.entry.is_empty()
            || self.may_write(directory) && !self.is_on_other_mount(directory)
    }

    /// Returns false if the user of the node is known to be unable to write an entry.
    pub(crate) fn may_write(&self, entry: &Target) -> bool {
        let access = self.with_directory(&entry.parent(), |handle| {
            Ok(handle.access(Some(entry.name())))
        });
        let access = access.ok().flatten();
        access.is_none_or(|access| access.of(self.files.node_user).may_write)
    }
}
