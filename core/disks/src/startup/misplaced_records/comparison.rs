//! Compares the misplaced files of one log with the log in service.
//!
//! Each file is a redundant copy, can be put back, or is reported with the obstacle that keeps it
//! in place. Files are not put back if the log has other records at their offsets, or if other
//! replicas may have moved on, because the replicas would then diverge.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::layout::QUORUM_STATE;
use krabka_format_formatter::internal::partition_name::PartitionName;

use super::evidence::Evidence;
use super::found_files::FoundFile;
use super::logs::{LiveLogs, LogName, METADATA};
use super::recovery::{PlanError, RecoveryPlan};
use super::{segments, whole_directory};
use crate::node::names::{find_snapshot_name, is_leftover};
use crate::node::search::{Content, Difference, FoundDirectory, NotRead, ReferenceLog, Segments};
use crate::startup::misplaced_records::remedies::{Doubt, Obstacle};

/// The result of the comparison for one log.
#[derive(Default)]
pub(super) struct ComparisonResult {
    /// The offsets that the log lacks, by the entry that has them.
    pub(super) lacking: BTreeMap<Target, RangeInclusive<i64>>,
    /// The copies with records that retention or compaction has removed since.
    pub(super) outdated: BTreeSet<Target>,
    /// The entries among `lacking` that are no sign of a loss: the log is intact, and their records
    /// are foreign or may have been deleted.
    pub(super) backups: BTreeSet<Target>,
    /// `None` if the log lacks nothing.
    pub(super) plan: Option<Result<RecoveryPlan, Obstacle>>,
}

#[derive(Default)]
struct Candidates<'a> {
    files: Vec<FoundFile<'a>>,
    /// True if the log has other records at some of their offsets.
    has_conflict: bool,
}

struct Comparison<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    log: LogName<'a>,
    live_dir: Option<&'b FoundDirectory>,
    served: Segments,
    /// The files whose records the log is shown to have lost.
    proven: Candidates<'b>,
    /// The other files with records that the log lacks.
    doubtful: Candidates<'b>,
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
    let mut served = live_dir.map_or_default(FoundDirectory::segments);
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
        proven: Candidates::default(),
        doubtful: Candidates::default(),
        obstacle: obstacle.or((live_dirs.len() > 1).then_some(Obstacle::OtherError)),
        outcome: ComparisonResult::default(),
    };
    let id = logs.topic_id(log);
    let has_other_topic_id =
        live_dir.is_some_and(|live_dir| live_dir.topic_id.is_some() && live_dir.topic_id != id);
    let original = found_files
        .iter()
        .find(|found| id.is_some() && found.directory.topic_id == id);
    if has_other_topic_id && original.is_some() && log != METADATA {
        comparison.obstacle = Some(Obstacle::NameTaken);
    }
    // Try to rename a whole directory first, which avoids comparing a large partition.
    if comparison.obstacle.is_none()
        && let Some(planned) = whole_directory::plan(logs, log, live_dir, found_files).transpose()
    {
        match comparison.check_replication(planned)? {
            Ok(plan) => {
                comparison.describe_directory(&plan)?;
                comparison.outcome.plan = Some(Ok(plan));
                return Ok(comparison.outcome);
            }
            Err(obstacle) => comparison.obstacle = Some(obstacle),
        }
    }
    for found_file in found_files {
        comparison.add(found_file)?;
    }
    // Files with evidence are planned first and separately, so that a repair without consent never
    // includes an old backup.
    let mut candidates = [&comparison.proven, &comparison.doubtful].into_iter();
    if let Some(candidates) = candidates.find(|candidates| !candidates.files.is_empty()) {
        comparison.outcome.plan = Some(comparison.plan(candidates)?);
    }
    Ok(comparison.outcome)
}

impl<'b> Comparison<'_, 'b> {
    /// Plans the return of single files. The outer error is a read failure.
    fn plan(&self, candidates: &Candidates<'_>) -> Result<Result<RecoveryPlan, Obstacle>, NotRead> {
        let conflict = candidates.has_conflict.then_some(Obstacle::NewRecords);
        let conflict = conflict.filter(|_| self.obstacle != Some(Obstacle::NameTaken));
        match (conflict.or(self.obstacle), self.live_dir) {
            (Some(obstacle), _) => Ok(Err(obstacle)),
            (None, None) => Ok(Err(Obstacle::NoDestination)),
            (None, Some(live_dir)) => self.check_replication(segments::plan(
                self.logs,
                self.log,
                live_dir,
                self.served.clone(),
                &candidates.files,
            )),
        }
    }

    /// Notes the offsets of a whole directory that needs consent, so that the finding names them.
    fn describe_directory(&mut self, plan: &RecoveryPlan) -> Result<(), NotRead> {
        for source in plan.sources.iter().filter(|_| plan.doubt.is_some()) {
            let copy = self.logs.directory(source)?;
            let log_start = copy.first_epoch_offset.filter(|_| self.log != METADATA);
            let first = self.logs.first_offset(&copy)?.max(log_start.unwrap_or(0));
            let offsets = first..=self.logs.end_offset(&copy)?.saturating_sub(1);
            if !offsets.is_empty() {
                self.outcome.lacking.insert(source.clone(), offsets);
            }
            if plan.doubt == Some(Doubt::Origin) && self.may_be_backup(source) {
                self.outcome.backups.insert(source.clone());
            }
        }
        Ok(())
    }

    /// Returns whether the log is intact, and the directory is not one that Kafka has loaded.
    fn may_be_backup(&self, directory: &Target) -> bool {
        let is_partition = directory.entry == directory.first_component()
            && PartitionName::parse(directory.first_component()).is_some();
        self.live_dir.is_some() && !self.logs.is_missing_records(self.log) && !is_partition
    }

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
        if is_expected_by_node || !self.logs.has_peers(self.log) {
            Ok(Ok(plan))
        } else {
            Ok(Err(Obstacle::OtherReplicas))
        }
    }

    /// Records a file as proven or doubtful, if the log needs it.
    fn add(&mut self, found_file: &FoundFile<'b>) -> Result<(), NotRead> {
        let logs = self.logs;
        let log = self.log;
        let is_missing_records = logs.is_missing_records(log);
        let mut difference = Difference::default();
        let is_needed = match found_file.content {
            Content::Batches(_) => {
                difference = self.difference(found_file)?;
                difference.missing_offsets.is_some()
            }
            Content::Snapshot => {
                let name = find_snapshot_name(found_file.file.name()).unwrap_or_default();
                let latest = logs.startup.log.and_then(|log| log.snapshots.last());
                is_missing_records && latest.is_none_or(|latest| *latest.name < *name)
            }
            Content::Empty | Content::Other => {
                is_missing_records
                    && found_file.named_offset.as_ref() > self.served.keys().next_back()
            }
        };
        if !is_needed {
            return Ok(());
        }
        let proof = match self.live_dir {
            Some(live_dir) => Evidence { logs, log }.for_file(&found_file.file, live_dir),
            None => Err(Doubt::Origin),
        };
        if let Some(offsets) = &difference.missing_offsets {
            // Retention and compaction only remove records below the active segment.
            let may_be_removed =
                !difference.has_conflicts && Some(offsets.end()) < self.served.keys().next_back();
            let is_backup = match &proof {
                Ok(()) => false,
                Err(Doubt::Origin) if self.may_be_backup(&found_file.directory.target) => true,
                Err(_) => may_be_removed && !is_missing_records,
            };
            self.outcome
                .add_lacking(found_file.reported_entry(), offsets, is_backup);
        }
        let candidates = if proof.is_ok() {
            &mut self.proven
        } else {
            &mut self.doubtful
        };
        candidates.has_conflict |= difference.has_conflicts;
        candidates.files.push(found_file.clone());
        Ok(())
    }

    /// Returns the records of a file that the log lacks, unless the file is an outdated copy.
    fn difference(&mut self, found_file: &FoundFile<'_>) -> Result<Difference, NotRead> {
        let logs = self.logs;
        let log = self.log;
        let file = &found_file.file;
        let beside = self.live_dir.map_or(file, |live_dir| &live_dir.target);
        let is_missing_records = logs.is_missing_records(log);
        // A single segment that was renamed or moved, for example by `logrotate`.
        let is_moved_segment = found_file.named_offset.is_some()
            && !found_file.is_aside()
            && !(found_file.is_in_copy && found_file.directory.highest_epoch.is_some());
        let mut kept = ReferenceLog {
            segments: &self.served,
            start_offset: logs.first_needed_offset(log, beside),
            includes_batches_after_damage: false,
        };
        // A log needs its last segment even if a snapshot has its records, or they are deleted.
        if is_missing_records && is_moved_segment && !is_leftover(file.name()) {
            kept.start_offset = 0;
        }
        let mut difference = logs.search.compare(file, kept)?;
        if difference.missing_offsets.is_some() && logs.extent(file)?.is_broken {
            // Also count the batches behind the damage, so that a copy of a damaged segment is
            // recognised as redundant.
            kept.includes_batches_after_damage = true;
            difference = logs.search.compare(file, kept)?;
        }
        // A file of another log may have been copied here.
        if difference.missing_offsets.is_none()
            || !found_file.is_in_copy && logs.is_copy(found_file)?
        {
            return Ok(Difference::default());
        }
        // After a start without the first segments, their loss looks like retention. A single moved
        // segment below the log start offset is therefore still offered, with consent.
        let is_removed = self
            .live_dir
            .is_some_and(|live_dir| logs.has_removed(log, live_dir, kept, &difference));
        // A copy itself shows that the records before its first leader epoch were deleted.
        let last_lacking = difference
            .missing_offsets
            .as_ref()
            .map(|offsets| *offsets.end());
        let is_expired = found_file.is_in_copy
            && log != METADATA
            && last_lacking < found_file.directory.first_epoch_offset;
        if is_expired || is_removed && !(is_moved_segment && difference.has_uncovered_offsets) {
            self.outcome
                .outdated
                .insert(found_file.reported_entry().clone());
            return Ok(Difference::default());
        }
        Ok(difference)
    }
}

impl ComparisonResult {
    /// An entry is a backup only if all its files are.
    fn add_lacking(&mut self, entry: &Target, offsets: &RangeInclusive<i64>, is_backup: bool) {
        if !is_backup {
            self.backups.remove(entry);
        } else if !self.lacking.contains_key(entry) {
            self.backups.insert(entry.clone());
        }
        let range = self
            .lacking
            .entry(entry.clone())
            .or_insert_with(|| offsets.clone());
        *range = *range.start().min(offsets.start())..=*range.end().max(offsets.end());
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
                let kept = ReferenceLog {
                    segments: &segments,
                    start_offset: 0,
                    includes_batches_after_damage: false,
                };
                if self
                    .search
                    .compare(&found_file.file, kept)?
                    .missing_offsets
                    .is_none()
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
