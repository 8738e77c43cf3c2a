//! Writes a recovery plan as ordered steps for an operator, with a shell command where there is
//! one.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Remedy;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::layout::METADATA_PARTITION;
use krabka_format_formatter::voters::Addresses;

use super::{PlanForecast, PlanRefusal, RecoveryPlanner, join_id_set};
use crate::cluster::join_ids;
use crate::node::Replica;
use crate::remedy::restore::{self as advice, NodeDisks};
use crate::remedy::{
    Change, Edit, EntryPath, FindingIdInputs, LastSegment, Offer, Work, command, old_log_command,
};

/// A step of the recovery.
pub(crate) struct Step {
    pub(crate) text: String,
    /// The nodes on which the command runs. Without a command, the nodes to start or whose reports
    /// to copy.
    pub(crate) nodes: Vec<i32>,
    pub(crate) command: Option<String>,
}

impl Step {
    fn from_advice(remedy: &Remedy) -> Self {
        Self {
            text: remedy.advice().into(),
            nodes: Vec::new(),
            command: None,
        }
    }

    fn run_on(node_id: i32, remedy: &Remedy) -> Result<Self, PlanRefusal> {
        Ok(Self {
            nodes: [node_id].into(),
            command: Some(command(remedy.actions()).ok_or(PlanRefusal::Unwritable)?),
            ..Self::from_advice(remedy)
        })
    }

    fn start_nodes(plan: &RecoveryPlanner<'_>) -> Self {
        let mut nodes = plan.nodes_to_restore();
        nodes.extend(plan.survivors.iter().map(|node| node.node_id()));
        let remedy = advice::start(&join_id_set(&nodes));
        Self {
            nodes: nodes.into_iter().collect(),
            ..Self::from_advice(&remedy)
        }
    }
}

/// Returns the steps that move a static quorum with all its disks to new addresses.
pub(super) fn for_new_addresses(plan: &RecoveryPlanner<'_>, addresses: &Addresses) -> Vec<Step> {
    let configure = advice::set_static_voters(&addresses.to_string());
    [
        Step::from_advice(&advice::stop_without_restore()),
        Step::from_advice(&configure),
        Step::start_nodes(plan),
    ]
    .into()
}

/// Returns the steps of a restore: prepare, restore each node, verify, start and clean up.
pub(super) fn for_restore(
    plan: &RecoveryPlanner<'_>,
    forecast: &PlanForecast,
    addresses: Option<&Addresses>,
) -> Result<Vec<Step>, PlanRefusal> {
    let survivors = join_ids(plan.survivors.iter().map(|node| node.node_id()));
    let mut preparation = Vec::from([advice::stop_all()]);
    if !plan.lost.is_empty() {
        preparation.push(advice::keep_lost_disks_away(&join_id_set(&plan.lost)));
    }
    preparation.push(advice::back_up_survivors(&survivors));
    let nodes_to_restore = plan.nodes_to_restore();
    preparation.push(advice::copy_the_source(
        plan.source.node_id(),
        &join_id_set(&nodes_to_restore),
    ));
    let mut steps: Vec<Step> = preparation.iter().map(Step::from_advice).collect();
    let needs_reports = !plan.holdings.is_empty();
    if needs_reports {
        let brokers = join_ids(plan.holdings.keys().copied());
        steps.push(Step {
            nodes: plan.holdings.keys().copied().collect(),
            ..Step::from_advice(&advice::copy_the_reports(&brokers))
        });
    }
    let flags = common_flags(plan);
    for node_id in nodes_to_restore {
        let survivor = plan.survivor(node_id);
        let disks = match survivor {
            Some(node)
                if plan.brokers.contains(&node_id) || plan.holdings.contains_key(&node_id) =>
            {
                steps.push(set_log_aside(node));
                NodeDisks::WithPartitions
            }
            Some(_) => NodeDisks::Replaced,
            None => NodeDisks::Lost,
        };
        let remedy = advice::restore(node_id, disks, needs_reports, &flags);
        steps.push(Step::run_on(node_id, &remedy)?);
    }
    steps.push(Step::from_advice(&advice::compare_the_logs(&join_id_set(
        &plan.nodes_to_restore(),
    ))));
    if let Some(addresses) = addresses {
        steps.push(Step::from_advice(&match plan.voters {
            Some(_) => advice::set_bootstrap_servers(&addresses.to_string()),
            None => advice::set_static_voters(&addresses.to_string()),
        }));
    }
    steps.push(Step::start_nodes(plan));
    steps.push(Step::from_advice(&advice::restart_clients()));
    if !plan.lost.is_disjoint(&plan.brokers) || forecast.topics.has_lagging_replicas {
        steps.push(Step::from_advice(&advice::allow_unclean_elections_again()));
    }
    steps.push(Step::from_advice(&advice::remove_the_copies()));
    Ok(steps)
}

fn set_log_aside(node: &Replica) -> Step {
    Step {
        nodes: [node.node_id()].into(),
        command: Some(old_log_command(old_log_offer(node).id)),
        ..Step::from_advice(&advice::set_log_aside(node.node_id()))
    }
}

/// Returns the repair that moves a survivor's metadata log aside. `repair` computes the same id
/// only on this node's directory, and only if the node has not run since.
pub(crate) fn old_log_offer(node: &Replica) -> Offer {
    let change = Change {
        entry_path: EntryPath {
            disk: 0,
            entry: METADATA_PARTITION.into(),
        },
        edit: Edit::MoveAside,
    };
    let work = Work {
        groups: [[change].into()].into(),
        ..Work::default()
    };
    let last_segment = node.summary.last_segment.as_ref().map(|last| LastSegment {
        name: last.name.clone(),
        size: last.size,
    });
    let id_inputs = FindingIdInputs {
        is_of_restore: true,
        work: &work,
        node_id: node.node_id(),
        cluster_id: node.cluster_id(),
        last_segment: last_segment.as_ref(),
        losses: &[],
    };
    Offer {
        id: id_inputs.id(),
        earlier_id: None,
        consent: None,
        work,
    }
}

/// Returns the flags of the restore command that are the same on all nodes.
fn common_flags(plan: &RecoveryPlanner<'_>) -> Vec<String> {
    let mut flags = Vec::new();
    let cluster_id = plan.source.cluster_id().unwrap_or_default();
    // The restore takes the cluster id from the source. The flag only guards against a copy from
    // another cluster.
    if GivenClusterId::parse_for_kafka(cluster_id).is_ok() {
        flags.push(format!("--cluster-id={cluster_id}"));
    }
    if let Some(voters) = &plan.voters {
        let texts: Vec<String> = voters.iter().map(ToString::to_string).collect();
        flags.push(format!("--initial-controllers={}", texts.join(",")));
        let listener = voters.iter().take(1).map(|voter| &voter.endpoint.listener);
        flags.extend(listener.map(|name| format!("--controller-listener-name={name}")));
    }
    let ids = |flag: &str, ids: &BTreeSet<i32>| {
        (!ids.is_empty()).then(|| format!("{flag}={}", join_id_set(ids).replace(' ', "")))
    };
    flags.extend(ids("--lost-nodes", &plan.lost));
    flags.extend(ids("--replaced-logs", &plan.replaced));
    // The survivors include the source, so the restore refuses an outdated copy of it.
    let states = plan.survivor_states().into_iter();
    flags.extend(states.map(|state| format!("--survivor={state}")));
    if plan.earlier_restores > 0 {
        flags.push(format!("--earlier-restores={}", plan.earlier_restores));
    }
    flags.push(format!("--plan={}", plan.plan_id()));
    flags
}
