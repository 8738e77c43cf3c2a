//! Remedies for misplaced records. Where records cannot be put back safely, the advice is to keep
//! the files, because they may be the only copy.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Display;
use core::ops::RangeInclusive;

use krabka_format_formatter::diagnostics::{Action, Condition, Remedy, Target};
use krabka_format_formatter::layout::is_aside;
use krabka_format_formatter::shown::{Shown, counted};

/// Why records are not put back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Obstacle {
    NewRecords,
    OtherReplicas,
    CopiesDiffer,
    Damaged,
    OpenTransaction,
    MayBeCompacted,
    OtherNode,
    Link,
    NoDestination,
    OtherError,
}

/// The records that would go out of service with one file. It displays as a sentence.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{} {description}", Shown(&entry.path()))]
pub(crate) struct Loss {
    entry: Target,
    description: String,
}

impl Loss {
    fn new(entry: &Target, description: String) -> Self {
        let entry = entry.clone();
        Self { entry, description }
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

/// Returns records to their log, with a warning for each risk that the disks cannot rule out.
pub(crate) fn put_back(actions: Vec<Action>, revives_deleted: bool) -> Remedy {
    let mut advice = String::from("The records are on these disks: put them back.");
    if revives_deleted {
        advice.push_str(" Deleted records among them may be served again.");
    }
    if actions
        .iter()
        .any(|action| matches!(action, Action::Write { .. }))
    {
        advice.push_str(" They have no topic id, so be sure that they are not of an earlier topic of this name.");
    }
    let remedy = Remedy::say(advice);
    Remedy {
        condition: Condition::PutsBack,
        ..remedy.by(actions)
    }
}

pub(crate) fn put_metadata_back(actions: Vec<Action>) -> Remedy {
    let mut remedy = put_back(actions, false);
    remedy.advice.push_str(" If they are an old backup, or were set aside on purpose, move them out of the log directory instead.");
    remedy
}

pub(crate) fn keep(obstacle: Obstacle) -> Remedy {
    let reason = match obstacle {
        Obstacle::NewRecords => "the log has taken other records in their place",
        Obstacle::OtherReplicas => "the other replicas decide what the log has",
        Obstacle::CopiesDiffer => "no copy has all records of the others",
        Obstacle::Damaged => "it is no sound segment, and Kafka would cut it",
        Obstacle::OpenTransaction => {
            "the end of a transaction is missing, so aborted records could be served"
        }
        Obstacle::MayBeCompacted => "compaction may have removed them on purpose",
        Obstacle::OtherNode => "some are in a log directory of another node",
        Obstacle::Link => "some are behind a symbolic link",
        Obstacle::NoDestination => "the log has no place for them on this disk",
        Obstacle::OtherError => {
            return Remedy::say("Keep it. Mend the other faults, and run doctor again.");
        }
    };
    Remedy::say(format!(
        "Keep it. No command puts the records back, since {reason}. kafka-dump-log --print-data-log prints \
         those of a segment."
    ))
}

pub(crate) fn identify_owner() -> Remedy {
    Remedy::say(
        "Keep it. Unpack an archive where it is. If you know the partition, move the files into a new \
         folder TOPIC-PARTITION.found in the log directory. Then run doctor again.",
    )
}

pub(crate) fn move_out_of_partition() -> Remedy {
    Remedy::say(
        "If it was put there by mistake, move it up into the log directory, and run doctor again.",
    )
}

pub(crate) fn make_readable() -> Remedy {
    Remedy::say("If records are missing, unpack it or make it readable, and run doctor again.")
}

pub(crate) fn put_records_back_first() -> Remedy {
    Remedy::say("First put the records back, and run doctor again.")
}

pub(crate) fn configure_nested_directory(inner: &Target) -> Remedy {
    let path = inner.path();
    let outer = Shown(&inner.directory);
    let path = Shown(&path);
    Remedy::say(if is_aside(inner.top()) {
        format!(
            "Do not remove it. Move {path} out of {outer}, and name its new path in log.dirs or \
             metadata.log.dir, in place of {outer}."
        )
    } else {
        format!(
            "In log.dirs or metadata.log.dir, name {path} in place of {outer}, or mount the volume as \
             before. Move and format nothing."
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
            "{first}. Also at stake: {}",
            counted(more.len(), "more file", "more files")
        ),
    };
    let Some(proposed) = acceptable else {
        return Remedy::say(format!(
            "Keep it for now: {description}. Mend the other faults, and run doctor again."
        ));
    };
    // These strings feed the finding's id. Relative paths keep the id independent of the mount
    // point.
    let accepted_losses = losses
        .iter()
        .map(|loss| format!("{} {}", loss.entry.entry, loss.description));
    Remedy {
        advice: format!("Do not remove it: {description}."),
        actions: proposed.actions,
        condition: Condition::Accepted(accepted_losses.collect()),
    }
}

pub(crate) fn rename_in_place(target: Target, name: String) -> Remedy {
    Remedy::say("Give it a name that Kafka leaves alone. The user of the node cannot move it away.")
        .by([Action::Rename { target, name }])
}

pub(crate) fn rename_old_aside(target: Target, name: String) -> Remedy {
    Remedy::say("Give it a name that every release leaves alone.")
        .by([Action::RenameAside { target, name }])
}

pub(crate) fn remove_aside() -> Remedy {
    Remedy::say(
        "Once the node has started, the folder can go. Look for files of your own in it first.",
    )
}

pub(crate) fn keep_aside() -> Remedy {
    Remedy::say("Keep the folder, unless you can do without those records.")
}

pub(crate) fn resume_repair() -> Remedy {
    Remedy::say("Keep the folder, and run the command of that repair again.")
}
