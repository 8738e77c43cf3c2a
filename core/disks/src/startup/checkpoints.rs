//! Decides which entries of the offset checkpoints are evidence about a partition.
//!
//! Each log directory has its own checkpoints. After a move, a partition has entries on two disks,
//! and the highest one shows how far the log has reached.

use alloc::collections::BTreeSet;

use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::files::LogFolder;
use super::{AssignedReplica, LogDir, PartitionDirectory, Startup};
use crate::node::{CheckpointedOffsets, partition_key};

/// Kafka's `TopicPartition`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TopicPartition<'a> {
    pub(super) topic: &'a str,
    pub(super) partition: i32,
}

impl<'a> From<PartitionName<'a>> for TopicPartition<'a> {
    fn from(name: PartitionName<'a>) -> Self {
        Self {
            topic: name.topic,
            partition: name.partition,
        }
    }
}

/// A partition's entry in the checkpoints of one disk.
#[derive(Clone, Copy)]
pub(super) struct DiskEntry {
    pub(super) disk: usize,
    pub(super) known_end: Option<i64>,
}

/// The checkpoints of all log directories.
#[derive(Default)]
pub(super) struct Checkpoints<'a> {
    /// The partitions with a directory that a broker is deleting.
    deleted: BTreeSet<TopicPartition<'a>>,
    /// The partitions with a directory that has the suffix `-stray`.
    strays: BTreeSet<TopicPartition<'a>>,
}

impl<'a> Checkpoints<'a> {
    pub(super) fn new(startup: &Startup<'a>) -> Self {
        let partitions_in_state = |state| {
            let names = startup
                .log_dirs()
                .flat_map(|log_dir| log_dir.disk.directories());
            let names = names.filter_map(|(_, name)| name.filter(|name| name.state == state));
            names.map(TopicPartition::from).collect()
        };
        Self {
            deleted: partitions_in_state(PartitionState::Deleted),
            strays: partitions_in_state(PartitionState::Stray),
        }
    }

    pub(super) fn is_being_deleted(&self, topic_partition: TopicPartition<'a>) -> bool {
        self.deleted.contains(&topic_partition)
    }

    /// Returns a partition's checkpointed offsets on one disk, without those that may be stale.
    ///
    /// Checkpoints identify a partition by name only, so after a kill an entry may belong to a
    /// deleted topic of the same name. A broker rewrites the high watermarks every few seconds, and
    /// the recovery points once it has renamed the old directory (`LogManager.asyncDelete`).
    pub(super) fn entry(
        &self,
        startup: &Startup<'_>,
        log_dir: LogDir<'_>,
        topic_partition: TopicPartition<'a>,
    ) -> Option<CheckpointedOffsets> {
        let mut entry = *log_dir.disk.offsets.get(&partition_key(
            topic_partition.topic,
            topic_partition.partition,
        ))?;
        if log_dir.disk.was_shut_down_cleanly {
            return Some(entry);
        }
        let known = startup
            .log
            .zip(startup.replica(topic_partition.topic, topic_partition.partition));
        let reuses_deleted_name = known
            .is_some_and(|(log, replica)| log.records.topics.may_be_recreated(replica.topic.id));
        let is_deleted = self.deleted.contains(&topic_partition);
        // A trimmed metadata log does not show every topic deletion.
        let may_be_recreated =
            entry.recovery_point.is_none() && startup.log.is_some_and(|log| log.start() > 0);
        if may_be_recreated || is_deleted || reuses_deleted_name {
            entry.high_watermark = None;
        }
        if reuses_deleted_name && (is_deleted || self.strays.contains(&topic_partition)) {
            entry.recovery_point = None;
        }
        Some(entry)
    }

    /// Returns the highest entry of a partition among some disks. Of equal entries, that of the
    /// assigned disk wins.
    pub(super) fn highest<'d>(
        &self,
        startup: &Startup<'_>,
        log_dirs: impl Iterator<Item = LogDir<'d>>,
        topic_partition: TopicPartition<'a>,
        replica: AssignedReplica<'_>,
    ) -> Option<DiskEntry> {
        let entries = log_dirs.filter_map(|log_dir| {
            let entry = self.entry(startup, log_dir, topic_partition)?;
            Some(DiskEntry {
                disk: log_dir.number,
                known_end: entry.known_end(),
            })
        });
        let is_assigned = |disk| startup.directory_id(disk) == replica.directory;
        entries.max_by_key(|entry| (entry.known_end, is_assigned(entry.disk)))
    }

    /// Returns the end offset that a partition had reached before it was moved by hand.
    pub(super) fn end_on_former_disk(
        &self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'a>,
        folder: &LogFolder<'_>,
    ) -> Option<i64> {
        let replica = folder.own_replica()?;
        let former_disks = startup
            .data_dirs()
            .filter(|other| is_former_disk(startup, *other, directory, replica));
        let entry = self.highest(startup, former_disks, directory.parsed.into(), replica)?;
        entry.known_end
    }
}

/// Returns whether a partition was on the `other` disk in the broker's last run, and has left it.
pub(super) fn is_former_disk(
    startup: &Startup<'_>,
    other: LogDir<'_>,
    directory: PartitionDirectory<'_>,
    replica: AssignedReplica<'_>,
) -> bool {
    if other.disk.listing.has(directory.name) {
        return false;
    }
    match replica.directory {
        Some(id) => startup.directory_id(other.number) == Some(id),
        // Without assignments, only a shared shutdown shows that the other disk is current.
        None => {
            other.disk.was_shut_down_cleanly
                && other.disk.broker_epoch == directory.log_dir.disk.broker_epoch
        }
    }
}
