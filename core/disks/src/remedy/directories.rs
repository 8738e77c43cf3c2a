//! Remedies for the identity of log directories, their bootstrap files, and their top level.

use alloc::format;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Remedy, Target};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::layout::{
    CLEANER_OFFSETS, HIGH_WATERMARKS, LOG_START_OFFSETS, LOST_AND_FOUND,
};
use krabka_format_formatter::meta_properties::FILE_NAME;

/// The content of a `meta.properties`, and its place.
pub(crate) struct Marker<'a> {
    pub(crate) directory: &'a str,
    /// True if an entry has its name.
    pub(crate) exists: bool,
    pub(crate) cluster_id: &'a str,
    pub(crate) node_id: i32,
    pub(crate) directory_id: Option<Uuid>,
}

pub(crate) fn write_marker(marker: &Marker<'_>) -> Remedy {
    let mut lines = Vec::from([
        "version=1".into(),
        format!("cluster.id={}", marker.cluster_id),
        format!("node.id={}", marker.node_id),
    ]);
    lines.extend(marker.directory_id.map(|id| format!("directory.id={id}")));
    let advice = if marker.directory_id.is_some() {
        "Write meta.properties with the directory id that the metadata has for this disk."
    } else {
        "If this disk belongs to this node, write meta.properties. Its former directory id is not \
         known: the node draws a new one, is no voter of a dynamic quorum with it, and may need a \
         second start to lead its partitions."
    };
    let target = Target::new(marker.directory, FILE_NAME);
    Remedy::say(advice).by_writing(target, marker.exists, lines)
}

pub(crate) fn give_the_ids() -> Remedy {
    Remedy::say(
        "Keep the directory. To get the command that writes its meta.properties, give --node-id, and \
         --cluster-id as any other node of the cluster has it.",
    )
}

pub(crate) fn give_the_metadata_directory() -> Remedy {
    Remedy::say(
        "Give doctor all log directories, the metadata log directory first: only that log has the former \
         directory id. If it is lost, add --roles.",
    )
}

pub(crate) fn undo_the_clone() -> Remedy {
    Remedy::say(
        "If this is that broker, give it its node.id back, in meta.properties too. If it is a new one, \
         give it new, empty directories, and keep these.",
    )
}

pub(crate) fn check_the_ids() -> Remedy {
    Remedy::say(
        "Check the mounts, and the ids in the node's configuration. Keep the directory: it may be \
         another node's.",
    )
}

pub(crate) fn check_the_path() -> Remedy {
    Remedy::say("Check the path and the mount of the disk.")
}

pub(crate) fn start_twice() -> Remedy {
    Remedy::say("Start the node, and then start it again.")
}

pub(crate) fn stop_the_node() -> Remedy {
    Remedy::say(
        "For a repair of its disks, stop it, and run doctor again. Run the commands of Kafka's tools \
         while it runs.",
    )
}

pub(crate) fn format_it() -> Remedy {
    Remedy::say(
        "Check the mount, then format it with --ignore-formatted. If it replaces a lost disk, first \
         give the disks of the other nodes to krabka-format quorum.",
    )
}

/// No command moves the entries: only a place outside the directory would do, which may be on
/// another volume.
pub(crate) fn empty_it() -> Remedy {
    Remedy::say(
        "Check the mount. Then use a directory below it, or move its entries away and keep them, and run \
         doctor again.",
    )
}

pub(crate) fn add_directory(directory: &str, may_be_unmounted: bool) -> Remedy {
    let advice = if may_be_unmounted {
        "If its disk is merely not mounted, mount it. If the disk is lost, mount a new one, and set \
         MOUNTED=yes. Then add it to the node as an empty log directory, and run doctor again."
    } else {
        "If its disk is merely not mounted, mount it. Otherwise, add it to the node as a new, empty \
         log directory, and run doctor again."
    };
    Remedy::say(advice).by([Action::AddDirectory {
        directory: directory.into(),
        may_be_unmounted,
    }])
}

pub(crate) fn format_for_kafka() -> Remedy {
    Remedy::say(
        "Before the cluster's first start, format new directories with --kafka-layout and \
         --release-version, on every node.",
    )
}

pub(crate) fn add_seed_by_hand() -> Remedy {
    Remedy::say(
        "Add what is missing with kafka-configs, kafka-acls and kafka-features. A new format would \
         lose the cluster's data.",
    )
}

pub(crate) fn keep_the_only_seed() -> Remedy {
    Remedy::say(
        "If the cluster has no data yet, format new directories with --kafka-layout. Otherwise, keep \
         those of the first voters: only their zero checkpoints have these records.",
    )
}

pub(crate) fn drop_bootstrap_file(file: Target) -> Remedy {
    Remedy::say("Move it away. Only the first leader of a new cluster needs its records.")
        .by_moving(file)
}

pub(crate) fn move_it(entry: Target) -> Remedy {
    Remedy::say("Move it away.").by_moving(entry)
}

pub(crate) fn move_foreign(entry: Target) -> Remedy {
    Remedy::say(if entry.entry == LOST_AND_FOUND {
        "Move it away. A check of the file system creates it again: a log directory below the mount \
         point avoids that."
    } else {
        "Move it out of the log directory, or let repair set it aside. It has no record that the node lacks."
    })
    .by_moving(entry)
}

pub(crate) fn drop_checkpoint(checkpoint: Target) -> Remedy {
    let cost = match &*checkpoint.entry {
        LOG_START_OFFSETS => "Each partition then starts at its first segment.",
        HIGH_WATERMARKS => "Consumers wait until the replicas have caught up.",
        CLEANER_OFFSETS => "Compaction begins again at the first segment.",
        _ => "After an unclean shutdown, it then checks every segment, which takes longer.",
    };
    Remedy::say(format!("Move it away: the broker writes a new one. {cost}")).by_moving(checkpoint)
}

pub(crate) fn reset_the_cleaner(directory: &str) -> Remedy {
    let checkpoint = Target::new(directory, CLEANER_OFFSETS);
    Remedy::say("Move it away. Compaction begins again at the first segment.")
        .by([Action::MoveAsideIfThere(checkpoint)])
}

pub(crate) fn see_the_system_log() -> Remedy {
    Remedy::say(
        "If you did not mount it so, see the system's log: the kernel does that after errors of the \
         disk.",
    )
}

pub(crate) fn make_room() -> Remedy {
    Remedy::say(
        "See df and df -i. Enlarge the volume, or move other files off it. Remove no segment by hand: \
         lower the retention when the node runs.",
    )
}

/// `user` is known only if the disk shows that it is the user of the node.
pub(crate) fn give_access(user: Option<u32>, within: &str) -> Remedy {
    let action = |user| Action::GiveTo {
        user,
        path: within.into(),
    };
    Remedy::say(
        "If the node runs as another user, run doctor as that user. Otherwise, as root, give the files \
         to this user.",
    )
    .by(user.map(action))
}

pub(crate) fn give_back(owner: u32, within: &str) -> Remedy {
    Remedy::say(
        "Give the files to that user. If the node runs as a third user, run doctor as that one.",
    )
    .by([Action::GiveTo {
        user: owner,
        path: within.into(),
    }])
}
