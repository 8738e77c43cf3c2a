//! Checks a controller's quorum configuration against the voters in its metadata log, to find
//! controllers that can neither elect nor reach a leader.

use alloc::collections::BTreeSet;

use krabka_format_config::node::ConfiguredQuorum;
use krabka_format_formatter::internal::diagnostics::DoctorEffect;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::records::{VoterEndpoint, VoterRecord};
use krabka_format_formatter::internal::shown::Shown;
use krabka_format_formatter::internal::voters::reachability::Destination;

use super::Startup;
use super::voters::last_voters;
use crate::node::LoadedLog;
use crate::remedy::metadata_log::restore_the_listener_name;
use crate::remedy::metadata_log::{format_with_voters, list_the_voters, restore_the_addresses};

declare_rules! {
    fn no_initial_voters() {
        code: NoFirstVoter,
        doctor: Fails,
        message: "has no voters: it was formatted without voters, or has lost its metadata log. \
                  controller.quorum.bootstrap.servers lists only this node. No leader is elected, \
                  so the node never serves",
    }

    fn only_joins() {
        code: NoFirstVoter,
        doctor: Note,
        message: "was formatted without voters, or has lost its metadata log, so this controller \
                  can only join a quorum. It starts only if controller.quorum.bootstrap.servers \
                  points to another node that was formatted with --standalone or \
                  --initial-controllers, which was not checked",
    }

    fn static_without_log() {
        code: MetadataLogMissing,
        doctor: Note,
        message: "has no metadata log, as is normal before the first start. If this controller has \
                  run before, the log is lost: compare the disks of all nodes with krabka-format \
                  quorum before starting it",
    }

    fn sole_voter_not_configured() {
        code: VotersNotConfigured,
        doctor: Fails,
        message: "is the log of a static quorum, but controller.quorum.voters is not set. This \
                  node is then not a voter, and the quorum has no other voter",
        logs: "unable to register with the controller quorum",
        meaning: "`doctor`: the disk belongs to a static quorum, but the configuration has only \
                  bootstrap servers.",
        advice: "Restore the previous `controller.quorum.voters`.",
    }

    fn voters_not_configured() {
        code: VotersNotConfigured,
        doctor: Unknown,
        message: "is the log of a static quorum, but controller.quorum.voters is not set. This \
                  node is then not a voter, and starts only if a majority of the voters still has \
                  that setting",
    }

    fn voters_moved(stored: Detail<'_>, configured: Detail<'_>) {
        code: VoterAddressesChanged,
        doctor: Unknown,
        message: "has this voter at {stored}, but the configuration has {configured}, and too few of \
                  its bootstrap servers are in the log. The voters elect a leader only if a \
                  majority is reachable at the addresses in the log",
        meaning: "`doctor`: the configured controller addresses of a dynamic quorum differ from \
                  those in the metadata log.",
        advice: "Give the controllers their former addresses, or [restore the \
                 cluster](../guide/restore.md) with `--new-addresses`.",
    }

    fn listener_renamed(stored: Detail<'_>, configured: Detail<'_>) {
        code: VoterListenerRenamed,
        doctor: ByState,
        message: "has a voter whose listener is {stored}, but the first name in \
                  controller.listener.names is {configured}. The node stops if that voter leads",
        logs: "Unknown endpoint for leader",
        meaning: "`doctor`: the voters of a dynamic quorum have not recorded the controller listener \
                  that the configuration names first.",
        advice: "Put the former name first in `controller.listener.names`. To rename the listener, \
                 [add the new one first](../guide/ci.md#change-a-running-cluster).",
    }
}

pub(crate) fn check(quorum: &ConfiguredQuorum, startup: &Startup<'_>) -> Option<Diagnostic> {
    check_listener_name(quorum, startup).or_else(|| check_controller(quorum, startup))
}

/// A node reaches the leader at the recorded endpoint that has the name of its own first controller
/// listener (`FollowerState.leaderNode`). A sole voter follows nobody.
fn check_listener_name(quorum: &ConfiguredQuorum, startup: &Startup<'_>) -> Option<Diagnostic> {
    let name = quorum.listener_name.as_ref()?;
    let voters = startup.image()?.voters.iter();
    let mut others = voters.filter(|voter| Some(voter.voter_id) != startup.node_id);
    let lacks_name = |voter: &VoterRecord| {
        let mut endpoints = voter.endpoints.iter();
        !endpoints.any(|endpoint| endpoint.name.eq_ignore_ascii_case(name))
    };
    let stored = others.clone().find(|voter| lacks_name(voter))?;
    let effect = if others.all(lacks_name) {
        DoctorEffect::Fails
    } else {
        DoctorEffect::MayNotStart
    };
    let problem = listener_renamed(&Shown(&stored.endpoints.first()?.name), &Shown(name));
    let problem = problem.at_path(&startup.log?.path).with_effect(effect);
    Some(problem.with(restore_the_listener_name()))
}

fn check_controller(quorum: &ConfiguredQuorum, startup: &Startup<'_>) -> Option<Diagnostic> {
    let id = startup.node_id.filter(|_| !startup.is_observer())?;
    let Some(log) = startup.log else {
        return check_initial_voters(quorum, startup);
    };
    let recorded = &startup.image()?.voters;
    if !recorded.is_empty() {
        return check_addresses(quorum, log, id, recorded);
    }
    if quorum.is_static {
        // A format leaves no directory for the log, or a zero checkpoint in it.
        return check_initial_voters(quorum, startup).filter(|_| log.snapshots.is_empty());
    }
    check_unconfigured_voters(log, id).or_else(|| check_initial_voters(quorum, startup))
}

/// A controller that was formatted without voters only observes, until it finds a leader among
/// its bootstrap servers. If it has no other server to ask, it stops after a minute.
fn check_initial_voters(quorum: &ConfiguredQuorum, startup: &Startup<'_>) -> Option<Diagnostic> {
    let metadata = startup.node.directories.first()?;
    // Other rules report a node that has lost its metadata log, or cannot read it.
    let is_new = metadata.bootstrap.lacks_voters()
        && !startup.has_partitions()
        && !startup.log.is_some_and(LoadedLog::has_had_records);
    if !is_new || quorum.own.is_none() {
        return None;
    }
    Some(if quorum.is_static {
        static_without_log().at_path(&metadata.path)
    } else if quorum.lists_only_own_address() {
        no_initial_voters()
            .at_path(&metadata.path)
            .with(format_with_voters())
    } else {
        only_joins().at_path(&metadata.path)
    })
}

/// Reports a voter whose configured address differs from the log. The voters of a dynamic
/// quorum request votes at the addresses in the log, and only a leader can update those
/// (`UpdateVoterHandler`). A sole voter needs no vote.
///
/// The outcome is unknown, because two host names may be one machine, and the other voters may
/// not have moved.
fn check_addresses(
    quorum: &ConfiguredQuorum,
    log: &LoadedLog,
    id: i32,
    recorded: &[VoterRecord],
) -> Option<Diagnostic> {
    let own = quorum.own.as_ref().filter(|_| recorded.len() > 1)?;
    let destination = |endpoint: &VoterEndpoint| Destination::new(&endpoint.host, endpoint.port);
    let voter = recorded.iter().find(|voter| voter.voter_id == id)?;
    let mut stored = voter.endpoints.iter().map(destination);
    if stored.any(|stored| stored == *own || own.host.is_empty() && stored.port == own.port) {
        return None;
    }
    let servers: BTreeSet<&Destination> = quorum.bootstrap_servers.iter().collect();
    let is_listed = |voter: &&VoterRecord| {
        let mut endpoints = voter.endpoints.iter();
        endpoints.any(|endpoint| servers.contains(&destination(endpoint)))
    };
    let unmoved = recorded.iter().filter(is_listed).count();
    // A candidate also has its own vote. A shorter list says nothing about the voters that it omits.
    let needed = if servers.len() < recorded.len() {
        1
    } else {
        recorded.len() / 2
    };
    if servers.is_empty() || unmoved >= needed {
        return None;
    }
    let problem = voters_moved(&destination(voter.endpoints.first()?), own);
    Some(problem.at_path(&log.path).with(restore_the_addresses()))
}

/// Reports a voter of a static quorum that no longer sets `controller.quorum.voters`. Its log has
/// no voter set, so the node starts as an observer (`KRaftControlRecordStateMachine`).
fn check_unconfigured_voters(log: &LoadedLog, id: i32) -> Option<Diagnostic> {
    let stored = last_voters(log);
    let finding = if stored.iter().eq([&id]) {
        sole_voter_not_configured().at_path(&log.path)
    } else if stored.contains(&id) {
        voters_not_configured().at_path(&log.path)
    } else {
        return None;
    };
    Some(finding.with(list_the_voters()))
}
