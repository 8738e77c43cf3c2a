//! Compares the partitions on the disks of a krabka node with each other, and with the metadata.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::shown::Shown;

use super::leader_epochs::LeaderEpochs;
use super::log;
use super::partitions::loss_finding;
use crate::metadata_log::image::PartitionList;
use crate::node::{PartitionFacts, partition_key};
use crate::remedy::krabka as remedy;
use crate::startup::replica_inventory::missing;
use crate::startup::{PartitionDirectory, Startup};

declare_rules! {
    fn on_missing_disk(directory_id: Uuid) {
        code: DiskMissing,
        doctor: ByState,
        message: "is on the disk with directory id {directory_id}, which is not one of these \
                  directories. krabka recreates it, without records",
    }

    fn duplicate(first: Shown<'_>) {
        code: DuplicatePartition,
        doctor: Unknown,
        message: "is the same partition as {first}. krabka serves the one in the first of its log \
                  directories",
    }

    fn empty_duplicate(other: Shown<'_>) {
        code: DuplicatePartition,
        doctor: ByState,
        message: "is empty, but {other} has records. krabka serves the copy in the first of its log \
                  directories. It leaves such copies when it starts with a full, read-only or missing disk",
    }

    fn never_created() {
        code: StrayPartition,
        doctor: Degraded,
        message: "has records, but the metadata log of the only voter has never had this partition. That \
                  log is older than this disk, so krabka does not serve them",
    }

    fn not_in_metadata() {
        code: StrayPartition,
        doctor: Unknown,
        message: "has records, but the metadata log of the only voter lacks this partition, so krabka does \
                  not serve them. That log is older than this disk, or the topic was deleted long ago",
    }
}

/// The directories of each partition, by its name.
#[derive(Default)]
pub(crate) struct Inventory<'a> {
    copies: BTreeMap<&'a str, Vec<StoredCopy<'a>>>,
    pub(super) leader_epochs: LeaderEpochs,
}

struct StoredCopy<'a> {
    directory: PartitionDirectory<'a>,
    has_records: bool,
    /// A log that retention has emptied is not new. Another copy may have the deleted records.
    is_new: bool,
}

impl StoredCopy<'_> {
    fn path(&self) -> String {
        join(self.directory.log_dir.path, self.directory.name)
    }
}

impl<'a> Inventory<'a> {
    pub(crate) fn add(
        &mut self,
        startup: &Startup<'_>,
        directory: PartitionDirectory<'a>,
        facts: &PartitionFacts,
    ) {
        self.leader_epochs.add(startup, directory, facts);
        let has_records = facts.end() > 0;
        let end = log::known_end(facts).max(log::end_after_start(facts));
        let copies = self.copies.entry(directory.name).or_default();
        copies.push(StoredCopy {
            directory,
            has_records,
            is_new: !has_records && end == 0 && !facts.access_problems.has_unread_files(),
        });
    }

    pub(super) fn duplicates(&self) -> Vec<Diagnostic> {
        let mut findings = Vec::new();
        for copies in self.copies.values() {
            let Some(best) = copies.iter().min_by_key(|it| (it.is_new, !it.has_records)) else {
                continue;
            };
            let others = copies.iter().filter(|it| !core::ptr::eq(*it, best));
            findings.extend(others.map(|copy| check_duplicate(copy, best)));
        }
        findings
    }

    pub(super) fn missing_replicas(&self, startup: &Startup<'_>) -> Vec<Diagnostic> {
        let mut findings = Vec::new();
        for topic in startup.known_topics().iter().flat_map(|all| all.iter()) {
            for (index, partition) in topic.partitions.iter() {
                let name = partition_key(&topic.name, index);
                // Another node's log may assign replicas that this node has never heard of.
                let is_expected = !startup.has_borrowed_log
                    || (partition.list(PartitionList::Isr).iter())
                        .any(|id| Some(*id) == startup.node_id);
                let is_missing = is_expected && !self.copies.contains_key(name.as_str());
                let Some(replica) = startup.replica_of(topic, partition).filter(|_| is_missing)
                else {
                    continue;
                };
                let (path, problem) =
                    match replica.directory.map(|id| (id, startup.disk_with_id(id))) {
                        Some((_, Some(disk))) => (join(startup.path(disk), &name), missing()),
                        Some((id, None)) => (name, on_missing_disk(id)),
                        None => (name, missing()),
                    };
                let finding = loss_finding(Some(replica), &path, problem);
                findings.push(finding.with(remedy::mount_the_disk()));
            }
        }
        findings
    }

    /// Only the log of a sole voter is certain to have each partition before any disk has it.
    pub(super) fn unknown_partitions(&self, startup: &Startup<'_>) -> Vec<Diagnostic> {
        let is_current = startup.has_log_of_only_voter();
        let (Some(log), Some(topics), true) = (startup.log, startup.known_topics(), is_current)
        else {
            return Vec::new();
        };
        let has_whole_history = log.files.segments.contains_key(&0);
        let is_unknown = |copy: &&StoredCopy<'_>| {
            let name = copy.directory.parsed;
            let topic = topics.named(name.topic);
            copy.has_records
                && topic.is_none_or(|topic| topic.partitions.get(name.partition).is_none())
                && !log.records.topics.has_deleted_name(name.topic)
        };
        let finding = |copy: &StoredCopy<'_>| {
            let problem = if has_whole_history {
                never_created()
            } else {
                not_in_metadata()
            };
            problem
                .at_path(&copy.path())
                .with(remedy::keep_the_metadata_log())
        };
        self.copies
            .values()
            .flatten()
            .filter(is_unknown)
            .map(finding)
            .collect()
    }
}

fn check_duplicate(copy: &StoredCopy<'_>, best: &StoredCopy<'_>) -> Diagnostic {
    let other = best.path();
    let other = Shown(&other);
    if !copy.is_new {
        return duplicate(other)
            .at_path(&copy.path())
            .with(remedy::keep_both_copies());
    }
    let problem = if best.has_records {
        // The order of the other directories is not known.
        let is_served = copy.directory.log_dir.number == 0;
        empty_duplicate(other).with_effect(if is_served { Degraded } else { Unknown })
    } else {
        duplicate(other)
    };
    problem
        .at_path(&copy.path())
        .with(remedy::move_the_empty_copy())
}
