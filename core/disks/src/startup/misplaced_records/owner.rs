//! Determines which log a misplaced file or directory belongs to.
//!
//! A batch does not name its partition, so the evidence is the topic id, the path, a shared batch
//! or a leftover time index. Ambiguous evidence gives [`Owner::Unknown`], because records in the
//! wrong partition are worse than records out of service.

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::layout::METADATA_PARTITION;

use super::logs::{LiveLogs, LogName, METADATA};
use crate::metadata_log::image::Topic;
use crate::node::names::numbered;
use crate::node::search::{Content, Fingerprint, FoundDirectory, Look, NotRead};
use crate::node::segment_file;
use crate::startup::files::METADATA_TOPIC_ID;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner<'a> {
    Log(LogName<'a>),
    /// A topic that the metadata log shows as deleted.
    Deleted,
    /// A partition that is assigned only to other nodes.
    OtherNodes,
    Unknown,
}

impl<'a> LiveLogs<'a> {
    pub(super) fn owner_of_directory(&self, found: &FoundDirectory) -> Result<Owner<'a>, NotRead> {
        if let Some(log) = self.served_by(&found.target) {
            return Ok(Owner::Log(log));
        }
        let Some(id) = found.topic_id else {
            return Ok(self.owner_by_name(&found.target));
        };
        if id == METADATA_TOPIC_ID {
            return Ok(Owner::Log(METADATA));
        }
        if self.is_deleted(id) {
            return Ok(Owner::Deleted);
        }
        let Some(topic) = self.topics().and_then(|topics| topics.with_id(id)) else {
            return Ok(Owner::Unknown);
        };
        // Use only the directory's own name, because it may have been moved into another partition.
        let named = found.target.name().split(&topic.name).skip(1);
        let mut named = named.filter_map(|suffix| parse_partition_suffix(topic, suffix));
        let partition = match named.next() {
            Some(partition) => Some(partition),
            None if topic.partitions.get(1).is_none() => Some(0),
            None => self.partition_by_content(topic, found)?,
        };
        Ok(partition.map_or(Owner::Unknown, |partition| self.owner(topic, partition)))
    }

    fn owner(&self, topic: &'a Topic, partition: i32) -> Owner<'a> {
        let topic = &topic.name;
        match self.start.replica(topic, partition) {
            Some(_) => Owner::Log(LogName { topic, partition }),
            None => Owner::OtherNodes,
        }
    }

    /// Finds the innermost path component that starts with a partition name, such as
    /// `orders-1.old`.
    pub(super) fn owner_by_name(&self, entry: &Target) -> Owner<'a> {
        for name in entry.entry.rsplit('/') {
            if name.starts_with(METADATA_PARTITION)
                && !krabka_format_formatter::layout::is_aside(name)
            {
                return Owner::Log(METADATA);
            }
            // Topic names may contain hyphens, so try the longest name first.
            for (hyphen, _) in name.rmatch_indices('-') {
                let (topic, suffix) = name.split_at(hyphen);
                if let Some(topic) = self.topics().and_then(|topics| topics.named(topic))
                    && let Some(partition) = parse_partition_suffix(topic, suffix)
                {
                    let history = self.start.log.map(|log| &log.records.topics);
                    if history.is_some_and(|topics| topics.is_successor(topic.id)) {
                        // The entry may belong to a deleted topic of the same name.
                        return Owner::Unknown;
                    }
                    return self.owner(topic, partition);
                }
            }
        }
        Owner::Unknown
    }

    /// Finds the partition that shares a segment with the directory. Otherwise, finds the only
    /// partition that lacks records and whose checkpoint matches the directory's end offset.
    fn partition_by_content(
        &self,
        topic: &'a Topic,
        found: &FoundDirectory,
    ) -> Result<Option<i32>, NotRead> {
        let segments = found.segments();
        for file in segments.values() {
            if let Content::Batches(first) = self.search.content(file, Look::Glance)?
                && let [log] = self.logs_with_first_batch(first)
                && log.topic == topic.name
            {
                return Ok(Some(log.partition));
            }
        }
        let Some((base, last)) = segments.last_key_value() else {
            return Ok(None);
        };
        let end = self.search.extent(last)?.end().unwrap_or(*base);
        let all = topic.partitions.iter().map(|(partition, _)| LogName {
            topic: &topic.name,
            partition,
        });
        let incomplete_logs: Vec<_> = all.filter(|log| self.is_missing_records(*log)).collect();
        // After an unclean shutdown, the checkpoints may lag behind the log.
        let is_clean = self.disk(last).is_some_and(|log_dir| log_dir.disk.is_clean);
        let matches_end = |log: &&LogName<'_>| {
            let reached = self.checkpointed_end(**log);
            reached == end || reached < end && !is_clean
        };
        Ok(exactly_one(incomplete_logs.iter().filter(matches_end)).map(|log| log.partition))
    }

    /// Finds the owner of a file in a directory whose owner is unknown.
    pub(super) fn owner_of_file(
        &self,
        file: &Target,
        first: Fingerprint,
    ) -> Result<Owner<'a>, NotRead> {
        if let [log] = self.logs_with_first_batch(first) {
            return Ok(Owner::Log(*log));
        }
        // A moved segment leaves its time index behind, whose last entry is the segment's latest
        // timestamp.
        let mut latest_time_ms = None;
        let mut matching = Vec::new();
        for log in self.incomplete_logs() {
            for live_dir in self.live_dirs(log)? {
                let Some(base) = self.lost_segment_at(&live_dir, first.offset) else {
                    continue;
                };
                if latest_time_ms.is_none() {
                    latest_time_ms = Some(self.search.extent(file)?.latest_time_ms);
                }
                let index = live_dir.target.file(&segment_file(base, "timeindex"));
                if self.search.last_time_ms(&index)? == latest_time_ms {
                    matching.push(log);
                }
            }
        }
        Ok(exactly_one(matching.into_iter()).map_or(Owner::Unknown, Owner::Log))
    }

    /// Returns the base offset of the segment that held `offset`, if only its time index remains.
    pub(super) fn lost_segment_at(&self, live_dir: &FoundDirectory, offset: i64) -> Option<i64> {
        let mut files = live_dir
            .files
            .iter()
            .rev()
            .filter_map(|name| numbered(name));
        let index = files.find(|file| file.suffix == ".timeindex" && file.offset <= offset)?;
        let segment = &segment_file(index.offset, "log");
        let is_lost =
            !live_dir.has(segment) || self.search.size(&live_dir.target.file(segment)) == Ok(0);
        is_lost.then_some(index.offset)
    }
}

/// Parses the partition number from a suffix such as `-1.old`, if the topic has that partition.
fn parse_partition_suffix(topic: &Topic, suffix: &str) -> Option<i32> {
    let mut numbers = suffix
        .strip_prefix('-')?
        .split(|character: char| !character.is_ascii_digit());
    let partition = numbers.next()?.parse().ok()?;
    topic.partitions.get(partition).map(|_| partition)
}

fn exactly_one<T>(mut all: impl Iterator<Item = T>) -> Option<T> {
    let first = all.next();
    first.filter(|_| all.next().is_none())
}
