//! Plans the return of a misplaced directory that holds a whole log.
//!
//! This applies only if the log has no live directory, or one that has never held a record, so
//! replacing it loses nothing. The most recent copy is chosen. Of equally recent copies, one must
//! have all records of the others, because copies are never merged.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Action, Target, Transfer};
use krabka_format_formatter::internal::layout::{
    CLEANER_OFFSETS, PARTITION_METADATA, ZERO_CHECKPOINT, is_aside,
};

use super::copies::{compare_recency, has_all_records};
use super::found_files::FoundFile;
use super::logs::{LiveLogs, LogName, METADATA};
use super::old_records;
use super::recovery::{PlanError, RecoveryPlan};
use crate::node::names::{find_snapshot_name, is_auxiliary, is_kafka_file_name};
use crate::node::search::{Content, FoundDirectory, NotRead, SearchDepth};
use crate::node::segment_file;
use crate::remedy::partitions::topic_id_file;
use crate::startup::LogDir;
use crate::startup::misplaced_records::remedies::Obstacle;

/// Returns `None` if the log must be recovered segment by segment.
pub(super) fn plan(
    logs: &LiveLogs<'_>,
    log: LogName<'_>,
    live_dir: Option<&FoundDirectory>,
    found_files: &[FoundFile<'_>],
) -> Result<Option<RecoveryPlan>, PlanError> {
    // A directory that has lost only its segments still knows the log start offset, and must stay.
    if log != METADATA
        && logs.is_missing_records(log)
        && live_dir.is_some_and(|live_dir| live_dir.highest_epoch.is_some())
    {
        return Ok(None);
    }
    let mut copies = BTreeMap::new();
    for found_file in found_files {
        if live_dir.is_some_and(|live_dir| live_dir.target == found_file.directory.target) {
            return Ok(None);
        }
        // Segments without auxiliary files are better moved into the live directory, which has
        // those files.
        if found_file.is_in_copy && (live_dir.is_none() || found_file.directory.has_log_metadata())
        {
            copies.insert(&found_file.directory.target, found_file.directory);
        }
    }
    if copies.is_empty()
        || !live_dir.map_or(Ok(true), |live_dir| has_never_had_records(logs, live_dir))?
    {
        return Ok(None);
    }
    let copy = current_copy(logs, copies.into_values().collect())?;
    let planner = Planner {
        logs,
        log,
        live_dir,
        copy,
    };
    let own_disk = logs.disk(&copy.target).ok_or(Obstacle::NoDestination)?;
    if planner.may_move()? && planner.can_serve_from(own_disk) {
        let plan = planner.plan(own_disk, Transfer::Rename)?;
        if plan.doubt.is_none() {
            return Ok(Some(plan));
        }
    }
    // The log's former disk has the checkpoint with its start offset.
    let mut disks = planner.former_disk().into_iter().chain([own_disk]);
    let log_dir = disks.find(|log_dir| planner.can_serve_from(*log_dir));
    Ok(Some(planner.plan(
        log_dir.ok_or(Obstacle::NoDestination)?,
        Transfer::Copy,
    )?))
}

struct Planner<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    log: LogName<'b>,
    live_dir: Option<&'b FoundDirectory>,
    copy: &'b FoundDirectory,
}

impl<'a> Planner<'a, '_> {
    /// Returns false if the copy cannot be moved, or is part of a backup of a whole log directory.
    fn may_move(&self) -> Result<bool, NotRead> {
        let search = self.logs.search;
        let parent = self.copy.target.parent();
        let is_in_backup = !parent.entry.is_empty()
            && !is_aside(parent.first_component())
            && self.logs.directory(&parent)?.meta_properties.is_some();
        Ok(!is_in_backup
            && search.can_move_from(&parent)
            && search.can_move_from(&self.copy.target))
    }

    fn former_disk(&self) -> Option<LogDir<'a>> {
        let startup = self.logs.startup;
        match self.live_dir {
            Some(live_dir) => self.logs.disk(&live_dir.target),
            None if self.log == METADATA => startup.disk(0),
            // After an unfinished move, the disk of the future log has an entry too, but a lower one.
            None => {
                let name = self.log.directory_name();
                let disks = startup.data_dirs();
                let with_entry = disks.filter(|log_dir| log_dir.disk.offsets.contains_key(&name));
                with_entry.max_by_key(|log_dir| {
                    let entry = self.logs.checkpointed(self.log, &log_dir.target(""));
                    (entry.known_end(), entry.log_start)
                })
            }
        }
    }

    fn can_serve_from(&self, log_dir: LogDir<'_>) -> bool {
        let destination = log_dir.target(&self.log.directory_name());
        let is_loaded = if self.log == METADATA {
            log_dir.number == 0
        } else {
            self.logs.startup.is_data_dir(log_dir.number)
        };
        let is_free = !log_dir.disk.listing.has(&destination.entry)
            || destination == self.copy.target
            || self
                .live_dir
                .is_some_and(|live_dir| live_dir.target == destination);
        is_loaded && is_free
    }

    fn plan(&self, log_dir: LogDir<'_>, by: Transfer) -> Result<RecoveryPlan, NotRead> {
        let logs = self.logs;
        let destination = log_dir.target(&self.log.directory_name());
        let mut actions = self.transfer(&destination, by)?;
        if let Some(id) = logs.topic_id(self.log).filter(|_| self.log != METADATA)
            && self.copy.topic_id.is_none()
        {
            actions.push(topic_id_file(&destination, id));
        }
        for other in logs
            .startup
            .data_dirs()
            .filter(|other| other.number != log_dir.number)
        {
            let checkpoint = other.target(CLEANER_OFFSETS);
            if logs
                .checkpointed(self.log, &checkpoint)
                .cleaned_to
                .is_some()
            {
                actions.push(Action::MoveAside(checkpoint));
            }
        }
        Ok(RecoveryPlan {
            sources: [self.copy.target.clone()].into(),
            doubt: old_records::check(logs, &actions).err(),
            actions,
            former_end: 0,
        })
    }

    /// Lists the actions that bring the usable files of the copy to `destination`.
    fn transfer(&self, destination: &Target, by: Transfer) -> Result<Vec<Action>, NotRead> {
        let source = &self.copy.target;
        let unusable = unusable_files(self.logs, self.log, self.copy)?;
        // Setting the live directory aside would take a copy inside it along.
        if let Some(live_dir) = self
            .live_dir
            .filter(|live_dir| source.is_within(&live_dir.target))
        {
            return transfer_files(self.logs, self.copy, live_dir, &unusable, by);
        }
        let is_copied = by == Transfer::Copy && destination != source;
        let mut actions = Vec::new();
        let mut except = Vec::new();
        if is_copied {
            except.extend(unusable.iter().map(|file| file.name().into()));
        } else {
            actions.extend(unusable.iter().cloned().map(Action::Replace));
        }
        actions.extend(
            self.live_dir
                .map(|live_dir| Action::Replace(live_dir.target.clone())),
        );
        if destination != source {
            actions.push(Action::Return {
                from: source.clone(),
                to: destination.clone(),
                size: 0,
                except,
                by,
            });
        }
        Ok(actions)
    }
}

/// Returns whether a log has never held a record. A log emptied by retention starts above offset 0.
fn has_never_had_records(logs: &LiveLogs<'_>, live_dir: &FoundDirectory) -> Result<bool, NotRead> {
    let mut snapshots = live_dir
        .files
        .iter()
        .filter_map(|name| find_snapshot_name(name));
    if snapshots.any(|name| name != ZERO_CHECKPOINT) {
        return Ok(false);
    }
    for (base, file) in live_dir.segments() {
        let content = logs.search.content(&file, SearchDepth::Full)?;
        if base > 0 || !matches!(content, Content::Empty | Content::Other) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the most recent copy that has the records of all equally recent ones, preferring the one
/// with the most files.
fn current_copy<'a>(
    logs: &LiveLogs<'_>,
    mut copies: Vec<&'a FoundDirectory>,
) -> Result<&'a FoundDirectory, PlanError> {
    // The epochs of a copy without the topic id may be those of another topic. So that copy never
    // beats one with the id, although it can leave the choice open.
    let has_id = copies.iter().any(|copy| copy.topic_id.is_some());
    let is_eligible = |copy: &FoundDirectory| copy.topic_id.is_some() == has_id;
    let mut eligible = copies.clone();
    eligible.retain(|copy| is_eligible(copy));
    copies.retain(|copy| {
        eligible
            .iter()
            .all(|other| compare_recency(copy, other).is_ge())
    });
    copies.sort_by_key(|copy| core::cmp::Reverse(copy.files.len()));
    for copy in copies.iter().filter(|copy| is_eligible(copy)) {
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
        unusable.push(copy.target.child(PARTITION_METADATA));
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
        && logs.search.last_time_ms(&copy.target.child(&time_index))? == Some(0)
    {
        unusable.push(copy.target.child(&time_index));
        // A missing offset index makes Kafka recover the segment, which would truncate a damaged
        // one.
        if copy.has(&offset_index) && !logs.extent(&last)?.is_broken {
            unusable.push(copy.target.child(&offset_index));
        }
    }
    Ok(unusable)
}

/// Brings the files of a nested copy into the live directory. Records come last, so that the copy
/// is found again after an interruption.
fn transfer_files(
    logs: &LiveLogs<'_>,
    copy: &FoundDirectory,
    live_dir: &FoundDirectory,
    unusable: &[Target],
    by: Transfer,
) -> Result<Vec<Action>, NotRead> {
    let old = (live_dir.files.iter()).filter(|name| is_kafka_file_name(name) || copy.has(name));
    let old = old.map(|name| Action::Replace(live_dir.target.child(name)));
    let mut actions: Vec<Action> = old.collect();
    let (auxiliary, record_files): (Vec<_>, Vec<_>) =
        copy.files.iter().partition(|name| is_auxiliary(name));
    for name in auxiliary.into_iter().chain(record_files) {
        let from = copy.target.child(name);
        if !unusable.contains(&from) {
            actions.push(Action::Return {
                size: logs.search.size(&from)?,
                except: Vec::new(),
                from,
                to: live_dir.target.child(name),
                by,
            });
        }
    }
    Ok(actions)
}
