//! The partitions on the disks against those in the metadata (`LogManager.loadLog`,
//! `BrokerMetadataPublisher`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::{Degraded, Fails, Note};
use krabka_format_formatter::diagnostics::{Finding, Target, problems};
use krabka_format_formatter::filesystem::{EntryKind, Identity, join};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::shown::Shown;

use super::files::Place;
use super::misplaced_records::{compare_recency, has_all_records};
use super::restored::Awaited;
use super::{Listed, PartitionDirectory, Replica, Start, Tell, loss, strays};
use crate::node::search::{FoundDirectory, Search};
use crate::node::{Checkpointed, PartitionFacts, partition_key};
use crate::remedy::partitions as remedy;

problems! {
    duplicate(end: i64, other: Shown<'_>, other_end: i64) => DuplicatePartition,
        "ends at offset {end}, and {other} is the same partition and ends at {other_end}. A broker \
         stops",
        logs "Duplicate log directories";
    future_beside_live() => DuplicatePartition,
        "is a future log beside its live log. Kafka cannot rename it, and takes the log directory \
         offline or stops",
        logs "DirectoryNotEmptyException";
    on_another_disk(directory_id: Uuid) => DiskMissing,
        "is on the disk with directory id {directory_id}, which is not one of these directories. \
         The node does not serve its records";
    missing() => PartitionMissing, "is missing. The node recreates it, without records";
    missing_after(end: i64) => PartitionMissing,
        "is missing, although it reached offset {end}. The node recreates it, without records";
    no_directory() => NotADirectory, "is not a directory", logs "FileAlreadyExistsException";
    dangling_link() => NotADirectory, "is a dangling symlink",
        logs "FileAlreadyExistsException";
    shared_segment(other: Shown<'_>) => SharedSegment,
        "is a hard link to {other}. The two partitions would overwrite each other's new records";
}

/// Kafka's `TopicPartition`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct TopicPartition<'a> {
    topic: &'a str,
    partition: i32,
}

/// A broker loads at most one live and one future log for each partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Log<'a> {
    of: TopicPartition<'a>,
    is_future: bool,
}

/// The directory of a log.
#[derive(Debug, Clone, Copy)]
struct Found<'a> {
    disk: usize,
    name: &'a str,
    /// The log end offset. `None` if the directory has a finding of its own.
    end: Option<i64>,
    /// True if the directory has the id of another topic than its name has.
    is_misnamed: bool,
}

/// The reasons to keep one of two directories of a log, the strongest first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "they are sort keys")]
struct Preference {
    has_topic_id: bool,
    /// A start without the log's disk creates an empty log with a newer epoch.
    has_had_records: bool,
    is_more_recent: bool,
    has_all_records: bool,
    end: Option<i64>,
    is_assigned: bool,
    /// A disk whose id is lost may be the assigned one.
    may_be_assigned: bool,
    /// Of two disks with one id, one was copied over the other, which then has more entries.
    entries_of_clone: core::cmp::Reverse<Option<usize>>,
}

/// A disk, and a directory id that the metadata has for partitions on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Assignment {
    pub(super) disk: usize,
    pub(super) directory_id: Uuid,
}

/// The number of partitions of each assignment.
pub(super) type Assigned = BTreeMap<Assignment, u64>;

/// The partitions that were found so far.
#[derive(Default)]
pub(super) struct Census<'a> {
    search: Option<&'a Search<'a>>,
    /// The empty last segments that have several names.
    linked: BTreeMap<Identity, Target>,
    found: BTreeMap<Log<'a>, Found<'a>>,
    /// The partitions with a directory that a broker is deleting.
    deleted: BTreeSet<TopicPartition<'a>>,
    /// The partitions with a directory that has the suffix `-stray`.
    strays: BTreeSet<TopicPartition<'a>>,
    pub(super) assigned: Assigned,
}

impl<'a> From<PartitionName<'a>> for TopicPartition<'a> {
    fn from(
        PartitionName {
            topic, partition, ..
        }: PartitionName<'a>,
    ) -> Self {
        Self { topic, partition }
    }
}

impl<'a> From<PartitionName<'a>> for Log<'a> {
    fn from(name: PartitionName<'a>) -> Self {
        Self {
            of: name.into(),
            is_future: name.state != PartitionState::Live,
        }
    }
}

impl<'a> Census<'a> {
    pub(super) fn new(start: &Start<'a>, search: Option<&'a Search<'a>>) -> Self {
        let with = |state| {
            let names = start.listed().flat_map(|on| on.disk.directories());
            let names = names.filter_map(|(_, name)| name.filter(|name| name.state == state));
            names.map(TopicPartition::from).collect()
        };
        Self {
            search,
            deleted: with(PartitionState::Deleted),
            strays: with(PartitionState::Stray),
            ..Self::default()
        }
    }

    pub(super) fn checkpointed(
        &self,
        start: &Start<'_>,
        directory: PartitionDirectory<'a>,
    ) -> Option<Checkpointed> {
        self.entries(start, directory.on, directory.parsed.into())
    }

    /// Returns the entries of a disk's checkpoints for a partition. They have only its name, so after
    /// a kill they may be those of a deleted topic. A broker writes the high watermarks every few
    /// seconds, and the recovery points once it has renamed the old directory
    /// (`LogManager.asyncDelete`).
    fn entries(
        &self,
        start: &Start<'_>,
        on: Listed<'_>,
        of: TopicPartition<'a>,
    ) -> Option<Checkpointed> {
        let mut entry = *on
            .disk
            .offsets
            .get(&partition_key(of.topic, of.partition))?;
        if on.disk.is_clean {
            return Some(entry);
        }
        let known = start.log.zip(start.replica(of.topic, of.partition));
        let is_successor =
            known.is_some_and(|(log, replica)| log.records.topics.is_successor(replica.topic.id));
        let is_deleted = self.deleted.contains(&of);
        // A log that lacks its beginning does not show every deletion.
        let is_new = entry.recovery_point.is_none() && start.log.is_some_and(|log| log.start() > 0);
        if is_new || is_deleted || is_successor {
            entry.high_watermark = None;
        }
        if is_successor && (is_deleted || self.strays.contains(&of)) {
            entry.recovery_point = None;
        }
        Some(entry)
    }

    /// Notes a directory that has a finding of its own, so that it does not count as missing.
    pub(super) fn add_unread(&mut self, directory: PartitionDirectory<'a>) {
        self.found.entry(directory.parsed.into()).or_insert(Found {
            disk: directory.on.number,
            name: directory.name,
            end: None,
            is_misnamed: false,
        });
    }

    /// Judges the directory of a live or a future log. `end` is its end offset, or 0 without bytes.
    pub(super) fn add(
        &mut self,
        start: &Start<'_>,
        directory: PartitionDirectory<'a>,
        place: &Place<'_>,
        end: i64,
    ) -> Option<Finding> {
        let (log, id) = (Log::from(directory.parsed), place.files.stored_topic_id());
        let is_kept = place
            .replica
            .is_some_and(|replica| Some(replica.topic.id) == id);
        let directory_id = place.replica.and_then(|replica| replica.directory);
        // Kafka asks the metadata by the id and the number alone (`LogManager.isStrayKraftReplica`).
        let owner = id.and_then(|id| start.image()?.metadata.topics.with_id(id));
        let is_loaded =
            owner.is_some_and(|topic| start.replica(&topic.name, log.of.partition).is_some());
        if is_kept || is_loaded && (end > 0 || place.replica.is_none()) {
            let this = Found {
                disk: place.disk,
                name: directory.name,
                // A log that retention has emptied ends at the base offset of its empty segment.
                end: Some(end).max(place.files.segments.keys().next_back().copied()),
                is_misnamed: !is_kept,
            };
            if let Some(other) = self
                .found
                .insert(log, this)
                .filter(|other| other.end.is_some())
            {
                return self.duplicate(start, log, [other, this], directory_id);
            }
        }
        // A directory that has lost its id still shows which disk this is.
        if let Some(directory_id) =
            directory_id.filter(|_| !log.is_future && (is_kept || id.is_none()))
        {
            let disk = place.disk;
            let count = self
                .assigned
                .entry(Assignment { disk, directory_id })
                .or_default();
            *count = count.saturating_add(1);
        }
        if is_kept {
            return None;
        }
        // Kafka would begin an emptied log at offset 0 again.
        let is_emptied = id.is_none()
            && place.replica.is_some()
            && place.files.segments.keys().any(|base| *base > 0);
        if end == 0 && !is_emptied {
            return None;
        }
        if place.replica.is_some() {
            if let Some(finding) =
                strays::second_copy(start, directory, place).filter(|_| !is_loaded)
            {
                return Some(finding);
            }
            self.add_unread(directory);
        }
        strays::judge(start, place, self.checkpointed(start, directory))
    }

    /// A tool that links equal files takes all empty segments for one.
    pub(super) fn shared_segment(
        &mut self,
        place: &Place<'_>,
        facts: &PartitionFacts,
    ) -> Option<Finding> {
        let last = facts.segments.last()?;
        let (identity, segment) = (last.linked?, place.file(&last.name));
        let first = self
            .linked
            .entry(identity)
            .or_insert_with(|| segment.clone());
        if first.top() == segment.top() {
            return None;
        }
        let finding = Degraded.at(&segment.path(), shared_segment(Shown(&first.path())));
        Some(finding.with(remedy::unlink_segment(segment)))
    }

    fn list(&self, start: &Start<'_>, found: Found<'_>) -> Option<FoundDirectory> {
        let directory = Target::new(start.path(found.disk), found.name);
        self.search?.directory(&directory).ok()
    }

    /// Checks two directories that a broker loads for one partition, and proposes which to keep.
    fn duplicate(
        &mut self,
        start: &Start<'_>,
        log: Log<'a>,
        [other, this]: [Found<'a>; 2],
        directory_id: Option<Uuid>,
    ) -> Option<Finding> {
        let rank =
            |found: Found<'a>, rival: Found<'a>| {
                let listings = self.list(start, found).zip(self.list(start, rival));
                let own_id = start.directory_id(found.disk);
                let entries = start.disk(found.disk).map(|on| on.disk.listing.len());
                let is_cloned = own_id == start.directory_id(rival.disk);
                Preference {
                    has_topic_id: !found.is_misnamed,
                    has_had_records: found.end > Some(0),
                    is_more_recent: listings
                        .as_ref()
                        .is_some_and(|(own, other)| compare_recency(own, other).is_gt()),
                    has_all_records: self.search.zip(listings).is_some_and(
                        |(search, (own, other))| has_all_records(search, &own, &other) == Ok(true),
                    ),
                    end: found.end,
                    is_assigned: own_id == directory_id,
                    may_be_assigned: own_id.is_none(),
                    entries_of_clone: core::cmp::Reverse(entries.filter(|_| is_cloned)),
                }
            };
        let (kept, moved) = if rank(other, this) >= rank(this, other) {
            (other, this)
        } else {
            (this, other)
        };
        self.found.insert(log, kept);
        let on = start.disk(moved.disk)?;
        let (copy, kept_path) = (
            on.target(moved.name),
            join(start.path(kept.disk), kept.name),
        );
        let left = self.entries(start, on, log.of).unwrap_or_default();
        let dropped = remedy::Dropped {
            is_misnamed: moved.is_misnamed,
            has_cleaner_entry: !log.is_future
                && moved.disk != kept.disk
                && left.cleaned_to.is_some(),
        };
        let problem = duplicate(moved.end?, Shown(&kept_path), kept.end?);
        let finding = Fails.at(&copy.path(), problem);
        Some(finding.with(remedy::drop_copy(copy, dropped)))
    }

    /// Judges each replica in the metadata that no disk has.
    pub(super) fn missing(&self, start: &Start<'a>, tell: Tell<'_>) {
        let topics = start
            .image()
            .into_iter()
            .flat_map(|image| image.metadata.topics.iter());
        let mut awaited = Awaited::default();
        for topic in topics {
            for (index, partition) in topic.partitions.iter() {
                let of = TopicPartition {
                    topic: &topic.name,
                    partition: index,
                };
                let replica = start.replica_of(topic, partition);
                if let Some(replica) = replica
                    && let Some(finding) = self.replica(start, of, replica)
                {
                    if replica.only_follows && finding.consequence() == Note {
                        awaited.add(partition);
                    } else {
                        tell(finding);
                    }
                }
            }
        }
        if let Some(note) = awaited.note(start) {
            tell(note);
        }
    }

    fn replica(
        &self,
        start: &Start<'_>,
        of: TopicPartition<'a>,
        replica: Replica<'_>,
    ) -> Option<Finding> {
        let [live, future] = [false, true].map(|is_future| self.found.get(&Log { of, is_future }));
        // Kafka promotes a future log if the metadata assigns the replica to its disk.
        let is_promoted = |future: &Found<'_>| {
            start.directory_id(future.disk) == replica.directory || self.deleted.contains(&of)
        };
        match (live, future) {
            (Some(live), Some(future)) if live.disk == future.disk && future.end.is_some() => {
                let future = Target::new(start.path(future.disk), future.name);
                let finding = Fails.at(&future.path(), future_beside_live());
                Some(finding.with(remedy::drop_future(future)))
            }
            (None, future) if !future.is_some_and(is_promoted) => self.absent(start, of, replica),
            _ => None,
        }
    }

    fn absent(
        &self,
        start: &Start<'_>,
        of: TopicPartition<'a>,
        replica: Replica<'_>,
    ) -> Option<Finding> {
        let name = partition_key(of.topic, of.partition);
        let assigned = replica.directory.and_then(|id| start.disk_with(id));
        if let Some(finding) = assigned.and_then(|disk| in_the_way(start, start.disk(disk)?, &name))
        {
            return Some(finding);
        }
        let checkpointed = start
            .listed()
            .find_map(|on| Some((on.number, self.entries(start, on, of)?)));
        let Some(disk) = checkpointed.map(|(disk, _)| disk).or(assigned) else {
            let problem = on_another_disk(replica.directory?);
            return Some(loss(
                Some(replica),
                &name,
                problem,
                remedy::give_all_disks(),
            ));
        };
        let on = start.disk(disk)?;
        let problem = match checkpointed.and_then(|(_, entry)| entry.reached()) {
            Some(end @ 1..) => missing_after(end),
            // After a kill, the broker may not have created it yet. But each start leaves checkpoints.
            None if on.disk.offsets.is_empty() && (on.disk.is_clean || !on.disk.is_brokers()) => {
                missing()
            }
            _ => return None,
        };
        Some(loss(
            Some(replica),
            &join(on.path, &name),
            problem,
            remedy::bring_it_back(),
        ))
    }
}

/// Looks for an entry that keeps Kafka from creating a missing partition.
fn in_the_way(start: &Start<'_>, on: Listed<'_>, name: &str) -> Option<Finding> {
    let is_link = on.disk.listing.dangles(name);
    let problem = match on.disk.listing.kind(name) {
        _ if is_link => dangling_link(),
        None | Some(EntryKind::Directory) => return None,
        Some(_) => no_directory(),
    };
    let finding = start.offline(on.number, &join(on.path, name), problem);
    Some(finding.with(remedy::restore_or_make_way(is_link)))
}

/// Leaves out the findings within the copies that the remedy for a duplicate moves away. Their
/// commands would find no file.
pub(super) fn without_moved(findings: Vec<Finding>) -> impl Iterator<Item = Finding> {
    let is_duplicate = |finding: &Finding| finding.code() == Code::DuplicatePartition;
    let duplicates = findings.iter().filter(|finding| is_duplicate(finding));
    let moved: BTreeSet<String> = duplicates
        .filter_map(Finding::path)
        .map(Into::into)
        .collect();
    findings.into_iter().filter(move |finding| {
        let path = finding.path().unwrap_or_default();
        let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
        is_duplicate(finding) || !moved.contains(path) && !moved.contains(parent)
    })
}
