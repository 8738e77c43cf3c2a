//! Finds the partitions that could lose records if a stopped cluster is started as it is.
//!
//! After a cold start, the controller elects from the ISR, the eligible leader replicas and the
//! last known leader, without looking at their logs. If it picks a short or damaged replica, the
//! other replicas truncate to match it.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::DoctorEffect::{Degraded, Note};
use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};
use krabka_format_formatter::internal::shown::joined;
use serde::Serialize;

use super::Quorum;
use super::leaders::latest_log_end;
use super::report::assignments_in_log;
use crate::node::{HeldTopic, NO_EPOCH, Replica, ReplicaLists, StoredReplica};
use crate::remedy::restore::restore_the_cluster;

declare_rules! {
    fn lossy_leader(node: i32, partitions: &str) {
        code: LeaderLacksRecords,
        doctor: ByState,
        message: "node {node} has lost records of {partitions}, or has damaged ones. It could \
                  lead, and the other replicas would then drop theirs",
        meaning: "A shorter, corrupt or empty replica could become leader, and the other replicas \
                  would be truncated. With `leader-lacks-records`, the disks show that records \
                  were lost.",
        advice: "Do not start any node. Run `restore`.",
        also_explains: [ReplicasDiffer],
    }

    fn shorter_leader(node: i32, partitions: &str) {
        code: ReplicasDiffer,
        doctor: Unknown,
        message: "node {node} could lead {partitions}, where another replica has later records and \
                  would be truncated. After a kill, those records may never have been \
                  acknowledged. After a power cut, they may have been",
    }

    fn unseen_leader(node: i32, partitions: &str) {
        code: ReplicasDiffer,
        doctor: Unknown,
        message: "node {node} could lead {partitions}, but its replicas were not inspected. If \
                  they are gone, the others would drop all records",
    }

    fn unclean_leader(node: i32, partitions: &str) {
        code: ReplicasDiffer,
        doctor: Note,
        message: "node {node} is behind on {partitions}. If unclean elections are enabled, it \
                  could lead, and the other replicas would be truncated",
    }
}

/// The maximum number of partitions that a message names.
const MAX_NAMED_PARTITIONS: usize = 10;

/// The defect of a replica that could become the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum RiskCause {
    /// The replica is damaged or missing, or ends below another replica's high watermark.
    LostRecords,
    /// Another replica has later records, by leader epoch or offset. They may never have been
    /// acknowledged.
    Shorter,
    /// The replica's disk was not inspected.
    NotSeen,
    /// The replica was out of sync, so only an unclean election can choose it.
    OutOfSync,
}

/// Partitions of a topic on which one node must not lead.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Risk {
    /// The id of the node.
    pub node_id: i32,
    /// The defect of its replicas.
    pub cause: RiskCause,
    /// The topic.
    pub topic: String,
    /// The partitions.
    pub partitions: Vec<i32>,
}

struct BrokerReplicas<'a> {
    /// True if all log directories of the broker were read.
    is_complete: bool,
    topics: BTreeMap<(Uuid, &'a str), &'a HeldTopic>,
}

impl<'a> BrokerReplicas<'a> {
    /// A krabka broker without a metadata log knows its topics only by name.
    fn topic(&self, id: Uuid, name: &'a str) -> Option<&'a HeldTopic> {
        let mut keys = [(id, ""), (Uuid::ZERO, name)].into_iter();
        keys.find_map(|key| self.topics.get(&key).copied())
    }
}

struct InspectedReplica<'a> {
    node_id: i32,
    replica: &'a StoredReplica,
    high_watermark: i64,
}

fn replicas_by_broker<'a>(quorum: &Quorum<'a>) -> BTreeMap<i32, BrokerReplicas<'a>> {
    let mut brokers = BTreeMap::new();
    for member in &quorum.members {
        if let Some(holdings) = quorum
            .partitions_of(member)
            .map(|partitions| &partitions.holdings)
        {
            let topics = holdings
                .topics
                .iter()
                .map(|topic| {
                    (
                        (
                            topic.id,
                            if topic.id == Uuid::ZERO {
                                &topic.name
                            } else {
                                ""
                            },
                        ),
                        topic,
                    )
                })
                .collect();
            brokers.insert(
                member.node_id(),
                BrokerReplicas {
                    is_complete: holdings.is_complete,
                    topics,
                },
            );
        }
    }
    brokers
}

/// Lists the risks, sorted by cause and node. There are none if the quorum cannot elect a leader:
/// the cluster then needs a restore, whose plan compares the replicas.
pub(crate) fn find_risks(quorum: &Quorum<'_>) -> Vec<Risk> {
    let brokers = replicas_by_broker(quorum);
    let is_running = quorum
        .members
        .iter()
        .any(|member| member.summary.is_running);
    if brokers.is_empty()
        || quorum.members.len() < 2
        || is_running
        || quorum.can_elect() == Some(false)
    {
        return Vec::new();
    }
    let assignments_of = |node: &&Replica| {
        assignments_in_log(node).or_else(|| quorum.details.assignments.get(&node.number).cloned())
    };
    let assignments = quorum
        .members
        .iter()
        .find_map(assignments_of)
        .unwrap_or_default();
    let mut risks: Vec<Risk> = Vec::new();
    for topic in &assignments.topics {
        let mut by_node_and_cause: BTreeMap<_, Vec<i32>> = BTreeMap::new();
        for (index, lists) in (0..i32::MAX).zip(assignments.partitions(topic)) {
            let inspect = |id: &i32| {
                InspectedReplica::find(*id, brokers.get(id)?.topic(topic.id, &topic.name)?, index)
            };
            let inspected: Vec<InspectedReplica<'_>> =
                lists.replicas.iter().filter_map(inspect).collect();
            for id in lists.replicas {
                let is_complete = brokers.get(id).is_some_and(|broker| broker.is_complete);
                if let Some(cause) = risk_of_replica(*id, is_complete, lists, &inspected) {
                    by_node_and_cause
                        .entry((*id, cause))
                        .or_default()
                        .push(index);
                }
            }
        }
        for ((node_id, cause), partitions) in by_node_and_cause {
            risks.push(Risk {
                node_id,
                cause,
                topic: topic.name.clone(),
                partitions,
            });
        }
    }
    risks.sort_by_key(|risk| (risk.cause, risk.node_id));
    risks
}

impl<'a> InspectedReplica<'a> {
    fn find(node_id: i32, topic: &'a HeldTopic, index: i32) -> Option<Self> {
        let position = topic
            .replicas
            .binary_search_by_key(&index, |replica| replica.partition)
            .ok()?;
        Some(Self {
            node_id,
            replica: topic.replicas.get(position)?,
            high_watermark: topic.high_watermark(position),
        })
    }
}

/// Returns why the replica on `node_id` should not lead, or `None` if it safely can. `is_complete`
/// is true if all log directories of that node were read.
fn risk_of_replica(
    node_id: i32,
    is_complete: bool,
    lists: ReplicaLists<'_>,
    inspected: &[InspectedReplica<'_>],
) -> Option<RiskCause> {
    let own = inspected
        .iter()
        .find(|entry| entry.node_id == node_id)
        .map(|entry| entry.replica);
    let others = || inspected.iter().filter(|entry| entry.node_id != node_id);
    // Nothing can be lost unless another replica has records.
    others().find(|entry| entry.replica.offset > 0)?;
    let latest = latest_log_end(inspected.iter().map(|entry| entry.replica.end()))?;
    // A log that retention has emptied has no epoch. Logs that end at the same offset in different
    // epochs have diverged.
    let is_up_to_date = |own: &StoredReplica| {
        own.offset == latest.offset && (own.epoch == latest.epoch || own.epoch == NO_EPOCH)
    };
    if own.is_some_and(|own| own.is_whole && is_up_to_date(own)) {
        return None;
    }
    let mut candidates = lists
        .isr
        .iter()
        .chain(lists.eligible)
        .chain(lists.last_known);
    let is_candidate = candidates.any(|id| *id == node_id);
    let lacks_committed_records = |own_end: i64| {
        // However long a diverged log is, it lacks the last record of the latest log.
        let shared_end = own_end.min(latest.offset.saturating_sub(1));
        others().any(|entry| entry.high_watermark.min(entry.replica.offset) > shared_end)
    };
    match own {
        None if !is_complete => is_candidate.then_some(RiskCause::NotSeen),
        // Damage in the middle does not keep a replica from joining the ISR again.
        Some(own) if !own.is_whole && own.end() == latest => Some(RiskCause::LostRecords),
        _ if !is_candidate => Some(RiskCause::OutOfSync),
        Some(own) if own.is_whole && !lacks_committed_records(own.offset) => {
            Some(RiskCause::Shorter)
        }
        _ => Some(RiskCause::LostRecords),
    }
}

/// Returns one finding for each node and cause.
pub(crate) fn risk_findings(quorum: &Quorum<'_>, risks: &[Risk]) -> Vec<Diagnostic> {
    // After a restore, the plan has already chosen the leaders and reported the losses.
    let is_restored = quorum
        .most_up_to_date()
        .is_some_and(|node| node.summary.is_freshly_restored());
    let mut findings = Vec::new();
    for group in
        risks.chunk_by(|left, right| left.cause == right.cause && left.node_id == right.node_id)
    {
        let Some(Risk { node_id, cause, .. }) = group.first() else {
            continue;
        };
        let all = group.iter().flat_map(|risk| {
            (risk.partitions.iter()).map(|index| format!("{}-{index}", risk.topic))
        });
        let count: usize = group.iter().map(|risk| risk.partitions.len()).sum();
        let more = (count > MAX_NAMED_PARTITIONS)
            .then(|| format!("and {} more", count.saturating_sub(MAX_NAMED_PARTITIONS)));
        let named = &joined(all.take(MAX_NAMED_PARTITIONS).chain(more));
        let finding = match cause {
            RiskCause::LostRecords if is_restored => {
                lossy_leader(*node_id, named).with_effect(Note)
            }
            _ if is_restored => continue,
            RiskCause::LostRecords => lossy_leader(*node_id, named).with_effect(Degraded),
            RiskCause::Shorter => shorter_leader(*node_id, named),
            RiskCause::NotSeen => unseen_leader(*node_id, named),
            RiskCause::OutOfSync => unclean_leader(*node_id, named),
        };
        findings.push(finding.with(restore_the_cluster().for_broker(quorum.broker())));
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the risk of node 1. Both logs end at offset 20, and that of node 2 in epoch 5.
    fn risk(epoch: i32, isr: &[i32], high_watermark: i64) -> Option<RiskCause> {
        let own = StoredReplica {
            partition: 0,
            epoch,
            offset: 20,
            directory: 0,
            is_whole: true,
        };
        let other = StoredReplica { epoch: 5, ..own };
        let inspected = [(1, &own), (2, &other)].map(|(node_id, replica)| InspectedReplica {
            node_id,
            replica,
            high_watermark,
        });
        let lists = ReplicaLists {
            replicas: &[1, 2],
            isr,
            ..ReplicaLists::default()
        };
        risk_of_replica(1, true, lists, &inspected)
    }

    /// By KIP-101, a follower truncates the records of an epoch that its leader lacks.
    #[test]
    fn an_equal_offset_in_an_earlier_epoch_is_a_risk() {
        assert_eq!(risk(4, &[2], 20), Some(RiskCause::OutOfSync));
        assert_eq!(risk(4, &[1, 2], 20), Some(RiskCause::LostRecords));
        assert_eq!(risk(4, &[1, 2], 10), Some(RiskCause::Shorter));
    }

    #[test]
    fn an_equal_or_expired_log_is_no_risk() {
        assert_eq!(risk(5, &[1, 2], 20), None);
        assert_eq!(risk(NO_EPOCH, &[1, 2], 20), None);
    }
}
