//! Chooses the surviving replica of each partition, and what happens to the other replicas.
//!
//! Replicas are never merged. Records that only a discarded replica has are kept on disk and
//! reported, and the operator must accept their loss (INV-11). The exception is a tail that a later
//! leader replaced and that is not known to be committed: it is copied aside without consent.
//!
//! A *hole* is a range of offsets lost to damage. Kafka cannot see holes: a replica with a hole
//! joins the ISR once it reaches the leader's end offset, and a rebalance can then make it the
//! leader. Such a replica is therefore set aside, unless it preserves the most records.
//!
//! This module does no I/O.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use serde::Serialize;

use super::members::Reports;
use super::offsets::OffsetSet;
use super::schema::{Damage, ReplicaAction, ReplicaDetails};
use crate::ids::Uuid;
use crate::node::{EpochStart, HeldTopic, LogEnd, NO_EPOCH, partition_key};
use crate::rules::quorum::leaders::latest_of;

/// What the plan does about the replicas of all nodes.
#[derive(Default)]
pub(super) struct ReplicaSelection {
    pub(super) actions_by_node: BTreeMap<i32, BTreeMap<String, ReplicaAction>>,
    pub(super) set_aside: Vec<SetAsideReplica>,
    pub(super) holes: Vec<Hole>,
}

/// A replica, or its tail, that goes out of service.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct SetAsideReplica {
    pub(super) node_id: i32,
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) is_whole_replica: bool,
    /// The offsets that this replica has and the leader lacks.
    pub(super) only_here: OffsetSet,
    /// The number of out-of-order batches whose records the leader may lack.
    #[serde(rename = "misfits")]
    pub(super) out_of_order_batches: u64,
    /// True if the operator must consent with `--accept-loss`.
    pub(super) is_loss: bool,
}

/// Offsets that a partition is known to have had, and that its leader lacks.
#[derive(Debug, Serialize)]
pub(super) struct Hole {
    pub(super) topic: String,
    pub(super) partition: i32,
    pub(super) offsets: OffsetSet,
}

/// One node's replica of a partition.
struct Candidate<'a> {
    node_id: i32,
    partition: i32,
    end: LogEnd,
    high_watermark: i64,
    details: Option<&'a ReplicaDetails>,
}

impl Candidate<'_> {
    fn damage(&self) -> Option<&Damage> {
        self.details?.damage.as_ref()
    }

    fn holes(&self) -> OffsetSet {
        self.damage()
            .map(|damage| damage.holes.clone())
            .unwrap_or_default()
    }

    fn has_holes(&self) -> bool {
        self.damage().is_some_and(|damage| !damage.holes.is_empty())
    }

    fn epochs(&self) -> &[EpochStart] {
        self.details.map_or(&[], |details| &details.epochs)
    }

    /// Returns the offset at which a leader epoch ends in this log.
    fn epoch_end_offset(&self, epoch: i32) -> i64 {
        let next_epoch = self
            .epochs()
            .iter()
            .find(|start| start.epoch > epoch && start.epoch <= self.end.epoch);
        next_epoch.map_or(self.end.offset, |start| start.offset.min(self.end.offset))
    }

    /// Returns the offset at which two logs diverge, as Kafka's `LeaderEpochFileCache.endOffsetFor`
    /// would find it.
    fn divergence_offset(&self, other: &Self) -> i64 {
        let lower_epoch = self.end.epoch.min(other.end.epoch);
        if lower_epoch == NO_EPOCH || self.end.epoch == other.end.epoch {
            return self.end.offset.min(other.end.offset);
        }
        let is_common = |epoch: &i32| {
            *epoch <= lower_epoch
                && other
                    .epochs()
                    .binary_search_by_key(epoch, |start| start.epoch)
                    .is_ok()
        };
        let epoch = self
            .epochs()
            .iter()
            .map(|start| start.epoch)
            .rfind(is_common)
            .unwrap_or(lower_epoch);
        self.epoch_end_offset(epoch)
            .min(other.epoch_end_offset(epoch))
    }

    /// Returns the offsets that this replica has and `leader` lacks. Offsets below the leader's
    /// start were deleted on purpose, so they count only if they are one of the leader's holes.
    fn offsets_missing_from(&self, leader: &Self) -> OffsetSet {
        let shared =
            OffsetSet::from_range(0..self.divergence_offset(leader)).difference(&leader.holes());
        let start = self.epochs().first().map_or(0, |first| first.offset);
        OffsetSet::from_range(start..self.end.offset)
            .difference(&self.holes())
            .difference(&shared)
    }
}

/// Returns the replica that the others must match. This is the latest replica without holes, unless
/// a later replica with holes loses fewer records.
fn choose_leader<'a, 'b>(replicas: &'a [Candidate<'b>]) -> Option<&'a Candidate<'b>> {
    let complete = replicas.iter().filter(|replica| !replica.has_holes());
    let latest_complete_end = latest_of(complete.clone().map(|replica| replica.end));
    let best_complete = complete
        .filter(|replica| Some(replica.end) == latest_complete_end)
        .min_by_key(|replica| replica.damage().is_some());
    let later_with_holes = replicas
        .iter()
        .filter(|replica| replica.has_holes() && Some(replica.end) > latest_complete_end);
    best_complete
        .into_iter()
        .chain(later_with_holes)
        .min_by_key(|leader| LeaderRank {
            lost_offsets: count_lost_offsets(replicas, leader),
            has_holes: leader.has_holes(),
            end: Reverse(leader.end),
        })
}

/// The criteria for a leader, most important first. The lowest rank wins.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct LeaderRank {
    lost_offsets: i64,
    has_holes: bool,
    end: Reverse<LogEnd>,
}

/// Counts the offsets that some replica has and `leader` lacks.
fn count_lost_offsets(replicas: &[Candidate<'_>], leader: &Candidate<'_>) -> i64 {
    let mut lost = OffsetSet::default();
    for replica in replicas {
        lost = lost.union(&replica.offsets_missing_from(leader));
    }
    lost.count()
}

/// A topic that was deleted and created again has the same name, but another id.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TopicKey<'a> {
    name: &'a str,
    id: Uuid,
}

/// What each node holds of one topic, by node id.
type TopicByNode<'a> = BTreeMap<i32, &'a HeldTopic>;

fn group_by_topic(reports: &Reports) -> BTreeMap<TopicKey<'_>, TopicByNode<'_>> {
    let mut topics: BTreeMap<_, TopicByNode<'_>> = BTreeMap::new();
    for (node_id, report) in reports {
        for topic in &report.holdings.topics {
            let key = TopicKey {
                name: &topic.name,
                id: topic.id,
            };
            topics.entry(key).or_default().insert(*node_id, topic);
        }
    }
    topics
}

/// Lists all replicas of a topic, ordered by partition and then by node id.
fn list_candidates<'a>(by_node: &TopicByNode<'_>, reports: &'a Reports) -> Vec<Candidate<'a>> {
    let mut candidates = Vec::new();
    for (&node_id, topic) in by_node {
        let report = reports.get(&node_id);
        for (position, replica) in topic.replicas.iter().enumerate() {
            let key = partition_key(&topic.name, replica.partition);
            candidates.push(Candidate {
                node_id,
                partition: replica.partition,
                end: replica.end(),
                high_watermark: topic.high_watermark(position),
                details: report.and_then(|report| report.details.get(&key)),
            });
        }
    }
    candidates.sort_by_key(|candidate| candidate.partition);
    candidates
}

impl ReplicaSelection {
    /// Decides every partition. Replicas that are set aside are removed from `reports`, so that
    /// none of them is elected later.
    pub(super) fn choose(reports: &mut Reports) -> Self {
        let mut selection = Self::default();
        for (topic, by_node) in group_by_topic(reports) {
            let candidates = list_candidates(&by_node, reports);
            for replicas in candidates.chunk_by(|left, right| left.partition == right.partition) {
                selection.add_partition(topic.name, replicas);
            }
        }
        selection.remove_set_aside_replicas(reports);
        selection
    }

    fn remove_set_aside_replicas(&self, reports: &mut Reports) {
        for (node_id, actions) in &self.actions_by_node {
            let Some(report) = reports.get_mut(node_id) else {
                continue;
            };
            for topic in &mut report.holdings.topics {
                topic.replicas.retain(|replica| {
                    let key = partition_key(&topic.name, replica.partition);
                    !matches!(actions.get(&key), Some(ReplicaAction::SetAside))
                });
                // High watermarks are stored by position, and the positions may have shifted.
                topic.high_watermarks.clear();
            }
        }
    }

    fn add_partition(&mut self, topic: &str, replicas: &[Candidate<'_>]) {
        let Some(leader) = choose_leader(replicas) else {
            return;
        };
        // Any replica's high watermark proves that the offsets below it were committed.
        let committed_end = replicas
            .iter()
            .map(|replica| replica.high_watermark)
            .fold(0, i64::max);
        let missing_tail = OffsetSet::from_range(leader.end.offset..committed_end);
        let offsets = leader.holes().union(&missing_tail);
        if !offsets.is_empty() {
            self.holes.push(Hole {
                topic: topic.into(),
                partition: leader.partition,
                offsets,
            });
        }
        for replica in replicas {
            self.add_replica(topic, replica, leader);
        }
    }

    /// Decides what happens to one replica, which may be the leader itself.
    fn add_replica(&mut self, topic: &str, replica: &Candidate<'_>, leader: &Candidate<'_>) {
        let Candidate {
            node_id, partition, ..
        } = *replica;
        let only_here = replica.offsets_missing_from(leader);
        // Replication only appends and truncates, so it cannot reconcile different holes.
        let is_whole_replica = replica.holes() != leader.holes()
            || (replica.damage().is_some() && !only_here.is_empty());
        let action = if is_whole_replica {
            ReplicaAction::SetAside
        } else if let Some(offset) = only_here.first() {
            ReplicaAction::CopyTailFrom(offset)
        } else if let Some(damage) = replica.damage() {
            ReplicaAction::Salvage(damage.salvage.clone())
        } else {
            return;
        };

        // The true offsets of out-of-order batches are unknown. An undamaged leader is taken to
        // have their records if it fills the replica's holes or ends later.
        let is_covered_by_leader =
            leader.damage().is_none() && (leader.end > replica.end || replica.has_holes());
        let out_of_order_batches = match replica.damage() {
            Some(damage) if !is_covered_by_leader => damage.out_of_order_batches,
            _ => 0,
        };
        if out_of_order_batches > 0 || !matches!(action, ReplicaAction::Salvage(_)) {
            // A replaced tail above the high watermark may never have been acknowledged.
            let loses_offsets = only_here
                .first()
                .is_some_and(|first| is_whole_replica || first < replica.high_watermark);
            self.set_aside.push(SetAsideReplica {
                node_id,
                topic: topic.into(),
                partition,
                is_whole_replica,
                only_here,
                out_of_order_batches,
                is_loss: out_of_order_batches > 0 || loses_offsets,
            });
        }
        let actions = self.actions_by_node.entry(node_id).or_default();
        actions.insert(partition_key(topic, partition), action);
    }
}
