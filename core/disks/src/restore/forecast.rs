//! The predicted outcome of a plan, including every known loss.
//!
//! The id for `--accept-loss` is a digest of the losses, so consent to one loss never covers
//! another (INV-11). Serialised names and field order are part of that digest.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;

use super::checksums::content_id;
use super::deleted_records::ProbableStart;
use super::replica_selection::{Hole, SetAsideReplica};
use super::restored_state::OpenTransaction;
use super::topic_changes::{KeptTopic, LossCause, PartitionLoss, StrayTopic};

/// The lost or stale partitions of a topic in which Kafka stores the progress of groups.
#[derive(Debug)]
pub(super) struct IncompleteLog {
    pub(super) topic: &'static str,
    pub(super) partitions: Vec<i32>,
    pub(super) partition_count: usize,
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate fact")]
pub(super) struct Forecast {
    pub(super) survivors: Vec<i32>,
    pub(super) lost_nodes: Vec<i32>,
    pub(super) source: i32,
    pub(super) source_end_offset: i64,
    pub(super) source_ends_at: String,
    /// True if retention and compaction are suspended because the source may be stale.
    #[serde(rename = "cleanupHeld")]
    pub(super) cleanup_suspended: bool,
    pub(super) clients_wait: bool,
    /// The survivors whose batches were not all read.
    pub(super) quick_nodes: Vec<i32>,
    pub(super) damaged_logs: Vec<SetAsideLog>,
    pub(super) partition_count: usize,
    /// The topics of which no partition has a replica left.
    pub(super) lost_topics: BTreeSet<String>,
    pub(super) losses: Vec<PartitionLoss>,
    pub(super) holes: Vec<Hole>,
    pub(super) set_aside: Vec<SetAsideReplica>,
    pub(super) open_transactions: Vec<OpenTransaction>,
    /// The partitions that may serve deleted records again.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) probable_starts: Vec<ProbableStart>,
    pub(super) kept_topics: Vec<KeptTopic>,
    pub(super) stray_topics: Vec<StrayTopic>,
    /// The value of `--accept-loss`, if the plan needs it.
    pub(super) loss_id: Option<String>,
    /// The value of `--accept-old-records`, if the plan needs it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) old_records_id: Option<String>,
    #[serde(skip)]
    pub(super) incomplete_group_logs: Vec<IncompleteLog>,
    /// True if an earlier restore has not released unclean elections.
    #[serde(skip)]
    pub(super) elections_stay_off: bool,
    /// True with `--from-backups`.
    #[serde(skip)]
    pub(super) has_backups: bool,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct SetAsideLog {
    pub(super) node_id: i32,
    /// True if the damaged log may have committed records that the source lacks.
    pub(super) is_loss: bool,
}

impl Forecast {
    /// Counts the partitions of the restored cluster, and finds the wholly lost topics.
    pub(super) fn add_totals(&mut self, end_offsets: &BTreeMap<String, Vec<i64>>) {
        self.partition_count = end_offsets.values().map(Vec::len).sum();
        for loss in &self.losses {
            let partition_count = end_offsets.get(&loss.topic).map(Vec::len);
            if loss.cause == LossCause::NoReplica && partition_count == Some(loss.partitions.len())
            {
                self.lost_topics.insert(loss.topic.clone());
            }
        }
    }

    /// Returns the id that `--accept-loss` must give, or `None` if the plan needs no consent.
    pub(super) fn compute_loss_id(&self) -> Option<String> {
        let replicas: Vec<_> = self
            .set_aside
            .iter()
            .filter(|replica| replica.is_loss)
            .collect();
        let logs: Vec<_> = self.damaged_logs.iter().filter(|log| log.is_loss).collect();
        let is_needed = !replicas.is_empty() || !logs.is_empty();
        is_needed.then(|| content_id(&(replicas, logs, &self.source_ends_at)))
    }

    /// Returns whether the disks show a loss, or may be too old to show one.
    pub(super) const fn is_lossy(&self) -> bool {
        self.cleanup_suspended
            || !self.losses.is_empty()
            || !self.holes.is_empty()
            || self.loss_id.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::restore::offsets::OffsetSet;

    fn loss_id(end: i64, is_loss: bool) -> Option<String> {
        let mut forecast = Forecast::default();
        forecast.set_aside.push(SetAsideReplica {
            node_id: 1,
            topic: "t".into(),
            partition: 0,
            is_whole_replica: false,
            only_here: OffsetSet::from_range(10..end),
            out_of_order_batches: 0,
            is_loss,
        });
        forecast.compute_loss_id()
    }

    #[test]
    fn consent_covers_exactly_one_loss() {
        assert_eq!(loss_id(20, false), None);
        let accepted = loss_id(20, true).unwrap();
        assert_eq!(loss_id(20, true).unwrap(), accepted);
        assert_ne!(loss_id(21, true).unwrap(), accepted);
    }
}
