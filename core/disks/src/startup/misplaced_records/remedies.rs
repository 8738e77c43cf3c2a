//! Remedies for misplaced records. Where records cannot be put back safely, the advice is to keep
//! the files, because they may be the only copy.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Display;
use core::ops::RangeInclusive;

use krabka_format_formatter::internal::diagnostics::{Action, Condition, Remedy, Target};
use krabka_format_formatter::internal::layout::is_aside;
use krabka_format_formatter::internal::shown::{Shown, counted};

use crate::node::search::NotRead;
use crate::remedy::PATH;
use crate::remedy::partitions::DELETE_AGAIN;

/// Why records are not put back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Obstacle {
    NewRecords,
    OtherReplicas,
    CopiesDiffer,
    Damaged,
    OpenTransaction,
    Link,
    NoDestination,
    /// A directory with another topic id has the name of the log.
    NameTaken,
    OtherError,
}

/// Why a repair needs `--accept-old-records`. It displays as what may come back.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Doubt {
    #[error(
        "Only a name ties these records to the partition. They may belong to an earlier topic of this \
         name, or to another cluster, and deleted records may come back."
    )]
    Origin,
    #[error("The records probably belong to a deleted topic of this name, or to another cluster.")]
    OtherTopicId,
    #[error(
        "The disks do not show that the partition should have all these records. Expired or deleted \
         records may come back."
    )]
    Deleted,
    #[error("The topic is compacted, so old values and deleted keys may come back.")]
    Compacted,
    #[error(
        "The copy that would be served is older than the partition's last state. Expired records, \
         deleted records and deleted keys may come back."
    )]
    OlderCopy,
    #[error("The log end offset would go back, so offsets would be used a second time.")]
    LowerEnd,
    #[error("Records that clients have deleted from partitions on this disk may come back.")]
    StartOffsets,
    #[error(
        "The disks do not show that this is the node's latest metadata log. Settings, users and ACLs go \
         back to the state of the copy, and an earlier retention setting may then delete records. \
         Deleted topics come back, and newer partitions become stray."
    )]
    Metadata,
    #[error(
        "Deleted or foreign records may come back. A file that could rule this out was not read: {0}."
    )]
    NotRead(#[from] NotRead),
}

impl Doubt {
    /// Returns how to remove what may come back, with a space in front.
    fn cure(&self) -> String {
        const DELETE_KEYS: &str = "Delete a key again by producing a tombstone for it.";
        match self {
            Self::Origin | Self::Deleted | Self::StartOffsets | Self::NotRead(_) => {
                format!(" {DELETE_AGAIN}")
            }
            Self::Compacted => format!(" {DELETE_KEYS}"),
            Self::OlderCopy => format!(" {DELETE_AGAIN} {DELETE_KEYS}"),
            Self::Metadata => " Delete such topics again with kafka-topics after the start.".into(),
            Self::OtherTopicId | Self::LowerEnd => String::new(),
        }
    }
}

/// The records that would go out of service with one file. It displays as a sentence.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{} {description}", Shown(&entry.path()))]
pub(crate) struct Loss {
    entry: Target,
    description: String,
    /// True if retention or compaction explains why the log lacks the records.
    pub(super) is_outdated: bool,
}

impl Loss {
    fn new(entry: &Target, description: String) -> Self {
        let entry = entry.clone();
        Self {
            entry,
            description,
            is_outdated: false,
        }
    }

    pub(crate) fn records(file: &Target, offsets: &RangeInclusive<i64>) -> Self {
        let first = offsets.start();
        let last = offsets.end();
        Self::new(
            file,
            format!("has records that are nowhere else in service, at offsets {first} to {last}"),
        )
    }

    pub(crate) fn snapshot(file: &Target) -> Self {
        Self::new(file, "has metadata that the node's log lacks".into())
    }

    pub(crate) fn unread(entry: &Target, reason: &dyn Display) -> Self {
        Self::new(
            entry,
            format!("may have records, and was not read: {reason}"),
        )
    }
}

/// Returns records to their log. With a doubt, the actions must leave their sources intact.
pub(crate) fn put_back(actions: Vec<Action>, doubt: Option<&Doubt>) -> Remedy {
    match doubt {
        None => Remedy {
            advice: "The records are on these disks: put them back.".into(),
            actions,
            condition: Condition::ReturnsRecords,
        },
        Some(doubt) => {
            let advice = format!(
                "Keep {PATH}, unless it is only a backup. repair copies the records back only \
                 with your consent."
            );
            with_consent(Remedy::new(advice).with_actions(actions), doubt)
        }
    }
}

/// Makes a remedy depend on `--accept-old-records`.
pub(crate) fn with_consent(remedy: Remedy, doubt: &Doubt) -> Remedy {
    Remedy {
        advice: format!("{} {doubt}{}", remedy.advice, doubt.cure()),
        actions: remedy.actions,
        condition: Condition::OldRecordsAccepted,
    }
}

pub(crate) fn undecided(doubt: &Doubt) -> Remedy {
    Remedy::new(format!(
        "No command is safe here, so keep all files. {doubt} Decide which copy is obsolete, move it out of \
         the log directory, and run doctor again.{}",
        doubt.cure()
    ))
}

pub(crate) fn move_backup_out() -> Remedy {
    Remedy::new(format!(
        "Move {PATH} out of the log directory, and keep it. It may hold records that this node \
         does not serve, such as a backup from before retention or compaction."
    ))
}

pub(crate) fn decide_then_move_out() -> Remedy {
    Remedy::new(format!(
        "Decide whether you want its records back: another finding has the command. Then move \
         {PATH} out of the log directory, and keep it."
    ))
}

pub(crate) fn free_the_name() -> Remedy {
    Remedy::new(format!(
        "Another directory has the right topic id. Move the partition directory of {PATH} out of \
         the log directory, and keep it. Then run doctor again."
    ))
}

pub(crate) fn hide_mount() -> Remedy {
    Remedy::new(format!(
        "repair cannot move {PATH}, which is a mount point or a read-only snapshot. Unmount it, or \
         hide the snapshot directory (ZFS: snapdir=hidden). Or use a subdirectory of the volume as \
         the log directory."
    ))
}

pub(crate) fn separate_nodes(directory: &Target, owner: &dyn Display) -> Remedy {
    Remedy::new(format!(
        "{} is the log directory of {owner}, so repair never moves it. Do not delete it. If it is a \
         copy, move it out of the log directory. If that node uses it, stop that node first, and configure the new path there.",
        Shown(&directory.path())
    ))
}

pub(crate) fn inspect_first(entry: &Target, reason: &NotRead) -> Remedy {
    Remedy::new(format!(
        "Do not remove {PATH}: {} may hold records or another node's log directory, and was not read: {reason}. \
         If no node uses it, move {PATH} out of the log directory.",
        Shown(&entry.path())
    ))
}

pub(crate) fn keep(obstacle: Obstacle) -> Remedy {
    let reason = match obstacle {
        Obstacle::NewRecords => "the log now has other records in their place",
        Obstacle::OtherReplicas => "the other replicas determine the log's contents",
        Obstacle::CopiesDiffer => "no copy has all records of the others",
        Obstacle::Damaged => "the file is not a valid segment, and Kafka would truncate it",
        Obstacle::OpenTransaction => {
            "the end of a transaction is missing, so aborted records could be served"
        }
        Obstacle::Link => "some are behind a symlink",
        Obstacle::NoDestination => "the log has no place for them on this disk",
        Obstacle::NameTaken => {
            return Remedy::new(format!(
                "Keep {PATH}. A directory with another topic id is in its place: fix that finding first."
            ));
        }
        Obstacle::OtherError => {
            return Remedy::new(format!(
                "Keep {PATH}. Fix the other errors, and run doctor again."
            ));
        }
    };
    Remedy::new(format!(
        "Keep {PATH}. No command puts the records back, since {reason}. kafka-dump-log \
         --print-data-log prints a segment's records."
    ))
}

pub(crate) fn identify_owner() -> Remedy {
    Remedy::new(format!(
        "Keep {PATH}. If it is an archive, extract it in place. If you know the partition, move the \
         files into a new directory TOPIC-PARTITION.found in the log directory. Then run doctor \
         again."
    ))
}

pub(crate) fn move_out_of_partition() -> Remedy {
    Remedy::new(format!(
        "If {PATH} was put there by mistake, move it up into the log directory, and run doctor again."
    ))
}

pub(crate) fn make_readable() -> Remedy {
    Remedy::new(format!(
        "If records are missing, extract {PATH} or make it readable, and run doctor again."
    ))
}

pub(crate) fn put_records_back_first() -> Remedy {
    Remedy::new("First put the records back, and run doctor again.")
}

pub(crate) fn configure_nested_directory(inner: &Target) -> Remedy {
    let path = inner.path();
    let outer = Shown(&inner.directory);
    let path = Shown(&path);
    Remedy::new(if is_aside(inner.first_component()) {
        format!(
            "Do not remove {path}. Move it out of {outer}, and list its new path in log.dirs or \
             metadata.log.dir, in place of {outer}."
        )
    } else {
        format!(
            "In log.dirs or metadata.log.dir, list {path} in place of {outer}, or mount the \
             volume as before. Do not move or format anything."
        )
    })
}

/// Replaces a remedy that would violate INV-11. `acceptable` is the original remedy, if the user
/// may still choose it with `--accept-loss`.
pub(crate) fn refused(losses: &[Loss], acceptable: Option<Remedy>) -> Remedy {
    let description = match losses {
        [] => String::new(),
        [only] => format!("{only}"),
        [first, more @ ..] => format!(
            "{first}. Also at risk: {}",
            counted(more.len(), "more file", "more files")
        ),
    };
    let Some(proposed) = acceptable else {
        return Remedy::new(format!(
            "Keep {PATH} for now: {description}. Fix the other errors, and run doctor again."
        ));
    };
    // These strings feed the finding's id. Relative paths keep the id independent of the mount
    // point.
    let accepted_losses = losses
        .iter()
        .map(|loss| format!("{} {}", loss.entry.entry, loss.description));
    Remedy {
        advice: format!("Do not remove {PATH}: {description}."),
        actions: proposed.actions,
        condition: Condition::LossAccepted(accepted_losses.collect()),
    }
}

pub(crate) fn rename_in_place(target: Target, name: String) -> Remedy {
    Remedy::new(format!(
        "Rename {PATH} so that Kafka ignores it. The user that runs the node cannot move it \
                 aside."
    ))
    .with_actions([Action::Rename { target, name }])
}

pub(crate) fn rename_old_aside(target: Target, name: String) -> Remedy {
    Remedy::new(format!(
        "Rename {PATH} so that every Kafka version ignores it."
    ))
    .with_actions([Action::RenameAside { target, name }])
}

pub(crate) fn remove_aside() -> Remedy {
    Remedy::new(
        "Once the node has started, you can delete the repair folder. Check it for your own \
         files first.",
    )
}

pub(crate) fn keep_aside() -> Remedy {
    Remedy::new("Keep the repair folder, unless you can do without those records.")
}

pub(crate) fn return_to_other_node() -> Remedy {
    Remedy::new(
        "Keep the repair folder. Move that directory to a path outside this log directory, and \
         configure that path on its node.",
    )
}

pub(crate) fn resume_repair() -> Remedy {
    Remedy::new("Keep the repair folder, and run the command of that repair again.")
}
