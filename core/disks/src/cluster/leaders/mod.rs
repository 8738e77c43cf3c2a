//! Who leads a partition after a restore.
//!
//! After a cold start, the controller elects from the ISR, then from the eligible leaders, and then
//! the last known leader (`PartitionChangeBuilder`). It cannot see what a replica lacks, and the
//! other replicas truncate to the leader. So these lists keep only the latest replicas.

use alloc::vec::Vec;
use core::mem;

use smallvec::SmallVec;

use super::remains::{Held, Remains};
use crate::node::{Lists, LogEnd, NO_EPOCH};

const NO_LEADER: i32 = -1;

/// A list of replicas. Those of a million partitions should need no allocation.
pub(crate) type Nodes = SmallVec<[i32; 6]>;

/// The leader and the lists of a partition after a restore.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Succession {
    pub(crate) leader: i32,
    pub(crate) isr: Nodes,
    pub(crate) eligible: Nodes,
    pub(crate) last_known: Nodes,
    /// The brokers that become replicas, since they have what no assigned replica has.
    pub(crate) added: Nodes,
    pub(crate) loss: Option<Loss>,
    /// True if a surviving replica is seen to lack records that the leader has.
    pub(crate) has_laggard: bool,
}

/// What a partition has lost.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loss {
    /// Every replica is lost. The partition begins again, empty.
    NoData,
    /// This replica leads, but no whole one that is left was in sync.
    OutOfSync(i32),
    /// This replica leads, since it is the latest. But it is damaged, or has lost records.
    Damaged(i32),
    /// These replicas survive, none was in sync, and not all were seen. The wrong leader would cut
    /// the others, so the partition gets none.
    Undecided(Vec<i32>),
}

impl Succession {
    /// Makes the partition one whose last replica Kafka has fenced. The controller elects that replica
    /// when it is back.
    fn leave_the_election_to_kafka(&mut self, has_eligible_leaders: bool) {
        let leader = mem::replace(&mut self.leader, NO_LEADER);
        if has_eligible_leaders {
            self.eligible = mem::take(&mut self.isr);
            self.last_known = Nodes::from_slice(&[leader]);
        }
    }

    /// Returns whether the partition gets another leader, or other candidates.
    pub(crate) fn differs_from(&self, old: Lists<'_>) -> bool {
        let is_same = |new: &[i32], old: &[i32]| {
            new.len() == old.len() && new.iter().all(|id| old.contains(id))
        };
        self.leader != old.leader
            || !is_same(&self.isr, old.isr)
            || !is_same(&self.eligible, old.eligible)
            || !is_same(&self.last_known, old.last_known)
    }
}

/// Decides about a partition. `held` has its replicas on the disks that were read.
pub(super) fn succession(lists: Lists<'_>, held: &[Held], remains: &Remains<'_>) -> Succession {
    let partition = Partition {
        lists,
        held,
        remains,
    };
    let mut replicas = lists.replicas.iter();
    let has_unseen = replicas.any(|id| partition.is_unseen(*id));
    // A whole replica in sync has every acknowledged record, whatever an unseen one has.
    let mut next = match latest_of(held.iter().map(|held| held.end)) {
        Some(end) if !has_unseen || partition.has_whole_in_sync() => partition.by_the_disks(end),
        _ => partition.by_the_log(),
    };
    let end_of = |id: i32| partition.held_by(id).map(|held| held.end);
    let leaders_end = end_of(next.leader);
    let lags = |id: &i32| {
        let is_seen = remains.has_survived(*id) && !partition.is_unseen(*id);
        let is_as_late = leaders_end.is_some() && end_of(*id) == leaders_end;
        is_seen && *id != next.leader && !is_as_late
    };
    next.has_laggard = lists.replicas.iter().any(lags);
    if next.leader != NO_LEADER && remains.needs_an_election(next.leader) {
        next.leave_the_election_to_kafka(remains.has_eligible_leaders);
    }
    next
}

/// Compares logs as Raft does. A log that retention has emptied has no epoch, and is the latest if
/// it has the highest offset.
pub(crate) fn latest_of(ends: impl Iterator<Item = LogEnd> + Clone) -> Option<LogEnd> {
    let latest = ends.clone().max()?;
    let emptied = ends.filter(|end| end.epoch == NO_EPOCH && end.offset > latest.offset);
    emptied.max().or(Some(latest))
}

struct Partition<'a> {
    lists: Lists<'a>,
    held: &'a [Held],
    remains: &'a Remains<'a>,
}

impl Partition<'_> {
    fn held_by(&self, id: i32) -> Option<&Held> {
        self.held.iter().find(|held| held.node_id == id)
    }

    /// Returns whether a survivor may have the partition in a directory that was not read.
    fn is_unseen(&self, id: i32) -> bool {
        self.remains.is_partly_unseen(id) && self.held_by(id).is_none()
    }

    fn has_whole_in_sync(&self) -> bool {
        // An eligible leader has every committed record (KIP-966).
        let was_in_sync =
            |id: &i32| self.lists.isr.contains(id) || self.lists.eligible.contains(id);
        let mut whole = self.held.iter().filter(|held| held.is_whole);
        whole.any(|held| was_in_sync(&held.node_id))
    }

    /// Lets the replicas lead that reach the latest end.
    fn by_the_disks(&self, end: LogEnd) -> Succession {
        let is_assigned = |held: &Held| self.lists.replicas.contains(&held.node_id);
        let mut latest: SmallVec<[&Held; 6]> =
            self.held.iter().filter(|held| held.end == end).collect();
        prefer(&mut latest, |held| held.is_whole);
        prefer(&mut latest, is_assigned);
        // A replica that has missed a deletion would serve those records again. As a follower, it
        // takes over the leader's start.
        let log_start = latest.iter().map(|held| held.log_start).max();
        prefer(&mut latest, |held| Some(held.log_start) == log_start);
        let is_whole = latest.iter().all(|held| held.is_whole);
        let unassigned = latest.iter().filter(|held| !is_assigned(held));
        let added = unassigned.map(|held| held.node_id).collect();
        let ids = |all: &[&Held]| -> Nodes { all.iter().map(|held| held.node_id).collect() };
        let best = self.leader_among(&ids(&latest));
        // The log shows nothing about a partition that it lacks, or that has moved since.
        let is_unknown_to_the_log = !latest.iter().any(|held| is_assigned(held));
        let loss = if !is_whole {
            Some(Loss::Damaged(best))
        } else if is_unknown_to_the_log || self.has_whole_in_sync() {
            None
        } else {
            Some(Loss::OutOfSync(best))
        };
        // The plan names the leader of a partition with a loss, and does not know who is fenced.
        let can_take_over = |held: &Held| self.remains.can_take_over(held);
        let isr = if loss.is_none() && prefer(&mut latest, can_take_over) {
            ids(&latest)
        } else {
            Nodes::from_slice(&[best])
        };
        let leader = self.leader_among(&isr);
        Succession {
            leader,
            isr,
            added,
            loss,
            ..Succession::default()
        }
    }

    /// Takes the replicas out of the lists that are lost, or seen to lack records.
    fn by_the_log(&self) -> Succession {
        let lists = self.lists;
        let is_left = |id: i32| self.is_unseen(id) || self.held_by(id).is_some();
        let is_trusted =
            |id: i32| self.is_unseen(id) || self.held_by(id).is_some_and(|held| held.is_whole);
        let trusted =
            |ids: &[i32]| -> Nodes { ids.iter().copied().filter(|id| is_trusted(*id)).collect() };
        let candidates = lists.isr.iter().chain(lists.eligible);
        let left: Nodes = (lists.replicas.iter().copied())
            .filter(|id| is_left(*id))
            .collect();
        if !left.is_empty() && candidates.chain(lists.last_known).all(|id| is_trusted(*id)) {
            return Succession {
                leader: lists.leader,
                isr: lists.isr.into(),
                eligible: lists.eligible.into(),
                last_known: lists.last_known.into(),
                ..Succession::default()
            };
        }
        let (mut isr, mut eligible) = (trusted(lists.isr), trusted(lists.eligible));
        let mut loss = None;
        if isr.is_empty() && !eligible.is_empty() {
            isr.push(eligible.remove(0));
        } else if isr.is_empty() {
            loss = Some(match (&*trusted(lists.last_known), &*left) {
                ([only], _) | (_, [only]) => {
                    isr.push(*only);
                    Loss::OutOfSync(*only)
                }
                (_, []) => {
                    isr.extend(self.first_to_come_back());
                    Loss::NoData
                }
                _ => Loss::Undecided(left.into_vec()),
            });
        }
        Succession {
            leader: self.leader_among(&isr),
            isr,
            eligible,
            loss,
            ..Succession::default()
        }
    }

    /// Returns the leader of a partition without records. If a survivor has them after all, on a
    /// disk that its answer left out, they stay.
    fn first_to_come_back(&self) -> Option<i32> {
        let mut replicas = self.lists.replicas.iter().copied();
        let survivor = replicas.clone().find(|id| self.remains.has_survived(*id));
        survivor.or_else(|| replicas.find(|id| self.remains.is_lost(*id)))
    }

    /// Kafka notes the leader as the last known one when it fences it. Without that, a survivor that
    /// was killed would never be elected again. So an ISR always has a leader.
    fn leader_among(&self, isr: &[i32]) -> i32 {
        let by_preference = [self.lists.leader].into_iter();
        let mut by_preference = by_preference.chain(self.lists.replicas.iter().copied());
        let preferred = by_preference.find(|id| isr.contains(id));
        preferred.or(isr.first().copied()).unwrap_or(NO_LEADER)
    }
}

/// Keeps only the replicas with a quality, if any has it. Returns whether one has.
fn prefer(replicas: &mut SmallVec<[&Held; 6]>, has_it: impl Fn(&Held) -> bool) -> bool {
    let is_found = replicas.iter().any(|held| has_it(held));
    if is_found {
        replicas.retain(|held| has_it(held));
    }
    is_found
}

#[cfg(test)]
mod tests;
