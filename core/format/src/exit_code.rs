//! The exit codes, in one place.

use serde::{Deserialize, Serialize};

/// The exit code of a run. Scripts depend on the numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "u8", try_from = "u8")]
#[non_exhaustive]
pub enum ExitCode {
    /// The run succeeded.
    Success,
    /// `info`: a log directory is not formatted yet, and there is no other problem.
    NotFormatted,
    /// The command line, or a file that it names, is invalid.
    Usage,
    /// The log directories, the dumped files or the checked command lines need an operator's
    /// attention: one of them is already formatted, foreign, damaged or inconsistent, for example.
    Directory,
    /// Reading or writing failed, the voter set is invalid, or another process uses a log
    /// directory. [`Retry`](crate::Retry) says whether a retry can help.
    Write,
    /// A feature, a release or the quorum mode is invalid.
    Feature,
}

impl ExitCode {
    /// Returns the exit code with this number, or `None`.
    pub const fn from_number(number: u8) -> Option<Self> {
        match number {
            0 => Some(Self::Success),
            1 => Some(Self::NotFormatted),
            2 => Some(Self::Usage),
            3 => Some(Self::Directory),
            4 => Some(Self::Write),
            5 => Some(Self::Feature),
            _ => None,
        }
    }

    /// Returns the number.
    pub const fn number(self) -> u8 {
        match self {
            Self::Success => 0,
            Self::NotFormatted => 1,
            Self::Usage => 2,
            Self::Directory => 3,
            Self::Write => 4,
            Self::Feature => 5,
        }
    }
}

impl From<ExitCode> for u8 {
    fn from(code: ExitCode) -> Self {
        code.number()
    }
}

impl TryFrom<u8> for ExitCode {
    type Error = NoExitCode;

    fn try_from(number: u8) -> Result<Self, NoExitCode> {
        Self::from_number(number).ok_or(NoExitCode(number))
    }
}

/// A number that is not an exit code of the program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("there is no exit code {0}")]
pub struct NoExitCode(pub u8);
