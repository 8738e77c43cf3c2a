//! Keeps the deleted records of a copy out of service, even if the user accepts old records.
//!
//! Kafka trims a log's first leader epoch to the log start offset, but keeps the segments until
//! retention runs. It takes that offset only from the checkpoint beside the partition, so a repair
//! that puts such a copy back adds the offset there.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Remedy, Target};

use super::logs::{LiveLogs, LogName, METADATA};
use super::recovery::PlanError;
use super::remedies::Obstacle;
use crate::node::names::is_auxiliary;
use crate::node::search::NotRead;
use crate::startup::start_offsets;

/// A log start offset that a log directory's checkpoint has to get.
pub(super) struct MissingStart {
    disk: usize,
    partition: String,
    offset: i64,
}

/// Returns the offset that the actions need, if they return records below it.
pub(super) fn needed(
    logs: &LiveLogs<'_>,
    log: LogName<'_>,
    actions: &[Action],
) -> Result<Option<MissingStart>, PlanError> {
    for action in actions.iter().filter(|_| log != METADATA) {
        let Action::Return { from, to, .. } = action else {
            continue;
        };
        let Some(offset) = deleted_below(logs, from, to)? else {
            continue;
        };
        if logs.checkpointed(log, to).log_start >= Some(offset) {
            continue;
        }
        let on = logs.disk(to).filter(|on| start_offsets::can_rewrite(*on));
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
            disk: on.ok_or(Obstacle::OtherError)?.number,
            partition: log.directory_name(),
            offset,
        }));
    }
    Ok(None)
}

/// Returns the first leader epoch's offset of a copy, if the returned entry has earlier records.
fn deleted_below(logs: &LiveLogs<'_>, from: &Target, to: &Target) -> Result<Option<i64>, NotRead> {
    let is_directory = to.entry == to.top();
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

/// The missing offsets of all remedies. Remedies with the same advice share a command, which can
/// write each checkpoint only once.
#[derive(Default)]
pub(super) struct MissingStarts(BTreeMap<String, Vec<MissingStart>>);

impl MissingStarts {
    pub(super) fn add(&mut self, remedy: &Remedy, start: MissingStart) {
        self.0
            .entry(remedy.advice().into())
            .or_default()
            .push(start);
    }

    /// Puts the checkpoints before the actions of the first remedy with this advice.
    pub(super) fn complete(&mut self, logs: &LiveLogs<'_>, remedy: &Remedy) -> Option<Remedy> {
        let starts = self.0.remove(remedy.advice())?;
        let mut actions = Vec::new();
        for on in logs.start.listed() {
            let of_disk = starts.iter().filter(|start| start.disk == on.number);
            let added: BTreeMap<&str, i64> = of_disk
                .map(|start| (&*start.partition, start.offset))
                .collect();
            if !added.is_empty() {
                actions.extend(start_offsets::rewrite(on, &added));
            }
        }
        let mut completed = remedy.clone();
        completed.actions.splice(..0, actions);
        Some(completed)
    }
}
