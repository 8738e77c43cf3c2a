//! Plans the return of a whole directory.
//!
//! This applies only if the log has no live directory, or one that has never held a record, so
//! replacing it loses nothing. Of several copies, one must have all records of the others, because
//! copies are never merged.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::{Action, Target, Transfer};
use krabka_format_formatter::layout::{CLEANER_OFFSETS, PARTITION_METADATA, ZERO_CHECKPOINT};

use super::found_files::FoundFile;
use super::guard::has_all_records;
use super::logs::{LiveLogs, LogName, METADATA};
use super::recovery::{PlanError, RecoveryPlan};
use crate::node::names::{is_auxiliary, is_kafkas, snapshot_in};
use crate::node::search::{Content, FoundDirectory, Look, NotRead};
use crate::node::segment_file;
use crate::remedy::partitions::topic_id_file;
use crate::startup::misplaced_records::remedies::Obstacle;

/// Returns `None` if the log must be recovered segment by segment.
pub(super) fn plan(
    logs: &LiveLogs<'_>,
    log: LogName<'_>,
    live_dir: Option<&FoundDirectory>,
    found_files: &[FoundFile<'_>],
) -> Result<Option<RecoveryPlan>, PlanError> {
    let mut copies = BTreeMap::new();
    for found_file in found_files {
        if live_dir.is_some_and(|live_dir| live_dir.target == found_file.directory.target) {
            return Ok(None);
        }
        // Segments without auxiliary files are better moved into the live directory, which has
        // those files.
        let is_whole =
            found_file.directory.topic_id.is_some() || found_file.directory.highest_epoch.is_some();
        if found_file.is_in_copy && (live_dir.is_none() || is_whole) {
            copies.insert(&found_file.directory.target, found_file.directory);
        }
    }
    if copies.is_empty()
        || !live_dir.map_or(Ok(true), |live_dir| has_never_had_records(logs, live_dir))?
    {
        return Ok(None);
    }
    let copy = most_complete_copy(logs, &copies.into_values().collect::<Vec<_>>())?;
    let log_dir = logs.disk(&copy.target).ok_or(Obstacle::NoDestination)?;
    let destination = log_dir.target(&log.directory_name());
    let is_loaded = if log == METADATA {
        log_dir.number == 0
    } else {
        logs.start.loads(log_dir.number)
    };
    let is_free = !log_dir.disk.listing.has(&destination.entry)
        || destination == copy.target
        || live_dir.is_some_and(|live_dir| live_dir.target == destination);
    // Setting the live directory aside would take a copy inside it along, so move single files
    // instead.
    let is_nested = live_dir.is_some_and(|live_dir| copy.target.is_within(&live_dir.target));
    if !is_loaded || !is_free {
        return Err(Obstacle::NoDestination.into());
    }
    let mut actions = Vec::new();
    let unusable = unusable_files(logs, log, copy)?;
    if let Some(live_dir) = live_dir.filter(|_| is_nested) {
        actions = move_files_up(logs, copy, live_dir, &unusable)?;
    } else {
        actions.extend(unusable.into_iter().map(Action::Replace));
        actions.extend(live_dir.map(|live_dir| Action::Replace(live_dir.target.clone())));
        if destination != copy.target {
            actions.push(Action::Return {
                from: copy.target.clone(),
                to: destination.clone(),
                size: 0,
                by: Transfer::Rename,
            });
        }
    }
    if let Some(id) = logs.topic_id(log).filter(|_| log != METADATA)
        && copy.topic_id.is_none()
    {
        actions.push(topic_id_file(&destination, id));
    }
    // The log start offset is only in this disk's checkpoint, and a start without the partition
    // drops that entry.
    let revives_deleted =
        log != METADATA && logs.checkpointed(log, &destination).reached() <= Some(0);
    for other in logs
        .start
        .loaded()
        .filter(|other| other.number != log_dir.number)
    {
        let checkpoint = other.target(CLEANER_OFFSETS);
        if logs.checkpointed(log, &checkpoint).cleaned_to.is_some() {
            actions.push(Action::MoveAside(checkpoint));
        }
    }
    Ok(Some(RecoveryPlan {
        sources: [copy.target.clone()].into(),
        actions,
        former_end: 0,
        revives_deleted,
    }))
}

/// Returns whether a log has never held a record. A log emptied by retention starts above offset 0.
fn has_never_had_records(logs: &LiveLogs<'_>, live_dir: &FoundDirectory) -> Result<bool, NotRead> {
    let mut snapshots = live_dir.files.iter().filter_map(|name| snapshot_in(name));
    if snapshots.any(|name| name != ZERO_CHECKPOINT) {
        return Ok(false);
    }
    for (base, file) in live_dir.segments() {
        let content = logs.search.content(&file, Look::Whole)?;
        if base > 0 || !matches!(content, Content::Empty | Content::Other) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the copy that has the records of all other copies, preferring the one with the most
/// files.
fn most_complete_copy<'a>(
    logs: &LiveLogs<'_>,
    copies: &[&'a FoundDirectory],
) -> Result<&'a FoundDirectory, PlanError> {
    let mut sorted = copies.to_vec();
    sorted.sort_by_key(|copy| core::cmp::Reverse(copy.files.len()));
    for copy in sorted {
        let mut covers_others = true;
        for other in copies.iter().filter(|other| other.target != copy.target) {
            covers_others = covers_others && has_all_records(logs.search, copy, other)?;
        }
        if covers_others {
            return Ok(copy);
        }
    }
    Err(Obstacle::CopiesDiffer.into())
}

/// Lists the files with which Kafka would not load the directory, or would misread it.
fn unusable_files(
    logs: &LiveLogs<'_>,
    log: LogName<'_>,
    copy: &FoundDirectory,
) -> Result<Vec<Target>, NotRead> {
    let mut unusable = Vec::new();
    if copy.topic_id.is_none() && copy.has(PARTITION_METADATA) {
        unusable.push(copy.target.file(PARTITION_METADATA));
    }
    // Kafka recovers the metadata log at every start.
    let Some((base, last)) = copy.segments().pop_last().filter(|_| log != METADATA) else {
        return Ok(unusable);
    };
    // A stray or a copy from a running node was never closed, but Kafka trusts it after a clean
    // shutdown. The zero padding of its time index would date the segment to 1970.
    let offset_index = segment_file(base, "index");
    let time_index = segment_file(base, "timeindex");
    if copy.files.contains(&time_index)
        && logs.search.last_time_ms(&copy.target.file(&time_index))? == Some(0)
    {
        unusable.push(copy.target.file(&time_index));
        // A missing offset index makes Kafka recover the segment, which would truncate a damaged
        // one.
        if copy.has(&offset_index) && !logs.search.extent(&last)?.is_broken {
            unusable.push(copy.target.file(&offset_index));
        }
    }
    Ok(unusable)
}

/// Moves the files of a nested copy up into the live directory. Records move last, so that the copy
/// is found again after an interruption.
fn move_files_up(
    logs: &LiveLogs<'_>,
    copy: &FoundDirectory,
    live_dir: &FoundDirectory,
    unusable: &[Target],
) -> Result<Vec<Action>, NotRead> {
    let old = (live_dir.files.iter()).filter(|name| is_kafkas(name) || copy.has(name));
    let old = old.map(|name| Action::Replace(live_dir.target.file(name)));
    let mut actions: Vec<Action> = old.collect();
    let (auxiliary, record_files): (Vec<_>, Vec<_>) =
        copy.files.iter().partition(|name| is_auxiliary(name));
    for name in auxiliary.into_iter().chain(record_files) {
        let from = copy.target.file(name);
        if !unusable.contains(&from) {
            actions.push(Action::Return {
                size: logs.search.size(&from)?,
                from,
                to: live_dir.target.file(name),
                by: Transfer::Rename,
            });
        }
    }
    Ok(actions)
}
