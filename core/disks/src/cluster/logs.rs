//! Compares the ids and metadata logs of the given nodes, and reports nodes that cannot safely form
//! one quorum. Throughout this file, `best` is the node with the most up-to-date log.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use krabka_format_formatter::Code;
use krabka_format_formatter::ids::Uuid;
use krabka_format_formatter::internal::diagnostics::never_joined::format_with_shared_id;
use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};
use krabka_format_formatter::internal::filesystem::join;
use krabka_format_formatter::internal::layout::METADATA_PARTITION;
use krabka_format_formatter::internal::shown::Shown;

use super::{NodeLabel, Quorum, is_same_cluster, join_ids, outdated, recorded_voters};
use crate::node::{Replica, ReplicaKey};
use crate::remedy::metadata_log::inspect_records;
use crate::remedy::restore::plan_again;
use crate::remedy::{krabka, peers};

declare_rules! {
    fn not_a_voter(node: Detail<'_>, found: Uuid, voter: Uuid) {
        code: NotAVoter,
        doctor: Degraded,
        message: "{node} has directory id {found}, but the voter set has {voter}. The node does \
                  not vote",
    }

    fn votes_as_old_directory(node: Detail<'_>, found: Uuid, voter: Uuid) {
        code: DirectoryIdChanged,
        doctor: Note,
        message: "{node} has directory id {found}, but the voter set has {voter}. krabka lets it \
                  vote anyway, once it has fetched the log",
    }

    fn cluster_id_differs(node: Detail<'_>, id: Shown<'_>, best: Detail<'_>, expected: Shown<'_>) {
        code: ClusterIdMismatch,
        doctor: Fails,
        message: "{node} has cluster id {id}, but {best} has {expected}",
    }

    fn same_directory_id(first: Detail<'_>, second: Detail<'_>, id: Uuid) {
        code: DuplicateDirectoryId,
        doctor: Fails,
        message: "{first} and {second} have the same directory id {id}: one is a copy of the other",
    }

    fn same_node_id(first: Detail<'_>, second: Detail<'_>) {
        code: NodeIdRepeated,
        doctor: Fails,
        message: "{first} and {second} have the same node id. Pass one metadata log directory for \
                  each node",
    }

    fn initial_voters_differ(first: Detail<'_>, second: Detail<'_>) {
        code: FoundedSeparately,
        doctor: Fails,
        message: "{first} and {second} have different initial controllers: they were bootstrapped \
                  as separate clusters, for example by two runs with --standalone",
        meaning: "The nodes were bootstrapped with different voters, have no voter in common, or \
                  share no committed records.",
        advice: "Do not start these nodes together. Run `quorum` only on the disks of the cluster \
                 that has the data.",
    }

    fn no_common_voter(first: Detail<'_>, second: Detail<'_>) {
        code: FoundedSeparately,
        doctor: Fails,
        message: "{first} and {second} have no voter in common: they were bootstrapped as separate \
                  clusters, or one is older than every current voter",
    }

    fn logs_conflict(first: Detail<'_>, second: Detail<'_>, offset: i64, epoch: i32) {
        code: LogsConflict,
        doctor: Fails,
        message: "{first} and {second} have different records at offset {offset} in epoch {epoch}. \
                  Raft does not notice that, so their metadata stays different",
        meaning: "Two logs have different records at the same offset and epoch, or the most \
                  up-to-date one lacks committed records.",
        advice: "Do not start these nodes. Copy the disks, and compare their metadata with `dump \
                 --state`.",
    }

    fn unconfirmed_tail(node: Detail<'_>, offset: i64, best: Detail<'_>) {
        code: UncommittedTail,
        doctor: Note,
        message: "{node} has extra records from offset {offset} on, and nothing shows that they \
                  were committed. A leader with the log of {best} truncates them",
        meaning: "A note: these records are truncated once the node with the most up-to-date log \
                  leads. There is no evidence that they were committed.",
        advice: "Pass the disks of all voters: another disk may show that the records were \
                 committed.",
    }

    fn committed_log_replaced(node: Detail<'_>, best: Detail<'_>) {
        code: FoundedSeparately,
        doctor: Fails,
        message: "{node} has committed records from offset 0 on, which {best} lacks: voters \
                  without them have started another cluster. If these nodes connect, those records \
                  and their topics are lost",
    }

    fn committed_tail_replaced(node: Detail<'_>, offset: i64, best: Detail<'_>) {
        code: LogsConflict,
        doctor: Fails,
        message: "{node} has committed records from offset {offset} on, which {best} lacks: voters \
                  without them have elected a leader. If these nodes connect, those records and \
                  their topics are lost",
    }

    fn observer_ahead_of_voters(observer: Detail<'_>, voter: Detail<'_>, offset: i64) {
        code: ObserverAhead,
        doctor: Note,
        message: "the observer {observer} is ahead of {voter}, the most up-to-date of the \
                  inspected voters. No inspected voter has its records from offset {offset} on. \
                  The disks do not show whether all of them were committed",
        meaning: "A note: an observer has records that none of the inspected voters has.",
        advice: "Pass the disks of all voters. If they are lost, [a restore](../guide/restore.md) \
                 can use the observer's log.",
    }

    fn restores_differ(first: Detail<'_>, second: Detail<'_>) {
        code: RestoresDiffer,
        doctor: Fails,
        message: "{first} and {second} have different restored logs, from two plans or two \
                  krabka-format releases. One would erase what the cluster acknowledges with the \
                  other",
        meaning: "Two nodes have different restored logs. One would erase what the cluster has \
                  acknowledged with the other.",
        advice: "If no node has started, restore all nodes again with the same plan and \
                 krabka-format release. Otherwise, run `quorum` only on the disks of the cluster \
                 that has run.",
    }

    fn majority_without_records(voters: &str, best: Detail<'_>) {
        code: EmptyMajority,
        doctor: Fails,
        message: "voters {voters} have no records, and are a majority. They can elect one of \
                  themselves, which erases or contradicts the log of {best}",
        meaning: "The voters with empty logs can elect a leader among themselves. Do not start \
                  them.",
        advice: "[Restore the cluster](../guide/restore.md) from the voters that have records: see \
                 `restore --help`.",
    }
}

pub(super) fn check(quorum: &Quorum<'_>) -> Vec<Diagnostic> {
    let Some(best) = quorum.most_up_to_date() else {
        return Vec::new();
    };
    let all = quorum.replicas.all.iter();
    let mut findings: Vec<Diagnostic> = all
        .filter_map(|replica| check_cluster_id(quorum, replica, best))
        .collect();
    for (rank, member) in quorum.members.iter().enumerate() {
        let mut higher_ranked = quorum.members.iter().take(rank);
        if let Some(problem) =
            higher_ranked.find_map(|other| find_incompatibility(quorum, other, member))
        {
            findings.push(problem.about(&member.path).with(peers::keep_both()));
        } else if let Some(finding) = check_competing_restore(quorum, member) {
            findings.push(finding);
        } else {
            findings.extend(check_directory_id(quorum, member));
            findings.extend(
                quorum
                    .first_extra_offset(member, best)
                    .map(|offset| check_extra_records(member, best, offset)),
            );
        }
    }
    findings.extend(check_empty_majority(quorum, best));
    findings.extend(outdated::check(quorum).or_else(|| check_observer_ahead(quorum, best)));
    findings
}

/// Raft rejects requests with another cluster id (`KafkaRaftClient.hasValidClusterId`).
fn check_cluster_id(quorum: &Quorum<'_>, replica: &Replica, best: &Replica) -> Option<Diagnostic> {
    let id = Shown(replica.cluster_id()?);
    let expected = Shown(best.cluster_id()?);
    (!is_same_cluster(best, replica)).then(|| {
        let problem = cluster_id_differs(&NodeLabel(replica), id, &NodeLabel(best), expected);
        // A node that has registered in the cluster has its real disk elsewhere, so it must not be
        // formatted again if the cluster has data.
        let node_id = replica.node_id();
        let is_unregistered = !best.summary.controllers.contains(&node_id)
            && best
                .summary
                .brokers
                .as_ref()
                .is_some_and(|all| !all.contains(&node_id));
        let remedy =
            if quorum.holds_no_data(replica) && (is_unregistered || quorum.holds_no_data(best)) {
                format_with_shared_id(expected.0)
            } else {
                peers::keep_both()
            };
        problem.about(&replica.path).with(remedy)
    })
}

/// Returns the reason why two nodes of one cluster cannot be in one quorum.
fn find_incompatibility(
    quorum: &Quorum<'_>,
    first: &Replica,
    second: &Replica,
) -> Option<Diagnostic> {
    let first_name = &NodeLabel(first);
    let second_name = &NodeLabel(second);
    let if_both_known = |voters: fn(&Replica) -> BTreeSet<ReplicaKey>| {
        Some([voters(first), voters(second)]).filter(|both| both.iter().all(|set| !set.is_empty()))
    };
    let id = first.directory_id();
    if id == second.directory_id() && id != Uuid::ZERO {
        return Some(same_directory_id(first_name, second_name, id));
    }
    // A restore can replace all voters, and the brokers learn the new set when they start. An old
    // voter is still dangerous, because it can elect a leader with the other old voters.
    let follows_restore =
        first.summary.is_restored && !recorded_voters(second).contains(&second.key());
    match (
        if_both_known(|node| node.summary.founders.clone()),
        if_both_known(recorded_voters),
    ) {
        (Some([voters, others]), _) if voters != others => {
            return Some(initial_voters_differ(first_name, second_name));
        }
        (None, Some([voters, others])) if voters.is_disjoint(&others) && !follows_restore => {
            return Some(no_common_voter(first_name, second_name));
        }
        _ => {}
    }
    // Raft compares only epochs and offsets (`KafkaRaftLog.validateOffsetAndEpoch`).
    if let Some(conflict) = quorum
        .replicas
        .divergence(first, second)
        .and_then(|divergence| divergence.conflict)
    {
        return Some(logs_conflict(
            first_name,
            second_name,
            conflict.offset,
            conflict.epoch,
        ));
    }
    // A node id may appear twice if one disk is the voter's and the other is its replacement.
    let is_repeated = first.node_id() == second.node_id()
        && quorum.voter_key(first).is_some() == quorum.voter_key(second).is_some();
    is_repeated.then(|| same_node_id(first_name, second_name))
}

/// Reports a restored log that a different, later restored log would overwrite. Before the first
/// start, it is unknown which of the two will lead first.
fn check_competing_restore(quorum: &Quorum<'_>, replica: &Replica) -> Option<Diagnostic> {
    if !replica.summary.is_freshly_restored() {
        return None;
    }
    let other = quorum.members.iter().find(|other| {
        other.summary.is_freshly_restored()
            && other.end() > replica.end()
            && quorum.first_extra_offset(replica, other).is_some()
    })?;
    let problem = restores_differ(&NodeLabel(other), &NodeLabel(replica));
    Some(problem.about(&replica.path).with(plan_again()))
}

/// Reports a node that has a voter's node id but not its directory id. A dynamic quorum identifies
/// a voter by both (`VoterSet.isVoter`).
fn check_directory_id(quorum: &Quorum<'_>, replica: &Replica) -> Option<Diagnostic> {
    if replica.is_krabka() {
        let voter = quorum.voter_key(replica)?.directory_id;
        let found = replica.directory_id();
        let problem = votes_as_old_directory(&NodeLabel(replica), found, voter);
        let finding = problem.about(&replica.path).with(krabka::auto_join());
        return (voter != found && voter != Uuid::ZERO).then_some(finding);
    }
    let is_already_reported = quorum
        .findings_on(replica)
        .iter()
        .any(|finding| finding.code() == Code::NotAVoter);
    if is_already_reported || quorum.voter_key(replica).is_some() {
        return None;
    }
    let voter = quorum
        .voters
        .iter()
        .find(|voter| voter.node_id == replica.node_id())?;
    let problem = not_a_voter(
        &NodeLabel(replica),
        replica.directory_id(),
        voter.directory_id,
    );
    Some(problem.about(&replica.path).with(peers::replace_voter()))
}

/// Reports the records of `replica` from `offset` on, which the most up-to-date log lacks.
///
/// Such records are normally uncommitted, because Raft elects no leader that lacks committed
/// records. If they are committed, voters with lost or new logs have elected a leader without them,
/// and the most up-to-date log belongs to a different history.
fn check_extra_records(replica: &Replica, best: &Replica, offset: i64) -> Diagnostic {
    let holder = &NodeLabel(replica);
    let leader = &NodeLabel(best);
    let problem = match offset {
        _ if offset >= outdated::committed_end(replica) => {
            return unconfirmed_tail(holder, offset, leader).about(&replica.path);
        }
        0 => committed_log_replaced(holder, leader),
        _ => committed_tail_replaced(holder, offset, leader),
    };
    problem.about(&replica.path).with(peers::keep_apart())
}

/// Reports a majority of voters that have empty logs and can elect one of themselves.
fn check_empty_majority(quorum: &Quorum<'_>, best: &Replica) -> Option<Diagnostic> {
    let mut empty = quorum.surviving_voters();
    empty.retain(|voter| voter.end().offset == 0);
    let is_candidate =
        |voter: &&Replica| quorum.voter_records().is_empty() || !voter.summary.voters.is_empty();
    let can_elect_empty_leader =
        best.end().offset > 0 && empty.len() >= quorum.majority() && empty.iter().any(is_candidate);
    can_elect_empty_leader.then(|| {
        let voters = join_ids(empty.iter().map(|voter| voter.node_id()));
        majority_without_records(&voters, &NodeLabel(best))
            .about(&best.path)
            .with(peers::keep_the_empty_voters_down())
    })
}

/// Notes an observer that is ahead of every given voter. This need not be a loss, because observers
/// also fetch uncommitted records.
fn check_observer_ahead(quorum: &Quorum<'_>, best: &Replica) -> Option<Diagnostic> {
    let voter = *quorum.surviving_voters().first()?;
    let offset = quorum
        .first_extra_offset(best, voter)
        .filter(|_| best.end() > voter.end())?;
    let problem = observer_ahead_of_voters(&NodeLabel(best), &NodeLabel(voter), offset);
    let log = (!best.is_reported).then(|| join(&best.path, METADATA_PARTITION));
    let remedy = log.map(|log| inspect_records(log, offset));
    Some(problem.about(&best.path).with(remedy))
}
