//! Finds the valid batches of a damaged segment.

use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::diagnostics::Target;
use krabka_format_formatter::records::kafka::log::to_u64;

use super::batches::Batches;
use super::{NotRead, Search};
use crate::node::PartitionFiles;

/// Valid batches that are adjacent in a file.
#[derive(Debug, Clone)]
pub(crate) struct BatchRun {
    pub(crate) bytes: Range<u64>,
    pub(crate) offsets: Range<i64>,
    /// The leader epoch of the last one.
    pub(crate) epoch: i32,
}

/// What a segment has. No checksum covers the offset and the epoch of a batch, so those have to fit
/// their neighbours.
#[derive(Debug, Default)]
pub(crate) struct SegmentScan {
    pub(crate) valid_runs: Vec<BatchRun>,
    /// The number of batches with the right checksum that do not fit.
    pub(crate) out_of_order_batches: u64,
}

impl Search<'_> {
    /// Scans a segment whose offsets must lie within `bounds`.
    pub(crate) fn scan_segment(
        &self,
        segment: &Target,
        bounds: &Range<i64>,
        files: &PartitionFiles,
    ) -> Result<SegmentScan, NotRead> {
        let mut batches = Batches::new(self.open(segment)?, &self.budget);
        batches.require_readable()?;
        let mut scan = SegmentScan::default();
        let mut next = next_batch(&mut batches)?;
        while let Some(batch) = next {
            next = next_batch(&mut batches)?;
            let (last, Range { start, end }) = (scan.valid_runs.last(), batch.offsets.clone());
            let due = last.map_or(bounds.start, |it| it.offsets.end);
            let overtakes = start > due
                && next
                    .as_ref()
                    .is_some_and(|it| (due..end).contains(&it.offsets.start));
            let mut neighbours = last.into_iter().chain(&next);
            let has_epoch = files.knows_epoch(batch.epoch, start)
                || neighbours.any(|it| it.epoch == batch.epoch);
            if start >= due && end <= bounds.end && !overtakes && has_epoch {
                scan.append(batch);
            } else {
                scan.out_of_order_batches = scan.out_of_order_batches.saturating_add(1);
            }
        }
        Ok(scan)
    }
}

fn next_batch(batches: &mut Batches<'_>) -> Result<Option<BatchRun>, NotRead> {
    Ok(batches.next(u64::MAX)?.map(|header| {
        let size = to_u64(header.size().unwrap_or_default());
        BatchRun {
            bytes: batches.position.saturating_sub(size)..batches.position,
            offsets: header.base_offset..header.last_offset().saturating_add(1),
            epoch: header.partition_leader_epoch,
        }
    }))
}

impl SegmentScan {
    fn append(&mut self, batch: BatchRun) {
        match self.valid_runs.last_mut() {
            Some(last) if last.bytes.end == batch.bytes.start => {
                last.bytes.end = batch.bytes.end;
                last.offsets.end = batch.offsets.end;
                last.epoch = batch.epoch;
            }
            _ => self.valid_runs.push(batch),
        }
    }
}
