//! Detects partitions that have lost their log start offsets: in a move or a copy by hand, or in a
//! kill between a deletion and Kafka's next checkpoint.
//!
//! Kafka reads a log start offset only from the checkpoint beside the partition
//! (`LogManager.loadLog`). Without the entry, it serves the deleted records of the first segment.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::DoctorEffect::Degraded;
use krabka_format_formatter::internal::diagnostics::{
    Action, Diagnostic, Remedy, Target, declare_rules,
};
use krabka_format_formatter::internal::layout::LOG_START_OFFSETS;
use krabka_format_formatter::internal::partition_name::PartitionState;
use krabka_format_formatter::internal::shown::{Shown, counted};

use super::checkpoints::is_former_disk;
use super::files::LogFolder;
use super::{LogDir, PartitionDirectory, Startup};
use crate::node::search::{Content, NotRead, Search, SearchDepth};
use crate::node::{PartitionFacts, partition_key};
use crate::remedy::partitions::DELETE_AGAIN;

declare_rules! {
    fn left_behind(partition: Shown<'_>, offset: i64, origin: Shown<'_>, more: &str) {
        code: OffsetCheckpoint,
        doctor: ByState,
        message: "lacks the log start offset of {partition}, {offset}, which is in the checkpoint \
                  of {origin}{more}. Kafka would serve deleted records again",
    }

    fn lost(partition: Shown<'_>, offset: i64) {
        code: OffsetCheckpoint,
        doctor: ByState,
        message: "has lost the log start offset of {partition}, whose first leader epoch begins at \
                  offset {offset}, inside its first segment. If the records before that offset \
                  were deleted, Kafka would serve them again",
    }

    fn not_checkpointed(offset: i64, start: i64) {
        code: DeletedRecordsReturn,
        doctor: Unknown,
        message: "is served from offset {start}, but its first leader epoch begins at offset \
                  {offset}. If the records in between were deleted, as just before a kill, Kafka \
                  serves them again",
        meaning: "A partition has records before its first leader epoch. Either they were deleted \
                  just before a kill, and Kafka serves them again, or the epochs were rebuilt.",
        advice: "Start the node. If the records were deleted, delete them again with \
                 `kafka-delete-records`. Otherwise, pass `--ignore deleted-records-return`.",
    }
}

struct MovedPartition<'a> {
    name: &'a str,
    log_start: i64,
    origin: &'a str,
}

/// Collects the log start offsets that each log directory lacks.
pub(super) struct StartOffsets<'a> {
    /// The partitions of which Kafka is moving or deleting a copy. Their entries may be outdated.
    in_transition: BTreeSet<String>,
    by_disk: BTreeMap<usize, Vec<MovedPartition<'a>>>,
    /// For each disk, the log start offsets that no checkpoint has any more, by partition.
    lost: BTreeMap<usize, BTreeMap<&'a str, i64>>,
}

impl<'a> StartOffsets<'a> {
    pub(super) fn new(startup: &Startup<'_>) -> Self {
        let names = startup
            .data_dirs()
            .flat_map(|log_dir| log_dir.disk.directories());
        let names =
            names.filter_map(|(_, name)| name.filter(|name| name.state != PartitionState::Live));
        Self {
            in_transition: names
                .map(|name| partition_key(name.topic, name.partition))
                .collect(),
            by_disk: BTreeMap::new(),
            lost: BTreeMap::new(),
        }
    }

    /// Checks a live partition whose log ends at `end`.
    pub(super) fn add(
        &mut self,
        startup: &Startup<'a>,
        directory: PartitionDirectory<'a>,
        folder: &LogFolder<'_>,
        end: i64,
    ) {
        let PartitionDirectory { log_dir, name, .. } = directory;
        // Any checkpoint entry shows that Kafka has already had the partition here, for example
        // because Kafka moved it.
        if startup.is_running || log_dir.disk.offsets.contains_key(name) {
            return;
        }
        let Some(replica) = folder.own_replica() else {
            return;
        };
        // A checkpoint has only names. After a kill, an entry may be that of a deleted topic.
        let may_be_outdated = self.in_transition.contains(name)
            || startup
                .log
                .is_some_and(|log| log.records.topics.may_be_recreated(replica.topic.id));
        let is_origin = |other: &LogDir<'_>| {
            is_former_disk(startup, *other, directory, replica)
                && (other.disk.was_shut_down_cleanly || !may_be_outdated)
        };
        let first = folder.files.segments.keys().next().copied().unwrap_or(end);
        let origins = startup.data_dirs().filter(is_origin).filter_map(|origin| {
            let log_start = origin.disk.offsets.get(name)?.log_start?;
            (first < log_start && log_start <= end).then_some(MovedPartition {
                name,
                log_start,
                origin: origin.path,
            })
        });
        // A log start offset only grows, so the highest one is the latest.
        let moved = origins.max_by_key(|partition| partition.log_start);
        // If the old disk still has the partition's entries, no log start offset was lost.
        let has_old_entries = startup.data_dirs().filter(is_origin).any(|origin| {
            origin.disk.offsets.contains_key(name) && origin.disk.listing.has(LOG_START_OFFSETS)
        });
        // Kafka's own copy of a compacted log has no epoch before its first record, and a kill may
        // have come before its first checkpoint.
        let may_be_new_copy = startup.compacts(&replica.topic.name)
            && !log_dir.disk.was_shut_down_cleanly
            && log_dir.disk.listing.has(LOG_START_OFFSETS);
        if let Some(moved) = moved {
            self.by_disk.entry(log_dir.number).or_default().push(moved);
        } else if !has_old_entries
            && !may_be_new_copy
            // Kafka moves the start of the first epoch up to the log start offset.
            && let Some(epoch) = folder.files.epochs.first()
            && (first < epoch.offset && epoch.offset <= end)
        {
            let lost = self.lost.entry(log_dir.number).or_default();
            lost.insert(name, epoch.offset);
        }
    }

    /// Lists the disks that lack a log start offset.
    pub(super) fn disks(&self) -> impl Iterator<Item = &usize> {
        self.by_disk.keys().chain(self.lost.keys())
    }

    /// Returns one finding for each checkpoint, because its remedy writes the whole file.
    pub(super) fn findings(&self, startup: &Startup<'_>) -> impl Iterator<Item = Diagnostic> {
        let lost = self.lost.iter().filter_map(|(disk, offsets)| {
            Some(lost_findings(startup, startup.disk(*disk)?, offsets))
        });
        self.by_disk
            .iter()
            .filter_map(|(disk, moved)| checkpoint_finding(startup, startup.disk(*disk)?, moved))
            .chain(lost.flatten())
    }
}

/// Checks a live partition that has its checkpoint entries. When Kafka deletes records, it trims the
/// leader epochs at once, and checkpoints the log start offset up to a minute later. An epoch file
/// that was lost and rebuilt looks the same.
pub(super) fn check_trimmed_epochs(
    search: &Search<'_>,
    directory: PartitionDirectory<'_>,
    folder: &LogFolder<'_>,
    facts: &PartitionFacts,
) -> Option<Diagnostic> {
    folder.own_replica()?;
    let entry = directory.log_dir.disk.offsets.get(directory.name)?;
    let start = facts
        .segments
        .first()?
        .base
        .max(entry.log_start.unwrap_or(0));
    let offset = facts.files.epochs.first()?.offset;
    if offset <= start
        || offset > facts.end()
        || trimmed_start(search, &folder.target(), facts) == Ok(None)
    {
        return None;
    }
    let remedy = Remedy::new(
        "If those records were deleted, start the node, and delete them again with \
         kafka-delete-records before consumers read them. If they were not, the epochs were rebuilt: \
         pass --ignore deleted-records-return.",
    );
    Some(
        not_checkpointed(offset, start)
            .at_path(&folder.path())
            .with(remedy),
    )
}

/// The epochs may be incomplete instead. So no repair writes the offsets, which would delete records.
fn lost_findings(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    offsets: &BTreeMap<&str, i64>,
) -> Vec<Diagnostic> {
    // The next run of `doctor` lists the rest.
    const MAX_LINES: usize = 50;
    let advice = if log_dir.disk.listing.has(LOG_START_OFFSETS) {
        // A copy of the old disk's file would replace the entries of the other partitions.
        let lines = offsets
            .iter()
            .filter_map(|(name, offset)| checkpoint_line(name, *offset));
        let lines: Vec<String> = lines
            .take(MAX_LINES)
            .map(|line| format!("'{}'", Shown(&line)))
            .collect();
        format!(
            "This file on the old disk shows whether those records were deleted. If so, add {} before \
             starting the node: {}. Raise the count in the second line to match, and run doctor again. \
             {DELETE_AGAIN}",
            counted(lines.len(), "line", "lines"),
            lines.join(", ")
        )
    } else {
        "Copy the file from the old disk before starting the node. If it is gone, and those records \
         were deleted, delete them again with kafka-delete-records after the start."
            .into()
    };
    let checkpoint = log_dir.target(LOG_START_OFFSETS).path();
    let consequence = startup.unless_comparing_nodes(Degraded);
    let problems = offsets
        .iter()
        .map(|(name, offset)| lost(Shown(name), *offset));
    problems
        .map(|problem| {
            problem
                .at_path(&checkpoint)
                .with_effect(consequence)
                .with(Remedy::new(advice.clone()))
        })
        .collect()
}

fn checkpoint_finding(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    moved: &[MovedPartition<'_>],
) -> Option<Diagnostic> {
    let (first, others) = moved.split_first()?;
    let more = match others.len() {
        0 => String::new(),
        count => format!(", and the offsets of {count} more"),
    };
    let problem = left_behind(
        Shown(first.name),
        first.log_start,
        Shown(first.origin),
        &more,
    );
    let checkpoint = log_dir.target(LOG_START_OFFSETS);
    let finding = problem
        .at_path(&checkpoint.path())
        .with_effect(startup.unless_comparing_nodes(Degraded));
    if !can_rewrite(log_dir) {
        return Some(finding.with(Remedy::new(
            "Resolve the other findings of this log directory, and run doctor again.",
        )));
    }
    let added = moved
        .iter()
        .map(|partition| (partition.name, partition.log_start))
        .collect();
    let advice = format!(
        "Add the missing entries before starting the node, or Kafka discards them. {DELETE_AGAIN}"
    );
    Some(finding.with(Remedy::new(advice).with_actions(rewrite(log_dir, &added))))
}

/// Returns whether the checkpoint was read. Replacing an unread one would drop its entries.
pub(super) fn can_rewrite(log_dir: LogDir<'_>) -> bool {
    let mut refused = log_dir.disk.invalid_checkpoints.iter();
    !log_dir.disk.access_problems.has_unread_files()
        && refused.all(|file| file.name != LOG_START_OFFSETS)
}

/// Returns the actions that add these log start offsets to a log directory's checkpoint.
pub(super) fn rewrite(log_dir: LogDir<'_>, added: &BTreeMap<&str, i64>) -> Vec<Action> {
    let others = log_dir
        .disk
        .offsets
        .iter()
        .filter(|(name, _)| !added.contains_key(name.as_str()));
    let kept = others.filter_map(|(name, entry)| checkpoint_line(name, entry.log_start?));
    let added = added
        .iter()
        .filter_map(|(name, offset)| checkpoint_line(name, *offset));
    let entries: Vec<String> = kept.chain(added).collect();
    let header = ["0".into(), format!("{}", entries.len())];
    let lines = header.into_iter().chain(entries).collect();
    let exists = log_dir.disk.listing.has(LOG_START_OFFSETS);
    Remedy::new("")
        .with_new_file(log_dir.target(LOG_START_OFFSETS), exists, lines)
        .actions
}

fn checkpoint_line(name: &str, log_start: i64) -> Option<String> {
    let (topic, partition) = name.rsplit_once('-')?;
    Some(format!("{topic} {partition} {log_start}"))
}

/// Returns the offset of a replica's first leader epoch, if the replica has a batch before it.
///
/// The name of a segment does not show that: Kafka's copy of a compacted log has no epoch before its
/// first batch, which may lie far behind the segment's base offset.
pub(crate) fn trimmed_start(
    search: &Search<'_>,
    partition: &Target,
    facts: &PartitionFacts,
) -> Result<Option<i64>, NotRead> {
    let Some(epoch) = facts.files.epochs.first() else {
        return Ok(None);
    };
    let segments = facts.segments.iter();
    for segment in segments.take_while(|segment| segment.base < epoch.offset) {
        match search.content(&partition.child(&segment.name), SearchDepth::Quick)? {
            Content::Batches(first) => {
                return Ok((first.offset < epoch.offset).then_some(epoch.offset));
            }
            Content::Empty | Content::Other | Content::Snapshot => {}
        }
    }
    Ok(None)
}
