//! Finds the actions of a remedy that put records into service, and checks the evidence that those
//! records are neither deleted nor foreign.
//!
//! Only the actions count, so the check covers every rule. Records come into service when they are
//! returned, when their directory gets a topic id, when a rival copy is removed, and when the log
//! start offsets are removed.

use krabka_format_formatter::internal::diagnostics::{Action, ReturnedRecords, Target};
use krabka_format_formatter::internal::layout::{
    LOG_START_OFFSETS, METADATA_PARTITION, PARTITION_METADATA,
};
use krabka_format_formatter::internal::partition_name::PartitionName;

use super::evidence::{Evidence, Proof, require};
use super::logs::{LiveLogs, LogName, METADATA};
use super::remedies::Doubt;
use crate::node::names::is_auxiliary;
use crate::node::search::{FoundDirectory, NotRead, ReferenceLog};

/// Checks that the actions serve no record that may be deleted or foreign (INV-13).
pub(super) fn check(logs: &LiveLogs<'_>, actions: &[Action]) -> Proof {
    if let Some(DirectoryReturn { from, to }) = actions.iter().find_map(returned_directory) {
        return evidence_for(logs, &to)?.for_directory(&*logs.directory(&from)?, &to);
    }
    let mut returned_end = 0;
    let mut extended_dir = None;
    for ReturnedRecords { from, to, .. } in actions.iter().filter_map(Action::returned_records) {
        let live_dir = logs.directory(&to.parent())?;
        evidence_for(logs, to)?.for_file(from, &live_dir)?;
        returned_end = returned_end.max(logs.extent(from)?.end().unwrap_or(0));
        extended_dir = Some(live_dir);
    }
    if let Some(live_dir) = extended_dir {
        let end = returned_end.max(logs.end_offset(&live_dir)?);
        evidence_for(logs, &live_dir.target)?.for_extended_directory(&live_dir, end)?;
    }
    let is_rewritten = |file: &Target| {
        actions
            .iter()
            .any(|action| matches!(action, Action::Write { target, .. } if target == file))
    };
    for action in actions {
        match action {
            Action::Write { target, .. } if target.name() == PARTITION_METADATA => {
                let directory = logs.directory(&target.parent())?;
                let end = returned_end.max(logs.end_offset(&directory)?);
                evidence_for(logs, target)?.for_topic_id(&directory, end)?;
            }
            Action::MoveAside(entry) | Action::MoveAsideIfExists(entry) => {
                if entry.entry == LOG_START_OFFSETS && !is_rewritten(entry) {
                    check_start_offsets(logs, entry)?;
                } else if let Some(log) = logs.served_by(entry) {
                    check_duplicate(Evidence { logs, log }, &*logs.directory(entry)?)?;
                }
            }
            // Returns were checked above, and the other actions put no record into service.
            Action::CopyAside(_)
            | Action::Write { .. }
            | Action::Rename { .. }
            | Action::RenameAside { .. }
            | Action::Replace(_)
            | Action::Return { .. }
            | Action::AddDirectory { .. }
            | Action::ChangeOwner { .. }
            | Action::RunKafkaTool(_)
            | Action::DumpRecords { .. } => {}
        }
    }
    Ok(())
}

struct DirectoryReturn {
    from: Target,
    to: Target,
}

/// Returns the source and destination of a whole log. A log that is returned file by file brings
/// its auxiliary files along, unlike single segments.
fn returned_directory(action: &Action) -> Option<DirectoryReturn> {
    let ReturnedRecords { from, to, .. } = action.returned_records()?;
    if to.entry == to.first_component() {
        return Some(DirectoryReturn {
            from: from.clone(),
            to: to.clone(),
        });
    }
    is_auxiliary(to.name()).then(|| DirectoryReturn {
        from: from.parent(),
        to: to.parent(),
    })
}

/// Returns the checks for the log that Kafka loads from the top-level directory of `entry`.
fn evidence_for<'a, 'b>(logs: &'b LiveLogs<'a>, entry: &Target) -> Result<Evidence<'a, 'b>, Doubt> {
    let in_metadata = || {
        let name = PartitionName::parse_as_kafka(entry.first_component())?;
        Some(LogName {
            topic: &logs.startup.replica(name.topic, name.partition)?.topic.name,
            partition: name.partition,
        })
    };
    let log = (entry.first_component() == METADATA_PARTITION)
        .then_some(METADATA)
        .or_else(in_metadata)
        .or_else(|| logs.served_by(&Target::new(&entry.directory, entry.first_component())))
        .ok_or(Doubt::Origin)?;
    Ok(Evidence { logs, log })
}

/// Without the checkpoint, each log on its disk starts at its first segment. That is safe if the
/// first leader epoch of each log shows no later start.
fn check_start_offsets(logs: &LiveLogs<'_>, checkpoint: &Target) -> Proof {
    for log in logs.partitions() {
        for live_dir in logs.live_dirs(log)? {
            if live_dir.target.directory == checkpoint.directory {
                let log_start = logs
                    .checkpointed(log, checkpoint)
                    .log_start
                    .max(live_dir.first_epoch_offset);
                require(
                    log_start.unwrap_or(i64::MAX) <= logs.first_offset(&live_dir)?,
                    Doubt::StartOffsets,
                )?;
            }
        }
    }
    Ok(())
}

/// Checks the copies that stay in service when `removed` is set aside.
fn check_duplicate(evidence: Evidence<'_, '_>, removed: &FoundDirectory) -> Proof {
    let logs = evidence.logs;
    let removed_segments = ReferenceLog {
        segments: &removed.segments(),
        start_offset: removed
            .bases_up_to(i64::MAX, ".log")
            .last()
            .unwrap_or(i64::MAX),
        includes_batches_after_damage: true,
    };
    let cleaned_to = logs
        .checkpointed(evidence.log, &removed.target)
        .cleaned_to
        .unwrap_or(0);
    for kept in logs.live_dirs(evidence.log)? {
        if kept.target == removed.target || are_equally_empty(logs, &kept, removed)? {
            continue;
        }
        require(
            kept.highest_epoch >= removed.highest_epoch,
            Doubt::OlderCopy,
        )?;
        let log_start = kept.first_epoch_offset.max(removed.first_epoch_offset);
        evidence.for_start(logs.first_offset(&kept)?, &kept.target, log_start)?;
        for (_, file) in kept.segments().range(..cleaned_to) {
            let extra = logs.search.compare(file, removed_segments)?.missing_offsets;
            require(extra.is_none(), Doubt::Compacted)?;
        }
        require(
            logs.end_offset(&kept)? >= logs.end_offset(removed)?,
            Doubt::LowerEnd,
        )?;
    }
    Ok(())
}

/// Two copies without records that end at the same offset differ in nothing that a client can see.
fn are_equally_empty(
    logs: &LiveLogs<'_>,
    kept: &FoundDirectory,
    removed: &FoundDirectory,
) -> Result<bool, NotRead> {
    let first_offset = logs.first_offset(kept)?.min(logs.first_offset(removed)?);
    Ok(first_offset == i64::MAX && logs.end_offset(kept)? == logs.end_offset(removed)?)
}
