//! Lists the partition replicas on one broker, and where each replica's log ends.
//!
//! These types are sent to other machines as JSON. They contain offsets and ids, but no records.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use serde::{Deserialize, Serialize};

use super::{LogEnd, partition_key};

/// The epoch of a log without any batch (`RecordBatch.NO_PARTITION_LEADER_EPOCH`).
pub(crate) const NO_EPOCH: i32 = -1;

/// The replicas of one broker.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Holdings {
    /// The ids of the log directories that were read, sorted. A directory without an id is listed
    /// as the zero id.
    pub(crate) directories: Vec<Uuid>,
    /// True if all log directories were read, so the broker has no other replica.
    pub(crate) is_complete: bool,
    /// The highest leader epoch in any batch or checkpoint that was read.
    pub(crate) leader_epoch: i32,
    pub(crate) topics: Vec<HeldTopic>,
    /// The log start offsets above zero, by partition directory name. Only the reports in a restore
    /// kit include them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) log_starts: BTreeMap<String, i64>,
}

/// The broker's replicas of one topic.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct HeldTopic {
    pub(crate) name: String,
    /// Zero if a krabka broker has no metadata log that shows it.
    pub(crate) id: Uuid,
    /// True if the broker's own metadata log has the topic, or deletes it.
    pub(crate) is_in_own_log: bool,
    pub(crate) replicas: Vec<StoredReplica>,
    /// The checkpointed high watermark of each entry of `replicas`. Empty in reports before version
    /// 3.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) high_watermarks: Vec<i64>,
}

impl HeldTopic {
    /// Returns the high watermark of `replicas[index]`, or 0 if it is unknown.
    pub(crate) fn high_watermark(&self, index: usize) -> i64 {
        self.high_watermarks.get(index).copied().unwrap_or(0)
    }
}

/// The log of one partition, as Kafka will have it after its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Row", into = "Row")]
pub(crate) struct StoredReplica {
    pub(crate) partition: i32,
    /// The leader epoch of the last batch.
    pub(crate) epoch: i32,
    /// The offset after that batch.
    pub(crate) offset: i64,
    /// The index of its log directory in the broker's `directories`.
    pub(crate) directory: u16,
    /// False if the log is damaged, or lacks records that it once had.
    pub(crate) is_whole: bool,
}

/// The JSON form of a replica. It is an array, because field names would dominate a large report.
type Row = (i32, i32, i64, u16, bool);

impl From<Row> for StoredReplica {
    fn from((partition, epoch, offset, directory, is_whole): Row) -> Self {
        Self {
            partition,
            epoch,
            offset,
            directory,
            is_whole,
        }
    }
}

impl From<StoredReplica> for Row {
    fn from(replica: StoredReplica) -> Self {
        (
            replica.partition,
            replica.epoch,
            replica.offset,
            replica.directory,
            replica.is_whole,
        )
    }
}

impl StoredReplica {
    pub(crate) const fn end(&self) -> LogEnd {
        LogEnd {
            epoch: self.epoch,
            offset: self.offset,
        }
    }
}

impl Holdings {
    /// Returns the offset below which a replica is known to have deleted its records on purpose.
    pub(crate) fn log_start(&self, topic: &str, partition: i32) -> i64 {
        let key = partition_key(topic, partition);
        self.log_starts.get(&key).copied().unwrap_or(0)
    }

    /// Returns the id of a replica's log directory, if that has one.
    pub(crate) fn directory_of(&self, replica: &StoredReplica) -> Option<Uuid> {
        let id = self.directories.get(usize::from(replica.directory));
        id.copied().filter(|id| *id != Uuid::ZERO)
    }
}
