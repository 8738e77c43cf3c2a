//! Plans the restore of a quorum: the source, the fate of each node, and the new voters.
//!
//! | file | job |
//! |---|---|
//! | this one | the source and the fates, by the rules of the run |
//! | `voters` | the voters after the restore |
//! | `forecast` | what the restore will lose |
//! | `steps` | the plan as steps for an operator |
//! | `refusal` | the reasons why there is no plan |

mod forecast;
mod refusal;
mod steps;
pub(crate) mod voters;

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;
use core::cmp::Reverse;

use krabka_format_formatter::Code;
use krabka_format_formatter::diagnostics::Consequence::Note;
use krabka_format_formatter::diagnostics::Finding;
use krabka_format_formatter::voters::{Addresses, ListenerName, VoterSet};

use super::inputs::Inputs;
use super::remains::Answers;
use super::restore::{Fates, Members, Unsafe, judge_fates, judge_source};
use super::{Named, Quorum, listed, outdated, voter_ids_of};
use crate::node::{Replica, Survivor};

pub(crate) use steps::old_log;

pub(crate) use forecast::Forecast;
pub(crate) use refusal::PlanRefusal;
pub(crate) use steps::Step;

/// What an operator knows about a cluster, and its disks do not show.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Circumstances {
    /// The brokers that are no voters, and have lost all their disks.
    pub lost_brokers: BTreeSet<i32>,
    /// All voters after the restore, if an address changes.
    pub new_addresses: Option<Addresses>,
    /// The listener that the voters use among themselves, if the log has several.
    pub listener_name: Option<ListenerName>,
    /// The number of earlier restores of which no given disk has a trace.
    pub earlier_restores: u8,
    /// True if the paths are all log directories that one node has left, the metadata log directory
    /// first unless another has the log.
    pub is_one_node: bool,
}

/// The steps of a recovery, and what it loses.
pub(crate) struct Planned {
    pub(crate) steps: Vec<Step>,
    /// `None` if no log is restored.
    pub(crate) forecast: Option<Forecast>,
}

/// A restore that the rules allow.
struct RecoveryPlanner<'a> {
    source: &'a Replica,
    /// By node id, so that the order of the arguments changes no command.
    survivors: Vec<&'a Replica>,
    /// The old voters and registered brokers without a disk.
    lost: BTreeSet<i32>,
    /// The surviving voters that get a restored log.
    replaced: BTreeSet<i32>,
    brokers: BTreeSet<i32>,
    /// The ids of the voters after the restore.
    voter_ids: BTreeSet<i32>,
    /// These voters, if the quorum is dynamic.
    voters: Option<VoterSet>,
    /// What the surviving brokers hold.
    answers: Answers<'a>,
    earlier_restores: u8,
}

fn has_records(replica: &Replica) -> bool {
    replica.end().offset > 0
}

/// Returns whether the answer has a recovery, or the reason why there is none.
pub(crate) fn is_wanted(quorum: &Quorum<'_>, circumstances: &Circumstances) -> bool {
    // The snapshot of a broker can lack the voters.
    let lacks_voters = quorum.voters.is_empty() && quorum.best().is_some_and(has_records);
    let is_asked_for = !circumstances.lost_brokers.is_empty()
        || circumstances.new_addresses.is_some()
        || circumstances.listener_name.is_some();
    let is_stuck = quorum.can_elect() == Some(false) || lacks_voters;
    is_stuck && !quorum.has_failed_first_start() || is_asked_for
}

/// Returns the node with the most up-to-date log, if it has records. Among equals, it is a sound
/// one, and a voter rather than a broker.
pub(crate) fn source<'a>(quorum: &Quorum<'a>) -> Option<&'a Replica> {
    let members = quorum.members.iter().copied();
    let best = members.min_by_key(|member| {
        let is_unfit = judge_source(quorum, member).is_err();
        let is_observer = quorum.voter(member).is_none();
        (
            Reverse(member.end()),
            is_unfit,
            is_observer,
            member.node_id(),
        )
    });
    best.filter(|best| has_records(best))
}

pub(crate) fn plan(
    quorum: &Quorum<'_>,
    findings: &[Finding],
    circumstances: &Circumstances,
) -> Result<Planned, PlanRefusal> {
    let source = source(quorum).ok_or(PlanRefusal::NoSurvivor)?;
    judge_source(quorum, source)?;
    let survivors = survivors(quorum, findings)?;
    let kept: BTreeSet<i32> = survivors.iter().map(|node| node.node_id()).collect();
    let brokers = source.summary.brokers.clone();
    let brokers = brokers.ok_or_else(|| PlanRefusal::NotReplayed(Named(source).to_string()))?;
    let old_voters = voter_ids_of(source);
    // A majority with an old log could elect a leader before the restored nodes start.
    let outdated = outdated::find(quorum)
        .into_iter()
        .flat_map(|all| all.voters);
    let holdings = |node: &&Replica| Some((node.node_id(), &quorum.partitions_of(node)?.holdings));
    let mut plan = RecoveryPlanner {
        source,
        answers: survivors.iter().filter_map(holdings).collect(),
        earlier_restores: circumstances.earlier_restores,
        survivors,
        lost: (old_voters
            .difference(&kept)
            .chain(&circumstances.lost_brokers))
        .copied()
        .collect(),
        replaced: (outdated.filter(|voter| has_records(voter)))
            .map(Replica::node_id)
            .collect(),
        brokers,
        voter_ids: voters::ids(quorum, &old_voters, &kept, circumstances)?,
        voters: None,
    };
    let mut added = plan.voter_ids.difference(&old_voters);
    if let Some(id) = added.find(|id| plan.brokers.contains(id)) {
        return Err(PlanRefusal::BrokerAsVoter(*id));
    }
    let is_dynamic = source.summary.is_dynamic;
    if is_dynamic {
        voters::choose(&mut plan, quorum, circumstances)?;
    }
    let new_addresses = circumstances.new_addresses.as_ref();
    match (plan.judge(&old_voters), new_addresses) {
        // Only the configuration has the addresses of a static quorum.
        (Err(Unsafe::CanElect(_)), Some(addresses)) if !is_dynamic && plan.lost.is_empty() => {
            Ok(Planned {
                steps: steps::of_new_addresses(&plan, addresses),
                forecast: None,
            })
        }
        (Err(Unsafe::CanElect(voters)), Some(_)) if !is_dynamic => {
            Err(PlanRefusal::StaticCanElect(voters))
        }
        (Err(Unsafe::Unaccounted(brokers)), _) => Err(PlanRefusal::UnseenBrokers(brokers)),
        (Err(cause), _) => Err(cause.into()),
        (Ok(()), _) => {
            let forecast = Forecast::of(&plan, quorum);
            Ok(Planned {
                steps: steps::of_restore(&plan, &forecast, new_addresses)?,
                forecast: Some(forecast),
            })
        }
    }
}

/// Lists the nodes with records. Each has to start again, and to follow the new leader.
fn survivors<'a>(
    quorum: &Quorum<'a>,
    findings: &[Finding],
) -> Result<Vec<&'a Replica>, PlanRefusal> {
    let mut survivors = quorum.members.clone();
    if let Some(running) = survivors.iter().find(|node| node.summary.is_running) {
        return Err(Unsafe::Running(Named(running).to_string()).into());
    }
    // A voter that was formatted anew is lost, whatever its directory id is. One that is behind gets
    // the restored log.
    let is_grave = |finding: &Finding| {
        finding.consequence() != Note
            && ![Code::NotAVoter, Code::VotersBehind].contains(&finding.code())
    };
    if findings.iter().any(is_grave) {
        return Err(PlanRefusal::Findings);
    }
    let has_only_partitions = |node: &&&Replica| {
        let partitions = quorum.partitions_of(node);
        !has_records(node) && partitions.is_some_and(|all| !all.holdings.topics.is_empty())
    };
    if let Some(node) = survivors.iter().find(has_only_partitions) {
        return Err(PlanRefusal::OnlyPartitions(Named(node).to_string()));
    }
    survivors.retain(|node| has_records(node));
    survivors.sort_by_key(|node| node.node_id());
    let is_renamed = |node: &&&Replica| {
        let mut voters = quorum.voters.iter();
        quorum.voter(node).is_none() && voters.any(|voter| voter.node_id == node.node_id())
    };
    match survivors.iter().find(is_renamed) {
        Some(node) => Err(PlanRefusal::PerhapsAVoter(Named(node).to_string())),
        None => Ok(survivors),
    }
}

impl RecoveryPlanner<'_> {
    fn states(&self) -> Vec<Survivor> {
        self.survivors.iter().map(|node| node.survivor()).collect()
    }

    fn survivor_ids(&self) -> BTreeSet<i32> {
        self.survivors.iter().map(|node| node.node_id()).collect()
    }

    fn id(&self) -> String {
        let known_epochs = self.survivors.iter().map(|node| node.known_epoch());
        let inputs = Inputs {
            source: self.source,
            known_epoch: known_epochs.fold(0, i32::max),
            survivors: &self.survivor_ids(),
            lost: &self.lost,
            voters: self.voters.as_ref(),
            earlier_restores: self.earlier_restores,
            answers: &self.answers,
        };
        inputs.fingerprint().plan_id(self.source)
    }

    fn survivor(&self, node_id: i32) -> Option<&Replica> {
        let mut survivors = self.survivors.iter().copied();
        survivors.find(|node| node.node_id() == node_id)
    }

    fn judge(&self, old_voters: &BTreeSet<i32>) -> Result<(), Unsafe> {
        let members = Members {
            voters: old_voters,
            brokers: &self.brokers,
        };
        let fates = Fates {
            survivors: &self.states(),
            lost: &self.lost,
            replaced: &self.replaced,
        };
        judge_fates(self.source.survivor(), members, fates)
    }

    /// Lists the nodes that get a restored log.
    fn restored(&self) -> BTreeSet<i32> {
        let mut nodes = &self.voter_ids | &(&self.lost & &self.brokers);
        nodes.retain(|id| self.survivor(*id).is_none() || self.replaced.contains(id));
        nodes
    }
}

fn listed_set(ids: &BTreeSet<i32>) -> String {
    listed(ids.iter().copied())
}
