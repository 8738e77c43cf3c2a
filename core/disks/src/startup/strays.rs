//! Reports *strays*: partition directories whose topic id matches no replica of this node. Kafka
//! renames them to `-stray`, and does not serve them (`LogManager.isStrayKraftReplica`).
//!
//! A stray is normal after a topic was deleted or moved. It is an error if its records should be
//! served.

use alloc::format;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Note};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::PARTITION_METADATA;
use krabka_format_formatter::internal::partition_name::PartitionName;
use krabka_format_formatter::internal::shown::Shown;

use super::files::LogFolder;
use super::{AssignedReplica, PartitionDirectory, Startup, loss_finding};
use crate::node::{CheckpointedOffsets, LoadedLog, partition_key};
use crate::remedy::{partitions as remedy, peers};

declare_rules! {
    fn copy_without_topic_id(other: Shown<'_>) {
        code: StrayPartition,
        doctor: Note,
        message: "lacks its topic id, and the partition also has {other}. Kafka renames this \
                  directory to -stray",
    }

    fn topic_deleted() {
        code: StrayPartition,
        doctor: Note,
        message: "belongs to a deleted topic. Kafka renames the directory to -stray, and does not \
                  serve its records",
        logs: "marked stray and renamed",
    }

    fn topic_id_missing() {
        code: StrayPartition,
        doctor: ByState,
        message: "is missing. Kafka renames the directory to -stray, and does not serve its \
                  records",
        logs: "marked stray and renamed",
    }

    fn other_topic_id(found: Uuid, expected: Uuid) {
        code: StrayPartition,
        doctor: ByState,
        message: "has the topic id {found} instead of {expected}. Kafka renames the directory to \
                  -stray, and does not serve its records",
    }

    fn perhaps_no_replica() {
        code: StrayPartition,
        doctor: Note,
        message: "is not a replica of this node in its copy of the metadata. If the controllers \
                  agree, Kafka renames the directory to -stray, and does not serve its records",
    }

    fn no_replica() {
        code: StrayPartition,
        doctor: ByState,
        message: "is not a replica of this node in the metadata. Kafka renames the directory to \
                  -stray, and does not serve its records",
        logs: "marked stray and renamed",
    }

    fn renamed_to_stray(content: &str, topic: Shown<'_>, reason: &str) {
        code: StrayDirectory,
        doctor: ByState,
        message: "has {content} of the topic {topic}. Kafka has marked the directory as stray, and \
                  neither serves nor deletes it. {reason}",
        meaning: "An earlier start has renamed a partition to `-stray`. Its records are still \
                  there.",
        advice: "Keep the directory. If its records can be restored, `doctor` prints the command.",
    }
}

/// Reports a directory with records that the next start will rename. `checkpointed` is `Some` if
/// the broker has served a partition of that name.
pub(super) fn check(
    startup: &Startup<'_>,
    folder: &LogFolder<'_>,
    checkpointed: Option<CheckpointedOffsets>,
) -> Option<Diagnostic> {
    // Another rule reports a damaged `partition.metadata`.
    let id = folder.files.topic_id.transpose().ok()?;
    let log = startup.log.filter(|log| log.records.has_metadata_version());
    let path = &folder.path();
    let is_deleted = id
        .zip(log)
        .is_some_and(|(id, log)| log.records.topics.is_deleted(id));
    if is_deleted && !has_served_successor(startup, folder, checkpointed) {
        return Some(topic_deleted().at_path(path));
    }
    if let Some(replica) = folder.replica {
        // The current topic was empty at the clean shutdown, so the records are another topic's.
        let was_empty = checkpointed.and_then(CheckpointedOffsets::known_end) == Some(0)
            && startup
                .disk(folder.disk)
                .is_some_and(|log_dir| log_dir.disk.was_shut_down_cleanly);
        if let Some(found) = id.filter(|_| was_empty && !has_topic(startup, id)) {
            let file = folder.file(PARTITION_METADATA).path();
            return Some(
                other_topic_id(found, replica.topic.id)
                    .at_path(&file)
                    .with_effect(Note),
            );
        }
        return Some(wrong_topic_id(startup, folder, replica, id));
    }
    if id.is_none() && log.is_none() {
        let file = folder.file(PARTITION_METADATA).path();
        return Some(
            topic_id_missing()
                .at_path(&file)
                .with_effect(Degraded)
                .with(peers::copy_topic_id()),
        );
    }
    // Without the node's id, the metadata does not show which replicas it has.
    startup.node_id?;
    // Only a sole voter's metadata is certain to be current.
    if !startup.is_only_voter() {
        return log.map(|_| perhaps_no_replica().at_path(path));
    }
    let has_lost_records = log.is_none_or(|log| log.records.truncation.is_some());
    // The broker has served the partition, and the metadata has neither its topic nor a deletion.
    let is_unexplained = checkpointed.is_some() && !has_topic(startup, id);
    Some(if has_lost_records || is_unexplained {
        no_replica()
            .at_path(path)
            .with_effect(Degraded)
            .with(remedy::wait_for_the_latest_log())
    } else {
        no_replica().at_path(path).with_effect(Note)
    })
}

/// Returns whether the broker has served the *successor*, the current topic with a deleted topic's
/// name, from this directory. The deleted topic's directory was then already removed, so the old
/// topic id was copied in later.
fn has_served_successor(
    startup: &Startup<'_>,
    folder: &LogFolder<'_>,
    checkpointed: Option<CheckpointedOffsets>,
) -> bool {
    let Some(index) =
        PartitionName::parse_as_kafka(folder.target().name()).map(|name| name.partition)
    else {
        return false;
    };
    let Some(replica) = folder.replica else {
        return false;
    };
    let is_clean = startup
        .disk(folder.disk)
        .is_some_and(|log_dir| log_dir.disk.was_shut_down_cleanly);
    let had_records = checkpointed.and_then(CheckpointedOffsets::known_end) > Some(0);
    // A topic's first epoch is 0, so a later one needed another election while the broker ran.
    let last_led = startup
        .last_led_epoch(&replica.topic.name, index)
        .filter(|epoch| *epoch > 0);
    let has_latest_epoch =
        last_led.is_some() && folder.files.epochs.last().map(|entry| entry.epoch) == last_led;
    is_clean && had_records || has_latest_epoch
}

fn has_topic(startup: &Startup<'_>, id: Option<Uuid>) -> bool {
    let known = id.zip(startup.image());
    known.is_some_and(|(id, image)| image.metadata.topics.with_id(id).is_some())
}

/// Reports a directory that is named after a replica, but has a missing or different topic id. If
/// no other replica is in sync, its records are the best copy, and the remedy keeps them.
fn wrong_topic_id(
    startup: &Startup<'_>,
    folder: &LogFolder<'_>,
    replica: AssignedReplica<'_>,
    id: Option<Uuid>,
) -> Diagnostic {
    let problem = id.map_or_else(topic_id_missing, |id| other_topic_id(id, replica.topic.id));
    let keep_records = if has_topic(startup, id) {
        remedy::find_the_topic()
    } else {
        folder.write_topic_id(replica.topic.id)
    };
    let replicated = Some(replica).filter(|replica| replica.peers.any_in_sync());
    loss_finding(
        replicated,
        &folder.file(PARTITION_METADATA).path(),
        problem,
        keep_records,
    )
}

/// Notes a directory with a missing or wrong topic id, if the partition also has another directory.
/// Fixing the id would make the broker load both, and stop.
pub(super) fn check_second_copy(
    startup: &Startup<'_>,
    directory: PartitionDirectory<'_>,
    folder: &LogFolder<'_>,
) -> Option<Diagnostic> {
    let name = partition_key(directory.parsed.topic, directory.parsed.partition);
    let other = startup.data_dirs().find(|log_dir| {
        let is_itself = log_dir.number == folder.disk && name == directory.name;
        !is_itself && log_dir.disk.listing.kind(&name) == Some(EntryKind::Directory)
    })?;
    let problem = copy_without_topic_id(Shown(&join(other.path, &name)));
    let is_readable = !matches!(folder.files.topic_id, Some(Err(_)));
    is_readable.then(|| problem.at_path(&folder.path()))
}

/// Describes a directory that an earlier start has renamed to `-stray`. `end` is its end offset.
pub(super) fn describe_renamed(
    startup: &Startup<'_>,
    folder: &LogFolder<'_>,
    topic: &str,
    end: i64,
) -> Diagnostic {
    let id = folder.files.stored_topic_id();
    let log = startup.log.filter(|log| log.records.has_metadata_version());
    let is_deleted = id
        .zip(startup.log)
        .is_some_and(|(id, log)| log.records.topics.is_deleted(id));
    // A cluster that has served records has topics, so metadata without any belongs to a new one.
    let has_no_topics = log
        .and_then(LoadedLog::image)
        .is_some_and(|image| image.metadata.topics.iter().next().is_none());
    let (consequence, reason) = match id {
        None => (Note, "It has no topic id"),
        Some(_) if is_deleted => (Note, "The topic was deleted"),
        id if has_topic(startup, id) => (Note, "This node's metadata has that topic"),
        Some(_) if has_no_topics && end > 0 => (
            Degraded,
            "This node's metadata has no topic at all, as after a start without the old metadata log",
        ),
        Some(_) => (Note, "This node's metadata has no topic with its id"),
    };
    let content = match end {
        0 => "no records".into(),
        end => format!("records up to offset {}", end.saturating_sub(1)),
    };
    renamed_to_stray(&content, Shown(topic), reason)
        .at_path(&folder.path())
        .with_effect(consequence)
        .with(remedy::keep_the_stray())
}
