//! Detects partitions that were moved or copied to another log directory by hand, without their log
//! start offsets.
//!
//! Kafka reads a log start offset only from the checkpoint beside the partition
//! (`LogManager.loadLog`). Without the entry, it serves the deleted records of the first segment.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::Degraded;
use krabka_format_formatter::diagnostics::{Action, Finding, Remedy, problems};
use krabka_format_formatter::layout::LOG_START_OFFSETS;
use krabka_format_formatter::partition_name::PartitionState;
use krabka_format_formatter::shown::Shown;

use super::files::LogFolder;
use super::{LogDir, PartitionDirectory, Startup};
use crate::node::partition_key;

problems! {
    left_behind(partition: Shown<'_>, offset: i64, origin: Shown<'_>, more: &str) => OffsetCheckpoint,
        "lacks the log start offset of {partition}, {offset}, which is in the checkpoint of \
         {origin}{more}. Kafka would serve deleted records again";
    lost(partition: Shown<'_>, offset: i64) => OffsetCheckpoint,
        "is missing, and the first leader epoch of {partition} begins at offset {offset}, inside its \
         first segment. If the records before that offset were deleted, Kafka would serve them again";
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
    /// The findings about log start offsets that no checkpoint has any more.
    lost: Vec<Finding>,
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
            lost: Vec::new(),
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
        let Some(replica) = folder
            .replica
            .filter(|replica| Some(replica.topic.id) == folder.files.stored_topic_id())
        else {
            return;
        };
        // A checkpoint has only names. After a kill, an entry may be that of a deleted topic.
        let may_be_outdated = self.in_transition.contains(name)
            || startup
                .log
                .is_some_and(|log| log.records.topics.may_be_recreated(replica.topic.id));
        let is_origin = |other: &LogDir<'_>| match replica.directory {
            _ if other.disk.listing.has(name) => false,
            Some(id) => {
                startup.directory_id(other.number) == Some(id)
                    && (other.disk.was_shut_down_cleanly || !may_be_outdated)
            }
            None => {
                other.disk.was_shut_down_cleanly
                    && other.disk.broker_epoch == log_dir.disk.broker_epoch
            }
        };
        let first = folder.files.segments.keys().next().copied().unwrap_or(end);
        let moved = startup.data_dirs().filter(is_origin).find_map(|origin| {
            let log_start = origin.disk.offsets.get(name)?.log_start?;
            (first < log_start && log_start <= end).then_some(MovedPartition {
                name,
                log_start,
                origin: origin.path,
            })
        });
        if let Some(moved) = moved {
            self.by_disk.entry(log_dir.number).or_default().push(moved);
        } else if !log_dir.disk.listing.has(LOG_START_OFFSETS)
            // Kafka moves the start of the first epoch up to the log start offset.
            && let Some(epoch) = folder.files.epochs.first()
            && (first < epoch.offset && epoch.offset <= end)
        {
            let checkpoint = log_dir.target(LOG_START_OFFSETS).path();
            let finding = startup
                .unless_comparing_nodes(Degraded)
                .at(&checkpoint, lost(Shown(name), epoch.offset));
            // The epochs may be incomplete instead. So no repair writes an offset, which would
            // delete records.
            self.lost.push(finding.with(Remedy::new(
                "Copy the file from the old disk before starting the node. If it is gone, and those \
                 records were deleted, delete them again with kafka-delete-records after the start.",
            )));
        }
    }

    /// Returns one finding for each checkpoint, because its remedy writes the whole file.
    pub(super) fn findings(&self, startup: &Startup<'_>) -> impl Iterator<Item = Finding> {
        self.by_disk
            .iter()
            .filter_map(|(disk, moved)| checkpoint_finding(startup, startup.disk(*disk)?, moved))
            .chain(self.lost.iter().cloned())
    }
}

fn checkpoint_finding(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    moved: &[MovedPartition<'_>],
) -> Option<Finding> {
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
    let finding = startup
        .unless_comparing_nodes(Degraded)
        .at(&checkpoint.path(), problem);
    if !can_rewrite(log_dir) {
        return Some(finding.with(Remedy::new(
            "Resolve the other findings of this log directory, and run doctor again.",
        )));
    }
    let added = moved
        .iter()
        .map(|partition| (partition.name, partition.log_start))
        .collect();
    let advice = "Add the missing entries before starting the node, or Kafka discards them.";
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
