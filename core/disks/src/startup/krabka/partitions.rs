//! The rules for the partitions of a krabka node. A partition has no topic id on the disk, so its name
//! is all that ties it to the metadata.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Unknown};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::partition_name::PartitionState;
use krabka_format_formatter::internal::shown::Shown;

use super::log;
use crate::node::{CheckpointedOffsets, LogEnd, NO_EPOCH, PartitionFacts, partition_key};
use crate::remedy::krabka as remedy;
use crate::startup::replica_inventory::missing;
use crate::startup::{
    AssignedReplica, LoadedReplica, PartitionDirectory, Startup, loss_without_remedy,
};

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
}

/// Lists the partitions that krabka opens.
pub(crate) fn served<'a>(startup: &Startup<'a>) -> impl Iterator<Item = PartitionDirectory<'a>> {
    startup.log_dirs().flat_map(|log_dir| {
        log_dir
            .disk
            .directories()
            .filter_map(move |(name, parsed)| {
                let parsed = parsed.filter(|parsed| parsed.state == PartitionState::Live)?;
                Some(PartitionDirectory {
                    log_dir,
                    name,
                    parsed,
                })
            })
    })
}

/// Checks one partition. Returns its findings, and its state after the start if it was read in full.
pub(crate) fn check(
    startup: &Startup<'_>,
    directory: PartitionDirectory<'_>,
    facts: &PartitionFacts,
) -> (Vec<Diagnostic>, Option<LoadedReplica>) {
    let target = directory.log_dir.target(directory.name);
    let topic = directory.parsed.topic;
    let replica = startup.replica(topic, directory.parsed.partition);
    // krabka compacts its internal topics, whatever the metadata has.
    let has_gaps = startup.compacts(topic) || topic.starts_with("__") || replica.is_none();
    let mut findings = log::check_files(&target, facts);
    let mut faults = Vec::new();
    for loss in log::find_losses(&target, facts, has_gaps) {
        let finding = if loss.is_certain {
            faults.push(loss.problem.code());
            loss_finding(replica, &loss.path, loss.problem)
        } else {
            loss.problem.at_path(&loss.path).with_effect(Unknown)
        };
        findings.push(finding.with(remedy::keep_down_unless_others_lead()));
    }
    let mut segments = facts.segments.iter().rev();
    let epoch = segments.find_map(|segment| segment.batches.epoch_before_damage);
    let loaded = LoadedReplica {
        end: LogEnd {
            epoch: epoch.unwrap_or(NO_EPOCH),
            offset: log::end_after_start(facts),
        },
        faults,
        checkpointed: CheckpointedOffsets::default(),
    };
    let is_read = !facts.access_problems.has_unread_files();
    (findings, is_read.then_some(loaded))
}

/// Without metadata, nothing shows whether the partition has other replicas.
fn loss_finding(
    replica: Option<AssignedReplica<'_>>,
    path: &str,
    problem: Diagnostic,
) -> Diagnostic {
    match replica {
        Some(replica) => loss_without_remedy(replica.peers, path, problem),
        None => problem.at_path(path).with_effect(Degraded),
    }
}

/// Compares the partitions on the disks with each other, and with the replicas in the metadata.
pub(crate) fn check_inventory(startup: &Startup<'_>) -> Vec<Diagnostic> {
    let mut findings = Vec::new();
    let mut found = BTreeMap::<&str, String>::new();
    for directory in served(startup) {
        let path = directory.log_dir.target(directory.name).path();
        if let Some(first) = found.insert(directory.name, path.clone()) {
            findings.push(duplicate(Shown(&first)).at_path(&path));
        }
    }
    for topic in startup.known_topics().iter().flat_map(|all| all.iter()) {
        for (index, partition) in topic.partitions.iter() {
            let name = partition_key(&topic.name, index);
            let replica = startup.replica_of(topic, partition);
            let Some(replica) = replica.filter(|_| !found.contains_key(name.as_str())) else {
                continue;
            };
            let (path, problem) = match replica.directory.map(|id| (id, startup.disk_with_id(id))) {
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
