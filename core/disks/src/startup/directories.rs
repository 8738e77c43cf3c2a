//! Checks the top level of each log directory: locks, entry names, offset checkpoints, free space
//! and permissions (`LogManager`, `ReplicaManager`).

use alloc::vec::Vec;

use krabka_format_formatter::filesystem::ErrorKind;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Fails, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, Remedy, declare_rules};
use krabka_format_formatter::internal::filesystem::{clean, join};
use krabka_format_formatter::internal::layout::{
    CLEAN_SHUTDOWN, CLEANER_OFFSETS, HIGH_WATERMARKS, LOG_START_OFFSETS, META_PROPERTIES_TMP,
    METADATA_PARTITION,
};
use krabka_format_formatter::internal::log_directories::Survey;
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::{LogDir, Startup, failed_recovery, newer_format};
use crate::diagnostics::Effects as _;
use crate::node::{AccessProblems, InvalidCheckpoint, ShutdownMark};
use crate::remedy::directories as remedy;
use crate::remedy::metadata_log::mount_the_target;
use crate::remedy::partitions::DELETE_AGAIN;

/// With fewer free blocks or inodes than this, the node may or may not start.
pub(super) const LOW_SPACE: u64 = 64;

declare_rules! {
    fn locked_by_node(holder: Detail<'_>) {
        code: NodeRunning,
        doctor: Note,
        message: "is locked by {holder}: the node is running",
    }

    fn same_directory(other: Shown<'_>) {
        code: DuplicateDirectoryId,
        doctor: Fails,
        message: "is the same directory as {other}, as with a symlink or a second mount. A broker \
                  does not start with both",
    }

    fn foreign_directory() {
        code: ForeignName,
        doctor: Fails,
        message: "is a directory whose name is not TOPIC-PARTITION, so a broker stops",
        logs: "is not in the form of topic-partition",
        meaning: "Kafka stops at startup on a name that it cannot parse. Either a subdirectory of \
                  a log directory, such as `lost+found` or a backup, is not named TOPIC-PARTITION, \
                  or a file in a partition has one of Kafka's extensions but no offset in its \
                  name.",
        advice: "Do not delete the entry: it may contain records. Run `doctor` on the log \
                 directories, then the `repair` command that it prints, which searches the entry \
                 for records before moving it. fsck recreates `lost+found`, so on new nodes point \
                 `log.dirs` at a subdirectory of the mount. Do not just change `log.dirs` on a \
                 node that has data: it would start empty.",
    }

    fn directory_for_the_marker() {
        code: ForeignName,
        doctor: Fails,
        message: "is a directory whose name is not TOPIC-PARTITION, so a broker stops",
        logs: "Is a directory",
    }

    fn renamed_metadata_log() {
        code: ForeignName,
        doctor: Fails,
        message: "is a directory whose name is not TOPIC-PARTITION, so a broker stops",
    }

    fn shutdown_mark_stays() {
        code: IsADirectory,
        doctor: ByState,
        message: "cannot be removed",
    }

    fn offsets_damaged() {
        code: OffsetCheckpoint,
        doctor: ByState,
        message: "is damaged",
        meaning: "An offset checkpoint, `leader-epoch-checkpoint`, `partition.metadata` or \
                  `quorum-state` is corrupt, missing or incomplete.",
        advice: "Run the command that `doctor` prints. For a voter's `quorum-state`, follow the \
                 printed steps: the file records the node's vote. After a restore, `restore \
                 verify` prints how to delete records again that have come back.",
        also_explains: [EpochCheckpoint, PartitionMetadata, QuorumState],
    }

    fn start_offsets_missing() {
        code: OffsetCheckpoint,
        doctor: Note,
        message: "is missing, so Kafka may serve records that clients have deleted",
    }

    fn offsets_not_needed() {
        code: OffsetCheckpoint,
        doctor: Note,
        message: "is damaged, but no partition needs it",
    }

    fn offsets_left_out() {
        code: OffsetCheckpoint,
        doctor: Note,
        message: "is damaged, so Kafka ignores it",
    }

    fn watermarks_damaged() {
        code: OffsetCheckpoint,
        doctor: Degraded,
        message: "is damaged, so the broker opens none of the partitions in this log directory",
    }

    fn cleaner_offsets_damaged() {
        code: OffsetCheckpoint,
        doctor: Degraded,
        message: "is damaged, so no topic is compacted",
    }

    fn read_only() {
        code: ReadOnly,
        doctor: ByState,
        message: "is on a file system that is mounted read-only here. If it is read-only for the \
                  node too, Kafka cannot use the directory",
    }

    fn read_only_alone() {
        code: ReadOnly,
        doctor: ByState,
        message: "is mounted read-only, unlike another log directory of the node",
        logs: "Read-only file system",
    }

    fn full() {
        code: NoSpace,
        doctor: ByState,
        message: "is on a full file system, so the node cannot write its metadata log, and stops",
        logs: "No space left on device",
    }

    fn nearly_full() {
        code: NoSpace,
        doctor: ByState,
        message: "is on a file system with little or no free space. Kafka takes the directory \
                  offline at the first write that does not fit, or stops",
    }

    pub(crate) fn access_denied() {
        code: NoAccess,
        doctor: ByState,
        message: "cannot be read or written by the user that runs the node",
        meaning: "The node's user cannot read or write a file or directory, for example because \
                  root created it.",
        advice: "`chown` it to the node's user, and run `doctor` as that user.",
        also_explains: [OwnedByRoot],
    }

    fn denied_to_the_owner(owner: u32) {
        code: OwnedByRoot,
        doctor: ByState,
        message: "cannot be read or written by user {owner}, who owns the node's disk",
    }
}

pub(super) fn check_running(startup: &Startup<'_>) -> Option<Diagnostic> {
    startup.log_dirs().find_map(|log_dir| {
        let problem = locked_by_node(log_dir.disk.lock_holder.as_ref()?);
        Some(problem.at_path(log_dir.path).with(remedy::stop_the_node()))
    })
}

/// Reports two different paths of one directory. Kafka reads its directory id twice.
pub(crate) fn check_aliases(survey: &Survey) -> Vec<Diagnostic> {
    let aliases = survey.directories.iter().filter_map(|directory| {
        let alias = directory.second_spelling.as_ref()?;
        (clean(alias) != clean(&directory.path)).then(|| {
            let finding = same_directory(Shown(&directory.path)).at_path(alias);
            finding.with(Remedy::new(
                "If another disk belongs at one of these paths, mount it there. Otherwise, keep only \
                 one of them in log.dirs and metadata.log.dir.",
            ))
        })
    });
    aliases.collect()
}

/// Checks a directory whose name is not that of a partition (`LogManager.loadLogs`).
pub(super) fn check_foreign_name(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    name: &str,
) -> Option<Diagnostic> {
    let entry = log_dir.target(name);
    let path = &join(log_dir.path, name);
    Some(match name {
        // The rules for `meta.properties` report this one.
        FILE_NAME => return None,
        // A broker removes this entry before it checks the names.
        CLEAN_SHUTDOWN => match &log_dir.disk.shutdown_mark {
            ShutdownMark::Removable => return None,
            ShutdownMark::UnreadableDirectory(hidden) => {
                return check_access(startup, log_dir.number, hidden);
            }
            ShutdownMark::NonEmptyDirectory => startup
                .offline_finding(log_dir.number, path, shutdown_mark_stays())
                .with(remedy::move_aside(entry)),
        },
        _ if log_dir.number == 0
            && startup.log.is_none()
            && name.starts_with(METADATA_PARTITION) =>
        {
            renamed_metadata_log()
                .at_path(path)
                .with(remedy::move_foreign(entry))
        }
        // Before it checks the names, a node writes a missing directory id through this temporary
        // file.
        META_PROPERTIES_TMP if startup.directory_id(log_dir.number).is_none() => {
            directory_for_the_marker()
                .at_path(path)
                .with(remedy::move_foreign(entry))
        }
        _ => foreign_directory()
            .at_path(path)
            .with(remedy::move_foreign(entry)),
    })
}

/// Reports the offset checkpoints that Kafka cannot parse. The consequence differs by file, because
/// each reader catches different exceptions.
pub(super) fn check_checkpoints(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
) -> impl Iterator<Item = Diagnostic> {
    log_dir
        .disk
        .invalid_checkpoints
        .iter()
        .map(move |&InvalidCheckpoint { name, refusal }| {
            let path = &join(log_dir.path, name);
            if refusal.is_newer {
                let refused = offsets_damaged().with_parser_exception(refusal);
                return newer_format::file(startup, path, refused, |problem| {
                    if name == HIGH_WATERMARKS && !log_dir.disk.has_partitions() {
                        problem.not_logged().at_path(path).with_effect(Note)
                    } else {
                        startup.offline_finding(log_dir.number, path, problem)
                    }
                });
            }
            let finding = match name {
                // Kafka reads the high watermarks when it opens a partition.
                HIGH_WATERMARKS if !log_dir.disk.has_partitions() => {
                    offsets_not_needed().at_path(path)
                }
                _ if refusal.is_io => startup.offline_finding(
                    log_dir.number,
                    path,
                    offsets_damaged().with_parser_exception(refusal),
                ),
                HIGH_WATERMARKS => watermarks_damaged()
                    .with_parser_exception(refusal)
                    .at_path(path),
                CLEANER_OFFSETS => cleaner_offsets_damaged()
                    .with_parser_exception(refusal)
                    .at_path(path),
                _ => offsets_left_out()
                    .with_parser_exception(refusal)
                    .at_path(path),
            };
            finding.with(remedy::drop_checkpoint(log_dir.target(name)))
        })
}

/// Notes a missing `log-start-offset-checkpoint`. A broker always creates it, and no other file
/// records which part of a segment clients have deleted.
pub(super) fn check_start_offsets(log_dir: LogDir<'_>) -> Option<Diagnostic> {
    let is_missing =
        log_dir.disk.was_shut_down_cleanly && !log_dir.disk.listing.has(LOG_START_OFFSETS);
    (is_missing && log_dir.disk.has_partitions()).then(|| {
        start_offsets_missing()
            .at_path(&join(log_dir.path, LOG_START_OFFSETS))
            .with(Remedy::new(DELETE_AGAIN))
    })
}

/// Reports a full or read-only file system. Every start writes some small files, and one for
/// each of the `segments_at_risk` of a [failed recovery](failed_recovery).
pub(super) fn check_free_space(
    startup: &Startup<'_>,
    log_dir: LogDir<'_>,
    segments_at_risk: u64,
) -> Option<Diagnostic> {
    let free = match &log_dir.disk.free_space {
        Err(fault) if fault.kind == ErrorKind::ReadOnly => {
            let finding = match startup.unless_comparing_nodes(Unknown) {
                Unknown if has_writable_disk(startup) => {
                    startup.offline_finding(log_dir.number, log_dir.path, read_only_alone())
                }
                consequence => read_only().at_path(log_dir.path).with_effect(consequence),
            };
            return Some(finding.with(remedy::see_the_system_log()));
        }
        Ok(Some(free)) => free,
        Ok(None) | Err(_) => return None,
    };
    let (consequence, problem) = match free.blocks.min(free.entries) {
        0 if log_dir.number == 0 => (Fails, full()),
        // A broker frees a little space by removing `.kafka_cleanshutdown` or by emptying segments,
        // which may be enough to start.
        room if room < LOW_SPACE.saturating_add(segments_at_risk) => (Unknown, nearly_full()),
        _ => return None,
    };
    let can_erase = segments_at_risk > 0 || failed_recovery::is_metadata_at_risk(startup, log_dir);
    let problem = if can_erase {
        failed_recovery::without_room(problem)
    } else {
        problem
    };
    Some(
        problem
            .at_path(log_dir.path)
            .with_effect(consequence)
            .with(remedy::free_disk_space()),
    )
}

/// Disks that are mounted only for inspection are all read-only. If one disk is writable, the others
/// are read-only for the node too.
pub(super) fn has_writable_disk(startup: &Startup<'_>) -> bool {
    let mut log_dirs = startup.log_dirs();
    log_dirs.any(|log_dir| log_dir.disk.free_space.is_ok())
}

/// Reports the first permission problem or read error.
pub(super) fn check_access(
    startup: &Startup<'_>,
    disk: usize,
    obstacles: &AccessProblems,
) -> Option<Diagnostic> {
    if let Some(path) = &obstacles.denied {
        return Some(access_denied_finding(startup, disk, path));
    }
    if let Some(error) = &obstacles.fault {
        let dangles = error.fault.kind == ErrorKind::DanglingLink;
        return Some(Diagnostic::unread(error).with(dangles.then(mount_the_target)));
    }
    let path = obstacles.denied_to_owner.as_ref()?;
    let owner = startup.owner?;
    let problem = denied_to_the_owner(owner).logged_with_path(path);
    let problem = failed_recovery::without_access(startup, disk, path, problem);
    // If the node is running, either it runs as another user or it has not needed the file yet.
    let finding = if startup.is_running {
        problem.at_path(path).with_effect(Unknown)
    } else {
        startup.offline_finding(disk, path, problem)
    };
    Some(finding.with(remedy::chown_to_owner(owner, startup.path(disk))))
}

/// Reports a file that the current user cannot access.
///
/// `chown` is offered only if this user can write one of the node's `meta.properties`. Any other
/// user probably does not run the node, and changing the owner would break a healthy node.
pub(super) fn access_denied_finding(startup: &Startup<'_>, disk: usize, path: &str) -> Diagnostic {
    let mut accesses = startup
        .log_dirs()
        .filter_map(|log_dir| log_dir.disk.meta_properties_access);
    let user = accesses
        .find(|access| access.may_write)
        .and_then(|access| access.user);
    let problem = access_denied().logged_with_path(path);
    let problem = failed_recovery::without_access(startup, disk, path, problem);
    startup
        .offline_finding(disk, path, problem)
        .with(remedy::chown_to_current_user(user, startup.path(disk)))
}
