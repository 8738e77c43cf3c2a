//! Works out what can be salvaged from a damaged replica.
//!
//! Kafka would truncate the log at the first damage, or serve a batch that no follower can fetch. A
//! salvage keeps the valid batches on both sides of the damage instead. The lost offsets are
//! recorded, so that replicas are compared by the records they really have. Nothing is written
//! here.

use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::Code;
use krabka_format_formatter::internal::diagnostics::Target;

use super::offsets::OffsetSet;
use super::schema::Damage;
use crate::node::search::{NotRead, Search, SegmentScan};
use crate::node::{LogEnd, NO_EPOCH, PartitionFacts, PartitionFiles, Segment};
use crate::remedy::ByteRange;
use crate::startup::LoadedReplica;

/// The errors that a salvage fixes.
pub(super) const SALVAGEABLE: [Code; 9] = [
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

/// The errors that only affect indexes, and lose no records.
const INDEX_ERRORS: [Code; 2] = [Code::AbortedRecordsServed, Code::WrongIndex];

/// Accumulates the valid batches of a log, segment by segment.
struct SalvagedLog {
    first_base: i64,
    end: LogEnd,
    holes: Vec<Range<i64>>,
    /// True if a gap before the next batch is due to damage rather than compaction.
    is_after_damage: bool,
    damage: Damage,
}

impl SalvagedLog {
    fn add_valid_range(&mut self, offsets: &Range<i64>, epoch: Option<i32>) {
        if core::mem::take(&mut self.is_after_damage) {
            self.holes.push(self.end.offset..offsets.start);
        }
        self.end = LogEnd {
            epoch: epoch.unwrap_or(self.end.epoch),
            offset: offsets.end,
        };
    }

    fn add_damaged_segment(&mut self, segment: &Segment, scan: SegmentScan) {
        self.damage.out_of_order_batches = self
            .damage
            .out_of_order_batches
            .saturating_add(scan.out_of_order_batches);
        let mut kept = Vec::new();
        for run in scan.valid_runs {
            let Range { start, end } = run.bytes;
            self.is_after_damage |= start > 0;
            self.add_valid_range(&run.offsets, Some(run.epoch));
            kept.push(ByteRange { start, end });
        }
        self.is_after_damage |= kept.last().map_or(0, |last| last.end) < segment.size;
        // Drop a segment without valid batches, unless it is the first. An empty last segment would
        // move the end of the log past offsets that the log does not have.
        let keeps_segment = !kept.is_empty() || segment.base == self.first_base;
        if !keeps_segment || ByteRange::total(&kept) < segment.size {
            self.damage
                .salvage
                .segments
                .insert(segment.name.clone(), keeps_segment.then_some(kept));
        }
    }
}

/// A segment, and the range in which its offsets must lie.
struct BoundedSegment<'a> {
    segment: &'a Segment,
    bounds: Range<i64>,
}

fn bounded_segments<'a>(
    facts: &'a PartitionFacts,
    reach: &LoadedReplica,
) -> Vec<BoundedSegment<'a>> {
    let mut next_bases = facts.segments.iter().skip(1).map(|segment| segment.base);
    let bounded = |segment: &'a Segment| {
        // Compaction never touches the last segment, so an offset jump there is corruption unless a
        // checkpoint confirms it. The jump would make this replica look like the longest.
        let jump = segment
            .batches
            .last_gap_start
            .filter(|_| reach.checkpointed.known_end() != Some(segment.end()));
        let end = next_bases
            .next()
            .or(jump)
            .unwrap_or(segment.base.saturating_add(i32::MAX.into()));
        BoundedSegment {
            segment,
            bounds: segment.base..end,
        }
    };
    facts.segments.iter().map(bounded).collect()
}

fn is_damaged(segment: &Segment, bounds: &Range<i64>, files: &PartitionFiles) -> bool {
    let walk = &segment.batches;
    let is_unknown =
        |epoch: Option<i32>, offset| epoch.is_some_and(|epoch| !files.knows_epoch(epoch, offset));
    walk.damage.is_some()
        || walk.tail_damage.is_some()
        || segment.end() > bounds.end
        || walk.has_falling_epoch
        || is_unknown(walk.first_epoch, segment.base)
        || is_unknown(walk.epoch, segment.end().saturating_sub(1))
}

/// Rereads the damaged segments, and updates `reach` to describe the salvaged log. Returns `None`
/// if the replica needs no salvage.
pub(super) fn assess(
    search: &Search<'_>,
    partition: &Target,
    facts: &PartitionFacts,
    reach: &mut LoadedReplica,
) -> Result<Option<Damage>, NotRead> {
    let segments = bounded_segments(facts, reach);
    let files = &facts.files;
    let lacks_epochs = matches!(files.first_epoch_offset, Some(Err(_)));
    let has_errors = !reach.faults.is_empty() || lacks_epochs;
    let needs_salvage = has_errors
        || segments
            .iter()
            .any(|bounded| is_damaged(bounded.segment, &bounded.bounds, files));
    if !needs_salvage {
        return Ok(None);
    }
    let has_gaps = reach.faults.contains(&Code::RecordsMissing);
    let first_base = facts.segments.first().map_or(0, |segment| segment.base);
    // Missing first segments count as a hole, because followers delete whatever precedes the
    // leader's start. Only the epoch checkpoint can show that retention removed those segments.
    let expected_start = files
        .epochs
        .first()
        .map_or(if lacks_epochs { 0 } else { first_base }, |start| {
            start.offset
        });
    let is_tiered = reach.checkpointed.log_start == Some(0);
    let mut salvaged = SalvagedLog {
        first_base,
        end: LogEnd {
            epoch: NO_EPOCH,
            offset: first_base,
        },
        holes: Vec::new(),
        is_after_damage: false,
        damage: Damage::default(),
    };
    if has_errors && !is_tiered {
        salvaged.holes.push(expected_start..first_base);
    }
    for BoundedSegment { segment, bounds } in &segments {
        salvaged.is_after_damage |= has_gaps;
        if is_damaged(segment, bounds, files) {
            let scan = search.scan_segment(&partition.child(&segment.name), bounds, files)?;
            salvaged.add_damaged_segment(segment, scan);
        } else if segment.size > 0 {
            salvaged.add_valid_range(&(segment.base..segment.end()), segment.batches.epoch);
        } else if segment.base != salvaged.end.offset {
            salvaged.add_damaged_segment(segment, SegmentScan::default());
        }
    }
    let mut damage = salvaged.damage;
    let deleted = OffsetSet::from_range(0..reach.checkpointed.log_start.unwrap_or(0));
    damage.holes = OffsetSet::from(salvaged.holes).difference(&deleted);
    // A torn last batch is normal after a crash, and Kafka truncates it safely.
    if !has_errors
        && damage.holes.is_empty()
        && damage.out_of_order_batches == 0
        && salvaged.end == reach.end
    {
        return Ok(None);
    }
    // Kafka rebuilds the epoch checkpoint while it rebuilds the indexes.
    damage.salvage.rebuilds_epochs = lacks_epochs;
    damage.salvage.rebuilds_indexes =
        lacks_epochs || reach.faults.iter().any(|code| INDEX_ERRORS.contains(code));
    damage.salvage.replays_from = damage.holes.first();
    reach.end = salvaged.end;
    reach.faults.retain(|code| !INDEX_ERRORS.contains(code));
    if !damage.holes.is_empty() || damage.out_of_order_batches > 0 {
        reach.faults.push(Code::RecordsMissing);
    }
    Ok(Some(damage))
}
