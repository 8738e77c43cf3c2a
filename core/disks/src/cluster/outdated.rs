//! Detects a majority of voters whose disks are out of date, for example because they are backups.
//!
//! Raft assumes that a majority always includes a voter with every committed record. A majority of
//! old disks breaks that assumption. It elects a leader that truncates the logs of the other nodes,
//! and that reuses their offsets, epochs and ids.
//!
//! The *witness* is a node whose log shows that the voters are out of date.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Detail, Diagnostic, declare_rules};

use super::{NodeLabel, Quorum, join_ids};
use crate::node::Replica;
use crate::remedy::restore::start_no_node;

declare_rules! {
    fn behind_commits(voters: &str, witness: Detail<'_>, offset: i64) {
        code: VotersBehind,
        doctor: Fails,
        message: "voters {voters} are a majority, and lack committed records that {witness} has \
                  before offset {offset}. They are backups or old disks. Their leader would \
                  truncate the logs of the other nodes",
        meaning: "A majority of the voters lacks records that another node has, as happens with \
                  backups or old disks. They would elect a leader without those records.",
        advice: "Do not start any node. Run `restore`, which uses the most recent log.",
    }

    fn behind_own_records(voters: &str, witness: Detail<'_>) {
        code: VotersBehind,
        doctor: Fails,
        message: "voters {voters} are a majority, and lack records that {witness} fetched from one \
                  of them. They may be backups or old disks. Their leader would truncate the logs \
                  of the other nodes",
    }

    fn behind_a_restore(voters: &str, witness: Detail<'_>) {
        code: VotersBehind,
        doctor: Fails,
        message: "voters {voters} are a majority, and lack the restored log of {witness}. That log \
                  would erase what they commit",
    }
}

/// A majority of the voters that is out of date.
pub(super) struct OutdatedMajority<'a> {
    pub(super) voters: Vec<&'a Replica>,
    witness: &'a Replica,
    evidence: Evidence,
}

#[derive(Clone, Copy)]
enum Evidence {
    /// The voters lack some of the records before this offset, which are all committed.
    CommittedBefore(i64),
    /// The leader that wrote the witness's last records no longer has them.
    LeaderLacksOwnRecords,
    /// The witness has a restored log, which replaces whatever these voters commit.
    Restored,
}

/// Returns the offset below which all records of a node's log are known to be committed.
///
/// A snapshot has only committed records. Also, a Kafka controller writes no metadata until the
/// first record of its epoch is committed (`KafkaRaftClient.maybeFireLeaderChange`).
pub(super) fn committed_end(replica: &Replica) -> i64 {
    let summary = &replica.summary;
    if replica.is_krabka() {
        summary.snapshot
    } else {
        summary.snapshot.max(summary.active_from)
    }
}

/// Looks for a majority that lacks committed records, or else for one that lacks a restored log or
/// records that one of its own members wrote.
pub(super) fn find<'a>(quorum: &Quorum<'a>) -> Option<OutdatedMajority<'a>> {
    let best = quorum.most_up_to_date()?;
    // The logs of running nodes were read at different times, so they cannot be compared.
    if quorum.members.iter().any(|node| node.summary.is_running) {
        return None;
    }
    // Other rules report a log that was only partly read, and a majority without any records.
    let mut voters = quorum.surviving_voters();
    voters.retain(|voter| voter.is_fully_read() && !quorum.is_flawed(voter));
    let majority_matching = |witness, evidence, is_outdated: &dyn Fn(&Replica) -> bool| {
        let voters: Vec<&Replica> = voters
            .iter()
            .copied()
            .filter(|voter| is_outdated(voter))
            .collect();
        let has_records = voters.iter().any(|voter| voter.end().offset > 0);
        (has_records && voters.len() >= quorum.majority()).then_some(OutdatedMajority {
            voters,
            witness,
            evidence,
        })
    };
    let is_behind = |voter: &Replica| voter.end() < best.end();
    let by_commits = quorum.members.iter().find_map(|witness| {
        let offset = committed_end(witness);
        let is_outdated =
            |voter: &Replica| is_behind(voter) && lacks_commits(quorum, voter, witness);
        majority_matching(*witness, Evidence::CommittedBefore(offset), &is_outdated)
    });
    by_commits.or_else(|| {
        let behind: Vec<&Replica> = voters
            .iter()
            .copied()
            .filter(|voter| is_behind(voter))
            .collect();
        let is_last_leader_behind = behind
            .iter()
            .any(|voter| Some(voter.node_id()) == last_leader(best));
        let evidence = if best.summary.is_freshly_restored() {
            Evidence::Restored
        } else if is_last_leader_behind || behind.len() == quorum.voters.len() {
            Evidence::LeaderLacksOwnRecords
        } else {
            return None;
        };
        majority_matching(best, evidence, &is_behind)
    })
}

/// Returns whether a voter lacks records that the log of the witness shows to be committed.
fn lacks_commits(quorum: &Quorum<'_>, voter: &Replica, witness: &Replica) -> bool {
    let committed = committed_end(witness);
    let common_end = quorum
        .first_extra_offset(voter, witness)
        .unwrap_or(voter.end().offset);
    // Logs that do not overlap cannot be compared by offset, but can still be compared by epoch.
    let mut elections = witness.summary.changes.iter();
    let lacks_an_epoch =
        elections.any(|change| change.offset < committed && change.epoch > voter.end().epoch);
    common_end < committed || lacks_an_epoch
}

/// Returns the leader that wrote the last record of a log.
fn last_leader(replica: &Replica) -> Option<i32> {
    let summary = &replica.summary;
    let epoch = replica.end().epoch;
    let changes = summary.changes.iter();
    let mut in_last_epoch = changes.filter(|change| change.epoch == epoch);
    let election = summary.election.as_ref();
    let stored = election.filter(|election| election.leader_epoch == epoch);
    let logged = in_last_epoch.find_map(|change| change.leader);
    logged.or(stored.map(|election| election.leader_id))
}

pub(super) fn check(quorum: &Quorum<'_>) -> Option<Diagnostic> {
    let outdated = find(quorum)?;
    let mut ids: Vec<i32> = outdated.voters.iter().map(|node| node.node_id()).collect();
    ids.sort_unstable();
    let voters = &join_ids(ids.into_iter());
    let witness = &NodeLabel(outdated.witness);
    let problem = match outdated.evidence {
        Evidence::CommittedBefore(offset) => behind_commits(voters, witness, offset),
        Evidence::LeaderLacksOwnRecords => behind_own_records(voters, witness),
        Evidence::Restored => behind_a_restore(voters, witness),
    };
    Some(
        problem
            .about(&outdated.witness.path)
            .with(start_no_node().for_broker(quorum.broker())),
    )
}
