//! Remedies for a log directory as a whole: its `meta.properties`, bootstrap files, checkpoints,
//! free space and permissions.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::features::MetadataVersion;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::{Action, Remedy, Target};
use krabka_format_formatter::internal::features::KafkaVersion;
use krabka_format_formatter::internal::layout::{
    CLEANER_OFFSETS, HIGH_WATERMARKS, LOG_START_OFFSETS, LOST_AND_FOUND,
};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::meta_properties::FILE_NAME;

use super::PATH;
use super::partitions::DELETE_AGAIN;

/// The location and contents of a `meta.properties` to write.
pub(crate) struct NewMetaProperties<'a> {
    pub(crate) directory: &'a str,
    /// True if an entry of that name exists, and must be moved aside first.
    pub(crate) exists: bool,
    pub(crate) cluster_id: &'a str,
    pub(crate) node_id: i32,
    pub(crate) directory_id: Option<Uuid>,
}

pub(crate) fn write_meta_properties(marker: &NewMetaProperties<'_>) -> Remedy {
    let mut lines = Vec::from([
        "version=1".into(),
        format!("cluster.id={}", marker.cluster_id),
        format!("node.id={}", marker.node_id),
    ]);
    lines.extend(marker.directory_id.map(|id| format!("directory.id={id}")));
    let advice = if marker.directory_id.is_some() {
        "Write meta.properties with the directory id that the metadata has for this disk."
    } else {
        "If this disk belongs to this node, write meta.properties. Its former directory id is \
         not known: the node generates a new id, cannot vote in a dynamic quorum with that id, \
         and may need a second start to lead its partitions."
    };
    let target = Target::new(marker.directory, FILE_NAME);
    Remedy::new(advice).with_new_file(target, marker.exists, lines)
}

pub(crate) fn pass_the_ids() -> Remedy {
    Remedy::new(
        "Keep the directory. To get the command that writes its meta.properties, pass --node-id \
         and --cluster-id. Any other node of the cluster has the cluster id.",
    )
}

pub(crate) fn pass_the_metadata_directory() -> Remedy {
    Remedy::new(
        "Pass all log directories to doctor, the metadata log directory first: only that log has \
         the former directory id. If that log is lost, add --roles.",
    )
}

pub(crate) fn undo_the_clone() -> Remedy {
    Remedy::new(
        "If this node is that broker, restore its node.id in the configuration and in \
         meta.properties. If it is a new broker, use new, empty directories, and keep the old \
         ones.",
    )
}

pub(crate) fn check_the_ids() -> Remedy {
    Remedy::new(
        "Check the mounts, and the ids in the node's configuration. Keep the directory: it may be \
         another node's.",
    )
}

pub(crate) fn unlist_the_copy(copy: &str, original: &str) -> Remedy {
    Remedy::new(format!(
        "Take {copy} out of log.dirs, keep its files, and run doctor again. It has no partition that \
         {original} lacks, and none that is more recent.",
        copy = Shown(copy),
        original = Shown(original),
    ))
}

pub(crate) fn find_the_copied_disk() -> Remedy {
    Remedy::new(
        "Check the mounts. If one directory is a copy of the other, keep the one that the node has \
         used last in log.dirs, and take the other one out. Keep the files of both, and run doctor \
         again.",
    )
}

pub(crate) fn check_the_path() -> Remedy {
    Remedy::new("Check the path and the mount of the disk.")
}

pub(crate) fn start_twice() -> Remedy {
    Remedy::new("Start the node, and then restart it.")
}

pub(crate) fn stop_the_node() -> Remedy {
    Remedy::new(
        "To repair its disks, stop the node and run doctor again. Commands that use Kafka's \
         tools need the node running.",
    )
}

pub(crate) fn format_directory() -> Remedy {
    Remedy::new(
        "Check the mount, then format the directory with --ignore-formatted. If it replaces a \
         lost disk, first pass the disks of the other nodes to krabka-format quorum.",
    )
}

/// For an unformatted directory with foreign entries. There is no command, because the entries must
/// leave the directory, possibly for another volume.
pub(crate) fn clear_directory() -> Remedy {
    Remedy::new(
        "Check the mount. Then use a subdirectory, or move the entries elsewhere and keep them, \
         and run doctor again.",
    )
}

pub(crate) fn add_directory(directory: &str, may_be_unmounted: bool) -> Remedy {
    let advice = if may_be_unmounted {
        "If its disk is just not mounted, mount it. If the disk is lost, mount a new one, and \
         set MOUNTED=yes. Then add the directory to the node as an empty log directory, and run \
         doctor again."
    } else {
        "If its disk is just not mounted, mount it. Otherwise, add the directory to the node as \
         a new, empty log directory, and run doctor again."
    };
    Remedy::new(advice).with_actions([Action::AddDirectory {
        directory: directory.into(),
        may_be_unmounted,
    }])
}

/// The `--kafka-version` flag for a new format, as far as the node's Kafka version is known.
#[derive(Debug, Clone, Copy, derive_more::Display)]
pub(crate) enum VersionFlag {
    /// The user has passed the version.
    #[display("--kafka-version {}", _0.name())]
    Passed(KafkaVersion),
    /// The bootstrap records show only a lower bound.
    #[display(
        "--kafka-version set to your Kafka version ({} or later to keep metadata.version {})",
        _0.release(),
        _0.name()
    )]
    AtLeast(MetadataVersion),
    #[display("--kafka-version set to your Kafka version")]
    Unknown,
}

pub(crate) fn format_for_kafka(flag: VersionFlag) -> Remedy {
    Remedy::new(format!(
        "Before the cluster's first start, format new directories on every node, with krabka-format \
         and {flag}."
    ))
}

pub(crate) fn add_seed_by_hand() -> Remedy {
    Remedy::new(
        "Add what is missing with kafka-configs, kafka-acls and kafka-features. Reformatting \
         would lose the cluster's data.",
    )
}

pub(crate) fn keep_the_only_seed(flag: VersionFlag) -> Remedy {
    Remedy::new(format!(
        "If the cluster has no data yet, format new directories with krabka-format and {flag}. \
         Otherwise, keep the directories of the initial controllers: only their zero checkpoints \
         have these records."
    ))
}

pub(crate) fn drop_bootstrap_file(file: Target) -> Remedy {
    Remedy::new(format!(
        "Move {PATH} aside. Only the first leader of a new cluster needs its records."
    ))
    .with_move_aside(file)
}

pub(crate) fn move_aside(entry: Target) -> Remedy {
    Remedy::new(format!("Move {PATH} aside.")).with_move_aside(entry)
}

pub(crate) fn move_foreign(entry: Target) -> Remedy {
    Remedy::new(if entry.entry == LOST_AND_FOUND {
        format!("Move {PATH} aside. fsck will recreate it, so on new nodes point log.dirs at a subdirectory \
         of the mount.")
    } else {
        format!("Move {PATH} out of the log directory, or let repair move it aside. It has no record that \
         the node lacks.")
    })
    .with_move_aside(entry)
}

pub(crate) fn drop_checkpoint(checkpoint: Target) -> Remedy {
    let cost = match &*checkpoint.entry {
        LOG_START_OFFSETS => {
            &format!("Each partition then starts at its first segment. {DELETE_AGAIN}")
        }
        HIGH_WATERMARKS => "Consumers wait until the replicas have caught up.",
        CLEANER_OFFSETS => "Compaction restarts at the first segment.",
        _ => {
            "After an unclean shutdown, the broker then checks every segment, which takes \
              longer."
        }
    };
    Remedy::new(format!(
        "Move {PATH} aside: the broker writes a new one. {cost}"
    ))
    .with_move_aside(checkpoint)
}

pub(crate) fn reset_the_cleaner(directory: &str) -> Remedy {
    let checkpoint = Target::new(directory, CLEANER_OFFSETS);
    Remedy::new(format!(
        "Move {PATH} aside. Compaction restarts at the first segment."
    ))
    .with_actions([Action::MoveAsideIfExists(checkpoint)])
}

pub(crate) fn see_the_system_log() -> Remedy {
    Remedy::new(
        "If you did not mount it read-only, check the system log: the kernel remounts a file \
         system read-only after disk errors.",
    )
}

pub(crate) fn free_disk_space() -> Remedy {
    Remedy::new(
        "Check df and df -i. Before starting the node, enlarge the volume, or move other files off \
         it. Do not delete segments by hand: lower the retention once the node is running.",
    )
}

/// Offers `chown` only with a `user`, which the caller passes if the disk shows that this user runs
/// the node.
pub(crate) fn chown_to_current_user(user: Option<u32>, within: &str) -> Remedy {
    let action = |user| Action::ChangeOwner {
        user,
        path: within.into(),
    };
    Remedy::new(
        "If the node runs as another user, run doctor as that user. Otherwise, as root, make \
         this user the owner of the files.",
    )
    .with_actions(user.map(action))
}

pub(crate) fn chown_to_owner(owner: u32, within: &str) -> Remedy {
    Remedy::new(
        "Make that user the owner of the files. If the node runs as a different user, run doctor \
         as the node's user.",
    )
    .with_actions([Action::ChangeOwner {
        user: owner,
        path: within.into(),
    }])
}
