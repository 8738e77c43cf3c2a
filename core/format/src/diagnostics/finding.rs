//! The result of a rule.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::Code;
use crate::diagnostics::problem::Problem;
use crate::diagnostics::remedy::Remedy;
use crate::filesystem::FsError;
use crate::shown::Shown;

/// Something that is wrong with the disks of a node, or may be. Its text ends with the remedy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    problem: Problem,
    consequence: Consequence,
    subject: Subject,
    remedy: Option<Box<Remedy>>,
}

/// The file that a finding is about, and how its message names it.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Subject {
    /// The text is a whole sentence. It may be about this path.
    Named(Option<String>),
    /// The text goes on after this path.
    Path(String),
    /// The text names files of this log directory.
    Directory(String),
}

/// What a finding means for the node, the mildest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Consequence {
    /// Nothing, or it depends on roles or on other nodes that the disks do not show.
    Note,
    /// A run has to format the directory.
    NeedsFormat,
    /// Something that decides could not be seen.
    Unknown,
    /// The node starts, but loses or cannot serve data.
    Degraded,
    /// A file is certainly wrong. Whether the node stops on it depends on more than was looked at.
    MayNotStart,
    /// The node stops, or never serves.
    Fails,
}

impl Consequence {
    fn finding(self, subject: Subject, problem: Problem) -> Finding {
        Finding {
            problem,
            consequence: self,
            subject,
            remedy: None,
        }
    }

    /// Creates a finding whose text goes on after the path.
    pub fn at(self, path: &str, problem: Problem) -> Finding {
        self.finding(Subject::Path(path.into()), problem)
    }

    /// Creates a finding whose text names files of a log directory.
    pub fn within(self, directory: &str, problem: Problem) -> Finding {
        self.finding(Subject::Directory(directory.into()), problem)
    }

    /// Creates a finding about a path, whose text is a whole sentence.
    pub fn about(self, path: &str, problem: Problem) -> Finding {
        self.finding(Subject::Named(Some(path.into())), problem)
    }

    /// Creates a finding about no single path.
    pub fn of(self, problem: Problem) -> Finding {
        self.finding(Subject::Named(None), problem)
    }
}

impl Finding {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        self.problem.code()
    }

    /// Describes a file that could not be read.
    #[doc(hidden)]
    pub fn unread(error: &FsError) -> Self {
        let problem = Problem::of_error(error.fault.code(), error);
        Consequence::Unknown.about(&error.path, problem)
    }

    #[doc(hidden)]
    #[must_use]
    pub fn with(mut self, remedy: impl Into<Option<Remedy>>) -> Self {
        self.remedy = remedy.into().map(Box::new);
        self
    }

    /// Describes the same problem in a log directory that Kafka does not load at present. There, it
    /// cannot stop the node.
    #[doc(hidden)]
    #[must_use]
    pub fn once_online(mut self) -> Self {
        self.consequence = self.consequence.min(Consequence::Degraded);
        self.problem = self.problem.once_online();
        self
    }

    /// Describes the same problem of a node that may never come to it, and so logs nothing.
    #[doc(hidden)]
    #[must_use]
    pub fn not_logged(mut self) -> Self {
        self.problem = self.problem.not_logged();
        self
    }

    #[doc(hidden)]
    pub const fn problem(&self) -> &Problem {
        &self.problem
    }

    #[doc(hidden)]
    pub const fn consequence(&self) -> Consequence {
        self.consequence
    }

    #[doc(hidden)]
    pub fn remedy(&self) -> Option<&Remedy> {
        self.remedy.as_deref()
    }

    #[doc(hidden)]
    pub fn path(&self) -> Option<&str> {
        match &self.subject {
            Subject::Named(path) => path.as_deref(),
            Subject::Path(path) | Subject::Directory(path) => Some(path),
        }
    }

    /// Returns whether the finding is about how the files of a log directory fit together.
    #[doc(hidden)]
    pub const fn is_of_directory(&self) -> bool {
        matches!(self.subject, Subject::Directory(_))
    }

    /// Returns the text without the remedy.
    #[doc(hidden)]
    pub fn message(&self) -> String {
        let text = self.problem.text();
        match &self.subject {
            Subject::Named(_) => text.into(),
            Subject::Path(path) => format!("{} {text}", Shown(path)),
            Subject::Directory(path) => format!("{}: {text}", Shown(path)),
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message())?;
        let mut remedy = self.remedy.iter();
        remedy.try_for_each(|remedy| write!(f, ". {}", remedy.advice()))
    }
}
