//! Computes where a partition's log ends once Kafka has loaded it (`LogLoader.recoverLog`).

use alloc::vec::Vec;

use krabka_format_formatter::Code;

use super::segments::PartitionLog;
use crate::node::{CheckpointedOffsets, LogEnd, NO_EPOCH};

/// The state of a replica after loading, by which `quorum` and `restore` compare replicas.
#[derive(Debug)]
pub(crate) struct LoadedReplica {
    pub(crate) end: LogEnd,
    /// The codes of the findings about damaged or lost records. Empty for an intact log.
    pub(crate) faults: Vec<Code>,
    pub(crate) checkpointed: CheckpointedOffsets,
}

impl PartitionLog<'_> {
    /// Returns the leader epoch of the last batch that Kafka keeps, and the offset after it. A log
    /// that retention has emptied has an offset, but no epoch.
    pub(super) fn end(&self) -> LogEnd {
        let mut end = LogEnd {
            epoch: NO_EPOCH,
            offset: self.segments.first().map_or(0, |first| first.base),
        };
        for (segment, next) in self.segments_with_next() {
            let batches = &segment.batches;
            let is_recovered = self.is_recovered(segment, next);
            if is_recovered && let Some((offset, _)) = batches.damage {
                return LogEnd {
                    epoch: batches.epoch_before_damage.unwrap_or(end.epoch),
                    offset,
                };
            }
            end = LogEnd {
                epoch: batches.epoch.unwrap_or(end.epoch),
                offset: batches.end_offset.unwrap_or(end.offset),
            };
            if is_recovered && batches.tail_damage.is_some() {
                // Kafka truncates the torn batch, and deletes the later segments.
                break;
            }
            if !is_recovered && next.is_none() {
                // Without recovery, Kafka finds the end through the offset index, even if a wrong
                // index hides batches.
                let by_index = segment.tail.as_ref().and_then(|tail| tail.end_offset);
                end.offset = end.offset.min(by_index.unwrap_or(segment.base));
            }
        }
        end
    }
}
