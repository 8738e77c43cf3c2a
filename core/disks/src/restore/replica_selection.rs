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
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;

use krabka_format_formatter::ids::Uuid;
use serde::Serialize;

use super::members::Reports;
use super::offsets::OffsetSet;
use super::schema::{Damage, ReplicaAction, ReplicaDetails};
use crate::cluster::leaders::latest_log_end;
use crate::node::{EpochStart, HeldTopic, LogEnd, NO_EPOCH, partition_key};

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
        self.damage().map_or_default(|damage| damage.holes.clone())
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
    let latest_complete_end = latest_log_end(complete.clone().map(|replica| replica.end));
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
                    match actions.get(&key) {
                        Some(ReplicaAction::SetAside) => false,
                        Some(ReplicaAction::Salvage(_) | ReplicaAction::CopyTailFrom(_)) | None => {
                            true
                        }
                    }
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

/// The expected values come from "What is lost" in `docs/reference/restore.md`, and from INV-11.
#[cfg(test)]
mod tests {
    use core::ops::Range;

    use super::*;

    struct Log {
        end: LogEnd,
        high_watermark: i64,
        details: ReplicaDetails,
    }

    /// An undamaged log of epoch 1, with the offsets below `end`.
    fn log(end: i64) -> Log {
        let log = Log {
            end: LogEnd {
                epoch: 1,
                offset: end,
            },
            high_watermark: 0,
            details: ReplicaDetails::default(),
        };
        log.epoch_from(1, 0)
    }

    impl Log {
        fn epoch_from(mut self, epoch: i32, offset: i64) -> Self {
            self.details.epochs.push(EpochStart { epoch, offset });
            self.end.epoch = epoch;
            self
        }

        fn committed(self, high_watermark: i64) -> Self {
            Self {
                high_watermark,
                ..self
            }
        }

        fn hole(mut self, offsets: Range<i64>) -> Self {
            self.details.damage.get_or_insert_default().holes = OffsetSet::from_range(offsets);
            self
        }

        fn out_of_order(mut self) -> Self {
            self.details
                .damage
                .get_or_insert_default()
                .out_of_order_batches = 1;
            self
        }

        fn on_node(&self, node_id: i32) -> Candidate<'_> {
            Candidate {
                node_id,
                partition: 0,
                end: self.end,
                high_watermark: self.high_watermark,
                details: Some(&self.details),
            }
        }
    }

    struct Case {
        name: &'static str,
        leader: Log,
        other: Log,
        /// What happens to `other`.
        action: Option<ReplicaAction>,
        only_in_other: Range<i64>,
        needs_consent: bool,
    }

    fn select(replicas: &[Candidate<'_>]) -> ReplicaSelection {
        let mut selection = ReplicaSelection::default();
        selection.add_partition("t", replicas);
        selection
    }

    fn action_on(selection: &ReplicaSelection, node_id: i32) -> Option<&ReplicaAction> {
        selection.actions_by_node.get(&node_id)?.get("t-0")
    }

    /// Checks a case with the replicas in both orders.
    fn check(case: &Case) {
        let name = case.name;
        for replicas in [
            [case.leader.on_node(1), case.other.on_node(2)],
            [case.other.on_node(2), case.leader.on_node(1)],
        ] {
            assert_eq!(choose_leader(&replicas).unwrap().node_id, 1, "{name}");
            let selection = select(&replicas);
            assert_eq!(action_on(&selection, 2), case.action.as_ref(), "{name}");
            let salvage = case
                .leader
                .details
                .damage
                .as_ref()
                .map(|damage| ReplicaAction::Salvage(damage.salvage.clone()));
            assert_eq!(action_on(&selection, 1), salvage.as_ref(), "{name}");
            let mut reported = OffsetSet::default();
            for replica in &selection.set_aside {
                reported = reported.union(&replica.only_here);
            }
            assert_eq!(
                reported,
                OffsetSet::from_range(case.only_in_other.clone()),
                "{name}"
            );
            let needs_consent = selection.set_aside.iter().any(|replica| replica.is_loss);
            assert_eq!(needs_consent, case.needs_consent, "{name}");
        }
    }

    #[test]
    fn the_latest_undamaged_replica_leads() {
        let cases = [
            Case {
                name: "the higher offset leads",
                leader: log(100),
                other: log(80).committed(80),
                action: None,
                only_in_other: 0..0,
                needs_consent: false,
            },
            Case {
                name: "a prefix from an earlier epoch is left alone",
                leader: log(100).epoch_from(2, 60),
                other: log(60),
                action: None,
                only_in_other: 0..0,
                needs_consent: false,
            },
            Case {
                name: "the higher epoch leads, and an uncommitted tail is copied",
                leader: log(70).epoch_from(2, 60),
                other: log(100).committed(60),
                action: Some(ReplicaAction::CopyTailFrom(60)),
                only_in_other: 60..100,
                needs_consent: false,
            },
            Case {
                name: "one committed record in the tail needs consent",
                leader: log(70).epoch_from(2, 60),
                other: log(100).committed(61),
                action: Some(ReplicaAction::CopyTailFrom(60)),
                only_in_other: 60..100,
                needs_consent: true,
            },
            Case {
                name: "logs diverge at the end of their last common epoch",
                leader: log(90).epoch_from(3, 60),
                other: log(80).epoch_from(2, 40),
                action: Some(ReplicaAction::CopyTailFrom(40)),
                only_in_other: 40..80,
                needs_consent: false,
            },
        ];
        cases.iter().for_each(check);
    }

    #[test]
    fn a_damaged_replica_leads_only_if_it_saves_more_records() {
        let cases = [
            Case {
                name: "an undamaged replica has every record",
                leader: log(100),
                other: log(100).hole(10..20),
                action: Some(ReplicaAction::SetAside),
                only_in_other: 0..0,
                needs_consent: false,
            },
            Case {
                name: "the undamaged replica lacks fewer records",
                leader: log(91),
                other: log(100).hole(10..20),
                action: Some(ReplicaAction::SetAside),
                only_in_other: 91..100,
                needs_consent: true,
            },
            Case {
                name: "a tie goes to the undamaged replica",
                leader: log(90),
                other: log(100).hole(10..20),
                action: Some(ReplicaAction::SetAside),
                only_in_other: 90..100,
                needs_consent: true,
            },
            Case {
                name: "the undamaged replica lacks more records",
                leader: log(100).hole(10..20),
                other: log(89),
                action: Some(ReplicaAction::SetAside),
                only_in_other: 10..20,
                needs_consent: true,
            },
            Case {
                name: "two damaged replicas are not merged",
                leader: log(100).hole(10..20),
                other: log(100).hole(50..70),
                action: Some(ReplicaAction::SetAside),
                only_in_other: 10..20,
                needs_consent: true,
            },
            Case {
                name: "the larger hole includes the smaller one",
                leader: log(100).hole(10..20),
                other: log(100).hole(10..30),
                action: Some(ReplicaAction::SetAside),
                only_in_other: 0..0,
                needs_consent: false,
            },
        ];
        cases.iter().for_each(check);
    }

    #[test]
    fn out_of_order_batches_need_consent_unless_the_leader_has_their_records() {
        let damaged = log(100).hole(10..20).out_of_order();
        assert!(select(&[damaged.on_node(1)]).set_aside[0].is_loss);
        assert!(!select(&[damaged.on_node(1), log(100).on_node(2)]).set_aside[0].is_loss);
    }

    #[test]
    fn reports_the_offsets_that_the_leader_lacks() {
        for (leader, missing) in [
            (log(100).committed(100), None),
            (log(90).committed(100), Some(90..100)),
            (log(100).hole(10..20), Some(10..20)),
        ] {
            let mut selection = select(&[leader.on_node(1)]);
            let reported = selection.holes.pop().map(|hole| hole.offsets);
            assert_eq!(reported, missing.map(OffsetSet::from_range));
            assert!(selection.set_aside.is_empty());
        }
    }
}
