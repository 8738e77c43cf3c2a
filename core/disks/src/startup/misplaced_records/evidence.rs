//! The evidence that a repair needs before it puts records into service (INV-13).
//!
//! The disks must show two things: that the records belong to the log, and that the log has lost
//! them rather than deleted them. A file or folder name shows neither. Each check returns the
//! [`Doubt`] that remains.

use alloc::collections::BTreeSet;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use super::logs::{LiveLogs, LogName, METADATA};
use super::remedies::Doubt;
use crate::node::names::{parse_offset_name, trim_before_offset};
use crate::node::search::{BatchSummary, Content, FoundDirectory, NotRead, SearchDepth};
use crate::node::segment_file;

/// `Ok` if the evidence is sufficient.
pub(super) type Proof = Result<(), Doubt>;

pub(super) fn require(condition: bool, otherwise: Doubt) -> Proof {
    if condition { Ok(()) } else { Err(otherwise) }
}

/// What the time index in the live directory says about a file that would replace its segment.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TimeIndex {
    Matches,
    Differs,
    /// The index is missing or empty, or Kafka has not closed it.
    Inconclusive,
}

/// The checks for one log.
#[derive(Clone, Copy)]
pub(super) struct Evidence<'a, 'b> {
    pub(super) logs: &'b LiveLogs<'a>,
    pub(super) log: LogName<'a>,
}

impl<'a> Evidence<'a, '_> {
    /// Checks a segment or snapshot that would be added to the live directory.
    pub(super) fn for_file(self, file: &Target, live_dir: &FoundDirectory) -> Proof {
        let extent = self.logs.extent(file)?;
        // An empty segment has no record to serve.
        let Some(first) = extent.first.as_ref().map(|batch| batch.base_offset) else {
            return Ok(());
        };
        require(self.belongs(file, live_dir)?, Doubt::Origin)?;
        let is_in_place = file.parent() == live_dir.target;
        // Settings change without a trace in the partitions, so nothing shows whether a metadata
        // file from a copy is current.
        if self.log == METADATA {
            return require(is_in_place, Doubt::Metadata);
        }
        let time_index = self.time_index(&extent, live_dir)?;
        let is_missing_records = self.logs.is_missing_records(self.log);
        // A segment does not show how often it was compacted. Only the file that lies beside the
        // segment's own index is taken for the latest version.
        if first < self.cleaned_to(&live_dir.target) {
            let has_index = self.logs.lost_segment_at(live_dir, first).is_some();
            let is_missing = is_missing_records || time_index == TimeIndex::Matches;
            require(is_in_place && has_index && is_missing, Doubt::Compacted)?;
        }
        self.for_start(first, &live_dir.target, live_dir.first_epoch_offset)?;
        // Retention deletes from the front, and deletes a segment together with its indexes.
        if time_index == TimeIndex::Matches || self.has_records_up_to(first, live_dir) {
            return Ok(());
        }
        // A start without any segment resets the leader epochs and the checkpoints. The log start
        // offset is then unknown.
        let knows_start = is_missing_records && live_dir.first_epoch_offset.is_some();
        require(knows_start, Doubt::Deleted)
    }

    /// Checks a live directory that gets files back. `end` is its log end offset afterwards.
    pub(super) fn for_extended_directory(self, live_dir: &FoundDirectory, end: i64) -> Proof {
        // The indexes and epochs of a restored backup are no evidence of what the log should have.
        require(
            self.has_latest_epoch(live_dir) != Some(false),
            Doubt::OlderCopy,
        )?;
        if end >= self.logs.checkpointed_end(self.log) {
            return Ok(());
        }
        // Without the metadata, a short log cannot be told from such a backup.
        require(self.logs.topics().is_some(), Doubt::OlderCopy)?;
        // The lost end may have had the tombstones for the returned keys.
        require(
            !self.logs.startup.compacts(self.log.topic),
            Doubt::Compacted,
        )
    }

    /// Returns whether something other than a name ties a file to the log.
    pub(super) fn belongs(self, file: &Target, live_dir: &FoundDirectory) -> Result<bool, NotRead> {
        let source = self.logs.directory(&file.parent())?;
        let extent = self.logs.extent(file)?;
        let time_index = match self.logs.search.content(file, SearchDepth::Quick)? {
            Content::Batches(first)
                if self.logs.logs_with_first_batch(first).contains(&self.log) =>
            {
                return Ok(true);
            }
            Content::Batches(_) => self.time_index(&extent, live_dir)?,
            Content::Snapshot if source.target == live_dir.target => return Ok(true),
            Content::Snapshot | Content::Empty | Content::Other => TimeIndex::Inconclusive,
        };
        let is_in_place = source.target == live_dir.target;
        if !is_in_place && self.has_topic_id(&source) {
            return Ok(true);
        }
        Ok(match time_index {
            TimeIndex::Matches => true,
            TimeIndex::Differs => false,
            // Anyone can drop a file into the directory. Its own index shows that it was there
            // before.
            TimeIndex::Inconclusive if is_in_place => {
                has_own_index(file, live_dir) || self.fills_a_hole(&extent, live_dir)?
            }
            // A folder with the segments of several logs says nothing about its other files.
            TimeIndex::Inconclusive => {
                self.sharing_logs(&source).iter().eq([&self.log])
                    || self.fills_a_hole(&extent, live_dir)?
            }
        })
    }

    /// Checks a directory that would become the whole log, at `destination`.
    pub(super) fn for_directory(self, copy: &FoundDirectory, destination: &Target) -> Proof {
        if self.log == METADATA {
            let is_renamed = is_beside(&copy.target, destination);
            return require(
                is_renamed && self.is_of_last_shutdown(copy)?,
                Doubt::Metadata,
            );
        }
        require(self.has_topic_id(copy), Doubt::Origin)?;
        // Kafka itself has set a stray aside, at a start at which it was the current directory.
        let name = PartitionName::parse(&copy.target.entry);
        let is_stray = name.is_some_and(|name| name.state == PartitionState::Stray)
            && copy.target.entry == copy.target.first_component();
        let older = if is_stray {
            Doubt::Deleted
        } else {
            Doubt::OlderCopy
        };
        let end = self.logs.end_offset(copy)?;
        require(
            self.matches_checkpoint(end).ok_or(Doubt::Deleted)?,
            older.clone(),
        )?;
        require(copy.highest_epoch.is_some(), Doubt::Deleted)?;
        let has_latest_epoch = self.has_latest_epoch(copy);
        require(has_latest_epoch != Some(false), older)?;
        // Retention and compaction go on while the end offset and the epoch stand still.
        if !is_stray {
            require(self.was_shut_down(), Doubt::Deleted)?;
            require(self.is_closed(copy)?, Doubt::OlderCopy)?;
            // Only the epoch tells the last shutdown from an earlier one.
            let is_dated = has_latest_epoch.is_some() || is_beside(&copy.target, destination);
            require(is_dated, Doubt::Deleted)?;
        }
        self.for_start(
            self.logs.first_offset(copy)?,
            destination,
            copy.first_epoch_offset,
        )
    }

    /// Checks a directory under the log's name that would be given the topic's id. `end` is its log
    /// end offset after the repair.
    pub(super) fn for_topic_id(self, directory: &FoundDirectory, end: i64) -> Proof {
        if self.log == METADATA || end == 0 {
            return Ok(());
        }
        require(directory.topic_id.is_none(), Doubt::OtherTopicId)?;
        let signs = [
            self.matches_checkpoint(end),
            self.has_latest_epoch(directory),
        ];
        require(
            signs.contains(&Some(true)) && !signs.contains(&Some(false)),
            Doubt::Origin,
        )?;
        // A checkpoint of 0 after a clean shutdown shows that the log had no records.
        let checkpoint = self
            .logs
            .checkpointed(self.log, &directory.target)
            .known_end();
        require(
            checkpoint != Some(0) || !self.was_shut_down(),
            Doubt::Origin,
        )?;
        // An earlier topic of this name went through the same epochs, so only the exact end counts.
        let is_successor = self
            .logs
            .startup
            .log
            .zip(self.logs.topic_id(self.log))
            .is_some_and(|(metadata, id)| metadata.records.topics.may_be_recreated(id));
        require(!is_successor || checkpoint == Some(end), Doubt::Origin)
    }

    /// Checks that no record below the log start offset is served. Kafka applies only the
    /// checkpoint on the log's own disk, but has also trimmed the first leader epoch to that
    /// offset.
    pub(super) fn for_start(
        self,
        first: i64,
        destination: &Target,
        first_epoch_offset: Option<i64>,
    ) -> Proof {
        let served_from = first.max(self.logs.first_needed_offset(self.log, destination));
        let disks = self.logs.startup.log_dirs();
        let checkpoints =
            disks.filter_map(|disk| self.logs.checkpointed(self.log, &disk.target("")).log_start);
        require(
            Some(served_from) >= checkpoints.max().max(first_epoch_offset),
            Doubt::Deleted,
        )
    }

    /// Returns whether a metadata log was closed by the node's last shutdown, whose marker has the
    /// epoch of the broker's last registration.
    fn is_of_last_shutdown(self, copy: &FoundDirectory) -> Result<bool, NotRead> {
        let startup = self.logs.startup;
        let Some(last_epoch) = startup
            .data_dirs()
            .filter_map(|log_dir| log_dir.disk.broker_epoch)
            .max()
        else {
            return Ok(false);
        };
        let loaded = self.logs.search.metadata_log(&copy.target)?;
        let broker = loaded
            .image()
            .zip(startup.node_id)
            .and_then(|(image, id)| image.metadata.brokers.get(&id));
        // The metadata log has the same topic id in every cluster, but the directory ids are
        // random.
        let is_own = |id: &Uuid| startup.disk_with_id(*id).is_some();
        let is_last = broker.is_some_and(|broker| {
            broker.epoch == last_epoch && broker.directories.iter().any(is_own)
        });
        Ok(is_last && self.is_closed(copy)?)
    }

    /// Returns the offset below which the cleaner may have removed records.
    pub(super) fn cleaned_to(self, live_dir: &Target) -> i64 {
        let checkpoint = self.logs.checkpointed(self.log, live_dir).cleaned_to;
        checkpoint.unwrap_or_else(|| self.logs.compacted_to(self.log, live_dir))
    }

    /// Returns whether the topic id ties a directory to the log. All partitions of a topic share
    /// the id, so it does not count if the directory has segments of a sibling partition instead.
    fn has_topic_id(self, directory: &FoundDirectory) -> bool {
        if self.log == METADATA
            || directory.topic_id.is_none()
            || directory.topic_id != self.logs.topic_id(self.log)
        {
            return false;
        }
        let sharing = self.sharing_logs(directory);
        sharing.contains(&self.log) || sharing.iter().all(|other| other.topic != self.log.topic)
    }

    /// Returns whether a disk that has checkpointed the log was shut down cleanly.
    fn was_shut_down(self) -> bool {
        let name = self.log.directory_name();
        self.logs.startup.log_dirs().any(|log_dir| {
            log_dir.disk.was_shut_down_cleanly && log_dir.disk.offsets.contains_key(&name)
        })
    }

    /// Returns whether `end` fits the checkpointed end offset, or `None` without a checkpoint.
    /// After a kill, the checkpoint may lag behind the log.
    fn matches_checkpoint(self, end: i64) -> Option<bool> {
        let checkpoint = self.logs.checkpointed_end(self.log);
        (checkpoint > 0).then(|| end == checkpoint || end > checkpoint && !self.was_shut_down())
    }

    /// Returns whether a directory has the epoch in which this node last led the partition. Returns
    /// `None` for a follower.
    fn has_latest_epoch(self, directory: &FoundDirectory) -> Option<bool> {
        let topic = self.logs.topics()?.named(self.log.topic)?;
        let current = topic.partitions.get(self.log.partition)?.leader_epoch;
        let last_led = self
            .logs
            .startup
            .last_led_epoch(self.log.topic, self.log.partition)?;
        Some((last_led..=current).contains(&directory.highest_epoch?))
    }

    /// A clean shutdown trims the last time index. In a copy of a running node, it is still padded.
    fn is_closed(self, copy: &FoundDirectory) -> Result<bool, NotRead> {
        let Some(base) = copy.segments().keys().next_back().copied() else {
            return Ok(false);
        };
        let index = segment_file(base, "timeindex");
        Ok(copy.has(&index)
            && self.logs.search.last_time_ms(&copy.target.child(&index))? != Some(0))
    }

    fn time_index(
        self,
        extent: &BatchSummary,
        live_dir: &FoundDirectory,
    ) -> Result<TimeIndex, NotRead> {
        let first = extent.first.as_ref();
        let Some(base) =
            first.and_then(|batch| self.logs.lost_segment_at(live_dir, batch.base_offset))
        else {
            return Ok(TimeIndex::Inconclusive);
        };
        let index = live_dir.target.child(&segment_file(base, "timeindex"));
        Ok(match self.logs.search.last_time_ms(&index)? {
            None | Some(0) => TimeIndex::Inconclusive,
            Some(time_ms) if time_ms == extent.latest_time_ms => TimeIndex::Matches,
            Some(_) => TimeIndex::Differs,
        })
    }

    fn has_records_up_to(self, offset: i64, live_dir: &FoundDirectory) -> bool {
        let mut bases = live_dir.bases_up_to(offset, ".log");
        bases.any(|base| !self.logs.is_lost(live_dir, base))
    }

    /// Returns the logs with which a directory has a segment in common.
    fn sharing_logs(self, source: &FoundDirectory) -> BTreeSet<LogName<'a>> {
        let mut cache = self.logs.shared_segments.borrow_mut();
        let sharing = cache.entry(source.target.clone()).or_insert_with(|| {
            let mut sharing = BTreeSet::new();
            for file in source.segments().values() {
                if let Ok(Content::Batches(first)) =
                    self.logs.search.content(file, SearchDepth::Quick)
                {
                    sharing.extend(self.logs.logs_with_first_batch(first));
                }
            }
            sharing
        });
        sharing.clone()
    }

    /// Returns whether a file fits exactly between two live segments, by offset, epoch and time.
    /// Offsets alone would also match a sibling partition or another cluster.
    fn fills_a_hole(
        self,
        extent: &BatchSummary,
        live_dir: &FoundDirectory,
    ) -> Result<bool, NotRead> {
        let Some((first, end)) = extent.first.as_ref().zip(extent.end()) else {
            return Ok(false);
        };
        let next = segment_file(end, "log");
        let mut earlier = live_dir.bases_up_to(first.base_offset.saturating_sub(1), ".log");
        let Some(previous) = live_dir.has(&next).then(|| earlier.next()).flatten() else {
            return Ok(false);
        };
        let before = self
            .logs
            .extent(&live_dir.target.child(&segment_file(previous, "log")))?;
        let after = self.logs.extent(&live_dir.target.child(&next))?;
        Ok(is_continued_by(&before, extent) && is_continued_by(extent, &after))
    }
}

/// Returns whether a directory differs from the destination only in its name.
fn is_beside(directory: &Target, destination: &Target) -> bool {
    directory.parent() == destination.parent()
}

fn has_own_index(file: &Target, live_dir: &FoundDirectory) -> bool {
    let name = trim_before_offset(file.name()).and_then(parse_offset_name);
    name.is_some_and(|name| live_dir.has(&segment_file(name.offset, "timeindex")))
}

fn is_continued_by(earlier: &BatchSummary, later: &BatchSummary) -> bool {
    earlier
        .last
        .as_ref()
        .zip(later.first.as_ref())
        .is_some_and(|(last, first)| {
            earlier.end() == Some(first.base_offset)
                && last.partition_leader_epoch <= first.partition_leader_epoch
                && last.max_timestamp_ms <= first.max_timestamp_ms
        })
}
