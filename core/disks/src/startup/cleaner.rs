//! Finds stale entries in `cleaner-offset-checkpoint` that crash the log cleaner
//! (`LogCleanerManager`).
//!
//! The cleaner merges the checkpoints of all log directories before each run. Since Kafka 4.1, its
//! thread dies if two of them list the same partition. That happens after a partition is moved by
//! hand: the old entry stays as long as the broker has the partition on any disk, and only Kafka's
//! own move transfers it.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::filesystem::EntryKind;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Note, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::CLEANER_OFFSETS;
use krabka_format_formatter::internal::partition_name::{PartitionName, PartitionState};
use krabka_format_formatter::internal::shown::Shown;

use super::{LogDir, Startup};
use crate::remedy::directories::reset_the_cleaner;

declare_rules! {
    fn cleaner_dies(partition: Shown<'_>, release: &str, when: &str) {
        code: CleanerDies,
        doctor: ByState,
        message: "has an entry for {partition}, which is not in this log directory. {release} log \
                  cleaner crashes {when}, and compaction stops for all topics",
        logs: "Duplicate key",
        meaning: "A `cleaner-offset-checkpoint` lists a partition of another log directory. This \
                  crashes the log cleaner in Kafka 4.1 and later.",
        advice: "Run the command that `doctor` prints.",
    }
}

/// The lowest `metadata.version` level that requires Kafka 4.1.
const LEVEL_OF_4_1: i16 = 26;

/// Reports each checkpoint with a stale entry that is, or will be, repeated on another disk.
pub(super) fn check(startup: &Startup<'_>) -> Vec<Diagnostic> {
    // A running node may move an entry between the reads of two checkpoints.
    if startup.is_running || startup.data_dirs().count() < 2 {
        return Vec::new();
    }
    let mut disks_by_entry: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for LogDir { number, disk, .. } in startup.data_dirs() {
        let cleaned = disk
            .offsets
            .iter()
            .filter(|(_, entry)| entry.cleaned_to.is_some());
        cleaned.for_each(|(name, _)| disks_by_entry.entry(name).or_default().push(number));
    }
    let mut findings = BTreeMap::new();
    for (name, disks_with_entry) in disks_by_entry {
        let log_disks = disks_with_log(startup, name);
        let is_compacted =
            PartitionName::parse(name).is_some_and(|name| startup.compacts(name.topic));
        let when = match (disks_with_entry.len(), log_disks.is_empty()) {
            (2.., _) => "at its first run",
            (_, false) if is_compacted => "after it has compacted that partition",
            _ => continue,
        };
        for disk in disks_with_entry
            .into_iter()
            .filter(|disk| !log_disks.contains(disk))
        {
            findings
                .entry(disk)
                .or_insert_with(|| stale_entry_finding(startup, disk, name, when));
        }
    }
    findings.into_values().collect()
}

/// Lists the disks with the live log of a partition, or else those with a future log, which Kafka
/// may promote.
fn disks_with_log(startup: &Startup<'_>, name: &str) -> Vec<usize> {
    let live = startup
        .data_dirs()
        .filter(|log_dir| log_dir.disk.listing.kind(name) == Some(EntryKind::Directory));
    let live: Vec<usize> = live.map(|log_dir| log_dir.number).collect();
    if !live.is_empty() {
        return live;
    }
    let future = PartitionName::parse(name).map(|name| PartitionName {
        state: PartitionState::Future,
        ..name
    });
    let is_future = |entry: &str| entry.starts_with(name) && PartitionName::parse(entry) == future;
    let future = startup.data_dirs().filter(|log_dir| {
        log_dir
            .disk
            .listing
            .names(EntryKind::Directory)
            .any(is_future)
    });
    future.map(|log_dir| log_dir.number).collect()
}

fn stale_entry_finding(startup: &Startup<'_>, disk: usize, name: &str, when: &str) -> Diagnostic {
    let is_affected = startup
        .kafka
        .map(|kafka| kafka.release.node().cleaner_dies_on_duplicate);
    let (consequence, release) = match (startup.metadata_level(), is_affected) {
        (Some(LEVEL_OF_4_1..), _) | (_, Some(true)) => (Degraded, "The"),
        (_, Some(false)) => (Note, "In Kafka 4.1 and later, the"),
        (_, None) => (
            startup.unless_comparing_nodes(Unknown),
            "In Kafka 4.1 and later, the",
        ),
    };
    let directory = startup.path(disk);
    cleaner_dies(Shown(name), release, when)
        .at_path(&join(directory, CLEANER_OFFSETS))
        .with_effect(consequence)
        .with(reset_the_cleaner(directory))
}
