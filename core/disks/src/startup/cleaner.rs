//! The checkpoints of the log cleaner (`LogCleanerManager`).
//!
//! The cleaner merges the checkpoints of all log directories before each run. Since Kafka 4.1, a
//! partition in two of them ends its thread. An entry stays while the broker has the partition on
//! any disk, and only Kafka's own move between disks takes it along.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Note, Unknown};
use krabka_format_formatter::diagnostics::{Finding, problems};
use krabka_format_formatter::filesystem::{EntryKind, join};
use krabka_format_formatter::layout::CLEANER_OFFSETS;
use krabka_format_formatter::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::shown::Shown;

use super::{Listed, Start};
use crate::remedy::directories::reset_the_cleaner;

problems! {
    cleaner_dies(partition: Shown<'_>, release: &str, when: &str) => CleanerDies,
        "has an entry for {partition}, which is not in this log directory. {release} log cleaner \
         crashes {when}, and compaction stops for all topics",
        logs "Duplicate key";
}

/// The first level of `metadata.version` that no Kafka before 4.1 runs.
const LEVEL_OF_4_1: i16 = 26;

/// Judges the entries for partitions that another disk has, or has an entry for.
pub(super) fn judge(start: &Start<'_>) -> Vec<Finding> {
    // The cleaner of a running node moves entries between the reads of two files.
    if start.is_running || start.loaded().count() < 2 {
        return Vec::new();
    }
    let mut listing: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for Listed { number, disk, .. } in start.loaded() {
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
    let live = start
        .loaded()
        .filter(|on| on.disk.listing.kind(name) == Some(EntryKind::Directory));
    let live: Vec<usize> = live.map(|on| on.number).collect();
    if !live.is_empty() {
        return live;
    }
    let future = PartitionName::parse(name).map(|name| PartitionName {
        state: PartitionState::Future,
        ..name
    });
    let is_future = |entry: &str| entry.starts_with(name) && PartitionName::parse(entry) == future;
    let future = start
        .loaded()
        .filter(|on| on.disk.listing.names(EntryKind::Directory).any(is_future));
    future.map(|on| on.number).collect()
}

fn stale(start: &Start<'_>, disk: usize, name: &str, when: &str) -> Finding {
    let is_affected = start
        .kafka
        .map(|kafka| kafka.release.node().cleaner_dies_on_duplicate);
    let (consequence, release) = match (start.metadata_level(), is_affected) {
        (Some(LEVEL_OF_4_1..), _) | (_, Some(true)) => (Degraded, "The"),
        (_, Some(false)) => (Note, "In Kafka 4.1 and later, the"),
        (_, None) => (start.for_a_start(Unknown), "In Kafka 4.1 and later, the"),
    };
    let directory = start.path(disk);
    consequence
        .at(
            &join(directory, CLEANER_OFFSETS),
            cleaner_dies(Shown(name), release, when),
        )
        .with(reset_the_cleaner(directory))
}
