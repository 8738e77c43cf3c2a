//! Brings lost voters back empty, under their former ids, so that the best survivor is elected.
//!
//! An empty node grants every vote. So the nodes without the whole log must never be a majority by
//! themselves: neither of the present voters, nor of earlier ones that they meet in a part of the log.
//!
//! The steps bring back the metadata alone. So there are none if a broker has lost its disk.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::{Named, Quorum, ReplicaKey, brokers, keys, listed, nodes, recorded_voters};
use crate::Code;
use crate::ids::{GivenClusterId, Uuid};
use crate::layout::{METADATA_PARTITION, QUORUM_STATE};
use crate::node::Replica;
use crate::remedy::{Premise, Remedy, Root, Target, peers};
use crate::rules::Consequence::Note;
use crate::rules::Finding;

/// A step of the recovery.
pub(crate) struct Step {
    pub(crate) remedy: Remedy,
    /// The nodes on which its command runs, or else those to start.
    pub(crate) nodes: Vec<i32>,
    pub(crate) premise: Option<Premise>,
}

/// The reason why no order is safe.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unsafe {
    #[error("No voter with records was given.")]
    NoSurvivor,
    #[error("A survivor may not load its log: {0}.")]
    Unfit(String),
    #[error("Settle the findings above first.")]
    Findings,
    #[error("The order is proved only for Apache Kafka, and the survivor has krabka's layout.")]
    Krabka,
    #[error("The log has too many voter sets to compare.")]
    TooManyVoterSets,
    #[error("{0} is running. Stop it, and ask again.")]
    Running(String),
    #[error(
        "{0} has a voter's node id, and more records than the survivor. Check its directory id first."
    )]
    PerhapsAVoter(String),
    #[error(
        "{0} knows a later epoch than the survivors. A new leader could use that epoch again, for \
             other records."
    )]
    LaterEpoch(String),
    #[error("{0} has records that no survivor has.")]
    Ahead(String),
    #[error("{0} has later voters than the survivor.")]
    LaterVoters(String),
    #[error("{0} knows a leader of whose epoch it has no record.")]
    LeaderWithoutRecord(String),
    #[error("The log of {0} cannot be replayed.")]
    NotReplayed(String),
    #[error(
        "These lost voters are brokers too: {0}. If one comes back empty, it can become a leader, \
             and the survivors then drop their records. Keep every disk as it is."
    )]
    LostBrokers(String),
    #[error(
        "These brokers may have records that no survivor has, or may have lost their own: {0}. \
             Their metadata logs are not among the given ones."
    )]
    UnseenBrokers(String),
    #[error(
        "The lost voters that a majority needs were once a majority by themselves. With a part of \
             the log, they could elect one of themselves, and erase the survivor."
    )]
    FormerMajority,
    #[error("krabka-format cannot write this cluster id to a new node as it is spelled.")]
    ClusterId,
}

/// The lost voters, in the order of their starts.
#[derive(Default)]
struct Waves {
    /// Those that start with the survivors.
    first: Vec<ReplicaKey>,
    /// Those that follow one by one.
    later: Vec<ReplicaKey>,
    /// Those that need a new directory id.
    anew: Vec<ReplicaKey>,
}

impl Step {
    fn starting(nodes: impl Into<Vec<i32>>, remedy: Remedy) -> Self {
        Self {
            remedy,
            nodes: nodes.into(),
            premise: None,
        }
    }

    /// The command checks that `$DIR` is this node's, since the given directory may be a copy.
    fn on(replica: &Replica, remedy: Remedy) -> Self {
        Self {
            remedy,
            nodes: [replica.node_id()].into(),
            premise: nodes::start(replica).premise(Root::Variable),
        }
    }
}

/// Returns the given voter with the most up-to-date log, if it has records.
pub(crate) fn survivor<'a>(quorum: &Quorum<'a>) -> Option<&'a Replica> {
    let best = quorum.survivors().first().copied();
    best.filter(|best| best.end().offset > 0)
}

pub(crate) fn plan(quorum: &Quorum<'_>, findings: &[Finding]) -> Result<Vec<Step>, Unsafe> {
    let best = survivor(quorum).ok_or(Unsafe::NoSurvivor)?;
    refuse_for_findings(quorum, findings)?;
    refuse_for_members(quorum, best)?;
    refuse_for_brokers(quorum, best)?;
    let Waves { first, later, anew } = waves(quorum, best)?;
    let mut steps = Vec::new();
    for member in quorum
        .members
        .iter()
        .filter(|member| member.end().offset > 0)
    {
        let log = Target::new(&member.path, METADATA_PARTITION);
        steps.push(Step::on(
            member,
            peers::save_the_survivor(member.node_id(), log),
        ));
        if quorum.voter(member).is_some() {
            steps.extend(forget_leader(member));
        }
    }
    for voter in first.iter().chain(&later) {
        steps.push(format(quorum, best, voter.node_id, voter.directory_id)?);
    }
    for voter in &anew {
        steps.push(format(quorum, best, voter.node_id, Uuid::ZERO)?);
    }
    let kept = quorum.survivors().into_iter().map(Replica::node_id);
    let majority: Vec<i32> = kept
        .chain(first.iter().map(|voter| voter.node_id))
        .collect();
    let remedy = peers::start_a_majority(&listed(majority.iter().copied()));
    steps.push(Step::starting(majority, remedy));
    for ReplicaKey { node_id, .. } in later {
        steps.push(Step::starting([node_id], peers::start_the_next(node_id)));
    }
    for ReplicaKey {
        node_id,
        directory_id,
    } in anew
    {
        steps.push(Step::starting(
            [node_id],
            peers::start_and_replace(node_id, directory_id),
        ));
    }
    steps.push(Step::starting([], peers::start_the_brokers()));
    Ok(steps)
}

fn knows_leader(replica: &Replica) -> bool {
    replica
        .election()
        .is_some_and(|election| election.leader_id >= 0)
}

/// An empty node stops if it hears that it is the leader, or that a leader resigns. Without the file,
/// the survivor begins in the epoch of its last record, in which no shorter log can get its vote.
fn forget_leader(survivor: &Replica) -> Option<Step> {
    let file = Target::new(&survivor.path, METADATA_PARTITION).file(QUORUM_STATE);
    let step = || Step::on(survivor, peers::forget_the_leader(survivor.node_id(), file));
    knows_leader(survivor).then(step)
}

fn format(
    quorum: &Quorum<'_>,
    survivor: &Replica,
    node_id: i32,
    directory_id: Uuid,
) -> Result<Step, Unsafe> {
    let cluster_id = survivor.cluster_id().unwrap_or_default();
    if !GivenClusterId::parse_for_kafka(cluster_id)
        .is_ok_and(|given| given.kafka_text() == cluster_id)
    {
        return Err(Unsafe::ClusterId);
    }
    let is_dynamic = !quorum.records().is_empty();
    Ok(Step {
        nodes: [node_id].into(),
        ..Step::on(
            survivor,
            peers::format_the_voter(node_id, is_dynamic.then_some(directory_id)),
        )
    })
}

fn waves(quorum: &Quorum<'_>, best: &Replica) -> Result<Waves, Unsafe> {
    let survivors = quorum.survivors();
    let behind = survivors
        .iter()
        .filter(|survivor| survivor.end() < best.end());
    let behind: Vec<ReplicaKey> = behind
        .filter_map(|survivor| quorum.voter(survivor))
        .collect();
    let needed = quorum.majority().saturating_sub(survivors.len());
    let mut waves = Waves::default();
    for voter in quorum.missing() {
        let without_the_log = [&behind, &waves.first, &[voter][..]].concat();
        if were_majority(best, &[voter]) {
            waves.anew.push(voter);
        } else if waves.first.len() < needed && !were_majority(best, &without_the_log) {
            waves.first.push(voter);
        } else {
            waves.later.push(voter);
        }
    }
    (waves.first.len() == needed)
        .then_some(waves)
        .ok_or(Unsafe::FormerMajority)
}

/// Returns whether nodes are a majority of some voter set in the survivor's log or snapshot.
fn were_majority(survivor: &Replica, nodes: &[ReplicaKey]) -> bool {
    let history = survivor.history();
    let sets = history.voter_sets.iter().map(|change| &change.to);
    sets.chain([&history.snapshot_voters])
        .map(|set| keys(set))
        .any(|set| nodes.iter().filter(|key| set.contains(key)).count() > set.len() / 2)
}

fn refuse_for_findings(quorum: &Quorum<'_>, findings: &[Finding]) -> Result<(), Unsafe> {
    // These notes count on a leader that has the whole log. The survivor is to be that leader.
    let is_unfit = |finding: &&Finding| {
        finding.consequence() != Note
            || matches!(
                finding.code(),
                Code::SegmentsOverlap | Code::SnapshotDamaged
            )
    };
    let survivors = quorum.survivors();
    let mut of_survivors = survivors
        .iter()
        .flat_map(|survivor| quorum.findings_on(survivor));
    if let Some(finding) = of_survivors.find(is_unfit) {
        return Err(Unsafe::Unfit(
            finding.message().trim_end_matches('.').into(),
        ));
    }
    let is_grave =
        |finding: &Finding| finding.consequence() != Note && finding.code() != Code::NotAVoter;
    if findings.iter().any(is_grave) {
        return Err(Unsafe::Findings);
    }
    Ok(())
}

fn refuse_for_members(quorum: &Quorum<'_>, best: &Replica) -> Result<(), Unsafe> {
    if best.is_krabka() {
        return Err(Unsafe::Krabka);
    }
    if best.history().has_more_voter_sets {
        return Err(Unsafe::TooManyVoterSets);
    }
    let epoch = quorum
        .survivors()
        .into_iter()
        .map(Replica::known_epoch)
        .max();
    for member in &quorum.members {
        let is_voter = quorum.voter(member).is_some();
        let has_voters_id = quorum
            .voters
            .iter()
            .any(|voter| voter.node_id == member.node_id());
        let is_ahead = member.end() > best.end();
        let why = if member.node.is_running() {
            Unsafe::Running
        } else if has_voters_id && !is_voter && is_ahead {
            Unsafe::PerhapsAVoter
        } else if Some(member.known_epoch()) > epoch {
            Unsafe::LaterEpoch
        } else if is_ahead && quorum.beyond(member, best).is_some() {
            // A broker on a shorter log dies, and renames the partitions of later topics to -stray.
            Unsafe::Ahead
        } else if member.end() >= best.end() && recorded_voters(member) != recorded_voters(best) {
            Unsafe::LaterVoters
        } else if is_voter && knows_leader(member) && member.known_epoch() > member.end().epoch {
            Unsafe::LeaderWithoutRecord
        } else {
            continue;
        };
        return Err(why(Named(member).to_string()));
    }
    Ok(())
}

/// Refuses unless every broker is seen to have its disk.
///
/// A broker that comes back empty is still in the ISR. After a cold start, the controller makes the
/// broker that it fences last the leader (`ReplicationControlManager.maybeFenceOneStaleBroker`), and
/// the sound replicas then drop their records.
fn refuse_for_brokers(quorum: &Quorum<'_>, survivor: &Replica) -> Result<(), Unsafe> {
    let metadata = quorum
        .metadata()
        .ok_or_else(|| Unsafe::NotReplayed(Named(survivor).to_string()))?;
    let lost = quorum.missing().map(|voter| voter.node_id);
    let combined: Vec<i32> = lost
        .filter(|id| metadata.brokers.contains_key(id))
        .collect();
    if !combined.is_empty() {
        return Err(Unsafe::LostBrokers(listed(combined.into_iter())));
    }
    let unseen = brokers::without_disk(quorum);
    if !unseen.is_empty() {
        return Err(Unsafe::UnseenBrokers(listed(unseen.into_iter())));
    }
    Ok(())
}
