//! Remedies for a partition that need no other node.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Action, Remedy, Target};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::{
    CLEAN_SHUTDOWN, CLEANER_OFFSETS, LOG_START_OFFSETS, PARTITION_METADATA,
};
use krabka_format_formatter::internal::shown::Shown;

use super::PATH;

/// Ends every remedy that says that deleted records may return.
pub(crate) const DELETE_AGAIN: &str =
    "If deleted records come back, delete them again with kafka-delete-records after the start.";

/// A segment, and the indexes of it that Kafka must rebuild.
pub(crate) struct IndexRebuild {
    pub(crate) segment: Target,
    pub(crate) indexes: Vec<Target>,
}

pub(crate) fn topic_id_file(partition: &Target, id: Uuid) -> Action {
    Action::Write {
        target: partition.child(PARTITION_METADATA),
        lines: ["version: 0".into(), format!("topic_id: {id}")].into(),
    }
}

pub(crate) fn write_topic_id(partition: &Target, exists: bool, id: Uuid) -> Remedy {
    Remedy::new("Write partition.metadata with the id that the topic has in the metadata.")
        .with_actions(exists.then(|| Action::MoveAside(partition.child(PARTITION_METADATA))))
        .with_actions([topic_id_file(partition, id)])
}

pub(crate) fn find_the_topic() -> Remedy {
    Remedy::new(
        "Another topic has that id, so these may be its records. Find out whether the directory was \
         renamed or only this file was replaced, and undo that.",
    )
}

pub(crate) fn drop_unassigned(partition: Target) -> Remedy {
    Remedy::new(format!(
        "Move the directory of {PATH} aside: the metadata has no such replica on this node."
    ))
    .with_move_aside(partition)
}

pub(crate) fn drop_epochs(file: Target) -> Remedy {
    Remedy::new(format!(
        "Move {PATH} aside. Kafka then knows only the leader epochs that it rediscovers."
    ))
    .with_move_aside(file)
}

pub(crate) fn move_blocking_directory(entry: Target) -> Remedy {
    Remedy::new(format!(
        "Move {PATH} aside, so that Kafka can create the file."
    ))
    .with_move_aside(entry)
}

pub(crate) fn unlink_segment(segment: Target) -> Remedy {
    Remedy::new("Give the partition its own empty segment.").with_new_file(
        segment,
        true,
        Vec::new(),
    )
}

/// The facts about a duplicate partition directory that affect its remedy.
#[derive(Clone, Copy)]
pub(crate) struct DuplicateCopy {
    /// True if it has the id of another topic.
    pub(crate) is_misnamed: bool,
    /// True if moving it would leave a stale entry in the disk's `cleaner-offset-checkpoint`.
    pub(crate) has_cleaner_entry: bool,
}

pub(crate) fn drop_copy(copy: Target, dropped: DuplicateCopy) -> Remedy {
    let advice = if dropped.is_misnamed {
        format!("Move {PATH} aside. It has the id of another topic.")
    } else {
        format!("Move {PATH} aside. The other copy has all its records.")
    };
    if !dropped.has_cleaner_entry {
        return Remedy::new(advice).with_move_aside(copy);
    }
    let checkpoint = Target::new(&copy.directory, CLEANER_OFFSETS);
    Remedy::new(format!(
        "{advice} Move the log cleaner's checkpoint aside too: the cleaner crashes on the \
         leftover entry. Compaction restarts at the first segment."
    ))
    .with_move_aside(copy)
    .with_actions([Action::MoveAsideIfExists(checkpoint)])
}

pub(crate) fn drop_future(future: Target) -> Remedy {
    Remedy::new("Move the future log aside. It is only a copy of the live one.")
        .with_move_aside(future)
}

pub(crate) fn put_source_back(source: &str) -> Remedy {
    Remedy::new(format!(
        "Before starting the node, restore {} from another disk or a backup, and run doctor again. \
         Without it, the node serves only the records of the future log.",
        Shown(source)
    ))
}

pub(crate) fn pass_all_disks() -> Remedy {
    Remedy::new(
        "Pass all log directories of the node to doctor. Before starting the node, mount that \
         disk, and check that log.dirs lists it.",
    )
}

pub(crate) fn put_directory_back() -> Remedy {
    Remedy::new("Before starting the node, restore the directory from another disk or a backup.")
}

/// Prepends a step to the advice for a missing partition whose `future` log has records.
pub(crate) fn save_the_future_log(future: &str, next_step: &Remedy) -> Remedy {
    Remedy::new(format!(
        "First copy {} to a place outside the log directories. That unfinished copy has the \
         partition's first records, and the next start erases them. {}",
        Shown(future),
        next_step.advice()
    ))
}

pub(crate) fn restore_or_move_aside(is_link: bool) -> Remedy {
    let first = if is_link {
        "Mount the disk that the symlink points to."
    } else {
        "Put the directory back."
    };
    Remedy::new(format!(
        "{first} Or move {PATH} aside, and run doctor again: the partition then has no \
         records."
    ))
}

pub(crate) fn keep_the_stray() -> Remedy {
    Remedy::new(format!(
        "If topics are missing, keep {PATH}: it may have their only records. \
         krabka-format dump --deep-iteration lists them."
    ))
}

pub(crate) fn wait_for_the_latest_log() -> Remedy {
    Remedy::new(
        "The metadata log may be older than the partitions. Do not start the node until the \
         latest log is back.",
    )
}

pub(crate) fn segments_from_backup() -> Remedy {
    Remedy::new(
        "Before starting the node, restore the segments from a backup. If the disk is a copy, \
         complete the copy.",
    )
}

pub(crate) fn move_expired_segments_out() -> Remedy {
    Remedy::new(format!(
        "If the earlier segments of {PATH} were copied from a backup, move them out of the log \
         directory with their indexes, and keep them. If only its leader-epoch-checkpoint was \
         replaced, the records are valid."
    ))
}

pub(crate) fn skip_the_batch() -> Remedy {
    Remedy::new("Restore the segment from a backup, or let consumers seek past the batch.")
}

pub(crate) fn save_the_partition(partition: Target) -> Remedy {
    Remedy::new("Copy the partition before starting the node, since Kafka removes the rest.")
        .with_actions([Action::CopyAside(partition)])
}

pub(crate) fn truncate_segment(segment: Target, index: Target) -> Remedy {
    Remedy::new(
        "Copy the segment, and move its index aside. Kafka then truncates the segment at \
                 the damage.",
    )
    .with_actions([Action::CopyAside(segment), Action::MoveAside(index)])
}

pub(crate) fn recover_the_logs(segment: Target) -> Remedy {
    let mark = Target::new(&segment.directory, CLEAN_SHUTDOWN);
    Remedy::new(format!(
        "Before the node starts, move {} out of the log directory. The node then recovers its logs, \
         without the torn batch.",
        Shown(&join(&segment.directory, CLEAN_SHUTDOWN)),
    ))
    .with_actions([Action::CopyAside(segment), Action::MoveAsideIfExists(mark)])
}

pub(crate) fn rebuild_indexes(segments: impl Iterator<Item = IndexRebuild>) -> Remedy {
    let actions = segments.flat_map(|IndexRebuild { segment, indexes }| {
        let moves = indexes.into_iter().map(Action::MoveAside);
        [Action::CopyAside(segment)].into_iter().chain(moves)
    });
    Remedy::new(
        "Move the index aside, and Kafka rebuilds it. The rebuild truncates the segment at any \
         corrupt batch, so keep a copy.",
    )
    .with_actions(actions)
}

pub(crate) fn drop_empty_segment() -> Remedy {
    Remedy::new(format!(
        "Move {PATH} and its indexes aside. That segment has no records."
    ))
}

pub(crate) fn find_the_copy() -> Remedy {
    Remedy::new(
        "Find out which of the two files is a copy. Add .old to its name, and run doctor again.",
    )
}

pub(crate) fn drop_start_offsets(directory: &str) -> Remedy {
    let checkpoint = Target::new(directory, LOG_START_OFFSETS);
    Remedy::new(format!(
        "Move the checkpoint aside. Each partition then starts at its first segment. {DELETE_AGAIN}"
    ))
    .with_actions([Action::MoveAsideIfExists(checkpoint)])
}
