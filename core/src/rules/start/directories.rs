//! The top level of the log directories (`LogManager`, `ReplicaManager`).

use alloc::format;
use alloc::string::ToString as _;
use alloc::vec::Vec;

use super::{Start, about};
use crate::Code;
use crate::filesystem::{ErrorKind, join};
use crate::layout::{
    CLEAN_SHUTDOWN, CLEANER_OFFSETS, HIGH_WATERMARKS, LOG_START_OFFSETS, LOST_AND_FOUND,
    METADATA_PARTITION, TEMPORARY_MARKER,
};
use crate::meta_properties::FILE_NAME;
use crate::node::{Disk, Obstacles, Refusal};
use crate::rules::Consequence::{Fails, Harm, Note, Unknown};
use crate::rules::{Finding, shell};
use crate::shown::Shown;

/// Judges a directory whose name is not that of a partition.
pub(crate) fn foreign_name(
    start: &Start<'_>,
    (disk, listed): (usize, &Disk<'_>),
    name: &str,
) -> Option<Finding> {
    let directory = start.path(disk);
    if name == FILE_NAME {
        return None; // it has a finding of its own
    }
    if name == CLEAN_SHUTDOWN {
        // A broker removes it before it looks at the names.
        let path = join(directory, name);
        match listed.folder.enter(name) {
            Ok(folder) => folder.entries.first()?,
            Err(error) => {
                return obstacles(
                    start,
                    disk,
                    &path,
                    &Obstacles::of(error, listed.folder.user()),
                );
            }
        };
        let finding = start.offline(disk, Code::IsADirectory, &path, "cannot be removed");
        return Some(
            finding
                .remedy("Move it away.")
                .command(shell::move_aside(directory, name)),
        );
    }
    let text = "is a directory whose name is not TOPIC-PARTITION, so a broker stops";
    if disk == 0 && start.log.is_none() && name.starts_with(METADATA_PARTITION) {
        let [from, to] = [name, METADATA_PARTITION].map(|name| shell::path(&join(directory, name)));
        let remedy = "It looks like the missing metadata log. Give it its name back. If you put it \
                      aside on purpose, move it out of the log directory instead.";
        let finding = about(Fails, Code::ForeignName, &join(directory, name), text);
        let command = format!("test ! -e {to} && mv {from} {to}");
        return Some(finding.remedy(remedy).command(command));
    }
    let remedy = if name == LOST_AND_FOUND {
        "Move it out of the log directory. A check of the file system creates it again: a log \
         directory below the mount point avoids that."
    } else {
        "Move it out of the log directory. The node does not use it."
    };
    // Before it looks at the names, a node writes a missing directory id through this file.
    let line = if name == TEMPORARY_MARKER && start.directory_id(disk).is_none() {
        "Is a directory"
    } else {
        "is not in the form of topic-partition"
    };
    let finding = about(Fails, Code::ForeignName, &join(directory, name), text)
        .logs(line)
        .remedy(remedy);
    Some(finding.command(shell::move_aside(directory, name)))
}

/// Judges the checkpoints of offsets.
pub(crate) fn checkpoints(start: &Start<'_>, number: usize, disk: &Disk<'_>) -> Vec<Finding> {
    let directory = start.path(number);
    let judge = |(name, refusal): &(&str, Refusal)| {
        let (path, code) = (join(directory, name), Code::OffsetCheckpoint);
        // Kafka reads the high watermarks when it opens a partition.
        let is_unread = *name == HIGH_WATERMARKS && !disk.has_partitions();
        let finding = match *refusal {
            Refusal::Io(_) | Refusal::Crash(_) if is_unread => {
                about(Note, code, &path, "is damaged, but no partition needs it")
            }
            Refusal::Io(line) => start.offline(number, code, &path, "is damaged").logs(line),
            Refusal::Crash(line) if *name == HIGH_WATERMARKS => {
                let text = "is damaged, so the broker opens none of the partitions beside it";
                about(Harm, code, &path, text).logs(line)
            }
            Refusal::Crash(line) if *name == CLEANER_OFFSETS => {
                about(Harm, code, &path, "is damaged, so no topic is compacted").logs(line)
            }
            Refusal::Crash(line) => {
                about(Note, code, &path, "is damaged, so Kafka leaves it out").logs(line)
            }
        };
        let cost = match *name {
            LOG_START_OFFSETS => "Records that clients have deleted may be served again.",
            HIGH_WATERMARKS => "Consumers wait until the replicas have caught up.",
            CLEANER_OFFSETS => "Compaction begins again at the first segment.",
            _ => "After an unclean shutdown, it then checks every segment, which takes longer.",
        };
        let remedy = format!("Move it away: the broker writes a new one. {cost}");
        let command = shell::move_aside(directory, name);
        finding.remedy(remedy).command(command)
    };
    disk.refused.iter().map(judge).collect()
}

/// Judges the file system of a log directory. Each start writes some small files.
pub(crate) fn room(start: &Start<'_>, number: usize, disk: &Disk<'_>) -> Option<Finding> {
    /// With fewer free blocks or entries, it depends on the node whether they suffice.
    const FEW: u64 = 64;
    let path = start.path(number);
    let room = match &disk.room {
        Err(fault) if fault.kind == ErrorKind::ReadOnly => {
            let text = "is on a file system that is mounted read-only here. If it is so for the node \
                        too, Kafka cannot use the directory";
            let remedy = "If you did not mount it so, see the system's log: the kernel does that \
                          after errors of the disk.";
            return Some(about(Note, Code::ReadOnly, path, text).remedy(remedy));
        }
        room => room.clone().ok()??,
    };
    let finding = match (room.blocks.min(room.entries), number) {
        (0, 0) => {
            let text =
                "is on a full file system, so the node cannot write its metadata log, and stops";
            about(Fails, Code::NoSpace, path, text).logs("No space left on device")
        }
        // A broker frees a little by removing the mark of its shutdown, and may start on that.
        (..FEW, _) => {
            let text = "is on a file system with no or little room. Kafka takes the directory \
                        offline at the first write that does not fit";
            about(Unknown, Code::NoSpace, path, text)
        }
        _ => return None,
    };
    Some(finding.remedy(
        "See df and df -i. Enlarge the volume, or move other files off it. Remove no segment by \
         hand: lower the retention when the node runs.",
    ))
}

/// Judges what could not be read, and the permissions. `within` is the directory that they are in.
pub(crate) fn obstacles(
    start: &Start<'_>,
    disk: usize,
    within: &str,
    obstacles: &Obstacles,
) -> Option<Finding> {
    let within = shell::path(within);
    if let Some((path, user)) = &obstacles.denied {
        let fault = "cannot be read or written by this user";
        let mut finding = start.offline(disk, Code::NoAccess, path, fault);
        finding = finding.logs(&format!("{}", Shown(path))).remedy(
            "If the node runs as another user, run doctor as that user. Otherwise, as root, give \
             the files to this user.",
        );
        return Some(match user {
            Some(user) => finding.command(format!(
                "chown -R {user} {within} && chmod -R u+rwX {within}"
            )),
            None => finding,
        });
    }
    if let Some(error) = &obstacles.fault {
        let finding = Unknown.of(error.fault.code(), error.to_string());
        return Some(finding.file(&error.path));
    }
    let path = obstacles.of_root.as_ref()?;
    let owner = start.disks.get(disk)?.as_ref()?.owner;
    let owner = owner.filter(|owner| *owner != 0)?;
    let text = format!(
        "belongs to root, but meta.properties to user {owner}. A node that runs as that user may \
         be unable to write it"
    );
    let finding = about(Note, Code::OwnedByRoot, path, &text)
        .remedy("Run doctor as the user of the node, or give the files to that user.");
    Some(finding.command(format!("chown -R {owner} {within}")))
}
