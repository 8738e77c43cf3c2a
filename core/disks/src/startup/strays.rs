//! Directories that Kafka renames to `-stray`, or has renamed (`LogManager.isStrayKraftReplica`).

use alloc::format;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Note};
use krabka_format_formatter::diagnostics::{Finding, problems};
use krabka_format_formatter::filesystem::{EntryKind, join};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::PARTITION_METADATA;
use krabka_format_formatter::partition_name::PartitionName;
use krabka_format_formatter::shown::Shown;

use super::files::Place;
use super::{PartitionDirectory, Replica, Start, loss};
use crate::node::{Checkpointed, partition_key};
use crate::remedy::{partitions as remedy, peers};

problems! {
    copy_without_topic_id(other: Shown<'_>) => StrayPartition,
        "lacks its topic id, and the partition also has {other}. Kafka renames this directory to \
         -stray";
    of_a_deleted_topic() => StrayPartition,
        "belongs to a deleted topic. Kafka renames the directory to -stray, and does not serve its \
         records",
        logs "marked stray and renamed";
    topic_id_missing() => StrayPartition,
        "is missing. Kafka renames the directory to -stray, and does not serve its records",
        logs "marked stray and renamed";
    other_topic_id(found: Uuid, expected: Uuid) => StrayPartition,
        "has the topic id {found} instead of {expected}. Kafka renames the directory to -stray, and \
         does not serve its records";
    perhaps_no_replica() => StrayPartition,
        "is not a replica of this node in its copy of the metadata. If the controllers agree, \
         Kafka renames the directory to -stray, and does not serve its records";
    no_replica() => StrayPartition,
        "is not a replica of this node in the metadata. Kafka renames the directory to -stray, \
         and does not serve its records",
        logs "marked stray and renamed";
    renamed_to_stray(content: &str, topic: Shown<'_>, reason: &str) => StrayDirectory,
        "has {content} of the topic {topic}. Kafka has marked the directory as stray, and \
         neither serves nor deletes it. {reason}";
}

/// Judges a directory with records that is no replica of this node. `checkpointed` is present if
/// the broker has served a partition with its name.
pub(super) fn judge(
    start: &Start<'_>,
    place: &Place<'_>,
    checkpointed: Option<Checkpointed>,
) -> Option<Finding> {
    // A damaged file has a finding of its own.
    let id = place.files.topic_id.transpose().ok()?;
    let log = start.log.filter(|log| log.records.has_metadata_version());
    let path = &place.path();
    let is_deleted = id
        .zip(log)
        .is_some_and(|(id, log)| log.records.topics.is_deleted(id));
    if is_deleted && !has_served_successor(start, place, checkpointed) {
        return Some(Note.at(path, of_a_deleted_topic()));
    }
    if let Some(replica) = place.replica {
        // The current topic was empty at the clean shutdown, so the records are another topic's.
        let was_empty = checkpointed.and_then(Checkpointed::reached) == Some(0)
            && start.disk(place.disk).is_some_and(|on| on.disk.is_clean);
        if let Some(found) = id.filter(|_| was_empty && !has_topic(start, id)) {
            let file = place.file(PARTITION_METADATA).path();
            return Some(Note.at(&file, other_topic_id(found, replica.topic.id)));
        }
        return Some(of_other_topic(start, place, replica, id));
    }
    if id.is_none() && log.is_none() {
        let file = place.file(PARTITION_METADATA).path();
        return Some(
            Degraded
                .at(&file, topic_id_missing())
                .with(peers::copy_topic_id()),
        );
    }
    // Without the node's id, the metadata does not show which replicas it has.
    start.node_id?;
    // The copy of any other node may be behind.
    if !start.is_only_voter() {
        return log.map(|_| Note.at(path, perhaps_no_replica()));
    }
    let has_lost_records = log.is_none_or(|log| log.records.cut.is_some());
    // The broker has served it, and no record says why it should stop.
    let is_unexplained = checkpointed.is_some() && !has_topic(start, id);
    Some(if has_lost_records || is_unexplained {
        Degraded
            .at(path, no_replica())
            .with(remedy::wait_for_the_latest_log())
    } else {
        Note.at(path, no_replica())
    })
}

/// Returns whether the broker has served the current topic from a directory of this name. It has
/// then already removed the deleted topic's, so the id came from elsewhere.
fn has_served_successor(
    start: &Start<'_>,
    place: &Place<'_>,
    checkpointed: Option<Checkpointed>,
) -> bool {
    let Some(index) = PartitionName::parse_as_kafka(place.target().name()).map(|it| it.partition)
    else {
        return false;
    };
    let Some(replica) = place.replica else {
        return false;
    };
    let is_clean = start.disk(place.disk).is_some_and(|on| on.disk.is_clean);
    let had_records = checkpointed.and_then(Checkpointed::reached) > Some(0);
    // A topic's first epoch is 0, so a later one needed another election while the broker ran.
    let last_led = start
        .last_led_epoch(&replica.topic.name, index)
        .filter(|epoch| *epoch > 0);
    let has_latest_epoch =
        last_led.is_some() && place.files.epochs.last().map(|it| it.epoch) == last_led;
    is_clean && had_records || has_latest_epoch
}

fn has_topic(start: &Start<'_>, id: Option<Uuid>) -> bool {
    let known = id.zip(start.image());
    known.is_some_and(|(id, image)| image.metadata.topics.with_id(id).is_some())
}

/// Judges a directory with the name of a replica, but without the id of its topic. If no other replica
/// is in sync, its records are the best there are, and the remedy keeps them.
fn of_other_topic(
    start: &Start<'_>,
    place: &Place<'_>,
    replica: Replica<'_>,
    id: Option<Uuid>,
) -> Finding {
    let problem = id.map_or_else(topic_id_missing, |id| other_topic_id(id, replica.topic.id));
    let kept = if has_topic(start, id) {
        remedy::find_the_topic()
    } else {
        place.write_topic_id(replica.topic.id)
    };
    let replicated = Some(replica).filter(|replica| replica.peers.any_in_sync());
    loss(
        replicated,
        &place.file(PARTITION_METADATA).path(),
        problem,
        kept,
    )
}

/// Judges a directory without the id of its topic, if the partition has another directory. With
/// that id, both would be loaded, and the broker would stop.
pub(super) fn second_copy(
    start: &Start<'_>,
    directory: PartitionDirectory<'_>,
    place: &Place<'_>,
) -> Option<Finding> {
    let name = partition_key(directory.parsed.topic, directory.parsed.partition);
    let other = start.loaded().find(|on| {
        let is_itself = on.number == place.disk && name == directory.name;
        !is_itself && on.disk.listing.kind(&name) == Some(EntryKind::Directory)
    })?;
    let problem = copy_without_topic_id(Shown(&join(other.path, &name)));
    let is_readable = !matches!(place.files.topic_id, Some(Err(_)));
    is_readable.then(|| Note.at(&place.path(), problem))
}

/// Describes a directory that an earlier start has renamed to `-stray`. `end` is its end offset.
pub(super) fn renamed(start: &Start<'_>, place: &Place<'_>, topic: &str, end: i64) -> Finding {
    let reason = match place.files.stored_topic_id() {
        None => "It has no topic id",
        Some(id)
            if start
                .log
                .is_some_and(|log| log.records.topics.is_deleted(id)) =>
        {
            "The topic was deleted"
        }
        id if has_topic(start, id) => "This node's metadata has that topic",
        Some(_) => "This node's metadata has no topic with its id",
    };
    let content = match end {
        0 => "no records".into(),
        end => format!("records up to offset {}", end.saturating_sub(1)),
    };
    Note.at(
        &place.path(),
        renamed_to_stray(&content, Shown(topic), reason),
    )
    .with(remedy::keep_the_stray())
}
