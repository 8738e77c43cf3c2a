//! Finds the valid batches of a damaged segment.

use alloc::vec::Vec;
use core::ops::Range;

use krabka_format_formatter::internal::diagnostics::Target;
use krabka_format_formatter::internal::records::kafka::log::to_u64;

use super::batches::BatchScanner;
use super::{NotRead, Search};
use crate::node::PartitionFiles;

/// Valid batches that are adjacent in a file.
#[derive(Debug, Clone)]
pub(crate) struct BatchRun {
    pub(crate) bytes: Range<u64>,
    pub(crate) offsets: Range<i64>,
    /// The leader epoch of the last batch.
    pub(crate) epoch: i32,
}

/// The usable parts of a segment. The checksum covers neither the offset nor the epoch of a batch,
/// so both must be consistent with the neighbouring batches.
#[derive(Debug, Default)]
pub(crate) struct SegmentScan {
    pub(crate) valid_runs: Vec<BatchRun>,
    /// The number of batches with a valid checksum, but an inconsistent offset or epoch.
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
        let mut batches = BatchScanner::new(self.open(segment)?, &self.budget);
        batches.require_readable()?;
        let mut scan = SegmentScan::default();
        let mut next = next_batch(&mut batches)?;
        while let Some(batch) = next {
            next = next_batch(&mut batches)?;
            let last = scan.valid_runs.last();
            let Range { start, end } = batch.offsets.clone();
            let expected_start = last.map_or(bounds.start, |run| run.offsets.end);
            let jumps_past_next = start > expected_start
                && next
                    .as_ref()
                    .is_some_and(|run| (expected_start..end).contains(&run.offsets.start));
            let mut neighbours = last.into_iter().chain(&next);
            let is_epoch_plausible = files.knows_epoch(batch.epoch, start)
                || neighbours.any(|run| run.epoch == batch.epoch);
            if start >= expected_start
                && end <= bounds.end
                && !jumps_past_next
                && is_epoch_plausible
            {
                scan.append(batch);
            } else {
                scan.out_of_order_batches = scan.out_of_order_batches.saturating_add(1);
            }
        }
        Ok(scan)
    }
}

fn next_batch(batches: &mut BatchScanner<'_>) -> Result<Option<BatchRun>, NotRead> {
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
