//! Where a diagnostic is: in a configuration, or on a node's disks.

use alloc::string::String;
use alloc::sync::Arc;
use core::fmt;

use crate::shown::Shown;

/// The location of a diagnostic. Those in a configuration sort in the order in which their settings are
/// applied.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// The environment as a whole: a default of the image, or a key that no variable sets.
    Defaults,
    /// A line of a file. A missing key is reported at the first line of the file or of its service.
    Line(FileLine),
    /// An environment variable of this process.
    Variable {
        /// Its position in the environment.
        position: usize,
        /// Its name.
        name: InputName,
    },
    /// An `--override`.
    Override,
    /// A line of a command that has no file, such as one in a container's start script.
    Numbered(usize),
    /// A file or a directory of a node. The message is `PATH TEXT`.
    Path(String),
    /// A log directory, whose files the text names. The message is `DIRECTORY: TEXT`.
    Directory(String),
    /// A file or a directory of a node that the text itself names.
    Mentioned(String),
    /// The text stands alone.
    Nowhere,
}

/// A name from the user's files, which may hold a secret. It displays with that masked.
#[derive(derive_more::Debug, derive_more::Display, Clone, PartialEq, Eq, PartialOrd, Ord)]
#[debug("{masked}")]
#[display("{masked}")]
pub struct InputName {
    pub text: Arc<str>,
    pub masked: String,
}

/// A line of a file, optionally narrowed to a service and a key.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct FileLine {
    pub path: Arc<str>,
    /// The number of the line, from 1.
    pub number: usize,
    /// The service of a compose file. Several services may share a line.
    pub service: Option<InputName>,
    /// The key or the variable whose value the finding refers to.
    pub key: Option<Arc<str>>,
}

impl Place {
    /// Creates the place of a line, whose number counts from 1.
    pub fn line(path: impl Into<Arc<str>>, number: usize) -> Self {
        Self::Line(FileLine {
            path: path.into(),
            number,
            service: None,
            key: None,
        })
    }

    /// Creates the place of a file as a whole.
    pub fn file(path: impl Into<Arc<str>>) -> Self {
        Self::line(path, 1)
    }

    /// Returns the line number, or 1 if this is not a line.
    pub const fn number(&self) -> usize {
        match self {
            Self::Line(FileLine { number, .. }) | Self::Numbered(number) => *number,
            Self::Defaults
            | Self::Variable { .. }
            | Self::Override
            | Self::Path(_)
            | Self::Directory(_)
            | Self::Mentioned(_)
            | Self::Nowhere => 1,
        }
    }

    pub const fn in_file(&self) -> Option<&FileLine> {
        match self {
            Self::Line(line) => Some(line),
            Self::Defaults
            | Self::Variable { .. }
            | Self::Override
            | Self::Numbered(_)
            | Self::Path(_)
            | Self::Directory(_)
            | Self::Mentioned(_)
            | Self::Nowhere => None,
        }
    }

    /// Narrows a line to the value of `key`. An existing key is kept: it may be a variable's name,
    /// which is what the file contains.
    #[must_use]
    pub fn with_key(mut self, key: &str) -> Self {
        if let Self::Line(line) = &mut self {
            line.key.get_or_insert_with(|| key.into());
        }
        self
    }

    /// Returns the same location, widened to the whole line.
    #[must_use]
    pub fn without_key(&self) -> Self {
        let mut place = self.clone();
        if let Self::Line(line) = &mut place {
            line.key = None;
        }
        place
    }

    pub(super) fn path_on_disk(&self) -> Option<&str> {
        match self {
            Self::Path(path) | Self::Directory(path) | Self::Mentioned(path) => Some(path),
            Self::Defaults
            | Self::Line(_)
            | Self::Variable { .. }
            | Self::Override
            | Self::Numbered(_)
            | Self::Nowhere => None,
        }
    }

    /// Returns what stands between the place and the text of a message.
    pub(super) const fn separator(&self) -> &'static str {
        match self {
            Self::Mentioned(_) | Self::Nowhere => "",
            Self::Path(_) => " ",
            Self::Defaults
            | Self::Line(_)
            | Self::Variable { .. }
            | Self::Override
            | Self::Numbered(_)
            | Self::Directory(_) => ": ",
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Defaults => f.write_str("environment"),
            Self::Line(line) => {
                write!(f, "{}:{}", Shown(&line.path), line.number)?;
                match &line.service {
                    Some(service) => write!(f, " ({service})"),
                    None => Ok(()),
                }
            }
            Self::Variable { name, .. } => name.fmt(f),
            Self::Override => f.write_str("--override"),
            Self::Numbered(number) => write!(f, "line {number}"),
            Self::Path(path) | Self::Directory(path) => Shown(path).fmt(f),
            Self::Mentioned(_) | Self::Nowhere => Ok(()),
        }
    }
}
