//! The replicas of each partition against each other. After a cold start, the controller elects from its
//! lists, and cannot see what a replica lacks. The others then drop what the leader does not have.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::{Degraded, Note};
use krabka_format_formatter::diagnostics::{Finding, problems};
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::shown::joined;
use serde::Serialize;

use super::Quorum;
use super::leaders::latest_of;
use super::report::assignments_in_log;
use crate::node::{HeldReplica, HeldTopic, Lists, Replica};
use crate::remedy::restore::restore_the_cluster;

problems! {
    lossy_leader(node: i32, partitions: &str) => LeaderLacksRecords,
        "node {node} has lost records of {partitions}, or has damaged ones. It could lead, and the \
         other replicas would then drop theirs";
    shorter_leader(node: i32, partitions: &str) => ReplicasDiffer,
        "node {node} could lead {partitions}, where another replica is longer and would be \
         truncated. After a kill, those last records may never have been acknowledged. After a \
         power cut, they may have been";
    unseen_leader(node: i32, partitions: &str) => ReplicasDiffer,
        "node {node} could lead {partitions}, but its replicas were not inspected. If they are \
         gone, the others would drop all records";
    unclean_leader(node: i32, partitions: &str) => ReplicasDiffer,
        "node {node} is behind on {partitions}. If unclean elections are enabled, it could lead, \
         and the other replicas would be truncated";
}

/// The number of partitions that a message names.
const MOST_NAMED: usize = 10;

/// What is wrong with a replica that could lead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum RiskCause {
    /// It is damaged or gone, or ends before a high watermark.
    LostRecords,
    /// It ends before another replica. The rest may never have been acknowledged.
    Shorter,
    /// Its disk was not given.
    NotSeen,
    /// It was out of sync, so only an unclean election takes it.
    OutOfSync,
}

/// Partitions of a topic on which one node must not lead.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Risk {
    /// The node.
    pub node_id: i32,
    /// What is wrong with its replicas.
    pub cause: RiskCause,
    /// The topic.
    pub topic: String,
    /// The partitions.
    pub partitions: Vec<i32>,
}

struct Broker<'a> {
    is_complete: bool,
    topics: BTreeMap<Uuid, &'a HeldTopic>,
}

struct Seen<'a> {
    node_id: i32,
    replica: &'a HeldReplica,
    high_watermark: i64,
}

/// Lists the risks of a start, by node and cause. Disks that cannot elect a leader do not start, and
/// the plan of their restore compares them.
pub(crate) fn risks(quorum: &Quorum<'_>) -> Vec<Risk> {
    let mut brokers = BTreeMap::new();
    for member in &quorum.members {
        if let Some(holdings) = quorum.partitions_of(member).map(|it| &it.holdings) {
            let topics = holdings
                .topics
                .iter()
                .map(|topic| (topic.id, topic))
                .collect();
            brokers.insert(
                member.node_id(),
                Broker {
                    is_complete: holdings.is_complete,
                    topics,
                },
            );
        }
    }
    let is_running = quorum.members.iter().any(|it| it.summary.is_running);
    if brokers.is_empty()
        || quorum.members.len() < 2
        || is_running
        || quorum.can_elect() == Some(false)
    {
        return Vec::new();
    }
    let of = |node: &&Replica| {
        assignments_in_log(node).or_else(|| quorum.told.assignments.get(&node.number).cloned())
    };
    let assignments = quorum.members.iter().find_map(of).unwrap_or_default();
    let mut risks: Vec<Risk> = Vec::new();
    for topic in &assignments.topics {
        let mut of_topic: BTreeMap<_, Vec<i32>> = BTreeMap::new();
        for (index, lists) in (0..i32::MAX).zip(assignments.partitions(topic)) {
            let look = |id: &i32| Seen::of(*id, brokers.get(id)?.topics.get(&topic.id)?, index);
            let seen: Vec<Seen<'_>> = lists.replicas.iter().filter_map(look).collect();
            for id in lists.replicas {
                let is_complete = brokers.get(id).is_some_and(|it| it.is_complete);
                if let Some(cause) = cause(*id, is_complete, lists, &seen) {
                    of_topic.entry((*id, cause)).or_default().push(index);
                }
            }
        }
        for ((node_id, cause), partitions) in of_topic {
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

impl<'a> Seen<'a> {
    fn of(node_id: i32, topic: &'a HeldTopic, index: i32) -> Option<Self> {
        let place = topic
            .replicas
            .binary_search_by_key(&index, |it| it.partition)
            .ok()?;
        Some(Self {
            node_id,
            replica: topic.replicas.get(place)?,
            high_watermark: topic.high_watermark(place),
        })
    }
}

fn cause(
    node_id: i32,
    is_complete: bool,
    lists: Lists<'_>,
    seen: &[Seen<'_>],
) -> Option<RiskCause> {
    let own = seen
        .iter()
        .find(|it| it.node_id == node_id)
        .map(|it| it.replica);
    let others = || seen.iter().filter(|it| it.node_id != node_id);
    others().find(|it| it.replica.offset > 0)?;
    let latest = latest_of(seen.iter().map(|it| it.replica.end()))?;
    // A log that retention has emptied has no epoch.
    if own.is_some_and(|own| own.is_whole && (own.end() == latest || own.offset == latest.offset)) {
        return None;
    }
    let mut candidates = lists
        .isr
        .iter()
        .chain(lists.eligible)
        .chain(lists.last_known);
    let is_candidate = candidates.any(|id| *id == node_id);
    let is_committed = |end: i64| others().any(|it| it.high_watermark.min(it.replica.offset) > end);
    match own {
        None if !is_complete => is_candidate.then_some(RiskCause::NotSeen),
        // Damage in the middle does not keep a replica from joining the ISR again.
        Some(own) if !own.is_whole && own.end() == latest => Some(RiskCause::LostRecords),
        _ if !is_candidate => Some(RiskCause::OutOfSync),
        Some(own) if own.is_whole && !is_committed(own.offset) => Some(RiskCause::Shorter),
        _ => Some(RiskCause::LostRecords),
    }
}

/// Returns one finding for each node and cause.
pub(crate) fn judge(quorum: &Quorum<'_>, risks: &[Risk]) -> Vec<Finding> {
    // The plan of that restore has chosen the leaders, and has named the losses.
    let is_restored = quorum
        .best()
        .is_some_and(|it| it.summary.is_freshly_restored());
    let mut findings = Vec::new();
    for group in risks.chunk_by(|one, next| one.cause == next.cause && one.node_id == next.node_id)
    {
        let Some(Risk { node_id, cause, .. }) = group.first() else {
            continue;
        };
        let all = group.iter().flat_map(|risk| {
            (risk.partitions.iter()).map(|index| format!("{}-{index}", risk.topic))
        });
        let count: usize = group.iter().map(|risk| risk.partitions.len()).sum();
        let more =
            (count > MOST_NAMED).then(|| format!("and {} more", count.saturating_sub(MOST_NAMED)));
        let named = &joined(all.take(MOST_NAMED).chain(more));
        let finding = match cause {
            RiskCause::LostRecords if is_restored => Note.of(lossy_leader(*node_id, named)),
            _ if is_restored => continue,
            RiskCause::LostRecords => Degraded.of(lossy_leader(*node_id, named)),
            RiskCause::Shorter => Note.of(shorter_leader(*node_id, named)),
            RiskCause::NotSeen => Note.of(unseen_leader(*node_id, named)),
            RiskCause::OutOfSync => Note.of(unclean_leader(*node_id, named)),
        };
        findings.push(finding.with(restore_the_cluster()));
    }
    findings
}
