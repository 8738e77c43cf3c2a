//! Partitions that were moved to another log directory by hand, without their log start offsets.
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

use super::files::Place;
use super::{Listed, PartitionDirectory, Start};
use crate::node::partition_key;

problems! {
    left_behind(partition: Shown<'_>, offset: i64, origin: Shown<'_>, more: &str) => OffsetCheckpoint,
        "lacks the log start offset of {partition}, {offset}, which is in the checkpoint of \
         {origin}{more}. Kafka would serve deleted records again";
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
}

impl<'a> StartOffsets<'a> {
    pub(super) fn new(start: &Start<'_>) -> Self {
        let names = start.loaded().flat_map(|on| on.disk.directories());
        let names =
            names.filter_map(|(_, name)| name.filter(|it| it.state != PartitionState::Live));
        Self {
            in_transition: names
                .map(|it| partition_key(it.topic, it.partition))
                .collect(),
            by_disk: BTreeMap::new(),
        }
    }

    /// Checks a live partition whose log ends at `end`.
    pub(super) fn add(
        &mut self,
        start: &Start<'a>,
        directory: PartitionDirectory<'a>,
        place: &Place<'_>,
        end: i64,
    ) {
        let PartitionDirectory { on, name, .. } = directory;
        // Any entry shows that Kafka has had the partition here, as after a move of its own.
        if start.is_running || on.disk.offsets.contains_key(name) {
            return;
        }
        let Some(replica) = place
            .replica
            .filter(|it| Some(it.topic.id) == place.files.stored_topic_id())
        else {
            return;
        };
        // A checkpoint has only names. After a kill, an entry may be that of a deleted topic.
        let may_be_outdated = self.in_transition.contains(name)
            || start
                .log
                .is_some_and(|log| log.records.topics.is_successor(replica.topic.id));
        let is_origin = |other: &Listed<'_>| match replica.directory {
            _ if other.disk.listing.has(name) => false,
            Some(id) => {
                start.directory_id(other.number) == Some(id)
                    && (other.disk.is_clean || !may_be_outdated)
            }
            None => other.disk.is_clean && other.disk.broker_epoch == on.disk.broker_epoch,
        };
        let first = place.files.segments.keys().next().copied().unwrap_or(end);
        let moved = start.loaded().filter(is_origin).find_map(|origin| {
            let log_start = origin.disk.offsets.get(name)?.log_start?;
            (first < log_start && log_start <= end).then_some(MovedPartition {
                name,
                log_start,
                origin: origin.path,
            })
        });
        if let Some(moved) = moved {
            self.by_disk.entry(on.number).or_default().push(moved);
        }
    }

    /// Returns one finding for each checkpoint, because its remedy writes the whole file.
    pub(super) fn findings(&self, start: &Start<'_>) -> impl Iterator<Item = Finding> {
        self.by_disk
            .iter()
            .filter_map(|(disk, moved)| judge(start, start.disk(*disk)?, moved))
    }
}

fn judge(start: &Start<'_>, on: Listed<'_>, moved: &[MovedPartition<'_>]) -> Option<Finding> {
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
    let checkpoint = on.target(LOG_START_OFFSETS);
    let finding = start.for_a_start(Degraded).at(&checkpoint.path(), problem);
    if !can_rewrite(on) {
        return Some(finding.with(Remedy::say(
            "Resolve the other findings of this log directory, and run doctor again.",
        )));
    }
    let added = moved.iter().map(|it| (it.name, it.log_start)).collect();
    let advice = "Add the missing entries before starting the node, or Kafka discards them.";
    Some(finding.with(Remedy::say(advice).by(rewrite(on, &added))))
}

/// Replacing a checkpoint that was not read would drop its entries.
pub(super) fn can_rewrite(on: Listed<'_>) -> bool {
    let mut refused = on.disk.refused.iter();
    !on.disk.obstacles.hide_something() && refused.all(|file| file.name != LOG_START_OFFSETS)
}

/// Returns the actions that give a log directory's checkpoint these log start offsets too.
pub(super) fn rewrite(on: Listed<'_>, added: &BTreeMap<&str, i64>) -> Vec<Action> {
    let others = on
        .disk
        .offsets
        .iter()
        .filter(|(name, _)| !added.contains_key(name.as_str()));
    let kept = others.filter_map(|(name, it)| line(name, it.log_start?));
    let added = added
        .iter()
        .filter_map(|(name, offset)| line(name, *offset));
    let entries: Vec<String> = kept.chain(added).collect();
    let header = ["0".into(), format!("{}", entries.len())];
    let lines = header.into_iter().chain(entries).collect();
    let exists = on.disk.listing.has(LOG_START_OFFSETS);
    Remedy::say("")
        .by_writing(on.target(LOG_START_OFFSETS), exists, lines)
        .actions
}

fn line(name: &str, log_start: i64) -> Option<String> {
    let (topic, partition) = name.rsplit_once('-')?;
    Some(format!("{topic} {partition} {log_start}"))
}
