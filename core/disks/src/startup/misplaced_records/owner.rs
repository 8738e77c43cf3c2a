//! Determines which log a misplaced file or directory belongs to.
//!
//! A batch does not name its partition, so the clues are the topic id, the path, a shared batch or
//! a leftover time index. Ambiguous clues give [`Owner::Unknown`]. An owner only selects the log to
//! compare with: `evidence` decides whether the records may return without consent.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;

use super::logs::{LiveLogs, LogName, LostSegment, METADATA};
use crate::metadata_log::image::Topic;
use crate::node::search::{Content, Fingerprint, FoundDirectory, NotRead, SearchDepth};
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
        match self.startup.replica(topic, partition) {
            Some(_) => Owner::Log(LogName { topic, partition }),
            None => Owner::OtherNodes,
        }
    }

    /// Finds the innermost path component that starts with a partition name, such as
    /// `orders-1.old`.
    pub(super) fn owner_by_name(&self, entry: &Target) -> Owner<'a> {
        for name in entry.entry.rsplit('/') {
            if name.starts_with(METADATA_PARTITION)
                && !krabka_format_formatter::internal::layout::is_aside(name)
            {
                return Owner::Log(METADATA);
            }
            // Topic names may contain hyphens, so try the longest name first.
            for (hyphen, _) in name.rmatch_indices('-') {
                let (topic, suffix) = name.split_at(hyphen);
                if let Some(topic) = self.topics().and_then(|topics| topics.named(topic))
                    && let Some(partition) = parse_partition_suffix(topic, suffix)
                {
                    let history = self.startup.log.map(|log| &log.records.topics);
                    if history.is_some_and(|topics| topics.may_be_recreated(topic.id)) {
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
            if let Content::Batches(first) = self.search.content(file, SearchDepth::Quick)?
                && let [log] = self.logs_with_first_batch(first)
                && log.topic == topic.name
            {
                return Ok(Some(log.partition));
            }
        }
        let Some((base, last)) = segments.last_key_value() else {
            return Ok(None);
        };
        let end = self.extent(last)?.end().unwrap_or(*base);
        let all = topic.partitions.iter().map(|(partition, _)| LogName {
            topic: &topic.name,
            partition,
        });
        let incomplete_logs: Vec<_> = all.filter(|log| self.is_missing_records(*log)).collect();
        // After an unclean shutdown, the checkpoints may lag behind the log.
        let is_clean = self
            .disk(last)
            .is_some_and(|log_dir| log_dir.disk.was_shut_down_cleanly);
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
        let lost_segments = self.lost_segments.get_or_init(|| self.find_lost_segments());
        if lost_segments.is_empty() {
            return Ok(Owner::Unknown);
        }
        let candidates = lost_segments
            .get(&self.extent(file)?.latest_time_ms)
            .into_iter()
            .flatten();
        let matching = candidates.filter(|lost| lost.offsets.contains(&first.offset));
        Ok(exactly_one(matching).map_or(Owner::Unknown, |lost| Owner::Log(lost.log)))
    }

    /// Reads each orphaned time index once. An unreadable index matches no file.
    fn find_lost_segments(&self) -> BTreeMap<i64, Vec<LostSegment<'a>>> {
        let mut by_time: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for log in self.incomplete_logs() {
            for live_dir in self.live_dirs(log).unwrap_or_default() {
                let mut next_base = i64::MAX;
                for base in live_dir.bases_up_to(i64::MAX, ".timeindex") {
                    let index = live_dir.target.child(&segment_file(base, "timeindex"));
                    if self.is_lost(&live_dir, base)
                        && let Ok(Some(time_ms)) = self.search.last_time_ms(&index)
                    {
                        let offsets = base..next_base;
                        by_time
                            .entry(time_ms)
                            .or_default()
                            .push(LostSegment { log, offsets });
                    }
                    next_base = base;
                }
            }
        }
        by_time
    }

    /// Returns the base offset of the segment that held `offset`, if only its time index remains.
    pub(super) fn lost_segment_at(&self, live_dir: &FoundDirectory, offset: i64) -> Option<i64> {
        let base = live_dir.bases_up_to(offset, ".timeindex").next()?;
        self.is_lost(live_dir, base).then_some(base)
    }

    /// Returns whether a segment is missing or empty.
    pub(super) fn is_lost(&self, live_dir: &FoundDirectory, base: i64) -> bool {
        let segment = &segment_file(base, "log");
        !live_dir.has(segment) || self.search.size(&live_dir.target.child(segment)) == Ok(0)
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
