//! Compares the partition directories on the disks with the replicas in the metadata, and reports
//! duplicate, stray and missing partitions (`LogManager.loadLog`, `BrokerMetadataPublisher`).
//!
//! A *live* log is the one that Kafka serves. A *future* log is the `-future` copy that Kafka fills
//! while it moves a replica to another log directory.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::filesystem::{EntryKind, Identity};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Target, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::log_directories::State;
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::internal::shown::Shown;

use super::checkpoints::{Checkpoints, TopicPartition};
use super::files::LogFolder;
use super::misplaced_records::{compare_recency, has_all_records};
use super::restored::PendingReplicas;
use super::{
    AssignedReplica, EmitFinding, LogDir, PartitionDirectory, Startup, loss_finding, strays,
};
use crate::diagnostics::Effects as _;
use crate::node::search::{FoundDirectory, Search};
use crate::node::{CheckpointedOffsets, PartitionFacts, partition_key};
use crate::remedy::partitions as remedy;

declare_rules! {
    fn duplicate(end: i64, other: Shown<'_>, other_end: i64) {
        code: DuplicatePartition,
        doctor: Fails,
        message: "ends at offset {end}, and {other} is the same partition and ends at {other_end}. \
                  A broker stops",
        logs: "Duplicate log directories",
        meaning: "The node has two copies of a partition, which stops Kafka, or of which Kafka \
                  keeps the shorter one. Or the metadata does not assign the partition to this \
                  node, so Kafka does not serve it.",
        advice: "If `doctor` prints a command, run it: it keeps the copy with all records. Do not \
                 delete either copy.",
        also_explains: [StrayPartition],
    }

    fn future_beside_live() {
        code: DuplicatePartition,
        doctor: Fails,
        message: "is a future log beside its live log. Kafka cannot rename it, and takes the log \
                  directory offline or stops",
        logs: "DirectoryNotEmptyException",
    }

    fn future_behind(end: i64, live: Shown<'_>, live_end: i64) {
        code: DuplicatePartition,
        doctor: ByState,
        message: "ends at offset {end}, and {live} at {live_end}. Kafka puts this future log into \
                  service, and deletes the longer log",
    }

    fn future_short(end: i64, source: Shown<'_>, source_end: i64) {
        code: PartitionShort,
        doctor: ByState,
        message: "ends at offset {end}, but {source}, which is missing, reached offset \
                  {source_end}. Kafka puts this future log into service",
    }

    fn on_another_disk(directory_id: Uuid) {
        code: DiskMissing,
        doctor: ByState,
        message: "is on the disk with directory id {directory_id}, which is not one of these \
                  directories. The node does not serve its records",
    }

    pub(crate) fn missing() {
        code: PartitionMissing,
        doctor: ByState,
        message: "is missing. The node recreates it, without records",
        meaning: "A replica, or its whole log directory, is missing. As a note: a partition may \
                  have been left behind when a disk was drained by hand.",
        advice: "Check the mounts and `log.dirs`. If the data is permanently lost, [keep the node \
                 down](../guide/restore.md#a-lost-or-damaged-disk) until other brokers lead its \
                 partitions.",
        also_explains: [DiskMissing],
    }

    fn missing_after(end: i64) {
        code: PartitionMissing,
        doctor: ByState,
        message: "is missing, although it reached offset {end}. The node recreates it, without \
                  records",
    }

    fn no_directory() {
        code: NotADirectory,
        doctor: ByState,
        message: "is not a directory",
        logs: "FileAlreadyExistsException",
    }

    fn dangling_link() {
        code: NotADirectory,
        doctor: ByState,
        message: "is a dangling symlink",
        logs: "FileAlreadyExistsException",
    }

    fn shared_segment(other: Shown<'_>) {
        code: SharedSegment,
        doctor: Degraded,
        message: "is a hard link to {other}. The two partitions would overwrite each other's new \
                  records",
        meaning: "The empty last segments of two partitions are hard links to one file.",
        advice: "Run the command that `doctor` prints. Exclude log directories from tools that \
                 deduplicate files with hard links.",
    }
}

/// A broker loads at most one live and one future log for each partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LogKey<'a> {
    topic_partition: TopicPartition<'a>,
    is_future: bool,
}

/// The directory in which a log was found.
#[derive(Debug, Clone, Copy)]
struct LogLocation<'a> {
    disk: usize,
    name: &'a str,
    /// The log end offset. `None` if the directory was unreadable or is a stray, which is reported
    /// separately.
    end: Option<i64>,
    /// True if the directory's topic id belongs to a different topic than its name does.
    is_misnamed: bool,
}

/// The quality of a duplicate directory's content, most important first. The greater value wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "they are sort keys")]
struct ContentRank {
    has_topic_id: bool,
    /// This outranks recency, because a start without the log's disk creates an empty log with a
    /// newer epoch.
    has_had_records: bool,
    is_more_recent: bool,
    has_all_records: bool,
    end: Option<i64>,
}

/// The criteria for which of two duplicate directories to keep, most important first. The greater
/// value wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct KeepPreference {
    content: ContentRank,
    is_assigned: bool,
    /// A disk whose id is lost may be the assigned one.
    may_be_assigned: bool,
    /// The number of entries on the disk, if both disks have the same directory id. One disk was
    /// then copied onto the other. The destination also has its own entries, so the disk with fewer
    /// entries is the original.
    entries_of_clone: core::cmp::Reverse<Option<usize>>,
}

/// A disk, and a directory id to which the metadata assigns partitions that were found on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Assignment {
    pub(super) disk: usize,
    pub(super) directory_id: Uuid,
}

/// The number of partitions for each pair of disk and assigned directory id.
pub(super) type AssignmentCounts = BTreeMap<Assignment, u64>;

/// The partitions that were found so far.
#[derive(Default)]
pub(super) struct ReplicaInventory<'a> {
    search: Option<&'a Search<'a>>,
    /// The first path seen for each empty active segment that has several hard links.
    hard_links: BTreeMap<Identity, Target>,
    found: BTreeMap<LogKey<'a>, LogLocation<'a>>,
    pub(super) checkpoints: Checkpoints<'a>,
    /// The logs of which two disks with the same directory id have equally good copies.
    mirrored: BTreeSet<LogKey<'a>>,
    pub(super) assigned: AssignmentCounts,
}

impl<'a> From<PartitionName<'a>> for LogKey<'a> {
    fn from(name: PartitionName<'a>) -> Self {
        Self {
            topic_partition: name.into(),
            is_future: name.state != PartitionState::Live,
        }
    }
}

impl<'a> ReplicaInventory<'a> {
    pub(super) fn new(startup: &Startup<'a>, search: Option<&'a Search<'a>>) -> Self {
        Self {
            search,
            checkpoints: Checkpoints::new(startup),
            ..Self::default()
        }
    }

    pub(super) fn checkpointed(
        &self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'a>,
    ) -> Option<CheckpointedOffsets> {
        self.checkpoints
            .entry(startup, directory.log_dir, directory.parsed.into())
    }

    /// Lists the disks on which some log is better than on any copy of that disk, or is unique.
    pub(super) fn needed_disks(&self) -> BTreeSet<usize> {
        let found = self.found.iter();
        let unmatched = found.filter(|(log, _)| !self.mirrored.contains(log));
        unmatched.map(|(_, location)| location.disk).collect()
    }

    /// Records a directory that is reported by another rule, so that its partition does not also
    /// count as missing.
    pub(super) fn add_unread(&mut self, directory: PartitionDirectory<'a>) {
        self.found
            .entry(directory.parsed.into())
            .or_insert(LogLocation {
                disk: directory.log_dir.number,
                name: directory.name,
                end: None,
                is_misnamed: false,
            });
    }

    /// Records a live or future log, and reports it if it is a duplicate or a stray. `end` is its
    /// log end offset, or 0 if its segments are empty.
    pub(super) fn add(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'a>,
        folder: &LogFolder<'_>,
        end: i64,
    ) -> Option<Diagnostic> {
        let log = LogKey::from(directory.parsed);
        let id = folder.files.stored_topic_id();
        let has_expected_id = folder.own_replica().is_some();
        let directory_id = folder.replica.and_then(|replica| replica.directory);
        // Kafka looks up a replica by topic id and partition number, not by topic name
        // (`LogManager.isStrayKraftReplica`).
        let owner = id.and_then(|id| startup.image()?.metadata.topics.with_id(id));
        let is_loaded = owner.is_some_and(|topic| {
            startup
                .replica(&topic.name, log.topic_partition.partition)
                .is_some()
        });
        if has_expected_id || is_loaded && (end > 0 || folder.replica.is_none()) {
            let current = LogLocation {
                disk: folder.disk,
                name: directory.name,
                // A log that retention has emptied ends at the base offset of its empty segment.
                end: Some(end).max(folder.files.segments.keys().next_back().copied()),
                is_misnamed: !has_expected_id,
            };
            if let Some(other) = self
                .found
                .insert(log, current)
                .filter(|other| other.end.is_some())
            {
                return self.check_duplicate(startup, log, [other, current], directory_id);
            }
        }
        // A partition that has lost its topic id is still evidence of this disk's directory id.
        if let Some(directory_id) =
            directory_id.filter(|_| !log.is_future && (has_expected_id || id.is_none()))
        {
            let disk = folder.disk;
            let count = self
                .assigned
                .entry(Assignment { disk, directory_id })
                .or_default();
            *count = count.saturating_add(1);
        }
        if has_expected_id {
            return None;
        }
        self.check_stray(startup, directory, folder, end, is_loaded)
    }

    /// Reports a directory that lacks the topic id which its name implies. `is_loaded` is true if
    /// Kafka loads it anyway, because its id matches another replica of this node.
    fn check_stray(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'a>,
        folder: &LogFolder<'_>,
        end: i64,
        is_loaded: bool,
    ) -> Option<Diagnostic> {
        // A stray without records matters only if retention emptied it, because Kafka would restart
        // the log at offset 0.
        let is_emptied = folder.files.stored_topic_id().is_none()
            && folder.replica.is_some()
            && folder.files.segments.keys().any(|base| *base > 0);
        if end == 0 && !is_emptied {
            return None;
        }
        if folder.replica.is_some() {
            if let Some(finding) =
                strays::check_second_copy(startup, directory, folder).filter(|_| !is_loaded)
            {
                return Some(finding);
            }
            self.add_unread(directory);
        }
        strays::check(startup, folder, self.checkpointed(startup, directory))
    }

    /// Reports an empty active segment that is hard-linked to another partition's. Deduplication
    /// tools cause this, because all empty files are identical.
    pub(super) fn check_hard_link(
        &mut self,
        folder: &LogFolder<'_>,
        facts: &PartitionFacts,
    ) -> Option<Diagnostic> {
        let last = facts.segments.last()?;
        let identity = last.hard_link?;
        let segment = folder.file(&last.name);
        let first = self
            .hard_links
            .entry(identity)
            .or_insert_with(|| segment.clone());
        if first.first_component() == segment.first_component() {
            return None;
        }
        let finding = shared_segment(Shown(&first.path())).at_path(&segment.path());
        Some(finding.with(remedy::unlink_segment(segment)))
    }

    fn list_files(&self, startup: &Startup<'_>, found: LogLocation<'_>) -> Option<FoundDirectory> {
        let directory = Target::new(startup.path(found.disk), found.name);
        self.search?.directory(&directory).ok()
    }

    /// Ranks `found` against `rival`. `assigned_id` is the directory id that the metadata has.
    fn preference(
        &self,
        startup: &Startup<'_>,
        found: LogLocation<'_>,
        rival: LogLocation<'_>,
        assigned_id: Option<Uuid>,
    ) -> KeepPreference {
        let listings = self
            .list_files(startup, found)
            .zip(self.list_files(startup, rival));
        let own_id = startup.directory_id(found.disk);
        let entries = startup
            .disk(found.disk)
            .map(|log_dir| log_dir.disk.listing.len());
        let is_cloned = own_id == startup.directory_id(rival.disk);
        let content = ContentRank {
            has_topic_id: !found.is_misnamed,
            has_had_records: found.end > Some(0),
            is_more_recent: listings
                .as_ref()
                .is_some_and(|(own, other)| compare_recency(own, other).is_gt()),
            has_all_records: self
                .search
                .zip(listings)
                .is_some_and(|(search, (own, other))| {
                    has_all_records(search, &own, &other) == Ok(true)
                }),
            end: found.end,
        };
        KeepPreference {
            content,
            is_assigned: own_id == assigned_id,
            may_be_assigned: own_id.is_none(),
            entries_of_clone: core::cmp::Reverse(entries.filter(|_| is_cloned)),
        }
    }

    /// Reports two directories that a broker loads for one partition, and proposes which to keep.
    fn check_duplicate(
        &mut self,
        startup: &Startup<'_>,
        log: LogKey<'a>,
        [other, current]: [LogLocation<'a>; 2],
        directory_id: Option<Uuid>,
    ) -> Option<Diagnostic> {
        let other_rank = self.preference(startup, other, current, directory_id);
        let current_rank = self.preference(startup, current, other, directory_id);
        let is_cloned = startup.directory_id(other.disk) == startup.directory_id(current.disk);
        if is_cloned && other.disk != current.disk && other_rank.content == current_rank.content {
            self.mirrored.insert(log);
        } else {
            self.mirrored.remove(&log);
        }
        let (kept, moved) = if other_rank >= current_rank {
            (other, current)
        } else {
            (current, other)
        };
        self.found.insert(log, kept);
        let log_dir = startup.disk(moved.disk)?;
        let copy = log_dir.target(moved.name);
        let kept_path = join(startup.path(kept.disk), kept.name);
        let leftover_entry = self
            .checkpoints
            .entry(startup, log_dir, log.topic_partition)
            .unwrap_or_default();
        let dropped = remedy::DuplicateCopy {
            is_misnamed: moved.is_misnamed,
            has_cleaner_entry: !log.is_future
                && moved.disk != kept.disk
                && leftover_entry.cleaned_to.is_some(),
        };
        let problem = duplicate(moved.end?, Shown(&kept_path), kept.end?);
        let finding = problem.at_path(&copy.path());
        Some(finding.with(remedy::drop_copy(copy, dropped)))
    }

    /// Reports each assigned replica that no disk has. Call this after all directories have been
    /// added.
    pub(super) fn check_missing(&self, startup: &Startup<'a>, emit: EmitFinding<'_>) {
        let topics = startup
            .image()
            .into_iter()
            .flat_map(|image| image.metadata.topics.iter());
        let mut pending = PendingReplicas::default();
        for topic in topics {
            for (index, partition) in topic.partitions.iter() {
                let topic_partition = TopicPartition {
                    topic: &topic.name,
                    partition: index,
                };
                let replica = startup.replica_of(topic, partition);
                if let Some(replica) = replica
                    && let Some(finding) = self.check_replica(startup, topic_partition, replica)
                {
                    if replica.is_follower_only && finding.doctor_effect() == Note {
                        pending.add(partition);
                    } else {
                        emit(finding);
                    }
                }
            }
        }
        if let Some(note) = pending.note(startup) {
            emit(note);
        }
    }

    fn check_replica(
        &self,
        startup: &Startup<'_>,
        topic_partition: TopicPartition<'a>,
        replica: AssignedReplica<'_>,
    ) -> Option<Diagnostic> {
        let [live, future] = [false, true].map(|is_future| {
            self.found.get(&LogKey {
                topic_partition,
                is_future,
            })
        });
        // Kafka promotes a future log if the metadata assigns the replica to its disk.
        let is_promoted = |future: &LogLocation<'_>| {
            startup.directory_id(future.disk) == replica.directory
                || self.checkpoints.is_being_deleted(topic_partition)
        };
        match (live, future) {
            (Some(live), Some(future)) if live.disk == future.disk && future.end.is_some() => {
                let future = Target::new(startup.path(future.disk), future.name);
                let finding = future_beside_live().at_path(&future.path());
                Some(finding.with(remedy::drop_future(future)))
            }
            (None, future) if !future.is_some_and(is_promoted) => {
                self.check_absent(startup, topic_partition, replica, future)
            }
            (None, Some(future)) => {
                self.check_promoted_alone(startup, topic_partition, replica, future)
            }
            (Some(live), Some(future))
                if startup.directory_id(future.disk) == replica.directory
                    && replica.directory.is_some() =>
            {
                check_promoted(startup, replica, live, future)
            }
            _ => None,
        }
    }

    /// Compares a future log that Kafka promotes with the checkpoints of its missing source.
    fn check_promoted_alone(
        &self,
        startup: &Startup<'_>,
        topic_partition: TopicPartition<'a>,
        replica: AssignedReplica<'_>,
        future: &LogLocation<'_>,
    ) -> Option<Diagnostic> {
        let sources = startup
            .data_dirs()
            .filter(|log_dir| log_dir.number != future.disk);
        let source = self
            .checkpoints
            .highest(startup, sources, topic_partition, replica)?;
        let (end, source_end) = future
            .end
            .zip(source.known_end)
            .filter(|(end, source_end)| end < source_end)?;
        let name = partition_key(topic_partition.topic, topic_partition.partition);
        let source = &join(startup.path(source.disk), &name);
        Some(loss_finding(
            Some(replica),
            &join(startup.path(future.disk), future.name),
            future_short(end, Shown(source), source_end),
            remedy::put_source_back(source),
        ))
    }

    /// Lowers the end of a future log to the offset at which Kafka's recovery truncates it.
    pub(super) fn truncate_future(&mut self, directory: PartitionDirectory<'a>, end: i64) {
        let found = self.found.get_mut(&LogKey::from(directory.parsed));
        if let Some(future) = found.filter(|future| future.name == directory.name) {
            future.end = future.end.min(Some(end));
        }
    }

    /// Reports a replica without a live log. Kafka truncates its `future` log to match the new,
    /// empty one.
    fn check_absent(
        &self,
        startup: &Startup<'_>,
        topic_partition: TopicPartition<'a>,
        replica: AssignedReplica<'_>,
        future: Option<&LogLocation<'_>>,
    ) -> Option<Diagnostic> {
        let name = partition_key(topic_partition.topic, topic_partition.partition);
        let assigned = replica.directory.and_then(|id| startup.disk_with_id(id));
        if let Some(finding) =
            assigned.and_then(|disk| check_blocking_entry(startup, startup.disk(disk)?, &name))
        {
            return Some(finding);
        }
        let future_disk = future.map(|future| future.disk);
        let future_end = future.and_then(|future| future.end);
        let report = |path: &str, problem, advice| {
            let advice = match future.filter(|_| future_end > Some(0)) {
                Some(future) => {
                    let copy = join(startup.path(future.disk), future.name);
                    remedy::save_the_future_log(&copy, &advice)
                }
                None => advice,
            };
            loss_finding(Some(replica), path, problem, advice)
        };
        // The entry beside a future log is that log's own, so the live log was on another disk.
        let sources = startup
            .log_dirs()
            .filter(|log_dir| Some(log_dir.number) != future_disk);
        let highest = self
            .checkpoints
            .highest(startup, sources, topic_partition, replica);
        let former_disk = highest.map(|entry| entry.disk).or(assigned);
        if former_disk.is_none()
            && let Some(id) = replica.directory
        {
            return Some(report(&name, on_another_disk(id), remedy::pass_all_disks()));
        }
        let log_dir = startup.disk(former_disk.or(future_disk)?)?;
        let problem = match highest.and_then(|entry| entry.known_end).max(future_end) {
            Some(end @ 1..) => missing_after(end),
            // After a kill, the broker may not have created the partition yet. But every start
            // writes checkpoints, so empty ones on a clean or unused disk mean that it is missing.
            None if log_dir.disk.offsets.is_empty()
                && (log_dir.disk.was_shut_down_cleanly || !log_dir.disk.has_broker_files()) =>
            {
                missing()
            }
            _ => return None,
        };
        let path = join(log_dir.path, &name);
        Some(report(&path, problem, remedy::put_directory_back()))
    }
}

impl<'a> Startup<'a> {
    /// Lists the directories that the node loads: the metadata log directory, and the data directories.
    pub(super) fn loaded_log_dirs(&self) -> impl Iterator<Item = LogDir<'a>> {
        self.log_dirs()
            .filter(|log_dir| log_dir.number == 0 || self.is_data_dir(log_dir.number))
    }

    /// Returns whether a replica that was not found is really missing: the node is a stopped broker,
    /// and its metadata log and all its directories were read.
    pub(crate) fn can_find_missing_replicas(&self) -> bool {
        let is_log_read = self
            .log
            .is_some_and(|log| !log.access_problems.has_unread_files());
        let is_listed = |log_dir: LogDir<'_>| !log_dir.disk.access_problems.has_unread_files();
        let mut all = self.disks.iter().zip(&self.node.directories);
        self.is_broker
            && !self.is_running
            && is_log_read
            && self.loaded_log_dirs().all(is_listed)
            && all.all(|(disk, facts)| disk.is_some() || matches!(facts.state, State::Absent))
    }
}

/// Compares a future log with the live log that it replaces (`LogManager.recoverAbandonedFutureLogs`).
/// A broker reports the new directory before the copy is complete, and takes writes until then.
fn check_promoted(
    startup: &Startup<'_>,
    replica: AssignedReplica<'_>,
    live: &LogLocation<'_>,
    future: &LogLocation<'_>,
) -> Option<Diagnostic> {
    let (end, live_end) = future
        .end
        .zip(live.end)
        .filter(|(end, live_end)| end < live_end)?;
    let live = join(startup.path(live.disk), live.name);
    let future = Target::new(startup.path(future.disk), future.name);
    let problem = future_behind(end, Shown(&live), live_end);
    let finding = if replica.peers.any_in_sync() {
        problem
            .with_replicas_in_sync()
            .at_path(&future.path())
            .with_effect(Unknown)
    } else {
        problem
            .without_replicas_in_sync()
            .at_path(&future.path())
            .with_effect(Degraded)
    };
    Some(finding.with(remedy::drop_future(future)))
}

/// Reports a file or dangling symlink that keeps Kafka from creating a missing partition.
fn check_blocking_entry(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    name: &str,
) -> Option<Diagnostic> {
    let is_link = log_dir.disk.listing.dangles(name);
    let problem = match log_dir.disk.listing.kind(name) {
        _ if is_link => dangling_link(),
        None | Some(EntryKind::Directory) => return None,
        Some(_) => no_directory(),
    };
    let finding = startup.offline_finding(log_dir.number, &join(log_dir.path, name), problem);
    Some(finding.with(remedy::restore_or_move_aside(is_link)))
}

/// Drops the findings inside duplicate directories that will be moved aside, because their repair
/// commands would no longer find the files.
pub(super) fn without_moved_duplicates(
    findings: Vec<Diagnostic>,
) -> impl Iterator<Item = Diagnostic> {
    let is_duplicate = |finding: &Diagnostic| finding.code() == Code::DuplicatePartition;
    let duplicates = findings.iter().filter(|finding| is_duplicate(finding));
    let moved: BTreeSet<String> = duplicates
        .filter_map(Diagnostic::path)
        .map(Into::into)
        .collect();
    findings.into_iter().filter(move |finding| {
        let path = finding.path().unwrap_or_default();
        let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
        is_duplicate(finding) || !moved.contains(path) && !moved.contains(parent)
    })
}
