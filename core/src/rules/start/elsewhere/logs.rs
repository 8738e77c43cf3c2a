//! The logs that the node serves: where each is, and from which offset on it needs its records.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::rc::Rc;
use alloc::string::String;
use alloc::vec::Vec;
use core::cell::{OnceCell, RefCell};

use crate::Code;
use crate::filesystem::EntryKind;
use crate::ids::Uuid;
use crate::image::Topics;
use crate::layout::{METADATA_PARTITION, METADATA_TOPIC};
use crate::node::search::{Content, Fingerprint, FoundDirectory, Look, NotRead, Search};
use crate::node::{Checkpointed, partition_key};
use crate::partition_name::{PartitionName, PartitionState};
use crate::remedy::Target;
use crate::rules::Consequence::Note;
use crate::rules::Finding;
use crate::rules::start::files::METADATA_TOPIC_ID;
use crate::rules::start::{Listed, Start};

/// The codes of the findings that say that a log lacks records, or cannot serve them.
const OF_LOSS: [Code; 15] = [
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
#[display("{}-{partition}", crate::shown::Shown(topic))]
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
    /// Returns the name of its directory.
    pub(super) fn key(self) -> String {
        partition_key(self.topic, self.partition)
    }
}

pub(super) struct Logs<'a> {
    pub(super) start: &'a Start<'a>,
    pub(super) search: &'a Search<'a>,
    /// The names of the logs with a finding of a loss.
    wanting: BTreeSet<String>,
    /// The directories that Kafka takes for each log, by their names alone.
    named: OnceCell<BTreeMap<LogName<'a>, Vec<Target>>>,
    listed: RefCell<BTreeMap<Target, Rc<FoundDirectory>>>,
    /// The logs by the first batches of their segments.
    beginnings: OnceCell<BTreeMap<Fingerprint, Vec<LogName<'a>>>>,
}

impl<'a> Logs<'a> {
    pub(super) fn new(start: &'a Start<'a>, search: &'a Search<'a>, findings: &[Finding]) -> Self {
        let mut wanting = BTreeSet::new();
        for finding in findings.iter().filter(|finding| is_loss(finding)) {
            // A partition on a missing disk has no path but its name.
            let path = finding.path().unwrap_or_default();
            let target = start.target_at(path);
            wanting.insert(target.as_ref().map_or(path, Target::top).into());
        }
        Self {
            start,
            search,
            wanting,
            named: OnceCell::new(),
            listed: RefCell::default(),
            beginnings: OnceCell::new(),
        }
    }

    /// Returns the topics, if the metadata shows which replicas the node has.
    pub(super) fn topics(&self) -> Option<&'a Topics> {
        self.start.known_topics()
    }

    pub(super) fn topic_id(&self, log: LogName<'_>) -> Option<Uuid> {
        if log == METADATA {
            return Some(METADATA_TOPIC_ID);
        }
        Some(self.start.replica(log.topic, log.partition)?.topic.id)
    }

    pub(super) fn is_deleted(&self, id: Uuid) -> bool {
        (self.start.log).is_some_and(|log| log.records.topics.is_deleted(id))
    }

    pub(super) fn is_wanting(&self, log: LogName<'_>) -> bool {
        self.wanting.contains(&log.key())
    }

    /// Lists the logs that have a directory, and may lack a segment. A snapshot hides such a gap.
    pub(super) fn wanting(&self) -> impl Iterator<Item = LogName<'a>> {
        let all = self.named().keys().copied();
        all.filter(|log| *log == METADATA || self.is_wanting(*log))
    }

    pub(super) fn has_losses(&self) -> bool {
        !self.wanting.is_empty()
    }

    fn named(&self) -> &BTreeMap<LogName<'a>, Vec<Target>> {
        self.named.get_or_init(|| {
            let mut named: BTreeMap<_, Vec<Target>> = BTreeMap::new();
            if let Some(on) = self.start.disk(0)
                && on.disk.listing.kind(METADATA_PARTITION) == Some(EntryKind::Directory)
            {
                named.insert(METADATA, [on.target(METADATA_PARTITION)].into());
            }
            let mut futures = BTreeMap::new();
            for on in self.start.loaded() {
                for (name, parsed) in on.disk.directories() {
                    let Some(parsed) = parsed else { continue };
                    let log = LogName::from(parsed);
                    if parsed.state == PartitionState::Live {
                        named.entry(log).or_default().push(on.target(name));
                    } else if parsed.state == PartitionState::Future && !self.is_wanting(log) {
                        futures.insert(log, on.target(name));
                    }
                }
            }
            // A future log that is alone, and not missed, is one that Kafka promotes.
            for (log, future) in futures {
                named.entry(log).or_insert_with(|| [future].into());
            }
            named
        })
    }

    pub(super) fn directory(&self, target: &Target) -> Result<Rc<FoundDirectory>, NotRead> {
        if let Some(found) = self.listed.borrow().get(target) {
            return Ok(Rc::clone(found));
        }
        let found = Rc::new(self.search.directory(target)?);
        (self.listed.borrow_mut()).insert(target.clone(), Rc::clone(&found));
        Ok(found)
    }

    /// Returns the directories in service. With more than one, the node stops.
    pub(super) fn homes(&self, log: LogName<'a>) -> Result<Vec<Rc<FoundDirectory>>, NotRead> {
        let named = self.named().get(&log).into_iter().flatten();
        let homes: Result<Vec<_>, _> = named.map(|target| self.directory(target)).collect();
        let mut homes = homes?;
        let Some(topics) = self.topics().filter(|_| log != METADATA) else {
            // Kafka serves no partition without a topic id, and only the metadata could tell it.
            let has_topic = |id: Option<Uuid>| id.is_some_and(|id| id != METADATA_TOPIC_ID);
            homes.retain(|home| log == METADATA || has_topic(home.topic_id));
            return Ok(homes);
        };
        let Some(id) = self.topic_id(log) else {
            return Ok(Vec::new());
        };
        // The only directory with the name gets the id by a remedy of its own, unless it is another's.
        let is_alone = homes.len() == 1;
        let is_anothers =
            |id| id == METADATA_TOPIC_ID || topics.with_id(id).is_some() || self.is_deleted(id);
        homes.retain(|home| {
            home.topic_id == Some(id) || is_alone && !home.topic_id.is_some_and(is_anothers)
        });
        Ok(homes)
    }

    /// Returns the log that this directory serves.
    pub(super) fn served_by(&self, directory: &Target) -> Option<LogName<'a>> {
        let listing = &self.disk(directory)?.disk.listing;
        let log = PartitionName::parse_as_kafka(listing.name(&directory.entry)?)?.into();
        let homes = self.homes(log).ok()?;
        let mut homes = homes.iter();
        homes.any(|home| home.target == *directory).then_some(log)
    }

    /// Lists the logs that have a segment with this beginning. One that does not read has none.
    pub(super) fn beginning_with(&self, first: Fingerprint) -> &[LogName<'a>] {
        let all = self.beginnings.get_or_init(|| {
            let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for log in self.named().keys() {
                let homes = self.homes(*log).unwrap_or_default();
                for file in homes.iter().flat_map(|home| home.segments().into_values()) {
                    if let Ok(Content::Batches(first)) = self.search.content(&file, Look::Glance) {
                        all.entry(first).or_default().push(*log);
                    }
                }
            }
            all
        });
        all.get(&first).map_or(&[], Vec::as_slice)
    }

    pub(super) fn disk(&self, entry: &Target) -> Option<Listed<'a>> {
        self.start.listed().find(|on| on.path == entry.directory)
    }

    /// Returns what the checkpoints beside an entry have for a log.
    pub(super) fn checkpointed(&self, log: LogName<'_>, beside: &Target) -> Checkpointed {
        let entry = self
            .disk(beside)
            .and_then(|on| on.disk.offsets.get(&log.key()));
        entry.copied().unwrap_or_default()
    }

    /// Returns the offset that the node remembers for the end of a log, on any disk.
    pub(super) fn reached(&self, log: LogName<'_>) -> i64 {
        let (key, disks) = (log.key(), self.start.listed());
        let each = disks.filter_map(|on| on.disk.offsets.get(&key)?.reached());
        each.max().unwrap_or(0)
    }

    /// Returns the offset below which a log certainly needs no record: clients have deleted them, or
    /// a snapshot has them.
    pub(super) fn floor(&self, log: LogName<'_>, home: &Target) -> i64 {
        if log == METADATA {
            let sound = self.start.log.filter(|log| log.has_sound_snapshot());
            return sound.map_or(0, crate::node::LoadedLog::snapshot_end);
        }
        self.checkpointed(log, home).log_start.unwrap_or(0)
    }

    /// Returns the offset below which compaction may have removed records.
    pub(super) fn compacted_to(&self, log: LogName<'_>, home: &Target) -> i64 {
        if self.start.compacts(log.topic) {
            return i64::MAX;
        }
        self.checkpointed(log, home).cleaned_to.unwrap_or(0)
    }
}

pub(super) fn is_loss(finding: &Finding) -> bool {
    finding.consequence() != Note && OF_LOSS.contains(&finding.code())
}
