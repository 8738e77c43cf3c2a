//! Remedies for a metadata log that need no other node.

use alloc::format;
use alloc::string::String;

use krabka_format_formatter::internal::diagnostics::{Action, Remedy, Target};

use super::PATH;

pub(crate) fn from_backup() -> Remedy {
    Remedy::new("Keep the log, and restore its files from a backup.")
}

pub(crate) fn keep_the_damaged_log() -> Remedy {
    Remedy::new(
        "No command brings the damaged records back. Keep a copy of the log, since a start removes \
         them. Only a backup can show what they changed.",
    )
}

pub(crate) fn fill_the_empty_log() -> Remedy {
    Remedy::new(
        "Keep the directories. If this is the only controller, restore the files of the log from a \
         backup before starting the node.",
    )
}

pub(crate) fn mount_the_target() -> Remedy {
    Remedy::new("Mount the disk that the symlink points to.")
}

pub(crate) fn put_directory_back() -> Remedy {
    Remedy::new("Put the directory back.")
}

pub(crate) fn verify() -> Remedy {
    Remedy::new("krabka-format dump --verify lists the files.")
}

pub(crate) fn report_again() -> Remedy {
    Remedy::new(
        "On that node, run quorum --json --log-dir with all its log directories, using this \
         krabka-format release, and save standard output.",
    )
}

pub(crate) fn drop_transaction_index(index: Target) -> Remedy {
    Remedy::new(format!(
        "Move {PATH} aside. A metadata log needs no such file."
    ))
    .with_move_aside(index)
}

pub(crate) fn drop_quorum_state(file: Target) -> Remedy {
    Remedy::new(format!(
        "Move {PATH} aside. It records the last election, in which no other voter relied on \
         this node."
    ))
    .with_move_aside(file)
}

pub(crate) fn drop_latest_snapshot(snapshot: Target) -> Remedy {
    Remedy::new("Move the latest snapshot aside. The log still has all its records.")
        .with_move_aside(snapshot)
}

pub(crate) fn drop_empty_segment(segment: Target) -> Remedy {
    Remedy::new(format!("Move {PATH} aside. Nothing is lost.")).with_move_aside(segment)
}

pub(crate) fn close_the_gap(empty_segments: impl Iterator<Item = Target>) -> Remedy {
    Remedy::new(format!(
        "If earlier segments were lost, restore them. Otherwise move {PATH} aside: the log \
         then continues from that offset."
    ))
    .with_actions(empty_segments.map(Action::MoveAside))
}

pub(crate) fn drop_covered_segments(segments: impl Iterator<Item = Target>) -> Remedy {
    Remedy::new(format!(
        "Move {PATH} and all earlier segments aside. The latest snapshot has their records, so \
         nothing is lost."
    ))
    .with_actions(segments.map(Action::MoveAside))
}

pub(crate) fn save_the_log(log: Target) -> Remedy {
    Remedy::new(
        "Copy the log before starting the node, since Kafka removes the rest. krabka-format dump \
         shows the records, so that you can repeat the changes.",
    )
    .with_actions([Action::CopyAside(log)])
}

pub(crate) fn inspect_records(log: String, from: i64) -> Remedy {
    Remedy::new("Inspect the records before a leader truncates them.")
        .with_actions([Action::DumpRecords { log, from }])
}

pub(crate) fn format_with_voters() -> Remedy {
    Remedy::new(
        "If this controller has run before, do not format: krabka-format restore recovers the cluster \
         from the brokers' disks or a backup. To join an existing cluster, list its controllers in \
         controller.quorum.bootstrap.servers. For a new cluster, format new, empty directories with \
         --standalone or --initial-controllers.",
    )
}

pub(crate) fn list_the_voters() -> Remedy {
    Remedy::new("Set controller.quorum.voters back to its previous value.")
}

pub(crate) fn restore_the_listener_name() -> Remedy {
    Remedy::new("Put the former listener first in controller.listener.names.")
}

pub(crate) fn restore_the_addresses() -> Remedy {
    Remedy::new("Start the controllers at the addresses that are stored in the log.")
}
