//! A metadata log outside of the metadata log directory.

use alloc::format;
use alloc::string::String;
use core::fmt;

use super::{State, Survey, SurveyedDirectory};
use crate::filesystem::join;
use crate::layout::METADATA_PARTITION;
use crate::shown::Shown;

/// A data directory that holds a metadata log. No node starts with such a directory, in krabka as
/// in Kafka.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct MisplacedLog {
    /// The data directory, as it was given.
    pub path: String,
    /// The metadata log directory, as it was given.
    pub metadata: String,
    /// The change after which a node starts.
    pub remedy: LogRemedy,
    pub(crate) path_source: PathSource,
}

/// Where the user has named the log directories. Advice must name what that command reads.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[doc(hidden)]
pub enum PathSource {
    #[default]
    Flags,
    /// The keys of a `server.properties`.
    Configuration,
}

impl PathSource {
    /// Returns the advice to make a directory the metadata log directory.
    pub(crate) fn name_metadata_log_directory(self, path: &str) -> String {
        match self {
            Self::Flags => format!("pass --metadata-log-dir {}", Shown(path)),
            Self::Configuration => format!("set metadata.log.dir={}", Shown(path)),
        }
    }
}

/// The change after which only the metadata log directory holds a metadata log.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum LogRemedy {
    /// Only the data directory holds a metadata log, so it must be given as the metadata log
    /// directory.
    NameIt,
    /// Both directories hold a metadata log. No node has written to the log in the directory with
    /// this path, so that log can be removed. If this is the metadata log directory, the data
    /// directory must be given as the metadata log directory instead.
    Remove(String),
    /// Both directories hold a metadata log. Nodes have written to both, or it is not known whether
    /// a node has written to one of them.
    KeepOne,
}

impl Survey {
    /// Returns the first data directory that holds a metadata log. The remedy is that for a
    /// metadata log directory without one.
    pub(crate) fn misplaced_log(&self) -> Option<MisplacedLog> {
        let (metadata, data) = self.directories.split_first()?;
        let misplaced = data.iter().find(|directory| directory.holds_metadata_log)?;
        Some(MisplacedLog {
            path: misplaced.path.clone(),
            metadata: metadata.path.clone(),
            remedy: LogRemedy::NameIt,
            path_source: self.path_source,
        })
    }
}

impl SurveyedDirectory {
    /// Checks whether a formatted directory holds a metadata log.
    pub(super) fn look_for_a_metadata_log(&mut self) {
        if let (State::Formatted(_), Some((_, opened))) = (&self.state, &self.opened) {
            let found = opened.directory.lookup(METADATA_PARTITION);
            self.holds_metadata_log = matches!(found, Ok(Some(_)));
        }
    }
}

impl core::error::Error for MisplacedLog {}

impl fmt::Display for MisplacedLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (path, metadata) = (Shown(&self.path), Shown(&self.metadata));
        if self.remedy == LogRemedy::NameIt {
            write!(
                f,
                "{path} holds a metadata log, but the metadata log directory is {metadata}"
            )?;
        } else {
            write!(f, "{metadata} and {path} both hold a metadata log")?;
        }
        f.write_str(". No node starts with these directories: ")?;
        let name_it = self.path_source.name_metadata_log_directory(&self.path);
        match &self.remedy {
            LogRemedy::NameIt => write!(f, "{name_it}."),
            LogRemedy::Remove(unused) => {
                if *unused == self.metadata {
                    write!(f, "{name_it}, and ")?;
                }
                let log = join(unused, METADATA_PARTITION);
                write!(f, "remove {}, to which no node has written.", Shown(&log))
            }
            LogRemedy::KeepOne => f.write_str("keep this node's log, and move the other aside."),
        }
    }
}
