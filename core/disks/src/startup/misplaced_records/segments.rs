//! Plans the return of single segments and snapshots into a live directory.
//!
//! A live segment is replaced only by a file that has all its records. The affected indexes are set
//! aside first, so that Kafka rebuilds them. No plan is made if segments would overlap, if a
//! returned segment would follow a later leader epoch, or if aborted records could become visible.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::cmp::Reverse;

use krabka_format_formatter::internal::diagnostics::{Action, Target, Transfer};
use krabka_format_formatter::internal::layout::{LEADER_EPOCHS, PARTITION_METADATA};

use super::found_files::FoundFile;
use super::logs::{LiveLogs, LogName, METADATA};
use super::old_records;
use super::recovery::{PlanError, RecoveryPlan};
use crate::node::names::{find_snapshot_name, is_kafka_file_name};
use crate::node::search::{BatchSummary, Content, FoundDirectory, NotRead, ReferenceLog, Segments};
use crate::node::segment_file;
use crate::remedy::partitions::topic_id_file;
use crate::startup::misplaced_records::remedies::Obstacle;

const INDEXES: [&str; 3] = ["index", "timeindex", "txnindex"];

/// A misplaced file, and the offsets of the segment that it would become.
struct Candidate<'a> {
    found_file: &'a FoundFile<'a>,
    base: i64,
    end: i64,
    extent: BatchSummary,
    /// True if the file is part of a backup, or cannot be moved.
    must_stay: bool,
}

/// Candidates are placed by offset, the longest first. Among equal files, the cheapest to move
/// wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PlacementOrder {
    base: i64,
    end: Reverse<i64>,
    transfer: Transfer,
    path_length: usize,
}

/// A simulation of the log, with the candidates accepted so far.
struct SimulatedLog<'a, 'b> {
    logs: &'b LiveLogs<'a>,
    log: LogName<'a>,
    live_dir: &'b FoundDirectory,
    segments: Segments,
    returned: Vec<Candidate<'b>>,
    /// The live segments that will be set aside.
    replaced: Segments,
}

/// Plans the recovery. `segments` are in service, and each of `found_files` has something they
/// lack.
pub(super) fn plan<'a>(
    logs: &LiveLogs<'a>,
    log: LogName<'a>,
    live_dir: &FoundDirectory,
    segments: Segments,
    found_files: &[FoundFile<'_>],
) -> Result<RecoveryPlan, PlanError> {
    let mut simulation = SimulatedLog {
        logs,
        log,
        live_dir,
        segments,
        returned: Vec::new(),
        replaced: Segments::new(),
    };
    let former_end = simulation.end()?;
    let mut candidates = Vec::new();
    let mut snapshots = BTreeMap::new();
    for found_file in found_files {
        let candidate = simulation.candidate(found_file)?;
        match find_snapshot_name(found_file.file.name()) {
            Some(name) if found_file.content == Content::Snapshot => {
                snapshots.insert(name, candidate);
            }
            _ => candidates.push(candidate),
        }
    }
    candidates.sort_by_key(|candidate| PlacementOrder {
        base: candidate.base,
        end: Reverse(candidate.end),
        transfer: candidate.transfer(live_dir, candidate.must_stay),
        path_length: candidate.found_file.file.entry.len(),
    });
    let (broken, valid): (Vec<_>, Vec<_>) = candidates
        .into_iter()
        .partition(|candidate| candidate.extent.is_broken);
    for candidate in valid {
        simulation.try_insert(candidate)?;
    }
    simulation.require_no_fragments(&broken)?;
    if simulation.returned.is_empty() && snapshots.is_empty() {
        let obstacle = if broken.is_empty() {
            Obstacle::NoDestination
        } else {
            Obstacle::Damaged
        };
        return Err(obstacle.into());
    }
    simulation.require_free_destinations()?;
    let preparation = simulation.plan_preparation(former_end)?;
    let plan_with = |doubt| {
        let mut plan = RecoveryPlan {
            sources: BTreeSet::new(),
            actions: preparation.clone(),
            former_end,
            doubt,
        };
        for (name, snapshot) in &snapshots {
            snapshot.add_to(&mut plan, live_dir, name);
        }
        for segment in &simulation.returned {
            segment.add_to(&mut plan, live_dir, &segment_file(segment.base, "log"));
        }
        plan
    };
    let plain = plan_with(None);
    Ok(match old_records::check(logs, &plain.actions) {
        Ok(()) => plain,
        Err(doubt) => plan_with(Some(doubt)),
    })
}

impl Candidate<'_> {
    fn transfer(&self, live_dir: &FoundDirectory, keeps_source: bool) -> Transfer {
        if self.extent.is_gzipped {
            Transfer::Unpack
        } else if !keeps_source && self.found_file.file.directory == live_dir.target.directory {
            Transfer::Rename
        } else {
            Transfer::Copy
        }
    }

    fn add_to(&self, plan: &mut RecoveryPlan, live_dir: &FoundDirectory, name: &str) {
        let from = &self.found_file.file;
        let keeps_source = self.must_stay || plan.doubt.is_some();
        let by = self.transfer(live_dir, keeps_source);
        plan.sources
            .insert(self.found_file.reported_entry().clone());
        if *from == live_dir.target.child(name) {
            return;
        }
        plan.actions.push(Action::Return {
            from: from.clone(),
            to: live_dir.target.child(name),
            size: self.extent.size,
            except: Vec::new(),
            by,
        });
        // A source that Kafka would load beside its copy cannot stay.
        let is_loaded = from.parent() == live_dir.target && is_kafka_file_name(from.name());
        if by != Transfer::Rename && (is_loaded || !keeps_source && !self.found_file.is_aside()) {
            plan.actions.push(Action::Replace(from.clone()));
        }
    }
}

impl<'b> SimulatedLog<'_, 'b> {
    /// Returns the offset that the next record would get.
    fn end(&self) -> Result<i64, NotRead> {
        let Some((base, last)) = self.segments.last_key_value() else {
            return Ok(0);
        };
        Ok(self.logs.extent(last)?.end().unwrap_or(*base))
    }

    /// Returns the last segment with records before an offset.
    fn segment_before(&self, mut offset: i64) -> Result<Option<BatchSummary>, NotRead> {
        while let Some((base, file)) = self.segments.range(..offset).next_back() {
            offset = *base;
            let extent = self.logs.extent(file)?;
            if extent.last.is_some() {
                return Ok(Some(extent));
            }
        }
        Ok(None)
    }

    fn candidate(&self, found_file: &'b FoundFile<'b>) -> Result<Candidate<'b>, NotRead> {
        let mut extent = self.logs.extent(&found_file.file)?;
        let first = extent.first.as_ref().map(|batch| batch.base_offset);
        let first = first.or(found_file.named_offset).unwrap_or(0);
        // After compaction, a segment's first record may lie beyond the base offset in its name.
        let named = found_file
            .named_offset
            .or_else(|| self.logs.lost_segment_at(self.live_dir, first));
        let base = named.unwrap_or(first).min(first);
        let end = extent.end().unwrap_or(base);
        // An index stores the distance from the first offset in 32 bits.
        extent.is_broken |= i32::try_from(end.saturating_sub(base)).is_err();
        let source = found_file.directory;
        let is_backup = source.has_log_metadata()
            && !found_file.is_aside()
            && self.logs.served_by(&source.target).is_none();
        Ok(Candidate {
            must_stay: is_backup || !self.logs.search.can_move_from(&source.target),
            found_file,
            base,
            end,
            extent,
        })
    }

    fn lacks_records_of(&self, segments: &Segments, file: &Target) -> Result<bool, NotRead> {
        let kept = ReferenceLog {
            segments,
            start_offset: 0,
            includes_batches_after_damage: false,
        };
        Ok(self
            .logs
            .search
            .compare(file, kept)?
            .missing_offsets
            .is_some())
    }

    fn is_compacted_at(&self, offset: i64) -> bool {
        offset < self.logs.compacted_to(self.log, &self.live_dir.target)
    }

    /// Adds a segment, if the log still needs it.
    fn try_insert(&mut self, incoming: Candidate<'b>) -> Result<(), PlanError> {
        let file = &incoming.found_file.file;
        let end = self.end()?;
        let is_needed = match incoming.extent.first {
            Some(_) => self.lacks_records_of(&self.segments, file)?,
            None => incoming.base > end,
        };
        if !is_needed {
            return Ok(());
        }
        if let Some(preceding) = self.segment_before(incoming.base)? {
            // Each start raises the epoch, so a preceding segment with a higher epoch was written
            // after the candidate went missing.
            let epochs = preceding.last.as_ref().zip(incoming.extent.first.as_ref());
            if epochs.is_some_and(|(old, incoming)| {
                old.partition_leader_epoch > incoming.partition_leader_epoch
            }) {
                return Err(Obstacle::NewRecords.into());
            }
            if preceding.end() > Some(incoming.base) {
                return Err(Obstacle::CopiesDiffer.into());
            }
            // No checkpoint shows that the log ever reached these offsets, so the file may belong
            // to another log.
            let is_detached =
                incoming.base > end && incoming.end > self.logs.checkpointed_end(self.log);
            if is_detached && !self.is_compacted_at(end) && self.returned.is_empty() {
                return Ok(());
            }
        }
        let only_incoming = Segments::from([(incoming.base, file.clone())]);
        let overlapped = self
            .segments
            .extract_if(incoming.base..incoming.end, |_, _| true);
        for (base, old) in overlapped.collect::<Vec<_>>() {
            if self.lacks_records_of(&only_incoming, &old)? {
                return Err(Obstacle::CopiesDiffer.into());
            }
            self.replaced.insert(base, old);
        }
        self.segments.extend(only_incoming);
        self.returned.push(incoming);
        Ok(())
    }

    /// Refuses to return only one fragment of a split file, because the batch at the split would
    /// be lost. The operator must join the fragments first.
    fn require_no_fragments(&self, broken: &[Candidate<'_>]) -> Result<(), PlanError> {
        for fragment in broken {
            let is_split = self
                .returned
                .iter()
                .any(|incoming| incoming.base == fragment.base);
            if is_split && self.lacks_records_of(&self.segments, &fragment.found_file.file)? {
                return Err(Obstacle::Damaged.into());
            }
        }
        Ok(())
    }

    /// Refuses a destination that is the source of another file, as when two segments have swapped
    /// names. A rename never replaces a file, so the operator must resolve this.
    fn require_free_destinations(&self) -> Result<(), Obstacle> {
        let sources: BTreeSet<_> = self
            .returned
            .iter()
            .map(|incoming| &incoming.found_file.file)
            .collect();
        for incoming in &self.returned {
            let name = segment_file(incoming.base, "log");
            let destination = self.live_dir.target.child(&name);
            if incoming.found_file.file != destination && sources.contains(&destination) {
                return Err(Obstacle::NoDestination);
            }
        }
        Ok(())
    }

    /// Returns the base offsets of the segments that Kafka must recover. Only recovery rebuilds the
    /// index of aborted transactions, and a transaction may end in a later segment.
    fn segments_to_recover(&self) -> Result<BTreeSet<i64>, PlanError> {
        let mut recovered: BTreeSet<i64> =
            self.returned.iter().map(|incoming| incoming.base).collect();
        let Some(first) = self
            .returned
            .iter()
            .find(|incoming| incoming.extent.has_transactions)
        else {
            return Ok(recovered);
        };
        let mut open_at = None;
        for (base, file) in self.segments.clone().split_off(&first.base) {
            let extent = self.logs.extent(&file)?;
            let may_lack_marker = open_at
                .is_some_and(|end| extent.is_broken || base > end && !self.is_compacted_at(end));
            if may_lack_marker {
                return Err(Obstacle::OpenTransaction.into());
            }
            if !extent.is_broken {
                recovered.insert(base);
            }
            if let Some(end) = extent.end() {
                open_at = (!extent.open_producers.is_empty()).then_some(end);
            }
        }
        Ok(recovered)
    }

    /// Plans the actions that precede the return of the first file.
    fn plan_preparation(&mut self, former_end: i64) -> Result<Vec<Action>, PlanError> {
        let live_dir = self.live_dir;
        let log = self.log;
        let first = self.returned.first().map_or(0, |incoming| incoming.base);
        let last = self
            .returned
            .last()
            .filter(|incoming| incoming.end > former_end);
        let last_epoch =
            last.and_then(|incoming| Some(incoming.extent.last.as_ref()?.partition_leader_epoch));
        // A start without the last records lowers the checkpoint, and begins a new epoch at their
        // offsets.
        let is_forgotten = last.is_some() && self.logs.checkpointed_end(log) <= former_end;
        let has_restarted = is_forgotten && live_dir.highest_epoch > last_epoch;
        let mut names = Vec::new();
        if has_restarted {
            // With that epoch in the checkpoint, consumers would be told that the log was
            // truncated.
            names.push(LEADER_EPOCHS.into());
            if self.segment_before(first)?.is_none() {
                self.replaced
                    .extend(self.segments.extract_if(..first, |_, _| true));
            }
        }
        let mut unindexed = self.segments_to_recover()?;
        unindexed.extend(self.replaced.keys());
        for base in unindexed {
            for name in INDEXES.map(|suffix| segment_file(base, suffix)) {
                names.extend([alloc::format!("{name}.swap"), name]);
            }
        }
        // A segment hidden by a `.swap` file still occupies the destination name.
        for incoming in &self.returned {
            let name = segment_file(incoming.base, "log");
            let file = &live_dir.target.child(&name);
            if self.replaced.get(&incoming.base) != Some(file) && incoming.found_file.file != *file
            {
                names.push(name);
            }
        }
        let id = self.logs.topic_id(log);
        let new_id = id.filter(|_| live_dir.topic_id != id && log != METADATA);
        names.extend(new_id.map(|_| PARTITION_METADATA.into()));

        // Move the indexes first, because Kafka would misread a segment with another segment's
        // indexes.
        let auxiliary = names.iter().filter(|name| live_dir.has(name));
        let auxiliary = auxiliary.map(|name| live_dir.target.child(name));
        let leaving = auxiliary.chain(self.replaced.values().cloned());
        let mut actions: Vec<Action> = leaving.map(Action::Replace).collect();
        actions.extend(new_id.map(|id| topic_id_file(&live_dir.target, id)));
        Ok(actions)
    }
}
