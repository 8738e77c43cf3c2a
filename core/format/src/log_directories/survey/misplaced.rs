//! Detects a metadata log in a data directory, and words the remedy.

use alloc::format;
use alloc::string::String;
use core::fmt;

use super::{LogEntry, State, Survey, SurveyedDirectory};
use crate::filesystem::join;
use crate::layout::METADATA_PARTITION;
use crate::shown::Shown;

/// A data directory that holds a metadata log. No node starts with such a directory, in krabka as
/// in Kafka.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MisplacedLog {
    /// The data directory, as it was given.
    pub path: String,
    /// The metadata log directory, as it was given.
    pub metadata: String,
    /// The change that lets the node start.
    pub remedy: LogRemedy,
    pub(crate) path_source: PathSource,
}

/// The input that lists the log directories. Advice names a flag or a configuration key
/// accordingly.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum PathSource {
    /// The command line.
    #[default]
    Flags,
    /// The keys of a `server.properties`.
    Configuration,
}

impl PathSource {
    /// Returns the advice to make a directory the metadata log directory.
    pub(crate) fn metadata_log_dir_advice(self, path: &str) -> String {
        match self {
            Self::Flags => format!("pass --metadata-log-dir {}", Shown(path)),
            Self::Configuration => format!("set metadata.log.dir={}", Shown(path)),
        }
    }
}

/// The change after which only the metadata log directory holds a metadata log.
#[derive(Debug, Clone, PartialEq, Eq)]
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
    /// Returns the index of the first data directory that holds a metadata log.
    pub fn misplaced_log_index(&self) -> Option<usize> {
        let mut data = self.directories.iter().enumerate().skip(1);
        data.find_map(|(index, directory)| directory.holds_metadata_log().then_some(index))
    }

    /// Returns the first data directory that holds a metadata log. The remedy assumes that the
    /// metadata log directory has none.
    pub(crate) fn misplaced_log(&self) -> Option<MisplacedLog> {
        let metadata = self.directories.first()?;
        let misplaced = self.directories.get(self.misplaced_log_index()?)?;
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
    pub(super) fn detect_metadata_log(&mut self) {
        if let (State::Formatted(_), Some((_, opened))) = (&self.state, &self.opened) {
            let found = opened.directory.lookup(METADATA_PARTITION);
            self.metadata_log = matches!(found, Ok(Some(_))).then_some(LogEntry::Kept);
        }
    }
}

impl core::error::Error for MisplacedLog {}

impl fmt::Display for MisplacedLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path = Shown(&self.path);
        let metadata = Shown(&self.metadata);
        if self.remedy == LogRemedy::NameIt {
            write!(
                f,
                "{path} holds a metadata log, but the metadata log directory is {metadata}"
            )?;
        } else {
            write!(f, "{metadata} and {path} both hold a metadata log")?;
        }
        f.write_str(". No node starts with these directories: ")?;
        let advice = self.path_source.metadata_log_dir_advice(&self.path);
        match &self.remedy {
            LogRemedy::NameIt => write!(f, "{advice}."),
            LogRemedy::Remove(unused) => {
                if *unused == self.metadata {
                    write!(f, "{advice}, and ")?;
                }
                let log = join(unused, METADATA_PARTITION);
                write!(f, "remove {}, to which no node has written.", Shown(&log))
            }
            LogRemedy::KeepOne => f.write_str("keep this node's log, and move the other aside."),
        }
    }
}
