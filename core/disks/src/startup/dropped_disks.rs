//! Detects a node that has been started without one of its log directories.
//!
//! Kafka has then recreated that directory's partitions, empty, and logs no error. All records can
//! be saved until clients write to these partitions, which reuses the offsets of the old records.
//!
//! The metadata shows which replicas were displaced (`node/directory_history.rs`). One with its
//! earlier records was moved by hand. One without them has two possible histories: Kafka has
//! recreated it, or it was empty when it was moved. The second is considered only if some other
//! replica was moved by hand.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Note};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, Remedy, declare_rules};
use krabka_format_formatter::internal::shown::Shown;

use super::files::LogFolder;
use super::{AssignedReplica, CheckScope, PartitionDirectory, Startup};
use crate::node::ReplicaId;
use crate::remedy::peers::Peers;
use crate::wording::first_names;

declare_rules! {
    fn recreated(directory_ids: &str) {
        code: DiskMissing,
        doctor: ByState,
        message: "was recreated empty when the node started without its log directory, which has \
                  the directory id {directory_ids}. The node does not serve the records on that \
                  disk, and writes reuse their offsets",
    }

    fn moved_or_recreated(directory_ids: &str) {
        code: DiskMissing,
        doctor: Note,
        message: "has no records from before the log directory with directory id {directory_ids} \
                  was removed. Other partitions were moved from there by hand. Either this one was \
                  empty when it was moved, and nothing is lost. Or it was left behind, and its \
                  records are on that disk",
    }
}

/// The recreated partitions often get a leader, and their first writes, only at the second start.
const STARTS_TO_ELECT: u32 = 2;

/// The most partitions that a remedy names.
const MAX_NAMED_PARTITIONS: usize = 50;

/// A displaced replica without a trace of its earlier life.
struct Recreated {
    name: String,
    path: String,
    has_records: bool,
}

/// Collects the displaced replicas.
#[derive(Default)]
pub(super) struct DroppedDisks {
    recreated: Vec<Recreated>,
    /// True if a displaced sole replica still has its earlier records or epochs.
    is_any_moved_by_hand: bool,
}

impl DroppedDisks {
    /// Checks a live partition whose log ends at `end`.
    pub(super) fn add(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'_>,
        folder: &LogFolder<'_>,
        end: i64,
    ) {
        let Some(former_epoch) = epoch_at_displacement(startup, directory.parsed.partition, folder)
        else {
            return;
        };
        let first_epoch = folder.files.epochs.first();
        let is_new = match first_epoch {
            Some(first) => first.offset == 0 && first.epoch > former_epoch,
            None => end == 0 && folder.files.segments.keys().all(|base| *base == 0),
        };
        let is_lost = match folder.replica.map_or(Peers::None, |replica| replica.peers) {
            Peers::None => {
                self.is_any_moved_by_hand |= !is_new;
                is_new
            }
            // A replica that has an epoch may have caught up before its peers stopped.
            Peers::Behind => is_new && first_epoch.is_none(),
            // The replica fetches its records again, as after any replacement of a disk.
            Peers::InSync | Peers::Mixed => false,
        };
        if is_lost {
            self.recreated.push(Recreated {
                name: directory.name.into(),
                path: folder.path(),
                has_records: end > 0,
            });
        }
    }

    pub(super) fn findings(&self, startup: &Startup<'_>) -> Vec<Diagnostic> {
        let Some(absent) = AbsentDisks::find(startup) else {
            return Vec::new();
        };
        if self.is_any_moved_by_hand {
            return self.possible_losses(&absent);
        }
        let has_new_records = self.recreated.iter().any(|replica| replica.has_records);
        // An operator who restarts the node again after clients have written has gone on without the disk.
        let is_past = has_new_records && absent.starts_without > STARTS_TO_ELECT;
        let consequence = if is_past { Note } else { Degraded };
        let finding = |replica: &Recreated| {
            let finding = recreated(&absent.ids)
                .at_path(&replica.path)
                .with_effect(consequence);
            finding.with(remedy(has_new_records))
        };
        self.recreated.iter().map(finding).collect()
    }

    /// Only the removed disk tells the two histories apart. These are notes, because a complete
    /// move by hand leaves a healthy node.
    fn possible_losses(&self, absent: &AbsentDisks) -> Vec<Diagnostic> {
        let replicas = self.recreated.iter();
        let mut names: Vec<&str> = replicas.map(|replica| replica.name.as_str()).collect();
        // Kafka's own topics have many empty partitions, which must not crowd out the others.
        names.sort_by_key(|name| name.starts_with("__"));
        let restart = if absent.starts_without < STARTS_TO_ELECT {
            " The moved partitions may have no leader until the node is restarted."
        } else {
            ""
        };
        let remedy = Remedy::new(format!(
            "Before that disk is wiped, look on it for {}. If none of them has a .log file with \
             content there, nothing is lost. Otherwise, stop the node before clients write to them, \
             put the directory back in log.dirs, and run doctor again.{restart}",
            Shown(&first_names(&names, MAX_NAMED_PARTITIONS)),
        ));
        let finding = |replica: &Recreated| {
            let finding = moved_or_recreated(&absent.ids).at_path(&replica.path);
            finding.with(remedy.clone())
        };
        self.recreated.iter().map(finding).collect()
    }
}

fn remedy(has_new_records: bool) -> Remedy {
    Remedy::new(if has_new_records {
        "Keep that disk. Clients have written to some of these partitions since, and no command \
         merges two logs. To recover the others, stop the node, put the directory back in log.dirs, \
         and run doctor again. If the disk is lost for good, pass --ignore disk-missing."
    } else {
        "Before the next start or write, stop the node, mount that disk, and put the directory back \
         in log.dirs. Then run doctor again, which prints the repair. If the disk is lost for good, \
         pass --ignore disk-missing."
    })
}

/// Returns the partition's leader epoch at the time when its replica was displaced, if it was.
fn epoch_at_displacement(startup: &Startup<'_>, index: i32, folder: &LogFolder<'_>) -> Option<i32> {
    let replica = folder.replica?;
    let epochs_since = epochs_since_displacement(startup, replica, index)?;
    let partition = replica.topic.partitions.get(index)?;
    Some(partition.leader_epoch.saturating_sub(epochs_since))
}

/// Returns whether a displaced replica's log has been out of service since it was displaced. Returns
/// `None` if it was not displaced, or has no leader epoch.
pub(super) fn predates_displacement(
    startup: &Startup<'_>,
    index: i32,
    folder: &LogFolder<'_>,
) -> Option<bool> {
    let former_epoch = epoch_at_displacement(startup, index, folder)?;
    Some(folder.files.epochs.last()?.epoch <= former_epoch)
}

/// Returns by how much a partition's leader epoch has risen since its replica was displaced, if it
/// was.
pub(super) fn epochs_since_displacement(
    startup: &Startup<'_>,
    replica: AssignedReplica<'_>,
    index: i32,
) -> Option<i32> {
    let history = &startup.log?.records.directories;
    let broker = startup.node_id?;
    let dropped = &history.dropped_by(broker)?.ids;
    let id = ReplicaId {
        topic: replica.topic.id,
        partition: index,
        broker,
    };
    // The broker may have stopped before it reported the new place.
    let is_unreported = replica
        .directory
        .is_some_and(|id| dropped.contains(&id) && startup.disk_with_id(id).is_none());
    history
        .epochs_since_displacement(id)
        .or(is_unreported.then_some(0))
}

/// The dropped directories that are not back among the node's.
struct AbsentDisks {
    ids: String,
    starts_without: u32,
}

impl AbsentDisks {
    fn find(startup: &Startup<'_>) -> Option<Self> {
        // `quorum` and `restore` compare the replicas themselves.
        let broker = startup
            .node_id
            .filter(|_| matches!(startup.scope, CheckScope::OneNode))?;
        let dropped = startup.log?.records.directories.dropped_by(broker)?;
        let absent = dropped
            .ids
            .iter()
            .filter(|id| startup.disk_with_id(**id).is_none());
        let ids: Vec<String> = absent.map(ToString::to_string).collect();
        (!ids.is_empty()).then(|| Self {
            ids: ids.join(" or "),
            starts_without: dropped.registrations,
        })
    }
}
