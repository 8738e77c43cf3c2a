//! What becomes of the pieces of one log: they are copies, they come back, or they stay and are named.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::found_files::Piece;
use super::logs::{LogName, Logs, METADATA};
use super::recovery::{Plan, Stop};
use super::{segments, whole_directory};
use crate::layout::QUORUM_STATE;
use crate::node::names::{is_leftover, snapshot_in};
use crate::node::search::{Content, FoundDirectory, Kept, NotRead, Segments};
use crate::remedy::Target;
use crate::remedy::elsewhere::Obstacle;
use crate::remedy::peers::Peers;

/// The pieces of a log, compared with what it serves.
#[derive(Default)]
pub(super) struct Outcome {
    /// The offsets that the log lacks, by the entry that has them.
    pub(super) lacking: BTreeMap<Target, RangeInclusive<i64>>,
    /// The copies with records that retention or compaction has removed since.
    pub(super) outdated: BTreeSet<Target>,
    /// `None` if the log lacks nothing.
    pub(super) plan: Option<Result<Plan, Obstacle>>,
}

struct Comparison<'a, 'b> {
    logs: &'b Logs<'a>,
    log: LogName<'a>,
    home: Option<&'b FoundDirectory>,
    served: Segments,
    needed: Vec<Piece<'b>>,
    obstacle: Option<Obstacle>,
    outcome: Outcome,
}

/// `obstacle` is what is known to keep all pieces in their places.
pub(super) fn judge<'a>(
    logs: &Logs<'a>,
    log: LogName<'a>,
    pieces: &[Piece<'_>],
    obstacle: Option<Obstacle>,
) -> Result<Outcome, NotRead> {
    let homes = logs.homes(log)?;
    let home = homes.first().map(|home| &**home);
    let mut served = home.map(FoundDirectory::segments).unwrap_or_default();
    let misplaced: BTreeSet<&Target> = pieces.iter().map(|piece| &piece.file).collect();
    served.retain(|_, file| !misplaced.contains(file));
    let mut comparison = Comparison {
        logs,
        log,
        home,
        served,
        needed: Vec::new(),
        obstacle: obstacle.or((homes.len() > 1).then_some(Obstacle::OtherFault)),
        outcome: Outcome::default(),
    };
    // A rename needs no comparison, however large the partition is.
    if comparison.obstacle.is_none() {
        let planned = whole_directory::plan(logs, log, home, pieces).transpose();
        match planned
            .map(|planned| comparison.allowed(planned))
            .transpose()?
        {
            None => {}
            Some(Err(obstacle)) => comparison.obstacle = Some(obstacle),
            plan => {
                return Ok(Outcome {
                    plan,
                    ..comparison.outcome
                });
            }
        }
    }
    for piece in pieces {
        comparison.add(piece)?;
    }
    if !comparison.needed.is_empty() {
        comparison.outcome.plan = Some(match (comparison.obstacle, home) {
            (Some(obstacle), _) => Err(obstacle),
            (None, None) => Err(Obstacle::NoPlace),
            (None, Some(home)) => {
                let served = core::mem::take(&mut comparison.served);
                comparison.allowed(segments::plan(logs, log, home, served, &comparison.needed))?
            }
        });
    }
    Ok(comparison.outcome)
}

impl<'b> Comparison<'_, 'b> {
    /// With other replicas, a log may only return to the state in which the node has left it. After a
    /// start without the records, the others may have followed this one, or the reverse.
    fn allowed(&self, planned: Result<Plan, Stop>) -> Result<Result<Plan, Obstacle>, NotRead> {
        let plan = match planned {
            Ok(plan) => plan,
            Err(Stop::Obstacle(obstacle)) => return Ok(Err(obstacle)),
            Err(Stop::NotRead(why)) => return Err(why),
        };
        let is_awaited = if self.log == METADATA {
            self.home.is_none_or(|home| !home.has(QUORUM_STATE))
        } else {
            self.logs.reached(self.log) > plan.former_end
        };
        if is_awaited || !has_peers(self.logs, self.log) {
            Ok(Ok(plan))
        } else {
            Ok(Err(Obstacle::OtherReplicas))
        }
    }

    fn add(&mut self, piece: &Piece<'b>) -> Result<(), NotRead> {
        let (logs, log) = (self.logs, self.log);
        let is_wanting = logs.is_wanting(log);
        let is_needed = match piece.content {
            Content::Batches(_) => self.compare(piece)?,
            Content::Snapshot => {
                let name = snapshot_in(piece.file.name()).unwrap_or_default();
                let latest = logs.start.log.and_then(|log| log.snapshots.last());
                is_wanting && latest.is_none_or(|latest| *latest.name < *name)
            }
            Content::Empty | Content::Other => {
                is_wanting && piece.named_offset.as_ref() > self.served.keys().next_back()
            }
        };
        if is_needed {
            self.needed.push(piece.clone());
        }
        Ok(())
    }

    /// Returns whether a piece has records that the log should have, and lacks.
    fn compare(&mut self, piece: &Piece<'_>) -> Result<bool, NotRead> {
        let (logs, log, file) = (self.logs, self.log, &piece.file);
        let beside = self.home.map_or(file, |home| &home.target);
        let is_wanting = logs.is_wanting(log);
        let is_rotated = piece.named_offset.is_some()
            && !piece.is_aside()
            && !(piece.is_of_copy && piece.directory.highest_epoch.is_some());
        let mut kept = Kept {
            segments: &self.served,
            from: logs.floor(log, beside),
            counts_unserved: false,
        };
        // A log needs its last segment even if a snapshot has its records, or they are deleted.
        if is_wanting && is_rotated && !is_leftover(file.name()) {
            kept.from = 0;
        }
        let mut difference = logs.search.compare(file, kept)?;
        if difference.lacking.is_some() && logs.search.extent(file)?.is_broken {
            // The copy of a damaged segment has nothing that the segment lacks.
            kept.counts_unserved = true;
            difference = logs.search.compare(file, kept)?;
        }
        let Some(offsets) = difference.lacking else {
            return Ok(false);
        };
        // A file of another log may have been copied here.
        if !piece.is_of_copy && logs.is_copy(piece)? {
            return Ok(false);
        }
        // Retention shortens the list of epochs. So does a start without the first segments, but
        // then they were moved, and not copied with their directory.
        let beginning = self.home.and_then(|home| home.first_epoch_offset);
        let beginning = beginning.min(self.served.keys().next().copied());
        let is_expired = !is_rotated && Some(*offsets.end()) < beginning;
        let may_be_compacted = *offsets.end() < logs.compacted_to(log, beside)
            && Some(offsets.end()) < self.served.keys().next_back();
        if !difference.has_others && (is_expired || may_be_compacted && !difference.has_absent) {
            self.outcome.outdated.insert(piece.place().clone());
            return Ok(false);
        }
        if difference.has_others {
            self.obstacle = Some(Obstacle::NewRecords);
        } else if may_be_compacted && !is_rotated && !is_wanting {
            self.obstacle.get_or_insert(Obstacle::MayBeCompacted);
        }
        let known = self.outcome.lacking.entry(piece.place().clone());
        let known = known.or_insert_with(|| offsets.clone());
        *known = *known.start().min(offsets.start())..=*known.end().max(offsets.end());
        Ok(true)
    }
}

pub(super) fn has_peers(logs: &Logs<'_>, log: LogName<'_>) -> bool {
    match logs.start.replica(log.topic, log.partition) {
        Some(replica) => replica.peers != Peers::None,
        None => !logs.start.is_only_voter(),
    }
}

impl Logs<'_> {
    /// Returns whether any log in service has all records of a piece.
    pub(super) fn is_copy(&self, piece: &Piece<'_>) -> Result<bool, NotRead> {
        let Content::Batches(first) = piece.content else {
            return Ok(false);
        };
        for log in self.beginning_with(first) {
            for home in self.homes(*log)? {
                let mut segments = home.segments();
                segments.retain(|_, file| *file != piece.file);
                let kept = Kept {
                    segments: &segments,
                    from: 0,
                    counts_unserved: false,
                };
                if self.search.compare(&piece.file, kept)?.lacking.is_none() {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}
