//! Whose records an entry has. A batch does not name its partition, so a match needs other evidence,
//! and none is guessed: records in the wrong partition are worse than records out of service.

use alloc::vec::Vec;

use super::logs::{LogName, Logs, METADATA};
use crate::image::Topic;
use crate::layout::METADATA_PARTITION;
use crate::node::names::numbered;
use crate::node::search::{Content, Fingerprint, FoundDirectory, Look, NotRead};
use crate::node::segment_file;
use crate::remedy::Target;
use crate::rules::start::files::METADATA_TOPIC_ID;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner<'a> {
    Log(LogName<'a>),
    /// A topic whose deletion the metadata log has.
    Deleted,
    /// A partition that the metadata has only on other nodes.
    OtherNodes,
    Unknown,
}

impl<'a> Logs<'a> {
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
        // The directories above it say nothing: it may have been moved into another partition.
        let named = found.target.name().split(&topic.name).skip(1);
        let mut named = named.filter_map(|rest| partition_after(topic, rest));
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

    /// Takes the nearest name in the path that begins with that of a partition, as `orders-1.old`.
    pub(super) fn owner_by_name(&self, entry: &Target) -> Owner<'a> {
        for name in entry.entry.rsplit('/') {
            if name.starts_with(METADATA_PARTITION) && !crate::layout::is_aside(name) {
                return Owner::Log(METADATA);
            }
            // The longest name of a topic counts.
            for (at, _) in name.rmatch_indices('-') {
                let (topic, rest) = name.split_at(at);
                if let Some(topic) = self.topics().and_then(|topics| topics.named(topic))
                    && let Some(partition) = partition_after(topic, rest)
                {
                    let history = self.start.log.map(|log| &log.records.topics);
                    if history.is_some_and(|topics| topics.is_successor(topic.id)) {
                        // It may be of the deleted topic with this name.
                        return Owner::Unknown;
                    }
                    return self.owner(topic, partition);
                }
            }
        }
        Owner::Unknown
    }

    /// Finds the partition that shares a segment with a directory, or else the only one that lacks
    /// records, and has ended where the directory ends.
    fn partition_by_content(
        &self,
        topic: &'a Topic,
        found: &FoundDirectory,
    ) -> Result<Option<i32>, NotRead> {
        let segments = found.segments();
        for file in segments.values() {
            if let Content::Batches(first) = self.search.content(file, Look::Glance)?
                && let [log] = self.beginning_with(first)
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
        let wanting: Vec<_> = all.filter(|log| self.is_wanting(*log)).collect();
        // After a kill, the checkpoints are behind.
        let is_clean = self.disk(last).is_some_and(|on| on.disk.is_clean);
        let fits = |log: &&LogName<'_>| {
            let reached = self.reached(**log);
            reached == end || reached < end && !is_clean
        };
        Ok(only(wanting.iter().filter(fits)).map(|log| log.partition))
    }

    /// Finds the owner of a file whose directory has none.
    pub(super) fn owner_of_file(
        &self,
        file: &Target,
        first: Fingerprint,
    ) -> Result<Owner<'a>, NotRead> {
        if let [log] = self.beginning_with(first) {
            return Ok(Owner::Log(*log));
        }
        // A segment leaves its time index behind, which ends with the time of its latest record.
        let (mut latest_time_ms, mut fitting) = (None, Vec::new());
        for log in self.wanting() {
            for home in self.homes(log)? {
                let Some(base) = self.lost_segment_at(&home, first.offset) else {
                    continue;
                };
                if latest_time_ms.is_none() {
                    latest_time_ms = Some(self.search.extent(file)?.latest_time_ms);
                }
                let index = home.target.file(&segment_file(base, "timeindex"));
                if self.search.last_time_ms(&index)? == latest_time_ms {
                    fitting.push(log);
                }
            }
        }
        Ok(only(fitting.into_iter()).map_or(Owner::Unknown, Owner::Log))
    }

    /// Returns the first offset of the segment that had this offset, if only its time index is left.
    pub(super) fn lost_segment_at(&self, home: &FoundDirectory, offset: i64) -> Option<i64> {
        let mut files = home.files.iter().rev().filter_map(|name| numbered(name));
        let index = files.find(|file| file.suffix == ".timeindex" && file.offset <= offset)?;
        let segment = &segment_file(index.offset, "log");
        let is_lost = !home.has(segment) || self.search.size(&home.target.file(segment)) == Ok(0);
        is_lost.then_some(index.offset)
    }
}

/// Reads the `-1` of `-1.old`, if the topic has that partition.
fn partition_after(topic: &Topic, rest: &str) -> Option<i32> {
    let mut parts = rest
        .strip_prefix('-')?
        .split(|it: char| !it.is_ascii_digit());
    let partition = parts.next()?.parse().ok()?;
    topic.partitions.get(partition).map(|_| partition)
}

fn only<T>(mut all: impl Iterator<Item = T>) -> Option<T> {
    let first = all.next();
    first.filter(|_| all.next().is_none())
}
