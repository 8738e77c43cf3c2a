//! The sound batches of a damaged segment.

use alloc::vec::Vec;
use core::ops::Range;

use super::batches::Batches;
use super::{NotRead, Search};
use crate::node::PartitionFiles;
use crate::records::kafka::log::to_u64;
use crate::remedy::Target;

/// Sound batches that follow each other in a file.
#[derive(Debug, Clone)]
pub(crate) struct Stretch {
    pub(crate) bytes: Range<u64>,
    pub(crate) offsets: Range<i64>,
    /// The leader epoch of the last one.
    pub(crate) epoch: i32,
}

/// What a segment has. No checksum covers the offset and the epoch of a batch, so those have to fit
/// their neighbours.
#[derive(Debug, Default)]
pub(crate) struct Sifted {
    pub(crate) stretches: Vec<Stretch>,
    /// The number of batches with the right checksum that do not fit.
    pub(crate) misfits: u64,
}

impl Search<'_> {
    /// Sifts a segment whose offsets lie within these bounds.
    pub(crate) fn sift(
        &self,
        segment: &Target,
        bounds: &Range<i64>,
        files: &PartitionFiles,
    ) -> Result<Sifted, NotRead> {
        let mut batches = Batches::new(self.open(segment)?, &self.budget);
        batches.require_readable()?;
        let (mut sifted, mut next) = (Sifted::default(), next_batch(&mut batches)?);
        while let Some(batch) = next {
            next = next_batch(&mut batches)?;
            let (last, Range { start, end }) = (sifted.stretches.last(), batch.offsets.clone());
            let due = last.map_or(bounds.start, |it| it.offsets.end);
            let overtakes = start > due
                && next
                    .as_ref()
                    .is_some_and(|it| (due..end).contains(&it.offsets.start));
            let mut neighbours = last.into_iter().chain(&next);
            let has_epoch = files.knows_epoch(batch.epoch, start)
                || neighbours.any(|it| it.epoch == batch.epoch);
            if start >= due && end <= bounds.end && !overtakes && has_epoch {
                sifted.append(batch);
            } else {
                sifted.misfits = sifted.misfits.saturating_add(1);
            }
        }
        Ok(sifted)
    }
}

fn next_batch(batches: &mut Batches<'_>) -> Result<Option<Stretch>, NotRead> {
    Ok(batches.next(u64::MAX)?.map(|header| {
        let size = to_u64(header.size().unwrap_or_default());
        Stretch {
            bytes: batches.position.saturating_sub(size)..batches.position,
            offsets: header.base_offset..header.last_offset().saturating_add(1),
            epoch: header.partition_leader_epoch,
        }
    }))
}

impl Sifted {
    fn append(&mut self, batch: Stretch) {
        match self.stretches.last_mut() {
            Some(last) if last.bytes.end == batch.bytes.start => {
                last.bytes.end = batch.bytes.end;
                last.offsets.end = batch.offsets.end;
                last.epoch = batch.epoch;
            }
            _ => self.stretches.push(batch),
        }
    }
}
