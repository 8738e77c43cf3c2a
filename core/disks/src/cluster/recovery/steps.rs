//! A plan as steps for an operator.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Remedy;
use krabka_format_formatter::ids::GivenClusterId;
use krabka_format_formatter::layout::METADATA_PARTITION;
use krabka_format_formatter::voters::Addresses;

use super::{Forecast, PlanRefusal, RecoveryPlanner, listed_set};
use crate::cluster::listed;
use crate::node::Replica;
use crate::remedy::restore::{self as advice, Disks};
use crate::remedy::{
    Change, Edit, EntryPath, Identified, LastSegment, Offer, Work, command, old_log_command,
};

/// A step of the recovery.
pub(crate) struct Step {
    pub(crate) text: String,
    /// The nodes on which its command runs, or else those to start.
    pub(crate) nodes: Vec<i32>,
    pub(crate) command: Option<String>,
}

impl Step {
    fn saying(remedy: &Remedy) -> Self {
        Self {
            text: remedy.advice().into(),
            nodes: Vec::new(),
            command: None,
        }
    }

    fn on(node_id: i32, remedy: &Remedy) -> Result<Self, PlanRefusal> {
        Ok(Self {
            nodes: [node_id].into(),
            command: Some(command(remedy.actions()).ok_or(PlanRefusal::Unwritable)?),
            ..Self::saying(remedy)
        })
    }

    fn starting(plan: &RecoveryPlanner<'_>) -> Self {
        let mut nodes = plan.restored();
        nodes.extend(plan.survivors.iter().map(|node| node.node_id()));
        let remedy = advice::start(&listed_set(&nodes));
        Self {
            nodes: nodes.into_iter().collect(),
            ..Self::saying(&remedy)
        }
    }
}

/// Returns the steps for a static quorum that has all its disks.
pub(super) fn of_new_addresses(plan: &RecoveryPlanner<'_>, addresses: &Addresses) -> Vec<Step> {
    let configure = advice::set_static_voters(&addresses.to_string());
    [
        Step::saying(&advice::stop_without_restore()),
        Step::saying(&configure),
        Step::starting(plan),
    ]
    .into()
}

pub(super) fn of_restore(
    plan: &RecoveryPlanner<'_>,
    forecast: &Forecast,
    addresses: Option<&Addresses>,
) -> Result<Vec<Step>, PlanRefusal> {
    let survivors = listed(plan.survivors.iter().map(|node| node.node_id()));
    let mut before = Vec::from([advice::stop_all()]);
    if !plan.lost.is_empty() {
        before.push(advice::keep_lost_disks_away(&listed_set(&plan.lost)));
    }
    before.push(advice::keep_a_way_back(&survivors));
    let restored = plan.restored();
    before.push(advice::copy_the_source(
        plan.source.node_id(),
        &listed_set(&restored),
    ));
    let mut steps: Vec<Step> = before.iter().map(Step::saying).collect();
    let needs_answers = !plan.answers.is_empty();
    if needs_answers {
        let brokers = listed(plan.answers.keys().copied());
        steps.push(Step {
            nodes: plan.answers.keys().copied().collect(),
            ..Step::saying(&advice::copy_the_reports(&brokers))
        });
    }
    let flags = flags(plan);
    for node_id in restored {
        let survivor = plan.survivor(node_id);
        let disks = match survivor {
            Some(node)
                if plan.brokers.contains(&node_id) || plan.answers.contains_key(&node_id) =>
            {
                steps.push(set_log_aside(node));
                Disks::WithPartitions
            }
            Some(_) => Disks::Replaced,
            None => Disks::Lost,
        };
        let remedy = advice::restore(node_id, disks, needs_answers, &flags);
        steps.push(Step::on(node_id, &remedy)?);
    }
    steps.push(Step::saying(&advice::compare_the_logs(&listed_set(
        &plan.restored(),
    ))));
    if let Some(addresses) = addresses {
        steps.push(Step::saying(&match plan.voters {
            Some(_) => advice::set_bootstrap_servers(&addresses.to_string()),
            None => advice::set_static_voters(&addresses.to_string()),
        }));
    }
    steps.push(Step::starting(plan));
    steps.push(Step::saying(&advice::restart_clients()));
    if !plan.lost.is_disjoint(&plan.brokers) || forecast.outlook.has_laggards {
        steps.push(Step::saying(&advice::allow_unclean_elections_again()));
    }
    steps.push(Step::saying(&advice::remove_the_copies()));
    Ok(steps)
}

fn set_log_aside(node: &Replica) -> Step {
    Step {
        nodes: [node.node_id()].into(),
        command: Some(old_log_command(old_log(node).id)),
        ..Step::saying(&advice::set_log_aside(node.node_id()))
    }
}

/// Returns the repair that moves the metadata log of a survivor aside. `repair` comes to the same
/// id only on the directory of this node, and only if the node has not run since.
pub(crate) fn old_log(node: &Replica) -> Offer {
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
    let identified = Identified {
        is_of_restore: true,
        work: &work,
        node_id: node.node_id(),
        cluster_id: node.cluster_id(),
        last_segment: last_segment.as_ref(),
        losses: &[],
    };
    Offer {
        id: identified.id(),
        earlier_id: None,
        consent: None,
        work,
    }
}

/// Returns the flags that are the same on all nodes.
fn flags(plan: &RecoveryPlanner<'_>) -> Vec<String> {
    let mut flags = Vec::new();
    let cluster_id = plan.source.cluster_id().unwrap_or_default();
    // The run takes the id from the source. The flag only refuses a copy from another cluster.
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
        (!ids.is_empty()).then(|| format!("{flag}={}", listed_set(ids).replace(' ', "")))
    };
    flags.extend(ids("--lost-nodes", &plan.lost));
    flags.extend(ids("--replaced-logs", &plan.replaced));
    // With the source among them, the run refuses a copy that is out of date.
    let states = plan.states().into_iter();
    flags.extend(states.map(|state| format!("--survivor={state}")));
    if plan.earlier_restores > 0 {
        flags.push(format!("--earlier-restores={}", plan.earlier_restores));
    }
    flags.push(format!("--plan={}", plan.id()));
    flags
}
