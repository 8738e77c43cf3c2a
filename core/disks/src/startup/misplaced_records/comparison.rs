//! Compares the misplaced files of one log with the log in service.
//!
//! Each file is a redundant copy, can be put back, or is reported with the obstacle that keeps it
//! in place. Files are not put back if the log has other records at their offsets, or if other
//! replicas may have moved on, because the replicas would then diverge.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::layout::QUORUM_STATE;

use super::found_files::FoundFile;
use super::logs::{LiveLogs, LogName, METADATA};
use super::recovery::{PlanError, RecoveryPlan};
use super::{segments, whole_directory};
use crate::node::names::{is_leftover, snapshot_in};
use crate::node::search::{Content, FoundDirectory, Kept, NotRead, Segments};
use crate::remedy::peers::Peers;
use crate::startup::misplaced_records::remedies::Obstacle;

/// The result of the comparison for one log.
#[derive(Default)]
pub(super) struct ComparisonResult {
    /// The offsets that the log lacks, by the entry that has them.
    pub(super) lacking: BTreeMap<Target, RangeInclusive<i64>>,
    /// The copies with records that retention or compaction has removed since.
    pub(super) outdated: BTreeSet<Target>,
    /// `None` if the log lacks nothing.
    pub(super) plan: Option<Result<RecoveryPlan, Obstacle>>,
}

struct Comparison<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    log: LogName<'a>,
    live_dir: Option<&'b FoundDirectory>,
    served: Segments,
    needed: Vec<FoundFile<'b>>,
    obstacle: Option<Obstacle>,
    outcome: ComparisonResult,
}

/// Compares the files with `log`, and plans their recovery. `obstacle` is a reason, if one is
/// already known, why no file may move.
pub(super) fn compare_with_log<'a>(
    logs: &LiveLogs<'a>,
    log: LogName<'a>,
    found_files: &[FoundFile<'_>],
    obstacle: Option<Obstacle>,
) -> Result<ComparisonResult, NotRead> {
    let live_dirs = logs.live_dirs(log)?;
    let live_dir = live_dirs.first().map(|live_dir| &**live_dir);
    let mut served = live_dir.map(FoundDirectory::segments).unwrap_or_default();
    let misplaced: BTreeSet<&Target> = found_files
        .iter()
        .map(|found_file| &found_file.file)
        .collect();
    served.retain(|_, file| !misplaced.contains(file));
    let mut comparison = Comparison {
        logs,
        log,
        live_dir,
        served,
        needed: Vec::new(),
        obstacle: obstacle.or((live_dirs.len() > 1).then_some(Obstacle::OtherError)),
        outcome: ComparisonResult::default(),
    };
    // Try to rename a whole directory first, which avoids comparing a large partition.
    if comparison.obstacle.is_none()
        && let Some(planned) = whole_directory::plan(logs, log, live_dir, found_files).transpose()
    {
        match comparison.check_replication(planned)? {
            Ok(plan) => {
                comparison.outcome.plan = Some(Ok(plan));
                return Ok(comparison.outcome);
            }
            Err(obstacle) => comparison.obstacle = Some(obstacle),
        }
    }
    for found_file in found_files {
        comparison.add(found_file)?;
    }
    if !comparison.needed.is_empty() {
        comparison.outcome.plan = Some(match (comparison.obstacle, live_dir) {
            (Some(obstacle), _) => Err(obstacle),
            (None, None) => Err(Obstacle::NoDestination),
            (None, Some(live_dir)) => {
                let served = core::mem::take(&mut comparison.served);
                comparison.check_replication(segments::plan(
                    logs,
                    log,
                    live_dir,
                    served,
                    &comparison.needed,
                ))?
            }
        });
    }
    Ok(comparison.outcome)
}

impl<'b> Comparison<'_, 'b> {
    /// Rejects a plan that could make replicas diverge. A replicated log may only return to the
    /// state in which the node left it: after a start without the records, replicas may have
    /// synchronised without them. The outer error is a read failure.
    fn check_replication(
        &self,
        planned: Result<RecoveryPlan, PlanError>,
    ) -> Result<Result<RecoveryPlan, Obstacle>, NotRead> {
        let plan = match planned {
            Ok(plan) => plan,
            Err(PlanError::Obstacle(obstacle)) => return Ok(Err(obstacle)),
            Err(PlanError::NotRead(reason)) => return Err(reason),
        };
        let is_expected_by_node = if self.log == METADATA {
            self.live_dir
                .is_none_or(|live_dir| !live_dir.has(QUORUM_STATE))
        } else {
            self.logs.checkpointed_end(self.log) > plan.former_end
        };
        if is_expected_by_node || !has_peers(self.logs, self.log) {
            Ok(Ok(plan))
        } else {
            Ok(Err(Obstacle::OtherReplicas))
        }
    }

    fn add(&mut self, found_file: &FoundFile<'b>) -> Result<(), NotRead> {
        let logs = self.logs;
        let log = self.log;
        let is_missing_records = logs.is_missing_records(log);
        let is_needed = match found_file.content {
            Content::Batches(_) => self.has_needed_records(found_file)?,
            Content::Snapshot => {
                let name = snapshot_in(found_file.file.name()).unwrap_or_default();
                let latest = logs.start.log.and_then(|log| log.snapshots.last());
                is_missing_records && latest.is_none_or(|latest| *latest.name < *name)
            }
            Content::Empty | Content::Other => {
                is_missing_records
                    && found_file.named_offset.as_ref() > self.served.keys().next_back()
            }
        };
        if is_needed {
            self.needed.push(found_file.clone());
        }
        Ok(())
    }

    /// Returns whether a file has records that the log should have but lacks.
    fn has_needed_records(&mut self, found_file: &FoundFile<'_>) -> Result<bool, NotRead> {
        let logs = self.logs;
        let log = self.log;
        let file = &found_file.file;
        let beside = self.live_dir.map_or(file, |live_dir| &live_dir.target);
        let is_missing_records = logs.is_missing_records(log);
        // A single segment that was renamed or moved, for example by `logrotate`.
        let is_moved_segment = found_file.named_offset.is_some()
            && !found_file.is_aside()
            && !(found_file.is_in_copy && found_file.directory.highest_epoch.is_some());
        let mut kept = Kept {
            segments: &self.served,
            from: logs.first_needed_offset(log, beside),
            counts_unserved: false,
        };
        // A log needs its last segment even if a snapshot has its records, or they are deleted.
        if is_missing_records && is_moved_segment && !is_leftover(file.name()) {
            kept.from = 0;
        }
        let mut difference = logs.search.compare(file, kept)?;
        if difference.lacking.is_some() && logs.search.extent(file)?.is_broken {
            // Also count the batches behind the damage, so that a copy of a damaged segment is
            // recognised as redundant.
            kept.counts_unserved = true;
            difference = logs.search.compare(file, kept)?;
        }
        let Some(offsets) = difference.lacking else {
            return Ok(false);
        };
        // A file of another log may have been copied here.
        if !found_file.is_in_copy && logs.is_copy(found_file)? {
            return Ok(false);
        }
        // Records below the first epoch have expired. A start without the first segments also trims
        // the epochs, but such segments were moved singly, not copied with their directory.
        let log_start = self
            .live_dir
            .and_then(|live_dir| live_dir.first_epoch_offset);
        let log_start = log_start.min(self.served.keys().next().copied());
        let is_expired = !is_moved_segment && Some(*offsets.end()) < log_start;
        let may_be_compacted = *offsets.end() < logs.compacted_to(log, beside)
            && Some(offsets.end()) < self.served.keys().next_back();
        if !difference.has_others && (is_expired || may_be_compacted && !difference.has_absent) {
            self.outcome
                .outdated
                .insert(found_file.reported_entry().clone());
            return Ok(false);
        }
        if difference.has_others {
            self.obstacle = Some(Obstacle::NewRecords);
        } else if may_be_compacted && !is_moved_segment && !is_missing_records {
            self.obstacle.get_or_insert(Obstacle::MayBeCompacted);
        }
        let range = self
            .outcome
            .lacking
            .entry(found_file.reported_entry().clone());
        let range = range.or_insert_with(|| offsets.clone());
        *range = *range.start().min(offsets.start())..=*range.end().max(offsets.end());
        Ok(true)
    }
}

/// Returns whether other nodes may have a replica of the log.
pub(super) fn has_peers(logs: &LiveLogs<'_>, log: LogName<'_>) -> bool {
    match logs.start.replica(log.topic, log.partition) {
        Some(replica) => replica.peers != Peers::None,
        None => !logs.start.is_only_voter(),
    }
}

impl LiveLogs<'_> {
    /// Returns whether some log in service has every record of the file.
    pub(super) fn is_copy(&self, found_file: &FoundFile<'_>) -> Result<bool, NotRead> {
        let Content::Batches(first) = found_file.content else {
            return Ok(false);
        };
        for log in self.logs_with_first_batch(first) {
            for live_dir in self.live_dirs(*log)? {
                let mut segments = live_dir.segments();
                segments.retain(|_, file| *file != found_file.file);
                let kept = Kept {
                    segments: &segments,
                    from: 0,
                    counts_unserved: false,
                };
                if self
                    .search
                    .compare(&found_file.file, kept)?
                    .lacking
                    .is_none()
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
