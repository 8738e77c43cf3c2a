//! The rules for the partitions of a krabka node. A partition has no topic id on the disk, so its name
//! is all that ties it to the metadata.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Unknown};
use krabka_format_formatter::internal::partition_name::PartitionState;

use super::log;
use crate::node::{CheckpointedOffsets, LogEnd, NO_EPOCH, PartitionFacts};
use crate::remedy::krabka as remedy;
use crate::startup::{
    AssignedReplica, LoadedReplica, PartitionDirectory, Startup, loss_without_remedy,
};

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
pub(super) fn loss_finding(
    replica: Option<AssignedReplica<'_>>,
    path: &str,
    problem: Diagnostic,
) -> Diagnostic {
    match replica {
        Some(replica) => loss_without_remedy(replica.peers, path, problem),
        None => problem.at_path(path).with_effect(Degraded),
    }
}
