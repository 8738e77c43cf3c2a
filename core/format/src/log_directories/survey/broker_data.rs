//! Recognises a broker's data by file names, as on a disk that has lost its `meta.properties` but
//! still has its partitions.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::filesystem::{Directory, Entry, EntryKind, Fault};
use crate::layout::{
    BROKER_FILES, METADATA_PARTITION, PARTITION_FILES, ZERO_CHECKPOINT, is_aside,
    is_unfinished_zero_checkpoint,
};
use crate::partition_name::PartitionName;
use crate::shown::{counted, joined};

/// The maximum number of entries that are read from a directory. An unfinished run leaves only a
/// few entries, so a directory with this many entries is foreign in any case.
pub(crate) const MAX_SURVEYED_ENTRIES: usize = 128;

/// The maximum number of topics in a message.
const MAX_LISTED_TOPICS: usize = 5;

/// The width of the offset with which a segment, an index or a snapshot is named.
const OFFSET_WIDTH: usize = 20;

/// A broker's files in a directory, recognised by their names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BrokerData {
    /// The topics that have partitions there, sorted.
    pub topics: Vec<String>,
    /// The number of partitions.
    pub partitions: usize,
    /// True if there may be more entries, which were not listed.
    pub more: bool,
    /// True if a node has written files into the directory of the metadata log.
    pub metadata_log: bool,
}

impl BrokerData {
    /// Returns the broker's data in a log directory, apart from the metadata log.
    pub(crate) fn list(directory: &dyn Directory) -> Result<Option<Self>, Fault> {
        let mut entries = directory.list(MAX_SURVEYED_ENTRIES)?;
        let is_truncated = entries.len() >= MAX_SURVEYED_ENTRIES;
        entries.retain(|entry| entry.name != METADATA_PARTITION);
        Ok(Self::from_entries(&entries, is_truncated))
    }

    /// Returns the broker's data among `entries`, if any. `more` is true if the listing may be
    /// truncated.
    pub(crate) fn from_entries(entries: &[Entry], more: bool) -> Option<Self> {
        let is_broker_file = |entry: &Entry| {
            entry.kind == EntryKind::File && BROKER_FILES.contains(&entry.name.as_str())
        };
        let directories = entries
            .iter()
            .filter(|entry| entry.kind == EntryKind::Directory && !is_aside(&entry.name));
        let partitions: Vec<PartitionName<'_>> = directories
            .filter_map(|entry| PartitionName::parse(&entry.name))
            .collect();
        let topics: BTreeSet<&str> = partitions.iter().map(|name| name.topic).collect();
        let metadata_log = entries.iter().any(is_metadata_log_file);
        let has_broker_data =
            metadata_log || !partitions.is_empty() || entries.iter().any(is_broker_file);
        has_broker_data.then(|| Self {
            topics: topics.into_iter().map(Into::into).collect(),
            partitions: partitions.len(),
            more,
            metadata_log,
        })
    }
}

/// Returns whether a node has written this entry into the directory of the metadata log. Any file
/// of the log is enough, because the list of entries is limited, and may have only snapshots. The
/// zero checkpoint does not count, finished or not, because a formatter writes it too.
fn is_metadata_log_file(entry: &Entry) -> bool {
    let name = entry.name.strip_prefix(METADATA_PARTITION);
    let Some(name) = name.and_then(|name| name.strip_prefix('/')) else {
        return false;
    };
    let is_zero_checkpoint = name == ZERO_CHECKPOINT || is_unfinished_zero_checkpoint(name);
    let leading_digits = name.bytes().take_while(u8::is_ascii_digit).count();
    PARTITION_FILES.contains(&name) || leading_digits == OFFSET_WIDTH && !is_zero_checkpoint
}

impl fmt::Display for BrokerData {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a broker's log directory")?;
        if self.metadata_log {
            f.write_str(" with the metadata log")?;
        }
        if self.partitions == 0 {
            return Ok(());
        }
        f.write_str(if self.metadata_log { " and " } else { " with " })?;
        if self.more {
            f.write_str("at least ")?;
        }
        let count = counted(self.partitions, "partition", "partitions");
        let topics = joined(self.topics.iter().take(MAX_LISTED_TOPICS));
        write!(f, "{count} of {topics}")?;
        if self.more || self.topics.len() > MAX_LISTED_TOPICS {
            f.write_str(" and more")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns whether a log directory with this entry in `__cluster_metadata-0` holds a metadata
    /// log.
    fn is_metadata_log(name: &str) -> bool {
        let entry = Entry {
            name: crate::filesystem::join(METADATA_PARTITION, name),
            kind: EntryKind::File,
        };
        BrokerData::from_entries(&[entry], false).is_some_and(|found| found.metadata_log)
    }

    #[test]
    fn any_file_written_by_a_node_indicates_a_metadata_log() {
        for name in [
            "00000000000000000000.log",
            "00000000000000000000.timeindex",
            "00000000000000012345-0000000003.checkpoint",
            "00000000000000012345-0000000003.checkpoint.part",
            "00000000000000012345.snapshot",
            "leader-epoch-checkpoint",
            "partition.metadata",
            "quorum-state",
        ] {
            assert!(is_metadata_log(name), "{name}");
        }
    }

    #[test]
    fn zero_checkpoints_and_unrelated_files_indicate_no_metadata_log() {
        for name in [
            "00000000000000000000-0000000000.checkpoint",
            "00000000000000000000-0000000000-12445978214572263019.checkpoint.part",
            "notes",
            "2026",
        ] {
            assert!(!is_metadata_log(name), "{name}");
        }
    }
}
