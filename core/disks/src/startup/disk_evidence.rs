//! Tells an added disk from one that failed to mount, before `kafka-storage format` formats it
//! (INV-18).
//!
//! Both are empty directories of a node that has run. But only the second leaves a gap between what
//! the metadata log gives the node and what its disks hold.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::{DirectoryId, Uuid};
use krabka_format_formatter::internal::format::{DiskEvidence, Inventory, NoDiskMissing};
use krabka_format_formatter::internal::log_directories::{FormerId, State};
use krabka_format_formatter::internal::partition_name::PartitionState;
use krabka_format_formatter::internal::shown::Shown;

use super::{LogDir, Startup};
use crate::node::{LoadedLog, OpenNode, partition_key};

/// A directory that holds a node's files, but no `meta.properties`.
struct UnmarkedDisk {
    number: usize,
    /// The ids that the metadata has for its partitions, and for its metadata log.
    recorded_ids: BTreeSet<Uuid>,
}

/// Compares the node's directories with its metadata log.
///
/// # Errors
/// The reason why there is nothing to compare.
pub(crate) fn compare(startup: &Startup<'_>, open: &OpenNode<'_>) -> Result<DiskEvidence, String> {
    require_sound_log(startup.log)?;
    require_listed_directories(startup)?;
    let assigned = assigned_inventory(startup)?;
    let mut found = Inventory::default();
    let mut unmarked = Vec::new();
    for log_dir in startup.log_dirs() {
        let recorded_ids = add_replicas(startup, open, log_dir, &mut found);
        match startup.directory_id(log_dir.number) {
            Some(id) => _ = found.directory_ids.insert(DirectoryId(id)),
            None if has_lost_marker(startup, log_dir) => unmarked.push(UnmarkedDisk {
                number: log_dir.number,
                recorded_ids,
            }),
            None => {}
        }
    }
    let former_ids = recover_ids(startup, &unmarked, &assigned, &mut found);
    Ok(DiskEvidence {
        proof: NoDiskMissing::compare(&assigned, &found),
        former_ids,
    })
}

/// Requires a log whose every record was replayed. A torn last batch is normal after a kill, and was
/// never applied.
fn require_sound_log(log: Option<&LoadedLog>) -> Result<(), String> {
    let log = log
        .filter(|log| log.access_problems.has_unread_files() || !log.files.segments.is_empty())
        .ok_or("the node has no metadata log to rule that out")?;
    let records = &log.records;
    let drops_batches = (records.truncation.as_ref()).is_some_and(|cut| cut.valid_end > cut.offset);
    let is_unread = log.access_problems.has_unread_files()
        || log.image().is_none()
        || records.unread_file.is_some()
        || records.newer_file.is_some();
    let is_damaged = drops_batches
        || !log.snapshots.is_empty() && !log.has_valid_snapshot()
        || log.lacks_beginning()
        || log.gap_after(log.snapshot_end()).is_some()
        || records.rejected.is_some()
        || records.bad_header.is_some();
    let path = Shown(&log.path);
    if is_unread {
        Err(format!(
            "{path}, which could rule that out, cannot be read in full"
        ))
    } else if is_damaged {
        Err(format!("{path}, which could rule that out, is damaged"))
    } else {
        Ok(())
    }
}

fn require_listed_directories(startup: &Startup<'_>) -> Result<(), String> {
    let mut directories = startup.node.directories.iter().zip(startup.disks);
    let unread = directories.find(|(facts, disk)| match facts.state {
        State::Absent => false,
        State::Unreadable(_) => true,
        State::Empty | State::Interrupted(_) | State::Formatted(_) | State::Foreign { .. } => {
            disk.is_none()
        }
    });
    match unread {
        Some((facts, _)) => Err(format!("{} cannot be read", Shown(&facts.path))),
        None => Ok(()),
    }
}

/// Lists what the metadata log gives the node.
fn assigned_inventory(startup: &Startup<'_>) -> Result<Inventory, String> {
    let mut assigned = Inventory::default();
    if !startup.is_broker {
        return Ok(assigned);
    }
    let registration = (startup.image().zip(startup.node_id))
        .and_then(|(image, id)| Some((image, image.metadata.brokers.get(&id)?)));
    let Some((image, broker)) = registration else {
        // A log that ends before the registration would give the broker nothing, and so prove anything.
        return has_never_loaded_logs(startup)
            .then_some(assigned)
            .ok_or_else(|| {
                "the metadata log, which could rule that out, has no registration of this broker"
                    .into()
            });
    };
    let registered = broker.directories.iter().copied().map(DirectoryId);
    assigned.directory_ids.extend(registered);
    for topic in image.metadata.topics.iter() {
        for (index, partition) in topic.partitions.iter() {
            if startup.replica_of(topic, partition).is_some() {
                assigned.replicas.insert(partition_key(&topic.name, index));
            }
        }
    }
    Ok(assigned)
}

/// A broker writes checkpoints into each of its data directories before it serves a partition.
fn has_never_loaded_logs(startup: &Startup<'_>) -> bool {
    let is_formatted = |log_dir: LogDir<'_>| startup.directory_id(log_dir.number).is_some();
    startup.data_dirs().any(is_formatted) && startup.log_dirs().all(|it| !it.disk.is_used())
}

/// Adds the assigned replicas that a directory holds, and returns the directory ids that the metadata
/// has for them. A future log does not count, since it may be only the beginning of a copy.
fn add_replicas(
    startup: &Startup<'_>,
    open: &OpenNode<'_>,
    log_dir: LogDir<'_>,
    found: &mut Inventory,
) -> BTreeSet<Uuid> {
    let mut recorded_ids = BTreeSet::new();
    for (name, parsed) in log_dir.disk.directories() {
        let live = parsed.filter(|parsed| parsed.state == PartitionState::Live);
        if let Some(live) = live
            && let Some(replica) = startup.replica(live.topic, live.partition)
            && let Some(files) = open.partition_files(log_dir.number, name)
            // An earlier topic may have had the same name. A kill can leave a new log without its id.
            && files.stored_topic_id().is_none_or(|id| id == replica.topic.id)
        {
            found
                .replicas
                .insert(partition_key(live.topic, live.partition));
            recorded_ids.extend(replica.directory);
        }
    }
    // Without `quorum-state`, the log may be a copy of another node's, which must not get this vote.
    let has_own_log =
        log_dir.number == 0 && startup.log.is_some_and(|log| log.election().is_some());
    if has_own_log {
        recorded_ids.extend(startup.voter_directory_id());
    }
    recorded_ids
}

fn has_lost_marker(startup: &Startup<'_>, log_dir: LogDir<'_>) -> bool {
    let facts = startup.node.directories.get(log_dir.number);
    let is_formatted = facts.is_some_and(|facts| facts.properties().is_some());
    let has_log = log_dir.number == 0 && log_dir.disk.has_metadata_log();
    !is_formatted && (log_dir.disk.is_used() || has_log)
}

/// Returns the former id of each directory, and adds those of the `unmarked` ones to `found`.
fn recover_ids(
    startup: &Startup<'_>,
    unmarked: &[UnmarkedDisk],
    assigned: &Inventory,
    found: &mut Inventory,
) -> Vec<FormerId> {
    let mut former_ids = alloc::vec![FormerId::Unrecorded; startup.disks.len()];
    let mut set = |disk: usize, id| {
        if let Some(slot) = former_ids.get_mut(disk) {
            *slot = id;
        }
    };
    let mut undecided = Vec::new();
    for disk in unmarked {
        match unambiguous_id(startup, disk, unmarked) {
            Some(id) => {
                set(disk.number, FormerId::Recorded(id));
                found.directory_ids.insert(id);
            }
            None => undecided.push(disk),
        }
    }
    let unmatched = assigned.directory_ids.difference(&found.directory_ids);
    let unmatched: Vec<DirectoryId> = unmatched.copied().collect();
    // An empty directory may be the mount point of an unmatched disk. Without one, the unmatched ids can
    // only be those of the undecided directories.
    let used = startup
        .node
        .formatted()
        .count()
        .saturating_add(unmarked.len());
    let has_no_empty_directory = used == startup.disks.len();
    for disk in &undecided {
        let former_id = match (unmatched.as_slice(), undecided.len()) {
            ([only], 1) if has_no_empty_directory && startup.is_data_dir(disk.number) => {
                FormerId::Recorded(*only)
            }
            ([], _) if disk.recorded_ids.is_empty() => FormerId::Unrecorded,
            _ => FormerId::Unknown,
        };
        set(disk.number, former_id);
    }
    if has_no_empty_directory && !undecided.is_empty() {
        found.directory_ids.extend(unmatched);
    }
    former_ids
}

/// Returns the only id that the metadata has for a directory's content, unless another directory has it
/// or has a claim to it. Replicas that were moved by hand still have the id of their former disk.
fn unambiguous_id(
    startup: &Startup<'_>,
    disk: &UnmarkedDisk,
    unmarked: &[UnmarkedDisk],
) -> Option<DirectoryId> {
    let recorded = disk.recorded_ids.iter().copied();
    let mut free = recorded.filter(|id| startup.disk_with_id(*id).is_none());
    let id = free.next().filter(|_| free.next().is_none())?;
    let claims = unmarked.iter().filter(|it| it.recorded_ids.contains(&id));
    (claims.count() == 1).then_some(DirectoryId(id))
}
