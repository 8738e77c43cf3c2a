//! Tracks the quorum's history while a metadata log is read: leaders, voter sets, epochs and the
//! end of the log.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::records::kafka::batch::BatchHeader;
use krabka_format_formatter::internal::records::{ControlRecord, VoterRecord};
use serde::{Deserialize, Serialize};

use crate::metadata_log::continuity::Continuity;

/// The number of most recent leader changes to keep.
const MAX_LEADERS: usize = 5;
/// The number of most recent voter sets to keep.
const MAX_VOTER_SETS: usize = 5;

/// The number of most recent epoch ranges to keep.
pub(super) const MAX_EPOCHS: usize = 100;

/// The end of a log or a snapshot. By Raft's rule, the greater one is more up to date.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct LogEnd {
    /// The epoch of the last record.
    pub(crate) epoch: i32,
    /// The offset after that record.
    pub(crate) offset: i64,
}

/// A run of consecutive batches with the same leader epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EpochRange {
    pub(crate) epoch: i32,
    pub(crate) from: i64,
    /// The offset after the last record.
    pub(crate) to: i64,
    /// The checksum of the first batch.
    pub(crate) checksum: u32,
}

/// A change of the leader or the voters, and the position of its control record in the log.
#[derive(Debug, Clone)]
pub(crate) struct Change<T> {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
    pub(crate) time_ms: i64,
    /// The new value.
    pub(crate) to: T,
}

/// The content of a `LeaderChange` record.
#[derive(Debug, Clone)]
pub(crate) struct Election {
    pub(crate) leader_id: i32,
    pub(crate) voters: Vec<i32>,
}

/// The quorum's history, up to the first batch that is out of sequence.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// The end of the latest snapshot.
    pub(crate) snapshot: LogEnd,
    pub(crate) end: LogEnd,
    /// The timestamp of the last record.
    pub(crate) last_time_ms: Option<i64>,
    pub(crate) snapshot_voters: Vec<VoterRecord>,
    /// The voters in the batch at offset 0, if the log still has that batch.
    pub(crate) initial_voters: Vec<VoterRecord>,
    pub(crate) voter_sets: VecDeque<Change<Vec<VoterRecord>>>,
    pub(crate) leaders: VecDeque<Change<Election>>,
    pub(super) epochs: VecDeque<EpochRange>,
    /// The path of the segment with the first batch that is out of sequence.
    pub(crate) out_of_sequence_segment: Option<String>,
    /// The offset after the latest `LeaderChange` whose leader went on to write a metadata record.
    pub(crate) active_from: i64,
    /// The offset after the last batch.
    next_offset: Option<i64>,
}

impl History {
    pub(super) fn from_snapshot(snapshot: LogEnd) -> Self {
        Self {
            snapshot,
            end: snapshot,
            ..Self::default()
        }
    }

    pub(super) fn add_snapshot_record(&mut self, record: ControlRecord) {
        match record {
            ControlRecord::KRaftVoters { voters } => self.snapshot_voters = voters,
            ControlRecord::SnapshotHeader {
                last_contained_log_timestamp_ms,
            } if self.snapshot.offset > 0 => {
                self.last_time_ms = Some(last_contained_log_timestamp_ms);
            }
            _ => {}
        }
    }

    pub(super) fn add_batch(&mut self, header: &BatchHeader, path: &str) {
        let is_in_sequence = match self
            .next_offset
            .map(|next_offset| Continuity::between(next_offset, header.base_offset))
        {
            None | Some(Continuity::Contiguous) => header.last_offset_delta >= 0,
            // Segments before the snapshot may be missing.
            Some(Continuity::Gap(gap)) => gap.end <= self.snapshot.offset,
            Some(Continuity::Overlap) => false,
        };
        if !is_in_sequence || self.out_of_sequence_segment.is_some() {
            self.out_of_sequence_segment
                .get_or_insert_with(|| path.into());
            return;
        }
        let end = LogEnd {
            epoch: header.partition_leader_epoch,
            offset: header.last_offset().saturating_add(1),
        };
        self.next_offset = Some(end.offset);
        self.add_to_epoch(header, end);
        // Kafka drops a log that is behind its snapshot.
        if end >= self.end {
            self.end = end;
            self.last_time_ms = Some(header.max_timestamp_ms);
        }
        if let Some(change) = self.leaders.back()
            && change.epoch == end.epoch
            && !header.attributes.is_control()
        {
            self.active_from = change.offset.saturating_add(1);
        }
    }

    fn add_to_epoch(&mut self, header: &BatchHeader, end: LogEnd) {
        match self.epochs.back_mut() {
            Some(last) if last.epoch == end.epoch && last.to == header.base_offset => {
                last.to = end.offset;
            }
            _ => self.epochs.push_back(EpochRange {
                epoch: end.epoch,
                from: header.base_offset,
                to: end.offset,
                checksum: header.checksum,
            }),
        }
        if self.epochs.len() > MAX_EPOCHS {
            self.epochs.pop_front();
        }
    }

    /// Adds a control record of the last batch.
    pub(super) fn add_record(&mut self, header: &BatchHeader, offset: i64, record: ControlRecord) {
        match record {
            _ if self.out_of_sequence_segment.is_some() => {}
            ControlRecord::KRaftVoters { voters } => {
                if header.base_offset == 0 {
                    self.initial_voters.clone_from(&voters);
                }
                self.voter_sets
                    .push_back(Change::new(header, offset, voters));
                if self.voter_sets.len() > MAX_VOTER_SETS {
                    self.voter_sets.pop_front();
                }
            }
            ControlRecord::LeaderChange(change) => {
                let election = Election {
                    leader_id: change.leader_id,
                    voters: change.voters,
                };
                self.leaders
                    .push_back(Change::new(header, offset, election));
                if self.leaders.len() > MAX_LEADERS {
                    self.leaders.pop_front();
                }
            }
            _ => {}
        }
    }

    /// Returns the voters of the last election.
    pub(crate) fn last_election_voters(&self) -> &[i32] {
        self.leaders.back().map_or(&[], |change| &change.to.voters)
    }

    /// Returns the latest voter set of a dynamic quorum.
    pub(crate) fn voters(&self) -> &[VoterRecord] {
        let latest = self.voter_sets.back();
        let latest = latest.filter(|change| change.offset >= self.snapshot.offset);
        latest.map_or(&self.snapshot_voters, |change| &change.to)
    }
}

impl<T> Change<T> {
    const fn new(header: &BatchHeader, offset: i64, to: T) -> Self {
        Self {
            offset,
            epoch: header.partition_leader_epoch,
            time_ms: header.max_timestamp_ms,
            to,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Raft, section 5.4.1: the later epoch wins, and only then the longer log.
    #[test]
    fn the_epoch_counts_before_the_offset() {
        let end = |epoch, offset| LogEnd { epoch, offset };
        assert!(end(2, 10) > end(1, 99));
        assert!(end(2, 11) > end(2, 10));
    }
}
