//! The checkpoints of the log cleaner (`LogCleanerManager`).
//!
//! The cleaner merges the checkpoints of all log directories before each run. Since Kafka 4.1, a
//! partition in two of them ends its thread. An entry stays while the broker has the partition on
//! any disk, and only Kafka's own move between disks takes it along.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{Start, about};
use crate::Code;
use crate::filesystem::{EntryKind, join};
use crate::layout::CLEANER_OFFSETS;
use crate::partition_name::{PartitionName, PartitionState};
use crate::rules::Consequence::{Harm, Note};
use crate::rules::{Finding, shell};
use crate::shown::Shown;

/// The first level of `metadata.version` that no Kafka before 4.1 runs.
const LEVEL_OF_4_1: i16 = 26;

/// Returns the command that moves the checkpoint of a disk away, unless another command has.
pub(super) fn forget(start: &Start<'_>, disk: usize) -> String {
    shell::move_aside_if_there(start.path(disk), CLEANER_OFFSETS)
}

/// Judges the entries for partitions that another disk has, or has an entry for.
pub(crate) fn judge(start: &Start<'_>) -> Vec<Finding> {
    let loaded = || start.listed().filter(|(number, _)| start.loads(*number));
    // The cleaner of a running node moves entries between the reads of two files.
    if start.is_running || loaded().count() < 2 {
        return Vec::new();
    }
    let mut listing: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (number, disk) in loaded() {
        let cleaned = disk
            .offsets
            .iter()
            .filter(|(_, entry)| entry.cleaned_to.is_some());
        cleaned.for_each(|(name, _)| listing.entry(name).or_default().push(number));
    }
    let mut findings = BTreeMap::new();
    for (name, listed) in listing {
        let homes = homes(start, name);
        let is_compacted =
            PartitionName::parse(name).is_some_and(|name| start.compacts(name.topic));
        let when = match (listed.len(), homes.is_empty()) {
            (2.., _) => "at its first run",
            (_, false) if is_compacted => "after it has compacted that partition",
            _ => continue,
        };
        for disk in listed.into_iter().filter(|disk| !homes.contains(disk)) {
            findings
                .entry(disk)
                .or_insert_with(|| stale(start, disk, name, when));
        }
    }
    findings.into_values().collect()
}

/// Lists the disks with the live log of a partition, or else those with a future log, which Kafka
/// may promote.
fn homes(start: &Start<'_>, name: &str) -> Vec<usize> {
    let loaded = || start.listed().filter(|(number, _)| start.loads(*number));
    let live = loaded().filter(|(_, disk)| disk.folder.kind(name) == Some(EntryKind::Directory));
    let live: Vec<usize> = live.map(|(number, _)| number).collect();
    if !live.is_empty() {
        return live;
    }
    let future = PartitionName::parse(name).map(|name| PartitionName {
        state: PartitionState::Future,
        ..name
    });
    let is_future = |entry: &str| entry.starts_with(name) && PartitionName::parse(entry) == future;
    let future =
        loaded().filter(|(_, disk)| disk.folder.names(EntryKind::Directory).any(is_future));
    future.map(|(number, _)| number).collect()
}

fn stale(start: &Start<'_>, disk: usize, name: &str, when: &str) -> Finding {
    let features = start.image().map(|image| &image.metadata.features);
    let level = features.and_then(|features| features.get("metadata.version"));
    let (consequence, release) = match level {
        Some(LEVEL_OF_4_1..) => (Harm, "The"),
        _ => (Note, "In Kafka 4.1 and later, the"),
    };
    let text = format!(
        "has an entry for {}, which is not in this log directory. {release} log cleaner dies {when}, \
         and no topic is compacted any more",
        Shown(name)
    );
    let path = join(start.path(disk), CLEANER_OFFSETS);
    about(consequence, Code::CleanerDies, &path, &text)
        .logs("Duplicate key")
        .remedy("Move it away. Compaction begins again at the first segment.")
        .command(forget(start, disk))
}
