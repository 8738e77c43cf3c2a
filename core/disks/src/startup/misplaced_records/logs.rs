//! The logs that the node serves: their directories, and the offsets they must have.
//!
//! A directory counts as live by its topic id as well as its name, so the records of a deleted
//! topic never stand in for those of a new topic with that name. Directories are read lazily and
//! cached.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{OnceCell, RefCell};

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::Note;
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Target};
use krabka_format_formatter::internal::layout::{METADATA_PARTITION, METADATA_TOPIC};
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};

use crate::metadata_log::image::Topics;
use crate::node::search::{
    BatchSummary, Content, Difference, Fingerprint, FoundDirectory, NotRead, ReferenceLog, Search,
    SearchDepth, Tree,
};
use crate::node::{CheckpointedOffsets, partition_key};
use crate::remedy::peers::Peers;
use crate::startup::files::METADATA_TOPIC_ID;
use crate::startup::{LogDir, Startup};

/// The findings which show that a log lacks records or cannot serve them.
const LOSS_CODES: [Code; 15] = [
    Code::PartitionMissing,
    Code::PartitionShort,
    Code::RecordsMissing,
    Code::DiskMissing,
    Code::DamagedBatch,
    Code::CutAtStart,
    Code::TornAfterCleanShutdown,
    Code::SegmentsOverlap,
    Code::MetadataLogMissing,
    Code::MetadataLogGap,
    Code::MetadataLogCut,
    Code::NewClusterBesidePartitions,
    Code::SnapshotMissing,
    Code::SnapshotDamaged,
    Code::RecordConflict,
];

/// A partition, or the metadata log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[display(
    "{}-{partition}",
    krabka_format_formatter::internal::shown::Shown(topic)
)]
pub(super) struct LogName<'a> {
    pub(super) topic: &'a str,
    pub(super) partition: i32,
}

pub(super) const METADATA: LogName<'static> = LogName {
    topic: METADATA_TOPIC,
    partition: 0,
};

impl<'a> From<PartitionName<'a>> for LogName<'a> {
    fn from(name: PartitionName<'a>) -> Self {
        Self {
            topic: name.topic,
            partition: name.partition,
        }
    }
}

impl LogName<'_> {
    /// Returns the name of the log's directory.
    pub(super) fn directory_name(self) -> String {
        partition_key(self.topic, self.partition)
    }
}

/// A segment that is missing or empty, although its time index has entries.
pub(super) struct LostSegment<'a> {
    pub(super) log: LogName<'a>,
    /// The offsets up to the next segment.
    pub(super) offsets: core::ops::Range<i64>,
}

pub(super) struct LiveLogs<'a> {
    pub(super) startup: &'a Startup<'a>,
    pub(super) search: &'a Search<'a>,
    /// The directory names of the logs that are missing records.
    incomplete_logs: BTreeSet<String>,
    /// The candidate directories of each log, by name alone.
    directories_by_name: OnceCell<BTreeMap<LogName<'a>, Vec<Target>>>,
    directory_cache: RefCell<BTreeMap<Target, Rc<FoundDirectory>>>,
    /// The logs, indexed by the first batch of each of their segments.
    by_first_batch: OnceCell<BTreeMap<Fingerprint, Vec<LogName<'a>>>>,
    /// The segments of which only the time index remains, by the last timestamp in that index.
    pub(super) lost_segments: OnceCell<BTreeMap<i64, Vec<LostSegment<'a>>>>,
    /// The logs with which each directory has a segment in common.
    pub(super) shared_segments: RefCell<BTreeMap<Target, BTreeSet<LogName<'a>>>>,
    extent_cache: RefCell<BTreeMap<Target, BatchSummary>>,
}

impl<'a> LiveLogs<'a> {
    pub(super) fn new(
        startup: &'a Startup<'a>,
        search: &'a Search<'a>,
        findings: &[Diagnostic],
    ) -> Self {
        let mut incomplete_logs = BTreeSet::new();
        for finding in findings.iter().filter(|finding| is_loss(finding)) {
            // A partition on a missing disk has no path but its name.
            let path = finding.path().unwrap_or_default();
            let target = startup.target_at(path);
            incomplete_logs.insert(target.as_ref().map_or(path, Target::first_component).into());
        }
        Self {
            startup,
            search,
            incomplete_logs,
            directories_by_name: OnceCell::new(),
            directory_cache: RefCell::default(),
            by_first_batch: OnceCell::new(),
            lost_segments: OnceCell::new(),
            shared_segments: RefCell::default(),
            extent_cache: RefCell::default(),
        }
    }

    /// Returns the topics, if the metadata shows which replicas the node has.
    pub(super) fn topics(&self) -> Option<&'a Topics> {
        self.startup.known_topics()
    }

    /// Returns the topic id of a partition that is assigned to the node.
    pub(super) fn topic_id(&self, log: LogName<'_>) -> Option<Uuid> {
        Some(self.startup.replica(log.topic, log.partition)?.topic.id)
    }

    pub(super) fn is_deleted(&self, id: Uuid) -> bool {
        (self.startup.log).is_some_and(|log| log.records.topics.is_deleted(id))
    }

    pub(super) fn is_missing_records(&self, log: LogName<'_>) -> bool {
        self.incomplete_logs.contains(&log.directory_name())
    }

    /// Lists the logs that have a directory and may lack a segment. The metadata log always counts,
    /// because a snapshot can hide a gap.
    pub(super) fn incomplete_logs(&self) -> impl Iterator<Item = LogName<'a>> {
        let all = self.directories_by_name().keys().copied();
        all.filter(|log| *log == METADATA || self.is_missing_records(*log))
    }

    /// Lists the partitions that have a directory.
    pub(super) fn partitions(&self) -> impl Iterator<Item = LogName<'a>> {
        self.directories_by_name()
            .keys()
            .copied()
            .filter(|log| *log != METADATA)
    }

    pub(super) fn has_losses(&self) -> bool {
        !self.incomplete_logs.is_empty()
    }

    fn directories_by_name(&self) -> &BTreeMap<LogName<'a>, Vec<Target>> {
        self.directories_by_name.get_or_init(|| {
            let mut directories_by_name: BTreeMap<_, Vec<Target>> = BTreeMap::new();
            if let Some(log_dir) = self.startup.disk(0)
                && log_dir.disk.listing.kind(METADATA_PARTITION) == Some(EntryKind::Directory)
            {
                directories_by_name.insert(METADATA, [log_dir.target(METADATA_PARTITION)].into());
            }
            let mut futures = BTreeMap::new();
            for log_dir in self.startup.data_dirs() {
                for (name, parsed) in log_dir.disk.directories() {
                    let Some(parsed) = parsed else { continue };
                    let log = LogName::from(parsed);
                    if parsed.state == PartitionState::Live {
                        directories_by_name
                            .entry(log)
                            .or_default()
                            .push(log_dir.target(name));
                    } else if parsed.state == PartitionState::Future
                        && !self.is_missing_records(log)
                    {
                        futures.insert(log, log_dir.target(name));
                    }
                }
            }
            // Kafka promotes a future log if there is no current log and none is reported missing.
            for (log, future) in futures {
                directories_by_name
                    .entry(log)
                    .or_insert_with(|| [future].into());
            }
            directories_by_name
        })
    }

    pub(super) fn directory(&self, target: &Target) -> Result<Rc<FoundDirectory>, NotRead> {
        if let Some(found) = self.directory_cache.borrow().get(target) {
            return Ok(Rc::clone(found));
        }
        let found = Rc::new(self.search.directory(target)?);
        (self.directory_cache.borrow_mut()).insert(target.clone(), Rc::clone(&found));
        Ok(found)
    }

    /// Lists an entry and everything below it.
    pub(super) fn tree(&self, entry: &Target) -> Tree {
        let mut tree = Tree::default();
        self.search.add_subtree(&mut tree, entry);
        tree
    }

    pub(super) fn extent(&self, file: &Target) -> Result<BatchSummary, NotRead> {
        if let Some(extent) = self.extent_cache.borrow().get(file) {
            return Ok(extent.clone());
        }
        let extent = self.search.summarize_batches(file)?;
        self.extent_cache
            .borrow_mut()
            .insert(file.clone(), extent.clone());
        Ok(extent)
    }

    /// Returns the offset of the first batch in a directory. Without batches, no offset is served.
    pub(super) fn first_offset(&self, directory: &FoundDirectory) -> Result<i64, NotRead> {
        for file in directory.segments().values() {
            if let Content::Batches(first) = self.search.content(file, SearchDepth::Quick)? {
                return Ok(first.offset);
            }
        }
        Ok(i64::MAX)
    }

    /// Returns the log end offset of a directory. An empty last segment ends at its base offset.
    pub(super) fn end_offset(&self, directory: &FoundDirectory) -> Result<i64, NotRead> {
        match directory.segments().pop_last() {
            Some((base, last)) => Ok(self.extent(&last)?.end().unwrap_or(base)),
            None => Ok(0),
        }
    }

    /// Returns whether other nodes may have a replica of the log.
    pub(super) fn has_peers(&self, log: LogName<'_>) -> bool {
        match self.startup.replica(log.topic, log.partition) {
            Some(replica) => replica.peers != Peers::None,
            None => !self.startup.is_only_voter(),
        }
    }

    /// Returns whether the metadata is readable, and no log is missing records.
    pub(super) fn are_complete(&self) -> bool {
        self.topics().is_some() && !self.has_losses()
    }

    /// Returns whether retention or compaction explains every record that a log lacks.
    pub(super) fn has_removed(
        &self,
        log: LogName<'_>,
        live_dir: &FoundDirectory,
        kept: ReferenceLog<'_>,
        difference: &Difference,
    ) -> bool {
        let Some(last) = difference
            .missing_offsets
            .as_ref()
            .map(|offsets| *offsets.end())
        else {
            return false;
        };
        let first_base = kept.segments.keys().next().copied();
        let is_expired = Some(last) < live_dir.first_epoch_offset.min(first_base);
        // The cleaner never touches the active segment.
        let is_compacted = last < self.compacted_to(log, &live_dir.target)
            && Some(&last) < kept.segments.keys().next_back()
            && !difference.has_uncovered_offsets;
        !difference.has_conflicts && (is_expired || is_compacted)
    }

    /// Returns the live directories of a log. Kafka fails to start if there are several.
    pub(super) fn live_dirs(&self, log: LogName<'a>) -> Result<Vec<Rc<FoundDirectory>>, NotRead> {
        let directories_by_name = self.directories_by_name().get(&log).into_iter().flatten();
        let live_dirs: Result<Vec<_>, _> = directories_by_name
            .map(|target| self.directory(target))
            .collect();
        let mut live_dirs = live_dirs?;
        let Some(topics) = self.topics().filter(|_| log != METADATA) else {
            // Kafka serves no partition without a topic id, and without metadata the id cannot be
            // repaired.
            let has_topic = |id: Option<Uuid>| id.is_some_and(|id| id != METADATA_TOPIC_ID);
            live_dirs.retain(|live_dir| log == METADATA || has_topic(live_dir.topic_id));
            return Ok(live_dirs);
        };
        let Some(id) = self.topic_id(log) else {
            return Ok(Vec::new());
        };
        // A sole directory with a missing or unknown topic id still counts, because another remedy
        // fixes the id. A directory with another topic's id does not.
        let is_alone = live_dirs.len() == 1;
        let is_other_topic =
            |id| id == METADATA_TOPIC_ID || topics.with_id(id).is_some() || self.is_deleted(id);
        live_dirs.retain(|live_dir| {
            live_dir.topic_id == Some(id)
                || is_alone && !live_dir.topic_id.is_some_and(is_other_topic)
        });
        Ok(live_dirs)
    }

    /// Returns the log that this directory serves.
    pub(super) fn served_by(&self, directory: &Target) -> Option<LogName<'a>> {
        let listing = &self.disk(directory)?.disk.listing;
        let log = PartitionName::parse_as_kafka(listing.name(&directory.entry)?)?.into();
        let live_dirs = self.live_dirs(log).ok()?;
        let mut live_dirs = live_dirs.iter();
        live_dirs
            .any(|live_dir| live_dir.target == *directory)
            .then_some(log)
    }

    /// Lists the logs with a segment that starts with this batch. Unreadable segments are skipped.
    pub(super) fn logs_with_first_batch(&self, first: Fingerprint) -> &[LogName<'a>] {
        let all = self.by_first_batch.get_or_init(|| {
            let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for log in self.directories_by_name().keys() {
                let live_dirs = self.live_dirs(*log).unwrap_or_default();
                for file in live_dirs
                    .iter()
                    .flat_map(|live_dir| live_dir.segments().into_values())
                {
                    if let Ok(Content::Batches(first)) =
                        self.search.content(&file, SearchDepth::Quick)
                    {
                        all.entry(first).or_default().push(*log);
                    }
                }
            }
            all
        });
        all.get(&first).map_or(&[], Vec::as_slice)
    }

    pub(super) fn disk(&self, entry: &Target) -> Option<LogDir<'a>> {
        self.startup
            .log_dirs()
            .find(|log_dir| log_dir.path == entry.directory)
    }

    /// Returns a log's checkpointed offsets on the disk that holds `beside`.
    pub(super) fn checkpointed(&self, log: LogName<'_>, beside: &Target) -> CheckpointedOffsets {
        let entry = self
            .disk(beside)
            .and_then(|log_dir| log_dir.disk.offsets.get(&log.directory_name()));
        entry.copied().unwrap_or_default()
    }

    /// Returns the highest end offset that any disk has checkpointed for a log.
    pub(super) fn checkpointed_end(&self, log: LogName<'_>) -> i64 {
        let key = log.directory_name();
        let disks = self.startup.log_dirs();
        let ends = disks.filter_map(|log_dir| log_dir.disk.offsets.get(&key)?.known_end());
        ends.max().unwrap_or(0)
    }

    /// Returns the offset below which a log needs no records, because clients have deleted them or
    /// a snapshot covers them.
    pub(super) fn first_needed_offset(&self, log: LogName<'_>, live_dir: &Target) -> i64 {
        if log == METADATA {
            let with_snapshot = self.startup.log.filter(|log| log.has_valid_snapshot());
            return with_snapshot.map_or(0, crate::node::LoadedLog::snapshot_end);
        }
        self.checkpointed(log, live_dir).log_start.unwrap_or(0)
    }

    /// Returns the offset below which compaction may have removed records.
    pub(super) fn compacted_to(&self, log: LogName<'_>, live_dir: &Target) -> i64 {
        if self.startup.compacts(log.topic) {
            return i64::MAX;
        }
        self.checkpointed(log, live_dir).cleaned_to.unwrap_or(0)
    }
}

pub(super) fn is_loss(finding: &Diagnostic) -> bool {
    finding.doctor_effect() != Note && LOSS_CODES.contains(&finding.code())
}
