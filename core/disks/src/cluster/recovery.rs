//! Decides whether a cluster needs a restore, and which survivor's metadata log is its source.

use core::cmp::Reverse;

use super::Quorum;
use super::restore_safety::check_source;
use crate::node::Replica;

fn has_records(replica: &Replica) -> bool {
    replica.end().offset > 0
}

/// Returns whether the cluster cannot elect a leader, and has something that a restore could save.
pub(crate) fn needs_restore(quorum: &Quorum<'_>) -> bool {
    // The snapshot of a broker can lack the voters.
    let lacks_voters =
        quorum.voters.is_empty() && quorum.most_up_to_date().is_some_and(has_records);
    let is_stuck = quorum.can_elect() == Some(false) || lacks_voters;
    is_stuck && !quorum.has_other_product() && !quorum.has_failed_first_start()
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
