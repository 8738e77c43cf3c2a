//! The errors of steps.

use alloc::string::String;

use crate::Code;
use crate::filesystem::{ErrorKind, Fault, FsError, Operation};
use crate::shown::Shown;

/// The message for two concurrent runs.
const ANOTHER_PROCESS: &str = "Another process changed the log directories during this run.";

/// The reason why a step failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum StepError {
    /// An operation on the file system failed.
    #[error(transparent)]
    File(FsError),
    /// An operation failed because the disk is no longer as it was when the run began.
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

/// Recognises the errors that show a change by another process since the survey. For example, an
/// entry that the plan creates exists already, or an entry that the plan removes is gone. If an
/// entry is busy when it is removed or renamed, it is a mount point, and no other process has
/// changed it.
pub(crate) fn overtaken(error: StepError) -> StepError {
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
pub(super) fn file(fault: Fault, path: String) -> StepError {
    StepError::File(FsError { path, fault })
}

/// Creates the error for a plan that was made for another survey.
pub(super) fn closed(path: String) -> StepError {
    file(Fault::new(Operation::Open, ErrorKind::NotFound), path)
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
