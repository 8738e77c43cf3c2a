//! The top level of the log directories (`LogManager`, `ReplicaManager`).

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Fails, Note, Unknown};
use krabka_format_formatter::diagnostics::{Detail, Finding, problems};
use krabka_format_formatter::filesystem::{ErrorKind, join};
use krabka_format_formatter::layout::{
    CLEAN_SHUTDOWN, CLEANER_OFFSETS, HIGH_WATERMARKS, LOG_START_OFFSETS, METADATA_PARTITION,
    TEMPORARY_MARKER,
};
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::{Listed, Start, newer};
use crate::node::{Obstacles, RefusedFile, ShutdownMark};
use crate::remedy::directories as remedy;

problems! {
    locked_by_node(holder: Detail<'_>) => NodeRunning, "is locked by {holder}: the node is running";
    foreign_directory() => ForeignName,
        "is a directory whose name is not TOPIC-PARTITION, so a broker stops",
        logs "is not in the form of topic-partition";
    directory_for_the_marker() => ForeignName,
        "is a directory whose name is not TOPIC-PARTITION, so a broker stops", logs "Is a directory";
    renamed_metadata_log() => ForeignName,
        "is a directory whose name is not TOPIC-PARTITION, so a broker stops";
    shutdown_mark_stays() => IsADirectory, "cannot be removed";
    offsets_damaged() => OffsetCheckpoint, "is damaged";
    start_offsets_missing() => OffsetCheckpoint,
        "is missing, so Kafka may serve records that clients have deleted";
    offsets_not_needed() => OffsetCheckpoint, "is damaged, but no partition needs it";
    offsets_left_out() => OffsetCheckpoint, "is damaged, so Kafka ignores it";
    watermarks_damaged() => OffsetCheckpoint,
        "is damaged, so the broker opens none of the partitions in this log directory";
    cleaner_offsets_damaged() => OffsetCheckpoint, "is damaged, so no topic is compacted";
    read_only() => ReadOnly,
        "is on a file system that is mounted read-only here. If it is read-only for the node \
         too, Kafka cannot use the directory";
    read_only_alone() => ReadOnly, "is mounted read-only, unlike another log directory of the node",
        logs "Read-only file system";
    full() => NoSpace,
        "is on a full file system, so the node cannot write its metadata log, and stops",
        logs "No space left on device";
    nearly_full() => NoSpace,
        "is on a file system with little or no free space. Kafka takes the directory offline at \
         the first write that does not fit";
    access_denied() => NoAccess, "cannot be read or written by the user that runs the node";
    denied_to_the_owner(owner: u32) => OwnedByRoot,
        "cannot be read or written by user {owner}, who owns the node's disk";
}

pub(super) fn running(start: &Start<'_>) -> Option<Finding> {
    start.listed().find_map(|on| {
        let problem = locked_by_node(on.disk.holder.as_ref()?);
        Some(Note.at(on.path, problem).with(remedy::stop_the_node()))
    })
}

/// Judges a directory whose name is not that of a partition (`LogManager.loadLogs`).
pub(super) fn foreign_name(start: &Start<'_>, on: Listed<'_>, name: &str) -> Option<Finding> {
    let (entry, path) = (on.target(name), &join(on.path, name));
    Some(match name {
        // It has a finding of its own.
        FILE_NAME => return None,
        // A broker removes it before it looks at the names.
        CLEAN_SHUTDOWN => match &on.disk.shutdown_mark {
            ShutdownMark::Removable => return None,
            ShutdownMark::NotSeen(hidden) => return obstacles(start, on.number, hidden),
            ShutdownMark::FullDirectory => start
                .offline(on.number, path, shutdown_mark_stays())
                .with(remedy::move_it(entry)),
        },
        _ if on.number == 0 && start.log.is_none() && name.starts_with(METADATA_PARTITION) => Fails
            .at(path, renamed_metadata_log())
            .with(remedy::move_foreign(entry)),
        // Before it looks at the names, a node writes a missing directory id through this file.
        TEMPORARY_MARKER if start.directory_id(on.number).is_none() => Fails
            .at(path, directory_for_the_marker())
            .with(remedy::move_foreign(entry)),
        _ => Fails
            .at(path, foreign_directory())
            .with(remedy::move_foreign(entry)),
    })
}

/// Judges the checkpoints of offsets. Each has another reader, which catches other exceptions.
pub(super) fn checkpoints(start: &Start<'_>, on: Listed<'_>) -> impl Iterator<Item = Finding> {
    on.disk
        .refused
        .iter()
        .map(move |&RefusedFile { name, refusal }| {
            let path = &join(on.path, name);
            if refusal.is_newer {
                let refused = offsets_damaged().refused_with(refusal);
                return newer::file(start, path, refused, |problem| {
                    if name == HIGH_WATERMARKS && !on.disk.has_partitions() {
                        Note.at(path, problem.not_logged())
                    } else {
                        start.offline(on.number, path, problem)
                    }
                });
            }
            let finding = match name {
                // Kafka reads the high watermarks when it opens a partition.
                HIGH_WATERMARKS if !on.disk.has_partitions() => Note.at(path, offsets_not_needed()),
                _ if refusal.is_io => {
                    start.offline(on.number, path, offsets_damaged().refused_with(refusal))
                }
                HIGH_WATERMARKS => Degraded.at(path, watermarks_damaged().refused_with(refusal)),
                CLEANER_OFFSETS => {
                    Degraded.at(path, cleaner_offsets_damaged().refused_with(refusal))
                }
                _ => Note.at(path, offsets_left_out().refused_with(refusal)),
            };
            finding.with(remedy::drop_checkpoint(on.target(name)))
        })
}

/// Only this file says which records of a segment clients have deleted. A broker always creates it.
pub(super) fn start_offsets(on: Listed<'_>) -> Option<Finding> {
    let is_missing = on.disk.is_clean && !on.disk.listing.has(LOG_START_OFFSETS);
    (is_missing && on.disk.has_partitions())
        .then(|| Note.at(&join(on.path, LOG_START_OFFSETS), start_offsets_missing()))
}

/// Judges the file system of a log directory. Each start writes some small files.
pub(super) fn room(start: &Start<'_>, on: Listed<'_>) -> Option<Finding> {
    /// With fewer free blocks or entries, it depends on the node whether they suffice.
    const FEW: u64 = 64;
    let room = match &on.disk.room {
        Err(fault) if fault.kind == ErrorKind::ReadOnly => {
            // Whoever mounts a node's disks only to look at them mounts them all so.
            let is_alone = start.listed().any(|other| other.disk.room.is_ok());
            let finding = match start.for_a_start(Unknown) {
                Unknown if is_alone => start.offline(on.number, on.path, read_only_alone()),
                consequence => consequence.at(on.path, read_only()),
            };
            return Some(finding.with(remedy::see_the_system_log()));
        }
        Ok(Some(room)) => room,
        Ok(None) | Err(_) => return None,
    };
    let finding = match room.blocks.min(room.entries) {
        0 if on.number == 0 => Fails.at(on.path, full()),
        // A broker frees a little by removing the mark of its shutdown, and may start on that.
        ..FEW => Unknown.at(on.path, nearly_full()),
        _ => return None,
    };
    Some(finding.with(remedy::make_room()))
}

/// Judges what could not be read, and the permissions.
pub(super) fn obstacles(start: &Start<'_>, disk: usize, obstacles: &Obstacles) -> Option<Finding> {
    if let Some(path) = &obstacles.denied {
        return Some(denied(start, disk, path));
    }
    if let Some(error) = &obstacles.fault {
        return Some(Finding::unread(error));
    }
    let (path, owner) = (obstacles.denied_to_owner.as_ref()?, start.owner?);
    let problem = denied_to_the_owner(owner).logged_with_path(path);
    // A node that runs shows that it is not that user's, or does not need the file yet.
    let finding = if start.is_running {
        Unknown.at(path, problem)
    } else {
        start.offline(disk, path, problem)
    };
    Some(finding.with(remedy::give_back(owner, start.path(disk))))
}

/// Judges a file that this user cannot use. A user who may write no `meta.properties` of the node is
/// probably not its user: giving that user the files would take them from a healthy node.
pub(super) fn denied(start: &Start<'_>, disk: usize, path: &str) -> Finding {
    let mut markers = start.listed().filter_map(|on| on.disk.marker_access);
    let user = markers
        .find(|access| access.may_write)
        .and_then(|access| access.user);
    start
        .offline(disk, path, access_denied().logged_with_path(path))
        .with(remedy::give_access(user, start.path(disk)))
}
