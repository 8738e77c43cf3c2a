//! Plans the restore that `quorum` proposes: the source log, which nodes get a restored log, and
//! the new voters. A plan must pass the same safety checks as the restore itself.
//!
//! | file | job |
//! |---|---|
//! | this one | chooses the source, and sorts the nodes into surviving, lost and replaced |
//! | `voters` | chooses the voters after the restore |
//! | `forecast` | predicts the losses |
//! | `steps` | writes the plan as steps for an operator |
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

use super::inputs::RestoreInputs;
use super::restore_safety::{
    NodeStates, SourceMembers, UnsafeRestore, check_node_states, check_source,
};
use super::survivors::HoldingsByNode;
use super::{NodeLabel, Quorum, join_ids, outdated, voter_ids_of};
use crate::node::{Replica, Survivor};

pub(crate) use steps::old_log_offer;

pub(crate) use forecast::PlanForecast;
pub(crate) use refusal::PlanRefusal;
pub(crate) use steps::Step;

/// Facts about a cluster that the operator supplies, because its disks do not show them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Circumstances {
    /// The non-voting brokers that have lost all their disks.
    pub lost_brokers: BTreeSet<i32>,
    /// All voters after the restore, if an address changes.
    pub new_addresses: Option<Addresses>,
    /// The listener that the voters use among themselves, if the log has several.
    pub listener_name: Option<ListenerName>,
    /// The number of earlier restores that have left no trace on the given disks.
    pub earlier_restores: u8,
    /// True if the paths are all remaining log directories of a single node. The first path counts
    /// as the metadata log directory, unless another one has the log.
    pub is_one_node: bool,
}

/// The steps of a recovery, and its predicted losses.
pub(crate) struct RecoveryPlan {
    pub(crate) steps: Vec<Step>,
    /// `None` if no log is restored.
    pub(crate) forecast: Option<PlanForecast>,
}

/// The decisions from which the steps are written.
struct RecoveryPlanner<'a> {
    source: &'a Replica,
    /// Sorted by node id, so that the commands do not depend on the order of the arguments.
    survivors: Vec<&'a Replica>,
    /// The old voters and registered brokers without a disk.
    lost: BTreeSet<i32>,
    /// The surviving voters that get a restored log.
    replaced: BTreeSet<i32>,
    /// The brokers that are registered in the source.
    brokers: BTreeSet<i32>,
    /// The ids of the voters after the restore.
    voter_ids: BTreeSet<i32>,
    /// The voters after the restore with their endpoints, if the quorum is dynamic.
    voters: Option<VoterSet>,
    /// The replicas of the surviving brokers.
    holdings: HoldingsByNode<'a>,
    earlier_restores: u8,
}

fn has_records(replica: &Replica) -> bool {
    replica.end().offset > 0
}

/// Returns whether `quorum` should try to plan a recovery: the cluster cannot elect a leader, or
/// the operator has passed a recovery flag.
pub(crate) fn is_wanted(quorum: &Quorum<'_>, circumstances: &Circumstances) -> bool {
    if quorum.has_other_product() {
        return false;
    }
    // The snapshot of a broker can lack the voters.
    let lacks_voters =
        quorum.voters.is_empty() && quorum.most_up_to_date().is_some_and(has_records);
    let is_requested = !circumstances.lost_brokers.is_empty()
        || circumstances.new_addresses.is_some()
        || circumstances.listener_name.is_some();
    let is_stuck = quorum.can_elect() == Some(false) || lacks_voters;
    is_stuck && !quorum.has_failed_first_start() || is_requested
}

/// Chooses the node with the most up-to-date log, if it has records. Ties go to a usable log, then
/// to a voter, and then to the lowest node id.
pub(crate) fn choose_source<'a>(quorum: &Quorum<'a>) -> Option<&'a Replica> {
    let members = quorum.members.iter().copied();
    let best = members.min_by_key(|member| {
        let is_unfit = check_source(quorum, member).is_err();
        let is_observer = quorum.voter_key(member).is_none();
        (
            Reverse(member.end()),
            is_unfit,
            is_observer,
            member.node_id(),
        )
    });
    best.filter(|best| has_records(best))
}

/// Plans the recovery. `findings` are the result of checking `quorum`.
pub(crate) fn plan(
    quorum: &Quorum<'_>,
    findings: &[Finding],
    circumstances: &Circumstances,
) -> Result<RecoveryPlan, PlanRefusal> {
    let source = choose_source(quorum).ok_or(PlanRefusal::NoSurvivor)?;
    check_source(quorum, source)?;
    let survivors = usable_survivors(quorum, findings)?;
    let survivor_ids: BTreeSet<i32> = survivors.iter().map(|node| node.node_id()).collect();
    let brokers = source.summary.brokers.clone();
    let brokers = brokers.ok_or_else(|| PlanRefusal::NotReplayed(NodeLabel(source).to_string()))?;
    let old_voters = voter_ids_of(source);
    // An outdated majority could elect a leader before the restored nodes start, so its logs are
    // replaced.
    let outdated = outdated::find(quorum)
        .into_iter()
        .flat_map(|all| all.voters);
    let holdings = |node: &&Replica| Some((node.node_id(), &quorum.partitions_of(node)?.holdings));
    let mut plan = RecoveryPlanner {
        source,
        holdings: survivors.iter().filter_map(holdings).collect(),
        earlier_restores: circumstances.earlier_restores,
        survivors,
        lost: (old_voters
            .difference(&survivor_ids)
            .chain(&circumstances.lost_brokers))
        .copied()
        .collect(),
        replaced: (outdated.filter(|voter| has_records(voter)))
            .map(Replica::node_id)
            .collect(),
        brokers,
        voter_ids: voters::new_voter_ids(quorum, &old_voters, &survivor_ids, circumstances)?,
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
    match (plan.check_safety(&old_voters), new_addresses) {
        // A static quorum has its addresses only in the configuration, so it can move without a
        // restore.
        (Err(UnsafeRestore::CanElect(_)), Some(addresses))
            if !is_dynamic && plan.lost.is_empty() =>
        {
            Ok(RecoveryPlan {
                steps: steps::for_new_addresses(&plan, addresses),
                forecast: None,
            })
        }
        (Err(UnsafeRestore::CanElect(voters)), Some(_)) if !is_dynamic => {
            Err(PlanRefusal::StaticCanElect(voters))
        }
        (Err(UnsafeRestore::Unaccounted(brokers)), _) => Err(PlanRefusal::UnseenBrokers(brokers)),
        (Err(cause), _) => Err(cause.into()),
        (Ok(()), _) => {
            let forecast = PlanForecast::new(&plan, quorum);
            Ok(RecoveryPlan {
                steps: steps::for_restore(&plan, &forecast, new_addresses)?,
                forecast: Some(forecast),
            })
        }
    }
}

/// Lists the nodes with metadata records, sorted by id. Fails unless each of them can start again
/// and follow the new leader.
fn usable_survivors<'a>(
    quorum: &Quorum<'a>,
    findings: &[Finding],
) -> Result<Vec<&'a Replica>, PlanRefusal> {
    let mut survivors = quorum.members.clone();
    if let Some(running) = survivors.iter().find(|node| node.summary.is_running) {
        return Err(UnsafeRestore::Running(NodeLabel(running).to_string()).into());
    }
    // The restore resolves two findings itself. A reformatted voter counts as lost, whatever its
    // directory id is, and an outdated voter gets the restored log.
    let blocks_restore = |finding: &Finding| {
        finding.consequence() != Note
            && ![Code::NotAVoter, Code::VotersBehind].contains(&finding.code())
    };
    if findings.iter().any(blocks_restore) {
        return Err(PlanRefusal::Findings);
    }
    let has_only_partitions = |node: &&&Replica| {
        let partitions = quorum.partitions_of(node);
        !has_records(node) && partitions.is_some_and(|all| !all.holdings.topics.is_empty())
    };
    if let Some(node) = survivors.iter().find(has_only_partitions) {
        return Err(PlanRefusal::OnlyPartitions(NodeLabel(node).to_string()));
    }
    survivors.retain(|node| has_records(node));
    survivors.sort_by_key(|node| node.node_id());
    let has_other_directory_id = |node: &&&Replica| {
        let mut voters = quorum.voters.iter();
        quorum.voter_key(node).is_none() && voters.any(|voter| voter.node_id == node.node_id())
    };
    match survivors.iter().find(has_other_directory_id) {
        Some(node) => Err(PlanRefusal::PerhapsAVoter(NodeLabel(node).to_string())),
        None => Ok(survivors),
    }
}

impl RecoveryPlanner<'_> {
    fn survivor_states(&self) -> Vec<Survivor> {
        self.survivors.iter().map(|node| node.survivor()).collect()
    }

    fn survivor_ids(&self) -> BTreeSet<i32> {
        self.survivors.iter().map(|node| node.node_id()).collect()
    }

    fn plan_id(&self) -> String {
        let known_epochs = self.survivors.iter().map(|node| node.known_epoch());
        let inputs = RestoreInputs {
            source: self.source,
            known_epoch: known_epochs.fold(0, i32::max),
            survivors: &self.survivor_ids(),
            lost: &self.lost,
            voters: self.voters.as_ref(),
            earlier_restores: self.earlier_restores,
            holdings: &self.holdings,
        };
        inputs.fingerprint().plan_id(self.source)
    }

    fn survivor(&self, node_id: i32) -> Option<&Replica> {
        let mut survivors = self.survivors.iter().copied();
        survivors.find(|node| node.node_id() == node_id)
    }

    fn check_safety(&self, old_voters: &BTreeSet<i32>) -> Result<(), UnsafeRestore> {
        let members = SourceMembers {
            voters: old_voters,
            brokers: &self.brokers,
        };
        let states = NodeStates {
            survivors: &self.survivor_states(),
            lost: &self.lost,
            replaced: &self.replaced,
        };
        check_node_states(self.source.survivor(), members, states)
    }

    /// Lists the nodes that get a restored log.
    fn nodes_to_restore(&self) -> BTreeSet<i32> {
        let mut nodes = &self.voter_ids | &(&self.lost & &self.brokers);
        nodes.retain(|id| self.survivor(*id).is_none() || self.replaced.contains(id));
        nodes
    }
}

fn join_id_set(ids: &BTreeSet<i32>) -> String {
    join_ids(ids.iter().copied())
}
