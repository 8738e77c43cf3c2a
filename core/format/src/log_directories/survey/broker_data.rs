//! The signs that a directory without `meta.properties` belongs to a broker: a disk that
//! lost the file still has the partitions.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::filesystem::{Entry, EntryKind};
use crate::layout::{
    BROKER_FILES, METADATA_PARTITION, PARTITION_FILES, ZERO_CHECKPOINT, is_aside,
    is_unfinished_zero_checkpoint,
};
use crate::partition_name::PartitionName;
use crate::shown::{counted, joined};

/// The maximum number of topics in a message.
const MOST_TOPICS: usize = 5;

/// The width of the offset with which a segment, an index or a snapshot is named.
const OFFSET_WIDTH: usize = 20;

/// A broker's files in a directory, recognised by their names.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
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
    /// Looks for a broker's files and partitions among foreign entries.
    pub(crate) fn among(entries: &[Entry], more: bool) -> Option<Self> {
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
        let metadata_log = entries.iter().any(is_of_metadata_log);
        let is_brokers =
            metadata_log || !partitions.is_empty() || entries.iter().any(is_broker_file);
        is_brokers.then(|| Self {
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
fn is_of_metadata_log(entry: &Entry) -> bool {
    let name = entry.name.strip_prefix(METADATA_PARTITION);
    let Some(name) = name.and_then(|name| name.strip_prefix('/')) else {
        return false;
    };
    let is_formatters = name == ZERO_CHECKPOINT || is_unfinished_zero_checkpoint(name);
    let offset = name.bytes().take_while(u8::is_ascii_digit).count();
    PARTITION_FILES.contains(&name) || offset == OFFSET_WIDTH && !is_formatters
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
        let topics = joined(self.topics.iter().take(MOST_TOPICS));
        write!(f, "{count} of {topics}")?;
        if self.more || self.topics.len() > MOST_TOPICS {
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
        BrokerData::among(&[entry], false).is_some_and(|found| found.metadata_log)
    }

    #[test]
    fn each_file_of_a_node_shows_a_metadata_log() {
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
    fn a_formatter_or_a_user_leaves_no_metadata_log() {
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
