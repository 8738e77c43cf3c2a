//! Keeps the deleted records of a copy out of service, even if the user accepts old records.
//!
//! Kafka trims a log's first leader epoch to the log start offset, but keeps the segments until
//! retention runs. It takes that offset only from the checkpoint beside the partition, so a repair
//! that puts such a copy back adds the offset there.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Action, Remedy, ReturnedRecords, Target};

use super::logs::{LiveLogs, LogName, METADATA};
use super::recovery::PlanError;
use super::remedies::Obstacle;
use crate::node::names::is_auxiliary;
use crate::node::search::NotRead;
use crate::startup::start_offsets;

/// A log start offset that must be added to a log directory's checkpoint.
pub(super) struct MissingStart {
    disk: usize,
    partition: String,
    offset: i64,
}

/// Returns the log start offset to add, if the actions put back records that lie below it.
pub(super) fn needed(
    logs: &LiveLogs<'_>,
    log: LogName<'_>,
    actions: &[Action],
) -> Result<Option<MissingStart>, PlanError> {
    for action in actions.iter().filter(|_| log != METADATA) {
        let Some(ReturnedRecords { from, to, .. }) = action.returned_records() else {
            continue;
        };
        let Some(offset) = deleted_below(logs, from, to)? else {
            continue;
        };
        if logs.checkpointed(log, to).log_start >= Some(offset) {
            continue;
        }
        let log_dir = logs
            .disk(to)
            .filter(|log_dir| start_offsets::can_rewrite(*log_dir));
        // The offset must not hide a record that is in service.
        let live_dir = logs
            .served_by(&to.parent())
            .map(|_| logs.directory(&to.parent()))
            .transpose()?;
        if let Some(live_dir) = live_dir
            && logs.first_offset(&live_dir)? < offset
        {
            return Err(Obstacle::CopiesDiffer.into());
        }
        return Ok(Some(MissingStart {
            disk: log_dir.ok_or(Obstacle::OtherError)?.number,
            partition: log.directory_name(),
            offset,
        }));
    }
    Ok(None)
}

/// Returns the copy's log start offset, taken from its first leader epoch, if `from` has records
/// below that offset.
fn deleted_below(logs: &LiveLogs<'_>, from: &Target, to: &Target) -> Result<Option<i64>, NotRead> {
    let is_directory = to.entry == to.first_component();
    if !is_directory && (is_auxiliary(to.name()) || from.parent() == to.parent()) {
        return Ok(None);
    }
    let copy = logs.directory(&if is_directory {
        from.clone()
    } else {
        from.parent()
    })?;
    let Some(log_start) = copy.first_epoch_offset else {
        return Ok(None);
    };
    let first = if is_directory {
        logs.first_offset(&copy)?
    } else {
        logs.extent(from)?
            .first
            .map_or(i64::MAX, |batch| batch.base_offset)
    };
    Ok((first < log_start).then_some(log_start))
}

/// The missing offsets of all remedies, keyed by advice. Remedies with the same advice share a
/// command, which can write each checkpoint only once.
#[derive(Default)]
pub(super) struct MissingStarts(BTreeMap<String, Vec<MissingStart>>);

impl MissingStarts {
    pub(super) fn add(&mut self, remedy: &Remedy, missing: MissingStart) {
        self.0
            .entry(remedy.advice().into())
            .or_default()
            .push(missing);
    }

    /// Prepends the checkpoint rewrites to a remedy's actions. Returns `None` if there are none, or
    /// if an earlier remedy with the same advice got them.
    pub(super) fn complete(&mut self, logs: &LiveLogs<'_>, remedy: &Remedy) -> Option<Remedy> {
        let starts = self.0.remove(remedy.advice())?;
        let mut actions = Vec::new();
        for log_dir in logs.startup.log_dirs() {
            let on_disk = starts
                .iter()
                .filter(|missing| missing.disk == log_dir.number);
            let added: BTreeMap<&str, i64> = on_disk
                .map(|missing| (&*missing.partition, missing.offset))
                .collect();
            if !added.is_empty() {
                actions.extend(start_offsets::rewrite(log_dir, &added));
            }
        }
        let mut completed = remedy.clone();
        completed.actions.splice(..0, actions);
        Some(completed)
    }
}
