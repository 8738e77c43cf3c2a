//! The reasons why a step of a plan fails: an I/O error, or a change by a concurrent process.

use alloc::string::String;

use crate::Code;
use crate::filesystem::{ErrorKind, Fault, FsError, Operation};
use crate::shown::Shown;

/// The message for two concurrent runs.
const ANOTHER_PROCESS: &str = "Another process changed the log directories during this run.";

/// The reason why a step failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StepError {
    /// An operation on the file system failed.
    #[error(transparent)]
    File(FsError),
    /// An operation failed because another process has changed or locked the directory.
    #[error("{0}. {ANOTHER_PROCESS}")]
    Overtaken(FsError),
    /// An entry cannot be created, since its directory does not exist. Below `/proc`, the
    /// system returns the same error.
    #[error("{0}. Either another process removed its parent, or nothing can be created there.")]
    Vanished(FsError),
    /// A file no longer has the content that this run wrote.
    #[error(
        "{} no longer has the content that this run wrote. {ANOTHER_PROCESS}",
        Shown(path)
    )]
    Replaced {
        /// The file.
        path: String,
    },
    /// Another process formatted a directory during this run.
    #[error(
        "Log directory {} was formatted or changed by another process during this run.",
        Shown(path)
    )]
    Formatted {
        /// The directory.
        path: String,
    },
    /// The run was ended for a test (`KRABKA_FORMAT_FAIL_AFTER`).
    #[error("injected failure after {} (KRABKA_FORMAT_FAIL_AFTER)", Shown(path))]
    Injected {
        /// The file that was written last.
        path: String,
    },
}

/// Reclassifies an I/O error that shows a change by another process since the survey.
///
/// For example, an entry that the plan creates already exists, or one that it removes is gone.
/// `Busy` from a removal or a rename is not such an error: it means that the entry is a mount
/// point.
pub(crate) fn classify_concurrent_change(error: StepError) -> StepError {
    let StepError::File(error) = error else {
        return error;
    };
    match (error.fault.operation, &error.fault.kind) {
        (Operation::Create, ErrorKind::NotFound) => StepError::Vanished(error),
        (_, ErrorKind::AlreadyExists | ErrorKind::NotFound | ErrorKind::DirectoryNotEmpty)
        | (Operation::Lock | Operation::Open, ErrorKind::Busy)
        | (Operation::Open | Operation::Remove, ErrorKind::NotADirectory)
        | (Operation::Remove, ErrorKind::IsADirectory)
        | (Operation::Read | Operation::Sync, ErrorKind::NotARegularFile) => {
            StepError::Overtaken(error)
        }
        _ => StepError::File(error),
    }
}

/// Creates the error of an operation that failed on a path.
pub(super) fn file_error(fault: Fault, path: String) -> StepError {
    StepError::File(FsError { path, fault })
}

/// Creates the error for a directory without a handle, as when a plan was made for another survey.
pub(super) fn missing_handle_error(path: String) -> StepError {
    file_error(Fault::new(Operation::Open, ErrorKind::NotFound), path)
}

impl StepError {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        match self {
            Self::File(error) => error.fault.code(),
            Self::Overtaken(_) | Self::Replaced { .. } => Code::ConcurrentChange,
            Self::Vanished(_) => Code::Vanished,
            Self::Formatted { .. } => Code::ConcurrentFormat,
            Self::Injected { .. } => Code::Injected,
        }
    }

    /// Returns the path that the error is about.
    pub fn path(&self) -> &str {
        match self {
            Self::File(error) | Self::Overtaken(error) | Self::Vanished(error) => &error.path,
            Self::Replaced { path } | Self::Formatted { path } | Self::Injected { path } => path,
        }
    }
}
