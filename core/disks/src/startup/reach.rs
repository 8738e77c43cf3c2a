//! Where the log of a partition ends once Kafka has loaded it (`LogLoader.recoverLog`).

use alloc::vec::Vec;

use krabka_format_formatter::Code;

use super::segments::PartitionLog;
use crate::node::{Checkpointed, LogEnd, NO_EPOCH};

/// What a replica brings to a restore.
#[derive(Debug)]
pub(crate) struct Reach {
    pub(crate) end: LogEnd,
    /// Why the log is damaged, or lacks records that it once had.
    pub(crate) faults: Vec<Code>,
    pub(crate) checkpointed: Checkpointed,
}

impl PartitionLog<'_> {
    /// Returns the leader epoch of the last batch that Kafka keeps, and the offset after it. A log
    /// that retention has emptied has an offset, but no epoch.
    pub(super) fn end(&self) -> LogEnd {
        let mut end = LogEnd {
            epoch: NO_EPOCH,
            offset: self.segments.first().map_or(0, |first| first.base),
        };
        for (segment, next) in self.pairs() {
            let (batches, is_recovered) = (&segment.batches, self.is_recovered(segment, next));
            if is_recovered && let Some((offset, _)) = batches.damage {
                return LogEnd {
                    epoch: batches.epoch_before_damage.unwrap_or(end.epoch),
                    offset,
                };
            }
            end = LogEnd {
                epoch: batches.epoch.unwrap_or(end.epoch),
                offset: batches.end.unwrap_or(end.offset),
            };
            if is_recovered && batches.rest.is_some() {
                // Kafka cuts the torn batch, and deletes the later segments.
                break;
            }
            if !is_recovered && next.is_none() {
                // Kafka asks the index for the end, even if that hides batches.
                let by_index = segment.by_index.as_ref().and_then(|tail| tail.end);
                end.offset = end.offset.min(by_index.unwrap_or(segment.base));
            }
        }
        end
    }
}
