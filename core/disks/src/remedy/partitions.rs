//! Remedies for a partition that need no other node.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Remedy, Target};
use krabka_format_formatter::filesystem::join;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{
    CLEAN_SHUTDOWN, CLEANER_OFFSETS, LOG_START_OFFSETS, PARTITION_METADATA,
};
use krabka_format_formatter::shown::Shown;

use super::PATH;

/// A segment, and the indexes of it that Kafka must rebuild.
pub(crate) struct IndexRebuild {
    pub(crate) segment: Target,
    pub(crate) indexes: Vec<Target>,
}

pub(crate) fn topic_id_file(partition: &Target, id: Uuid) -> Action {
    Action::Write {
        target: partition.file(PARTITION_METADATA),
        lines: ["version: 0".into(), format!("topic_id: {id}")].into(),
    }
}

pub(crate) fn write_topic_id(partition: &Target, exists: bool, id: Uuid) -> Remedy {
    Remedy::say("Write partition.metadata with the id that the topic has in the metadata.")
        .by(exists.then(|| Action::MoveAside(partition.file(PARTITION_METADATA))))
        .by([topic_id_file(partition, id)])
}

pub(crate) fn find_the_topic() -> Remedy {
    Remedy::say(
        "Another topic has that id, so these may be its records. Find out whether the directory was \
         renamed or only this file was replaced, and undo that.",
    )
}

pub(crate) fn drop_unassigned(partition: Target) -> Remedy {
    Remedy::say(format!(
        "Move the directory of {PATH} aside: the metadata has no such replica on this node."
    ))
    .by_moving(partition)
}

pub(crate) fn drop_epochs(file: Target) -> Remedy {
    Remedy::say(format!(
        "Move {PATH} aside. Kafka then knows only the leader epochs that it rediscovers."
    ))
    .by_moving(file)
}

pub(crate) fn move_blocking_directory(entry: Target) -> Remedy {
    Remedy::say(format!(
        "Move {PATH} aside, so that Kafka can create the file."
    ))
    .by_moving(entry)
}

pub(crate) fn unlink_segment(segment: Target) -> Remedy {
    Remedy::say("Give the partition its own empty segment.").by_writing(segment, true, Vec::new())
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
        return Remedy::say(advice).by_moving(copy);
    }
    let checkpoint = Target::new(&copy.directory, CLEANER_OFFSETS);
    Remedy::say(format!(
        "{advice} Move the log cleaner's checkpoint aside too: the cleaner crashes on the \
         leftover entry. Compaction restarts at the first segment."
    ))
    .by_moving(copy)
    .by([Action::MoveAsideIfThere(checkpoint)])
}

pub(crate) fn drop_future(future: Target) -> Remedy {
    Remedy::say("Move the future log aside. It is only a copy of the live one.").by_moving(future)
}

pub(crate) fn pass_all_disks() -> Remedy {
    Remedy::say(
        "Pass all log directories of the node to doctor. If a disk is not mounted, mount it \
         before starting the node.",
    )
}

pub(crate) fn put_directory_back() -> Remedy {
    Remedy::say("Before starting the node, restore the directory from another disk or a backup.")
}

pub(crate) fn restore_or_move_aside(is_link: bool) -> Remedy {
    let first = if is_link {
        "Mount the disk that the symlink points to."
    } else {
        "Put the directory back."
    };
    Remedy::say(format!(
        "{first} Or move {PATH} aside, and run doctor again: the partition then has no \
         records."
    ))
}

pub(crate) fn keep_the_stray() -> Remedy {
    Remedy::say(format!(
        "If topics are missing, keep {PATH}: it may have their only records. \
         krabka-format dump --deep-iteration lists them."
    ))
}

pub(crate) fn wait_for_the_latest_log() -> Remedy {
    Remedy::say(
        "The metadata log may be older than the partitions. Do not start the node until the \
         latest log is back.",
    )
}

pub(crate) fn segments_from_backup() -> Remedy {
    Remedy::say("Before starting the node, restore the segments from a backup.")
}

pub(crate) fn move_expired_segments_out() -> Remedy {
    Remedy::say(format!(
        "If the earlier segments of {PATH} were copied from a backup, move them out of the log \
         directory with their indexes, and keep them. If only its leader-epoch-checkpoint was \
         replaced, the records are valid."
    ))
}

pub(crate) fn skip_the_batch() -> Remedy {
    Remedy::say("Restore the segment from a backup, or let consumers seek past the batch.")
}

pub(crate) fn save_the_partition(partition: Target) -> Remedy {
    Remedy::say("Copy the partition before starting the node, since Kafka removes the rest.")
        .by([Action::CopyAside(partition)])
}

pub(crate) fn truncate_segment(segment: Target, index: Target) -> Remedy {
    Remedy::say(
        "Copy the segment, and move its index aside. Kafka then truncates the segment at \
                 the damage.",
    )
    .by([Action::CopyAside(segment), Action::MoveAside(index)])
}

pub(crate) fn recover_the_logs(segment: Target) -> Remedy {
    let mark = Target::new(&segment.directory, CLEAN_SHUTDOWN);
    Remedy::say(format!(
        "Before the node starts, move {} out of the log directory. The node then recovers its logs, \
         without the torn batch.",
        Shown(&join(&segment.directory, CLEAN_SHUTDOWN)),
    ))
    .by([Action::CopyAside(segment), Action::MoveAsideIfThere(mark)])
}

pub(crate) fn rebuild_indexes(segments: impl Iterator<Item = IndexRebuild>) -> Remedy {
    let actions = segments.flat_map(|IndexRebuild { segment, indexes }| {
        let moves = indexes.into_iter().map(Action::MoveAside);
        [Action::CopyAside(segment)].into_iter().chain(moves)
    });
    Remedy::say(
        "Move the index aside, and Kafka rebuilds it. The rebuild truncates the segment at any \
         corrupt batch, so keep a copy.",
    )
    .by(actions)
}

pub(crate) fn drop_empty_segment() -> Remedy {
    Remedy::say(format!(
        "Move {PATH} and its indexes aside. That segment has no records."
    ))
}

pub(crate) fn find_the_copy() -> Remedy {
    Remedy::say(
        "Find out which of the two files is a copy. Add .old to its name, and run doctor again.",
    )
}

pub(crate) fn drop_start_offsets(directory: &str) -> Remedy {
    let checkpoint = Target::new(directory, LOG_START_OFFSETS);
    Remedy::say("Move the checkpoint aside. Each partition then starts at its first segment.")
        .by([Action::MoveAsideIfThere(checkpoint)])
}
