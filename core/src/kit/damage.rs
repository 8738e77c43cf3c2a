//! What is left of a damaged replica. Kafka would cut it at the first damage, or serve it with a batch
//! that no follower can fetch.

use alloc::vec::Vec;
use core::ops::Range;

use super::offsets::Offsets;
use super::schema::Flaw;
use crate::Code;
use crate::node::search::{NotRead, Search, Sifted};
use crate::node::{LogEnd, NO_EPOCH, PartitionFacts, PartitionFiles, Segment};
use crate::remedy::{ByteRange, Target};
use crate::rules::start::Reach;

/// The faults of a replica that a salvage ends.
pub(super) const MENDED: [Code; 9] = [
    Code::AbortedRecordsServed,
    Code::CutAtStart,
    Code::DamagedBatch,
    Code::EpochCheckpoint,
    Code::PartitionShort,
    Code::RecordsMissing,
    Code::SegmentsOverlap,
    Code::TornAfterCleanShutdown,
    Code::WrongIndex,
];

/// Those of them that cost no record.
const OF_INDEXES: [Code; 2] = [Code::AbortedRecordsServed, Code::WrongIndex];

/// The sound batches of a log so far.
struct Sound {
    first: i64,
    end: LogEnd,
    holes: Vec<Range<i64>>,
    /// True if offsets that are left out now are lost, and not compacted.
    is_after_damage: bool,
    flaw: Flaw,
}

impl Sound {
    fn add(&mut self, offsets: &Range<i64>, epoch: Option<i32>) {
        if core::mem::take(&mut self.is_after_damage) {
            self.holes.push(self.end.offset..offsets.start);
        }
        self.end = LogEnd {
            epoch: epoch.unwrap_or(self.end.epoch),
            offset: offsets.end,
        };
    }

    fn add_sifted(&mut self, segment: &Segment, sifted: Sifted) {
        self.flaw.misfits = self.flaw.misfits.saturating_add(sifted.misfits);
        let mut kept = Vec::new();
        for stretch in sifted.stretches {
            let Range { start, end } = stretch.bytes;
            self.is_after_damage |= start > 0;
            self.add(&stretch.offsets, Some(stretch.epoch));
            kept.push(ByteRange { start, end });
        }
        self.is_after_damage |= kept.last().map_or(0, |last| last.end) < segment.size;
        // An empty last segment would put the end of the log behind offsets that it does not have.
        let stays = !kept.is_empty() || segment.base == self.first;
        if !stays || ByteRange::total(&kept) < segment.size {
            self.flaw
                .salvage
                .segments
                .insert(segment.name.clone(), stays.then_some(kept));
        }
    }
}

/// Lists the segments, each with the offsets that it may have.
fn with_bounds<'a>(facts: &'a PartitionFacts, reach: &Reach) -> Vec<(&'a Segment, Range<i64>)> {
    let mut next_bases = facts.segments.iter().skip(1).map(|it| it.base);
    let bounded = |segment: &'a Segment| {
        // Compaction leaves the end of a log alone. A changed offset there would make it look the longest.
        let jump = segment
            .batches
            .last_jump
            .filter(|_| reach.checkpointed.reached() != Some(segment.end()));
        let end = next_bases
            .next()
            .or(jump)
            .unwrap_or(segment.base.saturating_add(i32::MAX.into()));
        (segment, segment.base..end)
    };
    facts.segments.iter().map(bounded).collect()
}

fn is_damaged(segment: &Segment, bounds: &Range<i64>, files: &PartitionFiles) -> bool {
    let walk = &segment.batches;
    let is_unknown =
        |epoch: Option<i32>, offset| epoch.is_some_and(|it| !files.knows_epoch(it, offset));
    walk.damage.is_some()
        || walk.rest.is_some()
        || segment.end() > bounds.end
        || walk.has_falling_epoch
        || is_unknown(walk.first_epoch, segment.base)
        || is_unknown(walk.epoch, segment.end().saturating_sub(1))
}

/// Reads the damaged segments again, and makes `reach` that of the salvaged log.
pub(super) fn examine(
    search: &Search<'_>,
    partition: &Target,
    facts: &PartitionFacts,
    reach: &mut Reach,
) -> Result<Option<Flaw>, NotRead> {
    let (segments, files) = (with_bounds(facts, reach), &facts.files);
    let lacks_epochs = matches!(files.first_epoch, Some(Err(_)));
    let has_faults = !reach.faults.is_empty() || lacks_epochs;
    if !has_faults
        && !segments
            .iter()
            .any(|(it, bounds)| is_damaged(it, bounds, files))
    {
        return Ok(None);
    }
    let has_gaps = reach.faults.contains(&Code::RecordsMissing);
    let first = facts.segments.first().map_or(0, |it| it.base);
    // A leader that has lost its beginning makes the others delete theirs. Without the epochs, nothing
    // shows that retention has deleted it.
    let beginning = files
        .epochs
        .first()
        .map_or(if lacks_epochs { 0 } else { first }, |it| it.offset);
    let is_tiered = reach.checkpointed.log_start == Some(0);
    let mut sound = Sound {
        first,
        end: LogEnd {
            epoch: NO_EPOCH,
            offset: first,
        },
        holes: (has_faults && !is_tiered)
            .then_some(beginning..first)
            .into_iter()
            .collect(),
        is_after_damage: false,
        flaw: Flaw::default(),
    };
    for (segment, bounds) in &segments {
        sound.is_after_damage |= has_gaps;
        if is_damaged(segment, bounds, files) {
            sound.add_sifted(
                segment,
                search.sift(&partition.file(&segment.name), bounds, files)?,
            );
        } else if segment.size > 0 {
            sound.add(&(segment.base..segment.end()), segment.batches.epoch);
        } else if segment.base != sound.end.offset {
            sound.add_sifted(segment, Sifted::default());
        }
    }
    let (mut flaw, deleted) = (
        sound.flaw,
        Offsets::of(0..reach.checkpointed.log_start.unwrap_or(0)),
    );
    flaw.holes = Offsets::from(sound.holes).without(&deleted);
    // A kill leaves a torn batch at the end, which Kafka cuts.
    if !has_faults && flaw.holes.is_empty() && flaw.misfits == 0 && sound.end == reach.end {
        return Ok(None);
    }
    // Kafka finds the epochs again when it builds the indexes.
    flaw.salvage.rebuilds_epochs = lacks_epochs;
    flaw.salvage.rebuilds_indexes =
        lacks_epochs || reach.faults.iter().any(|code| OF_INDEXES.contains(code));
    flaw.salvage.replays_from = flaw.holes.first();
    reach.end = sound.end;
    reach.faults.retain(|code| !OF_INDEXES.contains(code));
    reach
        .faults
        .extend((!flaw.holes.is_empty() || flaw.misfits > 0).then_some(Code::RecordsMissing));
    Ok(Some(flaw))
}
