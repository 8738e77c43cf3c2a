//! The result of a diagnostic rule: a problem, its location, its consequence and its remedy.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use core::fmt;

use serde::{Deserialize, Serialize};

use crate::Code;
use crate::diagnostics::problem::Problem;
use crate::diagnostics::remedy::Remedy;
use crate::filesystem::FsError;
use crate::note::{Note, Severity};
use crate::shown::Shown;

/// An actual or possible problem on a node's disks. It displays as the message and then the remedy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    problem: Problem,
    consequence: Consequence,
    subject: Subject,
    remedy: Option<Box<Remedy>>,
}

/// The path that a finding is about, and its position in the message.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Subject {
    /// The message is the problem's text alone. The path, if any, is not prepended.
    Implicit(Option<String>),
    /// The message is `PATH TEXT`.
    Path(String),
    /// The message is `LOG_DIRECTORY: TEXT`, and the text names files in that directory.
    Directory(String),
}

/// The effect of a finding on the node, from mildest to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Consequence {
    /// There is no effect, or it depends on roles or other nodes, which the disks do not show.
    Note,
    /// The directory has to be formatted.
    NeedsFormat,
    /// The information that decides the effect could not be read.
    Unknown,
    /// The node starts, but loses or cannot serve data.
    Degraded,
    /// A file is certainly wrong, but whether the node fails depends on facts that were not
    /// inspected.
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

    /// Creates a finding with the message `PATH TEXT`.
    pub fn at(self, path: &str, problem: Problem) -> Finding {
        self.finding(Subject::Path(path.into()), problem)
    }

    /// Creates a finding about the files of a log directory, with the message `DIRECTORY: TEXT`.
    pub fn within(self, directory: &str, problem: Problem) -> Finding {
        self.finding(Subject::Directory(directory.into()), problem)
    }

    /// Creates a finding about a path, with the problem's text as the whole message.
    pub fn about(self, path: &str, problem: Problem) -> Finding {
        self.finding(Subject::Implicit(Some(path.into())), problem)
    }

    /// Creates a finding without a path.
    pub fn without_path(self, problem: Problem) -> Finding {
        self.finding(Subject::Implicit(None), problem)
    }
}

impl Finding {
    /// Returns the stable code of the cause.
    pub const fn code(&self) -> Code {
        self.problem.code()
    }

    /// Describes a file that could not be read.
    pub fn unread(error: &FsError) -> Self {
        let problem = Problem::from_error(error.fault.code(), error);
        Consequence::Unknown.about(&error.path, problem)
    }

    /// Sets the remedy.
    #[must_use]
    pub fn with(mut self, remedy: impl Into<Option<Remedy>>) -> Self {
        self.remedy = remedy.into().map(Box::new);
        self
    }

    /// Adapts the finding to an offline log directory, where the problem cannot stop the node.
    #[must_use]
    pub fn once_online(mut self) -> Self {
        self.consequence = self.consequence.min(Consequence::Degraded);
        self.problem
            .text
            .push_str(". This applies once the directory is online again");
        self.not_logged()
    }

    /// Clears the log line, for a node that may never reach this problem.
    #[must_use]
    pub fn not_logged(mut self) -> Self {
        self.problem = self.problem.not_logged();
        self
    }

    pub const fn problem(&self) -> &Problem {
        &self.problem
    }

    pub const fn consequence(&self) -> Consequence {
        self.consequence
    }

    pub fn remedy(&self) -> Option<&Remedy> {
        self.remedy.as_deref()
    }

    pub fn path(&self) -> Option<&str> {
        match &self.subject {
            Subject::Implicit(path) => path.as_deref(),
            Subject::Path(path) | Subject::Directory(path) => Some(path),
        }
    }

    /// Returns whether the finding is about how the files of a log directory fit together.
    pub const fn is_of_directory(&self) -> bool {
        matches!(self.subject, Subject::Directory(_))
    }

    /// Returns the text without the remedy.
    pub fn message(&self) -> String {
        let text = self.problem.text();
        match &self.subject {
            Subject::Implicit(_) => text.into(),
            Subject::Path(path) => format!("{} {text}", Shown(path)),
            Subject::Directory(path) => format!("{}: {text}", Shown(path)),
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message())?;
        let mut remedy = self.remedy.iter();
        remedy.try_for_each(|remedy| write!(f, ". {}", Remedy::fill_path(remedy.advice(), None)))
    }
}

/// The severity follows from the finding's consequence for the node.
impl From<Finding> for Note {
    fn from(finding: Finding) -> Self {
        let severity = match finding.consequence() {
            Consequence::Degraded | Consequence::MayNotStart | Consequence::Fails => {
                Severity::Warning
            }
            Consequence::Note | Consequence::NeedsFormat | Consequence::Unknown => Severity::Note,
        };
        Self::new(finding.code(), alloc::format!("{finding}")).with_severity(severity)
    }
}
