//! Voters whose disks are older than another node's, as backups are.
//!
//! Raft commits a record once a majority has it, so every leader has it too. A majority that has gone
//! back in time does not know that. It elects a leader, which cuts the logs of the other nodes, and
//! gives out their offsets, epochs and ids again.

use alloc::vec::Vec;

use krabka_format_formatter::diagnostics::Consequence::Fails;
use krabka_format_formatter::diagnostics::{Detail, Finding, problems};

use super::{Named, Quorum, listed};
use crate::node::Replica;
use crate::remedy::restore::start_no_node;

problems! {
    behind_commits(voters: &str, witness: Detail<'_>, offset: i64) => VotersBehind,
        "voters {voters} are a majority, and lack committed records that {witness} has before \
         offset {offset}. They are backups or old disks. Their leader would truncate the logs of \
         the other nodes";
    behind_own_records(voters: &str, witness: Detail<'_>) => VotersBehind,
        "voters {voters} are a majority, and lack records that {witness} fetched from one of \
         them. They may be backups or old disks. Their leader would truncate the logs of the \
         other nodes";
    behind_a_restore(voters: &str, witness: Detail<'_>) => VotersBehind,
        "voters {voters} are a majority, and lack the restored log of {witness}. That log would erase \
         what they commit";
}

/// A majority of the voters, and a node that proves them to be out of date.
pub(super) struct Outdated<'a> {
    pub(super) voters: Vec<&'a Replica>,
    witness: &'a Replica,
    proof: Proof,
}

#[derive(Clone, Copy)]
enum Proof {
    /// The records before this offset are committed.
    Committed(i64),
    /// The leader that wrote the records lacks them too.
    LeaderLacks,
    /// The witness has a restored log, which replaces whatever these voters commit.
    Restored,
}

/// Returns the offset before which the disk shows all records to be committed.
///
/// A snapshot has only committed records. And a controller of Kafka writes nothing before the first
/// record of its epoch is committed (`KafkaRaftClient.maybeFireLeaderChange`).
pub(super) fn committed_to(replica: &Replica) -> i64 {
    let summary = &replica.summary;
    if replica.is_krabka() {
        summary.snapshot
    } else {
        summary.snapshot.max(summary.active_from)
    }
}

pub(super) fn find<'a>(quorum: &Quorum<'a>) -> Option<Outdated<'a>> {
    let best = quorum.best()?;
    // The logs of running nodes were read at different times.
    if quorum.members.iter().any(|node| node.summary.is_running) {
        return None;
    }
    // Voters without any records have a finding of their own, and so has one that is read in part.
    let mut voters = quorum.survivors();
    voters.retain(|voter| voter.is_read() && !quorum.is_flawed(voter));
    let majority_that = |witness, proof, lacks: &dyn Fn(&Replica) -> bool| {
        let voters: Vec<&Replica> = voters
            .iter()
            .copied()
            .filter(|voter| lacks(voter))
            .collect();
        let has_records = voters.iter().any(|voter| voter.end().offset > 0);
        (has_records && voters.len() >= quorum.majority()).then_some(Outdated {
            voters,
            witness,
            proof,
        })
    };
    let is_behind = |voter: &Replica| voter.end() < best.end();
    let by_commits = quorum.members.iter().find_map(|witness| {
        let offset = committed_to(witness);
        let lacks = |voter: &Replica| is_behind(voter) && lacks_commits(quorum, voter, witness);
        majority_that(*witness, Proof::Committed(offset), &lacks)
    });
    by_commits.or_else(|| {
        let behind: Vec<&Replica> = voters.iter().copied().filter(|v| is_behind(v)).collect();
        let has_leader = behind
            .iter()
            .any(|voter| Some(voter.node_id()) == last_leader(best));
        let proof = if best.summary.is_freshly_restored() {
            Proof::Restored
        } else if has_leader || behind.len() == quorum.voters.len() {
            Proof::LeaderLacks
        } else {
            return None;
        };
        majority_that(best, proof, &is_behind)
    })
}

/// Returns whether a voter lacks records that the log of the witness shows to be committed.
fn lacks_commits(quorum: &Quorum<'_>, voter: &Replica, witness: &Replica) -> bool {
    let committed = committed_to(witness);
    let shared = quorum.beyond(voter, witness).unwrap_or(voter.end().offset);
    // Two logs that have no offset in common still show their epochs.
    let mut elections = witness.summary.changes.iter();
    let lacks_an_epoch =
        elections.any(|change| change.offset < committed && change.epoch > voter.end().epoch);
    shared < committed || lacks_an_epoch
}

/// Returns the leader that wrote the last record of a log.
fn last_leader(replica: &Replica) -> Option<i32> {
    let (summary, epoch) = (&replica.summary, replica.end().epoch);
    let changes = summary.changes.iter();
    let mut of_epoch = changes.filter(|change| change.epoch == epoch);
    let election = summary.election.as_ref();
    let stored = election.filter(|election| election.leader_epoch == epoch);
    let logged = of_epoch.find_map(|change| change.leader);
    logged.or(stored.map(|election| election.leader_id))
}

pub(super) fn judge(quorum: &Quorum<'_>) -> Option<Finding> {
    let outdated = find(quorum)?;
    let mut ids: Vec<i32> = outdated.voters.iter().map(|node| node.node_id()).collect();
    ids.sort_unstable();
    let (voters, witness) = (&listed(ids.into_iter()), &Named(outdated.witness));
    let problem = match outdated.proof {
        Proof::Committed(offset) => behind_commits(voters, witness, offset),
        Proof::LeaderLacks => behind_own_records(voters, witness),
        Proof::Restored => behind_a_restore(voters, witness),
    };
    Some(
        Fails
            .about(&outdated.witness.path, problem)
            .with(start_no_node()),
    )
}
