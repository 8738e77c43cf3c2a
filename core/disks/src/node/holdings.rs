//! The replicas that the log directories of one broker hold, and where each ends. Like a summary,
//! this has no record, and goes to other machines as JSON.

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
    /// The ids of the log directories that were read, in rising order. A directory without one has
    /// the zero id.
    pub(crate) directories: Vec<Uuid>,
    /// True if these are all log directories, so that the broker has no other replica.
    pub(crate) is_complete: bool,
    /// The highest leader epoch in any batch or checkpoint that was read.
    pub(crate) leader_epoch: i32,
    pub(crate) topics: Vec<HeldTopic>,
    /// The log start offsets above zero, by partition directory name. Only a kit has them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) log_starts: BTreeMap<String, i64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct HeldTopic {
    pub(crate) name: String,
    pub(crate) id: Uuid,
    /// True if the broker's own metadata log has the topic, or deletes it.
    pub(crate) is_in_own_log: bool,
    pub(crate) replicas: Vec<HeldReplica>,
    /// The checkpoint of each replica. A report before version 3 has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) high_watermarks: Vec<i64>,
}

impl HeldTopic {
    /// Returns the offset before which the replica at this place shows all records to be committed.
    pub(crate) fn high_watermark(&self, place: usize) -> i64 {
        self.high_watermarks.get(place).copied().unwrap_or(0)
    }
}

/// The log of one partition, as Kafka will have it after its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Row", into = "Row")]
pub(crate) struct HeldReplica {
    pub(crate) partition: i32,
    /// The leader epoch of the last batch.
    pub(crate) epoch: i32,
    /// The offset after that batch.
    pub(crate) offset: i64,
    /// The place of its log directory in [`Holdings::directories`].
    pub(crate) directory: u16,
    /// False if the log is damaged, or lacks records that it once had.
    pub(crate) is_whole: bool,
}

/// A replica in JSON. The names of its members would take most of a large answer.
type Row = (i32, i32, i64, u16, bool);

impl From<Row> for HeldReplica {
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

impl From<HeldReplica> for Row {
    fn from(replica: HeldReplica) -> Self {
        (
            replica.partition,
            replica.epoch,
            replica.offset,
            replica.directory,
            replica.is_whole,
        )
    }
}

impl HeldReplica {
    pub(crate) const fn end(&self) -> LogEnd {
        LogEnd {
            epoch: self.epoch,
            offset: self.offset,
        }
    }
}

impl Holdings {
    /// A parser leaves room in each list, which a run would hold beside the image. It needs no
    /// high watermarks.
    pub(crate) fn shrink_to_fit(&mut self) {
        self.topics.shrink_to_fit();
        for topic in &mut self.topics {
            topic.replicas.shrink_to_fit();
            topic.high_watermarks = Vec::new();
        }
    }

    /// Returns the offset below which a replica is known to have deleted its records on purpose.
    pub(crate) fn log_start(&self, topic: &str, partition: i32) -> i64 {
        // Spares `--restore-from` an allocation for each replica.
        if self.log_starts.is_empty() {
            return 0;
        }
        let key = partition_key(topic, partition);
        self.log_starts.get(&key).copied().unwrap_or(0)
    }

    /// Returns the id of a replica's log directory, if that has one.
    pub(crate) fn directory_of(&self, replica: &HeldReplica) -> Option<Uuid> {
        let id = self.directories.get(usize::from(replica.directory));
        id.copied().filter(|id| *id != Uuid::ZERO)
    }
}
