//! What file names show about a node's past: whether it has run, and which of its directories have
//! lost only their `meta.properties`.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::vec::Vec;

use super::{BrokerData, KeptContent, MAX_SURVEYED_ENTRIES, State, Survey, SurveyedDirectory};
use crate::filesystem::{Directory, Entry, ErrorKind, Fault};
use crate::ids::DirectoryId;
use crate::layout::{METADATA_PARTITION, ZERO_CHECKPOINT, is_unfinished_zero_checkpoint};

/// The id that a directory had before it lost its `meta.properties`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum FormerId {
    /// The metadata log was not read, or allows several answers.
    #[default]
    Unknown,
    /// The metadata log refers to no id that the directory could have had.
    Unrecorded,
    /// The metadata log allows only this id.
    Recorded(DirectoryId),
}

/// What a run does with the `__cluster_metadata-0` of a formatted directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LogEntry {
    Kept,
    /// It is the empty directory of an earlier format, and the run removes it.
    Obsolete,
}

/// How far a node has used a directory. Each level is more evidence than the previous one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum DirectoryHistory {
    /// Nothing shows that a node has started on it.
    #[default]
    Unused,
    /// It has a broker's lock or checkpoints. Or it is formatted, and its content cannot be read.
    Started,
    /// It has partitions, or a metadata log that a node has written.
    HoldsLogs,
}

impl Survey {
    /// Finds out how each directory has been used. Does nothing if no directory is new, so that a
    /// restart stays cheap.
    pub(crate) fn detect_history(&mut self) {
        if !self.directories.iter().any(SurveyedDirectory::is_new) {
            return;
        }
        for directory in &mut self.directories {
            directory.history = directory.read_history();
        }
        // A format for SCRAM creates an empty metadata log. Once another directory is to hold the log,
        // that one would stop a node that Kafka's tool leaves working (INV-16).
        if self.used_directory().is_none()
            && let [metadata, data @ ..] = self.directories.as_mut_slice()
            && metadata.is_new()
        {
            for directory in data.iter_mut().filter(|it| it.holds_metadata_log()) {
                let log = directory.handle().map(list_metadata_log);
                if matches!(log, Some(Ok(entries)) if entries.is_empty()) {
                    directory.metadata_log = Some(LogEntry::Obsolete);
                }
            }
        }
    }

    /// Returns a directory on which the node has run, if the run formats any directory.
    pub fn used_directory(&self) -> Option<&SurveyedDirectory> {
        let mut directories = self.directories.iter();
        directories.find(|directory| directory.history > DirectoryHistory::Unused)
    }
}

impl SurveyedDirectory {
    fn read_history(&self) -> DirectoryHistory {
        let if_unread = match self.state {
            // What could not be read proves nothing (INV-18).
            State::Formatted(_) => DirectoryHistory::Started,
            // A first format leaves such a directory out, as Kafka's tool does.
            State::Unreadable(_) => DirectoryHistory::Unused,
            _ if self.kept == Some(KeptContent::MetadataLog) => return DirectoryHistory::HoldsLogs,
            _ if self.kept == Some(KeptContent::Entries) => DirectoryHistory::Started,
            State::Absent | State::Empty | State::Interrupted(_) | State::Foreign { .. } => {
                return DirectoryHistory::Unused;
            }
        };
        let Some(handle) = self.handle() else {
            return if_unread;
        };
        let is_from_node = |entry: &Entry| {
            entry.name != ZERO_CHECKPOINT && !is_unfinished_zero_checkpoint(&entry.name)
        };
        let of_log = match list_metadata_log(handle) {
            Ok(entries) if entries.iter().any(is_from_node) => DirectoryHistory::HoldsLogs,
            Err(fault) if fault.kind != ErrorKind::NotFound => if_unread,
            Ok(_) | Err(_) => DirectoryHistory::Unused,
        };
        let of_partitions = match BrokerData::list(handle) {
            Ok(Some(data)) if data.partitions > 0 => DirectoryHistory::HoldsLogs,
            Ok(Some(_)) => DirectoryHistory::Started,
            Ok(None) => DirectoryHistory::Unused,
            Err(_) => if_unread,
        };
        of_log.max(of_partitions)
    }

    pub(crate) fn holds_metadata_log(&self) -> bool {
        self.metadata_log == Some(LogEntry::Kept)
    }

    pub(crate) fn has_obsolete_log(&self) -> bool {
        self.metadata_log == Some(LogEntry::Obsolete)
    }

    /// Returns whether the metadata log in a formatted directory may have records.
    pub(crate) fn may_hold_written_log(&self) -> bool {
        self.holds_metadata_log() && self.history > DirectoryHistory::Unused
    }
}

fn list_metadata_log(directory: &dyn Directory) -> Result<Vec<Entry>, Fault> {
    directory
        .open_directory(METADATA_PARTITION)?
        .list(MAX_SURVEYED_ENTRIES)
}
