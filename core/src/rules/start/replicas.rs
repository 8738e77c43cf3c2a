//! The partitions on the disks against those in the metadata (`LogManager.loadLog`,
//! `BrokerMetadataPublisher`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::files::Place;
use super::{Assigned, Replica, Start, about, cleaner, loss};
use crate::Code;
use crate::filesystem::{EntryKind, join};
use crate::ids::Uuid;
use crate::layout::PARTITION_METADATA;
use crate::node::{Checkpointed, partition_key};
use crate::partition_name::{PartitionName, PartitionState};
use crate::rules::Consequence::{Fails, Harm, Note};
use crate::rules::{Finding, peers, shell};
use crate::shown::Shown;

/// A topic, the number of a partition, and whether it is a future log.
type Key<'a> = (&'a str, i32, bool);

/// The disk, the name and the end offset of a directory.
type Found<'a> = (usize, &'a str, i64);

/// The partitions that were found so far.
#[derive(Debug, Default)]
pub(crate) struct Census<'a> {
    found: BTreeMap<Key<'a>, Found<'a>>,
    /// The partitions with a directory that a broker is deleting.
    deleted: BTreeSet<(&'a str, i32)>,
    /// The partitions with a directory that has the suffix `-stray`.
    strays: BTreeSet<(&'a str, i32)>,
    /// The directories that a broker loads for the id of another topic than their name has.
    misnamed: BTreeSet<(usize, &'a str)>,
    pub(crate) assigned: Assigned,
}

impl<'a> Census<'a> {
    pub(crate) fn new(start: &Start<'a>) -> Self {
        let with = |state| {
            let names = start.listed().flat_map(|(_, disk)| disk.directories());
            let names = names.filter_map(|(_, name)| name.filter(|name| name.state == state));
            names.map(|name| (name.topic, name.partition)).collect()
        };
        Self {
            deleted: with(PartitionState::Deleted),
            strays: with(PartitionState::Stray),
            ..Self::default()
        }
    }

    /// Returns the entries of a disk's checkpoints for a partition. They have only its name, so after
    /// a kill they may be those of a deleted topic. A broker writes the high watermarks every few
    /// seconds, and the recovery points once it has renamed the old directory
    /// (`LogManager.asyncDelete`).
    pub(crate) fn checkpointed(
        &self,
        start: &Start<'_>,
        disk: usize,
        (topic, index): (&str, i32),
    ) -> Option<Checkpointed> {
        let disk = start.disks.get(disk)?.as_ref()?;
        let mut entry = *disk.offsets.get(&partition_key(topic, index))?;
        if disk.is_clean {
            return Some(entry);
        }
        let is_successor = start.log.zip(start.replica(topic, index));
        let is_successor = is_successor
            .is_some_and(|(log, replica)| log.records.topics.is_successor(replica.topic.id));
        let is_deleted = self.deleted.contains(&(topic, index));
        // A log that lacks its beginning does not show every deletion.
        let is_new = entry.recovery_point.is_none() && start.log.is_some_and(|log| log.start() > 0);
        if is_new || is_deleted || is_successor {
            entry.high_watermark = None;
        }
        if is_successor && (is_deleted || self.strays.contains(&(topic, index))) {
            entry.recovery_point = None;
        }
        Some(entry)
    }

    /// Notes a directory that could not be read, so that it does not count as missing.
    pub(crate) fn add_unread(&mut self, disk: usize, name: &'a str, parsed: PartitionName<'a>) {
        let key = (
            parsed.topic,
            parsed.partition,
            parsed.state != PartitionState::Live,
        );
        self.found.entry(key).or_insert((disk, name, -1));
    }

    /// Judges the directory of a live or a future log. `end` is its end offset, or 0 if it has no
    /// bytes.
    pub(crate) fn add(
        &mut self,
        start: &Start<'_>,
        place: &Place<'_>,
        (name, parsed): (&'a str, PartitionName<'a>),
        end: i64,
    ) -> Option<Finding> {
        let id = place
            .files
            .topic_id
            .as_ref()
            .and_then(|id| id.as_ref().ok())
            .copied();
        let is_kept = place
            .replica
            .is_some_and(|replica| Some(replica.topic.id) == id);
        let key = (
            parsed.topic,
            parsed.partition,
            parsed.state == PartitionState::Future,
        );
        let directory = place.replica.and_then(|replica| replica.directory);
        let this = (place.disk, name, end);
        // Kafka asks the metadata by the id and the number alone.
        let topic = id.and_then(|id| start.image()?.metadata.topics.with_id(id));
        let is_loaded = topic.is_some_and(|topic| start.replica(&topic.name, key.1).is_some());
        let is_counted = is_kept || is_loaded && (end > 0 || place.replica.is_none());
        self.misnamed
            .extend((is_counted && !is_kept).then_some((place.disk, name)));
        let other = is_counted.then(|| self.found.insert(key, this)).flatten();
        if let Some(other) = other.filter(|(.., end)| *end >= 0) {
            return Some(self.duplicate(start, key, [other, this], directory));
        }
        if is_kept {
            if let (Some(id), false) = (directory, key.2) {
                let count = self.assigned.entry((place.disk, id)).or_default();
                *count = count.saturating_add(1);
            }
            return None;
        }
        if place.replica.is_some() && end > 0 {
            if let Some(finding) = second_copy(start, place, key).filter(|_| !is_loaded) {
                return Some(finding);
            }
            // Its own finding stands for a directory that has the name of a replica.
            self.add_unread(place.disk, name, parsed);
        }
        let is_listed = self
            .checkpointed(start, place.disk, (key.0, key.1))
            .is_some();
        stray(start, place, id, is_listed).filter(|_| end > 0)
    }

    /// Judges two directories that a broker loads for one partition.
    fn duplicate(
        &mut self,
        start: &Start<'_>,
        key: Key<'a>,
        [other, this]: [Found<'a>; 2],
        directory: Option<Uuid>,
    ) -> Finding {
        let rank = |(disk, name, end): &Found<'a>| {
            let is_named = !self.misnamed.contains(&(*disk, name));
            (is_named, *end, start.directory_id(*disk) == directory)
        };
        let (kept, moved) = if rank(&other) >= rank(&this) {
            (other, this)
        } else {
            (this, other)
        };
        self.found.insert(key, kept);
        let [kept_path, path] = [kept, moved].map(|(disk, name, _)| join(start.path(disk), name));
        let text = format!(
            "ends at offset {}, and {} is the same partition and ends at {}. A broker stops",
            moved.2,
            Shown(&kept_path),
            kept.2
        );
        let mut remedy = String::from(if self.misnamed.contains(&(moved.0, moved.1)) {
            "Move this directory away. It has the id of another topic."
        } else {
            "Move this copy away, which is not the longer one. The node serves the other."
        });
        let mut command = shell::move_aside(start.path(moved.0), moved.1);
        let left = self.checkpointed(start, moved.0, (key.0, key.1));
        if !key.2 && moved.0 != kept.0 && left.is_some_and(|entry| entry.cleaned_to.is_some()) {
            remedy.push_str(
                " Move the log cleaner's checkpoint away too: the cleaner dies on the entry that is \
                 left. Compaction begins again at the first segment.",
            );
            command.extend([" && ", &cleaner::forget(start, moved.0)]);
        }
        about(Fails, Code::DuplicatePartition, &path, &text)
            .logs("Duplicate log directories")
            .remedy(remedy)
            .command(command)
    }

    /// Judges each replica in the metadata that no disk has.
    pub(crate) fn missing(&self, start: &Start<'_>, tell: &mut dyn FnMut(Finding)) {
        let topics = start
            .image()
            .into_iter()
            .flat_map(|image| image.metadata.topics.iter());
        for topic in topics {
            for (index, partition) in &topic.partitions {
                let found = |is_future| self.found.get(&(&topic.name, *index, is_future));
                let Some(replica) = start.replica_of(topic, partition) else {
                    continue;
                };
                // Kafka promotes a future log if the metadata assigns the replica to its disk.
                let is_promoted = |(disk, ..): &&(usize, &str, i64)| {
                    start.directory_id(*disk) == replica.directory
                        || self.deleted.contains(&(&topic.name, *index))
                };
                let finding = match (found(false), found(true)) {
                    (Some((live, ..)), Some((disk, name, 0..))) if live == disk => {
                        Some(future_beside(start, *disk, name))
                    }
                    (None, future) if !future.as_ref().is_some_and(is_promoted) => {
                        self.absent(start, replica, *index)
                    }
                    _ => None,
                };
                finding.into_iter().for_each(&mut *tell);
            }
        }
    }

    fn absent(&self, start: &Start<'_>, replica: Replica<'_>, index: i32) -> Option<Finding> {
        let topic = &*replica.topic.name;
        let name = partition_key(topic, index);
        let entries = |disk| Some((disk, self.checkpointed(start, disk, (topic, index))?));
        let listed = (0..start.disks.len()).find_map(entries);
        let assigned = replica.directory.and_then(|id| start.disk_with(id));
        if let Some(finding) = assigned.and_then(|disk| in_the_way(start, disk, &name)) {
            return Some(finding);
        }
        let Some(disk) = listed.map(|(disk, _)| disk).or(assigned) else {
            let id = replica.directory?;
            let text = format!(
                "is on the disk with directory id {id}, which is none of these directories. The \
                 node does not serve its records"
            );
            return Some(with_advice(
                loss(Some(replica), Code::DiskMissing, &name, &text),
                "Give doctor all log directories of the node. If a disk is not mounted, mount it \
                 before the start.",
            ));
        };
        let path = join(start.path(disk), &name);
        let on = start.disks.get(disk)?.as_ref()?;
        let end = listed.and_then(|(_, entry)| entry.recovery_point.max(entry.high_watermark));
        let had = match end {
            Some(end @ 1..) => format!(", although it reached offset {end}"),
            // After a kill, the broker may not have created it yet. But each start leaves checkpoints.
            None if on.offsets.is_empty() && (on.is_clean || !on.is_brokers()) => String::new(),
            _ => return None,
        };
        let text = format!("is missing{had}. The node creates it again, without records");
        Some(with_advice(
            loss(Some(replica), Code::PartitionMissing, &path, &text),
            "Before the start, bring the directory back, from a backup or from a directory with \
             the suffix -stray.",
        ))
    }
}

/// Judges a directory without the id of its topic, if the partition has another directory. With
/// that id, both would be loaded, and the broker would stop.
fn second_copy(
    start: &Start<'_>,
    place: &Place<'_>,
    (topic, index, _): Key<'_>,
) -> Option<Finding> {
    let name = partition_key(topic, index);
    let (disk, _) = start.listed().find(|(at, disk)| {
        (*at, &*name) != (place.disk, place.name)
            && start.loads(*at)
            && disk.folder.kind(&name) == Some(EntryKind::Directory)
    })?;
    let text = format!(
        "lacks the id of its topic, and the partition also has {}. Kafka renames this directory \
         to -stray",
        Shown(&join(start.path(disk), &name))
    );
    let is_readable = !matches!(place.files.topic_id, Some(Err(_)));
    is_readable.then(|| about(Note, Code::StrayPartition, &place.path(start), &text))
}

/// Leaves out the findings within the copies that the remedy for a duplicate moves away. Their
/// commands would find no file.
pub(crate) fn without_moved(mut findings: Vec<Finding>) -> Vec<Finding> {
    let is_duplicate = |finding: &Finding| finding.code == Code::DuplicatePartition;
    let duplicates = findings.iter().filter(|finding| is_duplicate(finding));
    let moved: BTreeSet<String> = duplicates
        .filter_map(|finding| finding.details.file.clone())
        .collect();
    findings.retain(|finding| {
        let file = finding.details.file.as_deref().unwrap_or_default();
        let parent = file.rsplit_once('/').map_or("", |(parent, _)| parent);
        is_duplicate(finding) || !moved.contains(file) && !moved.contains(parent)
    });
    findings
}

/// Describes a directory that an earlier start has renamed to `-stray`. `end` is its end offset.
pub(crate) fn renamed(start: &Start<'_>, place: &Place<'_>, topic: &str, end: i64) -> Finding {
    let id = place.files.topic_id.clone().and_then(Result::ok);
    let topics = start.image().map(|image| &image.metadata.topics);
    let known = id.and_then(|id| topics?.with_id(id));
    let is_deleted = id
        .zip(start.log)
        .is_some_and(|(id, log)| log.records.topics.is_deleted(id));
    let reason = match id {
        _ if is_deleted => "The topic was deleted",
        None => "It has no topic id",
        Some(_) if known.is_some() => "This node's metadata has that topic",
        Some(_) => "This node's metadata has no topic with its id",
    };
    let content = match end {
        0 => "no records".into(),
        end => format!("records up to offset {}", end.saturating_sub(1)),
    };
    let text = format!(
        "has {content} of the topic {}. Kafka has set it aside, and neither serves nor deletes it. \
         {reason}",
        Shown(topic)
    );
    about(Note, Code::StrayDirectory, &place.path(start), &text).remedy(
        "If topics are missing, keep it: it may have their only records. krabka-format dump \
         --deep-iteration lists them.",
    )
}

/// Looks for an entry that keeps Kafka from creating a missing partition.
fn in_the_way(start: &Start<'_>, disk: usize, name: &str) -> Option<Finding> {
    let folder = &start.disks.get(disk)?.as_ref()?.folder;
    let (fault, remedy) = match folder.kind(name) {
        Some(EntryKind::Directory) => return None,
        Some(_) => ("is not a directory", "Bring the directory back."),
        None if folder.dangles(name) => (
            "is a link that leads nowhere",
            "Mount the disk that it leads to.",
        ),
        None => return None,
    };
    let finding = start.offline(
        disk,
        Code::NotADirectory,
        &join(start.path(disk), name),
        fault,
    );
    Some(finding.logs("FileAlreadyExistsException").remedy(format!(
        "{remedy} Or move the entry away, and run doctor again: the partition then has no records."
    )))
}

/// Judges a future log in the directory that has the live log.
fn future_beside(start: &Start<'_>, disk: usize, name: &str) -> Finding {
    let text = "is a future log beside its live log. Kafka cannot rename it, and takes the log \
                directory offline or stops";
    about(
        Fails,
        Code::DuplicatePartition,
        &join(start.path(disk), name),
        text,
    )
    .logs("DirectoryNotEmptyException")
    .remedy("Move the future log away. It is only a copy of the live one.")
    .command(shell::move_aside(start.path(disk), name))
}

/// Adds advice to a loss that no other replica can make up for.
pub(super) fn with_advice(finding: Finding, advice: &str) -> Finding {
    match finding.remedy {
        Some(_) => finding,
        None => finding.remedy(advice),
    }
}

/// Judges a directory with records that is no replica of this node.
fn stray(
    start: &Start<'_>,
    place: &Place<'_>,
    id: Option<Uuid>,
    is_listed: bool,
) -> Option<Finding> {
    const RENAMED: &str = "Kafka renames the directory to -stray, and does not serve its records";
    const LINE: &str = "marked stray and renamed";
    let (path, code) = (place.path(start), Code::StrayPartition);
    let log = start.log.filter(|log| log.records.has_metadata_version());
    let is_deleted = id
        .zip(log)
        .is_some_and(|(id, log)| log.records.topics.is_deleted(id));
    let file = join(&path, PARTITION_METADATA);
    match (place.replica, id, &place.files.topic_id) {
        (.., Some(Err(_))) => None,
        _ if is_deleted => {
            let text = format!("belongs to a deleted topic. {RENAMED}");
            Some(about(Note, code, &path, &text).logs(LINE))
        }
        (Some(replica), ..) => {
            let fault = id.map_or("is missing".into(), |id| {
                format!("has the topic id {id} instead of {}", replica.topic.id)
            });
            let finding = loss(place.replica, code, &file, &format!("{fault}. {RENAMED}"));
            let finding = finding.logs(if id.is_none() { LINE } else { "" });
            let owner = id.and_then(|id| start.image()?.metadata.topics.with_id(id));
            Some(match (replica.peers.any_in_sync(), owner) {
                (true, _) => finding,
                (_, Some(_)) => finding.remedy(
                    "Another topic has that id, so these may be its records. Find out whether the \
                     directory was renamed or only this file was replaced, and undo that.",
                ),
                _ => place.with_topic_id(start, finding, replica.topic.id),
            })
        }
        (None, None, _) if log.is_none() => {
            let finding = about(Harm, code, &file, &format!("is missing. {RENAMED}")).logs(LINE);
            Some(finding.remedy(peers::COPY_TOPIC_ID))
        }
        _ if !start.is_only_voter() => {
            let text = format!(
                "is no replica of this node in its copy of the metadata. If the controllers say \
                 the same, {RENAMED}"
            );
            log.map(|_| about(Note, code, &path, &text))
        }
        _ => {
            let topic = start
                .image()
                .and_then(|image| image.metadata.topics.with_id(id?));
            let text = format!("is no replica of this node in the metadata. {RENAMED}");
            let has_lost = log.is_none_or(|log| log.records.cut.is_some());
            // The broker has served it, and no record says why it should stop.
            if !has_lost && (!is_listed || topic.is_some()) {
                return Some(about(Note, code, &path, &text).logs(LINE));
            }
            Some(about(Harm, code, &path, &text).logs(LINE).remedy(
                "The metadata log may be older than the partitions. Do not start the node before \
                 the latest log is back.",
            ))
        }
    }
}
